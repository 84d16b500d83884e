#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/results/report.h"

namespace rondo {

/// How many test samples of each label were predicted as each class.
class ConfusionMatrix {
  public:
    static constexpr int kMaxClasses = 256;

    explicit ConfusionMatrix(int classes = 0);
    /// `cells` has a row for each label. The matrix has no classes if they do not form a square.
    ConfusionMatrix(int classes, std::vector<std::int32_t> cells);
    /// The matrix has no classes if the event's lists do not describe one.
    explicit ConfusionMatrix(const PredictionsCounted& event);

    int classes() const { return classes_; }
    std::int64_t at(int label, int predicted) const { return cells_[placeOf(label, predicted)]; }
    void add(int label, int predicted) { ++cells_[placeOf(label, predicted)]; }
    std::vector<ClassCounts> byClass() const;
    /// An event without stamp, step and clients.
    PredictionsCounted toEvent() const;

  private:
    std::size_t placeOf(int label, int predicted) const {
        return static_cast<std::size_t>(label) * static_cast<std::size_t>(classes_) +
               static_cast<std::size_t>(predicted);
    }

    int classes_ = 0;
    std::vector<std::int32_t> cells_;
};

/// As in scikit-learn, a score whose denominator is zero is 0.
struct ClassScores {
    double precision = 0, recall = 0, f1 = 0;
};
/// Empty for a class that no test sample has and that is never predicted.
std::optional<ClassScores> scoresOf(const ClassCounts& counts);
/// The unweighted mean over the classes that have scores.
std::optional<ClassScores> macroAverage(std::span<const ClassCounts> classes);
/// The fraction of the test samples that the most frequent class has; 0 if there are none.
double majorityFraction(std::span<const ClassCounts> classes);
/// The class with the lowest F1, among those that have test samples.
std::optional<std::size_t> weakestClass(std::span<const ClassCounts> classes);

/// The probability that a sample with the label 1 has a higher score than one with the label 0; a tie counts
/// half. Empty if either label is absent, or if a score is NaN.
std::optional<double> rocAuc(std::span<const float> scores, std::span<const std::uint8_t> labels);

}  // namespace rondo
