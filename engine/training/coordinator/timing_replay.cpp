#include "engine/training/coordinator/timing_replay.h"

#include <algorithm>
#include <utility>

#include "engine/training/branch/branch_state.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

bool isCauseOf(const FaultSpec& fault, const FaultHappened& event) {
    constexpr double kRounding = 1e-9;  // events have nanoseconds
    return isPlanOf(fault, event) && fault.atSecond.value_or(0) <= secondsOf(event.stamp.at) + kRounding;
}

/// Removes the fault that caused the event from `faults`, and returns it.
std::optional<FaultSpec> takeCause(std::vector<FaultSpec>& faults, const FaultHappened& event) {
    const auto cause = std::ranges::find_if(faults, [&](const FaultSpec& f) { return isCauseOf(f, event); });
    if (cause == faults.end()) return std::nullopt;
    const FaultSpec fault = *cause;
    faults.erase(cause);
    return fault;
}

}  // namespace

bool mayReplay(const Checkpoint& checkpoint, const RunSpec& spec, std::int64_t plannedSteps) {
    const RunSpec& saved = checkpoint.spec;
    return checkpoint.replay && spec.runOn == RunOn::Virtual && spec.workers == saved.workers &&
           spec.batch == saved.batch && spec.batchSplit == saved.batchSplit &&
           spec.algorithm == saved.algorithm && spec.compression == saved.compression &&
           (plannedSteps == 0 || plannedSteps >= checkpoint.stepsDone) &&
           continuesWorld(checkpoint, static_cast<int>(spec.workers), serversOf(spec));
}

std::vector<FaultSpec> faultsForReplay(const Checkpoint& checkpoint, const RunSpec& spec) {
    std::vector<FaultSpec> all = spec.faults, listed = spec.faults, saved = checkpoint.spec.faults;
    for (const FaultHappened& event : faultsOf(checkpoint))
        if (!takeCause(listed, event)) all.push_back(takeCause(saved, event).value_or(planOf(event)));
    return all;
}

std::shared_ptr<const Checkpoint> replayOriginOf(const Checkpoint& checkpoint) {
    auto origin = std::make_shared<Checkpoint>();
    origin->spec = checkpoint.spec;
    origin->stepsDone = checkpoint.stepsDone;
    origin->place = checkpoint.place;
    origin->progress = checkpoint.progress;
    origin->progress.history.clear();
    origin->states.workers = checkpoint.states.workers;
    for (const RankState& state : checkpoint.states.own) {
        RankState& kept = origin->states.own.emplace_back(RankState{state.stepsDone, {}, state.counts});
        std::erase_if(kept.counts, [](const auto& count) { return !isOwn(count.first); });
    }
    return origin;
}

TimingReplay::TimingReplay(Run run) : run_(std::move(run)), replaying_(run_.target != nullptr) {
    if (!run_.target) return;
    const ReplayedLosses& losses = run_.target->replay->losses;
    for (std::size_t i = 0; i < losses.steps.size(); ++i)
        run_.totals.presetLoss(Step{static_cast<std::int32_t>(losses.steps[i])}, losses.ofSteps[i]);
}

ReplayPoint TimingReplay::point() const {
    return {.arrivals = arrivals_,
            .at = run_.runtime.now(),
            .fingerprint = static_cast<std::int64_t>(fingerprint_ >> 2),
            .origin = run_.origin};
}

ReplayedLosses TimingReplay::losses(const std::vector<HistoryEntry>& history) const {
    ReplayedLosses losses;
    const std::int64_t complete = run_.totals.stepsCompleted();
    const auto keep = [&](std::int64_t step, std::optional<double> known) {
        if (step < 0 || step >= complete) return;
        if (const auto loss = run_.totals.lossOf(Step{static_cast<std::int32_t>(step)})) known = loss;
        if (!known) return;
        losses.steps.push_back(step);
        losses.ofSteps.push_back(*known);
    };
    for (const HistoryEntry& entry : history) keep(entry.step - 1, entry.trainLoss);
    keep(complete - 2, {});  // the monitor watches the last two for divergence
    keep(complete - 1, {});
    if (!run_.ranks.servers.empty()) losses.open = run_.totals.openLosses();
    return losses;
}

