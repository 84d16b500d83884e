#pragma once

#include <QString>
#include <optional>

#include "engine/estimate/predict.h"
#include "engine/model/resolved_run.h"
#include "engine/results/metrics.h"

namespace rondo::ui {

/// A metric's value in its unit, and its label and help from the engine's table.
QString metricText(Metric metric, double value);
QString metricLabel(Metric metric);
QString metricHelp(Metric metric);

QString lossText(double loss);                     ///< "0.172"; in words when it is not finite
QString stepTitle(const RunSpec& spec, int step);  ///< "Step 12" or "Round 12"
QString compressionRatioText(double ratio);        ///< "2.0×", "500×"
QString epsilonText(double epsilon);               ///< what privacy has spent: "2.60"; "∞" without noise

/// "4, 3, 2, 1", of many stages "8, 7, 6 … 1".
QString byStageText(const std::vector<double>& values);
/// "Theory: (p − 1) / (m + p − 1) = 27.3%" with its symbols; empty for schedules without a published
/// formula.
QString bubbleTheoryText(const ResolvedRun& run);
/// "(p − 1) / (m + p − 1) = 27% for p = 4, m = 8"; empty if the schedule has no formula.
QString bubbleEquation(const ResolvedRun& run);
/// The value of that formula, such as (p − 1) / (m + p − 1).
std::optional<double> textbookBubble(const ResolvedRun& run);
/// The definition of the measured bubble and the formula, for a tooltip.
QString bubbleMeaning(const ResolvedRun& run);
/// "equal stages: 27%", for the textbook's bubble beside a run's.
QString equalStagesText(double bubble);

/// The formula for the bytes of a step, with its symbols explained; empty where nothing is exchanged.
QString formulaOf(const RunSpec& spec);

/// The predicted payload bytes for the steps that a run made; empty without a prediction.
std::optional<double> predictedPayload(const Prediction& prediction, qint64 steps);

}  // namespace rondo::ui
