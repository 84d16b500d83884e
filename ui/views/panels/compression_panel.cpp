#include "ui/views/panels/compression_panel.h"

#include <QLabel>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/tr.h"
#include "ui/views/charts/compression.h"

namespace rondo::ui {

namespace {

QString predictedRatioText(double measured, double predicted) {
    if (threeDigitText(measured) == threeDigitText(predicted)) return tr("As theory predicts");
    return tr("Measured %1×, predicted %2× (%3)")
        .arg(threeDigitText(measured), threeDigitText(predicted), differenceText(measured, predicted));
}

/// The encoded gradients, each counted once. The traffic is higher where workers forward them.
QString savedText(const CompressionFigures& figures) {
    const auto dense = static_cast<double>(figures.denseBytes);
    const auto encoded = static_cast<double>(figures.encodedBytes);
    const QString subject = figures.everyone ? tr("The workers compressed %2 of gradients to %1")
                                             : tr("Worker 0 has compressed %2 of gradients to %1");
    const double share = (1 - encoded / dense) * 100;
    const QString verdict = share < 0 ? tr("%1% more").arg(QString::number(-share, 'f', 1))
                                      : tr("%1% saved").arg(QString::number(share, 'f', share > 99 ? 2 : 1));
    return subject.arg(bytesText(encoded), bytesText(dense)) + QStringLiteral(": ") + verdict +
           QLatin1Char('.');
}

QString errorText(const CompressionFigures& figures, const RunSpec& spec) {
    if (!figures.error) return {};
    return (figures.everyone ? tr("Mean compression error: %1 of the gradient's L2 norm.")
                             : tr("Latest compression error: %1 of the gradient's L2 norm."))
               .arg(percentText(*figures.error)) +
           (feedsErrorBack(spec) ? u' ' + tr("Error feedback carries it over to later steps.") : QString());
}

QString effectText(const LossEffect& effect) {
    const QString difference = differenceText(effect.with, effect.without);
    QString said = tr("Loss at step %1: %2, against %3 without compression%4.")
                       .arg(countText(stepNumber(effect.step)))
                       .arg(lossText(effect.with), lossText(effect.without))
                       .arg(difference.isEmpty() ? QString() : QStringLiteral(" (%1)").arg(difference));
    if (effect.accuracyWith)
        said += QLatin1Char(' ') + tr("%1: %2, against %3.")
                                       .arg(metricLabel(effect.score),
                                            metricText(effect.score, *effect.accuracyWith),
                                            metricText(effect.score, effect.accuracyWithout.value_or(0)));
    return said;
}

}  // namespace

CompressionPanel::CompressionPanel(const RunStore& store, const KeptRuns& kept, QWidget* parent)
    : RunPanel(store, tr("Gradient compression"), {.words = 34, .whole = 54}, parent),
      kept_(kept),
      curve_(new ErrorCurve(store, this)),
      ratio_(addLine()),
      predicted_(addLine("muted")),
      saved_(addLine()),
      error_(addLine()),
      effect_(addLine()) {
    ratio_->setProperty("textStyle", "metric");
    setPicture(curve_);
    connect(&kept_, &KeptRuns::changed, this, &CompressionPanel::refreshInSight);
    applyTheme(*this);
}

void CompressionPanel::resizeEvent(QResizeEvent* event) {
    RunPanel::resizeEvent(event);
    refreshInSight();
}

void CompressionPanel::refresh() {
    const auto figures = CompressionFigures::of(store_);
    showWords(figures.has_value());
    const bool none = store_.hasRun() && std::holds_alternative<NoCompression>(store_.spec().compression);
    showPicture(
        figures && figures->error,
        figures ? tr("Shape-only gradients have no values, so there is no compression error to measure.")
        : none  ? tr("This run sends uncompressed gradients. Choose a compression method in the settings to "
                      "see its ratio, its error and its effect on the loss.")
               : tr("The compression ratio, the error and the effect on the loss appear here during a run."));
    if (!figures) return;
    say(ratio_, tr("%1× compression").arg(threeDigitText(*figures->ratio)));
    say(predicted_, figures->predictedRatio && !isSparse()
                        ? predictedRatioText(*figures->ratio, *figures->predictedRatio)
                        : QString());
    say(saved_, savedText(*figures));
    // In a low panel, the curve alone shows the error.
    say(error_,
        isSparse() || height() < 14 * theme().fontPixels ? QString() : errorText(*figures, store_.spec()));
    const auto effect = lossEffect(store_, kept_);
    say(effect_, isSparse() ? QString()
                 : effect   ? effectText(*effect)
                 : store_.spec().weights.modelled
                     ? QString()
                     : tr("To see the effect on the loss, also run these settings without compression."));
    effect_->setToolTip(effect ? plainTip(tr("Each loss is a mean over %1 steps. It is compared with: %2.")
                                              .arg(LossEffect::kSteps)
                                              .arg(effect->other))
                               : QString());
    curve_->setAccessibleDescription(words());
}

}  // namespace rondo::ui
