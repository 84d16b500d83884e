#include <algorithm>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/timeouts.h"
#include "engine/results/step_meters.h"
#include "engine/training/branch/branch_state.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/coordinator/world.h"

// The end of a world: the beginning of the next one, or the final weights.

namespace rondo {

void World::await(const std::vector<Rank>& from, std::chrono::seconds within) {
    const Nanoseconds asked = awake_;
    const auto missing = [&](Rank rank) {
        return !members_[rank.index()].endState && !members_[rank.index()].lost;
    };
    while (std::any_of(from.begin(), from.end(), missing)) {
        takeNext();
        if (awake_ < std::max(asked, progressAt_) + within) continue;
        for (const Rank rank : from)
            if (missing(rank)) lose(members_[rank.index()], " did not respond");
    }
}

void World::halt(const std::string& why, std::chrono::seconds within) {
    over_ = true;
    furthestAtHalt_ = grants_->furthest();
    std::vector<Rank> asked;
    for (std::size_t r = 0; r < members_.size(); ++r) {
        const Member& member = members_[r];
        if (!member.lost) asked.push_back(Rank{static_cast<std::int32_t>(r)});
        run_.pool.order(member.id, EndWorld{generation_, member.server, why});
    }
    await(asked, within);
    for (Member& member : members_)
        if (member.endState && !member.ended) member.figures = member.endState->figures;
}

std::optional<RankState> World::fetchState(Rank rank) {
    Member& source = members_[rank.index()];
    source.endState.reset();
    run_.pool.order(source.id, EndWorld{generation_, true, why_});
    await({rank}, run_.pool.maxWaitWithoutProgress());
    if (!source.endState) return std::nullopt;
    RankState& state = source.endState->state;
    return std::exchange(state, RankState{state.stepsDone, {}, {}});
}

void World::abandon(const std::string& why) {
    if (!over_) halt(why, timeouts().lastMetrics);
}

std::int64_t World::stepsDone() const {
    // In MapReduce only the driver applies a step, which the others may have left already.
    if (hasDriver(spec_) && members_.front().survived()) return members_.front().endState->state.stepsDone;
    std::int64_t done = first_.value;
    for (const Member& member : members_) {
        if (member.lost || !member.endState) continue;
        // An update of a server counts even if no worker has received it.
        if (!member.server || traits_.lockStep()) done = std::max(done, member.endState->state.stepsDone);
    }
    return done;
}

void World::interrupt() {
    halt(why_, run_.pool.maxWaitWithoutProgress());
    const std::chrono::seconds timeout = run_.pool.returnTimeout();
    const auto isLost = [](const Member& m) { return !m.server && m.lost; };
    const bool suspended = run_.pool.wasSuspended();
    if (timeout.count() > 0 && std::ranges::any_of(members_, isLost) &&
        (suspended || std::ranges::any_of(members_, &Member::mayReturn))) {
        const bool allCutOff = suspended || noWorkerAnswered();
        if (allCutOff || !hasAllParts())
            awaitReturn(allCutOff ? timeout : std::max(timeout, run_.pool.replacementTimeout()));
        outage_ = allCutOff || std::ranges::none_of(members_, isLost);
    }
    noteStruckFaults();
    checkStepCounts();
    const bool fit = stages_ ? stagesFit() : !shards_ || joinRemainingShards();
    const bool allSurvived = std::ranges::all_of(members_, &Member::survived);
    // Ranks give up connecting to a server or relay while its host sleeps.
    outage_ = outage_ || (allSurvived && (stalled_ || run_.pool.wasSuspended()));
    // Otherwise the connections themselves have failed, which end() reports.
    lostPart_ = !fit && (outage_ || !allSurvived);
}

void World::checkStepCounts() {
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value) {
        Member& member = members_[rank.index()];
        if (member.lost || !member.endState) continue;
        const std::int64_t done = member.endState->state.stepsDone;
        // A ZeRO rank counts a step from its update on, which comes before its report.
        const Step last = member.returned || shards_ ? grants_->granted(rank) : grants_->lastReported(rank);
        if (done < member.first.value || done > std::int64_t{last.value} + 1)
            lose(member, " sent a step count that does not match the steps it reported");
    }
}

