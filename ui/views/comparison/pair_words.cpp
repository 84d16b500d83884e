#include "ui/views/comparison/pair_words.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "engine/spec/origin_traits.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/tr.h"
#include "ui/views/comparison/equal_budget.h"
#include "ui/views/comparison/outcome.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

namespace {

/// NaN before the first evaluation and after the last.
double accuracyAt(const std::vector<CurvePoint>& curve, double seconds) {
    const auto next = std::ranges::lower_bound(curve, seconds, {}, &CurvePoint::seconds);
    if (next != curve.end() && next->seconds == seconds) return next->value;
    if (next == curve.end() || next == curve.begin()) return std::numeric_limits<double>::quiet_NaN();
    const CurvePoint& last = *std::prev(next);
    return std::lerp(last.value, next->value, (seconds - last.seconds) / (next->seconds - last.seconds));
}

}  // namespace

QString speedHeadline(const KeptRun& a, const KeptRun& b, const ExampleQuestion& question, bool hideAttack) {
    const auto speedup = b.speedupOver(a);
    if (!speedup) return tr("Both runs are shown on one clock.");
    const QString unit = clientsOf(a.spec) && clientsOf(b.spec) ? tr("round") : tr("step");
    const double ratio = std::max(*speedup, 1 / *speedup);
    const bool bySamples = differInBatch(a.outcome(), b.outcome());
    if (ratio < KeptRun::kNotableSpeedup)
        return bySamples ? tr("Both runs process about as many samples per second.")
                         : tr("A %1 takes about equally long in both runs.").arg(unit);
    const KeptRun &fast = *speedup > 1 ? b : a, &slow = *speedup > 1 ? a : b;
    const QString times = quantityLabel(ratio, Quantity::Times);
    QString winner = differencePhrase(fast.settingsAsRun(), slow.settingsAsRun(), hideAttack, question),
            loser = differencePhrase(slow.settingsAsRun(), fast.settingsAsRun(), hideAttack, question);
    // Two runs of a script may also differ in their code.
    if (winner.isEmpty() || loser.isEmpty() || isOutside(a.spec) || isOutside(b.spec)) {
        winner = &fast == &a ? tr("A") : tr("B");
        loser = &fast == &a ? tr("B") : tr("A");
    } else if (!winner.startsWith(u"the ") || (winner + loser).contains(u" and ")) {
        return bySamples ? tr("With %1, throughput is %2 as high as with %3.").arg(winner, times, loser)
                         : tr("With %1, a %2 is %3 faster than with %4.").arg(winner, unit, times, loser);
    }
    winner[0] = winner[0].toUpper();
    return bySamples ? tr("%1 processes %2 as many samples per second as %3.").arg(winner, times, loser)
                     : tr("%1 is %2 faster per %3 than %4.").arg(winner, times, unit, loser);
}

QStringList pairHeadlines(const KeptRun& a, const KeptRun& b, const ExampleQuestion& question,
                          bool hideAttack) {
    const bool aFailed = a.ending.state == RunState::Failed, bFailed = b.ending.state == RunState::Failed;
    if (aFailed || bFailed)
        return {tr("%1 failed, so there are no metrics to compare.")
                    .arg(aFailed && bFailed ? tr("Both runs")
                         : aFailed          ? tr("Run A")
                                            : tr("Run B"))};
    const auto [ofA, ofB] = outcomesAtEqualBudget(a, b);
    const std::vector<Metric> measure = measureBetween(ofA, ofB);
    const bool isAboutSpeed = measure.empty() || isOutside(a.spec) || isOutside(b.spec) ||
                              (question.measure.empty() && (measure.front() == Metric::StepSeconds ||
                                                            measure.front() == Metric::SamplesPerSecond));
    const QStringList answer =
        isAboutSpeed ? QStringList() : ChangeOutcome::of(b, a, question, hideAttack).wordings;
    return answer.isEmpty() ? QStringList{speedHeadline(a, b, {}, hideAttack)} : answer;
}

