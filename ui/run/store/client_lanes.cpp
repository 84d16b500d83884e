#include "ui/run/store/client_lanes.h"

#include <algorithm>

namespace rondo::ui {

ClientLanes::ClientLanes(RunStarted started, const ResolvedRun& run, const Remembered& most)
    : store_(nullptr, most) {
    store_.ranksAreClients_ = true;
    started.workers = static_cast<std::int32_t>(clientsOf(run.spec())->clients);
    batch_.emplace_back(std::move(started));
    try {
        activity_.emplace(run.spec(), run.model());
    } catch (const BadInput&) {
        activity_.reset();  // the model cannot be built without its data, so the workers' lanes are shown
    }
}

void ClientLanes::take(const Event& event) {
    if (const auto* task = std::get_if<ClientReturned>(&event)) {
        const auto countsIn = [](const ClientReturned& one) {
            return std::int64_t{one.round} + one.staleness;
        };
        if (!round_.empty() && countsIn(round_.back()) != countsIn(*task)) endRound();
        // A client that never answered has no times.
        if (activity_ && task->received > task->begin) round_.push_back(*task);
    }
    const auto isOneOf = [&event]<class... Kinds>() { return (std::holds_alternative<Kinds>(event) || ...); };
    if (isOneOf.operator()<ClientsDescribed, ClientReturned, StepCompleted, FaultHappened, LiarsDescribed,
                           RunBranched, RunStateChanged, RunEnded>())
        batch_.push_back(event);
}

void ClientLanes::endRound() {
    Nanoseconds end{0};
    for (const ClientReturned& task : round_) end = std::max(end, task.stamp.at);
    for (const ClientReturned& task : round_)
        for (Event& event : activity_->eventsOf(task, end))
            if (std::holds_alternative<Span>(event)) batch_.push_back(std::move(event));
    isTimed_ = isTimed_ || !round_.empty();
    round_.clear();
}

void ClientLanes::flush() {
    endRound();
    store_.apply(batch_);
    batch_.clear();
}

}  // namespace rondo::ui
