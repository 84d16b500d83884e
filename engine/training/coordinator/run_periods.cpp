#include "engine/training/coordinator/run_periods.h"

#include <algorithm>
#include <cstdlib>
#include <functional>

#include "engine/base/platform/cores.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/diagnosis/diagnosis.h"
#include "engine/estimate/predict_delay.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Bounds the number of dry runs.
constexpr std::size_t kMaxDiagnosedPeriods = 4;
constexpr std::size_t kMaxInterruptions = 1000;

Prediction predictionFor(const ResolvedRun& run, const std::vector<std::int32_t>& numbers) {
    const RunSpec& spec = run.spec();
    Prediction prediction = predict(run);
    if (!workersOwnSamples(spec))
        prediction.delay = predictDelay(spec, run.model(), run.data().trainSamples.value(), {},
                                        prediction.steps, {.numbers = numbers});
    prediction.cores = sharedCores(spec);
    prediction.machines = machineNamesOf(spec);
    prediction.machines.resize(numbers.size());
    for (std::size_t rank = 0; rank < numbers.size(); ++rank)
        if (prediction.machines[rank].empty())
            prediction.machines[rank] = "worker " + std::to_string(numbers[rank]);
    return prediction;
}

/// Steps of asynchronous workers are counted by the fastest one, so they do not divide a run into parts.
bool hasCommonSteps(const AlgorithmTraits& traits) {
    return traits.lockStep() || traits.hasClients();
}

}  // namespace

RunPeriods::RunPeriods(RunContext& run, const Prediction& prediction, std::span<const std::int64_t> amounts)
    : run_(run), traits_(traitsOf(run.spec)), amounts_(amounts), class_(run, prediction, amounts) {}

void RunPeriods::beginWorld(const WorldStart& start) {
    if (gap_) {
        gap_->grew = start.workers.size() > workers_.size() && (gap_->why.empty() || gap_->grew);
        if (gap_->why.empty()) gap_->why = start.why;
    }
    RunSpec spec = start.spec;
    spec.faults.clear();
    world_ = {.steps = {},
              .generation = start.generation,
              .run = ResolvedRun(spec, {run_.train.shape, run_.train.size(), std::ssize(run_.clientSamples)}),
              .numbers = start.numbers,
              .firstStep = start.first.value + 1};
    workers_ = start.workers;
    isCut_ = isCut_ || start.generation > 0 ||
             (run_.spec.runOn == RunOn::Lab && (start.first.value > 0 || spec.workers != run_.spec.workers));
    class_.beginWorld(start);
    if (start.generation > 0 && spec.runOn != RunOn::Lab && !traits_.hasClients() && hasModelledLinks(spec) &&
        run_.sink.wantsSamples())
        run_.sink.publish(ClassMeasured{run_.sequence.stampAfterLast(),
                                        classEventText({}, predictionFor(world_.run, world_.numbers))});
    if (!hasCommonSteps(traits_))
        cutter_.emplace(StepMark{start.first.value, secondsOf(run_.clock.now()), run_.pool.now()}, 1);
}

StepMark RunPeriods::markOf(const World& world) const {
    StepMark mark{world.totals().stepsCompleted(), secondsOf(run_.clock.now()), run_.pool.now()};
    for (Rank rank{0}; rank.index() < workers_.size(); ++rank.value) {
        const RankFigures& figures = world.reportedBy(rank);
        StepMark::Computed& computed =
            mark.computed.emplace_back(StepMark::Computed{0, secondsOf(figures.lastStepEnded)});
        for (std::size_t phase = 0; phase < kBuiltInPhases; ++phase)
            if (computesIn(static_cast<Phase>(phase))) computed.seconds += figures.phaseSeconds[phase];
    }
    return mark;
}

void RunPeriods::follow(World& world) {
    const std::int64_t done = world.totals().stepsCompleted();
    // The first step includes connecting and LibTorch's warm-up.
    if (!cutter_ && done >= world_.firstStep) cutter_.emplace(markOf(world), traits_.stepsPerRound);
    if (!cutter_) return;
    if (cutter_->completesBlock(done, secondsOf(run_.clock.now()))) {
        StepMark mark = markOf(world);
        if (hasCommonSteps(traits_) && takeFreeze(mark)) {
            close(cutter_->current());
            world_.firstStep = done + 1;
            cutter_.emplace(std::move(mark), traits_.stepsPerRound);
        } else if (run_.spec.runOn != RunOn::Lab || !hasCommonSteps(traits_)) {
            cutter_->extend(std::move(mark));
        } else if (const auto ended = cutter_->add(std::move(mark))) {
            isCut_ = true;
            close(*ended);
        }
    }
    class_.follow(done, *cutter_);
    if (class_.needsProbe()) world.betweenSteps([this] { class_.probeAgain(); });
}

