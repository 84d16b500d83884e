#include "engine/training/ranks/torch_worker.h"

#include <limits>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/planned_steps.h"
#include "engine/base/platform/cores.h"
#include "engine/base/pulse.h"
#include "engine/comm/virtual_time/fiber.h"
#include "engine/results/time_split.h"
#include "engine/training/ranks/interrupted_state.h"
#include "engine/training/ranks/tensor_floats.h"
#include "engine/training/ranks/torch_clients.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

OptimizerSpec updateRule(const RunSpec& spec) {
    OptimizerSpec rule = spec.optimizer;
    if (methodOf(spec.compression).keepsMomentum)
        if (auto* sgd = std::get_if<SgdOptimizer>(&rule)) sgd->momentum = 0;
    return rule;
}

void computeTensors(Runtime& runtime, double flops, FunctionRef<void()> work, FunctionRef<void()> meanwhile) {
    const auto onAnyThread = [work] {
        useOneTorchThread();
        const NoSwitchSection section;
        work();
    };
    runtime.compute(flops, onAnyThread, meanwhile);
}

double flopsOfUpdate(std::int64_t parameters) {
    constexpr double kFlopsPerParameter = 20;
    return kFlopsPerParameter * static_cast<double>(parameters);
}

namespace {

std::unique_ptr<Replica> replicaFor(const SharedRun& shared) {
    if (shared.spec.weights.modelled || shared.parts || traitsOf(shared.spec).sharding) return nullptr;
    if (!shared.initial.empty()) return std::make_unique<Replica>(shared.model, shared.initial);
    return std::make_unique<Replica>(shared.model, static_cast<std::uint64_t>(shared.spec.seed));
}

/// Gossip averages weights that the step has already updated.
bool updatesBeforeExchange(const RunSpec& spec) {
    return traitsOf(spec).layout == RankLayout::Neighbours;
}

BatchPlan batchPlanFor(const SharedRun& shared, Rank rank) {
    const RunSpec& spec = shared.spec;
    const int replicas = meshOf(spec).data;
    if (spec.batchSplit == BatchSplit::Speed)
        return {shared.orders, spec.batch * replicas, 1, spec.split, shared.startOf(rank)};
    return {shared.orders, spec.batch, replicas, spec.split, shared.startOf(rank)};
}

}  // namespace

std::unique_ptr<TorchWorker> makeWorker(SharedRun& shared, Rank rank) {
    return std::visit([&](const auto& algorithm) { return makeWorker(shared, rank, algorithm); },
                      shared.algorithm);
}

TorchWorker::TorchWorker(SharedRun& shared, Rank rank)
    : shared_(shared),
      rank_(rank),
      sequence_{shared.run, rank},
      compute_(shared.runtime, sequence_, Lane::Compute, sink()),
      communication_(shared.runtime, sequence_, Lane::Communication, sink()),
      replica_(replicaFor(shared)),
      optimizer_(makeOptimizer(updateRule(shared.spec))),
      batches_(batchPlanFor(shared, rank)),
      step_{shared.startOf(rank).step.value - 1},
      stepsDone_(shared.startOf(rank).step.value),
      pushes_(shared.startOf(rank).step) {
    if (shared.spec.batchSplit == BatchSplit::Speed && !shared.batchShares) balancer_.emplace(shared.spec);
    // Bytes from a server are counted here, on arrival: its own meter can't be read while it runs.
    for (LaneRecorder* lane : {&compute_, &communication_})
        lane->countReceivedFrom(Rank{static_cast<std::int32_t>(shared.spec.workers)});
    shared.runtime.observe(rank, Lane::Compute, &compute_);
    shared.runtime.observe(rank, Lane::Communication, &exchangeLane());
}

TorchWorker::~TorchWorker() {
    shared_.runtime.observe(rank_, Lane::Compute, nullptr);
    shared_.runtime.observe(rank_, Lane::Communication, nullptr);
}

void TorchWorker::evaluating(FunctionRef<void()> work) {
    const auto outsideOfSteps = Pulse::waiting();
    compute_.span(Phase::Evaluate, work);
    compute_.flush();
    takeCoreWait();  // an evaluation is not part of a step
}

