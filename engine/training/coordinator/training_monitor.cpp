#include "engine/training/coordinator/training_monitor.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/robustness/data_poisoning.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/model/learning_rates.h"
#include "engine/training/coordinator/entered_scores.h"
#include "engine/training/ranks/torch_worker.h"
#include "engine/training/tensors/evaluator.h"

namespace rondo {

std::optional<std::vector<float>> WeightsAssembler::add(std::int64_t step,
                                                        FunctionRef<void(std::span<float>)> put) {
    const std::lock_guard lock(mutex_);
    Open& open = open_[step];
    open.weights.resize(static_cast<std::size_t>(parameters_));
    put(open.weights);
    if (++open.added < ranks_) return std::nullopt;
    std::vector<float> whole = std::move(open.weights);
    open_.erase(step);
    return whole;
}

std::unique_ptr<StepTotals> makeTotals(const RunSpec& spec, const StepTotals::Before& before) {
    auto totals = std::make_unique<StepTotals>(
        static_cast<int>(spec.workers), evaluationPeriod(spec),
        traitsOf(spec).lockStep() ? StepTotals::Grouping::ByStep : StepTotals::Grouping::ByFurthest, before);
    if (spec.batchSplit == BatchSplit::Speed) totals->watchBatchSizes(meshOf(spec).data);
    return totals;
}

StepTotals::Before totalsBefore(const Checkpoint& checkpoint) {
    return {checkpoint.stepsDone, checkpoint.progress.samples, checkpoint.progress.payloadBytes};
}

namespace {
constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();

/// True if the workers' weights are projected after this step. A period of local steps is sampled at its
/// quarters, and just before and after its synchronisation.
bool showsDrift(std::int64_t stepsDone, std::int64_t period) {
    if (period == 1) return WeightProjector::isDue(stepsDone);
    const std::int64_t local = stepsDone % period;
    return local == period - 1 || local % ((period + 3) / 4) == 0;
}
}  // namespace

TrainingMonitor::TrainingMonitor(const RunSpec& spec, const Dataset& data, Runtime& runtime,
                                 RunControl& control, EventSink& sink, EventSequence& sequence,
                                 const ModelPlan& model)
    : spec_(spec),
      traits_(traitsOf(spec)),
      data_(data),
      runtime_(runtime),
      control_(control),
      sink_(sink),
      sequence_(sequence),
      model_(model),
      device_(DeviceReplica::on(trainingGpuOf(spec), model)),
      divergence_(spec, data.test.targets),
      privacy_(accountantOf(spec)) {}

void TrainingMonitor::beginWorld(int workers, StepTotals& totals, std::int64_t plannedSteps) {
    planSteps(plannedSteps);
    times_.emplace(spec_);
    consensusMeter_.emplace(workers);
    projector_.emplace(workers);
    wholeWeights_.emplace(workers, model_.parameters());
    totals_ = &totals;
}

void TrainingMonitor::planSteps(std::int64_t plannedSteps) {
    const std::int64_t before = std::exchange(plannedSteps_, plannedSteps);
    if (!annealsUntilEnd(spec_) || before == 0 || before == plannedSteps) return;
    sink_.publish(Notice{.stamp = stamp(),
                         .kind = Notice::Kind::Warning,
                         .text = "The run now ends at step " + std::to_string(plannedSteps) + " instead of " +
                                 std::to_string(before) +
                                 ", so the learning rate jumps to a cosine of the new length. Set "
                                 "optimizer.decay_steps to keep the schedule fixed."});
}

std::int64_t TrainingMonitor::stepsDone(Step step) const {
    // Without lock-step the rank with the most steps counts.
    return traits_.lockStep() ? step.value + 1 : totals_->stepsCompleted();
}

bool TrainingMonitor::watch(MonitoredWorker& worker, Step step) {
    const bool first = worker.rank().value == 0;
    const std::int64_t done = stepsDone(step);
    const Picoseconds now = runtime_.now();
    // Without lock-step each rank checks the clock: rank 0 may be paused or done.
    if (spec_.stop.seconds && (first || !traits_.lockStep()) &&
        secondsOf(now - worker.firstStepBegan()) >= *spec_.stop.seconds)
        end();
    if (first) {
        // Other ranks may not have reported the loss of this step yet, so the previous one is checked too.
        watchLoss(Step{static_cast<std::int32_t>(done - 2)});
        if (!cutsModel(spec_)) watchLoss(Step{static_cast<std::int32_t>(done - 1)});
        watchSpeed(now);
    }
    return times_->meetsAfter(done) || (first && times_->passesBy(done, evaluatedAt_));
}

void TrainingMonitor::afterStep(MonitoredWorker& worker, Step step) {
    const bool evaluates = watch(worker, step);
    const std::int64_t done = stepsDone(step);
    if (meansOverWorkers() &&
        (times_->meetsAfter(done) || (sink_.wantsSamples() && showsDrift(done, traits_.stepsPerRound))))
        project(worker.rank(), worker.ownWeights(), done);
    if (!evaluates) return;
    const auto evaluateOwn = [&] { evaluateWith(worker.model(), worker, done, {}); };
    if (!times_->meetsAfter(done))
        evaluateOwn();
    else if (meansOverWorkers() || putsTogether())
        meetAndEvaluate(worker, done);
    else
        runtime_.whileOthersWait(worker.rank(), evaluateOwn);
}

void TrainingMonitor::retime(const MonitoredWorker& worker, Step step, bool last) {
    if (!(putsTogether() ? last : worker.rank().value == 0)) return;
    const std::int64_t done = stepsDone(step);
    const auto entry = std::ranges::lower_bound(history_, done, {}, &HistoryEntry::step);
    if (entry != history_.end() && entry->step == done)
        entry->seconds = secondsOf(worker.lastStepEnded() - worker.firstStepBegan());
}

void TrainingMonitor::evaluate(std::span<MonitoredWorker* const> all, std::int64_t stepsDone) {
    if (!meansOverWorkers() && !putsTogether()) return evaluateWith(all[0]->model(), *all[0], stepsDone, {});
    for (MonitoredWorker* worker : all) {
        project(worker->rank(), worker->ownWeights(), stepsDone);
        if (gather(*worker, stepsDone)) evaluateGathered(*all[0], stepsDone);
    }
}

void TrainingMonitor::project(Rank worker, std::span<const float> weights, std::int64_t stepsDone) {
    if (!meansOverWorkers()) return;
    if (auto positions = projector_->add(stepsDone, worker, weights))
        sink_.publish(WeightsProjected{stamp(), static_cast<std::int32_t>(stepsDone), *std::move(positions)});
}

void TrainingMonitor::projectEqualWeights() {
    if (meansOverWorkers())
        sink_.publish(
            WeightsProjected{stamp(), 0, std::vector<float>(static_cast<std::size_t>(spec_.workers))});
}

bool TrainingMonitor::gather(MonitoredWorker& worker, std::int64_t stepsDone) {
    if (putsTogether()) {
        auto whole = wholeWeights_->add(stepsDone, [&](std::span<float> all) { worker.putPart(all); });
        if (whole) gathered_ = {*std::move(whole), std::nullopt};
        return whole.has_value();
    }
    auto consensus = consensusMeter_->add(stepsDone, worker.ownWeights());
    if (consensus) gathered_ = {std::move(consensus->mean), consensus->distance};
    return consensus.has_value();
}

void TrainingMonitor::evaluateGathered(MonitoredWorker& worker, std::int64_t stepsDone) {
    if (!evaluated_) evaluated_ = std::make_unique<Replica>(model_, static_cast<std::uint64_t>(spec_.seed));
    std::copy(gathered_.weights.begin(), gathered_.weights.end(), evaluated_->weights().begin());
    evaluateWith(evaluated_.get(), worker, stepsDone, gathered_.distance);
}

void TrainingMonitor::meetAndEvaluate(MonitoredWorker& worker, std::int64_t stepsDone) {
    const bool last = gather(worker, stepsDone);
    // In virtual time no rank is blocked; the last one evaluates.
    if (!runtime_.virtualTime())
        runtime_.whileOthersWait(worker.rank(), [&] { evaluateGathered(worker, stepsDone); });
    else if (last)
        evaluateGathered(worker, stepsDone);
}

void TrainingMonitor::finish(MonitoredWorker& worker, std::int64_t steps, std::optional<double> distance,
                             std::span<const float> whole) {
    watchLoss(Step{static_cast<std::int32_t>(steps - 1)});
    if (!history_.empty() && history_.back().step == steps) {
        // With stale gradients, other ranks may have changed the weights since. If the evaluation ended the
        // run, its result stays.
        if (traits_.synchrony == Synchrony::Synchronous || conditionMet_) return;
        history_.pop_back();
    }
    runtime_.withStoppedClock([&] {
        if (whole.empty()) return evaluateWith(worker.model(), worker, steps, distance);
        gathered_ = {{whole.begin(), whole.end()}, distance};
        evaluateGathered(worker, steps);
    });
}

void TrainingMonitor::goOn(std::vector<HistoryEntry> history) {
    history_ = std::move(history);
    evaluatedAt_ = history_.empty() ? 0 : history_.back().step;
    speedPublished_ = {};
}

void TrainingMonitor::composePrivacy(PrivacyHistory earlier) {
    earlierPrivacy_ = std::move(earlier);
    privacy_ = accountantOf(spec_, earlierPrivacy_);
}

std::vector<HistoryEntry> TrainingMonitor::takeHistory() {
    complete(history_);
    return std::move(history_);
}

void TrainingMonitor::complete(std::vector<HistoryEntry>& history) const {
    if (!traits_.lockStep()) return;
    // Loss and bytes of a step are complete once all ranks have ended it.
    for (HistoryEntry& entry : history)
        if (const auto step = totals_->completed(Step{static_cast<std::int32_t>(entry.step - 1)})) {
            entry.payloadBytes = step->payloadBytes;
            entry.trainLoss = step->samples > 0 ? std::optional(step->loss) : std::nullopt;
        }
}

RunProgress TrainingMonitor::progressAt(Step border, std::vector<HistoryEntry> history,
                                        std::int64_t bytesBefore, const BubbleMeter& bubbles) const {
    RunProgress progress;
    progress.history = std::move(history);
    complete(progress.history);
    const auto last = totals_->completed(Step{border.value - 1});
    progress.payloadBytes = last ? last->payloadBytes : bytesBefore;
    progress.samples = totals_->samplesTrained();
    const auto [fractions, steps] = bubbles.sum();
    progress.bubbleSum = fractions;
    progress.bubbleSteps = steps;
    progress.epsilonVoidBecause = epsilonVoidBecause_;
    return progress;
}

void TrainingMonitor::watchLoss(Step step) {
    const auto loss = totals_->lossOf(step);
    if (spec_.weights.modelled || step.value < 0 || !loss) return;
    warnOfDivergence(step.value + 1, divergence_.afterTraining(step.value + 1, *loss));
}

void TrainingMonitor::warnOfDivergence(std::int64_t stepsDone, std::optional<std::string> warning) {
    if (!warning) return;
    sink_.publish(Notice{stamp(), Notice::Kind::Divergence, static_cast<std::int32_t>(stepsDone - 1),
                         *std::move(warning)});
}

void TrainingMonitor::watchSpeed(Picoseconds now) {
    const auto wall = std::chrono::steady_clock::now();
    if (wall - speedPublished_ < std::chrono::milliseconds(250)) return;
    const bool measured = speedPublished_ != std::chrono::steady_clock::time_point{};
    const std::int64_t samples = totals_->samplesTrained();
    if (const double passed = secondsOf(now - speedFrom_); measured && passed > 0) {
        Throughput gauge;
        gauge.stamp = stamp();
        gauge.samplesPerSecond = static_cast<double>(samples - speedSamples_) / passed;
        sink_.publish(gauge);
        publishCoreWait(speedCoreWait_, passed);
    }
    speedCoreWait_ = coreWaits_.total().value_or(0);
    speedPublished_ = wall;
    speedFrom_ = now;
    speedSamples_ = samples;
}

std::optional<double> TrainingMonitor::publishCoreWait(double before, double seconds) {
    const std::optional<double> total = coreWaits_.total();
    if (!total || !(seconds > 0)) return std::nullopt;
    const double fraction = std::min(1.0, (*total - before) / seconds);
    sink_.publish(CoreWaited{stamp(), fraction});
    return fraction;
}

void TrainingMonitor::evaluateWith(const Replica* replica, MonitoredWorker& worker, std::int64_t stepsDone,
                                   std::optional<double> distance) {
    Scores scores{kUnknown, kUnknown};
    HistoryEntry entry;
    std::vector<std::uint8_t> predicted;
    const auto look = [&] {
        scores = scoresOf(*replica, data_.test);
        entry.backdoorAccuracy = tryBackdoor(*replica);
        if (sink_.wantsSamples())
            predicted = classifyPreview(*replica, previewedSamples(data_, traits_.hasClients()));
        if (!live_) return;
        const auto weights = replica->weights();
        live_->put(Rank{kNone}, {static_cast<std::int32_t>(stepsDone), {weights.begin(), weights.end()}});
    };
    if (replica) worker.evaluating(look);
    entry.step = stepsDone;
    entry.round = roundsAfter(stepsDone);
    entry.payloadBytes = totals_->payloadBytes();
    evaluatedAt_ = stepsDone;
    entry.seconds = secondsOf(worker.lastStepEnded() - worker.firstStepBegan());
    entry.trainLoss = totals_->lossOf(Step{static_cast<std::int32_t>(stepsDone - 1)});
    if (replica)
        enterScores(scores, data_, entry);
    else
        entry.testAccuracy = kUnknown;
    entry.testLoss = scores.loss;
    entry.consensusDistance = distance;
    if (privacy_)
        entry.epsilon = epsilonVoidBecause_.empty() ? privacy_->after(entry.round) : kUnboundedEpsilon;
    if (hasRateSchedule(spec_) && stepsDone > 0)
        entry.learningRate = LearningRates(spec_, plannedSteps_).at(stepsDone - 1);
    history_.push_back(entry);

    const Evaluated event = evaluationOf(entry, stamp(), data_.train.shape);
    sink_.publish(event);
    if (distance) {
        ConsensusMeasured measured;
        measured.stamp = stamp();
        measured.step = event.step;
        measured.distance = *distance;
        sink_.publish(measured);
    }
    tellTrust(entry);
    if (!predicted.empty())
        publishSamples(sink_, spec_, PreviewClassified{stamp(), event.step, std::move(predicted)});
    if (replica && data_.test.size() > 0)
        warnOfDivergence(stepsDone, divergence_.afterTest(stepsDone, scores.loss));
    if (auto boundary = replica ? decisionBoundary(*replica, data_.test) : std::nullopt) {
        boundary->stamp = stamp();
        boundary->step = event.step;
        sink_.publish(*std::move(boundary));
    }
    if (spec_.stop.accuracy && event.score() >= *spec_.stop.accuracy) end();
    if (replica) publish(predictions_.add(stepsDone, std::move(scores)));
}

void TrainingMonitor::publish(std::optional<Event> predictions) {
    if (!predictions) return;
    stampOf(*predictions) = stamp();
    if (std::holds_alternative<ValuesPredicted>(*predictions))
        publishSamples(sink_, spec_, *std::move(predictions));
    else
        sink_.publish(*std::move(predictions));
}

Scores TrainingMonitor::scoresOf(const Replica& replica, const Samples& samples) {
    return device_ ? device_->evaluate(replica, samples) : rondo::evaluate(replica, samples);
}

std::optional<double> TrainingMonitor::tryBackdoor(const Replica& replica) {
    const auto* backdoor = std::get_if<BackdoorAttack>(&spec_.attack);
    if (!backdoor) return std::nullopt;
    if (!marked_) marked_ = backdoorTestSet(*backdoor, data_.test);
    if (marked_->size() == 0) return std::nullopt;
    return scoresOf(replica, *marked_).accuracy;
}

void TrainingMonitor::tellTrust(const HistoryEntry& entry) {
    if (!entry.backdoorAccuracy && !entry.epsilon) return;
    TrustMeasured measured;
    measured.stamp = stamp();
    measured.step = static_cast<std::int32_t>(entry.step);
    measured.backdoorAccuracy = entry.backdoorAccuracy.value_or(kUnknown);
    measured.epsilon = entry.epsilon.value_or(kUnknown);
    sink_.publish(measured);
}

void TrainingMonitor::end() {
    conditionMet_ = true;
    control_.endAtNextBorder();
}

void LocalStepReporter::addLoss(Rank rank, Step step, double lossSum, std::int64_t samples) {
    totals_.addLoss(rank, step, lossSum, samples);
}

void LocalStepReporter::endStep(TorchWorker& worker, Step step, std::int64_t payloadBytes) {
    if (const auto waited = worker.takeCoreWait()) monitor_.addCoreWait(step, *waited);
    if (const auto completed = totals_.endStep(worker.rank(), step, payloadBytes)) worker.publish(*completed);
    monitor_.afterStep(worker, step);
}

void LocalStepReporter::skip(TorchWorker& worker, Step first, Step next) {
    for (const auto& completed : totals_.skip(worker.rank(), first, next)) worker.publish(completed);
}

void LocalStepReporter::leave(TorchWorker& worker, Step first) {
    for (const auto& completed : totals_.leave(worker.rank(), first)) worker.publish(completed);
}

}  // namespace rondo
