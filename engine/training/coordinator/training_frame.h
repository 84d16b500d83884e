#pragma once

#include <exception>
#include <optional>
#include <vector>

#include "engine/results/measured.h"
#include "engine/results/step_meters.h"
#include "engine/training/coordinator/run_frame.h"
#include "engine/training/coordinator/training_monitor.h"

namespace rondo {

/// What training adds to a run: evaluations and training metrics. LocalRun runs the ranks in this process,
/// CoordinatedRun in others.
class TrainingFrame : public RunFrame {
  public:
    using RunFrame::RunFrame;

  protected:
    /// Creates the members below and the initial weights; a resumed run continues the checkpoint's metrics.
    /// Call it once, before any rank exists. `clock` must outlive the training.
    void beginTraining(Runtime& clock);
    /// Adds the ranks' metrics to the report, even after a failure. `last` covers the last generation,
    /// `finished` the earlier ones, and `samples` all steps of the report.
    void measure(std::vector<WorldFigures> finished, WorldFigures last, std::int64_t samples);
    /// Adds the history to the report, then rethrows `failure` or sets the final metrics and status. The last
    /// generation's totals must still exist.
    void conclude(std::int64_t plannedSteps, const std::exception_ptr& failure);

    std::optional<TrainingMonitor> monitor_;
    std::optional<BubbleMeter> bubbles_;

  private:
    void withdrawVoidEpsilon();
    bool canScoreClients() const;
    void recordClientAccuracies();
    void scoreFinalModel();
    void compareWithBaselines();

    bool usedPrivateData_ = false;  ///< some clients trained on their machine's own data
};

}  // namespace rondo
