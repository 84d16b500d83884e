#include "engine/algorithms/representative.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/comm/cluster_links.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

// ModelParallel's tags count up from 0.
constexpr Tag kOwnCollectives = kTagsWithReceipt, kStagesMeet = kOwnCollectives + 1;

/// Values are counted in floats.
std::int64_t floatsOfMessage(const PassCost& pass) {
    return std::llround(pass.sendBytes / sizeof(float));
}

}  // namespace

ClusterSpec simulatedClusterOf(const RunSpec& spec) {
    if (traitsOf(spec).represented) return {.times = {.messageMs = 0}};
    ClusterSpec cluster = linksInEffect(spec);
    if (sharesNoLink(spec)) cluster.link.sharing = LinkSharing::Fifo;  // the same times, for less work
    return cluster;
}

std::int64_t passesPerSpan(const ParallelPlan& plan) {
    return (2 * plan.microBatches * plan.parts() + kMaxRecordedPasses - 1) / kMaxRecordedPasses;
}

RepresentativeTraffic trafficOfStage(const LargeRun& run, const StageCosts& costs, std::int64_t stage) {
    const std::int64_t microBatches = run.plan.microBatches;
    const StepEndCost end = costs.stepEnd(stage);
    double collectives = end.gradientBytes + end.parameterBytes;
    RepresentativeTraffic traffic;
    const auto add = [&](const PassCost& pass, bool sends) {
        collectives += static_cast<double>(microBatches) * pass.collectiveBytes();
        if (!sends) return;
        traffic.pipeline += microBatches * floatsOfMessage(pass) * std::int64_t{sizeof(float)};
        traffic.pipelineMessages += microBatches;
    };
    for (std::int64_t part = stage; part < run.plan.parts(); part += run.plan.pipeline) {
        add(costs.forward(part), part + 1 < run.plan.parts());
        add(costs.backward(part), part > 0);
    }
    traffic.collectives = std::llround(collectives);
    return traffic;
}

Representative::Representative(const RunSpec& spec, const StagePlan& plan, Rank rank, Runtime& runtime,
                               LaneRecorder& lane, const FaultPlan& faults)
    : run_(*largeRunOf(spec)), plan_(plan), self_(rank), runtime_(runtime), lane_(lane), faultPlan_(faults) {
    for (const WorkerOverride& own : spec.cluster.overrides)
        if (own.worker == rank.value) speed_ = own.speed;
    runtime.observe(rank, Lane::Compute, this);
}

PassCost Representative::costOf(Pass pass, int part) const {
    return pass == Pass::Forward ? costs_.forward(part) : costs_.backward(part);
}

Values Representative::output(const StageOp& op) {
    return Values::counted(static_cast<std::size_t>(floatsOfMessage(costOf(op.op.pass, partOf(op)))));
}

void Representative::label(const StageOp& op) {
    spans_.at(op.step, op.op.microBatch, plan_.chunks() > 1 ? op.op.chunk : kNone);
}

void Representative::spend(Work work, double seconds, Rank peer) {
    const Picoseconds begin = runtime_.now();
    runtime_.charge(picosecondsOf(seconds));
    spans_.add(work, begin, runtime_.now(), peer);
}

void Representative::spendComputing(Work work, double seconds) {
    spend(work, seconds * faultPlan_.slowness(self_, runtime_.now()) / speed_);
}

void Representative::await(Rank peer, const StageOp& op, FunctionRef<void(Communicator&)> receive) {
    const Picoseconds begin = runtime_.now();
    const int sender = partOf(op) + (op.op.pass == Pass::Forward ? -1 : 1);
    awaitedTransfer_ = picosecondsOf(costOf(op.op.pass, sender).send);
    label(op);
    receive(network());
    spans_.add(Work::Wait, begin, runtime_.now(), peer);
}

/// The network delivers a message at once, after its sender has spent the time of the transfer.
void Representative::delivered(const Delivery& delivery) {
    if (delivery.from != self_ && spans_.combines()) return;
    const double slowness = faultPlan_.slowness(delivery.from, self_, delivery.end);
    Delivery timed = delivery;
    timed.begin = std::max(
        Nanoseconds{0}, delivery.end - nanosecondsOf(picosecondsOf(secondsOf(awaitedTransfer_) * slowness)));
    lane_.delivered(timed);
}

void Representative::compute(const StageOp& op, FunctionRef<void(Values)>) {
    const Picoseconds begin = runtime_.now();
    if (!firstPassBegan_) firstPassBegan_ = begin;
    const bool forward = op.op.pass == Pass::Forward;
    const PassCost cost = costOf(op.op.pass, partOf(op));
    label(op);
    spend(Work::Shards, cost.shardTransfer);
    spendComputing(Work::Recompute, cost.recompute);
    spendComputing(forward ? Work::Forward : Work::Backward, cost.compute);
    spend(Work::Tensor, cost.tensorTransfer);
    spend(Work::Experts, cost.expertTransfer);
    spend(Work::Context, cost.contextTransfer);
    if (cost.send > 0) {
        const Rank receiver{plan_.stageOf(partOf(op) + (forward ? 1 : -1))};
        spend(Work::Pipeline, cost.send * faultPlan_.slowness(self_, receiver, runtime_.now()), receiver);
    }
    busy_ += runtime_.now() - begin;
    spans_.endPass();
}

void Representative::update(Step step) {
    spans_.flush();
    spans_.at(step, kNone, kNone);
    lastShare_ = {secondsOf(runtime_.now() - *firstPassBegan_), secondsOf(std::exchange(busy_, {}))};
    const StepEndCost cost = costs_.stepEnd(self_.value);
    spend(Work::Gradients, cost.gradientTransfer);
    spendComputing(Work::Update, cost.update);
    spend(Work::Parameters, cost.parameterTransfer);
    spans_.flush();
    countCollectives();
    firstPassBegan_.reset();
    waitForOtherStages();
}

void Representative::countCollectives() {
    if (collectiveBytes_ == 0) return;
    awaitedTransfer_ = runtime_.now() - *firstPassBegan_;
    send(network(), self_, {.tag = kOwnCollectives, .payloadBytes = collectiveBytes_});
    network().receive(self_, kOwnCollectives, [](ReceivedBytes) {});
}

void Representative::waitForOtherStages() {
    const Picoseconds begin = runtime_.now();
    Communicator& comm = network();
    const auto signal = [&](Rank to) { send(comm, to, {.tag = kStagesMeet, .traffic = Traffic::Control}); };
    const auto expect = [&](Rank from) { comm.receive(from, kStagesMeet, [](ReceivedBytes) {}); };
    if (self_.value == 0) {
        for (Rank other{1}; other.value < comm.worldSize(); ++other.value) expect(other);
        for (Rank other{1}; other.value < comm.worldSize(); ++other.value) signal(other);
    } else {
        signal(Rank{0});
        expect(Rank{0});
    }
    spans_.add(Work::Wait, begin, runtime_.now());
    spans_.flush();
    lane_.awaits(Rank{kNone});
}

}  // namespace rondo