RankFigures TimingReplay::figuresToStartWith(Rank rank, RankFigures atOrigin) const {
    if (!run_.target) return atOrigin;
    const auto& saved = run_.target->progress.worlds.back().ranks[rank.index()];
    if (!saved) return atOrigin;
    atOrigin.compressionErrorSum = saved->compressionErrorSum;
    atOrigin.compressionSteps = saved->compressionSteps;
    atOrigin.judged = saved->judged;
    if (!run_.ranks.servers.empty())
        atOrigin.compression = saved->compression;  // pushes are not encoded again
    return atOrigin;
}

void TimingReplay::prepare(TorchWorker& worker) const {
    if (!run_.target) return;
    const std::vector<WorkerInFlight>& workers = run_.target->replay->workers;
    if (workers.empty())
        worker.replayUntil(run_.target->stepsDone);
    else
        worker.replayUntil(workers[worker.rank().index()]);
}

bool TimingReplay::enter(Rank worker, Step step, FunctionRef<bool()> ask) {
    constexpr std::uint64_t kPrime = 0x100000001b3;  // FNV-1a, a word at a time
    for (const std::int64_t word :
         {std::int64_t{worker.value}, std::int64_t{step.value}, run_.runtime.now().count()})
        fingerprint_ = (fingerprint_ ^ static_cast<std::uint64_t>(word)) * kPrime;
    ++arrivals_;
    if (replaying_) followTarget(step);
    if (replaying_) run_.control.spendSharedStep();
    if (replaying_ || ask()) return true;
    if (!std::exchange(ending_, true)) run_.beforeEnd();
    return false;
}

void TimingReplay::followTarget(Step step) {
    const ReplayPoint &target = *run_.target->replay, here = point();
    if (here.at > target.at || step.value > run_.target->stepsDone) throw ReplayDiverged();
    if (here.arrivals < target.arrivals) return;
    if (here.at != target.at || here.fingerprint != target.fingerprint) throw ReplayDiverged();
    for (std::size_t rank = 0; rank < target.workers.size(); ++rank)
        if (run_.ranks.workers[rank]->pushes().nextPush() != target.workers[rank].nextPush)
            throw ReplayDiverged();
    if (!target.workers.empty() && !run_.totals.setOpenLosses(target.losses.open)) throw ReplayDiverged();
    replaying_ = false;
}

void TimingReplay::addLoss(Rank rank, Step step, double lossSum, std::int64_t samples) {
    run_.reporter.addLoss(rank, step, lossSum, samples);
}

void TimingReplay::endStep(TorchWorker& worker, Step step, std::int64_t payloadBytes) {
    // A pipeline ends the last steps of its checkpoint after the moment of the checkpoint.
    const bool savedPipelineStep =
        run_.target && run_.ranks.servers.empty() && step.value < run_.target->stepsDone;
    if (!replaying_ && !savedPipelineStep) return run_.reporter.endStep(worker, step, payloadBytes);
    const bool last = run_.totals.endStep(worker.rank(), step, payloadBytes).has_value();
    if (savedPipelineStep) run_.monitor.retime(worker, step, last);
}

void TimingReplay::skip(TorchWorker& worker, Step first, Step next) {
    run_.reporter.skip(worker, first, next);
}

void TimingReplay::leave(TorchWorker& worker, Step first) {
    run_.reporter.leave(worker, first);
}

void TimingReplay::publish(std::span<Event> batch) {
    if (!replaying_) return run_.sink.publish(batch);
    // A fault that is planned for the very moment of the checkpoint belongs to the resumed run.
    for (Event& event : batch)
        if (const auto* fault = std::get_if<FaultHappened>(&event);
            fault && fault->stamp.at >= nanosecondsOf(run_.target->replay->at))
            run_.sink.publish(std::move(event));
}

}  // namespace rondo