ChartSpec pairAccuracyChart(const KeptRun& a, const KeptRun& b, const ExampleQuestion& question,
                            bool hideAttack) {
    constexpr int kIntervals = 100;
    const Metric score = a.metrics.mainScore();
    if (score != b.metrics.mainScore() || a.scores().size() < 2 || b.scores().size() < 2) return {};
    ChartSpec chart{
        {tr("Time"),
         [](double seconds) { return seconds == 0 ? QStringLiteral("0") : durationText(seconds); }},
        {metricLabel(score),
         [score](double value) { return QString::fromStdString(measureText(score, value)); }, false, 1},
        {},
        {}};
    const double end = std::max(a.scores().back().seconds, b.scores().back().seconds);
    for (int i = 0; i < kIntervals; ++i) chart.xs.push_back(end * i / kIntervals);
    for (const KeptRun* run : {&a, &b})
        for (const CurvePoint& point : run->scores()) chart.xs.push_back(point.seconds);
    std::ranges::sort(chart.xs);
    for (const KeptRun* run : {&a, &b}) {
        const QString letter = run == &a ? tr("A") : tr("B");
        const QString label =
            differenceLabel(run->settingsAsRun(), (run == &a ? b : a).settingsAsRun(), hideAttack, question);
        ChartSeries& series = chart.series.emplace_back(
            ChartSeries{label.isEmpty() ? letter : tr("%1 · %2").arg(letter, label), {}});
        for (const double seconds : chart.xs) series.values.push_back(accuracyAt(run->scores(), seconds));
    }
    return chart;
}

QString pairSettingsText(const RunSpec& a, const RunSpec& b, const QString& headline) {
    if (isRealJob(a.origin) || a.origin != b.origin) return {};  // they share no settings
    const QString ofA = differenceWords(a, b), ofB = differenceWords(b, a);
    if (ofA.isEmpty() && ofB.isEmpty()) return tr("The settings are the same.");
    if (ofA.isEmpty() || ofB.isEmpty())
        return tr("Only %1 has %2.").arg(ofA.isEmpty() ? tr("B") : tr("A"), ofA + ofB);
    if (headline.contains(ofA, Qt::CaseInsensitive) && headline.contains(ofB, Qt::CaseInsensitive)) return {};
    return tr("Settings: %1 vs. %2.").arg(ofA, ofB);
}

QString pairWeightsText(const RunStore& a, const RunStore& b) {
    const auto &ofA = a.result(), &ofB = b.result();
    if (!ofA || !ofB || !ofA->updateL2 || !ofB->updateL2 || a.spec().model != b.spec().model) return {};
    if (!ofA->weightsSha256.empty() && ofA->weightsSha256 == ofB->weightsSha256)
        return tr("Bitwise identical weights");
    const QString first = significantText(*ofA->updateL2), second = significantText(*ofB->updateL2);
    return first == second ? tr("Distance from the initial weights: %1 in both").arg(first)
                           : tr("Distance from the initial weights: %1 vs. %2").arg(first, second);
}

QStringList pairResultWordings(const KeptRun& a, const KeptRun& b, const QString& weights) {
    using enum Metric;
    QStringList different, same;
    for (const Metric metric : {TestAccuracy, TestR2, TestRmse, LatencyP95, RequestsPerSecond, Seconds,
                                PeakMemory, Bubble, Epsilon, Traffic, Steps}) {
        if (!a.metrics[metric] || !b.metrics[metric] || !a.outcome()[metric] || !b.outcome()[metric])
            continue;
        if ((metric == Seconds && (isRealJob(a.spec.origin) || isRealJob(b.spec.origin))) ||
            (metric == Steps && isThinned(a.spec.origin) && isThinned(b.spec.origin)))
            continue;  // it covers more than the steps

        const QString title = metricLabel(metric), ofA = a.textOf(metric), ofB = b.textOf(metric);
        if (ofA == ofB)
            same << QString::fromStdString(infoOf(metric).lowerLabel());
        else
            different << tr("%1: %2 vs. %3").arg(title, ofA, ofB);
    }
    if (!weights.isEmpty()) different << weights;
    if (!same.isEmpty()) different << tr("Same: %1").arg(same.join(QStringLiteral(", ")));
    return leadingParts(different.join(QStringLiteral(" · ")));
}

}  // namespace rondo::ui
