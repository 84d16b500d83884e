#include "ui/kit/curve_quantity.h"

#include <array>
#include <cmath>
#include <stdexcept>

#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/tr.h"

namespace rondo::ui {

const QuantityInfo& infoOf(CurveQuantity quantity) {
    using Unit = CurveUnit;
    static const std::array<QuantityInfo, kQuantities> rows{{
        {"loss",
         "test_loss",
         Unit::Loss,
         {tr("Loss")},
         tr("The thick line is the loss on the test set, and the thin line is the training loss."),
         CurveQuantity::Loss},
        {"trainingLoss",
         "train_loss",
         Unit::Loss,
         {tr("Training loss"), tr("Loss")},
         tr("The loss on the batch of each step.")},
        {"accuracy",
         "test_accuracy",
         Unit::Fraction,
         {tr("Test accuracy"), tr("Accuracy")},
         tr("The fraction of the test samples that the model predicts correctly.")},
        {"r2", "test_r2", Unit::R2, {tr("Test R²"), tr("R²")}, metricHelp(Metric::TestR2)},
        {"rmse", "test_rmse", Unit::Target, {tr("Test RMSE"), tr("RMSE")}, metricHelp(Metric::TestRmse)},
        {"f1", "macro_f1", Unit::Fraction, {tr("Macro F1"), tr("F1")}, metricHelp(Metric::MacroF1)},
        {"auc", "auc", Unit::R2, {tr("Test ROC AUC"), tr("Test AUC"), tr("AUC")}, metricHelp(Metric::Auc)},
        {"clientAccuracy",
         "worst_client_accuracy",
         Unit::Fraction,
         {tr("Each client's accuracy"), tr("Client accuracy"), tr("Clients")},
         tr("Each thin line is a client, and the thick line is the lowest accuracy. Unless the clients have "
            "their own test samples, "
            "the accuracy for each class is weighted by a client's labels.")},
        {"backdoor",
         "backdoor_accuracy",
         Unit::Fraction,
         {tr("Backdoor success rate (lower is safer)"), tr("Backdoor success rate"), tr("Backdoor")},
         metricHelp(Metric::BackdoorAccuracy)},
        {"epsilon", "epsilon", Unit::Epsilon, {tr("Privacy loss ε"), tr("ε")}, metricHelp(Metric::Epsilon)},
        {"learningRate",
         "learning_rate",
         Unit::Number,
         {tr("Learning rate"), tr("LR")},
         tr("The learning rate of each step.")},
        {"staleness",
         "mean_staleness",
         Unit::Number,
         {tr("Mean staleness"), tr("Staleness")},
         tr("The number of server updates between a worker's pull and its push.")},
        {"drift",
         "consensus_distance",
         Unit::Number,
         {tr("Drift between workers"), tr("Drift")},
         metricHelp(Metric::ConsensusDistance)},
        {"progress",
         "steps_completed",
         Unit::Count,
         {tr("Steps completed"), tr("Steps")},
         tr("The steps that all workers have completed.")},
        {"bandwidth",
         "busiest_link_bit_per_s",
         Unit::BitsPerSecond,
         {tr("Busiest link"), tr("Link")},
         tr("The mean rate over whole steps, in bit/s, in whichever direction is busier, of the link with "
            "the highest utilisation in the whole run. The dotted line is that link's bandwidth."),
         CurveQuantity::Capacity},
        {"traffic",
         "step_bytes",
         Unit::Bytes,
         {tr("Total traffic"), tr("Traffic")},
         tr("The bytes that all ranks together send in one step.")},
        {"stepTime",
         "step_seconds",
         Unit::Seconds,
         {tr("Step time"), tr("Step")},
         tr("The duration of each step. The dotted line is its prediction."),
         CurveQuantity::PredictedStepTime},
        {"efficiency",
         "efficiency",
         Unit::Fraction,
         {tr("Efficiency")},
         tr("The fraction of a step in which a worker computes, averaged over the workers.")},
        {"bubble", "bubble", Unit::Fraction, {tr("Bubble")}, metricHelp(Metric::Bubble)},
        {"", "predicted_step_seconds", Unit::Seconds},
        {"", "link_capacity_bit_per_s", Unit::BitsPerSecond},
    }};
    return rows.at(indexOf(quantity));
}

QStringList plotNames() {
    QStringList names;
    for (std::size_t i = 0; i < indexOf(CurveQuantity::PredictedStepTime); ++i)
        names << QLatin1String(infoOf(static_cast<CurveQuantity>(i)).name);
    return names;
}

std::optional<CurveQuantity> quantityNamed(const QString& name) {
    static const QStringList names = plotNames();
    const qsizetype index = names.indexOf(name);
    return index < 0 ? std::nullopt : std::optional(static_cast<CurveQuantity>(index));
}

std::optional<CurveQuantity> quantityWithColumn(std::string_view column) {
    for (std::size_t i = 0; i < kQuantities; ++i)
        if (const auto quantity = static_cast<CurveQuantity>(i); infoOf(quantity).column == column)
            return quantity;
    return std::nullopt;
}

CurveQuantity quantityOf(Metric metric) {
    if (const auto quantity = quantityWithColumn(infoOf(metric).column)) return *quantity;
    throw std::logic_error("this metric has no curve");
}

QString curveValueText(CurveQuantity quantity, double value) {
    const CurveUnit unit = infoOf(quantity).unit;
    if (unit == CurveUnit::Epsilon) return epsilonText(value);
    if (unit == CurveUnit::Fraction) return percentText(value);
    if (!std::isfinite(value)) return std::isnan(value) ? tr("NaN") : QStringLiteral("∞");
    switch (unit) {
        case CurveUnit::R2:
            return metricText(Metric::TestR2, value);
        case CurveUnit::Target:
            return metricText(Metric::TestRmse, value);
        case CurveUnit::Count:
            return wholeText(value);
        case CurveUnit::Seconds:
            return durationText(value);
        case CurveUnit::Bytes:
            return bytesText(value);
        case CurveUnit::BitsPerSecond:
            return gigabitsText(value / 1e9);
        case CurveUnit::Loss:
            return value >= 1000 || value < 1e-3 ? significantText(value) : lossText(value);
        default:
            return significantText(value);
    }
}

}  // namespace rondo::ui
