#include "ui/views/comparison/sweep_points.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "engine/estimate/memory/memory_ledger.h"
#include "engine/results/step_preview.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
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
    point.throughput = p.samplesPerSecond.value_or(kUnknown);
    point.stepSeconds = p.stepSeconds.value_or(kUnknown);
    point.computeSeconds = p.computeSeconds.value_or(kUnknown);
    point.bubble = previewVerdict(run).shares.bubble.value_or(kUnknown);
    point.textbookBubble = textbookBubble(run).value_or(kUnknown);
    if (p.serving) {
        point.latencySeconds = p.serving->latencyMs.mean.value_or(kUnknown) / 1000;
        point.throughput = p.serving->answersPerSecond.value_or(kUnknown);
    } else {
        point.stepBytes = static_cast<double>(p.payloadPerStep());
    }
    const MemoryLedger ledger(run);
    const RankMemory& fullest = ledger.ranks()[fullestRank(ledger.ranks()).index()];
    point.peakMemory = static_cast<double>(fullest.peak);
    point.modelState = static_cast<double>(fullest.owned());
    if (fullest.capacity) point.capacity = static_cast<double>(*fullest.capacity);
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
    RunSpec before = run.spec();
    before.runOn = RunOn::Virtual;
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
    add(false, {tr("Step time"), durationText},
        {{predicted, column(&SweepPoint::stepSeconds)},
         {tr("Theory: compute alone"), column(&SweepPoint::computeSeconds), true}});
    add(scales,
        {tr("Speed-up"), [](double value) { return quantityLabel(value, Quantity::Times); },
         scales && x.logarithmic},
        {{tr("Predicted throughput, relative to the first point"),
          column(&SweepPoint::throughput, points[0].throughput)},
         {tr("Theory: linear scaling"), scales ? column(&SweepPoint::value, xs[0]) : std::vector<double>(),
          true}});
    add(axis.path == "algorithm.micro_batches", {tr("Bubble"), shortPercentText},
        {{predicted, column(&SweepPoint::bubble)},
         {tr("Theory: equal stages, free messages"), column(&SweepPoint::textbookBubble), true}});
    add(true, {tr("Mean latency"), durationText},
        {{tr("Queueing theory, for loads below capacity"), column(&SweepPoint::latencySeconds)}});
    add(axis.path == "algorithm.stage" || axis.path == "cluster.memory_gb", {tr("Memory"), bytesText},
        {{tr("Predicted peak"), column(&SweepPoint::peakMemory)},
         {tr("Theory: model state"), column(&SweepPoint::modelState), true},
         {tr("Capacity"), column(&SweepPoint::capacity), true}});
    add(false, {tr("Traffic per step"), bytesText}, {{predicted, column(&SweepPoint::stepBytes)}});
    add(true, {tr("Privacy loss ε"), epsilonText}, {{tr("Spent by the run"), column(&SweepPoint::epsilon)}});
    add(true, {tr("Test loss"), significantText}, {{tr("After training"), column(&SweepPoint::testLoss)}});
    add(true, {tr("Test accuracy"), shortPercentText, false, 1},
        {{tr("After training"), column(&SweepPoint::accuracy)}});
    return charts;
}

}  // namespace rondo::ui
