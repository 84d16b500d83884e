#include "engine/shared_cluster/simulation/run_attempt.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "engine/algorithms/planned_steps.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

RunSpec specOnDevices(const JobsPlan& plan, int job, const Placement& placement) {
    RunSpec spec = withoutSiteLinks(plan.jobs[job].run->spec());
    for (std::size_t worker = 0; worker < placement.size(); ++worker)
        spec.cluster.overrides.push_back(
            {.worker = static_cast<std::int64_t>(worker),
             .speed = plan.speedOn(job, plan.cluster.typeOf(placement[worker]))});
    return withoutAttackAndDefence(std::move(spec));
}

/// DrySteps::samples for a run whose replicas share the data, from its first step on.
auto sharedDataSlices(const RunSpec& spec, std::optional<std::int64_t> trainSamples) {
    const std::int64_t global = meshOf(spec).data * spec.batch, all = trainSamples.value_or(global);
    return [slices = plannedSlices(spec), global, all](int replica, std::int64_t step) {
        const std::int64_t index = step % ((all + global - 1) / global);
        return slices(replica, std::min(global, all - index * global));
    };
}

}  // namespace

RunAttempt::RunAttempt(SharedResources& shared, int job, Placement placement, const Workload::Progress& from,
                       Workload::OnStopped onStopped)
    : shared_(shared),
      index_(job),
      job_(shared.plan.jobs[job]),
      placement_(std::move(placement)),
      spec_(specOnDevices(shared.plan, job, placement_)),
      takesTurns_(job_.shares && shared.plan.spec.scheduler.multiplexing == Multiplexing::Turns),
      overlaps_(job_.shares && !takesTurns_),
      progress_(from),
      begun_(from.done),
      endStep_(job_.work),
      advancedAt_(scheduler_.now()),
      workers_(placement_.size(), {.step = from.done, .done = from.done}),
      lagging_(job_.devices),
      turn_{placement_, [this] { wakeWaiting(); }},
      algorithm_(makeAlgorithm(spec_, job_.run->model())),
      steps_{.first = from.done,
             .count = job_.work - from.done,
             .samples = sharedDataSlices(spec_, job_.run->data().trainSamples),
             .host = this,
             .sendsRings = true},
      runtime_(makeGuestRuntime(scheduler_, job_.devices + traits_.servers, *this)),
      ranks_(spec_, job_.run->model(), algorithm_, steps_, *runtime_,
             std::numeric_limits<std::int64_t>::max()) {
    for (std::size_t worker = 0; worker < workers_.size() && overlaps_; ++worker)
        workers_[worker].pass = {{placement_[worker]}, [this, worker] {
                                     scheduler_.wakeAt(scheduler_.now(), 0, workers_[worker].fiber);
                                 }};
    runtime_->start([this](Rank rank) { ranks_.run(rank); },
                    [this, onStopped = std::move(onStopped)] {
                        // Backup workers and pipelines may leave the last steps without passing each one.
                        advanceTo(endStep_);
                        onStopped();
                    });
}

RunAttempt::~RunAttempt() = default;

void RunAttempt::abort() {
    runtime_->abort();
    waiting_.clear();
    shared_.turns.release(turn_);
    for (WorkerState& worker : workers_) shared_.turns.release(worker.pass);
}

ClusterEndpoint RunAttempt::endpointOf(Rank rank) const {
    const ClusterEndpoint device = shared_.network.endpointOf(placement_[rank.index() % placement_.size()]);
    return rank.value < job_.devices ? device : ClusterEndpoint{device.machine};
}

std::int64_t RunAttempt::uplinkBytes() const {
    std::int64_t bytes = 0;
    for (Rank from{0}; from.value < runtime_->worldSize(); ++from.value)
        for (const Lane lane : {Lane::Compute, Lane::Communication})
            for (const auto& [to, traffic] : runtime_->meter(from, lane).sentTo())
                if (endpointOf(from).machine != endpointOf(to).machine) bytes += traffic.payloadBytes;
    return bytes;
}

