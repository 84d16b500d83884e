#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "engine/algorithms/privacy/privacy_accountant.h"
#include "engine/algorithms/updates/privacy_history.h"
#include "engine/base/functions.h"
#include "engine/comm/control/run_control.h"
#include "engine/comm/lane_recorder.h"
#include "engine/comm/runtime.h"
#include "engine/data/dataset.h"
#include "engine/events/event_sink.h"
#include "engine/results/report.h"
#include "engine/results/step_meters.h"
#include "engine/results/step_totals.h"
#include "engine/results/weight_projector.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "engine/training/coordinator/divergence.h"
#include "engine/training/coordinator/prediction_log.h"
#include "engine/training/gpu/device_replica.h"
#include "engine/training/live/live_model.h"
#include "engine/training/ranks/step_reporter.h"

namespace rondo {

/// Assembles the weights of the whole model after a step from the parts that ranks hold. Thread: any. Memory:
/// a model for each step with parts missing.
class WeightsAssembler {
  public:
    WeightsAssembler(int ranks, std::int64_t parameters) : ranks_(ranks), parameters_(parameters) {}
    /// `put` copies a rank's part into the whole. Returns the whole with the last part.
    std::optional<std::vector<float>> add(std::int64_t step, FunctionRef<void(std::span<float>)> put);

  private:
    struct Open {
        std::vector<float> weights;
        int added = 0;
    };
    const int ranks_;
    const std::int64_t parameters_;
    std::mutex mutex_;
    std::map<std::int64_t, Open> open_;
};

/// The totals of a world with these settings.
std::unique_ptr<StepTotals> makeTotals(const RunSpec& spec, const StepTotals::Before& before);
/// What the totals of a world that continues from the checkpoint begin with.
StepTotals::Before totalsBefore(const Checkpoint& checkpoint);

/// Evaluates the run regularly, ends it when a condition is met, publishes divergence and speed, and keeps
/// the history.
///
/// Thread: its state belongs to rank 0's compute lane, and to the run's own thread once all ranks have
/// returned.
class TrainingMonitor {
  public:
    TrainingMonitor(const RunSpec& spec, const Dataset& data, Runtime& runtime, RunControl& control,
                    EventSink& sink, EventSequence& sequence, const ModelPlan& model);

    /// To be called before the first step of each world. The totals must outlive the world.
    void beginWorld(int workers, StepTotals& totals, std::int64_t plannedSteps);
    /// Warns if a cosine that ends with the run now ends at another step than the last call said.
    void planSteps(std::int64_t plannedSteps);

    /// Puts the weights of each evaluation there. Null: nowhere.
    void copyTo(LiveModel* live) { live_ = live; }

    /// Replaces the history, for a run that continues from a checkpoint. Before the first step of a world.
    void goOn(std::vector<HistoryEntry> history);

    /// Continues the count of a checkpoint, whose period of local steps may have been another.
    void continueRounds(std::int64_t steps, std::int64_t rounds) {
        extraRounds_ += rounds - roundsAfter(steps);
    }
    /// The number of synchronisations up to this step.
    std::int64_t roundsAfter(std::int64_t steps) const {
        return steps * traits_.roundsPerStep / traits_.stepsPerRound + extraRounds_;
    }

    /// Composes the ε of the history with the rounds before a checkpoint. Before the first step.
    void composePrivacy(PrivacyHistory earlier);
    /// Makes ε infinite in all later evaluations and checkpoints, unless `reason` is empty.
    void voidEpsilon(std::string reason) { epsilonVoidBecause_ = std::move(reason); }
    const PrivacyHistory& earlierPrivacy() const { return earlierPrivacy_; }
    /// The most clients among which a machine has split its own data; at least 1.
    std::int64_t machineClients() const { return machineClients_; }
    void noteMachineClients(std::int64_t clients) { machineClients_ = std::max(machineClients_, clients); }

    /// For each rank after each step. Blocks ranks in lock-step while rank 0 evaluates. Others continue; on
    /// threads rank 0's evaluation then takes training time.
    void afterStep(MonitoredWorker& worker, Step step);
    /// Replaces afterStep for a step that a resumed pipeline replays. An evaluation keeps its scores but gets
    /// the new time, since the saved run may have drained the pipeline. `last`: all other ranks have ended
    /// the step.
    void retime(const MonitoredWorker& worker, Step step, bool last);
    /// Adds what TorchWorker::takeCoreWait() has measured. Thread: any rank's.
    void addCoreWait(Step step, double seconds) { coreWaits_.add(step.value, seconds); }
    /// The fraction of the steps' `seconds` that was lost to the CPU, which it also publishes. Empty if no
    /// worker has measured it.
    std::optional<double> finishCoreWait(double seconds) { return publishCoreWait(0, seconds); }
    /// The first half of afterStep: checks clock, loss and speed. Returns whether to evaluate the run now.
    bool watch(MonitoredWorker& worker, Step step);
    /// `all`: all workers, if their weights are averaged or are parts of the model; else only the first is
    /// used.
    void evaluate(std::span<MonitoredWorker* const> all, std::int64_t stepsDone);
    /// Adds the last entry of the history, unless these weights are evaluated already. The final weights are
    /// those of `worker`, or `whole` if not empty. `distance`: of the workers' weights from their mean, where
    /// each has its own.
    void finish(MonitoredWorker& worker, std::int64_t steps, std::optional<double> distance,
                std::span<const float> whole);

