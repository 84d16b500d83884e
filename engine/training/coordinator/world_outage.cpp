// Surviving the loss of all workers, as when a tunnel restarts or the host's lid is closed: they dial again
// and bring their states back. If none does, the host saves what it has.
#include <algorithm>

#include "engine/base/text.h"
#include "engine/base/timeouts.h"
#include "engine/results/step_meters.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/coordinator/world.h"
#include "engine/training/ranks/interrupted_state.h"

namespace rondo {

std::string describeWait(std::chrono::seconds timeout, const std::string& what) {
    if (timeout >= kUntilStopped)
        return "The run waits for " + what + ". You can also let another machine join, or stop the run.";
    return "The run waits up to " + std::to_string(timeout.count()) + " s for " + what + '.';
}

bool World::noWorkerAnswered() const {
    return std::ranges::all_of(members_, [](const Member& m) { return m.server || m.lost || !m.endState; });
}

void World::awaitReturn(std::chrono::seconds timeout) {
    if (run_.pool.wasSuspended()) why_ = "the host was suspended";
    const auto isLost = [](const Member& m) { return !m.server && m.lost; };
    const auto lost = std::ranges::count_if(members_, isLost);
    const std::string cause = noWorkerAnswered() ? "No worker is left"
                              : hasAllParts()    ? "Some workers are cut off"
                                                 : "A part of the model is out of reach";
    const auto hasSuccessors = [&] { return std::ssize(run_.joined) + std::ssize(idleMembers()) >= lost; };
    const bool lostPartOnly = !noWorkerAnswered() && !run_.pool.wasSuspended();
    const auto patience =
        lostPartOnly && hasSuccessors() ? std::min(timeout, timeouts().stateReturn) : timeout;
    warn(cause + " (" + why_ + "). " + describeWait(patience, counted(lost, "worker") + " to reconnect"));
    // The wait is part of the run's time, unless the host itself was away.
    if (run_.pool.wasSuspended()) run_.clock.pause();

    const auto hadRank = [this](MemberId member) { return rankOf(member).value != kNone; };
    const auto hasCandidate = [&] {
        return !noWorkerAnswered() || !run_.joined.empty() || !idleMembers().empty();
    };
    const Nanoseconds since = awake_;
    const bool mayGetState = std::ranges::any_of(members_, &Member::mayKeepState);
    Nanoseconds due = since + timeout;
    while (mayWaitForJoin(due)) {
        if (std::ranges::count_if(run_.joined, hadRank) >= lost) break;
        if (lostPartOnly && hasSuccessors() && (!mayGetState || awake_ >= since + timeouts().stateReturn))
            break;
        if (stages_ || shards_ ? hasSuccessors() : hasCandidate())
            due = std::min<Nanoseconds>(due, awake_ + timeouts().othersReturn);
        takeNext();
    }
    waitedInVain_ = !hasSuccessors();
    collectReturnedStates();
    run_.clock.resume();
    if (!hasCandidate()) throw WorkersDidNotReturn(why_ + ", and no worker has reconnected");

    // The warning above has said how they were lost.
    why_.clear();
    if (const auto back = lost - std::ranges::count_if(members_, isLost); back > 0)
        addWhy(counted(back, "worker") + " reconnected");
    for (const Member& member : members_)
        if (isLost(member))
            addWhy(run_.pool.nameOf(member.id) + (std::ranges::count(run_.joined, member.id) > 0
                                                      ? " returned without its state"
                                                      : " did not reconnect"));
}

void World::collectReturnedStates() {
    std::vector<Rank> asked;
    for (const MemberId id : run_.joined) {
        const Rank rank = rankOf(id);
        if (rank.value == kNone) continue;
        Member& member = members_[rank.index()];
        member.lost = false;
        member.returned = true;
        member.failed.reset();
        member.endState.reset();
        asked.push_back(rank);
        run_.pool.order(id, EndWorld{generation_, false, why_});
    }
    await(asked, run_.pool.maxWaitWithoutProgress());
    for (const Rank rank : asked) {
        Member& member = members_[rank.index()];
        // A worker that was restarted answers with an empty state. It is a new one.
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

void World::keepLastModel() {
    if (spec_.weights.modelled) return;
    const auto keep = [this](const RankState& state) {
        const std::vector<float>* weights = findFloats(state, "weights");
        if (!weights || std::ssize(*weights) != run_.model.parameters()) return;
        if (state.stepsDone > run_.latest.totals.steps)
            run_.latest = {*weights, progressAfter(state.stepsDone), placeAfter(state.stepsDone)};
    };
    if (members_.back().server) {
        const auto servers = std::span(members_).subspan(remote_.size());
        if (!std::ranges::all_of(servers, &Member::survived)) return;
        const auto updates = [](const Member& server) { return server.endState->state.stepsDone; };
        if (traits_.lockStep() &&
            std::ranges::adjacent_find(servers, std::not_equal_to(), updates) != servers.end())
            return;
        if (auto state =
                stateOfServers(traits_.lockStep() ? updates(servers.front()) : totals_->stepsCompleted()))
            keep(*state);
        return;
    }
    if (stages_ || !traits_.replicasAgree || (shards_ && shards_->sharding().parameters())) return;
    for (Rank rank{0}; rank.index() < (hasDriver(spec_) ? 1 : remote_.size()); ++rank.value) {
        const Member& member = members_[rank.index()];
        if (member.lost || !member.endState) continue;
        const std::int64_t done = member.endState->state.stepsDone;
        if (done <= run_.latest.totals.steps || done > grants_->granted(rank).value + 1) continue;
        if (auto state = fetchState(rank); state && !eraseEntry(*state, kNotGathered)) keep(*state);
    }
}

DataPlace World::placeAfter(std::int64_t stepsDone) const {
    if (stepsDone <= first_.value) return place_;
    return batches_->placeAfter(Step{static_cast<std::int32_t>(stepsDone - 1)});
}

std::optional<RankState> World::takeModelOfServers() {
    const std::int64_t done = traits_.lockStep() ? stepsDone() : totals_->stepsCompleted();
    std::optional<RankState> state = stateOfServers(done);
    if (state && !spec_.weights.modelled) run_.latest.weights = state->floats.front().second;
    run_.latest.totals = progressAfter(done);
    run_.latest.place = placeAfter(done);
    return state;
}

std::optional<Checkpoint> World::checkpointWithoutWorkers() {
    const auto servers = std::span(members_).subspan(remote_.size());
    const auto workers = std::span(members_).first(remote_.size());
    if (std::ranges::any_of(workers, &Member::survived) || !std::ranges::all_of(servers, &Member::survived))
        return std::nullopt;
    if (!servers.empty()) takeModelOfServers();
    const LatestWeights& latest = run_.latest;
    const std::int64_t done = latest.totals.steps;
    if (done == 0 || latest.weights.empty()) return std::nullopt;

    RankStatesBuilder states(static_cast<int>(workers.size()), static_cast<int>(servers.size()));
    for (Rank rank{0}; rank.index() < members_.size(); ++rank.value) {
        const Member& member = members_[rank.index()];
        RankState state =
            member.server ? member.endState->state : validator_->ofNewWorker(rank, latest.weights, done);
        state.stepsDone = done;
        states.add(rank, std::move(state));
    }
    Checkpoint checkpoint;
    checkpoint.spec = spec_;
    checkpoint.stepsDone = done;
    checkpoint.place = latest.place;
    checkpoint.states = states.take();
    RunProgress& progress = checkpoint.progress;
    progress = run_.monitor.progressAt(Step{static_cast<std::int32_t>(done)}, run_.monitor.history(),
                                       latest.totals.payloadBytes, run_.bubbles);
    progress.samples = latest.totals.samples;
    progress.worlds = run_.finishedWorlds;
    progress.numbers = WorkerNumbers(numbers_).first();
    progress.worlds.push_back(numberedFigures());
    const StepTimes times = stepTimes(progress);
    progress.seconds = secondsOf(times.ended - times.began);
    progress.wallSeconds = run_.wallSeconds();
    return checkpoint;
}

std::string World::describeRollback() const {
    const std::int64_t kept = run_.latest.totals.steps, done = std::max(kept, totals_->stepsCompleted());
    std::string text =
        outage_ ? "The workers did not return with the complete training state of one step"
                : "A part of the training state was lost (" + why_ + "), and there is no checkpoint";
    if (done == kept) {
        text += ", so the run continues with the weights from step " + std::to_string(kept) + '.';
    } else {
        text += kept == 0 ? ", so the run rolls back to the initial weights"
                          : ", so the run rolls back to the weights from step " + std::to_string(kept);
        text += done == kept + 1 ? " and repeats step "
                                 : " and repeats steps " + std::to_string(kept + 1) + " to ";
        text += std::to_string(done) + '.';
    }
    if (kept == 0) return text;
    if (hasOptimizerState(spec_))
        text += std::holds_alternative<SgdOptimizer>(spec_.optimizer)
                    ? " The optimiser's momentum restarts from zero."
                    : " The optimiser's moment estimates restart from zero.";
    if (!std::holds_alternative<NoCompression>(spec_.compression))
        text += " The compression's state, such as its error feedback, is lost.";
    if (!traits_.replicasAgree) text += " All workers continue from the mean of their weights.";
    return text;
}

WorldStart World::startFromLatestWeights() {
    // Servers run on the host, so they have lost nothing.
    const bool fromServers = members_.back().server;
    WorldStart next;
    next.generation = generation_ + 1;
    if (!fromServers) keepLastModel();  // in ZeRO's stages 1 and 2, every survivor has all weights
    if (fromServers) {
        next.state = takeModelOfServers();
        for (const Member& member : members_)
            if (member.server) next.keepStates.push_back(member.id);
    } else if (!run_.latest.weights.empty()) {
        next.state = stateOfInitial(run_.latest.weights);
    } else if (run_.fromFile) {
        next.state = stateOfInitial(run_.initial);
    }
    next.rolledBack = !fromServers;
    if (next.rolledBack) next.warnings.push_back(describeRollback());
    next.runBegan = began();
    next.before = run_.latest.totals;
    next.first = Step{static_cast<std::int32_t>(run_.latest.totals.steps)};
    next.place = run_.latest.place;
    return next;
}

}  // namespace rondo
