#include "engine/training/coordinator/class_watch.h"

#include "engine/algorithms/federated/federated.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/probe/transfer_slice.h"
#include "engine/estimate/dry_run.h"
#include "engine/results/step_preview.h"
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

/// A world with fewer steps says little about its machines.
constexpr std::int64_t kMinStableSteps = 3;

bool linksDiffer(const MeasuredClass& one, const MeasuredClass& other) {
    const auto differ = [](const MeasuredMachine& a, const MeasuredMachine& b) {
        const double before = a.mbitPerS().value_or(0), now = b.mbitPerS().value_or(0);
        return std::max(before, now) > 1.3 * std::min(before, now);
    };
    return differ(one.host, other.host) ||
           !std::ranges::equal(one.machines, other.machines, std::not_fn(differ));
}

}  // namespace

ClassWatch::ClassWatch(RunContext& run, Prediction prediction, std::span<const std::int64_t> amounts)
    : run_(run), prediction_(std::move(prediction)), amounts_(amounts) {}

double ClassWatch::Snapshot::stableStepSeconds() const {
    return stableSteps() > 0 ? (end.runSeconds - stableFrom.runSeconds) / static_cast<double>(stableSteps())
                             : 0;
}

ClassWatch::Snapshot ClassWatch::snapshot() const {
    // An asynchronous run counts the steps of its fastest worker, so they do not divide it into parts.
    const AlgorithmTraits traits = traitsOf(world_.spec());
    const bool hasCommonSteps = traits.lockStep() || traits.hasClients();
    const Nanoseconds latestChange = hasCommonSteps
                                         ? steps_.markOf(std::max(firstStep_ + 1, stepsDone_ - 2)).at
                                         : run_.pool.now() - std::chrono::seconds(2);
    Snapshot now{.run = world_,
                 .evidence = run_.pool.describe(workers_, latestChange),
                 .steps = stepsDone_ - firstStep_};
    // The first step includes connecting and LibTorch's warm-up.
    std::int64_t stableFrom = firstStep_ + 1;
    for (const MachineFindings& found : now.evidence.findings) {
        const std::int64_t step = found.slowSince ? steps_.stepAt(*found.slowSince + kTransferSlice) : 0;
        const bool hasChanged = step > firstStep_ + 1;
        const char* noun = traits.hasClients() ? "round " : "step ";
        now.slowSince.push_back(hasChanged ? noun + std::to_string(step) : "");
        now.linkHasChanged = now.linkHasChanged || hasChanged;
        stableFrom = std::max(stableFrom, step);
    }
    now.stableFrom = steps_.markOf(stableFrom);
    now.end = steps_.markOf(stepsDone_);
    if (!hasCommonSteps) {
        now.stableFrom = steps_.markOf(firstStep_);
        now.end = {stepsDone_, secondsOf(run_.clock.now())};
        now.linkHasChanged = false;
    }
    now.batchSizes = run_.monitor.batchSizes();
    if (!world_.spec().cluster.shaped) return now;
    const ClusterLinks links = ClusterLinks::of(world_.spec());
    int rank = 0;
    for (MeasuredMachine& machine : now.evidence.measured.machines)
        limitByShaping(machine, links.nic(rank++));
    limitByShaping(now.evidence.measured.host, links.nic(rank));
    return now;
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
    stepsDone_ = firstStep_ = start.first.value;
    steps_.add({firstStep_, secondsOf(run_.clock.now()), run_.pool.now()});
    dueStep_ = firstStep_ + 2;
    due_ = steadyNow() + std::chrono::seconds(1);
    isWholeRun_ = start.generation == 0 && firstStep_ == 0 && start.spec.workers == run_.spec.workers;
    publish({snapshot().evidence.measured, prediction_});
}

ClassWatch::Update ClassWatch::simulate(const Snapshot& snapshot) const {
    const RunSpec& spec = snapshot.run.spec();
    const std::vector<ComputeTally>& tallies = snapshot.tallies;
    const std::vector<std::int64_t>& batchSizes = snapshot.batchSizes;
    MeasuredClass measured = snapshot.evidence.measured;
    const bool ofClients = traitsOf(spec).hasClients();
    const bool knowsAmounts = ofClients || amounts_.empty() || spec.workers == run_.spec.workers;
    if (tallies.size() != measured.machines.size() || tallies.empty() || !knowsAmounts)
        return {measured, prediction_};
    const std::vector<double> work = workOfWorkers(snapshot.run, amounts_, tallies.front().steps);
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
    if (!anySpeed || !measured.hasLinks()) return {measured, prediction_};
    Prediction prediction = predictOnClass(prediction_, snapshot.run, measured, amounts_);
    if (const auto step = meanStepSeconds(prediction); step && prediction.delay) {
        explainLackingTime(*prediction.delay, snapshot.evidence, *step, snapshot.stableStepSeconds());
        addLinkFindings(*prediction.delay, snapshot.evidence, snapshot.slowSince);
    }
    return {measured, prediction};
}

void ClassWatch::follow(std::int64_t stepsDone) {
    if (workers_.empty()) return;
    stepsDone_ = std::max(stepsDone, firstStep_);
    steps_.add({stepsDone_, secondsOf(run_.clock.now()), run_.pool.now()});
    if (pending_.valid()) {
        if (pending_.wait_for(std::chrono::seconds(0)) == std::future_status::ready) publish(pending_.get());
        return;
    }
    if (stepsDone < firstStep_ + 2 || steadyNow() < due_ || !run_.sink.wantsSamples()) return;
    due_ = steadyNow() + std::chrono::seconds(2);
    Snapshot now = snapshot();
    if (stepsDone < dueStep_ && !linksDiffer(now.evidence.measured, published_)) return;
    if (stepsDone >= dueStep_) dueStep_ = firstStep_ + 2 * (stepsDone - firstStep_);
    now.tallies = run_.pool.computeTallies(workers_);
    pending_ = std::async(std::launch::async, &ClassWatch::simulate, this, std::move(now));
}

