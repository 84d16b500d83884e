#include "engine/preview/step_preview.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <memory>
#include <mutex>

#include "engine/account/account_words.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/plain_number.h"
#include "engine/diagnosis/diagnosis.h"
#include "engine/estimate/predict_delay.h"
#include "engine/estimate/predict_quickly.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/estimate/preview_amounts.h"
#include "engine/results/step_trace.h"
#include "engine/serving/queue_theory.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

struct RunPreview {
    RunSpec spec;
    DataFacts data;
    Prediction prediction = {};
    SpeedVerdict verdict = {};
    std::optional<StepTrace> trace = {};
    bool knowsShards = false;  ///< although they depend on the data
};

constexpr auto kRepeatQuickly = [](const ResolvedRun& run) { return previewStepSeconds(run); };

/// True for the schedules whose first stage begins a step before the others have ended the previous one.
bool hasStaggeredStages(const RunSpec& spec) {
    const StagesSpec* stages = stagesOf(spec);
    return stages && (stages->schedule == ScheduleChoice::ZbH2 || stages->schedule == ScheduleChoice::ZbV);
}

/// Diagnoses one step of `stepSeconds`, in which the ranks divide their time as they do in the trace.
SpeedVerdict diagnoseTrace(const RunSpec& spec, const Prediction& prediction, const StepTrace& trace,
                           double stepSeconds) {
    // The traced steps have full batches, so they may be longer than the mean step.
    const double scale = (prediction.stepSeconds > 0 ? stepSeconds / *prediction.stepSeconds : 1) /
                         static_cast<double>(trace.steps);
    std::vector<TimeSplit> split(static_cast<std::size_t>(watchedRanks(spec) + traitsOf(spec).servers));
    for (const Event& event : trace.events) {
        const auto* span = std::get_if<Span>(&event);
        if (!span || span->lane != Lane::Compute || span->phase == Phase::Wait) continue;
        TimeSplit& rank = split.at(span->stamp.rank.index());
        (computesIn(span->phase) ? rank.compute : rank.transfer) +=
            scale * secondsOf(span->stamp.at - span->begin);
    }
    MeasuredInterval measured{.seconds = stepSeconds, .steps = 1};
    for (TimeSplit& rank : split) {
        rank.waiting = std::max(0.0, measured.seconds - rank.compute - rank.transfer);
        measured.computing.push_back(rank.compute);
    }
    const TimeShares shares = timeSharesOf(spec, measured, split);
    return {diagnose({spec, prediction, measured, split, shares, {}, true}), shares, split};
}

/// Without a trace, the prediction's `delay` is all there is to judge by.
SpeedVerdict diagnoseDelay(const RunSpec& spec, const Prediction& prediction) {
    const auto seconds = meanStepSeconds(prediction);
    if (!seconds || !prediction.delay) return {};
    const MeasuredInterval step{.seconds = *seconds, .steps = 1};
    return {diagnose({.spec = spec, .prediction = prediction, .measured = step, .isPredicted = true}),
            timeSharesOf(spec, step, {})};
}

void previewTraining(RunPreview& preview, const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    const std::int64_t ranks = spec.workers + traits.servers;
    const bool stepsOverlap = traits.synchrony != Synchrony::Synchronous || !traits.flushes;
    const std::int64_t period = std::min(
        traits.stepsPerRound, std::max<std::int64_t>(1, spec.stop.steps.value_or(traits.stepsPerRound)));
    // A pipeline without flushes is traced until one step lies between filling and draining.
    const std::int64_t overlappingSteps =
        ranks <= 256 ? std::max<std::int64_t>(4, 2 * drainingSteps(spec) + 2) : 2;
    const std::int64_t steps = stepsOverlap ? overlappingSteps : period;
    preview.trace = traceSteps(run, steps, true);
    if (!preview.trace) {
        preview.prediction = predictQuickly(run, std::nullopt);
        if (traits.represented) preview.prediction.delay = predictDelay(spec, run.model(), 0, {}, steps);
        preview.verdict = diagnoseDelay(spec, preview.prediction);
        return;
    }

    // The full prediction simulates about 300 steps, and the delay from the first step alone about 7.
    constexpr std::int64_t kCostOfRank = 10, kMaxFullCost = 700, kMaxDelayCost = 11'000;
    const std::int64_t cost = preview.trace->cost + kCostOfRank * ranks;
    const double traced = preview.trace->seconds;
    double stepSeconds = traced / static_cast<double>(steps);
    Prediction& prediction = preview.prediction;
    if (const auto samples = run.data().trainSamples; samples && cost <= kMaxFullCost) {
        prediction = predict(run);
        prediction.delay = predictDelay(spec, run.model(), *samples, {}, prediction.steps);
        addAccount(prediction, run);
        stepSeconds = meanStepSeconds(prediction).value_or(stepSeconds);
    } else {
        // A server staggers its workers and a pipeline fills, so later steps are faster than the first.
        const auto longer = traits.servers > 0 || stepsOverlap || hasStaggeredStages(spec)
                                ? traceSteps(run, steps + 1, false)
                                : std::nullopt;
        const double later = longer ? longer->seconds - traced : stepSeconds;
        prediction = predictQuickly(run, StepSeconds{traced - static_cast<double>(steps - 1) * later, later});
        // A large model's delay is a closed form.
        if (traits.represented || cost * steps <= kMaxDelayCost) {
            prediction.delay = predictDelay(spec, run.model(), meshOf(spec).data * spec.batch, {}, steps);
            addAccount(prediction, run, {}, kRepeatQuickly);
        }
    }
    prediction.machines = rankTitles(spec, {});
    if (hasUnknownShards(spec) && !prediction.stepSeconds && !prediction.seconds)
        prediction.delay.reset();
    else
        preview.verdict = diagnoseTrace(spec, prediction, *preview.trace, stepSeconds);
    if (traits.servers > 0 && !stepsOverlap && traits.backupWorkers == 0 && spec.stop.steps != 1)
        if (auto steady = traceSteadyServerStep(run)) preview.trace->events = *std::move(steady);
}

