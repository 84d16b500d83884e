#include "engine/comm/control/recovery.h"

#include <algorithm>
#include <cmath>

namespace rondo {

void appendNewFaults(std::vector<FaultHappened>& faults, const std::vector<FaultHappened>& later) {
    const auto known = std::ssize(faults);
    for (const FaultHappened& fault : later) {
        const auto isSame = [&fault](const FaultHappened& other) {
            return other.kind == fault.kind && other.stamp.rank == fault.stamp.rank &&
                   other.peer == fault.peer && other.factor == fault.factor &&
                   (lastsAWhile(fault.kind) || other.stamp.sequence == fault.stamp.sequence) &&
                   std::chrono::abs(other.stamp.at - fault.stamp.at) < std::chrono::microseconds(1);
        };
        if (std::none_of(faults.begin(), faults.begin() + known, isSame)) faults.push_back(fault);
    }
}

void recordFault(std::vector<FaultHappened>& faults, const FaultHappened& fault) {
    if (!isSlowdown(fault.kind) || fault.factor != 1 || std::isfinite(fault.seconds))
        return faults.push_back(fault);
    bool endsOne = false;
    for (FaultHappened& earlier : faults) {
        const bool sameEnds =
            std::minmax(earlier.stamp.rank, earlier.peer) == std::minmax(fault.stamp.rank, fault.peer);
        if (earlier.kind == fault.kind && sameEnds && std::isinf(earlier.seconds) && earlier.factor != 1 &&
            earlier.stamp.at <= fault.stamp.at) {
            earlier.seconds = secondsOf(fault.stamp.at - earlier.stamp.at);
            endsOne = true;
        }
    }
    if (!endsOne) faults.push_back(fault);
}

}  // namespace rondo
