#include "ui/views/curves/metrics_values.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>
#include <span>

#include "engine/algorithms/federated/federated.h"
#include "engine/estimate/step_cost.h"
#include "engine/model/large/plan_estimate.h"
#include "engine/preview/step_preview.h"
#include "engine/settings/pace_word.h"
#include "engine/spec/split_learning.h"
#include "ui/kit/curve_quantity.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/rank_words.h"
#include "ui/run/store/link_rates.h"
#include "ui/run/store/local_steps.h"
#include "ui/run/store/run_forks.h"
#include "ui/run/store/run_verdict.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Everything that the card can show, either measured or predicted.
struct MetricNumbers {
    std::optional<double> stepSeconds, stepBytes, efficiency, bubble, compression, epsilon, updates;
    ServingFigures serving;
    std::optional<int> step;       ///< at the cursor
    bool ofWholeRun = false;       ///< else of the latest steps
    bool ofFastestWorker = false;  ///< `stepSeconds`; theory has that of the slowest
    std::optional<std::pair<std::int64_t, std::int64_t>> period = {};  ///< see RunVerdict
};

/// The mean over all steps of the same workers so far, because a step may be counted before all of its bytes
/// are.
std::optional<double> bytesPerStep(const RunStore& store, const RunVerdict& verdict) {
    const bool ofOneWorld = store.worlds().size() > 1 && (!verdict.ofWholeRun || verdict.period);
    if (const Report* report = reportOfOwnSteps(store); report && report->steps > 0 && !ofOneWorld)
        return infoOf(Metric::StepTraffic).measured(*report);
    std::span<const StepPoint> all = ownSteps(store);
    for (const WorldChanged& world : store.worlds()) {
        if (!ofOneWorld || world.generation == 0) continue;
        const double began = secondsOf(world.stamp.at);
        const auto earlier = static_cast<std::size_t>(
            std::ranges::upper_bound(all, began, {}, &StepPoint::seconds) - all.begin());
        all = began < verdict.interval.end ? all.subspan(earlier) : all.first(earlier);
    }
    if (all.empty()) return std::nullopt;
    const std::int64_t period = traitsOf(store.spec()).stepsPerRound;
    const StepPoint& last = latestPeriods(all, period, 1).back();
    StepPoint before = all.data() > store.steps().data() ? *(all.data() - 1) : StepPoint{.step = -1};
    // A world's first step may include what an interrupted one has sent, or follow a rollback.
    if (ofOneWorld && period == 1 && last.step > all.front().step) before = all.front();
    if (last.step <= before.step) return std::nullopt;
    return static_cast<double>(last.payloadBytes - before.payloadBytes) / (last.step - before.step);
}

MetricNumbers measuredNumbers(const RunStore& store, const RunVerdict& verdict) {
    MetricNumbers numbers{.stepSeconds = verdict.stepSeconds,
                          .stepBytes = bytesPerStep(store, verdict),
                          .efficiency = verdict.shares.compute,
                          .bubble = verdict.shares.bubble,
                          .compression = verdict.compressionRatio,
                          .epsilon = verdict.epsilon,
                          .serving = servingFigures(store).value_or(ServingFigures{}),
                          .step = verdict.interval.steps == 1 ? verdict.step : std::nullopt,
                          .ofWholeRun = verdict.ofWholeRun && verdict.stepSeconds && !verdict.period,
                          .ofFastestWorker = countsFastestWorker(store),
                          .period = verdict.period};
    if (const ClientHistory::Round& round = store.clients().round(); round.all() > 0)
        numbers.updates = round.counted + round.masked;
    return numbers;
}

MetricNumbers predictedNumbers(const Prediction& prediction) {
    MetricNumbers numbers;
    numbers.stepSeconds = infoOf(Metric::StepSeconds).predicted(prediction);
    numbers.stepBytes = infoOf(Metric::StepTraffic).predicted(prediction);
    numbers.compression = prediction.compressionRatio;
    numbers.epsilon = prediction.epsilon;
    numbers.serving = prediction.serving.value_or(ServingFigures{});
    return numbers;
}

QString perSecondText(double rate) {
    return numberText(rate, rate >= 9.95 ? 1 : 0.1) + QStringLiteral("/s");
}

struct MetricChoice {
    QStringList names;
    std::optional<double> measured, predicted;
    QString (*text)(double);
    QString unit;  ///< the note of a measured value; if empty, the note compares it with theory
    QString tip;

