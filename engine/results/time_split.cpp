#include "engine/results/time_split.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/results/time_shares.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Simulated times are whole picoseconds. Rounding to them removes the error of their sum, so the result
/// doesn't depend on whether the run was resumed.
double toWholePicoseconds(double seconds) {
    return std::round(seconds * 1e12) / 1e12;
}

TimeSplit splitOf(double compute, double transfer, double seconds) {
    compute = toWholePicoseconds(std::clamp(compute, 0.0, seconds));
    transfer = toWholePicoseconds(std::max(0.0, std::min(transfer, seconds - compute)));
    return {compute, transfer, toWholePicoseconds(std::max(0.0, seconds - compute - transfer))};
}

/// How long simulated clients computed, and how long their tasks took.
struct TaskTimes {
    double computing = 0, total = 0;
    void add(const ClientTask& task) {
        computing +=
            secondsOf(std::min(task.trained, task.returned) - std::min(task.received, task.returned));
        total += secondsOf(task.returned - task.begin);
    }
};

/// The time of a round in which any client downloads or uploads. `running` keeps the unfinished tasks.
double anyTransfer(const RoundPlan& plan, std::vector<ClientTask>& running, Picoseconds begin) {
    running.insert(running.end(), plan.begins.begin(), plan.begins.end());
    std::vector<std::pair<Picoseconds, Picoseconds>> transfers;
    for (const ClientTask& task : running) {
        transfers.emplace_back(task.begin, std::min(task.received, task.returned));
        transfers.emplace_back(task.trained, task.returned);
    }
    std::erase_if(running, [&](const ClientTask& task) { return task.returned <= plan.ends; });
    std::ranges::sort(transfers);
    Picoseconds busy{0}, covered = begin;
    for (const auto& [from, to] : transfers) {
        const Picoseconds start = std::max(from, covered), end = std::min(to, plan.ends);
        if (end <= start) continue;
        busy += end - start;
        covered = end;
    }
    return secondsOf(busy);
}

}  // namespace

double transferSecondsOf(const RankFigures& figures) {
    return figures.transferSeconds.value_or(
        figures.phaseSeconds[static_cast<std::size_t>(Phase::Synchronise)]);
}

std::vector<TimeSplit> splitTime(const FiguresOfRanks& ranks, double seconds) {
    std::vector<TimeSplit> split;
    for (const auto& rank : ranks) {
        double compute = 0;
        // An evaluation has a duration only if the run's clock continues meanwhile.
        for (std::size_t p = 0; rank && p < kBuiltInPhases; ++p)
            if (const auto phase = static_cast<Phase>(p); computesIn(phase) || phase == Phase::Evaluate)
                compute += rank->phaseSeconds[p];
        split.push_back(splitOf(compute, rank ? transferSecondsOf(*rank) : 0, seconds));
    }
    return split;
}

std::vector<TimeSplit> splitClientTime(const Report& report, const ModelPlan& model,
                                       std::span<const std::int64_t> samples) {
    std::vector<TaskTimes> clients(samples.size());
    TaskTimes all;
    double serverTransfer = 0;
    ClientTimeline timeline(report.spec, clientLoads(report.spec, model, samples));
    for (const FaultSpec& fault : report.spec.faults) timeline.faults().add(fault, {});
    const std::vector<Rank> servers = serversOfClients(report.spec);
    std::vector<ClientTask> running;
    Picoseconds end{0};
    try {
        for (std::int64_t round = 0; round < report.rounds; ++round) {
            RoundPlan plan = timeline.next();
            std::erase_if(plan.begins, [&](const ClientTask& task) {
                return servers[static_cast<std::size_t>(task.client)].index() != servers.size();
            });
            serverTransfer += anyTransfer(plan, running, std::exchange(end, plan.ends));
            serverTransfer +=
                secondsOf(durationOf(plan.siteTransfers, false) + durationOf(plan.siteTransfers, true));
            for (const ClientTask& task : plan.returns) {
                clients[static_cast<std::size_t>(task.client)].add(task);
                all.add(task);
            }
        }
    } catch (const NoClientsLeft&) {  // only if the run sampled other clients; see below
    }
    const Picoseconds finalAverage = durationOf(timeline.siteUploads(), true);
    serverTransfer += secondsOf(finalAverage);
    end += finalAverage;

    // Secure sampling, injected faults and changed settings can't be replayed, so the replay gives only the
    // proportions of the measured times.
    std::vector<TimeSplit> split;
    for (std::size_t client = 0; client < clients.size(); ++client) {
        const TaskTimes& replayed = clients[client].total > 0 ? clients[client] : all;
        const double busy = client < report.clients.size() ? report.clients[client].seconds : 0;
        const double compute = replayed.total > 0 ? busy * replayed.computing / replayed.total : 0;
        split.push_back(splitOf(compute, busy - compute, report.seconds));
    }
    const double scale = end.count() > 0 ? report.seconds / secondsOf(end) : 0;
    split.push_back(splitOf(0, serverTransfer * scale, report.seconds));
    return split;
}

}  // namespace rondo
