#include "engine/account/traced_steps.h"

#include <algorithm>
#include <numeric>

#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/model/cost_model.h"
#include "engine/results/time_shares.h"

namespace rondo {

namespace {

/// The predicted step of workers in lockstep has a full batch.
ResolvedRun withFullBatches(const ResolvedRun& run, std::span<const std::int64_t> amounts) {
    DataFacts data = run.data();
    if (!amounts.empty())
        data.trainSamples = std::accumulate(amounts.begin(), amounts.end(), std::int64_t{0});
    const std::int64_t batch = meshOf(run.spec()).data * run.spec().batch;
    if (traitsOf(run.spec()).lockStep() && data.trainSamples > batch)
        *data.trainSamples -= *data.trainSamples % batch;
    return {run.spec(), std::move(data)};
}

/// The steps that are simulated, and those among them that are booked.
struct TracedRange {
    std::int64_t count = 1, first = 0, end = 1;
};

/// The first steps fill a pipeline, stagger a server's workers and open the windows, and the last ones drain.
TracedRange rangeToTrace(const RunSpec& spec, std::int64_t costOfStep) {
    constexpr std::int64_t kUsualCost = 40'000, kMaxCost = 240'000, kMaxPeriods = 10;
    const std::int64_t period = traitsOf(spec).stepsPerRound, draining = drainingSteps(spec);
    const std::int64_t cost = std::max<std::int64_t>(1, costOfStep) * period;
    const std::int64_t wanted =
        std::max(std::clamp<std::int64_t>(kUsualCost / cost, 3, kMaxPeriods), 4 * draining + 2);
    const std::int64_t periods = std::clamp<std::int64_t>(kMaxCost / cost, 1, wanted);
    const std::int64_t count =
        std::clamp<std::int64_t>(spec.stop.steps.value_or(periods * period), 1, periods * period);
    if (count < 2 * period) return {std::min(count, period), 0, std::min(count, period)};
    const std::int64_t whole = count / period, first = whole / 2;
    const std::int64_t end = std::max(first + 1, whole - (whole > 3 ? draining + 1 : 0));
    return {whole * period, first * period, end * period};
}

/// When every worker has finished the steps before `step`.
Nanoseconds beginOfStep(const StepTrace& trace, std::int64_t step, std::int64_t workers) {
    Nanoseconds latest{0};
    for (const Event& event : trace.events)
        if (const auto* span = std::get_if<Span>(&event);
            span && span->step < step && span->stamp.rank.value < workers)
            latest = std::max(latest, span->stamp.at);
    return latest;
}

double flopsOfRank(const RunSpec& spec, int rank) {
    if (traitsOf(spec).represented || spec.cluster.times.givesPasses() || spec.cluster.times.updateMs)
        return 0;
    const auto given = std::ranges::find(spec.cluster.overrides, rank, &WorkerOverride::worker);
    const bool isOwn = given != spec.cluster.overrides.end() && rank < spec.workers;
    return 1e9 * spec.cluster.deviceGflops * (isOwn ? given->speed : 1);
}

StepResource resourceOfSpan(const Span& span, bool isOfServer) {
    if (span.phase == Phase::Compress) return StepResource::Codec;
    if (span.phase == Phase::Synchronise) return StepResource::Bandwidth;
    if (isOfServer) return StepResource::Server;
    return span.phase == Phase::Update ? StepResource::Update : StepResource::Compute;
}

PathTrace pathIn(StepTrace& trace, const RunSpec& spec) {
    const std::int64_t workers = watchedRanks(spec);
    std::vector<double> flops(static_cast<std::size_t>(workers + serversOf(spec)));
    for (std::size_t rank = 0; rank < flops.size(); ++rank)
        flops[rank] = flopsOfRank(spec, static_cast<int>(rank));
    PathTrace path{.rings = std::move(trace.rings)};
    for (const Event& event : trace.events) {
        // A large model's messages cross the links of its plan, and their time is in its spans.
        if (const auto* sent = std::get_if<Message>(&event); sent && !traitsOf(spec).represented)
            path.transfers.push_back({{sent->from.value, sent->to.value},
                                      sent->begin,
                                      sent->stamp.at,
                                      static_cast<double>(sent->payloadBytes)});
        const auto* span = std::get_if<Span>(&event);
        if (!span || span->lane != Lane::Compute || span->begin >= span->stamp.at) continue;
        const Rank rank = span->stamp.rank;
        if (computesIn(span->phase) || span->phase == Phase::Synchronise)
            path.work.push_back({rank.value, span->begin, span->stamp.at,
                                 resourceOfSpan(*span, rank.value >= workers), flops.at(rank.index())});
    }
    return path;
}

std::vector<double> passSecondsIn(const StepTrace& trace, std::int64_t workers) {
    std::vector<double> seconds(static_cast<std::size_t>(workers));
    for (const Event& event : trace.events)
        if (const auto* span = std::get_if<Span>(&event);
            span && span->stamp.rank.value < workers && computesIn(span->phase) &&
            resourceOfSpan(*span, false) == StepResource::Compute)
            seconds[span->stamp.rank.index()] += secondsOf(span->stamp.at - span->begin);
    return seconds;
}

/// Makes the fixed time of each pass a piece of work of its own. `plain` is a trace without it.
void splitOffPassOverhead(PathTrace& path, const StepTrace& trace, const StepTrace& plain,
                          std::int64_t workers) {
    const std::vector<double> with = passSecondsIn(trace, workers), without = passSecondsIn(plain, workers);
    std::vector<PathTrace::Work> overheads;
    for (PathTrace::Work& work : path.work) {
        if (work.kind != StepResource::Compute) continue;
        const auto rank = static_cast<std::size_t>(work.rank);
        const auto overhead =
            std::chrono::round<Nanoseconds>((work.end - work.begin) * (1 - without[rank] / with[rank]));
        if (overhead.count() <= 0) continue;
        overheads.push_back({work.rank, work.begin, work.begin + overhead, StepResource::PassOverhead});
        work.begin += overhead;
    }
    path.work.append_range(overheads);
}

void addMeansOfSteps(TracedSteps& traced, const ResolvedRun& run) {
    const PathTrace& path = traced.path;
    const auto addTraffic = [&](RankPair ends, Nanoseconds arrival, double messages, double bytes) {
        if (arrival <= path.begin || arrival > path.end) return;
        PairTraffic& traffic = traced.connections[ends];
        traffic = {traffic.bytes + messages * bytes / traced.count,
                   traffic.messages + messages / traced.count};
    };
    for (const PathTrace::Transfer& sent : path.transfers) addTraffic(sent.ends, sent.end, 1, sent.bytes);
    for (const ComputedRing& ring : path.rings) {
        const std::size_t n = ring.members.size();
        const Nanoseconds middle =
            nanosecondsOf(picosecondsOf(std::midpoint(std::ranges::max(ring.entered), ring.ended[0])));
        for (std::size_t i = 0; i < n; ++i)
            addTraffic({ring.members[i].value, ring.members[(i + 1) % n].value}, middle,
                       static_cast<double>(n - 1), ring.bytes);
    }
    for (const PathTrace::Work& work : path.work) {
        const double seconds =
            secondsOf(std::min(work.end, path.end) - std::max(work.begin, path.begin)) / traced.count;
        if (work.rank >= watchedRanks(run.spec()) || !isComputing(work.kind) || seconds <= 0) continue;
        StepWork::Worker& worker = traced.workers[work.rank];
        (work.kind == StepResource::Compute ? worker.passSeconds : worker.otherSeconds) += seconds;
        worker.flopsPerSecond = std::max(worker.flopsPerSecond, work.flopsPerSecond);
    }
    for (auto& [rank, worker] : traced.workers)
        worker.samples = traitsOf(run.spec()).shardsModel() ? static_cast<double>(run.spec().batch)
                                                            : worker.passSeconds * worker.flopsPerSecond /
                                                                  (1e9 * gflopPerSample(run.model()));
}

}  // namespace

std::optional<TracedSteps> traceSteadySteps(const ResolvedRun& given, std::span<const std::int64_t> amounts,
                                            double seconds) {
    const ResolvedRun run = withFullBatches(given, amounts);
    const RunSpec& spec = run.spec();
    const auto firstStep = traceSteps(run, 1, false, amounts);
    if (!firstStep) return std::nullopt;
    const TracedRange range = rangeToTrace(spec, firstStep->cost);
    auto trace = traceSteps(run, range.count, true, amounts, SIZE_MAX);
    if (!trace) return std::nullopt;

    const std::int64_t workers = watchedRanks(spec);
    TracedSteps traced{pathIn(*trace, spec), static_cast<double>(range.end - range.first)};
    PathTrace& path = traced.path;
    path.begin = range.first > 0 ? beginOfStep(*trace, range.first, workers) : Nanoseconds{0};
    path.end = beginOfStep(*trace, range.end, workers);
    if (sharesBudget(spec)) {
        path.end = nanosecondsOf(picosecondsOf(trace->seconds));
        path.begin = range.first > 0 ? path.end / 2 : Nanoseconds{0};
        traced.count = secondsOf(path.end - path.begin) / seconds;
    }
    if (path.end <= path.begin) return std::nullopt;
    if (passOverheadMsOf(spec) > 0) {
        RunSpec plain = spec;
        plain.cluster.passOverheadMs = 0;
        if (const auto other = traceSteps(run.with(plain), range.count, true, amounts, 0))
            splitOffPassOverhead(path, *trace, *other, workers);
    }
    addMeansOfSteps(traced, run);
    return traced;
}

}  // namespace rondo