bool RunPeriods::takeFreeze(const StepMark& mark) {
    // A worker without a heartbeat for this long is frozen or unplugged, though not yet lost.
    constexpr std::chrono::milliseconds kMinSilence{1800};
    const StepPeriod block{cutter_->current().end, mark};
    const Nanoseconds lasted = block.end.at - block.begin.at;
    const double lost = block.seconds() - static_cast<double>(block.steps()) * cutter_->typicalStepSeconds();
    if (lasted < kMinSilence || lost < block.seconds() / 2) return false;
    std::vector<std::size_t> silent;
    for (std::size_t rank = 0; rank < workers_.size(); ++rank)
        if (run_.pool.silenceOf(workers_[rank], block.begin.at) >=
            std::max<Nanoseconds>(kMinSilence, lasted / 2))
            silent.push_back(rank);
    if (silent.empty()) return false;

    const std::string when = " for " + quantityText(lost, Quantity::Time) + " in " + stepNoun() + ' ' +
                             std::to_string(mark.stepsDone);
    Bottleneck found{.kind = BottleneckKind::Recovery,
                     .fraction = 1,
                     .cause = "The run stood still" + when + ", while the host heard nothing from " +
                              counted(silent.size(), "worker") + '.'};
    if (silent.size() == 1) {
        found.kind = BottleneckKind::Worker;
        found.rank = world_.numbers.at(silent.front());
        found.cause =
            run_.spec.runOn == RunOn::Lab
                ? run_.pool.nameOf(workers_[silent.front()]) + " was frozen or disconnected" + when + '.'
                : "Worker " + std::to_string(*found.rank) + " was frozen" + when + '.';
    }
    if (interruptions_.size() < kMaxInterruptions)
        interruptions_.push_back({found, lost, mark.stepsDone, mark.stepsDone});
    isCut_ = true;
    return true;
}

void RunPeriods::takeRecovery(const Gap& gap, const StepPeriod& next) {
    // After a rollback this is negative, because the repeated steps are lost too.
    const auto stepsBetween = static_cast<double>(next.begin.stepsDone - gap.from.stepsDone);
    const double lost = next.begin.runSeconds - gap.from.runSeconds - stepsBetween * next.stepSeconds();
    if (!(lost > 0) || interruptions_.size() >= kMaxInterruptions) return;
    const std::int64_t step = gap.from.stepsDone + 1;
    const std::string cause = (gap.grew ? "Regrouping in " : "Recovery in ") + stepNoun() + ' ' +
                              std::to_string(step) + " took " + quantityText(lost, Quantity::Time) +
                              (gap.why.empty() ? "" : ", because " + gap.why) + '.';
    interruptions_.push_back(
        {{.kind = BottleneckKind::Recovery, .fraction = 1, .cause = cause}, lost, step, step});
}

void RunPeriods::close(const StepPeriod& steps) {
    if (steps.steps() < 1 || !(steps.seconds() > 0)) return;
    if (const auto gap = std::exchange(gap_, std::nullopt)) takeRecovery(*gap, steps);
    if (periods_.size() > kMaxDiagnosedPeriods)
        periods_.erase(
            std::ranges::min_element(periods_, {}, [](const Period& one) { return one.steps.seconds(); }));
    Period& period = periods_.emplace_back(world_);
    period.steps = steps;
    if (run_.spec.runOn == RunOn::Lab) period.machines = class_.snapshot(steps);
    world_.firstStep = steps.end.stepsDone + 1;
}

void RunPeriods::endWorld(const World& world) {
    const FiguresOfRanks figures = world.figures();
    StepMark last = markOf(world);
    // The clock has gone on while the run waited for a lost worker.
    double ended = 0;
    for (const auto& rank : figures) ended = std::max(ended, secondsOf(rank.value().lastStepEnded));
    last.runSeconds = std::min(last.runSeconds, ended);
    if (cutter_) {
        const bool cuts = run_.spec.runOn == RunOn::Lab && hasCommonSteps(traits_);
        if (const auto earlier = cuts ? cutter_->add(last, true) : std::nullopt) {
            isCut_ = true;
            close(*earlier);
        }
        close({cutter_->current().begin, last});
        if (!gap_ && ended > 0) gap_ = {last, {}};
    }
    class_.endWorld(figures, last.stepsDone,
                    cutter_ ? StepPeriod{cutter_->current().begin, last} : StepPeriod{last, last});
    cutter_.reset();
    for (Period& period : periods_) {
        if (period.generation != world_.generation) continue;
        if (period.machines) period.machines->tallies = class_.lastSnapshot().tallies;
        for (const auto& rank : figures)
            std::ranges::copy_if(rank->faults, std::back_inserter(period.faults),
                                 [](const FaultHappened& fault) { return fault.kind != FaultKind::Kill; });
    }
}

