#include "engine/serving/serving_faults.h"

#include <algorithm>
#include <functional>

namespace rondo {

ServingFaults::ServingFaults(const ServingInputs& run, FaultPlan& plan) : sink_(run.sink), plan_(plan) {
    for (const FaultSpec& fault : run.spec.faults)
        if (fault.atSecond) times_.push_back(picosecondsOf(*fault.atSecond));
    std::sort(times_.begin(), times_.end(), std::greater<>());
}

bool ServingFaults::due(Picoseconds now) {
    const std::size_t before = times_.size();
    while (!times_.empty() && times_.back() <= now) times_.pop_back();
    return times_.size() < before;
}

std::vector<FaultSpec> ServingFaults::strike(Rank worker, Step step, Picoseconds now) {
    std::vector<FaultSpec> faults;
    for (const FaultPlan::Struck& struck : plan_.enter(worker, step, now)) {
        const FaultSpec& fault = faults.emplace_back(struck.fault);
        FaultHappened event;
        event.stamp.rank = Rank{static_cast<std::int32_t>(fault.worker)};
        event.stamp.at = nanosecondsOf(struck.begin);
        event.kind = fault.kind;
        if (fault.peer) event.peer = Rank{static_cast<std::int32_t>(*fault.peer)};
        event.step = step.value;
        if (fault.forSeconds) event.seconds = *fault.forSeconds;
        event.factor = fault.factor;
        happened_.push_back(event);
        sink_.publish(event);
    }
    return faults;
}

}  // namespace rondo
