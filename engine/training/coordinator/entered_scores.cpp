#include "engine/training/coordinator/entered_scores.h"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "engine/results/regression_scores.h"

namespace rondo {

void enterScores(const Scores& scores, const Dataset& data, HistoryEntry& entry) {
    if (data.schema.target) {
        const RegressionScores fit = regressionScores(data.test, scores.outputs, *data.schema.target);
        entry.testRmse = fit.rmse;
        entry.testR2 = fit.r2;
        return;
    }
    entry.testAccuracy = scores.accuracy;
    entry.auc = scores.auc;
    if (scores.predicted.empty()) return;
    if (const auto macro = macroAverage(scores.confusion.byClass())) entry.macroF1 = macro->f1;
}

namespace {

constexpr std::size_t kJackknifeParts = 20;

/// Neighbours in a series err together, so they form a part. A test file may be sorted, so its parts take
/// turns.
template <class Value>
std::vector<Value> withoutPart(const std::vector<Value>& values, std::size_t part, bool isSeries) {
    const std::size_t parts = std::min(kJackknifeParts, values.size());
    std::vector<Value> others;
    others.reserve(values.size());
    for (std::size_t i = 0; i < values.size(); ++i)
        if ((isSeries ? i * parts / values.size() : i % parts) != part) others.push_back(values[i]);
    return others;
}

}  // namespace

TestJackknife jackknifeOf(const Scores& scores, const Dataset& data) {
    const bool isSeries = data.schema.testSet == TestSet::Latest;
    const std::size_t count = std::max(scores.outputs.size(), scores.predicted.size());
    if ((!isSeries && data.schema.testSet != TestSet::Files) || count < 3) return {};
    TestJackknife found;
    for (std::size_t part = 0; part < std::min(kJackknifeParts, count); ++part) {
        const auto others = [&](const auto& values) { return withoutPart(values, part, isSeries); };
        if (data.schema.target) {
            const auto numbers = [&](const auto& values) {
                return std::vector<double>(std::from_range, others(values));
            };
            const RegressionScores fit =
                regressionScores(numbers(data.test.targets), numbers(scores.outputs));
            found.score.push_back(fit.r2);
            found.loss.push_back(fit.rmse * fit.rmse);
            continue;
        }
        const std::vector<std::uint8_t> labels = others(data.test.labels);
        ConfusionMatrix confusion(scores.confusion.classes());
        double right = 0;
        for (const auto& [label, predicted] : std::views::zip(labels, others(scores.predicted))) {
            if (std::max(label, predicted) < confusion.classes()) confusion.add(label, predicted);
            right += label == predicted ? 1 : 0;
        }
        const auto size = static_cast<double>(labels.size());
        found.score.push_back(right / size);
        found.loss.push_back(std::ranges::fold_left(others(scores.losses), 0.0, std::plus()) / size);
        found.macroF1.push_back(macroAverage(confusion.byClass()).value_or(ClassScores()).f1);
        if (scores.auc) found.auc.push_back(rocAuc(others(scores.margins), labels).value_or(0.5));
    }
    for (std::vector<double>* values : {&found.score, &found.loss, &found.macroF1, &found.auc})
        if (!std::ranges::all_of(*values, [](double value) { return std::isfinite(value); })) values->clear();
    return found;
}

}  // namespace rondo