ClassWatch::Conclusion RunPeriods::concludeClass(Report& report) {
    return class_.finish(report, isCut_);
}

PeriodCause RunPeriods::diagnosePeriod(const Period& period, const Report& report, bool isLast) const {
    const RunSpec& spec = period.run.spec();
    const StepPeriod& steps = period.steps;
    MeasuredInterval measured{steps.begin.runSeconds, steps.seconds(), steps.steps(), steps.computing(),
                              period.faults};
    if (!hasCommonSteps(traits_))
        std::ranges::transform(steps.end.computed, measured.computing.begin(), &StepMark::Computed::seconds);
    measured.computing.resize(measured.computing.size() + static_cast<std::size_t>(traits_.servers));
    measured.coreWait = report.coreWait;
    std::erase_if(measured.faults, [&](const FaultHappened& fault) {
        const double began = secondsOf(fault.stamp.at);
        return began >= steps.end.runSeconds || began + fault.seconds < steps.begin.runSeconds;
    });
    const auto [machines, prediction] =
        period.machines ? class_.simulate(*period.machines)
                        : ClassWatch::Update{{}, predictionFor(period.run, period.numbers)};
    const bool hasAmounts = traits_.hasClients() || std::ssize(amounts_) == spec.workers;
    const FinishedSteps finished{period.run,
                                 hasAmounts ? amounts_ : amounts_.first(0),
                                 isLast && endedAsPlanned(report),
                                 steps.begin.stepsDone,
                                 {},
                                 machines};
    Bottleneck found =
        rondo::diagnose({.spec = spec, .prediction = prediction, .measured = measured, .finished = finished});
    if (period.machines) addCaveat(found, prediction, period.machines->evidence);
    if (found.rank)
        found.rank = *found.rank < spec.workers ? period.numbers.at(static_cast<std::size_t>(*found.rank))
                                                : static_cast<int>(report.phases.size()) - traits_.servers;
    const double seconds =
        steps.stepSeconds() * static_cast<double>(steps.end.stepsDone - period.firstStep + 1);
    PeriodCause cause{found, seconds, period.firstStep, steps.end.stepsDone, spec.workers};
    if (found.isSimulated && !prediction.delay->parts.empty())
        cause.leading = prediction.delay->parts.front();
    return cause;
}

std::optional<Bottleneck> RunPeriods::diagnose(Report& report, const Prediction& prediction) {
    const bool isClass = run_.spec.runOn == RunOn::Lab;
    // On this computer, the ranks of a federated run's diagnosis are its clients.
    const bool hasPeriods =
        isCut_ && !periods_.empty() && report.seconds > 0 && (isClass || !traits_.hasClients());
    if (!hasPeriods && (!isClass || isCut_ || report.measuredClass.machines.empty())) return std::nullopt;
    Bottleneck found;
    if (hasPeriods) {
        std::vector<PeriodCause> causes;
        causes.reserve(periods_.size() + interruptions_.size());
        for (const Period& period : periods_)
            causes.push_back(diagnosePeriod(period, report, &period == &periods_.back()));
        causes.insert(causes.end(), interruptions_.begin(), interruptions_.end());
        found = costliestCause(causes, report.seconds, stepNoun(), isClass ? "machine" : "worker");
    } else {
        found = rondo::diagnose(report, prediction, &class_.lastSnapshot().run, amounts_);
        addCaveat(found, prediction, class_.lastSnapshot().evidence);
    }
    class_.addRemedies(report, found, prediction);
    return found;
}

std::optional<std::int64_t> sharedCores(const RunSpec& spec) {
    if (spec.runOn == RunOn::Virtual || spec.runOn == RunOn::Lab) return std::nullopt;
    if (spec.runOn == RunOn::Gloo) {
        // A launcher such as torchrun may have spread the ranks over several machines.
        const char *world = std::getenv("WORLD_SIZE"), *local = std::getenv("LOCAL_WORLD_SIZE");
        if (world && (!local || std::string_view(local) != world)) return std::nullopt;
    }
    return platform::usableCores();
}

}  // namespace rondo
