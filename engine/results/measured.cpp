#include "engine/results/measured.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/robustness/attacks.h"
#include "engine/base/sha256.h"
#include "engine/comm/control/recovery.h"
#include "engine/results/site_traffic.h"
#include "engine/results/time_split.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

void measureStages(Report& report, const FiguresOfRanks& ranks, std::size_t workers) {
    if (!cutsModel(report.spec)) return;
    StagesReport stages;
    if (report.stages) stages.bubbleFraction = report.stages->bubbleFraction;
    const MeshShape mesh = meshOf(report.spec);
    for (std::size_t rank = 0; rank < workers; ++rank) {
        const MeshPlace place = placeOf(mesh, Rank{static_cast<std::int32_t>(rank)});
        // Other replicas and tensor ranks have the same figures.
        if (!ranks[rank] || place.data > 0 || place.tensor > 0) continue;
        stages.peakActivations.push_back(ranks[rank]->peakActivations);
        stages.weightVersions.push_back(ranks[rank]->weightVersions);
        stages.weightDelay.push_back(ranks[rank]->weightDelay);
    }
    report.stages = std::move(stages);
}

void measureStaleness(Report& report, const FiguresOfRanks& ranks, std::size_t workers) {
    if (traitsOf(report.spec).layout != RankLayout::Servers) return;
    if (!report.staleness) report.staleness.emplace();
    for (std::size_t rank = workers; rank < ranks.size(); ++rank) {
        if (!ranks[rank]) continue;
        const auto& own = ranks[rank]->staleness;
        report.clockSpreadMax = std::max(report.clockSpreadMax, ranks[rank]->clockSpread);
        report.staleness->resize(std::max(report.staleness->size(), own.size()));
        for (std::size_t i = 0; i < own.size(); ++i) (*report.staleness)[i] += own[i];
    }
}

void measureCompression(Report& report, const FiguresOfRanks& ranks) {
    if (std::holds_alternative<NoCompression>(report.spec.compression)) return;
    if (!report.compression) report.compression.emplace();
    double errors = 0;
    std::int64_t steps = 0;  // of all workers, which may have made different numbers
    for (const auto& rank : ranks) {
        if (!rank || !rank->compression) continue;
        report.compression->denseBytes += rank->compression->denseBytes;
        report.compression->encodedBytes += rank->compression->encodedBytes;
        errors += rank->compressionErrorSum;
        steps += rank->compressionSteps;
    }
    if (steps > 0 && !report.spec.weights.modelled)
        report.compression->error = errors / static_cast<double>(steps);
}

void measurePhases(Report& report, const FiguresOfRanks& ranks) {
    report.phases.resize(std::max(report.phases.size(), ranks.size()));
    for (std::size_t rank = 0; rank < ranks.size(); ++rank)
        for (std::size_t p = 0; ranks[rank] && p < kBuiltInPhases; ++p)
            if (const double seconds = ranks[rank]->phaseSeconds[p]; seconds > 0)
                report.phases[rank][static_cast<Phase>(p)] += seconds;
}

/// In a federated run traffic is that between clients and server, whichever worker trained the client.
void measureClients(Report& report, const FiguresOfRanks& ranks, std::size_t workers) {
    const RankFigures none, &ofServer = ranks.size() > workers && ranks[workers] ? *ranks[workers] : none;
    report.clients = ofServer.clients;
    report.links.clear();
    const auto add = [&](Rank rank, Rank server, const ClientFigures& own) {
        if (const std::int64_t up = own.messages - own.messagesDown; up > 0)
            report.links.push_back({rank, server, {own.bytesUp, own.bytesUp, up}});
        if (own.messagesDown > 0)
            report.links.push_back({server, rank, {own.bytesDown, own.bytesDown, own.messagesDown}});
    };
    const std::vector<Rank> servers = serversOfClients(report.spec);
    const Rank server{static_cast<std::int32_t>(report.clients.size())};
    for (Rank client{0}; client < server; ++client.value)
        add(client, servers.at(client.index()), report.clients[client.index()]);
    for (int site = 0; const ClientFigures& aggregator : ofServer.aggregators)
        add(Rank{aggregatorOf(site++, server.value)}, server, aggregator);
    std::ranges::sort(report.links, {}, [](const LinkReport& link) { return std::pair(link.from, link.to); });
}

