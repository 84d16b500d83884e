#include "engine/training/coordinator/class_watch.h"

#include "engine/algorithms/federated/federated.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/probe/transfer_slice.h"
#include "engine/estimate/dry_run.h"
#include "engine/preview/step_preview.h"
#include "engine/results/time_shares.h"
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
    spec.cluster = {.deviceGflops = 1, .groups = spec.cluster.groups, .sites = spec.cluster.sites};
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

bool linksDiffer(const MeasuredClass& one, const MeasuredClass& other) {
    const auto differ = [](const MeasuredMachine& a, const MeasuredMachine& b) {
        const double before = a.mbitPerS().value_or(0), now = b.mbitPerS().value_or(0);
        return std::max(before, now) > 1.3 * std::min(before, now);
    };
    const auto isSameSite = [](const MeasuredSite& a, const MeasuredSite& b) {
        return a.isCertain == b.isCertain &&
               std::max(a.mbitPerS(), b.mbitPerS()) <= 1.3 * std::min(a.mbitPerS(), b.mbitPerS());
    };
    return differ(one.host, other.host) || !std::ranges::equal(one.sites, other.sites, isSameSite) ||
           !std::ranges::equal(one.machines, other.machines, std::not_fn(differ));
}

}  // namespace

ClassWatch::ClassWatch(RunContext& run, Prediction prediction, std::span<const std::int64_t> amounts)
    : run_(run), prediction_(std::move(prediction)), amounts_(amounts) {}

