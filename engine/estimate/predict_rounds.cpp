#include "engine/estimate/predict_rounds.h"

#include <algorithm>
#include <map>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/estimate/cause_words.h"
#include "engine/estimate/limiting_links.h"
#include "engine/estimate/longest_delay.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// A round lasts as long as its last client. The time beyond that of the round's median client is charged to
/// the last one.
class LateClients {
  public:
    void add(const RoundPlan& plan, double seconds) {
        std::vector<Times> tasks;
        for (const ClientTask& task : plan.returns)
            if (task.outcome != ClientReturned::Outcome::Dropped) tasks.push_back(timesOf(task));
        if (tasks.empty()) return;
        std::ranges::sort(tasks, {}, &Times::all);
        const Times &median = tasks[(tasks.size() - 1) / 2], &last = tasks.back();
        const bool computes = last.computing - median.computing >= (last.all - median.all) / 2;
        (computes ? slowDevices_ : slowLinks_)[last.client] +=
            std::clamp(seconds - median.all, 0.0, last.all - median.all);
    }

    Delay longest(double seconds, double rounds, std::span<const std::string> titles) const {
        LongestDelay longest(seconds / rounds);
        const auto stragglers = [&](const std::map<std::int64_t, double>& lost, BottleneckKind kind,
                                    const std::string& reason) {
            if (lost.empty()) return;
            double sum = 0;
            for (const auto& [client, time] : lost) sum += time;
            const std::int64_t worst =
                std::ranges::max_element(lost, {}, [](const auto& entry) { return entry.second; })->first;
            const std::string who = worst < std::ssize(titles) ? titles[static_cast<std::size_t>(worst)]
                                                               : "client " + std::to_string(worst);
            longest.consider({.kind = kind,
                              .rank = static_cast<std::int32_t>(worst),
                              .stepSeconds = sum / rounds,
                              .cause = "Rounds wait for clients with " + reason + ", especially " + who,
                              .isOfSlowPart = true});
        };
        stragglers(slowDevices_, BottleneckKind::Worker, "slower devices or more samples");
        stragglers(slowLinks_, BottleneckKind::Link, "slow links");
        return longest.delay();
    }

  private:
    struct Times {
        std::int64_t client = 0;
        double computing = 0, all = 0;
    };
    static Times timesOf(const ClientTask& task) {
        // A deadline may have cut the task short.
        return {task.client,
                secondsOf(std::min(task.trained, task.returned) - std::min(task.received, task.returned)),
                secondsOf(task.returned - task.begin)};
    }

    std::map<std::int64_t, double> slowDevices_, slowLinks_;  ///< seconds lost, by client
};

Delay contentionAtServer(const RunSpec& spec, double seconds) {
    const ClusterLinks links = ClusterLinks::of(spec);
    const NetworkLink server{.index = static_cast<int>(spec.workers)};
    const LinkTerms link = LinkTerms::slower(links.terms({server, true}), links.terms({server, false}));
    const double gbitPerS = link.bytesPerSecond * 8 / 1e9;
    if (const auto medium = spec.cluster.mediumGbitPerS; medium && *medium <= gbitPerS)
        return {.kind = BottleneckKind::Link,
                .rank = {},
                .stepSeconds = seconds,
                .cause = "All clients compete for a shared medium of " + formatBandwidth(*medium),
                .parts = {{CausePart::What::Medium, {}, *medium}}};
    std::string cause = "The server's " + formatBandwidth(gbitPerS) + " link is the largest overhead";
    if (aggregatingSites(spec).empty())
        cause += ", shared by " + counted(chosenPerRound(*clientsOf(spec)), "client");
    const auto rank = static_cast<std::int32_t>(clientsOf(spec)->clients);
    return {.kind = BottleneckKind::Server,
            .rank = rank,
            .stepSeconds = seconds,
            .cause = cause,
            .parts = {{CausePart::What::ServerLink, rank, gbitPerS}}};
}

/// Plays the same rounds on changed clusters.
struct RoundPlayer {
    const RunSpec& spec;
    const std::vector<ClientLoad> loads;
    const std::int64_t rounds;
    const std::optional<std::int64_t> plannedRounds;
    const std::span<const std::string> titles;

