#include "ui/views/topology/interval_metrics.h"

#include <algorithm>
#include <map>

#include "ui/run/store/fault_times.h"

namespace rondo::ui {

const StepPoint* latestStepWithAllMessages(const RunStore& store, double end) {
    constexpr std::size_t kMaxSearched = 16'384;
    const auto& steps = store.steps();
    const auto& messages = store.messages();
    std::map<std::size_t, std::int64_t, std::greater<>> payloads;  // by the index of the step
    std::size_t searched = 0;
    for (auto message = messages.rbegin(); message != messages.rend() && searched < kMaxSearched; ++message) {
        const auto index =
            secondsOf(message->begin) <= end ? indexOfStep(steps, message->step) : std::nullopt;
        if (!index || steps[*index].seconds > end) continue;
        payloads[*index] += message->payloadBytes;
        ++searched;
    }
    for (const auto& [index, payload] : payloads)
        if (payload >= steps[index].payloadBytes - (index > 0 ? steps[index - 1].payloadBytes : 0))
            return &steps[index];
    return nullptr;
}

LinkLoad linkLoadIn(const RunStore& store, const RunInterval& interval) {
    const auto& messages = store.messages();
    if (store.eventsDropped() > 0) {  // counting the remaining messages would understate the load
        const StepPoint* step = latestStepWithAllMessages(store, interval.end);
        const auto hasChanged = [&](const FaultHappened& fault) {
            return activeAt(fault, step->begin) != activeAt(fault, interval.end);
        };
        if (step && std::ranges::none_of(store.faults(), hasChanged))
            return {store.capacities(), messages, step->begin, step->seconds, store.faults()};
        return store.result() ? LinkLoad(store.capacities(), *store.result()) : LinkLoad();
    }
    const bool forgot = store.messagesEver() > messages.size();
    const double begin =
        forgot ? std::max(interval.begin, secondsOf(messages.front().stamp.at)) : interval.begin;
    LinkLoad load(store.capacities(), messages, begin, interval.end, store.faults());
    const bool unknown = messages.empty() || begin >= interval.end;
    return unknown && store.result() ? LinkLoad(store.capacities(), *store.result()) : load;
}

}  // namespace rondo::ui