std::optional<double> TorchWorker::takeCoreWait() {
    if (shared_.spec.cluster.paced) return secondsOf(pacer_.takeLostTime());
    if (shared_.spec.runOn == RunOn::Virtual || shared_.spec.runOn == RunOn::Lab) return std::nullopt;
    const auto before = std::exchange(coreWaitBefore_, platform::coreWaitOfThread());
    if (!before || !coreWaitBefore_) return std::nullopt;
    return std::max(0.0, *coreWaitBefore_ - *before);
}

bool TorchWorker::mayBegin(Step step) {
    const auto waiting = Pulse::waiting();
    if (killed_) {
        shared_.reporter.leave(*this, step);
        return false;
    }
    const auto ask = [&] {
        return (shared_.plannedSteps == 0 || step.value < shared_.plannedSteps) &&
               shared_.runtime.enterStep(rank_, step);
    };
    return shared_.gate ? shared_.gate->enter(rank_, step, ask) : ask();
}

bool TorchWorker::beginStep() {
    const Step next{step_.value + 1};
    const Picoseconds asked = shared_.runtime.now();
    if (!mayBegin(next)) return false;
    step_ = next;
    compute_.at(step_.value);
    const Picoseconds let = shared_.runtime.now();
    recordWait(asked, let);
    if (!began_) firstStepBegan_ = let;
    began_ = true;
    if (!coreWaitBefore_ && !shared_.spec.cluster.paced) takeCoreWait();

    if (!applyFaults()) return false;
    if (ranksAreProcesses(shared_.spec)) prepareUndo();
    if (compressor_ && stepsDone_ >= step_.value) compressor_->beginStep(batches_.epochOf(step_));
    loadBatch();
    return true;
}

void TorchWorker::prepareUndo() {
    if (updatesBeforeExchange(shared_.spec))
        undo_ = state(true);
    else if (compressor_)
        compressor_->save(undo_.emplace());
}

RankState TorchWorker::stateBeforeStep() const {
    if (!undo_) return state(true);
    if (updatesBeforeExchange(shared_.spec)) return *undo_;
    return withEntriesOf(state(true), *undo_,
                         [](std::string_view name) { return name.find("compression.") != name.npos; });
}

BatchPlan::Slice TorchWorker::takeSlice(int replica) {
    if (balancer_ && sliceSize_) {
        balancer_->record(secondsOf(std::exchange(computed_, Picoseconds{0})), *sliceSize_);
        if (balancer_->isDue()) synchronise([&](Communicator& comm) { balancer_->rebalance(comm); });
    }
    const BatchShares* shares = balancer_             ? &balancer_->shares()
                                : shared_.batchShares ? &*shared_.batchShares
                                                      : nullptr;
    BatchPlan::Slice slice;
    compute_.span(Phase::Partition, [&] {
        slice = batches_.slice(Rank{shares ? 0 : replica}, step_);
        if (!shares) return;
        const auto [begin, size] = shares->of(replica, slice.globalBatch);
        slice.samples =
            slice.samples.subspan(static_cast<std::size_t>(begin), static_cast<std::size_t>(size));
    });
    sliceSize_ = std::ssize(slice.samples);
    return slice;
}

void TorchWorker::recordWait(Picoseconds begin, Picoseconds end) {
    // In real time the call itself takes up to 1 µs.
    const Picoseconds overhead{shared_.runtime.virtualTime() ? 0 : 1'000'000};
    if (end - begin > overhead) compute_.record(Phase::Wait, begin, end);
}

Values TorchWorker::trainedWeights() {
    if (replica_) return floatsIn(replica_->trainedWeights());
    return Values::counted(static_cast<std::size_t>(shared_.model.trainedParameters()));
}

void TorchWorker::synchronise(FunctionRef<void(Communicator&)> exchange) {
    compute_.exchange(shared_.runtime.communicator(rank_, Lane::Compute), Phase::Synchronise, exchange);
}

void TorchWorker::postExchange(Bucket bucket, std::function<void(Communicator&)> exchange) {
    shared_.runtime.sideLane(rank_).post([this, bucket, step = step_, exchange = std::move(exchange)] {
        LaneRecorder& lane = exchangeLane();
        lane.at(step.value, bucket.value);
        lane.exchange(shared_.runtime.communicator(rank_, Lane::Communication), Phase::Synchronise, exchange);
        lane.at(step.value);
        if (&lane == &communication_) lane.flush();
    });
}

