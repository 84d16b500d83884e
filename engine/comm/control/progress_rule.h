#pragma once

#include <chrono>

namespace rondo {

/// A wait for another machine lasts as long as bytes move, and ends this long after the last one. No fixed
/// deadline would fit both a small model on loopback and a large one on Wi-Fi.
inline constexpr std::chrono::seconds kMaxWaitWithoutProgress{20};

/// Begins the detail of a member that is receiving the training samples. A percentage follows.
inline constexpr const char* kDownloadDetail = "downloading the data: ";

}  // namespace rondo
