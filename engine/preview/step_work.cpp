#include "engine/preview/step_work.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/federated/client_devices.h"
#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/algorithms/topology.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/slow_start.h"
#include "engine/model/cost_model.h"
#include "engine/preview/preview_amounts.h"
#include "engine/preview/step_preview.h"
#include "engine/results/metrics.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// The seconds that one worker has spent in a trace.
struct TracedWorker {
    double passes = 0, other = 0, transfer = 0, blocked = 0, besideCompute = 0;
};

std::vector<TracedWorker> workersIn(const StepTrace& trace, std::int64_t count) {
    std::vector<TracedWorker> workers(static_cast<std::size_t>(count));
    for (const Event& event : trace.events) {
        const auto* span = std::get_if<Span>(&event);
        if (!span || span->stamp.rank.index() >= workers.size()) continue;
        TracedWorker& worker = workers[span->stamp.rank.index()];
        const double seconds = secondsOf(span->stamp.at - span->begin);
        if (span->lane != Lane::Compute) {
            worker.besideCompute += seconds;
        } else if (span->phase == Phase::Update || span->phase == Phase::Compress) {
            worker.other += seconds;
        } else if (computesIn(span->phase)) {
            worker.passes += seconds;
        } else {
            worker.blocked += seconds;
            if (span->phase != Phase::Wait) worker.transfer += seconds;
        }
    }
    return workers;
}

double latencyBetween(const RunSpec& spec, const ClusterLinks& links, int from, int to) {
    if (const auto given = spec.cluster.times.messageMs) return *given / 1e3;
    const auto relay = links.relayOf(from, to);
    return relay ? links.between(from, *relay).latency + links.between(*relay, to).latency
                 : links.between(from, to).latency;
}

/// Adds the messages and the latency of the whole trace.
void findChain(const RunSpec& spec, const StepTrace& trace, StepWork& work) {
    struct Chain {
        Nanoseconds arrived{0};
        double messages = 0, latency = 0;
    };
    std::vector<const Message*> messages;
    for (const Event& event : trace.events)
        if (const auto* message = std::get_if<Message>(&event)) messages.push_back(message);
    std::ranges::stable_sort(messages, {}, [](const Message* message) { return message->stamp.at; });
    const ClusterLinks links = ClusterLinks::of(spec);
    std::map<Rank, std::vector<Chain>> longest;  // that has reached a rank, in the order of time
    for (const Message* message : messages) {
        const std::vector<Chain>& atSender = longest[message->from];
        const auto later = std::ranges::upper_bound(atSender, message->begin, {}, &Chain::arrived);
        const Chain before = later == atSender.begin() ? Chain{} : *std::prev(later);
        const Chain chain{
            message->stamp.at, before.messages + 1,
            before.latency + latencyBetween(spec, links, message->from.value, message->to.value)};
        std::vector<Chain>& atReceiver = longest[message->to];
        if (atReceiver.empty() || chain.latency > atReceiver.back().latency) atReceiver.push_back(chain);
        if (chain.latency <= work.chainLatency) continue;
        work.chainMessages = chain.messages;
        work.chainLatency = chain.latency;
    }
}

/// A large ring is computed without its messages. Its bytes are those that the trace lacks.
void addComputedRings(const RunSpec& spec, const Prediction& prediction, StepWork& work) {
    constexpr std::size_t kMaxPairs = 100'000;
    std::vector<double> missing(prediction.sentPerStep.begin(), prediction.sentPerStep.end());
    auto messages = static_cast<double>(prediction.messagesPerStep);
    for (const auto& [ends, traffic] : work.connections) {
        if (ends.first < std::ssize(missing)) missing[static_cast<std::size_t>(ends.first)] -= traffic.bytes;
        messages -= traffic.messages;
    }
    if (sharesBudget(spec) || traitsOf(spec).represented || messages < static_cast<double>(spec.workers))
        return;
    std::map<int, std::vector<int>> silent;  // the receivers, by sender
    double pairs = 0;
    for (const auto& [from, to] : topologyOf(spec, kMaxPairs).links) {
        if (work.connections.contains({from.value, to.value})) continue;
        silent[from.value].push_back(to.value);
        ++pairs;
    }
    const ClusterLinks links = ClusterLinks::of(spec);
    double latency = 0;
    for (const auto& [from, receivers] : silent)
        for (const int to : receivers) {
            const double bytes =
                missing.at(static_cast<std::size_t>(from)) / static_cast<double>(receivers.size());
            if (bytes > 0) work.connections[{from, to}] = {bytes, messages / pairs};
            latency += latencyBetween(spec, links, from, to) / pairs;
        }
    if (!hasOneRing(spec) || pairs == 0) return;
    work.chainMessages = messages / pairs;
    work.chainLatency = work.chainMessages * latency;
}

