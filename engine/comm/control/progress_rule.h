#pragma once

#include <chrono>
#include <string_view>

namespace rondo {

/// A wait for another machine lasts as long as bytes move, and ends this long after the last one. No fixed
/// deadline would fit both a small model on loopback and a large one on Wi-Fi.
inline constexpr std::chrono::seconds kMaxWaitWithoutProgress{20};

/// Begins the detail of a member that is receiving the training samples. A percentage follows.
inline constexpr const char* kDownloadDetail = "downloading the data: ";
/// The details of a member that may not train yet. A time and a reason follow the second.
inline constexpr const char* kProofDetail = "testing its link";
inline constexpr const char* kHeldBackDetail = "held back for ";

/// Begins the detail of a run that waits for the last downloads, but could start without them. The names of
/// the machines follow.
inline constexpr std::string_view kLastDownloadsDetail = "still sending the data to ";

}  // namespace rondo
