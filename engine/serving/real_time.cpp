#include "engine/serving/real_time.h"

#include <algorithm>
#include <utility>

namespace rondo {

InFlightBatch::InFlightBatch(int replica, const RequestBatch& batch, std::int64_t testSamples, int workers,
                             Picoseconds now)
    : unfinished_(workers) {
    samples.reserve(batch.requests.size());
    for (const std::int32_t request : batch.requests) samples.push_back(request % testSamples);
    response.replica = replica;
    response.batch = batch.number;
    response.arrived = now;
}

bool InFlightBatch::add(Work work) {
    response.began = response.ended.count() == 0 ? work.began : std::min(response.began, work.began);
    response.ended = std::max(response.ended, work.ended);
    response.computed += work.computed;
    if (!work.accuracy.empty()) response.accuracy = std::move(work.accuracy);
    return --unfinished_ == 0;
}

bool enterInRealTime(RunControl& control, Runtime& clock, Step step) {
    for (;;) {
        const std::uint64_t seen = control.commands();
        const auto gate = control.tryEnter(Rank{0}, step);
        if (gate != RunControl::Gate::Closed) return gate == RunControl::Gate::Open;
        clock.withStoppedClock([&] { control.waitForCommand(seen); });
    }
}

}  // namespace rondo
