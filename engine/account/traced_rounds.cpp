#include <algorithm>
#include <cmath>

#include "engine/account/traced_steps.h"
#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/estimate/preview_amounts.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// The rounds from one global average to the next.
struct RoundPeriod {
    double seconds = 0;
    std::vector<ClientTask> tasks = {};
    std::vector<SiteTransfer> transfers = {};
};

class RoundTracer {
  public:
    RoundTracer(const ResolvedRun& run, std::vector<ClientLoad> loads)
        : run_(run), loads_(std::move(loads)) {}

    std::optional<TracedSteps> trace(std::int64_t periods, double seconds) {
        const auto distance = [period = seconds * static_cast<double>(rounds_)](const RoundPeriod& one) {
            return std::pair(one.seconds > 1.001 * period, std::abs(one.seconds - period));
        };
        ClientTimeline timeline(spec_, loads_);
        std::optional<RoundPeriod> typical;
        for (std::int64_t played = 0; played < periods; ++played) {
            RoundPeriod period = play(timeline);
            if (!period.tasks.empty() && (!typical || distance(period) < distance(*typical)))
                typical = std::move(period);
        }
        traced_.path.end = nanosecondsOf(timeline.now());
        traced_.count = static_cast<double>(periods * rounds_);
        if (!typical || traced_.path.end.count() <= 0) return std::nullopt;
        // A worker that hosts clients first asks the server for one.
        if (spec_.cluster.clientsOnWorkers) traced_.path.gaps = StepResource::Latency;
        describe(*typical);
        return std::move(traced_);
    }

  private:
    RoundPeriod play(ClientTimeline& timeline) {
        RoundPeriod period;
        const Picoseconds begin = timeline.now();
        for (std::int64_t round = 0; round < rounds_; ++round) {
            const RoundPlan plan = timeline.next();
            for (const ClientTask& task : plan.returns) addToPath(task);
            for (const SiteTransfer& transfer : plan.siteTransfers)
                traced_.path.transfers.push_back({endsOf(transfer), nanosecondsOf(transfer.begin),
                                                  nanosecondsOf(transfer.end), loads_.front().bytesDown});
            // A round may also end at its deadline, while clients are still at work.
            if (clientsOf(spec_)->late != LateUpdates::Drop)
                for (ClientTask task : timeline.state().away) {
                    task.returned = plan.ends;
                    addToPath(task);
                }
            std::ranges::copy_if(plan.returns, std::back_inserter(period.tasks), &ClientTask::answers);
            period.transfers.append_range(plan.siteTransfers);
        }
        period.seconds = secondsOf(timeline.now() - begin);
        return period;
    }

    RankPair endsOf(const SiteTransfer& transfer) const {
        const auto server = static_cast<int>(servers_.size());
        const int site = aggregatorOf(transfer.site, server);
        return transfer.upload ? RankPair(site, server) : RankPair(server, site);
    }
    /// A host's speed may differ from that of the client's device.
    double flopsOf(const ClientTask& task) const {
        const auto client = static_cast<std::size_t>(task.client);
        const bool isHosted =
            spec_.cluster.clientsOnWorkers && task.answers() && task.durations.training.count() > 0;
        return 1e9 * (isHosted ? loads_[client].gflop / secondsOf(task.durations.training)
                               : devices_[client].gflops);
    }

    /// A deadline or a dropout may have cut the task short.
    void addToPath(const ClientTask& task) {
        const auto client = static_cast<int>(task.client);
        const int server = servers_[static_cast<std::size_t>(client)].value;
        const ClientLoad& load = loads_[static_cast<std::size_t>(client)];
        const auto cut = [&](Picoseconds time) { return nanosecondsOf(std::min(time, task.returned)); };
        const Picoseconds encodes =
            task.trained - picosecondsOf(secondsOf(task.trained - task.received) * encoding_ / load.gflop);
        const auto addTransfer = [&](RankPair ends, Picoseconds begin, Picoseconds end, double bytes,
                                     const MaskTalk& talk) {
            traced_.path.transfers.push_back({ends, cut(begin), cut(end), bytes + talk.bytes(),
                                              1 + 2 * static_cast<double>(talk.twoWays)});
        };
        addTransfer({server, client}, task.begin, task.received, load.bytesDown, load.before);
        traced_.path.work.push_back(
            {client, cut(task.received), cut(encodes), StepResource::Compute, flopsOf(task)});
        traced_.path.work.push_back(
            {client, cut(encodes), cut(task.trained), StepResource::Codec, flopsOf(task)});
        if (task.trained <= task.returned)
            addTransfer({client, server}, task.trained, task.returned, load.bytesUp, load.after);
    }