WorldStart World::end(const Checkpoint* checkpoint) {
    const auto gone = [](const Member& m) { return !m.survived(); };
    for (const Member& member : members_)
        if (member.server && gone(member))
            throw std::runtime_error(why_ + ", and the run cannot continue without a parameter server");
    // All members answer, but can't reach each other. The same would happen in the next world.
    const auto failed =
        std::find_if(members_.begin(), members_.end(), [](const Member& m) { return m.failed; });
    if (failed != members_.end() && !outage_ && run_.joined.empty() && std::ranges::none_of(members_, gone))
        throw CommError(*failed->failed->lost, run_.pool.nameOf(failed->id) + ": " + failed->failed->why);

    const bool hasSuccessors = findSuccessors();
    if (noWorkerAnswered() && run_.joined.empty())
        throw CommError(CommError::Kind::PeerGone, why_ + ", and no workers are left");
    if (!hasSuccessors && (stages_ || lostPart_) && (checkpoint || !outage_ || !lostPart_))
        throw CommError(CommError::Kind::PeerGone,
                        why_ + ", and no other worker has taken over its part of the model");
    if (why_.empty() && outage_) addWhy("the host was suspended");
    WorldStart next;
    if (checkpoint)
        next = startFromCheckpoint(*checkpoint);
    else
        next = noWorkerAnswered() || lostPart_ ? startFromLatestWeights() : startFromWorkers();
    const bool remembers = traits_.hasClients() && clientsRemember(spec_) && next.first.value > 0;
    auto memories = remembers ? gatherMemories(next.first.value) : std::nullopt;
    choosePlaces(next);
    for (auto& [rank, state] : std::exchange(copiedStages_, {}))
        next.ownStates[next.workers.at(rank.index())] = std::move(state);
    next.place = placeForWorkers(next.place, spec_, next.spec, run_.train);
    warnOfChanges(next);
    if (remembers) dealMemories(std::move(memories), next);
    next.why = why_;
    if (checkpoint)
        next.why += "; resuming from the checkpoint at step " + std::to_string(checkpoint->stepsDone);
    return next;
}

WorldStart World::startFromCheckpoint(const Checkpoint& checkpoint) {
    WorldStart next;
    next.generation = generation_ + 1;
    next.resumed = &checkpoint;
    next.rolledBack = true;
    next.first = Step{static_cast<std::int32_t>(checkpoint.stepsDone)};
    next.place = checkpoint.place;
    next.before = totalsBefore(checkpoint);
    next.runBegan = began();
    return next;
}

WorldStart World::startFromWorkers() {
    WorldStart next;
    next.generation = generation_ + 1;
    const std::int64_t done = joinedShards_ ? joinedShards_->stepsDone : stepsDone();
    next.first = Step{static_cast<std::int32_t>(done)};
    if (members_.back().server)
        next.state = stateOfServers(done);  // servers hold the model; workers start from it
    else if (shards_)
        next.state = std::exchange(joinedShards_, {});
    else if (!stages_)
        next.state = stateOfWorkerAfter(done);
    if (shards_ && !next.state)
        throw CommError(CommError::Kind::PeerGone,
                        why_ + ", and the workers' shards are from different steps");
    for (const Member& member : members_)
        if (!shards_ && member.survived() && isCurrent(member, done)) next.keepStates.push_back(member.id);
    keepOwnEntries(next);
    next.runBegan = began();
    next.before = progressAfter(done);
    next.place = placeAfter(done);
    next.owesEvaluation =
        done > first_.value && times_->meetsAfter(done) && run_.monitor.evaluatedAt() != done;
    return next;
}

std::vector<float> World::frozenWeights() const {
    if (spec_.weights.modelled) return {};
    const auto frozen = run_.initial.first(static_cast<std::size_t>(run_.model.frozenParameters()));
    return {frozen.begin(), frozen.end()};
}

