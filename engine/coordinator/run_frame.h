#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/algorithms/ports/algorithm.h"
#include "engine/algorithms/predict.h"
#include "engine/checkpoint/checkpoint_files.h"
#include "engine/coordinator/training_monitor.h"
#include "engine/coordinator/training_run.h"
#include "engine/data/batch_plan.h"
#include "engine/data/client_split.h"
#include "engine/report/lane_recorder.h"
#include "engine/report/measured.h"
#include "engine/report/step_meters.h"

namespace rondo {

/// The part of a run that doesn't depend on where its ranks are: prepares data and all that watches the
/// training, publishes the beginning, and ends with a report, even after an error. Derived classes run the
/// ranks: LocalRun in this process, CoordinatedRun in others.
///
/// Thread: that of execute().
class RunFrame {
  public:
    RunFrame(const RunSpec& spec, RunControl& control, EventSink& sink, const TrainingOptions& options);
    virtual ~RunFrame() = default;
    /// See runTraining.
    TrainingResult execute(const DataSource& source);

  protected:
    /// Trains to the end and fills the report. An exception ends the run as failed.
    virtual void train(std::int64_t plannedSteps) = 0;
    /// Whatever else is needed, after data, model and weights in files. May throw BadInput: nothing of the
    /// run has been published yet.
    virtual void prepareMore() {}
    /// Run time; 0 before training.
    virtual Nanoseconds now() const = 0;

    /// Makes algorithm, initial weights, monitor and bubble meter; where the run continues from a checkpoint,
    /// with what they had measured until then. To be called once, before any rank is made. `clock`: that of
    /// the run; outlives the training.
    void beginTraining(Runtime& clock);
    /// Answers questions about the model from now on, with the initial weights until there are others. Called
    /// by beginTraining; a run without it calls it itself.
    void showModel();
    /// Adds to the report what the ranks have measured: `last` is the last world, `finished` those before it.
    /// `samples`: trained in all steps of the report. Also after a failure.
    void measure(std::vector<WorldFigures> finished, FiguresOfRanks last, std::int64_t samples);
    /// Fills in the history, and rethrows the failure if there is one; else also the final figures and
    /// whether the run has reached its end or was stopped. While the last world's totals exist.
    void conclude(std::int64_t plannedSteps, const std::exception_ptr& failure);

    /// Real time of training, including the runs that this one continues.
    double wallSeconds() const;
    Stamp stamp() { return sequence_.stamp(now()); }
    void notice(Notice::Kind kind, std::string text);
    /// Ends publishStates when destroyed.
    struct StateListener {
        RunControl& control;
        ~StateListener() { control.listen({}); }
    };
    /// Publishes changes between running, paused and stopping.
    [[nodiscard]] StateListener publishStates();
    /// As `notice`, for threads that can't ask for the run time.
    void noticeFromOutside(Notice::Kind kind, std::string text);
    /// Prepares for checkpoints. `give` is called for each worker at the border of a save, before the worker
    /// passes it. False: such a run can't have any; requests are answered with the reason.
    bool beginSaving(std::function<void(Rank, const Save&)> give);
    /// Writes the last checkpoint, but not after a failure: the earlier ones are kept then.
    void endSaving(bool failed, FunctionRef<std::optional<Checkpoint>()> atEnd);

    /// Whether the weights that the run begins with are not drawn from the seed.
    bool fromFile() const {
        return resumed_ ? !resumed_->initialWeights.empty() : !spec_.weights.startFrom.empty();
    }

    const RunSpec& spec_;
    RunControl& control_;
    EventSink& sink_;
    const TrainingOptions options_;
    const std::uint32_t run_;
    const Checkpoint* const resumed_;  ///< null: a run from the beginning
    const int ranks_;                  // workers
    const int servers_;                // their ranks follow those of the workers
    const Step first_;                 ///< that the run begins or continues with
    EventSequence sequence_;
    std::shared_ptr<const Dataset> data_;
    ClientSplit split_;  ///< samples of clients
    ClientSplit own_;    ///< samples of workers, where each has its own
    std::optional<EpochOrders> orders_;
    Prediction prediction_;
    TrainingResult result_;
    // From beginTraining on.
    std::unique_ptr<Algorithm> algorithm_;
    std::vector<float> initialWeights_;  ///< of the whole model; empty when modelled
    std::optional<TrainingMonitor> monitor_;
    std::optional<BubbleMeter> bubbles_;
    std::optional<CheckpointFiles> files_;  ///< between beginSaving and endSaving

  private:
    void prepare(const DataSource& source);
    std::vector<std::string> readData(const DataSource& source, const LoadWatch& watch);
    void readAsItWas();
    std::string takeInitialWeights();
    void checkResume();
    void publishStart();
    void publishHistory();
    std::string withKilledWorkers(const std::string& why) const;
    void failed(std::string why);
    TrainingResult end();

    std::optional<std::chrono::steady_clock::time_point> began_;
    std::int64_t plannedSteps_ = 0;      // 0: until a condition is met
    const std::uint64_t droppedBefore_;  // by earlier runs with the same sink
};

}  // namespace rondo
