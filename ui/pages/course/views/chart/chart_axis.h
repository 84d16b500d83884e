#pragma once

#include <QStringList>
#include <optional>
#include <vector>

#include "engine/base/quantity.h"
#include "engine/studies/answer.h"

namespace rondo::ui {

/// The range and the ticks of one axis of a lesson's chart.
struct ChartAxis {
    Quantity quantity = Quantity::Number;
    bool log = false;
    double low = 0, high = 1;  ///< high > low, and low > 0 if the axis is logarithmic
    bool known = false;        ///< set by fit() if it has a value; otherwise the axis has no ticks
    std::optional<Metric> metric = {};  ///< its values are written as in the Lab
    QStringList names = {};             ///< of the values 1, 2, 3…, if those stand for alternatives

    /// Covers the values that it can show. A linear axis includes 0.
    void fit(const std::vector<double>& values);
    /// Moves both ends out to round numbers.
    void roundEnds();
    bool canShow(double value) const;
    /// 0 at `low` and 1 at `high`, and never outside of that.
    double fractionOf(double value) const;
    std::vector<double> ticks(int maxTicks) const;
    QString tickText(double tick) const;
    QString valueText(double value) const;
    /// The band from `band->min` to its max, or else the value.
    QString valueText(double value, std::optional<MetricRange> band) const;
    /// `name`, with a remark if the axis is logarithmic.
    QString titled(const QString& name) const;
};

}  // namespace rondo::ui
