#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace rondo {

struct DataSchema;
struct HistoryEntry;
struct Report;

/// How good a stored model is. Model files keep the best score that any model under their name has had.
struct TestScore {
    double main = 0;  ///< the test accuracy, or the test R² in regression
    /// Set if one of two classes is rare, because even a useless model then has a high accuracy.
    std::optional<double> auc = {};
};

/// The metadata entry of weights and checkpoints that holds toText() of their best score.
inline constexpr const char* kBestScoreEntry = "rondo_best_score";

/// Empty if nothing was measured, as for a shape-only model or without a test set.
std::optional<TestScore> testScoreOf(const HistoryEntry& evaluation, const DataSchema& data);
/// The score of the model that the run has ended with.
std::optional<TestScore> testScoreOf(const Report& report);

/// The higher value of each metric.
TestScore bestOf(const TestScore& first, const TestScore& second);

/// "0.9512", or "0.9512,0.8123" with an AUC.
std::string toText(const TestScore& score);
/// Reads what toText() wrote. Any other text gives no score.
std::optional<TestScore> testScoreFrom(std::string_view text);

}  // namespace rondo
