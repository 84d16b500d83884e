#pragma once

#include "engine/outside/profiler/time_use.h"

namespace rondo::profiler {

/// A moment at which a rank's device or host depended on something else. All times are measured ones.
struct Dependency {
    enum class Kind : std::uint8_t {
        CallEnd,    ///< a call ends after its members have begun
        Need,       ///< the device needs the result of a call
        Sync,       ///< the host needs the device to have reached `cause`
        Batch,      ///< the host needs a batch from the loader's workers
        Launch,     ///< the device needs the host to have reached `cause`
        CallBegin,  ///< a call begins when its stream is free
    };
    Kind kind;
    std::size_t rank, index;  ///< of the call, or of a batch's step
    Interval blocked;         ///< ends at that moment; empty if the rank did not have to wait
    Time cause = 0;           ///< never later than that moment, except by the clocks' noise
};

/// Each comes after those that it depends on, so one pass in this order replays the job.
std::vector<Dependency> dependenciesOf(const TracedJob& job, const std::vector<TimeUse>& uses);

}  // namespace rondo::profiler