std::optional<RoundsEstimate> firstRounds(const ResolvedRun& run, std::span<const std::int64_t> amounts,
                                          const Prediction& quick) {
    constexpr std::int64_t kMaxClientVisits = 100'000;
    const RunSpec& spec = run.spec();
    const std::int64_t visits =
        (clientsOf(spec)->clients + 50) * std::max<std::int64_t>(1, traitsOf(spec).updateBuffer);
    const std::int64_t period = std::max<std::int64_t>(1, traitsOf(spec).siteRounds),
                       affordable = std::max(period, kMaxClientVisits / visits / period * period);
    return predictRounds(spec, run.model(), *run.data().trainSamples, amounts,
                         std::min(quick.steps.value_or(100), affordable),
                         clientTitles(spec, run.data().clientNames));
}

void previewRounds(RunPreview& preview, const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const std::vector<std::int64_t> amounts = previewAmounts(run);
    preview.knowsShards = !amounts.empty();
    preview.trace = traceRound(run.with(asSimulation(spec)), amounts);
    preview.prediction = predictQuickly(run, std::nullopt);
    if (!preview.trace) return;
    if (spec.runOn != RunOn::Virtual) preview.trace.reset();  // its ranks are clients, not workers
    const auto rounds = firstRounds(run, amounts, preview.prediction);
    if (!rounds) return;
    preview.prediction = predictQuickly(run, StepSeconds{rounds->roundSeconds, rounds->roundSeconds});
    preview.prediction.machines = rankTitles(spec, run.data().clientNames);
    preview.prediction.delay =
        spec.cluster.clientsOnWorkers
            ? predictDelay(spec, run.model(), *run.data().trainSamples, amounts, preview.prediction.steps)
            : rounds->delay;
    addAccount(preview.prediction, run, amounts, kRepeatQuickly);
    preview.verdict.bottleneck = diagnose({.spec = spec,
                                           .prediction = preview.prediction,
                                           .measured = {.seconds = rounds->roundSeconds, .steps = 1},
                                           .isPredicted = true});
}

void previewServing(RunPreview& preview, const ResolvedRun& run) {
    preview.prediction = predict(run);
    const ServingTheory theory = predictServing(run.spec(), run.model());
    const double load = theory.load.value_or(1);
    preview.trace =
        traceBatch(run, load >= 1 ? run.spec().batching.maxBatch
                                  : std::max(1LL, std::llround(theory.figures.meanBatch.value_or(1))));
    if (!theory.load) return;
    constexpr double kSaturatedLoad = 0.9;
    const std::string arrivals =
        "requests arrive at " + roundedNumber(std::round(100 * load)) + "% of capacity";
    if (load < kSaturatedLoad)
        preview.verdict.bottleneck.cause = run.spec().requests.arrivals == Arrivals::Burst
                                               ? "On average " + arrivals + ", but a burst may build a queue."
                                               : "There is no bottleneck, because " + arrivals + ".";
    else
        preview.verdict.bottleneck = {BottleneckKind::Worker, std::nullopt, std::min(1.0, load),
                                      "The replicas are saturated, because " + arrivals + '.',
                                      theory.overload.empty() ? "" : "The queue keeps growing."};
}