ClassWatch::Snapshot ClassWatch::finalSnapshot(const FiguresOfRanks& figures) const {
    Snapshot last = snapshot();
    const Rank server{static_cast<std::int32_t>(workers_.size())};
    last.tallies.resize(workers_.size(), {.steps = last.steps});
    for (Rank rank{0}; rank < server; ++rank.value) {
        ComputeTally& tally = last.tallies[rank.index()];
        const RankFigures& own = figures.at(rank.index()).value();
        for (std::size_t phase = 0; phase < kBuiltInPhases; ++phase)
            if (computesIn(static_cast<Phase>(phase))) tally.seconds += own.phaseSeconds[phase];
        const auto pushes = own.sentTo.find(server);
        if (pushes == own.sentTo.end()) continue;
        tally.steps = pushes->second.messages;  // a server's workers need not keep in step
        const auto& trained = figures.at(server.index()).value().trainedSamples;
        if (trained.contains(rank)) tally.samples = trained.at(rank);
    }
    return last;
}

void ClassWatch::endWorld(const FiguresOfRanks& figures) {
    if (!workers_.empty() && stepsDone_ - firstStep_ >= kMinStableSteps)
        earlierWorld_ = finalSnapshot(figures);
}

Bottleneck ClassWatch::diagnoseStablePart(const Snapshot& snapshot, const Prediction& prediction) {
    MeasuredInterval part{.begin = snapshot.stableFrom.runSeconds,
                          .seconds = snapshot.end.runSeconds - snapshot.stableFrom.runSeconds,
                          .steps = snapshot.stableSteps()};
    for (const ComputeTally& tally : snapshot.tallies)
        part.computing.push_back(tally.seconds * static_cast<double>(part.steps) /
                                 static_cast<double>(snapshot.steps));
    part.computing.resize(part.computing.size() + static_cast<std::size_t>(serversOf(snapshot.run.spec())));
    RunSpec spec = snapshot.run.spec();
    spec.faults.clear();
    return diagnose(spec, prediction, part);
}

ClassWatch::Conclusion ClassWatch::finish(Report& report, const FiguresOfRanks& lastWorld) {
    if (workers_.empty()) return {prediction_};
    pending_ = {};
    stepsDone_ = report.steps;
    Snapshot judged = finalSnapshot(lastWorld);
    judged.batchSizes = report.batchSizes;
    Update update = simulate(judged);
    publish(update);
    report.measuredClass = update.measured;
    prediction_.machines = names_;
    if (update.measured.machines.empty()) return {prediction_};

    const bool judgesEarlierWorld = judged.steps < kMinStableSteps && earlierWorld_;
    if (judgesEarlierWorld) {
        judged = *earlierWorld_;
        update = simulate(judged);
    }
    update.prediction.machines = update.measured.names();
    Conclusion conclusion{isWholeRun_ ? update.prediction : prediction_};
    // Faults are recorded by the workers' numbers, and for the whole run.
    const bool onlyKills = std::ranges::all_of(
        report.faults, [](const FaultHappened& fault) { return fault.kind == FaultKind::Kill; });
    const bool judgesPart = (!isWholeRun_ || judged.linkHasChanged) && onlyKills && judged.stableSteps() > 0;
    if (!isWholeRun_ && !judgesPart) return conclusion;
    if (isWholeRun_) report.predicted = toJson(update.prediction);
    Bottleneck found =
        judgesPart ? diagnoseStablePart(judged, update.prediction) : diagnose(report, update.prediction);
    if (!isWholeRun_ && judged.steps < report.steps)
        found.remark += std::string(found.remark.empty() ? "" : " ") + "This describes " +
                        counted(judged.steps, traitsOf(world_.spec()).hasClients() ? "round" : "step") +
                        " with " + counted(std::ssize(update.measured.machines), "machine") + '.';
    if (judgesEarlierWorld) found.rank.reset();  // the report's machines are the later ones
    if (judgesPart) conclusion.bottleneck = found;
    if (judgesEarlierWorld) return conclusion;

    conclusion.prediction.delay = update.prediction.delay;
    const double measuredStep =
        judgesPart ? judged.stableStepSeconds() : report.seconds / static_cast<double>(report.steps);
    if (const auto step = meanStepSeconds(update.prediction); step && measuredStep > 0 && onlyKills)
        conclusion.stepRatio = *step / measuredStep;
    constexpr std::size_t kMaxSearchedMachines = 64;
    if (isWholeRun_ && report.measuredClass.hasLinks() && report.faults.empty() &&
        workers_.size() <= kMaxSearchedMachines && isPredictedCause(found, update.prediction))
        for (const RunRemedy& remedy :
             remediesOnClass(world_, report.measuredClass, namedCause(found, update.prediction)))
            report.measuredClass.remedies.push_back(remedy.text());
    return conclusion;
}

void ClassWatch::publish(const Update& update) {
    if (update.measured.machines.empty()) return;
    published_ = update.measured;
    run_.sink.publish(
        ClassMeasured{run_.sequence.stampAfterLast(), classEventText(update.measured, update.prediction)});
}

}  // namespace rondo
