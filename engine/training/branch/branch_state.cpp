#include "engine/training/branch/branch_state.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <utility>

#include "engine/base/functions.h"
#include "engine/data/batches/client_split.h"
#include "engine/diagnosis/diagnosis.h"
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

/// The report's faults of the run's first workers, with their ranks instead of their numbers.
std::vector<FaultHappened> faultsByRank(const Report& report, const WorkerNumbers& numbers) {
    if (clientsOf(report.spec)) return report.faults;
    const auto workers = static_cast<int>(report.spec.workers);
    const int firstServer = static_cast<int>(report.phases.size()) - serversOf(report.spec);
    const auto translate = [&](Rank& end) {
        if (end.value == kNone) return true;
        const bool isServer = end.value >= firstServer;
        end.value = isServer ? end.value - firstServer + workers : numbers.indexOf(end.value);
        return isServer || (end.value != kNone && end.value < workers);
    };
    std::vector<FaultHappened> faults;
    for (FaultHappened fault : report.faults)
        if (translate(fault.stamp.rank) && translate(fault.peer)) faults.push_back(fault);
    return faults;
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
    const WorkerNumbers before(std::exchange(checkpoint.progress.numbers, {}));
    for (std::int32_t rank = 0; rank < checkpoint.states.workers; ++rank)
        if (std::ranges::count(killed, rank) == 0)
            checkpoint.progress.numbers.push_back(before.numberOf(rank));
    std::ranges::sort(killed, std::greater());
    for (const std::int64_t rank : killed) checkpoint.states.own.erase(checkpoint.states.own.begin() + rank);
    checkpoint.states.workers -= static_cast<int>(killed.size());
    // Compressed gossip remembers what it has exchanged with each neighbour.
    if (!traitsOf(checkpoint.spec).replicasAgree) dropCompressionState(checkpoint.states);
}

DataPlace placeForWorkers(DataPlace place, const RunSpec& before, const RunSpec& now, const Samples& train) {
    if (!workersOwnSamples(before) || place.used == 0) return place;
    const auto epochSamples = [&train](const RunSpec& spec) {
        const ClientSplit split = splitAmongWorkers(spec, train);
        return std::accumulate(split.amounts().begin(), split.amounts().end(), std::int64_t{0});
    };
    place.used = place.used * epochSamples(now) / epochSamples(before);
    return place;
}

void endDroppedFaults(Checkpoint& checkpoint, const RunSpec& next) {
    if (const ClientsSpec* clients = clientsOf(checkpoint.spec))
        return endDroppedClientFaults(checkpoint.states.own.back(), clients->clients, next);
    const Nanoseconds now = nanosecondsOf(stepTimes(checkpoint.progress).ended);
    const auto endUnlessPlanned = [&](const WorldFigures& world, FaultHappened& fault) {
        const auto ranked = withRanksOf(checkpoint, world, fault);
        const auto plans = [&ranked](const FaultSpec& one) { return ranked && isPlanOf(one, *ranked); };
        if (std::ranges::none_of(next.faults, plans))
            fault.seconds = std::min(fault.seconds, std::max(0.0, secondsOf(now - fault.stamp.at)));
    };
    for (WorldFigures& world : checkpoint.progress.worlds)
        for (auto& rank : world.ranks) {
            if (!rank) continue;
            for (FaultHappened& fault : rank->faults) endUnlessPlanned(world, fault);
        }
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
            if (name == kSendFree || name == kReceiveFree || name == kServerGoesOn || isTimeOfWindow(name))
                count = std::max<std::int64_t>(0, count + delay.count());
}

Bottleneck diagnoseSince(const Checkpoint& start, const ResolvedRun& run,
                         std::span<const std::int64_t> amounts, const Report& report,
                         const Prediction& prediction) {
    const int servers = serversOf(report.spec), workers = static_cast<int>(report.spec.workers);
    const WorkerNumbers numbers = numbersToResume(start, workers);
    WorldsMeasured worlds(servers);
    for (const WorldFigures& world : start.progress.worlds) worlds.add(world.ranks, world.numbers);
    const FiguresOfRanks before = worlds.together();
    const StepTimes times = stepTimes(start.progress);
    MeasuredInterval since{.begin = secondsOf(times.ended),
                           .seconds = report.seconds - secondsOf(times.ended - times.began),
                           .steps = report.steps - start.stepsDone,
                           .faults = faultsByRank(report, numbers),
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
    for (int rank = 0; rank < workers; ++rank) {
        const int number = numbers.numberOf(rank);
        addRank(number, number < worlds.workers() ? number : -1);
    }
    for (int left = servers; left > 0; --left)
        addRank(std::ssize(report.phases) - left, std::ssize(before) - left);
    Bottleneck found =
        diagnose({.spec = run.spec(),
                  .prediction = prediction,
                  .measured = since,
                  .finished = FinishedSteps{run, amounts, endedAsPlanned(report), start.stepsDone}});
    if (found.rank && !clientsOf(report.spec))
        found.rank = found.kind == BottleneckKind::Server ? static_cast<int>(report.phases.size()) - servers
                                                          : numbers.numberOf(*found.rank);
    return found;
}

}  // namespace rondo
