#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/quantity.h"
#include "engine/lessons/figure.h"
#include "engine/results/metrics.h"

namespace rondo {

/// A metric of a run, as a page quotes it.
struct PageMeasure {
    Metric metric = Metric::StepSeconds;
    std::string label;       ///< "Step time"
    std::string expression;  ///< with the run as the current one
    Quantity quantity = Quantity::Number;
    double value = 0;

    /// "Step time: {{step_seconds | time}}"
    std::string quoted() const;
};

Quantity quantityOfUnit(MetricUnit unit);

/// Empty if the current run has no finite value of this metric.
std::optional<PageMeasure> measureOf(Metric metric, const RunReports& reports);
/// All that the current run has and that are better if they are lower or higher, with the usual ones first.
std::vector<PageMeasure> measuresOf(const RunReports& reports);

/// A measure in the unit in which students estimate it.
struct EstimatedMeasure {
    std::string figure;  ///< an expression that names its run
    std::string unit;
    double value = 0;
    double high = 0;  ///< a round end of the range, which does not tell where the value lies
};
EstimatedMeasure estimateOf(const PageMeasure& measure, const std::string& run);

}  // namespace rondo