    HeadlineMetric made() const {
        if (measured) {
            const QString note = unit.isEmpty() && predicted ? tr("theory %1").arg(text(*predicted)) : unit;
            return {names, text(*measured), {note, QString()}, tip, true};
        }
        if (predicted) return {names, text(*predicted), {tr("predicted")}, tip};
        return {names,
                QStringLiteral("–"),
                {tr("no prediction"), tr("unknown")},
                tip + u' ' + tr("There is no prediction for these settings, so run them to measure it.")};
    }
};

HeadlineMetrics servingMetrics(const ServingFigures& measured, const ServingFigures& theory) {
    const bool tail = measured.latencyMs.p95 || theory.latencyMs.p95 || !theory.latencyMs.mean;
    const auto latency = tail ? &RequestTimes::p95 : &RequestTimes::mean;
    return {MetricChoice{tail ? QStringList{tr("p95 latency"), tr("p95")}
                              : QStringList{tr("Mean latency"), tr("Latency")},
                         measured.latencyMs.*latency,
                         theory.latencyMs.*latency,
                         millisecondsText,
                         {},
                         metricHelp(tail ? Metric::LatencyP95 : Metric::MeanLatency)}
                .made(),
            MetricChoice{{tr("Throughput")},
                         measured.answersPerSecond,
                         theory.answersPerSecond,
                         perSecondText,
                         {},
                         tr("Requests served per second.")}
                .made(),
            MetricChoice{{tr("Utilisation")},
                         measured.utilisation,
                         theory.utilisation,
                         shortPercentText,
                         {},
                         metricHelp(Metric::Utilisation)}
                .made()};
}

MetricChoice bubbleMetric(const ResolvedRun& run, const MetricNumbers& measured,
                          const MetricNumbers& theory) {
    const auto formula = textbookBubble(run);
    return {{tr("Bubble")},
            measured.bubble,
            measured.bubble ? std::nullopt : theory.bubble,
            shortPercentText,
            formula ? equalStagesText(*formula) : QString(),
            bubbleMeaning(run)};
}

MetricChoice efficiencyMetric(const MetricNumbers& measured, const MetricNumbers& theory) {
    return {{tr("Efficiency")}, measured.efficiency,  theory.efficiency,
            shortPercentText,   tr("compute / step"), infoOf(CurveQuantity::Efficiency).help};
}

/// What limits or distinguishes this kind of run.
MetricChoice characteristicMetric(const ResolvedRun& run, const MetricNumbers& measured,
                                  const MetricNumbers& theory) {
    const RunSpec& spec = run.spec();
    if (measured.epsilon || theory.epsilon)
        return {{tr("Privacy loss ε"), tr("ε")}, measured.epsilon, theory.epsilon, epsilonText, tr("spent"),
                metricHelp(Metric::Epsilon)};
    if (!std::holds_alternative<NoCompression>(spec.compression))
        return {{tr("Compression"), tr("Ratio")},
                measured.compression,
                theory.compression,
                compressionRatioText,
                {},
                tr("The size of a dense gradient divided by its compressed size.")};
    if (meshOf(spec).pipeline > 1 && !isSplitLearning(spec)) return bubbleMetric(run, measured, theory);
    if (traitsOf(spec).hasClients())
        return {{tr("Updates")},  measured.updates,
                theory.updates,   wholeText,
                tr("aggregated"), tr("The client updates that the server aggregated in the latest round.")};
    return efficiencyMetric(measured, theory);
}

QString scopeOfNumbers(const RunSpec& spec, const MetricNumbers& measured) {
    if (measured.step) return stepTitle(spec, *measured.step).toLower();
    if (!measured.period) return measured.ofWholeRun ? tr("mean") : QString();
    const QString steps = traitsOf(spec).hasClients() ? tr("rounds %1–%2") : tr("steps %1–%2");
    return steps.arg(measured.period->first).arg(measured.period->second);
}