std::optional<RankState> World::stateOfServers(std::int64_t done) const {
    std::vector<float> weights = frozenWeights();
    const std::size_t frozen = weights.size();
    for (const Member& member : members_) {
        if (!member.server) continue;
        for (const auto& [name, values] : member.endState->state.floats)
            if (name == "weights") weights.insert(weights.end(), values.begin(), values.end());
    }
    // Servers that were never made have no weights: all ranks begin as in the first world.
    if (weights.size() == frozen)
        return run_.fromFile ? std::optional(stateOfInitial(run_.initial)) : std::nullopt;
    return RankState{done, {{"weights", std::move(weights)}}, {}};
}

RankState World::stateOfWorkerAfter(std::int64_t done) {
    for (std::size_t r = 0; r < members_.size(); ++r) {
        Member& source = members_[r];
        if (source.lost || !source.endState || source.endState->state.stepsDone != done) continue;
        auto state = fetchState(Rank{static_cast<std::int32_t>(r)});
        if (!state) continue;
        const bool whole = std::ranges::all_of(state->floats, [&](const auto& entry) {
            return entry.first != "weights" || std::ssize(entry.second) == run_.model.parameters();
        });
        if (whole && state->stepsDone == done) return withoutOwn(*std::move(state));
        lose(source, " sent weights that do not fit the model");
    }
    throw CommError(CommError::Kind::PeerGone, why_ + ", and no other worker has completed the last step");
}

StepTotals::Before World::progressAfter(std::int64_t done) {
    StepTotals::Before before{done, totals_->samplesTrained(), totals_->payloadBytes()};
    if (!traits_.lockStep()) return before;
    // A step counts as done once one worker has ended it, even if others never report it.
    for (std::int64_t step = totals_->stepsCompleted(); step < done; ++step)
        before.samples += batches_->slice(Rank{0}, Step{static_cast<std::int32_t>(step)}).globalBatch;
    return before;
}

FiguresOfRanks World::figures() const {
    FiguresOfRanks figures;
    for (std::size_t r = 0; r < members_.size(); ++r) {
        RankFigures own = members_[r].figures;
        // A lost worker may have reported steps after its last figures.
        if (r < remote_.size() && own.lastStepEnded < remote_[r]->lastStepEnded()) {
            own.firstStepBegan = remote_[r]->firstStepBegan();
            own.lastStepEnded = remote_[r]->lastStepEnded();
        }
        figures.emplace_back(std::move(own));
    }
    return figures;
}

World::Weights World::takeWeights() {
    Weights weights;
    if (run_.monitor.putsTogether()) {
        weights.whole.resize(static_cast<std::size_t>(run_.model.parameters()));
        for (std::size_t r = 0; r < remote_.size(); ++r) {
            remote_[r]->setWeights(std::move(members_[r].weights));
            remote_[r]->putPart(weights.whole);
        }
    } else if (members_.back().server) {
        weights.whole = frozenWeights();
        for (const Member& member : members_)
            if (member.server)
                weights.whole.insert(weights.whole.end(), member.weights.begin(), member.weights.end());
    } else if (run_.monitor.meansOverWorkers()) {
        ConsensusMeter meter(static_cast<int>(remote_.size()));
        for (std::size_t r = 0; r < remote_.size(); ++r) {
            run_.monitor.project(remote_[r]->rank(), members_[r].weights, totals().stepsCompleted());
            if (auto consensus = meter.add(0, members_[r].weights)) {
                weights.whole = std::move(consensus->mean);
                weights.distance = consensus->distance;
            }
        }
    } else {
        weights.whole = std::move(members_.front().weights);
    }
    if (weights.whole.size() != static_cast<std::size_t>(run_.model.parameters()))
        throw std::runtime_error("received " + std::to_string(weights.whole.size()) + " weights, expected " +
                                 std::to_string(run_.model.parameters()));
    return weights;
}

}  // namespace rondo
