#include "ui/views/comparison/sweep_points.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "engine/estimate/memory/memory_ledger.h"
#include "engine/preview/step_preview.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/studies/answer.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/run/settings/adjustment.h"
#include "ui/run/settings/json_paths.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

void predictInto(SweepPoint& point, const ResolvedRun& run) {
    constexpr double kUnknown = SweepPoint::kUnknown;
    const Prediction p = previewPrediction(run);
    point.predicted = MetricValues::predictedBy(p);
    point.predicted[Metric::StepSeconds] = p.stepSeconds;
    point.predicted[Metric::Bubble] = previewVerdict(run).shares.bubble;
    if (p.serving) point.predicted[Metric::StepTraffic].reset();
    point.computeSeconds = p.computeSeconds.value_or(kUnknown);
    point.textbookBubble = textbookBubble(run).value_or(kUnknown);
    const MemoryLedger ledger(run);
    const RankMemory& fullest = ledger.ranks()[fullestRank(ledger.ranks()).index()];
    point.predicted[Metric::PeakMemory] = static_cast<double>(fullest.peak);
    point.modelState = static_cast<double>(fullest.owned());
    if (fullest.capacity) point.capacity = static_cast<double>(*fullest.capacity);
}

AxisSpec sweepAxisOf(Metric metric) {
    AxisSpec axis{metricLabel(metric), [metric](double value) { return metricText(metric, value); }};
    if (infoOf(metric).unit == MetricUnit::Fraction) axis.format = shortPercentText;
    if (infoOf(metric).unit == MetricUnit::Loss) axis.format = significantText;
    if (isScore(metric)) axis.end = 1;
    return axis;
}

bool addsDevices(const std::string& path) {
    return path == "workers" || path == "algorithm.data" || path == "algorithm.tensor" ||
           path == "algorithm.context" || path == "algorithm.pipeline";
}

/// True if the values are positive, and too far apart for a linear scale.
bool needsLogScale(const std::vector<double>& values, double ratio) {
    double low = std::numeric_limits<double>::infinity(), high = 0;
    for (const double value : values) {
        low = std::fmin(low, value);
        high = std::fmax(high, value);
    }
    return low > 0 && high >= ratio * low;
}

}  // namespace

bool sweepNeedsTraining(const RunSpec& spec, const std::string& path) {
    constexpr std::array kLearningSettings{"algorithm.fraction",
                                           "algorithm.clients",
                                           "algorithm.local_epochs",
                                           "algorithm.local_steps",
                                           "algorithm.staleness",
                                           "algorithm.period",
                                           "batch",
                                           "optimizer",
                                           "privacy",
                                           "attack",
                                           "defence",
                                           "distill",
                                           "split",
                                           "compression"};
    return traitsOf(spec).trains && !spec.weights.modelled &&
           std::ranges::any_of(kLearningSettings, [&](const char* group) { return isWithin(path, group); });
}

std::optional<ResolvedRun> sweptRun(const ResolvedRun& run, const std::string& path, double value) {
    RunSpec before = asSimulation(run.spec());
    before.faults.clear();
    before = adjusted(run.spec(), before, "run_on");
    const auto json = withValue(toStandardJson(before), path,
                                value == std::floor(value) ? boost::json::value(std::llround(value)) : value);
    if (!json) return std::nullopt;
    RunSpec next;
    Problems problems;
    readInto(next, json->as_object(), problems);
    next = adjusted(before, next, path);
    const bool comparable = next.model == before.model && next.data == before.data &&
                            (next.batch == before.batch || path == "batch") &&
                            next.algorithm.index() == before.algorithm.index();
    if (!problems.empty() || !comparable || !validate(run.with(next)).empty()) return std::nullopt;
    return run.with(next);
}

SweepPoint predictSweepPoint(const ResolvedRun& run, const std::string& path, double value) {
    try {
        const auto swept = sweptRun(run, path, value);
        SweepPoint point{value, swept.has_value()};
        if (swept) predictInto(point, *swept);
        return point;
    } catch (const std::runtime_error&) {
        return {value};  // a step would outlast simulated time
    }
}

