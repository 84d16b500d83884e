#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/scope_exit.h"
#include "engine/comm/lane_recorder.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/data/batches/client_split.h"
#include "engine/estimate/predict.h"
#include "engine/results/notice_log.h"
#include "engine/results/worker_numbers.h"
#include "engine/training/checkpoint/checkpoint_files.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo {

/// What training and serving runs have in common: prepares the data and the model plan, publishes the start,
/// and ends with a report, even after an error. Derived classes run the ranks.
///
/// Thread: the one that calls execute().
class RunFrame {
  public:
    RunFrame(const RunSpec& spec, RunControl& control, EventSink& sink, const TrainingOptions& options);
    virtual ~RunFrame() = default;
    /// See runTraining.
    TrainingResult execute(const DataSource& source);

  protected:
    /// Runs the ranks and fills the report. An exception ends the run as failed.
    virtual void runToEnd(std::int64_t plannedSteps) = 0;
    /// Whatever else is needed, after data, model and weights in files. May throw BadInput: nothing of the
    /// run has been published yet.
    virtual void prepareMore() {}
    /// Run time; 0 before training.
    virtual Nanoseconds now() const = 0;

    /// Makes the model available to live inference, starting with the initial weights.
    void showModel();

    /// Real time of training, including the runs that this one continues.
    double wallSeconds() const;
    Stamp stamp() { return sequence_.stamp(now()); }
    void notice(Notice::Kind kind, std::string text);
    /// Publishes changes between running, paused and stopping, until the result is destroyed.
    ScopeExit publishStates();
    /// As `notice`, for threads that can't ask for the run time.
    void noticeFromOutside(Notice::Kind kind, std::string text);
    /// Says what changes because a resumed run does not replay the timing before its checkpoint.
    void warnOfRestart();
    /// True if a resumed run had met a stop condition before its checkpoint.
    bool hasNothingToTrain() const { return !metCondition_.empty(); }
    /// Why ε does not hold for this run, as far as that is known at its start; empty if it does.
    const std::string& epsilonVoidBecause() const { return epsilonVoidBecause_; }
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
    const AlgorithmTraits traits_;
    RunControl& control_;
    NoticeLog sink_;
    const TrainingOptions options_;
    const std::uint32_t run_;
    /// Null for a run from the beginning. LocalRun points it at the checkpoint's `moment` to replay that.
    const Checkpoint* resumed_;
    const int ranks_;    // workers
    const int servers_;  // their ranks follow those of the workers
    const WorkerNumbers numbers_;
    const Step first_;  ///< that the run begins or continues with
    EventSequence sequence_;
    std::shared_ptr<const Dataset> data_;
    ClientSplit split_;  ///< samples of clients
    ClientSplit own_;    ///< samples of workers, where each has its own
    std::optional<EpochOrders> orders_;
    Prediction prediction_;
    std::optional<Bottleneck> periodBottleneck_;  ///< if only a part of the run can be diagnosed
    std::optional<double> classStepRatio_;
    TrainingResult result_;
    std::vector<float> initialWeights_;     ///< of the whole model; empty when modelled
    std::optional<CheckpointFiles> files_;  ///< between beginSaving and endSaving

  private:
    void prepare(const DataSource& source);
    std::vector<std::string> readData(const DataSource& source, const LoadWatch& watch);
    void readAsItWas();
    std::string takeInitialWeights();
    void prepareDevice();
    void publishDeviceNotices();
    void checkResume();
    void checkPrivacyGuarantee();
    void publishPrivacyNotices();
    std::string conditionMetByCheckpoint() const;
    void noticeAboutData(Notice::Kind kind, const std::string& text, std::string forOthers = {});
    void publishStart();
    void publishPast();
    void publishHistory();
    void publishResumeNotices();
    std::string withKilledWorkers(const std::string& why) const;
    void failed(std::string why);
    TrainingResult end();

    std::optional<std::chrono::steady_clock::time_point> began_;
    std::int64_t plannedSteps_ = 0;      // 0: until a condition is met
    const std::uint64_t droppedBefore_;  // by earlier runs with the same sink
    const std::shared_ptr<const Checkpoint>
        asSaved_;  ///< the resumed checkpoint, with any state that these settings drop
    std::shared_ptr<CheckpointGuard> guard_;  ///< from beginSaving on
    std::string epsilonVoidBecause_;
    std::string metCondition_;  ///< a clause about the stop condition that it has met, if any
};

}  // namespace rondo