    struct Without {
        bool contention, latencyOfDevices;
    };
    /// Its delay is that of late clients.
    std::optional<RoundsEstimate> on(const ClusterSpec& cluster, Without without = {}) const {
        RunSpec changed = spec;
        changed.cluster = cluster;
        ClientTimeline timeline(changed, loads);
        if (without.contention) timeline.removeContention();
        if (without.latencyOfDevices) timeline.removeLatencyOfDevices();
        LateClients delays;
        Picoseconds end{0}, ofSites{0};
        try {
            for (std::int64_t round = 0; round < rounds; ++round) {
                const RoundPlan plan = timeline.next();
                const Picoseconds exchanges =
                    durationOf(plan.siteTransfers, false) + durationOf(plan.siteTransfers, true);
                if (traitsOf(spec).updateBuffer == 0)
                    delays.add(plan, secondsOf(plan.ends - end - exchanges));
                ofSites += exchanges;
                end = plan.ends;
                if (end >= kLongestRun) return std::nullopt;
            }
        } catch (const NoClientsLeft&) {
            return std::nullopt;
        }
        const auto count = static_cast<double>(rounds);
        const double exchanges = secondsOf(ofSites + durationOf(timeline.siteUploads(), true));
        const double seconds = secondsOf(end - ofSites) + exchanges * exchangeScale();
        return RoundsEstimate{seconds / count, delays.longest(seconds, count, titles)};
    }

    /// The global averages per round of the whole run, relative to those of the rounds that are played.
    double exchangeScale() const {
        const std::int64_t period = std::max<std::int64_t>(1, traitsOf(spec).siteRounds);
        const auto averagesPerRound = [period](std::int64_t all) {
            const std::int64_t averages = (all + period - 1) / period;
            return static_cast<double>(averages) / static_cast<double>(all);
        };
        return averagesPerRound(std::max<std::int64_t>(1, plannedRounds.value_or(period))) /
               averagesPerRound(rounds);
    }
};

/// Compares a round of `seconds` with repetitions without latency, and without the limits of some or all
/// links.
std::optional<Delay> longestDelayOfRounds(const RoundPlayer& player, double seconds) {
    const RunSpec& spec = player.spec;
    const auto savingWithout = [&](const ClusterSpec& cluster, RoundPlayer::Without without) {
        const auto estimate = player.on(cluster, without);
        return estimate ? seconds - estimate->roundSeconds : 0;
    };
    const auto saving = [&](const ClusterSpec& cluster) { return savingWithout(cluster, {}); };
    ClusterSpec unshared = spec.cluster;
    unshared.serverLink = {};
    const auto alone = player.on(unshared, {.contention = true, .latencyOfDevices = false});
    if (!alone) return std::nullopt;
    LongestDelay longest(seconds);
    longest.consider(alone->delay);
    const double ofBandwidth = saving(withUnlimitedBandwidth(spec.cluster));
    const double contention = std::clamp(seconds - alone->roundSeconds, 0.0, std::max(0.0, ofBandwidth));
    // Slow links of single clients have been counted.
    const double ofSlowLinks = alone->delay.kind == BottleneckKind::Link ? alone->delay.stepSeconds : 0;
    longest.consider({BottleneckKind::Link, std::nullopt, ofBandwidth - contention - ofSlowLinks,
                      "The clients' bandwidth is the largest overhead"});
    longest.consider(
        {BottleneckKind::Latency, std::nullopt,
         savingWithout(withoutLatency(spec.cluster), {.contention = false, .latencyOfDevices = true}),
         "Network latency is the largest overhead, not bandwidth"});
    if (!sitesHaveEffect(spec)) {
        longest.consider(contentionAtServer(spec, contention));
        return longest.delay();
    }
    const std::vector<CausePart> links = busiestLinks(spec),
                                 limiting = limitingLinks(links, spec.cluster, 0, saving);
    if (!limiting.empty()) {
        Delay delay = Delay::of(limiting, saving(withFasterLinks(spec.cluster, limiting, kUnlimitedFactor)));
        delay.cause = describeCause(limiting, spec, {});
        if (limiting.size() == 1 && !limiting.front().site) {
            delay = contentionAtServer(spec, delay.stepSeconds);
            delay.parts = limiting;
        }
        longest.consider(delay);
        return longest.delay();
    }
    // What is left beside unlimited sites and an unlimited server is the contention at the aggregators.
    const double together = traitsOf(spec).siteRounds > 0
                                ? saving(withFasterLinks(spec.cluster, links, kUnlimitedFactor))
                                : contention;
    longest.consider({BottleneckKind::Link, std::nullopt, together,
                      "The links of the sites and the server limit the round together"});
    longest.consider({BottleneckKind::Link, std::nullopt, contention - together,
                      "The clients of a site compete for their aggregator's " +
                          formatBandwidth(spec.cluster.link.gbitPerS) + " link"});
    return longest.delay();
}

