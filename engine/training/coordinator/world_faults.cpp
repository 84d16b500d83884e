// What the user and the settings do to a world's workers: faults, kills, and workers that are started.
#include <algorithm>
#include <limits>

#include "engine/results/memory_need.h"
#include "engine/settings/validate.h"
#include "engine/training/coordinator/world.h"
#include "engine/training/messages/control_commands.h"

namespace rondo {

namespace {

/// True if all workers can wait before the same step with nothing in flight.
bool stopTogether(const AlgorithmTraits& traits) {
    return traits.hasStepBoundary() && traits.synchrony == Synchrony::Synchronous;
}

}  // namespace

void World::takeCommands() {
    for (const FaultSpec& fault : run_.control.takeFaults()) inject(fault);
    for (const auto& place : run_.control.takeWorkerRequests()) startWorker(place);
    const auto hasCome = [now = run_.clock.now()](Picoseconds due) { return due <= now; };
    for (auto due = std::erase_if(run_.replacementsDue, hasCome); due > 0; --due) run_.pool.startMember({});
}

void World::inject(const FaultSpec& byPlace) {
    if (traits_.hasClients())
        return run_.pool.order(members_.back().id, ApplyFault{toLine(InjectFault{byPlace})});
    std::optional<FaultSpec> fault = run_.roster.withRanks(byPlace);
    if (!fault) return warn("The fault was not applied, because its worker or peer is not in the run.");
    if (const Problems problems = validate(spec_, *fault, "fault"); !problems.empty())
        return warn(problems.front().text());
    if (fault->kind == FaultKind::Kill && !fault->atStep && !fault->atSecond)
        fault->atSecond = secondsOf(run_.clock.now());
    run_.roster.plan(*fault);
    if (fault->kind == FaultKind::Kill) return planKill(*fault);
    for (const Member& member : std::span(members_).first(remote_.size()))
        run_.pool.order(member.id, ApplyFault{toLine(InjectFault{*fault})});
}

/// Workers that share their step boundaries all stop for a kill, so that the survivors continue exactly
/// there.
void World::planKill(const FaultSpec& kill) {
    kills_.push_back(kill);
    if (!kill.atStep) return;
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value)
        if (rank.value == kill.worker || stopTogether(traits_))
            grants_->stopBefore(rank, Step{static_cast<std::int32_t>(*kill.atStep)});
}

bool World::isDue(const FaultSpec& kill) const {
    if (members_[static_cast<std::size_t>(kill.worker)].ended) return false;
    if (!kill.atStep) return kill.atSecond <= secondsOf(run_.clock.now());
    const auto hasStopped = [&](std::int64_t rank) {
        return grants_->hasStoppedBefore(Rank{static_cast<std::int32_t>(rank)},
                                         Step{static_cast<std::int32_t>(*kill.atStep)});
    };
    if (!stopTogether(traits_)) return hasStopped(kill.worker);
    for (std::int64_t rank = 0; rank < spec_.workers; ++rank)
        if (!hasStopped(rank)) return false;
    return !collector_->gathering();
}

void World::strikeKills() {
    if (run_.control.stopToken().stop_requested() && !kills_.empty()) {
        kills_.clear();
        grants_->releaseAll();
        return allowSteps();
    }
    for (const FaultSpec& kill : kills_) {
        if (!isDue(kill)) continue;
        run_.roster.cancel(kill);
        const Rank rank{static_cast<std::int32_t>(kill.worker)};
        Member& member = members_[rank.index()];
        if (member.lost) continue;
        publishKill(rank, kill);
        member.killed = true;
        lose(member, " was killed");
        run_.pool.endProcess(member.id);  // a machine of a class only leaves the run
        if (kill.forSeconds)
            run_.replacementsDue.push_back(run_.clock.now() + picosecondsOf(*kill.forSeconds));
    }
}

void World::publishKill(Rank rank, const FaultSpec& kill) {
    FaultHappened event{.stamp = run_.sequence.stamp(nanosecondsOf(run_.clock.now())),
                        .kind = FaultKind::Kill,
                        .step = grants_->lastReported(rank).value + 1,
                        .seconds = kill.forSeconds.value_or(std::numeric_limits<double>::infinity()),
                        .factor = kill.factor};
    event.stamp.rank = rank;
    // The stages of a pipeline begin a step before they have ended the earlier ones.
    if (kill.atStep) event.step = std::max(event.step, static_cast<std::int32_t>(*kill.atStep));
    members_[rank.index()].figures.faults.push_back(event);
    run_.sink.publish(event);
}

void World::noteStruckFaults() {
    const double now = secondsOf(run_.clock.now());
    for (Member& member : std::span(members_).first(remote_.size()))
        for (FaultHappened& fault : member.figures.faults) run_.roster.noteStruck(fault, now);
}

void World::startWorker(std::optional<std::int64_t> place) {
    const std::optional<MemberId> known = place ? run_.roster.memberAt(*place) : std::nullopt;
    if (place && !known) return warn("No worker was started, because the run has never had that worker.");
    if (known && (rankOf(*known).value != kNone || run_.starting.contains(*known) ||
                  std::ranges::count(run_.joined, *known) > 0))
        return;
    if (stages_) return warn("No worker was started, because every part of the model already has one.");
    if (!known && ownOrders_ && spec_.missingParts.empty())
        return warn("No worker was started, because every part of the data already has one.");
    if (run_.pool.startsMembers()) {
        RunSpec larger = spec_;
        ++larger.workers;
        if (const auto problem = whyProcessesDoNotFit(larger))
            return warn("No worker was started, because " + problem->what + '.');
        if (known) run_.starting.insert(*known);
        run_.pool.startMember(known);
        return;
    }
    const std::vector<MemberId> idle = idleMembers();
    const bool isConnected = known && std::ranges::count(run_.pool.workers(), *known) > 0;
    if (!isConnected && idle.empty())
        return warn("No worker was started, because the class has no idle machine.");
    run_.joined.push_back(isConnected ? *known : idle.front());
    run_.leftOut.erase(run_.joined.back());
}

}  // namespace rondo