    void describe(const RoundPeriod& period) {
        const auto addMessage = [&](RankPair ends, double bytes) {
            PairTraffic& traffic = traced_.connections[ends];
            traffic.bytes += bytes / static_cast<double>(rounds_);
            traffic.messages += 1 / static_cast<double>(rounds_);
        };
        for (const ClientTask& task : period.tasks) {
            const auto client = static_cast<int>(task.client);
            const int server = servers_[static_cast<std::size_t>(client)].value;
            const ClientLoad& load = loads_[static_cast<std::size_t>(client)];
            addMessage({server, client}, load.bytesDown);
            addMessage({client, server}, load.bytesUp);
            const double gflop = load.gflop - encoding_, flops = flopsOf(task);
            traced_.workers[client] = {gflop / gflopPerSample(run_.model()), 1e9 * gflop / flops,
                                       1e9 * encoding_ / flops, flops};
        }
        for (const SiteTransfer& transfer : period.transfers)
            addMessage(endsOf(transfer), loads_.front().bytesDown);
    }

    const ResolvedRun& run_;
    const RunSpec& spec_ = run_.spec();
    const std::vector<ClientLoad> loads_;
    const std::vector<DeviceProfile> devices_ = profilesOfClients(spec_);
    const std::vector<Rank> servers_ = serversOfClients(spec_);
    const std::int64_t rounds_ = std::max<std::int64_t>(1, traitsOf(spec_).siteRounds);  ///< of a period
    const double encoding_ = gflopOfEncoding(spec_, run_.model());
    TracedSteps traced_;
};

}  // namespace

std::optional<TracedSteps> traceFirstRounds(const ResolvedRun& run, std::span<const std::int64_t> amounts,
                                            double seconds) {
    constexpr std::int64_t kMaxVisitsOfRound = 500'000, kUsualVisits = 100'000, kMaxRounds = 100;
    const RunSpec& spec = run.spec();
    const auto clients = static_cast<int>(clientsOf(spec)->clients);
    const AlgorithmTraits traits = traitsOf(spec);
    if (clients * traits.updateBuffer > kMaxVisitsOfRound || !run.data().trainSamples) return std::nullopt;
    std::vector<std::int64_t> samples =
        amounts.empty() ? previewAmounts(run) : std::vector(amounts.begin(), amounts.end());
    for (int client = static_cast<int>(samples.size()); client < clients; ++client) {
        const auto [begin, end] = chunkOf(*run.data().trainSamples, clients, client);
        samples.push_back(end - begin);
    }
    const std::int64_t cohort = chosenPerRound(*clientsOf(spec)),
                       flows = std::min(cohort, static_cast<std::int64_t>(ClientNetwork::kMaxFlows));
    const std::int64_t visits =
        (clients + 50) * std::max<std::int64_t>(1, traits.updateBuffer) + flows * flows + 10 * cohort;
    const std::int64_t planned = spec.stop.rounds.value_or(spec.stop.steps.value_or(kMaxRounds));
    const std::int64_t rounds = std::min({planned, kMaxRounds, kUsualVisits / visits});
    const std::int64_t periods =
        std::max<std::int64_t>(1, rounds / std::max<std::int64_t>(1, traits.siteRounds));
    return RoundTracer(run, clientLoads(spec, run.model(), samples)).trace(periods, seconds);
}

}  // namespace rondo