void RunAttempt::record(Rank rank, StepActivity::Kind kind, Picoseconds begin) {
    if (rank.value >= job_.devices) return;
    WorkerState& worker = workers_[rank.index()];
    int& latest = worker.recorded[static_cast<std::size_t>(kind)];
    latest = shared_.network.recordActivity(
        {kind, index_, rank.value, placement_[rank.index()], static_cast<std::int32_t>(worker.step)}, begin,
        latest);
}

bool RunAttempt::overlapsSends() const {
    return shared_.plan.spec.cluster.sharing == LinkSharing::Fair;
}

void RunAttempt::carried(Rank from, Rank to, Picoseconds begin, double bytesPerSecond) {
    shared_.network.recordRate(index_, endpointOf(from).machine, endpointOf(to).machine, begin,
                               bytesPerSecond);
    for (const Rank end : {from, to}) record(end, StepActivity::Kind::Transfer, begin);
}

void RunAttempt::wakeWaiting() {
    for (const FiberId fiber : std::exchange(waiting_, {})) scheduler_.wakeAt(scheduler_.now(), 0, fiber);
}

void RunAttempt::awaitTurn(std::int64_t step) {
    using State = DeviceTurns::Request::State;
    for (;;) {
        if (turn_.state == State::Idle) {
            turnStep_ = step;
            inTurn_ = job_.devices;
            shared_.turns.request(turn_);
        }
        if (turn_.state == State::Granted && turnStep_ == step) return;
        waiting_.push_back(scheduler_.current());
        scheduler_.suspend([] { return std::string("its turn on the device"); });
    }
}

bool RunAttempt::enterStep(Rank worker, std::int64_t step) {
    if (step >= endStep_) return false;
    begun_ = std::max(begun_, step + 1);
    workers_[worker.index()].step = step;
    if (takesTurns_) awaitTurn(step);
    return true;
}

void RunAttempt::compute(Rank rank, Picoseconds duration) {
    if (rank.value >= job_.devices || duration.count() == 0) return runtime_->charge(duration);
    WorkerState& worker = workers_[rank.index()];
    if (overlaps_) {
        worker.fiber = scheduler_.current();
        shared_.turns.request(worker.pass);
        if (worker.pass.state != DeviceTurns::Request::State::Granted)
            scheduler_.suspend([] { return std::string("the device"); });
    }
    runtime_->charge(duration);
    shared_.turns.release(worker.pass);
    record(rank, StepActivity::Kind::Compute, scheduler_.now() - duration);
    const auto ahead = static_cast<std::size_t>(std::max<std::int64_t>(0, worker.step - progress_.done));
    if (computeByStep_.size() <= ahead) computeByStep_.resize(ahead + 1);
    computeByStep_[ahead] += secondsOf(duration);
}

void RunAttempt::leaveStep(Rank rank) {
    if (takesTurns_ && --inTurn_ == 0) {
        shared_.turns.release(turn_);
        wakeWaiting();
    }
    const Picoseconds begin = scheduler_.now();
    runtime_->charge(job_.hostTime);
    record(rank, StepActivity::Kind::Host, begin);

    WorkerState& worker = workers_[rank.index()];
    // A pipeline that does not flush has begun later steps by now.
    const std::int64_t before =
        std::exchange(worker.done, traits_.flushes ? worker.step + 1 : worker.done + 1);
    if (before > progress_.done || --lagging_ > 0) return;
    advanceTo(std::ranges::min_element(workers_, {}, &WorkerState::done)->done);
    lagging_ = static_cast<int>(std::ranges::count(workers_, progress_.done, &WorkerState::done));
}

void RunAttempt::advanceTo(std::int64_t done) {
    const std::int64_t steps = done - progress_.done;
    if (steps <= 0) return;
    for (std::int64_t step = 0; step < steps && !computeByStep_.empty(); ++step, computeByStep_.pop_front())
        progress_.computeSeconds += computeByStep_.front();
    progress_.done = done;
    stepSeconds_ = secondsOf(scheduler_.now() - std::exchange(advancedAt_, scheduler_.now())) /
                   static_cast<double>(steps);
}

}  // namespace rondo
