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

/// Sums up where the time of the rounds goes. A round lasts as long as its last client. The time beyond that
/// of the round's median client is charged to the last one, and the rest is split as the median client's.
class RoundDelays {
  public:
    /// `loads` are those of a ClientTimeline, and must outlive this object.
    RoundDelays(const RunSpec& spec, std::span<const ClientLoad> loads)
        : devices_(profilesOfClients(spec)), loads_(loads) {}

    void add(const RoundPlan& plan, double seconds, bool waitsForAll) {
        std::vector<Times> tasks;
        for (const ClientTask& task : plan.returns)
            if (task.outcome != ClientReturned::Outcome::Dropped) tasks.push_back(timesOf(task));
        if (tasks.empty()) return;
        std::ranges::sort(tasks, {}, &Times::all);
        const Times &median = tasks[(tasks.size() - 1) / 2], &last = tasks.back();
        if (median.all() <= 0) return;
        const double extra =
            waitsForAll ? std::clamp(seconds - median.all(), 0.0, last.all() - median.all()) : 0;
        const bool computes = last.computing - median.computing >= (last.all() - median.all()) / 2;
        (computes ? slowDevices_ : slowLinks_)[last.client] += extra;
        const double scale = std::min(seconds, median.all()) / median.all();
        latency_ += scale * median.latency;
        transfer_ += scale * median.transfer;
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
        longest.consider({BottleneckKind::Link, std::nullopt, transfer_ / rounds,
                          "The clients' bandwidth is the largest overhead"});
        longest.consider({BottleneckKind::Latency, std::nullopt, latency_ / rounds,
                          "Network latency is the largest overhead, not bandwidth"});
        return longest.delay();
    }

  private:
    struct Times {
        std::int64_t client = 0;
        double computing = 0, latency = 0, transfer = 0;
        double all() const { return computing + latency + transfer; }
    };
    Times timesOf(const ClientTask& task) const {
        const DeviceProfile& device = devices_[static_cast<std::size_t>(task.client)];
        // A deadline may have cut the task short.
        const double computing =
            secondsOf(std::min(task.trained, task.returned) - std::min(task.received, task.returned));
        const double network = secondsOf(task.returned - task.begin) - computing;
        const ClientLoad& load = loads_[loads_.size() == 1 ? 0 : static_cast<std::size_t>(task.client)];
        const double onWire = load.bytesDown / device.downPerSecond + load.bytesUp / device.upPerSecond;
        // Without contention, the time beyond that of the bytes is round trips, including those of slow
        // start.
        const double latency = std::min(network, std::max(2 * device.latency, network - onWire));
        return {task.client, computing, latency, network - latency};
    }

    const std::vector<DeviceProfile> devices_;
    const std::span<const ClientLoad> loads_;
    std::map<std::int64_t, double> slowDevices_, slowLinks_;  ///< seconds lost, by client
    double latency_ = 0, transfer_ = 0;
};

Delay contentionAtServer(const RunSpec& spec, double seconds) {
    const ClusterLinks links = ClusterLinks::of(spec);
    const NetworkLink server{.index = static_cast<int>(spec.workers)};
    const LinkTerms link = LinkTerms::slower(links.terms({server, true}), links.terms({server, false}));
    if (2 * (link.latency - links.nic(kNone).latency) > seconds / 2)
        return {BottleneckKind::Latency, std::nullopt, seconds,
                "The latency of the server's link is the largest overhead"};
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

    std::optional<RoundsEstimate> on(const ClusterSpec& cluster, bool contends = true) const {
        RunSpec changed = spec;
        changed.cluster = cluster;
        ClientTimeline timeline(changed, loads);
        if (!contends) timeline.removeContention();
        RoundDelays delays(changed, loads);
        Picoseconds end{0}, ofSites{0};
        try {
            for (std::int64_t round = 0; round < rounds; ++round) {
                const RoundPlan plan = timeline.next();
                const Picoseconds exchanges =
                    durationOf(plan.siteTransfers, false) + durationOf(plan.siteTransfers, true);
                delays.add(plan, secondsOf(plan.ends - end - exchanges), traitsOf(spec).updateBuffer == 0);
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

/// Compares a round of `seconds` with those in which clients do not compete for some or all links.
std::optional<Delay> delayWithContention(const RoundPlayer& player, double seconds) {
    const RunSpec& spec = player.spec;
    ClusterSpec unshared = spec.cluster;
    unshared.serverLink = {};
    const auto alone = player.on(unshared, false);
    if (!alone) return std::nullopt;
    LongestDelay longest(seconds);
    longest.consider(alone->delay);
    const double contention = seconds - alone->roundSeconds;
    const auto saving = [&](const ClusterSpec& cluster) {
        const auto estimate = player.on(cluster);
        return estimate ? seconds - estimate->roundSeconds : 0;
    };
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
    const RoundPlayer player{spec, clientLoads(spec, model, samples), simulated, rounds, titles};
    auto estimate = player.on(spec.cluster);
    if (estimate && !spec.cluster.clientsOnWorkers)
        estimate->delay = delayWithContention(player, estimate->roundSeconds).value_or(estimate->delay);
    return estimate;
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