std::int64_t stepsToTrace(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool stepsOverlap = traits.servers > 0 || !traits.flushes;
    const std::int64_t steps =
        stepsOverlap ? std::max<std::int64_t>(4, 2 * drainingSteps(spec) + 2) : traits.stepsPerRound;
    return std::clamp<std::int64_t>(spec.stop.steps.value_or(steps), 1, steps);
}

/// A mean step has fewer samples than the first ones, if an epoch ends with a small batch.
double fractionOfFullBatch(const RunSpec& spec, const Prediction& prediction, double seconds) {
    if (prediction.stepSeconds || !prediction.samplesPerSecond) return 1;
    return std::min(
        1.0, *prediction.samplesPerSecond * seconds / static_cast<double>(meshOf(spec).data * spec.batch));
}

std::optional<StepWork> workOfStep(const ResolvedRun& run, const Prediction& prediction,
                                   std::span<const std::int64_t> amounts, double seconds) {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    const auto trace = traceSteps(run, stepsToTrace(spec), true, amounts);
    if (!trace) return std::nullopt;
    const double steps = sharesBudget(spec) ? trace->seconds / seconds : static_cast<double>(trace->steps);
    StepWork work;
    for (const auto& [ends, traffic] : trace->traffic)
        work.connections[ends] = {traffic.bytes / steps, traffic.messages / steps};
    findChain(spec, *trace, work);
    work.chainMessages /= steps;
    work.chainLatency /= steps;
    addComputedRings(spec, prediction, work);

    const std::vector<TracedWorker> traced = workersIn(*trace, watchedRanks(spec));
    std::vector<TracedWorker> arithmetic = traced;
    if (passOverheadMsOf(spec) > 0) {
        RunSpec plain = spec;
        plain.cluster.passOverheadMs = 0;
        if (const auto other = traceSteps(run.with(plain), trace->steps, true, amounts))
            arithmetic = workersIn(*other, watchedRanks(spec));
    }
    const bool hasFlops =
        !traits.represented && !spec.cluster.times.givesPasses() && !spec.cluster.times.updateMs;
    const double fraction = fractionOfFullBatch(spec, prediction, seconds);
    std::vector<WorkerSeconds> all;
    for (int rank = 0; const TracedWorker& own : traced) {
        const double passes = arithmetic[static_cast<std::size_t>(rank)].passes;
        StepWork::Worker worker{static_cast<double>(spec.batch), fraction * passes / steps,
                                (own.other + own.passes - passes) / steps};
        const auto given = std::ranges::find(spec.cluster.overrides, rank, &WorkerOverride::worker);
        if (hasFlops)
            worker.flopsPerSecond =
                1e9 * spec.cluster.deviceGflops * (given == spec.cluster.overrides.end() ? 1 : given->speed);
        if (hasFlops && !traits.shardsModel())
            worker.samples = worker.passSeconds * worker.flopsPerSecond / (1e9 * gflopPerSample(run.model()));
        work.workers[rank++] = worker;
        const double exchange = own.besideCompute > 0 ? own.besideCompute : own.blocked;
        // The first steps have TCP's slow start, which a later one has left behind.
        const double startUp =
            hasLongPaths(spec.cluster)
                ? std::max(0.0, (trace->seconds - (1 - fraction) * passes) / steps - seconds)
                : 0;
        all.push_back({worker.seconds(), std::max(0.0, own.transfer / steps - startUp),
                       std::max(0.0, exchange / steps - startUp)});
    }
    work.parts = stepPartsOf(spec, seconds, all);
    return work;
}

/// The rounds from one global average to the next.
struct RoundPeriod {
    double seconds = 0;
    std::vector<ClientTask> tasks = {};
    std::vector<SiteTransfer> transfers = {};
};