HeadlineMetric stepTimeMetric(const RunSpec& spec, const MetricNumbers& measured,
                              const MetricNumbers& theory) {
    const bool rounds = traitsOf(spec).hasClients();
    MetricChoice choice{{rounds ? tr("Round time") : tr("Step time")},
                        measured.stepSeconds,
                        theory.stepSeconds,
                        durationText,
                        {},
                        rounds ? tr("The duration of one round.") : tr("The duration of one step.")};
    if (measured.step) choice.names.prepend(stepTitle(spec, *measured.step));
    if (measured.period) {
        const auto [first, last] = *measured.period;
        choice.names.prepend((rounds ? tr("Rounds %1–%2") : tr("Steps %1–%2")).arg(first).arg(last));
        choice.tip = rounds ? tr("The mean duration of the rounds that the verdict describes.")
                            : tr("The mean duration of the steps that the verdict describes.");
    }
    if (measured.ofWholeRun) {
        choice.names.prepend(rounds ? tr("Mean round time") : tr("Mean step time"));
        choice.names.insert(1, rounds ? tr("Mean round") : tr("Mean step"));
        choice.tip = rounds ? tr("The mean duration of the run's rounds.")
                            : tr("The mean duration of the run's steps.");
    }
    if (measured.ofFastestWorker) {
        choice.unit = tr("fastest worker");
        choice.tip +=
            u' ' + tr("Asynchronous workers keep their own pace, and the fastest one counts the steps.");
    }
    HeadlineMetric metric = choice.made();
    if (metric.measured && theory.stepSeconds && spec.runOn == RunOn::Lab) {
        metric.notes.prepend(tr("simulated %1").arg(durationText(*theory.stepSeconds)));
        metric.tip += u' ' + tr("The simulation uses the measured links and speeds of the class.");
    } else if (metric.measured && theory.stepSeconds && spec.cluster.paced && spec.faults.empty()) {
        metric.notes = {tr("simulated %1").arg(durationText(*theory.stepSeconds)), tr(paceWord(spec))};
        metric.tip += u' ' + tr("The processes are held to the cluster's speeds.");
    } else if (metric.measured && theory.stepSeconds && choice.unit.isEmpty() && !spec.faults.empty()) {
        const QString predicted = durationText(*theory.stepSeconds);
        metric.notes = {tr("%1 without faults").arg(predicted), tr("no faults: %1").arg(predicted),
                        QString()};
    }
    if (const QString formula = communicationFormulaText(spec); !formula.isEmpty())
        metric.tip += QStringLiteral("\n\n") + formula;
    return metric;
}

/// Nothing about a large model is measured, so the notes compare its simulated steps with the plan.
HeadlineMetrics largeModelMetrics(const LargeRun& run, std::optional<double> simulated) {
    const double planned = estimatePlan(run).stepSeconds();
    const auto metric = [&](const QStringList& names, const auto& textOf, const QString& meaning) {
        const QStringList notes = simulated ? QStringList{tr("plan %1").arg(textOf(planned)), tr("estimated")}
                                            : QStringList{tr("from the plan"), tr("estimated")};
        const QString tip =
            tr("%1 It is an estimate from the planner's cost model, not a measurement.").arg(meaning);
        return HeadlineMetric{names, textOf(simulated.value_or(planned)), notes, tip, simulated.has_value()};
    };
    const auto mfu = [&](double seconds) { return shortPercentText(mfuOf(run, seconds)); };
    const auto tokens = [&](double seconds) {
        const double rate = static_cast<double>(run.plan.globalBatch() * run.model.sequence) / seconds;
        if (rate >= 999'500) return tr("%1 M").arg(significantText(rate / 1e6));
        return rate >= 999.5 ? tr("%1 k").arg(significantText(rate / 1e3)) : significantText(rate);
    };
    return {metric({tr("Est. step time"), tr("Step time")}, durationText, tr("The duration of one step.")),
            metric({tr("Est. MFU"), tr("MFU")}, mfu,
                   tr("Model FLOPs utilisation: the model's arithmetic as a fraction of the GPUs' peak "
                      "throughput.")),
            metric({tr("Est. tokens/s"), tr("Tokens/s")}, tokens,
                   tr("The tokens per second of all GPUs together."))};
}

RunFigures chosenMetrics(const ResolvedRun& run, const MetricNumbers& measured, const MetricNumbers& theory) {
    const RunSpec& spec = run.spec();
    if (const auto large = largeRunOf(spec)) return {largeModelMetrics(*large, measured.stepSeconds)};
    if (serves(spec)) return {servingMetrics(measured.serving, theory.serving)};
    const bool rounds = traitsOf(spec).hasClients();
    const HeadlineMetrics headline{
        stepTimeMetric(spec, measured, theory),
        MetricChoice{
            {tr("Total traffic"), tr("Traffic")},
            measured.stepBytes,
            theory.stepBytes,
            bytesText,
            rounds ? tr("per round") : tr("per step"),
            rounds ? tr("The bytes that the server and the clients send in one round.")
                   : tr("The bytes that all ranks together send in one step, including what they forward.")}
            .made(),
        characteristicMetric(run, measured, theory).made()};
    RunFigures figures{headline, efficiencyMetric(measured, theory).made()};
    if (meshOf(spec).pipeline > 1) figures.bubble = bubbleMetric(run, measured, theory).made();
    for (HeadlineMetric* metric :
         {&figures.headline[0], &figures.headline[1], &figures.efficiency, &figures.bubble})
        if (metric->measured) metric->scope = scopeOfNumbers(spec, measured);
    return figures;
}

}  // namespace