RunPreview makePreview(const ResolvedRun& run) {
    RunPreview preview{run.spec(), run.data()};
    const AlgorithmTraits traits = traitsOf(run.spec());
    if (!hasModelledTimes(run.spec()))
        preview.prediction = predict(run);
    else if (!run.data().shapeKnown)
        preview.prediction = predictQuickly(run, std::nullopt);
    else if (!traits.trains)
        previewServing(preview, run);
    else if (traits.hasClients())
        previewRounds(preview, run);
    else
        previewTraining(preview, run);
    return preview;
}

std::shared_ptr<const RunPreview> cachedPreview(const ResolvedRun& run) {
    static std::mutex mutex;
    static std::shared_ptr<const RunPreview> latest;
    {
        const std::lock_guard lock(mutex);
        if (latest && latest->spec == run.spec() && latest->data == run.data()) return latest;
    }
    auto preview = std::make_shared<const RunPreview>(makePreview(run));
    const std::lock_guard lock(mutex);
    return latest = std::move(preview);
}

/// Null if the model doesn't fit the data or the workers, or the step would outlast simulated time.
std::shared_ptr<const RunPreview> previewIfPossible(const ResolvedRun& run) {
    try {
        return cachedPreview(run);
    } catch (const std::runtime_error&) {
        return nullptr;
    }
}

}  // namespace

std::vector<Event> previewStep(const ResolvedRun& run) {
    const auto preview = previewIfPossible(run);
    if (!preview || !preview->trace) return {};
    const RunSpec& spec = run.spec();
    std::vector<Event> events;
    events.reserve(preview->trace->events.size() + 2);
    events.emplace_back(RunStarted{.spec = boost::json::serialize(toStoredJson(spec)),
                                   .prediction = boost::json::serialize(toJson(preview->prediction)),
                                   .workers = static_cast<std::int32_t>(watchedRanks(spec)),
                                   .virtualTime = true,
                                   .parameters = preview->prediction.parameters,
                                   .plannedSteps = preview->trace->steps});
    if (hasUnknownShards(spec) && !preview->knowsShards)
        events.emplace_back(Notice{.text = "The preview assumes that all shards have the same size."});
    events.insert(events.end(), preview->trace->events.begin(), preview->trace->events.end());
    return events;
}

std::optional<double> previewStepSeconds(const ResolvedRun& run) try {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    if (!hasModelledTimes(spec) || !traits.trains || !run.data().shapeKnown || !run.data().trainSamples)
        return std::nullopt;
    if (traits.hasClients()) {
        const auto rounds = firstRounds(run, previewAmounts(run), predictQuickly(run, std::nullopt));
        return rounds ? std::optional(rounds->roundSeconds) : std::nullopt;
    }
    // The difference leaves out the start, in which a server staggers its workers or a pipeline fills.
    const bool startsSlowly = traits.servers > 0 || !traits.flushes || hasStaggeredStages(spec);
    const std::int64_t first = startsSlowly ? 2 + 2 * drainingSteps(spec) : 0,
                       more = startsSlowly ? 2 : traits.stepsPerRound;
    const auto shorter = startsSlowly ? traceSteps(run, first, false) : StepTrace{};
    const auto longer = traceSteps(run, first + more, false);
    if (!shorter || !longer) return std::nullopt;
    return (longer->seconds - shorter->seconds) / static_cast<double>(more);
} catch (const std::runtime_error&) {  // as in previewIfPossible()
    return std::nullopt;
}

SpeedVerdict previewVerdict(const ResolvedRun& run) {
    const auto preview = previewIfPossible(run);
    return preview ? preview->verdict : SpeedVerdict{};
}

SpeedVerdict previewVerdict(const ResolvedRun& run, const Prediction& prediction) {
    const RunSpec& spec = run.spec();
    const auto seconds = meanStepSeconds(prediction);
    if (!seconds || !prediction.delay) return previewVerdict(run);
    const auto preview =
        hasUnknownShards(spec) || traitsOf(spec).hasClients() ? nullptr : previewIfPossible(run);
    return preview && preview->trace ? diagnoseTrace(spec, prediction, *preview->trace, *seconds)
                                     : diagnoseDelay(spec, prediction);
}

Prediction previewPrediction(const ResolvedRun& run) {
    return cachedPreview(run)->prediction;
}

std::optional<double> meanStepSeconds(const Prediction& prediction) {
    if (prediction.seconds && prediction.steps > 0)
        return *prediction.seconds / static_cast<double>(*prediction.steps);
    return prediction.stepSeconds;
}

}  // namespace rondo