ClassWatch::Snapshot ClassWatch::snapshot(const StepPeriod& period) const {
    const AlgorithmTraits traits = traitsOf(world_.spec());
    const bool isFirst = period.begin.stepsDone <= firstPeriodFrom_.value_or(period.begin.stepsDone);
    EvidenceWindow window{isFirst ? steps_.timeOf(firstStep_) : period.begin.at, run_.pool.now()};
    if (period.steadyUntil > period.begin.at)
        window.end = *period.steadyUntil;
    else if (period.steadyUntil)
        window.end = period.end.at;
    // An asynchronous run counts the steps of its fastest worker.
    window.latestChange = traits.lockStep() || traits.hasClients()
                              ? steps_.timeOf(std::max(period.begin.stepsDone + 1, period.end.stepsDone - 2))
                              : window.end - std::chrono::seconds(2);
    Snapshot now{.run = world_,
                 .period = period,
                 .evidence = run_.pool.describe(workers_, window),
                 .isWholeWorld = isFirst && !period.steadyUntil};
    for (const MachineFindings& found : now.evidence.findings) {
        const std::int64_t step = found.slowSince ? steps_.stepAt(*found.slowSince + kTransferSlice) : 0;
        const bool isStillSlow = step > firstStep_ + 1 && !period.steadyUntil;
        const char* noun = traits.hasClients() ? "round " : "step ";
        now.slowSince.push_back(isStillSlow ? noun + std::to_string(step) : "");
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
    periodFrom_ = firstStep_ = start.first.value;
    firstPeriodFrom_.reset();
    slowSince_.reset();
    const StepMark now{firstStep_, secondsOf(run_.clock.now()), run_.pool.now()};
    steps_.add(firstStep_, now.at);
    dueStep_ = firstStep_ + 2;
    due_ = steadyNow() + std::chrono::seconds(1);
    isWholeRun_ = start.generation == 0 && firstStep_ == 0 && start.spec.workers == run_.spec.workers;
    publish({snapshot({now, now}).evidence.measured, prediction_});
}

ClassWatch::Update ClassWatch::simulate(const Snapshot& snapshot) const {
    const RunSpec& spec = snapshot.run.spec();
    const std::vector<ComputeTally>& tallies = snapshot.tallies;
    const std::vector<std::int64_t>& batchSizes = snapshot.batchSizes;
    MeasuredClass measured = snapshot.evidence.measured;
    const bool ofClients = traitsOf(spec).hasClients();
    const bool knowsAmounts = ofClients || amounts_.empty() || spec.workers == run_.spec.workers;
    Prediction prediction = prediction_;
    prediction.machines = measured.names();
    if (tallies.size() != measured.machines.size() || tallies.empty() || !knowsAmounts)
        return {measured, prediction};
    // The clients of a round differ, so a machine's speed needs all rounds.
    const std::vector<double> inPeriod =
        snapshot.isWholeWorld || ofClients ? std::vector<double>() : snapshot.period.computing();
    const std::vector<double> work = workOfWorkers(snapshot.run, amounts_, tallies.front().steps);
    bool anySpeed = false;
    for (Rank rank{0}; rank.index() < std::min(work.size(), tallies.size()); ++rank.value) {
        ComputeTally tally = tallies[rank.index()];
        if (rank.index() < inPeriod.size() && inPeriod[rank.index()] > 0)
            tally = {inPeriod[rank.index()], snapshot.period.steps()};
        double gflop = work[rank.index()] * static_cast<double>(ofClients ? tally.samples : tally.steps);
        if (std::ssize(batchSizes) == meshOf(spec).data)
            gflop *=
                static_cast<double>(batchSizes[static_cast<std::size_t>(placeOf(meshOf(spec), rank).data)]) /
                static_cast<double>(spec.batch);
        if (!(gflop > 0) || !(tally.seconds > 0)) continue;
        measured.machines[rank.index()].gflops = std::clamp(gflop / tally.seconds, 1e-3, 1e9);
        anySpeed = true;
    }
    if (!anySpeed || !measured.hasLinks()) return {measured, prediction};
    prediction = predictOnClass(prediction_, snapshot.run, measured, amounts_);
    if (const auto step = meanStepSeconds(prediction); step && prediction.delay) {
        explainLackingTime(*prediction.delay, snapshot.evidence, *step, snapshot.period.stepSeconds());
        wordWithFindings(*prediction.delay, spec, snapshot.evidence, snapshot.slowSince);
    }
    return {measured, prediction};
}

void ClassWatch::follow(std::int64_t stepsDone, const PeriodCutter& periods) {
    if (workers_.empty()) return;
    steps_.add(std::max(stepsDone, firstStep_), run_.pool.now());
    if (!firstPeriodFrom_) firstPeriodFrom_ = periods.current().begin.stepsDone;
    if (pending_.valid()) {
        if (pending_.wait_for(std::chrono::seconds(0)) == std::future_status::ready) publish(pending_.get());
        return;
    }
    if (stepsDone < firstStep_ + 2 || steadyNow() < due_) return;
    due_ = steadyNow() + std::chrono::seconds(2);
    Snapshot now = snapshot(periods.current());
    slowSince_ = now.evidence.slowSince;
    if (!run_.sink.wantsSamples()) return;
    const bool isNewPeriod =
        std::exchange(periodFrom_, now.period.begin.stepsDone) != now.period.begin.stepsDone;
    if (stepsDone < dueStep_ && !isNewPeriod && !linksDiffer(now.evidence.measured, published_)) return;
    if (stepsDone >= dueStep_ || isNewPeriod) dueStep_ = periodFrom_ + 2 * (stepsDone - periodFrom_);
    now.tallies = run_.pool.computeTallies(workers_);
    pending_ = std::async(std::launch::async, &ClassWatch::simulate, this, std::move(now));
}

bool ClassWatch::needsProbe() const {
    return slowSince_ && probes_.allows(secondsOf(run_.clock.now() - began_));
}

void ClassWatch::probeAgain() {
    const std::optional<Nanoseconds> since = std::exchange(slowSince_, std::nullopt);
    if (!since) return;
    const auto inform = [this](std::string text) {
        run_.sink.publish(Notice{.stamp = run_.sequence.stampAfterLast(),
                                 .kind = Notice::Kind::Information,
                                 .text = std::move(text)});
    };
    inform("The traffic has become slower, so the run pauses for a few seconds to measure the links again.");
    const Nanoseconds began = run_.pool.now();
    if (std::string why = run_.pool.probeLinks(workers_, *since, run_.control.stopToken()); !why.empty())
        inform(std::move(why));
    probes_.spend(secondsOf(run_.pool.now() - began));
    dueStep_ = 0;
}

void ClassWatch::endWorld(const FiguresOfRanks& figures, std::int64_t stepsDone, const StepPeriod& last) {
    if (workers_.empty()) return;
    pending_ = {};
    last_ = snapshot(last);
    const Rank server{static_cast<std::int32_t>(workers_.size())};
    last_.tallies.resize(workers_.size(), {.steps = stepsDone - firstStep_});
    for (Rank rank{0}; rank < server; ++rank.value) {
        ComputeTally& tally = last_.tallies[rank.index()];
        const RankFigures& own = figures.at(rank.index()).value();
        for (std::size_t phase = 0; phase < kBuiltInPhases; ++phase)
            if (computesIn(static_cast<Phase>(phase))) tally.seconds += own.phaseSeconds[phase];
        const auto pushes = own.sentTo.find(server);
        if (pushes == own.sentTo.end()) continue;
        tally.steps = pushes->second.messages;  // a server's workers need not keep in step
        const auto& trained = figures.at(server.index()).value().trainedSamples;
        if (trained.contains(rank)) tally.samples = trained.at(rank);
    }
}

ClassWatch::Conclusion ClassWatch::finish(Report& report, bool hasSeveralPeriods) {
    if (workers_.empty()) return {prediction_};
    last_.batchSizes = report.batchSizes;
    const Update update = simulate(last_);
    publish(update);
    report.measuredClass = update.measured;
    Conclusion conclusion{prediction_};
    conclusion.prediction.machines = names_;
    if (update.measured.machines.empty()) return conclusion;
    if (isWholeRun_) {
        conclusion.prediction = update.prediction;
        report.predicted = toJson(update.prediction);
    }
    const bool onlyKills = std::ranges::all_of(
        report.faults, [](const FaultHappened& fault) { return fault.kind == FaultKind::Kill; });
    const double measuredStep =
        hasSeveralPeriods ? last_.period.stepSeconds() : report.seconds / static_cast<double>(report.steps);
    if (const auto step = meanStepSeconds(update.prediction); step && measuredStep > 0 && onlyKills)
        conclusion.stepRatio = *step / measuredStep;
    return conclusion;
}

void ClassWatch::addRemedies(Report& report, const Bottleneck& found, const Prediction& prediction) const {
    constexpr std::size_t kMaxSearchedMachines = 64;
    const bool stillLimits = found.isSimulated && found.lastStep.value_or(report.steps) == report.steps;
    if (workers_.empty() || !isWholeRun_ || !report.measuredClass.hasLinks() || !report.faults.empty() ||
        workers_.size() > kMaxSearchedMachines || !stillLimits)
        return;
    for (const RunRemedy& remedy :
         remediesOnClass(world_, report.measuredClass, namedCause(found, prediction)))
        report.measuredClass.remedies.push_back(remedy.text());
}

void ClassWatch::publish(const Update& update) {
    if (update.measured.machines.empty()) return;
    published_ = update.measured;
    run_.sink.publish(
        ClassMeasured{run_.sequence.stampAfterLast(), classEventText(update.measured, update.prediction)});
}

}  // namespace rondo