/// Of the first periods, the one that comes closest to `seconds` without exceeding them.
RoundPeriod typicalPeriod(const RunSpec& spec, const std::vector<ClientLoad>& loads, std::int64_t rounds,
                          double seconds) {
    constexpr int kMaxPeriods = 12;
    const auto distance = [seconds](const RoundPeriod& period) {
        return std::pair(period.seconds > 1.001 * seconds, std::abs(period.seconds - seconds));
    };
    ClientTimeline timeline(spec, loads);
    std::optional<RoundPeriod> best;
    Picoseconds end{0};
    for (int played = 0;
         played < kMaxPeriods && (!best || distance(*best) > std::pair(false, 0.001 * seconds)); ++played) {
        RoundPeriod period;
        for (std::int64_t round = 0; round < rounds; ++round) {
            const RoundPlan plan = timeline.next();
            period.seconds += secondsOf(plan.ends - std::exchange(end, plan.ends));
            std::ranges::copy_if(plan.returns, std::back_inserter(period.tasks), &ClientTask::answers);
            std::ranges::copy(plan.siteTransfers, std::back_inserter(period.transfers));
        }
        if (!best || distance(period) < distance(*best)) best = std::move(period);
    }
    return *best;
}

std::optional<StepWork> workOfRound(const ResolvedRun& run, std::span<const std::int64_t> amounts,
                                    double seconds) {
    const RunSpec& spec = run.spec();
    const auto clients = static_cast<int>(clientsOf(spec)->clients);
    constexpr std::int64_t kMaxClientVisits = 500'000;
    if (clients * traitsOf(spec).updateBuffer > kMaxClientVisits || !run.data().trainSamples)
        return std::nullopt;
    std::vector<std::int64_t> samples =
        amounts.empty() ? previewAmounts(run) : std::vector(amounts.begin(), amounts.end());
    for (int client = static_cast<int>(samples.size()); client < clients; ++client) {
        const auto [begin, end] = chunkOf(*run.data().trainSamples, clients, client);
        samples.push_back(end - begin);
    }
    const std::vector<ClientLoad> loads = clientLoads(spec, run.model(), samples);
    const std::int64_t rounds = std::max<std::int64_t>(1, traitsOf(spec).siteRounds);
    const RoundPeriod period = typicalPeriod(spec, loads, rounds, seconds * static_cast<double>(rounds));
    if (period.tasks.empty()) return std::nullopt;

    StepWork work;
    const auto addMessage = [&](int from, int to, double bytes) {
        PairTraffic& traffic = work.connections[{from, to}];
        traffic.bytes += bytes / static_cast<double>(rounds);
        traffic.messages += 1 / static_cast<double>(rounds);
    };
    const std::vector<DeviceProfile> devices = profilesOfClients(spec);
    const std::vector<Rank> servers = serversOfClients(spec);
    const double encoding = gflopOfEncoding(spec, run.model());
    WorkerSeconds sum;
    for (const ClientTask& task : period.tasks) {
        const auto client = static_cast<int>(task.client);
        const auto index = static_cast<std::size_t>(client);
        const ClientLoad& load = loads[index];
        const DeviceProfile& device = devices[index];
        addMessage(servers[index].value, client, load.bytesDown);
        addMessage(client, servers[index].value, load.bytesUp);
        const double gflop = load.gflop - encoding;
        work.workers[client] = {gflop / gflopPerSample(run.model()), gflop / device.gflops,
                                encoding / device.gflops, 1e9 * device.gflops};
        work.chainLatency = std::max(work.chainLatency, 2 * device.latency);
        sum.compute += secondsOf(task.trained - task.received);
        sum.transfer += secondsOf(task.received - task.begin + task.returned - task.trained);
    }
    work.chainMessages = 2;
    for (const SiteTransfer& transfer : period.transfers) {
        const int site = aggregatorOf(transfer.site, clients);
        const auto [from, to] = transfer.upload ? std::pair(site, clients) : std::pair(clients, site);
        addMessage(from, to, 4 * static_cast<double>(run.model().trainedParameters()));
    }
    work.parts = roundPartsOf(seconds, sum, std::ssize(period.tasks));
    return work;
}

}  // namespace

std::optional<StepWork> predictedWork(const ResolvedRun& run, const Prediction& prediction,
                                      std::span<const std::int64_t> amounts) try {
    const AlgorithmTraits traits = traitsOf(run.spec());
    const auto seconds = infoOf(Metric::StepSeconds).predicted(prediction);
    if (!traits.trains || traits.outside || !hasModelledTimes(run.spec()) || !(seconds > 0))
        return std::nullopt;
    if (traits.hasClients()) return workOfRound(run.with(asSimulation(run.spec())), amounts, *seconds);
    return workOfStep(run, prediction, amounts, *seconds);
} catch (const std::runtime_error&) {  // the model does not fit its data, or no client is left
    return std::nullopt;
}

}  // namespace rondo