    /// Adds a worker's own weights, and publishes WeightsProjected with the last worker's. Does nothing
    /// unless meansOverWorkers(). Thread: any rank's.
    void project(Rank worker, std::span<const float> weights, std::int64_t stepsDone);
    /// The same for the start of a new run, where all workers have the same weights.
    void projectEqualWeights();
    /// The latest world's parts of the global batch; empty if the split is equal.
    std::vector<std::int64_t> batchSizes() const {
        return totals_ ? totals_->batchSizes() : std::vector<std::int64_t>();
    }
    /// Steps done at the last evaluation.
    std::int64_t evaluatedAt() const { return evaluatedAt_; }

    /// Whether each worker has its own weights, and the model is their mean.
    bool meansOverWorkers() const { return !traits_.replicasAgree && !spec_.weights.modelled; }

    /// True if the model is assembled from the workers' parts or shards.
    bool putsTogether() const {
        return (traits_.shardsModel() || traits_.sharding) && !spec_.weights.modelled;
    }

    PredictionLog& predictions() { return predictions_; }
    /// Does nothing without an event.
    void publish(std::optional<Event> predictions);

    std::vector<HistoryEntry> takeHistory();
    /// Reports of some ranks may be missing in the last entries. Thread: rank 0's.
    const std::vector<HistoryEntry>& history() const { return history_; }
    /// What a checkpoint at that border keeps of the run, but for its worlds and times. `history`: as it was
    /// at the border. `bytesBefore`: payload sent until then, for a border at which this world begins. All
    /// workers have ended the step before it.
    RunProgress progressAt(Step border, std::vector<HistoryEntry> history, std::int64_t bytesBefore,
                           const BubbleMeter& bubbles) const;
    bool conditionMet() const { return conditionMet_; }

  private:
    Stamp stamp() { return sequence_.stamp(nanosecondsOf(runtime_.now())); }
    /// Adds what ranks have reported since to the entries.
    void complete(std::vector<HistoryEntry>& history) const;
    void watchLoss(Step step);
    void warnOfDivergence(std::int64_t stepsDone, std::optional<std::string> warning);
    void watchSpeed(Picoseconds now);
    /// For the `seconds` since the total was `before`.
    std::optional<double> publishCoreWait(double before, double seconds);
    void meetAndEvaluate(MonitoredWorker& worker, std::int64_t stepsDone);
    std::int64_t stepsDone(Step step) const;
    /// Adds a worker's weights; true for the last one.
    bool gather(MonitoredWorker& worker, std::int64_t stepsDone);
    void evaluateGathered(MonitoredWorker& worker, std::int64_t stepsDone);
    void evaluateWith(const Replica* replica, MonitoredWorker& worker, std::int64_t stepsDone,
                      std::optional<double> distance);
    /// On the run's GPU if this program has one.
    Scores scoresOf(const Replica& replica, const Samples& samples);
    /// How often the back door works, if the run has one.
    std::optional<double> tryBackdoor(const Replica& replica);
    /// Publishes what is known of back door and privacy.
    void tellTrust(const HistoryEntry& entry);
    void end();

    const RunSpec& spec_;
    const AlgorithmTraits traits_;
    const Dataset& data_;
    Runtime& runtime_;
    RunControl& control_;
    EventSink& sink_;
    EventSequence& sequence_;
    StepTotals* totals_ = nullptr;
    std::int64_t plannedSteps_ = 0;
    std::optional<EvaluationSchedule> times_;
    std::vector<HistoryEntry> history_;
    PredictionLog predictions_{data_};
    const ModelPlan& model_;
    LiveModel* live_ = nullptr;
    // Where no worker has the weights of the run: the mean of all, or the parts put together.
    std::optional<ConsensusMeter> consensusMeter_;
    std::optional<WeightProjector> projector_;
    std::optional<WeightsAssembler> wholeWeights_;
    struct Gathered {
        std::vector<float> weights;
        std::optional<double> distance;
    } gathered_;
    std::unique_ptr<Replica> evaluated_;      ///< the model that gets the gathered weights
    std::unique_ptr<DeviceReplica> device_;   ///< null on the CPU
    std::int64_t evaluatedAt_ = 0;            ///< steps done
    std::atomic<bool> conditionMet_ = false;  ///< set by any rank's lane
    std::int64_t extraRounds_ = 0;
    DivergenceWatch divergence_;
    std::optional<Samples> marked_;  ///< test pictures with the back door's mark, once it is tried
    PrivacyHistory earlierPrivacy_;
    std::int64_t machineClients_ = 1;
    std::string epsilonVoidBecause_;
    std::optional<RdpAccountant> privacy_;  ///< of clients, if noise protects it

    // For the speed since it was published last.
    std::chrono::steady_clock::time_point speedPublished_{};
    Picoseconds speedFrom_{0};
    std::int64_t speedSamples_ = 0;
    double speedCoreWait_ = 0;
    CoreWaitMeter coreWaits_;
};

/// Records the steps of a run with all ranks in this process.
class LocalStepReporter final : public StepReporter {
  public:
    LocalStepReporter(StepTotals& totals, TrainingMonitor& monitor) : totals_(totals), monitor_(monitor) {}
    void addLoss(Rank rank, Step step, double lossSum, std::int64_t samples) override;
    void endStep(TorchWorker& worker, Step step, std::int64_t payloadBytes) override;
    void skip(TorchWorker& worker, Step first, Step next) override;
    void leave(TorchWorker& worker, Step first) override;

  private:
    StepTotals& totals_;
    TrainingMonitor& monitor_;
};

}  // namespace rondo
