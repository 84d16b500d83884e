#include <algorithm>
#include <numeric>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/comm/control/world_settings.h"
#include "engine/results/step_meters.h"
#include "engine/settings/validate.h"
#include "engine/training/coordinator/world.h"

// The end of a world: the beginning of the next one, or the final weights.

namespace rondo {

namespace {

/// Shorter than kMaxWaitWithoutProgress: after a failure only figures for the report are missing.
constexpr std::chrono::seconds kLastFiguresWithin{3};

}  // namespace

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
    if (!over_) halt(why, kLastFiguresWithin);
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

void World::interrupt(bool hasCheckpoint) {
    for (const Member& member : members_)
        if (member.killed) addWhy(run_.pool.nameOf(member.id) + " was killed");
    halt(why_, run_.pool.maxWaitWithoutProgress());
    const std::chrono::seconds timeout = run_.pool.returnTimeout();
    const auto isLost = [](const Member& m) { return !m.server && m.lost; };
    const bool suspended = run_.pool.wasSuspended();
    if (timeout.count() > 0 && std::ranges::any_of(members_, isLost) &&
        (suspended || std::ranges::any_of(members_, &Member::mayReturn))) {
        const bool allCutOff = suspended || noWorkerAnswered();
        if (allCutOff || (!hasAllParts() && !hasCheckpoint)) awaitReturn(timeout);
        outage_ = allCutOff || std::ranges::none_of(members_, isLost);
    }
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

WorldStart World::end() {
    const bool killed = std::ranges::any_of(members_, &Member::killed);
    const auto gone = [](const Member& m) { return m.lost || !m.endState; };
    for (const Member& member : members_)
        if (member.server && gone(member))
            throw CommError(CommError::Kind::PeerGone,
                            why_ + ", and the run cannot continue without a parameter server");
    if (!outage_ && noWorkerAnswered())
        throw CommError(CommError::Kind::PeerGone, why_ + ", and no workers are left");
    // All members answer, but can't reach each other. The same would happen in the next world.
    const auto failed =
        std::find_if(members_.begin(), members_.end(), [](const Member& m) { return m.failed; });
    if (failed != members_.end() && !killed && !outage_ && run_.joined.empty() &&
        std::none_of(members_.begin(), members_.end(), gone))
        throw CommError(*failed->failed->lost, run_.pool.nameOf(failed->id) + ": " + failed->failed->why);

    if (why_.empty() && outage_) addWhy("the host was suspended");
    WorldStart next = noWorkerAnswered() || lostPart_ ? startFromLatestWeights() : startFromWorkers();
    const bool remembers = traits_.hasClients() && clientsRemember(spec_) && next.first.value > 0;
    auto memories = remembers ? gatherMemories(next.first.value) : std::nullopt;
    // Slowed clients cannot take turns on the remaining processes.
    if (traits_.hasClients() && isSlowed(spec_))
        awaitJoined(static_cast<std::size_t>(std::ranges::count_if(members_, gone)));
    choosePlaces(next);
    // Killed workers have answered, but don't continue.
    if (next.workers.empty()) throw CommError(CommError::Kind::PeerGone, why_ + ", and no workers are left");
    if (ownOrders_ && next.place.used > 0) {
        // With other data an epoch has another number of samples: continues at the same share of it.
        const ClientSplit own = splitAmongWorkers(next.spec, run_.train);
        const std::int64_t samples =
            std::accumulate(own.amounts().begin(), own.amounts().end(), std::int64_t{0});
        next.place.used = next.place.used * samples / ownOrders_->samples();
    }
    warnOfChanges(next);
    if (remembers) dealMemories(std::move(memories), next);
    next.why = why_;
    for (const Member& member : members_)
        if (member.killed) run_.pool.endProcess(member.id);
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

void World::choosePlaces(WorldStart& next) {
    std::vector<MemberId> candidates;
    for (const Member& member : members_) {
        if (member.server)
            next.servers.push_back(member.id);
        else if (member.survived())
            candidates.push_back(member.id);
    }
    const RunSpec before = settingsWithFaults();
    const double now = secondsOf(run_.clock.now());
    const std::size_t stayed = candidates.size();
    const std::vector<MemberId> order = run_.pool.workers();
    std::ranges::stable_sort(run_.joined, {},
                             [&](MemberId member) { return std::ranges::find(order, member); });
    candidates.insert(candidates.end(), run_.joined.begin(), run_.joined.end());
    const auto stays = [&](MemberId member) {
        const auto end = candidates.begin() + static_cast<std::ptrdiff_t>(stayed);
        return std::find(candidates.begin(), end, member) != end;
    };
    const std::size_t most = ownOrders_ || stages_
                                 ? static_cast<std::size_t>(spec_.workers) + spec_.missingParts.size()
                                 : candidates.size();
    // As many members as the settings allow. Those that have stayed keep their order.
    for (std::size_t n = std::min(candidates.size(), most); n > 0; --n) {
        next.workers.assign(candidates.begin(), candidates.begin() + static_cast<std::ptrdiff_t>(n));
        std::vector<std::int64_t> missing;
        if (ownOrders_) missing = takeOverParts(next.workers);
        NextPlaces places(members_.size());
        for (std::size_t i = 0; i < n; ++i)
            if (stays(next.workers[i]))
                places[rankOf(next.workers[i]).index()] = Rank{static_cast<std::int32_t>(i)};
        for (std::size_t server = remote_.size(); server < members_.size(); ++server)
            places[server] = Rank{static_cast<std::int32_t>(server - remote_.size() + n)};
        next.spec = settingsOfNextWorld(before, places, static_cast<std::int64_t>(n), next.first, now);
        next.spec.missingParts = std::move(missing);
        if (n > 1 && !validate(next.spec).empty()) continue;
        for (std::size_t i = stayed; i < n; ++i) addWhy(run_.pool.nameOf(candidates[i]) + " joined");
        for (std::size_t i = n; i < stayed; ++i)
            addWhy(run_.pool.nameOf(candidates[i]) +
                   " is on standby because the settings do not allow that many workers");
        run_.joined.assign(candidates.begin() + static_cast<std::ptrdiff_t>(n), candidates.end());
        return;
    }
}

std::vector<std::int64_t> World::takeOverParts(std::vector<MemberId>& workers) const {
    const std::vector<std::int64_t> parts = partsOfWorkers(spec_);
    std::vector<std::optional<MemberId>> owners(parts.size() + spec_.missingParts.size());
    std::vector<MemberId> joined;
    for (const MemberId worker : workers) {
        const Rank rank = rankOf(worker);
        if (rank.value == kNone)
            joined.push_back(worker);
        else
            owners[static_cast<std::size_t>(parts[rank.index()])] = worker;
    }
    workers.clear();
    std::vector<std::int64_t> missing;
    auto newcomer = joined.begin();
    for (std::size_t part = 0; part < owners.size(); ++part) {
        if (!owners[part] && newcomer != joined.end()) owners[part] = *newcomer++;
        if (owners[part])
            workers.push_back(*owners[part]);
        else
            missing.push_back(static_cast<std::int64_t>(part));
    }
    return missing;
}

RunSpec World::settingsWithFaults() {
    RunSpec settings = spec_;
    for (FaultSpec& fault : run_.injected.take()) settings.faults.push_back(std::move(fault));
    return settings;
}

void World::enlistSpares() {
    for (const MemberId member : run_.pool.workers())
        if (rankOf(member).value == kNone &&
            std::find(run_.joined.begin(), run_.joined.end(), member) == run_.joined.end())
            run_.joined.push_back(member);
}

bool World::mayWaitForJoin(Nanoseconds& due) {
    if (!run_.pool.downloading().empty()) due = std::max<Nanoseconds>(due, awake_ + std::chrono::seconds(2));
    return awake_ < due && !run_.control.stopToken().stop_requested();
}

bool World::awaitJoined(std::size_t missing) {
    enlistSpares();
    Nanoseconds due = awake_;
    for (std::size_t i = run_.joined.size(); i < missing; ++i) due = awake_ + run_.pool.replaceMember();
    while (run_.joined.size() < missing && mayWaitForJoin(due)) takeNext();
    return run_.joined.size() >= missing;
}

WorldStart World::goBack(const Checkpoint& checkpoint) {
    Step reached{furthestAtHalt_.value + 1};
    // A kill strikes at the start of a step, which no worker then reports.
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value)
        if (members_[rank.index()].killed)
            reached = std::max(reached, Step{grants_->lastReported(rank).value + 2});
    const auto isThere = [](const Member& m) { return !m.lost && m.endState; };
    const auto missing = static_cast<std::size_t>(
        std::count_if(members_.begin(), members_.end(), [&](const Member& m) { return !isThere(m); }));
    if (!awaitJoined(missing))
        throw CommError(CommError::Kind::PeerGone,
                        why_ + ", and no other worker has taken over its part of the model");
    WorldStart next;
    next.generation = generation_ + 1;
    next.numbers = numbers_;  // a member that takes over continues as the lost worker
    next.resumed = &checkpoint;
    next.first = Step{static_cast<std::int32_t>(checkpoint.stepsDone)};
    next.place = checkpoint.place;
    next.before = totalsBefore(checkpoint);
    next.runBegan = began();
    // All ranks are taken again. Faults planned for the lost steps don't strike a second time.
    NextPlaces places(members_.size());
    for (std::size_t r = 0; r < members_.size(); ++r) {
        places[r] = Rank{static_cast<std::int32_t>(r)};
        if (isThere(members_[r])) {
            next.workers.push_back(members_[r].id);
            continue;
        }
        next.workers.push_back(run_.joined.front());
        run_.joined.erase(run_.joined.begin());
        addWhy(run_.pool.nameOf(next.workers.back()) + " took over");
    }
    next.spec = settingsOfNextWorld(settingsWithFaults(), places, spec_.workers, reached,
                                    secondsOf(run_.clock.now()));
    next.why = why_ + "; resuming from the checkpoint at step " + std::to_string(checkpoint.stepsDone);
    return next;
}

FiguresOfRanks World::figures() const {
    FiguresOfRanks figures;
    for (std::size_t r = 0; r < members_.size(); ++r) {
        RankFigures own = members_[r].figures;
        // Of a lost worker only the times of its steps are known.
        if (r < remote_.size() && own.lastStepEnded.count() == 0) {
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
