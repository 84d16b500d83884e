#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>

#include "engine/events/event.h"
#include "engine/results/metrics.h"

namespace rondo {

/// The figures of a run once so many steps are done. NaN: not measured then, or not a number.
struct CurveRow {
    double seconds = 0;                 ///< since the run began
    std::optional<std::int64_t> epoch;  ///< counted from 1
    std::optional<std::int64_t> samples, payloadBytes;
    double trainLoss = std::numeric_limits<double>::quiet_NaN();
    double testLoss = std::numeric_limits<double>::quiet_NaN();
    double score = std::numeric_limits<double>::quiet_NaN();  ///< see Curve::mainScore()
    std::optional<double> testRmse, macroF1, auc;
    std::optional<double> learningRate;  ///< at evaluations, if the rate has a schedule
};

/// The curve of a run by number of steps, from its StepCompleted and Evaluated, which may come in any order,
/// and its report. If a run goes back to a checkpoint, the later figures of a step count. Memory: about 120
/// bytes a step.
class Curve {
  public:
    void take(const Event& event);
    const std::map<std::int32_t, CurveRow>& rows() const { return rows_; }
    Metric mainScore() const { return mainScore_; }

  private:
    std::map<std::int32_t, CurveRow> rows_;
    Metric mainScore_ = Metric::TestAccuracy;
    RunOrigin origin_ = RunOrigin::BuiltIn;
};

}  // namespace rondo