void measureTraffic(Report& report, const FiguresOfRanks& ranks) {
    std::map<std::pair<Rank, Rank>, LinkTraffic> links;
    for (const LinkReport& link : report.links) links[{link.from, link.to}] = link.traffic;
    for (std::size_t rank = 0; rank < ranks.size(); ++rank)
        if (ranks[rank])
            for (const auto& [to, traffic] : ranks[rank]->sentTo)
                links[{Rank{static_cast<std::int32_t>(rank)}, to}] += traffic;
    report.links.clear();
    for (const auto& [ends, traffic] : links) report.links.push_back({ends.first, ends.second, traffic});
}

void sumTraffic(Report& report) {
    report.traffic = {};
    const std::size_t aggregators =
        traitsOf(report.spec).siteRounds > 0 ? report.spec.cluster.sites.size() : 0;
    report.rankTraffic.assign(
        report.clients.empty() ? report.phases.size() : report.clients.size() + 1 + aggregators, {});
    for (const LinkReport& link : report.links) {
        report.traffic += link.traffic;
        report.rankTraffic[link.from.index()].sent += link.traffic.payloadBytes;
        report.rankTraffic[link.to.index()].received += link.traffic.payloadBytes;
    }
    report.siteTraffic = trafficOfSites(report.spec, report.links);
}

/// Who is Byzantine, and whose updates the defence mostly rejected.
void measureRobustness(Report& report, const FiguresOfRanks& ranks) {
    const std::vector<std::int32_t> liars = selectAttackers(report.spec);
    report.liars.assign(liars.begin(), liars.end());
    std::vector<JudgedUpdates> judged;  // by all ranks together
    for (const auto& rank : ranks) {
        if (!rank) continue;
        judged.resize(std::max(judged.size(), rank->judged.size()));
        for (std::size_t i = 0; i < rank->judged.size(); ++i) {
            judged[i].all += rank->judged[i].all;
            judged[i].leftOut += rank->judged[i].leftOut;
        }
    }
    if (judged.empty()) return;
    report.leftOut.emplace();
    for (std::size_t i = 0; i < judged.size(); ++i)
        if (2 * judged[i].leftOut > judged[i].all) report.leftOut->push_back(static_cast<std::int64_t>(i));
}

}  // namespace

double secondsOfSteps(const FiguresOfRanks& workers) {
    std::optional<Picoseconds> begin;
    Picoseconds end{0};
    for (const auto& worker : workers) {
        if (!worker || worker->lastStepEnded.count() == 0) continue;
        begin = std::min(begin.value_or(worker->firstStepBegan), worker->firstStepBegan);
        end = std::max(end, worker->lastStepEnded);
    }
    return begin ? secondsOf(end - *begin) : 0;
}

void measureInto(Report& report, const FiguresOfRanks& ranks, int workers) {
    const auto training = std::min(static_cast<std::size_t>(workers), ranks.size());
    measurePhases(report, ranks);
    report.timeSplit = splitTime(ranks, report.seconds);
    if (traitsOf(report.spec).hasClients())
        measureClients(report, ranks, training);
    else
        measureTraffic(report, ranks);
    sumTraffic(report);
    measureStaleness(report, ranks, training);
    measureCompression(report, ranks);
    measureStages(report, ranks, training);
    measureRobustness(report, ranks);
    for (const auto& rank : ranks) {
        if (!rank) continue;
        if (rank->epsilon) report.epsilon = std::max(report.epsilon.value_or(0), *rank->epsilon);
        if (rank->slowestStep && rank->slowestStep->count() > 0 && report.spec.runOn == RunOn::Virtual)
            report.slowestStepSeconds =
                std::max(report.slowestStepSeconds.value_or(0), secondsOf(*rank->slowestStep));
        report.secureRounds += rank->secureRounds;
        if (rank->machinePrivacy) report.machinePrivacy = rank->machinePrivacy;
        for (const FaultHappened& fault : rank->faults) recordFault(report.faults, fault);
    }
}

void measureWeights(Report& report, std::span<const float> weights, std::span<const float> initial) {
    report.weightsSha256 = sha256(std::as_bytes(weights));
    double norm = 0, moved = 0;
    for (std::size_t i = 0; i < weights.size(); ++i) {
        norm += static_cast<double>(weights[i]) * weights[i];
        const double change = static_cast<double>(weights[i]) - initial[i];
        moved += change * change;
    }
    report.weightsL2 = std::sqrt(norm);
    report.updateL2 = std::sqrt(moved);
}

