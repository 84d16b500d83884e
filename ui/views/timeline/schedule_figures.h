#pragma once

#include <QString>
#include <QStringList>
#include <cstdint>
#include <optional>
#include <vector>

#include "engine/spec/algorithm_spec.h"

namespace rondo::ui {

struct PredictedStep;

/// "GPipe" or "ZB-V", as the form calls it.
QString scheduleName(ScheduleChoice choice);

/// What tells pipeline schedules apart, from the Lab's prediction.
struct ScheduleFigures {
    double stepSeconds = 0, bubble = 0;
    std::vector<std::int64_t> activationBytes;  ///< the peak of each rank

    /// Empty unless the step is that of a pipeline, and could be predicted.
    static std::optional<ScheduleFigures> of(const PredictedStep& step);
    std::int64_t peakBytes() const;
    /// Differences below a thousandth of the step do not count.
    bool isSlowerThan(const ScheduleFigures& other) const;
};

/// How an edit changes a rank's activations and the step, from the longest wording to the shortest. Each
/// follows a phrase such as "With forward 5 here, ".
QStringList changeWordings(const ScheduleFigures& before, const ScheduleFigures& after, int rank, int stage);

}  // namespace rondo::ui
