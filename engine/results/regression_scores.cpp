#include "engine/results/regression_scores.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace rondo {

RegressionScores regressionScores(std::span<const double> actual, std::span<const double> predicted) {
    const auto count = static_cast<double>(actual.size());
    const double mean = std::accumulate(actual.begin(), actual.end(), 0.0) / count;
    double errors = 0, deviations = 0;
    for (std::size_t i = 0; i < actual.size(); ++i) {
        errors += (predicted[i] - actual[i]) * (predicted[i] - actual[i]);
        deviations += (actual[i] - mean) * (actual[i] - mean);
    }
    const bool varies = std::ranges::adjacent_find(actual, std::not_equal_to()) != actual.end();
    return {std::sqrt(errors / count), varies ? 1 - errors / deviations : std::nan("")};
}

RegressionScores regressionScores(const Samples& samples, std::span<const float> outputs,
                                  const TargetSchema& target) {
    RegressionScores scores =
        regressionScores(std::vector<double>(samples.targets.begin(), samples.targets.end()),
                         std::vector<double>(outputs.begin(), outputs.end()));
    scores.rmse *= target.std;
    return scores;
}

ValuesPredicted plottedValues(const Dataset& data, std::span<const float> outputs) {
    constexpr std::size_t kMaxPoints = 500;
    ValuesPredicted event{.target = data.schema.label, .testSamples = data.test.size()};
    const std::size_t count = std::min(kMaxPoints, outputs.size());
    for (std::size_t point = 0; point < count; ++point) {
        const std::size_t sample = point * outputs.size() / count;
        event.actual.push_back(static_cast<float>(data.schema.target->valueOf(data.test.targets[sample])));
        event.predicted.push_back(static_cast<float>(data.schema.target->valueOf(outputs[sample])));
    }
    return event;
}

}  // namespace rondo
