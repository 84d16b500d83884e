#include "engine/training/coordinator/entered_scores.h"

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

}  // namespace rondo
