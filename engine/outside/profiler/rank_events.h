#pragma once

#include <map>

#include "engine/outside/profiler/host_thread.h"

namespace rondo::profiler {

/// A call to the runtime of CUDA, HIP or another device.
struct RuntimeCall : Interval {
    std::int64_t correlation;
    HostThread* thread;
    EventName::Runtime kind;
    bool blocks = false;  ///< the CPU waited for the GPU in it
    bool hasEvent = false;
};
struct DeviceEvent : Interval {
    std::int64_t correlation;
    std::uint64_t stream;  ///< or the thread of a Gloo call
    NameId name;
    bool isCopy = false;
};
/// A communication kernel or a Gloo call.
struct CommEvent : DeviceEvent {
    CommFacts facts;
};

/// The events of one rank, sorted by their kind but not yet related to each other.
struct RankEvents {
    std::map<std::uint64_t, HostThread> threads;
    HostThread* markedThread = nullptr;                       ///< that has the step markers
    std::map<std::int64_t, std::deque<DeviceEvent>> devices;  ///< by index
    std::deque<RuntimeCall> runtimeCalls;
    std::deque<CommEvent> comms;
    std::vector<Work> optimizerSteps;
    RankTrace trace;  ///< so far with its steps and flags
    Interval all;     ///< only after repair()
    bool isFromPyTorch = false, hasSeveralProcesses = false;

    void take(const TraceEvent& event, EventNames& names);
    /// Drops the events whose time the profiler has lost, and shortens kernels whose duration has overflowed.
    void repair();

  private:
    struct Epoch : Interval {
        std::int64_t events = 0;
    };
    bool observe(const TraceEvent& event);
    void takeHostEvent(const TraceEvent& event, EventNames& names);
    void takeDeviceEvent(const TraceEvent& event, EventNames& names, bool isCopy);
    void dropStrayEvents();

    std::map<Time, Epoch> byDay_;
    Epoch atZero_;
    std::int64_t damaged_ = 0;
    std::optional<std::uint64_t> process_;
};

}  // namespace rondo::profiler
