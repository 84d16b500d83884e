#include "ui/kit/outcome_words.h"

#include <cmath>
#include <numeric>

#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/base/plain_number.h"
#include "engine/estimate/step_cost.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

QString metricText(Metric metric, double value) {
    switch (infoOf(metric).unit) {
        case MetricUnit::Count:  // all digits of a large model's parameters would not fit
            if (value >= 1e9) return largeCountText(std::llround(value));
            return value < 100 ? significantText(value) : wholeText(value);
        case MetricUnit::Number:
            return value >= 100                 ? wholeText(value)
                   : value >= 0.1 || value == 0 ? threeDigitText(value)
                                                : significantText(value);
        case MetricUnit::Fraction:
            return percentText(value);
        case MetricUnit::Seconds:
            return durationText(value);
        case MetricUnit::Milliseconds:
            return millisecondsText(value);
        case MetricUnit::Bytes:
            return bytesText(value);
        case MetricUnit::Joules:
            return numberText(value, 0.1) + QStringLiteral(" J");
        case MetricUnit::R2:
            if (std::abs(value) < 100) return QString::number(std::round(1000 * value) / 1000 + 0.0, 'f', 3);
            [[fallthrough]];
        case MetricUnit::Target:
            return std::isfinite(value) ? QString::fromStdString(roundedNumber(value)) : lossText(value);
        case MetricUnit::Loss:
            return lossText(value);
        case MetricUnit::Epsilon:
            break;
    }
    return epsilonText(value);
}

QString metricLabel(Metric metric) {
    return QString::fromUtf8(infoOf(metric).label);
}

QString metricHelp(Metric metric) {
    return QString::fromStdString(infoOf(metric).help());
}

QString stepTitle(const RunSpec& spec, int step) {
    return (traitsOf(spec).hasClients() ? tr("Round %1") : tr("Step %1")).arg(countText(stepNumber(step)));
}

QString compressionRatioText(double ratio) {
    return QString::fromStdString(formatRatio(ratio));
}

QString epsilonText(double epsilon) {
    return QString::fromStdString(formatEpsilon(epsilon));
}

QString lossText(double loss) {
    if (!std::isfinite(loss)) return std::isnan(loss) ? tr("not a number") : tr("infinite");
    return numberText(loss, loss < 0.1 ? 1e-4 : 1e-3);
}

QString byStageText(const std::vector<double>& values) {
    constexpr std::size_t kMost = 4;
    QStringList shown;
    const bool all = values.size() <= kMost;
    for (std::size_t i = 0; i < (all ? values.size() : kMost - 1); ++i)
        shown << QString::number(values[i], 'g', 4);
    const QString text = shown.join(QStringLiteral(", "));
    return all ? text : QStringLiteral("%1 … %2").arg(text, QString::number(values.back(), 'g', 4));
}

namespace {

QString pipelineLetters(const RunSpec& spec) {
    const StagesSpec& stages = *stagesOf(spec);
    const QString letters = tr("p = %1, m = %2").arg(meshOf(spec).pipeline).arg(stages.microBatches);
    return chunksOf(stages) > 1 ? letters + tr(", v = %1").arg(chunksOf(stages)) : letters;
}

std::optional<ClosedForm> bubbleFormula(const ResolvedRun& run) {
    try {
        return bubbleTheory(run);
    } catch (const BadInput&) {
        return std::nullopt;  // a file's data may have another shape than the settings promise
    }
}

}  // namespace

std::optional<double> textbookBubble(const ResolvedRun& run) {
    const auto form = bubbleFormula(run);
    return form ? std::optional(form->value) : std::nullopt;
}

QString bubbleEquation(const ResolvedRun& run) {
    const auto form = bubbleFormula(run);
    if (!form) return {};
    if (form->formula == "0") return shortPercentText(0);
    const auto unbroken = [](QString text) { return text.replace(u' ', QChar::Nbsp); };
    return tr("%1 for %2")
        .arg(unbroken(QString::fromStdString(form->formula) + " = " + shortPercentText(form->value)),
             unbroken(pipelineLetters(run.spec())));
}

QString equalStagesText(double bubble) {
    return tr("equal stages: %1").arg(shortPercentText(bubble));
}

QString bubbleMeaning(const ResolvedRun& run) {
    if (traitsOf(run.spec()).represented)
        return tr("The estimated fraction of a step in which a stage waits for other stages.");
    return (QString::fromUtf8(infoOf(Metric::Bubble).meaning) + u'\n' + bubbleTheoryText(run)).trimmed();
}

QString bubbleTheoryText(const ResolvedRun& run) {
    const auto form = bubbleFormula(run);
    if (!form) return {};
    return tr("Bubble fraction for equal stages and no communication time (%1, %2):\n%3 = %4")
        .arg(pipelineLetters(run.spec()), QString::fromStdString(form->source),
             QString::fromStdString(form->formula), percentText(form->value));
}

QString formulaOf(const RunSpec& spec) {
    const auto formula = QString::fromStdString(communicationFormula(spec));
    // Clients send to the server even when a single core trains all of them.
    if (formula.isEmpty() || (spec.workers < 2 && !traitsOf(spec).hasClients())) return {};
    return tr("Seconds for an exchange: %1;\nplus the computation that doesn't overlap with it").arg(formula);
}

std::optional<double> predictedPayload(const Prediction& prediction, qint64 steps) {
    const qint64 perStep = prediction.payloadPerStep();
    if (perStep <= 0) return {};
    if (const auto& totals = prediction.totals; totals && steps == prediction.steps)
        return std::accumulate(totals->sent.begin(), totals->sent.end(), 0.0);
    return static_cast<double>(perStep) * static_cast<double>(steps);
}

}  // namespace rondo::ui