bool hasUnequalAsynchronousWorkers(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    return traits.synchrony == Synchrony::Asynchronous && traits.layout == RankLayout::Servers &&
           !spec.cluster.overrides.empty();
}

bool countsFastestWorker(const RunStore& store) {
    const bool allStepsDone = store.result() && store.result()->steps == store.prediction().steps;
    return hasUnequalAsynchronousWorkers(store.spec()) && !allStepsDone;
}

QString communicationFormulaText(const RunSpec& spec) {
    const QString formula = QString::fromStdString(communicationFormula(spec));
    return formula.isEmpty() ? formula : tr("Communication time in theory: %1").arg(formula);
}

std::optional<double> predictedStepSeconds(const RunStore& store, double seconds) {
    const MetricInfo& stepTime = infoOf(Metric::StepSeconds);
    if (const Prediction* renewed = store.renewedPredictionAt(std::nextafter(seconds, 0.0)))
        return stepTime.predicted(*renewed);
    if (store.spec().runOn != RunOn::Lab && store.places().isRegroupedAt(seconds)) return std::nullopt;
    return stepTime.predicted(store.prediction());
}

RunFigures measuredMetrics(const RunStore& store, const RunVerdict& verdict) {
    MetricNumbers theory = predictedNumbers(store.prediction());
    const bool ofAllSteps = verdict.ofWholeRun && !verdict.period;
    const auto& report = store.result();
    if (!ofAllSteps)
        theory.stepSeconds = predictedStepSeconds(store, verdict.interval.end);
    else if (store.spec().runOn != RunOn::Lab && store.places().isRegroupedAt(verdict.interval.end))
        theory.stepSeconds.reset();
    else if (const auto seconds = report && report->steps > 0 && !isBranch(store)
                                      ? predictedSeconds(store.prediction(), *report)
                                      : std::nullopt)
        // The report's mean includes shorter steps at the end of an epoch, so theory has to as well.
        theory.stepSeconds = *seconds / static_cast<double>(report->steps);
    return chosenMetrics(store.resolved(), measuredNumbers(store, verdict), theory);
}

HeadlineMetric busiestLinkMetric(const RunStore& store, const RunVerdict& verdict) {
    if (!store.hasRun() || verdict.stale) return {};
    const auto followed = store.linkHistory().busiest(store.capacities());
    const LinkRates rates = followed && store.eventsDropped() == 0
                                ? LinkRates(store, verdict.interval.begin, verdict.interval.end, followed)
                                : LinkRates::of(store, verdict.interval);
    const auto load = followed && !rates.isFromReport() ? rates.loadOf(*followed, store) : rates.busiest();
    if (!load) return {};
    const QString name = linkName(load->direction.link, store);
    HeadlineMetric metric{.names = infoOf(CurveQuantity::Link).titles,
                          .value = bandwidthText(load->bytesPerSecond),
                          .notes = {name},
                          .tip = infoOf(CurveQuantity::Link).help,
                          .measured = true,
                          .scope = scopeOfNumbers(store.spec(), measuredNumbers(store, verdict))};
    if (const auto utilisation = load->utilisation()) {
        const QString used =
            tr("%1 of %2").arg(shortPercentText(*utilisation), bandwidthText(*load->capacity));
        metric.notes = {tr("%1: %2").arg(name, used), used};
    }
    const auto step = stepIndexAt(store.steps(), std::midpoint(rates.begin(), rates.end()));
    if (step && !rates.isFromReport() && rates.begin() != verdict.interval.begin && !metric.scope.isEmpty())
        metric.scope = stepTitle(store.spec(), store.steps()[*step].step).toLower();
    return metric;
}

RunFigures predictedMetrics(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    if (const auto large = largeRunOf(spec)) return {largeModelMetrics(*large, std::nullopt)};
    MetricNumbers theory;
    try {
        theory = predictedNumbers(previewPrediction(run));
        if (traitsOf(spec).hasClients()) theory.updates = static_cast<double>(updatesPerRound(spec));
        const TimeShares shares = previewVerdict(run).shares;
        theory.efficiency = shares.compute;
        theory.bubble = shares.bubble;
    } catch (const BadInput&) {
        // The model does not fit the data, which the form reports.
    }
    return chosenMetrics(run, {}, theory);
}

RunFigures blankMetrics(const ResolvedRun& run) {
    HeadlineMetrics metrics = predictedMetrics(run).headline;
    for (HeadlineMetric& metric : metrics)
        metric = {metric.names, QStringLiteral("–"), {tr("not run yet")}, tr("Press Run to measure it.")};
    return {metrics};
}

}  // namespace rondo::ui