void TorchWorker::awaitExchanges() {
    const Picoseconds begin = shared_.runtime.now();
    shared_.runtime.sideLane(rank_).finish();
    const Picoseconds end = shared_.runtime.now();
    if (shared_.runtime.sideLaneOverlaps()) compute_.recordBlockedBy(communication_, begin, end);
}

std::vector<float> TorchWorker::copyOfWeights() {
    const AlgorithmTraits traits = traitsOf(shared_.spec);
    if (rank_.value > 0 && traits.replicasAgree && !traits.shardsModel()) return {};
    const auto weights = ownWeights();
    return {weights.begin(), weights.end()};
}

void TorchWorker::reportStep(Step step) {
    stepsDone_ = std::int64_t{step.value} + 1;
    undo_.reset();
    const Picoseconds began = std::max(firstStepBegan_, lastStepEnded_);
    lastStepEnded_ = shared_.runtime.now();
    if (slowestStep_) slowestStep_ = std::max(*slowestStep_, lastStepEnded_ - began);
    const std::int64_t ofSites = rank_.value == 0 && shared_.clients ? shared_.clients->siteBytes : 0;
    const std::int64_t sent = ofSites + shared_.runtime.meter(rank_, Lane::Compute).payloadBytes() +
                              shared_.runtime.meter(rank_, Lane::Communication).payloadBytes() +
                              compute_.receivedBytes() + communication_.receivedBytes();
    compute_.flush();
    if (const CompressionTally* tally = compression(); tally && step.value >= firstComputed_)
        publishCompression(*tally);
    // If steps overlap, the next one has begun, but its gradients are compressed only from now on.
    if (compressor_ && step < step_) compressor_->beginStep(batches_.epochOf(Step{step.value + 1}));
    const auto waiting = Pulse::waiting();
    shared_.reporter.endStep(*this, step, sent);
}

void TorchWorker::compress(double flops) {
    const Picoseconds modelled = shared_.costs.compression(rank_, flops);
    if (modelled.count() == 0 || !hasModelledCompute(shared_.spec)) return;
    compute_.span(Phase::Compress, [&] { charge(shared_.runtime.now(), modelled); });
}

void TorchWorker::charge(Picoseconds begin, Picoseconds modelled) {
    const double slowness = shared_.faults.slowness(rank_, begin);
    const auto stretched = [&](Picoseconds time, double factor) {
        return factor == 1 ? time : picosecondsOf(secondsOf(time) * factor);
    };
    if (shared_.runtime.virtualTime())
        shared_.runtime.charge(stretched(modelled, slowness));
    else if (shared_.spec.cluster.paced)
        pacer_.pace(begin, stretched(modelled, slowness));
    else if (slowness > 1)
        shared_.runtime.idle(stretched(shared_.runtime.now() - begin, slowness - 1));
    if (balancer_) computed_ += shared_.runtime.now() - begin;
}

bool TorchWorker::applyFaults() {
    for (const FaultPlan::Struck& struck : shared_.faults.enter(rank_, step_, shared_.runtime.now())) {
        publish(struck);
        shared_.reporter.faultStruck(*this);
        const double seconds = struck.fault.forSeconds.value_or(0);
        if (struck.fault.kind == FaultKind::Pause)
            compute_.span(Phase::Wait, [&] { shared_.runtime.idle(picosecondsOf(seconds)); });
        if (struck.fault.kind == FaultKind::Restart) restartSeconds_ = seconds;
        if (struck.fault.kind == FaultKind::Kill) {
            shared_.reporter.leave(*this, step_);
            return false;
        }
    }
    return true;
}

void TorchWorker::publish(const FaultPlan::Struck& struck) {
    FaultHappened event;
    event.stamp = sequence_.stamp(nanosecondsOf(struck.begin));
    event.kind = struck.fault.kind;
    event.peer = Rank{static_cast<std::int32_t>(struck.fault.peer.value_or(kNone))};
    event.step = step_.value;
    event.seconds = struck.fault.forSeconds.value_or(std::numeric_limits<double>::infinity());
    event.factor = struck.fault.factor;
    faults_.push_back(event);
    shared_.sink.publish(event);
}

RankState TorchWorker::state(bool floats) const {
    RankState state;
    if (floats && replica_) {
        const auto weights = replica_->weights();
        state.floats.emplace_back("weights", std::vector<float>(weights.begin(), weights.end()));
        optimizer_->save(state);
    }
    if (floats && compressor_) compressor_->save(state);
    state.stepsDone = stepsDone_;
    return state;
}