std::optional<RoundPlayer> playerFor(const RunSpec& spec, const ModelPlan& model, std::int64_t trainSamples,
                                     std::span<const std::int64_t> amounts,
                                     std::optional<std::int64_t> rounds,
                                     std::span<const std::string> titles) {
    const ClientsSpec& clients = *clientsOf(spec);
    const bool evenSplit = spec.quantitySkew == 0 && (std::holds_alternative<IidSplit>(spec.split) ||
                                                      std::holds_alternative<ShardsSplit>(spec.split));
    if (amounts.empty() && !evenSplit) return std::nullopt;
    std::vector<std::int64_t> samples(amounts.begin(), amounts.end());
    for (int client = 0; amounts.empty() && client < clients.clients; ++client) {
        const auto [begin, end] = chunkOf(trainSamples, static_cast<int>(clients.clients), client);
        samples.push_back(end - begin);
    }

    // The timeline looks at every client once a round, and with a buffer once for each update.
    constexpr std::int64_t kMaxClientVisits = 1'000'000, kRoundsIfUnknown = 100;
    const std::int64_t buffer = traitsOf(spec).updateBuffer;
    const std::size_t maxFlows =
        ClientNetwork::kMaxFlows + spec.cluster.sites.size() + spec.cluster.overrides.size();
    const std::int64_t cohort = chosenPerRound(clients),
                       flows = std::min(cohort, static_cast<std::int64_t>(maxFlows));
    const std::int64_t rateChanges =
        spec.cluster.clientsOnWorkers ? cohort * spec.workers : 4 * flows * flows;
    const std::int64_t visits = (clients.clients + 50) * std::max<std::int64_t>(1, buffer) + rateChanges;
    if (visits > 10 * kMaxClientVisits) return std::nullopt;
    const std::int64_t simulated =
        std::max<std::int64_t>(1, std::min(rounds.value_or(kRoundsIfUnknown), kMaxClientVisits / visits));
    return RoundPlayer{spec, clientLoads(spec, model, samples), simulated, rounds, titles};
}

}  // namespace

std::optional<RoundsEstimate> predictRounds(const RunSpec& spec, const ModelPlan& model,
                                            std::int64_t trainSamples, std::span<const std::int64_t> amounts,
                                            std::optional<std::int64_t> rounds,
                                            std::span<const std::string> titles) {
    if (spec.runOn != RunOn::Virtual) {
        // The ranks of a real run are its workers, which train other clients in each round.
        auto simulated = predictRounds(asSimulation(spec), model, trainSamples, amounts, rounds, titles);
        if (!simulated) return simulated;
        simulated->delay.rank.reset();
        if (simulated->delay.minor && simulated->delay.minor->rank) simulated->delay.minor.reset();
        return simulated;
    }
    const auto player = playerFor(spec, model, trainSamples, amounts, rounds, titles);
    auto estimate = player ? player->on(spec.cluster) : std::nullopt;
    if (estimate && !spec.cluster.clientsOnWorkers)
        estimate->delay = longestDelayOfRounds(*player, estimate->roundSeconds).value_or(estimate->delay);
    return estimate;
}

std::optional<double> predictRoundSeconds(const RunSpec& spec, const ModelPlan& model,
                                          std::int64_t trainSamples, std::span<const std::int64_t> amounts,
                                          std::optional<std::int64_t> rounds) {
    const RunSpec simulated = spec.runOn == RunOn::Virtual ? spec : asSimulation(spec);
    const auto player = playerFor(simulated, model, trainSamples, amounts, rounds, {});
    const auto estimate = player ? player->on(simulated.cluster) : std::nullopt;
    return estimate ? std::optional(estimate->roundSeconds) : std::nullopt;
}

std::vector<std::string> clientTitles(const RunSpec& spec, std::span<const std::string> names) {
    if (!clientsOf(spec) || !hasModelledTimes(spec) || spec.cluster.clientsOnWorkers) return {};
    const std::vector<std::string> ofMachines = machineNamesOf(spec);
    if (!std::holds_alternative<ColumnSplit>(spec.split)) names = ofMachines;
    std::vector<std::string> titles;
    for (const std::string& name : names) {
        const bool isNumber = name.find_first_not_of("0123456789") == std::string::npos;
        const std::string label = name.empty() ? std::to_string(titles.size()) : name;
        titles.push_back(isNumber ? "client " + label : label);
    }
    return titles;
}

std::vector<std::string> rankTitles(const RunSpec& spec, std::span<const std::string> clientNames) {
    return clientsOf(spec) && !spec.cluster.clientsOnWorkers ? clientTitles(spec, clientNames)
                                                             : machineNamesOf(spec);
}

}  // namespace rondo
