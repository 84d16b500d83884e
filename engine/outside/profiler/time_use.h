#pragma once

#include <array>

#include "engine/outside/profiler/traced_job.h"

// What each instant of a rank was spent on. The timeline, the verdict and the what-ifs all start from this.
namespace rondo::profiler {

/// Up to Transfer, it is the rank's own work. Up to Loading, it is computation.
enum class Use : std::uint8_t {
    Forward,
    Backward,
    Update,
    OtherCompute,
    Loading,
    Copying,
    Host,        ///< the GPU has nothing to do, or a CPU is outside all operators
    Unrecorded,  ///< the GPU has work, but the trace shows none
    Transfer,
    Waiting,
    Unmatched,  ///< transfer or waiting
    Starting    ///< waiting for another rank's profiler
};
inline constexpr std::size_t kUses = static_cast<std::size_t>(Use::Starting) + 1,
                             kOwnUses = static_cast<std::size_t>(Use::Transfer);

/// A number for each use, usually seconds.
struct ByUse : std::array<double, kUses> {
    double& of(Use use) { return (*this)[static_cast<std::size_t>(use)]; }
    double of(Use use) const { return (*this)[static_cast<std::size_t>(use)]; }
    double sumBefore(Use end) const;
    double own() const { return sumBefore(Use::Transfer); }
};

struct Segment : Interval {
    const Work* event = nullptr;  ///< a Comm from Use::Transfer on; in a gap, the CPU's scope if it has one
    Use use = Use::Host;
    std::int32_t step = kNone;  ///< its index; kNone outside all steps
};

/// The time of a device or its host.
struct Track {
    std::deque<Segment> segments;  ///< sorted and disjoint
    std::vector<ByUse> steps;
};

/// It points into the job.
struct TimeUse {
    /// Each instant goes to the first that applies: computation, transfer, waiting, a copy, or the reason for
    /// a gap. The microseconds between two queued kernels have no segment.
    Track device;
    /// The CPU of a GPU job, while it is not blocked. Empty if the trace does not show when it is.
    Track host;
    std::deque<Segment> calls;  ///< all communication, hidden or not; without steps
    std::optional<double> overlap;

    bool knowsHost() const { return !host.steps.empty(); }
};

/// For each of the job's ranks.
std::vector<TimeUse> timeUseOf(const TracedJob& job);

/// A GPU that is idle starts a kernel within this time of its launch.
inline constexpr Time kLaunchLatency = 100'000;
/// True if a GPU that became idle at `idleSince` had to wait for this launch.
inline bool waitsForLaunch(Time idleSince, Time launch) {
    return launch + kLaunchLatency / 10 >= idleSince;
}

}  // namespace rondo::profiler
