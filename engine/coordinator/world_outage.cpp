// Surviving an outage of the host, such as a closed laptop lid: all workers give up their connections, dial
// again and bring their states back.
#include <algorithm>

#include "engine/coordinator/world.h"
#include "engine/report/step_meters.h"

namespace rondo {

namespace {

/// Workers dial every 8 s, so the others are not far behind the first. Later ones join like new workers.
constexpr std::chrono::seconds kOthersReturnWithin{20};

}  // namespace

bool World::noWorkerAnswered() const {
    return std::ranges::all_of(members_, [](const Member& m) { return m.server || m.lost || !m.endState; });
}

bool World::lostToOutage() {
    if (run_.pool.returnTimeout().count() == 0) return false;
    if (!over_) halt(why_, kAnswerWithin);
    return noWorkerAnswered();
}

void World::awaitReturn(std::chrono::seconds timeout) {
    run_.sink.publish(
        Notice{.stamp = run_.sequence.stampAfterLast(),
               .kind = Notice::Kind::Warning,
               .text = "The host was suspended or disconnected and has lost all workers. Waiting up to " +
                       std::to_string(timeout.count()) + " s for them to reconnect."});
    run_.clock.pause();

    const auto hadRank = [this](MemberId member) { return rankOf(member).value != kNone; };
    // Counted in short waits, so that another suspension does not use the time up.
    Nanoseconds left = timeout;
    while (left.count() > 0 && !run_.control.stopToken().stop_requested()) {
        if (std::ranges::count_if(run_.joined, hadRank) == std::ssize(remote_)) break;
        if (!run_.joined.empty()) left = std::min<Nanoseconds>(left, kOthersReturnWithin);
        const Nanoseconds before = steadyNow();
        if (const auto news = run_.inbox.take(std::chrono::milliseconds(200))) take(*news);
        left -= std::min<Nanoseconds>(steadyNow() - before, std::chrono::seconds(1));
    }
    why_ = "the host was suspended or disconnected";
    // The stages or shards of a model stop at different steps, so their states do not fit together.
    if (!stages_ && !shards_) collectReturnedStates();
    run_.clock.resume();
}

void World::collectReturnedStates() {
    std::vector<Rank> asked;
    for (const MemberId id : run_.joined) {
        const Rank rank = rankOf(id);
        if (rank.value == kNone) continue;
        Member& member = members_[rank.index()];
        member.lost = false;
        member.returned = true;
        member.endState.reset();
        asked.push_back(rank);
        run_.pool.order(id, EndWorld{generation_, false, why_});
    }
    await(asked, kAnswerWithin);
    for (const Rank rank : asked) {
        Member& member = members_[rank.index()];
        // A worker that was restarted, or has an older version, answers with an empty state. It is a new one.
        member.lost = member.lost || !member.endState || member.endState->state.stepsDone == 0;
        if (member.lost) continue;
        member.figures = member.endState->figures;
        std::erase(run_.joined, member.id);
    }
}

void World::keepLatestWeights(std::int64_t stepsDone) {
    if (spec_.weights.modelled || stepsDone <= first_.value) return;
    std::vector<float> weights(static_cast<std::size_t>(run_.model.parameters()));
    if (stages_ || shards_) {
        for (const auto& worker : remote_) worker->putPart(weights);
    } else if (run_.monitor.meansOverWorkers()) {
        ConsensusMeter meter(static_cast<int>(remote_.size()));
        for (const auto& worker : remote_) {
            if (worker->ownWeights().size() != static_cast<std::size_t>(run_.model.parameters())) return;
            if (auto consensus = meter.add(0, worker->ownWeights())) weights = std::move(consensus->mean);
        }
    } else {
        const std::span<const float> own = remote_.front()->ownWeights();
        if (own.size() != weights.size()) return;
        std::ranges::copy(own, weights.begin());
    }
    run_.latest = {std::move(weights), progressAfter(stepsDone), placeAfter(stepsDone)};
}

DataPlace World::placeAfter(std::int64_t stepsDone) const {
    if (stepsDone <= first_.value) return place_;
    return batches_->placeAfter(Step{static_cast<std::int32_t>(stepsDone - 1)});
}

WorldStart World::startFromLatestWeights() {
    // Servers run on the host, so they have lost nothing.
    const bool fromServers = members_.back().server;
    WorldStart next;
    next.generation = generation_ + 1;
    if (fromServers) {
        const std::int64_t done = traits_.lockStep() ? stepsDone() : totals_->stepsCompleted();
        next.state = stateOfServers(done);
        if (next.state && !spec_.weights.modelled) run_.latest.weights = next.state->floats.front().second;
        run_.latest.totals = progressAfter(done);
        run_.latest.place = placeAfter(done);
        for (const Member& member : members_)
            if (member.server) next.keepStates.push_back(member.id);
    } else if (!run_.latest.weights.empty()) {
        next.state = stateOfInitial(run_.latest.weights);
    } else if (run_.fromFile) {
        next.state = stateOfInitial(run_.initial);
    }
    const std::string step = "step " + std::to_string(run_.latest.totals.steps);
    if (run_.joined.empty())
        throw WorkersDidNotReturn(
            why_ + ", and no worker has reconnected" +
            (run_.latest.weights.empty() ? "" : "; the latest weights are from " + step));
    if (!fromServers)
        addWhy("so the run rolls back to the weights from " + step + " and resets the optimiser");
    next.runBegan = began();
    next.before = run_.latest.totals;
    next.first = Step{static_cast<std::int32_t>(run_.latest.totals.steps)};
    next.place = run_.latest.place;
    return next;
}

}  // namespace rondo
