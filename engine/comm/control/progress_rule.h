#pragma once

#include <string_view>

namespace rondo {

/// Begins the detail of a member that is receiving the training samples. A percentage follows.
inline constexpr const char* kDownloadDetail = "downloading the data: ";
/// The details of a member that may not train yet. A time and a reason follow the second.
inline constexpr const char* kProofDetail = "testing its link";
inline constexpr const char* kHeldBackDetail = "held back for ";

/// Begins the detail of a run that waits for the last downloads, but could start without them. The names of
/// the machines follow.
inline constexpr std::string_view kLastDownloadsDetail = "still sending the data to ";

}  // namespace rondo
