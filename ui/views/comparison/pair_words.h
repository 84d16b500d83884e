#pragma once

#include <QStringList>

#include "ui/kit/line_chart.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

// What differs between two runs, which are called A and B.

/// "The ring is 2.6× faster per step than the parameter server." The question has the words for the runs.
QString speedHeadline(const KeptRun& a, const KeptRun& b, const ExampleQuestion& question, bool hideAttack);
/// The answer to the question, or else what the runs differ in most, longest wording first.
QStringList pairHeadlines(const KeptRun& a, const KeptRun& b, const ExampleQuestion& question,
                          bool hideAttack);
/// Test accuracy over time, with a series for each run. It has none unless both runs were evaluated.
ChartSpec pairAccuracyChart(const KeptRun& a, const KeptRun& b, const ExampleQuestion& question,
                            bool hideAttack);
/// The settings that differ, as a sentence, unless the headline already names them.
QString pairSettingsText(const RunSpec& a, const RunSpec& b, const QString& headline);
/// The results that differ, and the names of those that do not; the longest wording first.
QStringList pairResultWordings(const KeptRun& a, const KeptRun& b, const QString& weights);
/// Whether the trained weights are identical, or else how far each run moved them. Empty if that is unknown.
QString pairWeightsText(const RunStore& a, const RunStore& b);

}  // namespace rondo::ui