std::vector<ChartSpec> sweepCharts(const SweepAxis& axis, std::vector<SweepPoint> points) {
    std::erase_if(points, [](const SweepPoint& point) { return !point.valid; });
    if (points.empty()) return {};
    const auto column = [&](double SweepPoint::*metric, double unit = 1) {
        std::vector<double> values;
        values.reserve(points.size());
        for (const SweepPoint& point : points) values.push_back(point.*metric / unit);
        return values;
    };
    const auto valuesOf = [&](MetricValues SweepPoint::*source, Metric metric, double unit = 1) {
        std::vector<double> values;
        values.reserve(points.size());
        for (const SweepPoint& point : points)
            values.push_back((point.*source)[metric].value_or(SweepPoint::kUnknown) / unit);
        return values;
    };
    const auto predictionOf = [&](Metric metric) { return valuesOf(&SweepPoint::predicted, metric); };
    const std::vector<double> xs = column(&SweepPoint::value);
    const AxisSpec x{axis.label, axis.format, needsLogScale(xs, 16)};
    std::vector<ChartSpec> charts;
    const auto add = [&](bool leads, AxisSpec y, std::vector<ChartSeries> series) {
        const auto isEmpty = [](const ChartSeries& one) {
            return std::ranges::none_of(one.values, [](double value) { return std::isfinite(value); });
        };
        if (isEmpty(series.front())) return;
        std::erase_if(series, isEmpty);
        y.logarithmic |= std::ranges::any_of(
            series, [](const ChartSeries& one) { return needsLogScale(one.values, 100); });
        charts.insert(leads ? charts.begin() : charts.end(), {x, std::move(y), xs, std::move(series)});
    };
    const QString predicted = tr("Predicted");
    const bool scales = addsDevices(axis.path);
    add(false, sweepAxisOf(Metric::StepSeconds),
        {{predicted, predictionOf(Metric::StepSeconds)},
         {tr("Theory: compute alone"), column(&SweepPoint::computeSeconds), true}});
    const Metric rate =
        points[0].predicted[Metric::RequestsPerSecond] ? Metric::RequestsPerSecond : Metric::SamplesPerSecond;
    add(scales,
        {tr("Speed-up"), [](double value) { return quantityLabel(value, Quantity::Times); },
         scales && x.logarithmic},
        {{tr("Predicted throughput, relative to the first point"),
          valuesOf(&SweepPoint::predicted, rate, predictionOf(rate).front())},
         {tr("Theory: linear scaling"), scales ? column(&SweepPoint::value, xs[0]) : std::vector<double>(),
          true}});
    add(axis.path == "algorithm.micro_batches", sweepAxisOf(Metric::Bubble),
        {{predicted, predictionOf(Metric::Bubble)},
         {tr("Theory: equal stages, free messages"), column(&SweepPoint::textbookBubble), true}});
    add(true, sweepAxisOf(Metric::MeanLatency),
        {{tr("Queueing theory, for loads below capacity"), predictionOf(Metric::MeanLatency)}});
    add(axis.path == "algorithm.stage" || axis.path == "cluster.memory_gb", {tr("Memory"), bytesText},
        {{tr("Predicted peak"), predictionOf(Metric::PeakMemory)},
         {tr("Theory: model state"), column(&SweepPoint::modelState), true},
         {tr("Capacity"), column(&SweepPoint::capacity), true}});
    add(false, sweepAxisOf(Metric::StepTraffic), {{predicted, predictionOf(Metric::StepTraffic)}});
    const std::vector<Metric> trained = metricsIn(kInSweepCharts);
    for (auto metric = trained.rbegin(); metric != trained.rend(); ++metric)
        add(true, sweepAxisOf(*metric), {{tr("After training"), valuesOf(&SweepPoint::measured, *metric)}});
    return charts;
}

}  // namespace rondo::ui
