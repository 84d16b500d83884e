#pragma once

#include <string>

#include "engine/results/metrics.h"

// Metrics and their values within sentences and tables.

namespace rondo {

struct MetricRange {
    double min = 0, max = 0;
};

/// The metric above a column of values: "Test accuracy", "Rounds to 90%".
std::string measureTitle(Metric metric, const RunSpec& spec);
/// The main score of a run with these settings. It may look at the data files, as inspectData() does.
Metric mainScoreOf(const RunSpec& spec);
/// A main score within a sentence: "88% accuracy", "an R² of 0.9".
std::string scoreText(Metric mainScore, double value);
/// "88% test accuracy", "a test R² of 0.9"
std::string testScoreText(Metric mainScore, double value);
/// A target in a title: "90%", "R² 0.9".
std::string targetTitle(Metric mainScore, double value);
/// A value as an answer quotes it: "88%", "6.8 ms".
std::string measureText(Metric metric, double value);
/// "85–88%", or a single value if both ends read the same.
std::string measureText(Metric metric, MetricRange range);
/// True for accuracies, the AUC and R², which reach 1 at best.
bool isScore(Metric metric);
/// False if the two values are about the same.
bool differsNotably(Metric metric, double a, double b);

}  // namespace rondo
