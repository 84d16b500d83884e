#include "engine/training/branch/branch_state.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <utility>

#include "engine/base/functions.h"
#include "engine/training/branch/branch.h"
#include "engine/training/checkpoint/federated_state.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

void forEachRank(Checkpoint& checkpoint, FunctionRef<void(RankFigures&)> change) {
    for (WorldFigures& world : checkpoint.progress.worlds)
        for (auto& rank : world.ranks)
            if (rank) change(*rank);
}

/// Faults are numbered like the ranks that continue, so those of the worker are dropped.
void renumberFaults(std::vector<FaultHappened>& faults, Rank worker) {
    std::erase_if(faults,
                  [worker](const auto& one) { return one.stamp.rank == worker || one.peer == worker; });
    for (FaultHappened& fault : faults)
        for (Rank* end : {&fault.stamp.rank, &fault.peer})
            if (*end > worker) --end->value;
}

/// A report adds up the metrics of each rank number, so those of the worker move behind the survivors'.
void moveBehindSurvivors(WorldFigures& world, Rank worker, Rank last) {
    if (last.value >= world.workers) return;
    const auto first = world.ranks.begin();
    std::rotate(first + worker.value, first + worker.value + 1, first + last.value + 1);
    for (auto& rank : world.ranks) {
        if (!rank) continue;
        std::map<Rank, LinkTraffic> sentTo;
        for (const auto& [to, traffic] : rank->sentTo)
            sentTo[to == worker ? last : to > worker && to <= last ? Rank{to.value - 1} : to] = traffic;
        rank->sentTo = std::move(sentTo);
    }
}

/// A client that is lost stays lost.
void endDroppedClientFaults(RankState& server, std::int64_t clients, const RunSpec& next) {
    std::optional<FederatedState> state = readFederatedState(server, clients);
    if (!state) return;
    for (ClientFault& fault : state->faults) {
        FaultSpec& spec = fault.spec;
        const auto plans = [&](FaultSpec one) {
            one.peer = spec.peer;
            return one == spec;
        };
        if (losesClient(spec) || std::ranges::any_of(next.faults, plans)) continue;
        const double lasted = std::max(0.0, secondsOf(state->rounds.timeline.now - fault.begin));
        spec.forSeconds = std::min(spec.forSeconds.value_or(lasted), lasted);
    }
    std::erase_if(server.floats, [](const auto& entry) { return entry.first == kFederatedState; });
    saveFederatedState(*state, server);
}

}  // namespace

FaultSpec planOf(const FaultHappened& event) {
    FaultSpec fault{.kind = event.kind, .worker = event.stamp.rank.value, .factor = event.factor};
    fault.atStep = event.step;
    if (event.peer.value != kNone) fault.peer = event.peer.value;
    if (std::isfinite(event.seconds)) fault.forSeconds = event.seconds;
    return fault;
}

bool isPlanOf(const FaultSpec& fault, const FaultHappened& event) {
    FaultSpec untimed = fault;
    untimed.atStep = event.step;
    untimed.atSecond.reset();
    return untimed == planOf(event) && fault.atStep.value_or(0) <= event.step;
}

void removeWorkers(Checkpoint& checkpoint, std::vector<std::int64_t> killed) {
    if (killed.empty()) return;
    checkpoint.replay.reset();  // the survivors restart with nothing in flight
    checkpoint.moment.reset();
    checkpoint.spec = withoutWorkers(std::move(checkpoint.spec), killed);
    std::ranges::sort(killed, std::greater());
    for (const std::int64_t number : killed) {
        const Rank worker{static_cast<std::int32_t>(number)}, last{--checkpoint.states.workers};
        checkpoint.states.own.erase(checkpoint.states.own.begin() + number);
        forEachRank(checkpoint, [worker](RankFigures& rank) { renumberFaults(rank.faults, worker); });
        for (WorldFigures& world : checkpoint.progress.worlds) moveBehindSurvivors(world, worker, last);
    }
    // Compressed gossip remembers what it has exchanged with each neighbour.
    if (!traitsOf(checkpoint.spec).replicasAgree) dropCompressionState(checkpoint.states);
}

void endDroppedFaults(Checkpoint& checkpoint, const RunSpec& next) {
    if (const ClientsSpec* clients = clientsOf(checkpoint.spec))
        return endDroppedClientFaults(checkpoint.states.own.back(), clients->clients, next);
    const Nanoseconds now = nanosecondsOf(stepTimes(checkpoint.progress).ended);
    forEachRank(checkpoint, [&](RankFigures& rank) {
        for (FaultHappened& fault : rank.faults) {
            const auto plans = [&fault](const FaultSpec& one) { return isPlanOf(one, fault); };
            if (std::ranges::none_of(next.faults, plans))
                fault.seconds = std::min(fault.seconds, std::max(0.0, secondsOf(now - fault.stamp.at)));
        }
    });
}

void delayClock(Checkpoint& checkpoint, Picoseconds delay) {
    forEachRank(checkpoint, [delay](RankFigures& rank) {
        if (rank.lastStepEnded.count() > 0)
            rank.lastStepEnded = std::max(Picoseconds{1}, rank.lastStepEnded + delay);
        for (FaultHappened& fault : rank.faults)
            fault.stamp.at = std::max(Nanoseconds{0}, fault.stamp.at + nanosecondsOf(delay));
    });
    for (RankState& state : checkpoint.states.own)
        for (auto& [name, count] : state.counts)
            if (name == kSendFree || name == kReceiveFree || name == kServerGoesOn)
                count = std::max<std::int64_t>(0, count + delay.count());
}

Bottleneck diagnoseSince(const Checkpoint& start, const Report& report, const Prediction& prediction) {
    const int servers = serversOf(report.spec);
    WorldsMeasured worlds(servers);
    for (const WorldFigures& world : start.progress.worlds) worlds.add(world.ranks);
    const FiguresOfRanks before = worlds.together();
    const StepTimes times = stepTimes(start.progress);
    MeasuredInterval since{.begin = secondsOf(times.ended),
                           .seconds = report.seconds - secondsOf(times.ended - times.began),
                           .steps = report.steps - start.stepsDone,
                           .faults = report.faults,
                           .coreWait = report.coreWait};
    // In both lists the servers follow the workers of the largest world.
    const auto addRank = [&](std::ptrdiff_t now, std::ptrdiff_t then) {
        double& computing = since.computing.emplace_back();
        if (now < 0 || now >= std::ssize(report.phases)) return;
        const RankFigures* earlier = then >= 0 && before[static_cast<std::size_t>(then)]
                                         ? &*before[static_cast<std::size_t>(then)]
                                         : nullptr;
        for (const auto& [phase, seconds] : report.phases[static_cast<std::size_t>(now)])
            if (computesIn(phase))
                computing += seconds - (earlier ? earlier->phaseSeconds[static_cast<std::size_t>(phase)] : 0);
    };
    for (int worker = 0; worker < report.spec.workers; ++worker)
        addRank(worker, worker < worlds.workers() ? worker : -1);
    for (int left = servers; left > 0; --left)
        addRank(std::ssize(report.phases) - left, std::ssize(before) - left);
    return diagnose(report.spec, prediction, since);
}

}  // namespace rondo
