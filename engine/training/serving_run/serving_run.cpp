#include "engine/training/serving_run/serving_run.h"

#include <algorithm>
#include <numeric>
#include <stdexcept>

#include "engine/comm/control/recovery.h"
#include "engine/serving/arrivals.h"
#include "engine/serving/dispatcher.h"
#include "engine/serving/virtual_replicas.h"
#include "engine/training/coordinator/run_frame.h"
#include "engine/training/ranks/shared_run.h"
#include "engine/training/serving_ranks/served_model.h"
#include "engine/training/serving_ranks/thread_replicas.h"
#include "engine/training/tensors/batch.h"

namespace rondo {

namespace {

/// Stamps the events of the workers and the dispatcher with the run and a sequence number.
class SequencingSink final : public EventSink {
  public:
    /// `runSequence` numbers the events without a rank.
    SequencingSink(EventSink& sink, EventSequence& runSequence, int ranks)
        : sink_(sink), runSequence_(runSequence), rankSequences_(static_cast<std::size_t>(ranks)) {
        for (std::size_t rank = 0; rank < rankSequences_.size(); ++rank) {
            rankSequences_[rank].run = runSequence.run;
            rankSequences_[rank].rank = Rank{static_cast<std::int32_t>(rank)};
        }
    }
    using EventSink::publish;
    bool wantsSamples() const override { return sink_.wantsSamples(); }
    std::uint64_t dropped() const override { return sink_.dropped(); }
    void publish(std::span<Event> batch) override {
        for (Event& event : batch) {
            Stamp& stamp = stampOf(event);
            const bool hasRank = stamp.rank.value >= 0 && stamp.rank.index() < rankSequences_.size();
            stamp = (hasRank ? rankSequences_[stamp.rank.index()] : runSequence_).stamp(stamp.at);
        }
        sink_.publish(batch);
    }

  private:
    EventSink& sink_;
    EventSequence& runSequence_;
    std::vector<EventSequence> rankSequences_;
};

class ServingRun final : public RunFrame {
  public:
    ServingRun(const RunSpec& spec, RunControl& control, EventSink& sink, const TrainingOptions& options,
               const ReplicasFactory& makeRemote)
        : RunFrame(spec, control, sink, options),
          makeRemote_(makeRemote),
          sequenced_(sink, sequence_, ranks_ + servers_),
          faults_(spec.faults) {}

  private:
    Nanoseconds now() const override { return replicas_ ? nanosecondsOf(replicas_->now()) : endedAt_; }
    void prepareMore() override;
    void runToEnd(std::int64_t plannedSteps) override;

    void noticeUntrainedModel();
    std::unique_ptr<Replicas> makeReplicas(const ServingInputs& inputs) const;
    std::vector<float> testAccuracyPerSample() const;
    void report(const ServingOutcome& outcome);

    const ReplicasFactory& makeRemote_;
    SequencingSink sequenced_;
    FaultPlan faults_;
    std::vector<Picoseconds> arrivals_;
    std::unique_ptr<Replicas> replicas_;
    Nanoseconds endedAt_{0};  ///< when the replicas were shut down
};

void ServingRun::prepareMore() {
    arrivals_ = arrivalTimes(spec_.requests, static_cast<std::uint64_t>(spec_.seed));
    if (initialWeights_.empty() && !spec_.weights.modelled)
        initialWeights_ = firstWeights(spec_, result_.model);
}

void ServingRun::noticeUntrainedModel() {
    if (spec_.weights.modelled)
        notice(Notice::Kind::Information,
               "The model is shape-only, so it makes no predictions. Only time and traffic are measured.");
    else if (!fromFile())
        notice(Notice::Kind::Information,
               "The model is untrained, so its predictions are random guesses. Set model.start_from to a "
               "trained model's file.");
}

/// ReplicaEvent::accuracy for every test sample that is requested.
std::vector<float> ServingRun::testAccuracyPerSample() const {
    std::vector<float> accuracy;
    if (initialWeights_.empty()) return accuracy;
    const ServedModel model = servedModelOf(result_.model, initialWeights_);
    const std::int64_t samples = std::min(data_->test.size(), std::ssize(arrivals_));
    constexpr std::int64_t kEvaluationBatch = 500;
    for (std::int64_t begin = 0; begin < samples; begin += kEvaluationBatch) {
        if (control_.stopToken().stop_requested()) throw DataCancelled();
        std::vector<std::int64_t> indices(
            static_cast<std::size_t>(std::min(kEvaluationBatch, samples - begin)));
        std::iota(indices.begin(), indices.end(), begin);
        const torch::Tensor outputs = model.forward(batchOf(data_->test, indices).inputs);
        const std::vector<float> batch = accuracyPerSample(data_->test, indices, predictedClasses(outputs));
        accuracy.insert(accuracy.end(), batch.begin(), batch.end());
    }
    return accuracy;
}

std::unique_ptr<Replicas> ServingRun::makeReplicas(const ServingInputs& inputs) const {
    if (makeRemote_) return makeRemote_(inputs);
    if (spec_.runOn == RunOn::Virtual) return makeVirtualReplicas(inputs, testAccuracyPerSample());
    if (spec_.runOn == RunOn::Threads) return makeThreadReplicas(inputs);
    throw std::logic_error("replicas in other processes need a pool of workers");
}

void ServingRun::runToEnd(std::int64_t) {
    showModel();
    noticeUntrainedModel();
    const ServingInputs inputs{.spec = spec_,
                               .data = *data_,
                               .model = result_.model,
                               .weights = initialWeights_,
                               .control = control_,
                               .sink = sequenced_,
                               .faults = faults_};
    const ScopeExit cleanUp([this] {
        control_.listenToFaults({});
        endSaving(true, [] { return std::nullopt; });
        endedAt_ = now();
        replicas_.reset();  // they use `inputs`
    });
    control_.listenToFaults([this](const FaultSpec& fault) { faults_.add(fault); });
    beginSaving({});
    replicas_ = makeReplicas(inputs);
    const ScopeExit states = publishStates();
    report(dispatch(inputs, faults_, std::move(arrivals_), *replicas_));
}

void ServingRun::report(const ServingOutcome& outcome) {
    Report& report = result_.report;
    report.status = outcome.state;
    report.error = outcome.problem;
    report.steps = outcome.batches;
    report.seconds = secondsOf(outcome.ended);
    report.samplesPerSecond = outcome.figures.answersPerSecond.value_or(0);
    if (!report.data.target) report.testAccuracy = outcome.right;
    report.serving = outcome.figures;
    FiguresOfRanks ranks;
    for (ServingRankFigures& rank : replicas_->figures()) {
        RankFigures& figures = ranks.emplace_back().emplace();
        figures.phaseSeconds = rank.phaseSeconds;
        figures.transferSeconds = rank.transferSeconds;
        figures.sentTo = std::move(rank.sentTo);
    }
    measureInto(report, ranks, ranks_);
    for (const FaultHappened& fault : outcome.faults) recordFault(report.faults, fault);
    if (initialWeights_.empty()) return;
    measureWeights(report, initialWeights_, initialWeights_);
    result_.weights = initialWeights_;
}

}  // namespace

TrainingResult runServing(const RunSpec& spec, RunControl& control, EventSink& sink,
                          const TrainingOptions& options, const ReplicasFactory& makeRemote) {
    return ServingRun(spec, control, sink, options, makeRemote).execute(options.source);
}

}  // namespace rondo
