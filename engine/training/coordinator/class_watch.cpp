#include "engine/training/coordinator/class_watch.h"

#include "engine/algorithms/federated/federated.h"
#include "engine/comm/cluster_links.h"
#include "engine/estimate/dry_run.h"
#include "engine/results/verdict_remedies.h"

namespace rondo {

namespace {

/// The GFLOP of one step on each worker, or of one sample of a federated client. Empty if they are unknown.
std::vector<double> workOfWorkers(const ResolvedRun& run, std::span<const std::int64_t> amounts,
                                  std::int64_t steps) {
    RunSpec spec = run.spec();
    if (traitsOf(spec).hasClients()) {
        std::vector<double> same(static_cast<std::size_t>(spec.workers), gflopPerSample(run.model()));
        return same;
    }
    spec.runOn = RunOn::Virtual;
    spec.faults.clear();
    spec.cluster = {.deviceGflops = 1, .groups = spec.cluster.groups};
    DryRun dryRun(spec, run.model(), run.data().trainSamples, amounts, steps, 2);
    std::vector<double> work = dryRun.on(spec.cluster).value_or(DryRun::Estimate{}).computing;
    for (double& seconds : work) seconds /= static_cast<double>(dryRun.steps());
    return work;
}

void limitByShaping(MeasuredMachine& machine, const LinkTerms& shaped) {
    const double mbitPerS = shaped.bytesPerSecond * 8 / 1e6;
    if (machine.roundTripMs) *machine.roundTripMs += 2e3 * shaped.latency;
    if (machine.mbitPerS() < mbitPerS) return;
    machine.upMbitPerS = machine.downMbitPerS = mbitPerS;
    machine.atLeast = false;
}

}  // namespace

ClassWatch::ClassWatch(RunContext& run, Prediction prediction, std::span<const std::int64_t> amounts)
    : run_(run), prediction_(std::move(prediction)), amounts_(amounts) {}

MeasuredClass ClassWatch::machines() const {
    MeasuredClass measured = run_.pool.describe(workers_);
    if (!world_.spec().cluster.shaped) return measured;
    const ClusterLinks links = ClusterLinks::of(world_.spec());
    int rank = 0;
    for (MeasuredMachine& machine : measured.machines) limitByShaping(machine, links.nic(rank++));
    limitByShaping(measured.host, links.nic(rank));
    return measured;
}

void ClassWatch::beginWorld(const WorldStart& start) {
    if (run_.spec.runOn != RunOn::Lab) return;
    pending_ = {};
    world_ = ResolvedRun(start.spec, {run_.train.shape, run_.train.size(), std::ssize(run_.clientSamples)});
    workers_ = start.workers;
    for (std::size_t rank = 0; rank < workers_.size(); ++rank) {
        const auto number = static_cast<std::size_t>(start.numbers[rank]);
        names_.resize(std::max(names_.size(), number + 1));
        names_[number] = run_.pool.nameOf(workers_[rank]);
    }
    firstStep_ = start.first.value;
    dueStep_ = firstStep_ + 2;
    due_ = steadyNow() + std::chrono::seconds(1);
    isWholeRun_ = start.generation == 0 && firstStep_ == 0;
    publish({machines(), prediction_});
}

ClassWatch::Update ClassWatch::simulate(MeasuredClass measured, std::span<const ComputeTally> tallies,
                                        std::span<const std::int64_t> batchSizes) const {
    const RunSpec& spec = world_.spec();
    const bool ofClients = traitsOf(spec).hasClients();
    const bool knowsAmounts = ofClients || amounts_.empty() || spec.workers == run_.spec.workers;
    if (tallies.size() != measured.machines.size() || tallies.empty() || !knowsAmounts)
        return {measured, prediction_};
    const std::vector<double> work = workOfWorkers(world_, amounts_, tallies.front().steps);
    bool anySpeed = false;
    for (Rank rank{0}; rank.index() < std::min(work.size(), tallies.size()); ++rank.value) {
        const ComputeTally& tally = tallies[rank.index()];
        double gflop = work[rank.index()] * static_cast<double>(ofClients ? tally.samples : tally.steps);
        if (std::ssize(batchSizes) == meshOf(spec).data)
            gflop *=
                static_cast<double>(batchSizes[static_cast<std::size_t>(placeOf(meshOf(spec), rank).data)]) /
                static_cast<double>(spec.batch);
        if (!(gflop > 0) || !(tally.seconds > 0)) continue;
        measured.machines[rank.index()].gflops = std::clamp(gflop / tally.seconds, 1e-3, 1e9);
        anySpeed = true;
    }
    return {measured, anySpeed && measured.hasLinks()
                          ? predictOnClass(prediction_, world_, measured, amounts_)
                          : prediction_};
}

void ClassWatch::follow(std::int64_t stepsDone) {
    if (pending_.valid()) {
        if (pending_.wait_for(std::chrono::seconds(0)) == std::future_status::ready) publish(pending_.get());
        return;
    }
    if (workers_.empty() || stepsDone < dueStep_ || steadyNow() < due_ || !run_.sink.wantsSamples()) return;
    dueStep_ = firstStep_ + 2 * (stepsDone - firstStep_);
    pending_ = std::async(std::launch::async, &ClassWatch::simulate, this, machines(),
                          run_.pool.computeTallies(workers_), run_.monitor.batchSizes());
}

Prediction ClassWatch::finish(Report& report, const FiguresOfRanks& lastWorld) {
    if (workers_.empty()) return prediction_;
    pending_ = {};
    const Rank server{static_cast<std::int32_t>(workers_.size())};
    std::vector<ComputeTally> tallies(workers_.size(), {.steps = report.steps - firstStep_});
    for (Rank rank{0}; rank < server; ++rank.value) {
        ComputeTally& tally = tallies[rank.index()];
        const RankFigures& own = lastWorld.at(rank.index()).value();
        for (std::size_t phase = 0; phase < kBuiltInPhases; ++phase)
            if (computesIn(static_cast<Phase>(phase))) tally.seconds += own.phaseSeconds[phase];
        const auto pushes = own.sentTo.find(server);
        if (pushes == own.sentTo.end()) continue;
        tally.steps = pushes->second.messages;  // a server's workers need not keep in step
        const auto& trained = lastWorld.at(server.index()).value().trainedSamples;
        if (trained.contains(rank)) tally.samples = trained.at(rank);
    }
    Update update = simulate(machines(), tallies, report.batchSizes);
    publish(update);
    report.measuredClass = std::move(update.measured);
    prediction_.machines = names_;
    if (!isWholeRun_ || report.measuredClass.machines.empty()) return prediction_;

    update.prediction.machines = report.measuredClass.names();
    report.predicted = toJson(update.prediction);
    const Bottleneck found = diagnose(report, update.prediction);
    constexpr int kMaxSearchedMachines = 64;
    if (report.measuredClass.hasLinks() && report.faults.empty() && server.value <= kMaxSearchedMachines &&
        isPredictedCause(found, update.prediction))
        for (const RunRemedy& remedy :
             remediesOnClass(world_, report.measuredClass, namedCause(found, update.prediction)))
            report.measuredClass.remedies.push_back(remedy.text());
    return update.prediction;
}

void ClassWatch::publish(const Update& update) {
    if (update.measured.machines.empty()) return;
    run_.sink.publish(
        ClassMeasured{run_.sequence.stampAfterLast(), classEventText(update.measured, update.prediction)});
}

}  // namespace rondo