void TorchWorker::restore(const RankState& state) {
    if (replica_) {
        takeWeights(state, replica_->weights());
        optimizer_->restore(state, shared_.model.trainedParameters());
    }
    if (compressor_) compressor_->restore(state);
}

void TorchWorker::goOn(const RankFigures& before) {
    before_ = before;
    compute_.goOn(before.phaseSeconds, transferSecondsOf(before));
    began_ = before.lastStepEnded.count() > 0;
    firstStepBegan_ = before.firstStepBegan;
    lastStepEnded_ = before.lastStepEnded;
    if (began_) slowestStep_ = before.slowestStep;
    faults_ = before.faults;
    killed_ = overlapsSteps(shared_.spec) && std::ranges::any_of(faults_, [](const FaultHappened& fault) {
                  return fault.kind == FaultKind::Kill;
              });
    errorSum_ = before.compressionErrorSum;
    errors_ = before.compressionSteps;
    if (compressor_ && before.compression) compressor_->goOn(*before.compression);
}

void TorchWorker::replayUntil(const WorkerInFlight& saved) {
    firstComputed_ = saved.nextPush;
    pushes_.restore(saved);
    if (!replica_) return;
    const auto weights = StateReader(saved.tensors, "").floats("weights", std::ssize(replica_->weights()));
    if (!weights)
        throw BadInput(
            Problem{"replay", "the weights of worker " + std::to_string(rank_.value) + " are missing"});
    std::ranges::copy(*weights, replica_->weights().begin());
}

WorkerInFlight TorchWorker::inFlight() const {
    WorkerInFlight saved = pushes_.inFlight(stepsDone_ < pushes_.nextPush());
    if (!replica_) return saved;
    const auto weights = replica_->weights();
    saved.tensors.floats.emplace_back("weights", std::vector<float>(weights.begin(), weights.end()));
    return saved;
}

RankFigures TorchWorker::figures() {
    RankFigures figures;
    figures.sentTo = before_.sentTo;
    figures.firstStepBegan = firstStepBegan_;
    figures.lastStepEnded = lastStepEnded_;
    if (shared_.spec.runOn == RunOn::Virtual) figures.slowestStep = slowestStep_;
    figures.faults = faults_;
    figures.transferSeconds = compute_.transferSeconds();
    for (LaneRecorder* lane : {&compute_, &communication_}) {
        lane->flush();
        for (std::size_t p = 0; p < kBuiltInPhases; ++p) figures.phaseSeconds[p] += lane->seconds()[p];
    }
    for (const Lane lane : {Lane::Compute, Lane::Communication})
        for (const auto& [to, traffic] : shared_.runtime.meter(rank_, lane).sentTo())
            figures.sentTo[to] += traffic;
    if (const CompressionTally* tally = compression()) {
        figures.compression = *tally;
        // A push that awaits its reply is compressed, although its step has not ended.
        const bool pushed = stepsDone_ < pushes_.nextPush() && stepsDone_ >= firstComputed_;
        figures.compressionErrorSum = errorSum_ + (pushed ? tally->error : 0);
        figures.compressionSteps = errors_ + (pushed ? 1 : 0);
    }
    return figures;
}

void TorchWorker::publishCompression(const CompressionTally& tally) {
    errorSum_ += tally.error;
    ++errors_;
    if (rank_.value != 0 || !shared_.sink.wantsSamples()) return;
    CompressionMeasured event;
    event.stamp = sequence_.stamp(nanosecondsOf(shared_.runtime.now()));
    event.step = step_.value;
    event.denseBytes = tally.denseBytes;
    event.encodedBytes = tally.encodedBytes;
    event.error = tally.error;
    shared_.sink.publish(event);
}

void TorchWorker::publish(const StepTotals::Completed& completed) {
    shared_.runtime.completeStep();
    if (!completed.newBatchSizes.empty())
        shared_.sink.publish(divisionOf(completed, sequence_.stamp(nanosecondsOf(shared_.runtime.now()))));
    shared_.sink.publish(eventOf(completed, epochOf(shared_.spec, batches_, completed.step),
                                 sequence_.stamp(nanosecondsOf(shared_.runtime.now()))));
}

}  // namespace rondo