namespace {

/// Adds the figures of a later world to those of the same rank.
void addFigures(RankFigures& sum, const RankFigures& more) {
    // A rank that completed no step doesn't count for the time of steps.
    if (more.lastStepEnded.count() > 0) {
        if (sum.lastStepEnded.count() == 0 || more.firstStepBegan < sum.firstStepBegan)
            sum.firstStepBegan = more.firstStepBegan;
        sum.lastStepEnded = std::max(sum.lastStepEnded, more.lastStepEnded);
    }
    if (sum.transferSeconds || more.transferSeconds)
        sum.transferSeconds = transferSecondsOf(sum) + transferSecondsOf(more);
    for (std::size_t p = 0; p < kBuiltInPhases; ++p) sum.phaseSeconds[p] += more.phaseSeconds[p];
    for (const auto& [to, traffic] : more.sentTo) sum.sentTo[to] += traffic;
    appendNewFaults(sum.faults, more.faults);
    if (more.compression) {
        CompressionTally& tally = sum.compression ? *sum.compression : sum.compression.emplace();
        tally.denseBytes += more.compression->denseBytes;
        tally.encodedBytes += more.compression->encodedBytes;
        tally.error = more.compression->error;  // of the latest step
    }
    sum.compressionErrorSum += more.compressionErrorSum;
    sum.compressionSteps += more.compressionSteps;
    sum.slowestStep = std::max(sum.slowestStep, more.slowestStep);
    sum.residentBytes = std::max(sum.residentBytes, more.residentBytes);
    sum.peakActivations = std::max(sum.peakActivations, more.peakActivations);
    sum.weightVersions = std::max(sum.weightVersions, more.weightVersions);
    sum.weightDelay = std::max(sum.weightDelay, more.weightDelay);
    sum.staleness.resize(std::max(sum.staleness.size(), more.staleness.size()));
    for (std::size_t i = 0; i < more.staleness.size(); ++i) sum.staleness[i] += more.staleness[i];
    sum.clockSpread = std::max(sum.clockSpread, more.clockSpread);
    if (!more.clients.empty()) {
        // The server of a federated run reports these for the whole run.
        sum.clients = more.clients;
        sum.judged = more.judged;
        sum.aggregators = more.aggregators;
        sum.faults = more.faults;
        sum.epsilon = more.epsilon;
        sum.secureRounds = more.secureRounds;
        sum.machinePrivacy = more.machinePrivacy;
        return;
    }
    sum.judged.resize(std::max(sum.judged.size(), more.judged.size()));
    for (std::size_t i = 0; i < more.judged.size(); ++i) {
        sum.judged[i].all += more.judged[i].all;
        sum.judged[i].leftOut += more.judged[i].leftOut;
    }
}

}  // namespace

void WorldsMeasured::add(FiguresOfRanks ranks, std::vector<std::int32_t> numbers) {
    if (numbers.empty()) {
        numbers.resize(ranks.size() - servers_);
        std::iota(numbers.begin(), numbers.end(), 0);
    }
    for (const std::int32_t number : numbers) workers_ = std::max(workers_, number + 1);
    worlds_.emplace_back(std::move(ranks), std::move(numbers));
}

FiguresOfRanks WorldsMeasured::together() const {
    FiguresOfRanks all(static_cast<std::size_t>(workers_) + servers_);
    for (const auto& world : worlds_) {
        const FiguresOfRanks& ranks = world.first;
        const std::vector<std::int32_t>& numbers = world.second;
        const auto training = static_cast<std::int32_t>(numbers.size());
        const auto numberOf = [&](Rank rank) {
            if (rank.value < 0) return rank;
            return Rank{rank.value < training ? numbers[rank.index()] : rank.value - training + workers_};
        };
        for (Rank rank{0}; rank.index() < ranks.size(); ++rank.value) {
            if (!ranks[rank.index()]) continue;
            RankFigures figures = *ranks[rank.index()];
            for (const auto& [to, traffic] : std::exchange(figures.sentTo, {}))
                figures.sentTo[numberOf(to)] += traffic;
            // The faults that a server reports are those of its clients.
            if (rank.value < training)
                for (FaultHappened& fault : figures.faults) {
                    fault.stamp.rank = numberOf(fault.stamp.rank);
                    fault.peer = numberOf(fault.peer);
                }
            auto& sum = all[numberOf(rank).index()];
            addFigures(sum ? *sum : sum.emplace(), figures);
        }
    }
    return all;
}

}  // namespace rondo
