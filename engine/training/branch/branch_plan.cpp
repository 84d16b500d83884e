#include "engine/training/branch/branch_plan.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/base/functions.h"
#include "engine/base/json/read_json.h"
#include "engine/base/text.h"
#include "engine/events/recording.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/stored/runs/stored_epsilon.h"
#include "engine/stored/stored_settings.h"
#include "engine/training/branch/branch_state.h"
#include "engine/training/checkpoint/replay_point.h"

namespace rondo {

namespace {

/// Collects what a branch needs from the events of one run.
struct PastReader {
    std::int64_t step = 0;
    std::optional<RunStarted> started = {};
    std::vector<RunBranched> branches = {};
    std::vector<FaultHappened> faults = {};
    std::vector<Event> events = {};
    std::optional<Nanoseconds> firstStepBegan = {};
    std::optional<std::int64_t> firstStep = {}, workersChangedAt = {};
    std::int64_t steps = 0;
    std::optional<DataSchema> schema = {};
    TargetKind target = TargetKind::Auto;
    bool hasClients = false, renumbered = false;

    void take(const Event& event) {
        std::visit(Overloaded{
                       [this](const RunStarted& e) {
                           *this = {step, e};
                       },
                       [this](const RunEnded& e) { schema = recordedSchema(e); },
                       [this](const Evaluated& e) {
                           target = e.regression ? TargetKind::Number : TargetKind::Class;
                       },
                       [this](const RunBranched& e) { branches.push_back(e); },
                       [this](const ClientsDescribed&) { hasClients = true; },
                       [this](const FaultHappened& e) {
                           // After renumbering, a rank would name the wrong worker in the branch.
                           if (hasClients || !renumbered) faults.push_back(e);
                       },
                       [this](const StepCompleted& e) {
                           steps = std::int64_t{e.step} + 1;
                           if (!firstStep) firstStep = steps;
                       },
                       [this](const WorldChanged& e) {
                           if (e.generation > 0 && !workersChangedAt) workersChangedAt = e.firstStep;
                           renumbered = renumbered || (started && e.workers != started->workers);
                       },
                       [this](const Span& e) {
                           if (e.step == 0)
                               firstStepBegan = std::min(e.begin, firstStepBegan.value_or(e.begin));
                       },
                       [](const auto&) {},
                   },
                   event);
        if (isOfPast(event, step)) events.push_back(event);
    }

    std::string whyStepIsUnusable() const {
        if (!firstStep) return "the recording has no completed step";
        if (step < *firstStep || step > steps)
            return "cannot branch at step " + std::to_string(step) + ", because the recording has steps " +
                   std::to_string(*firstStep) + " to " + std::to_string(steps);
        if (workersChangedAt && *workersChangedAt < step)
            return "workers joined or left after " + counted(*workersChangedAt, "step") +
                   ", so later steps cannot be recomputed; branch at that step or an earlier one";
        return {};
    }
};

/// The faults that struck from step `first` on although the settings don't plan them. A kill counts only if
/// the run survived it before `fork`.
std::vector<FaultSpec> injectedFaults(const RunSpec& spec, const std::vector<FaultHappened>& happened,
                                      std::int64_t first, std::int64_t fork) {
    std::vector<FaultSpec> planned = spec.faults, injected;
    const ClientsSpec* const clients = clientsOf(spec);
    for (FaultSpec& fault : planned)  // a client's link fault may omit its peer
        if (clients && (fault.kind == FaultKind::CutLink || fault.kind == FaultKind::DegradeLink))
            fault.peer = clients->clients;
    for (const FaultHappened& event : happened) {
        const auto plan =
            std::ranges::find_if(planned, [&](const auto& one) { return isPlanOf(one, event); });
        if (plan != planned.end()) {
            planned.erase(plan);
            continue;
        }
        const FaultSpec fault = planOf(event);
        const bool drawnFromSeed =
            traitsOf(spec).taskFailure && fault.kind == FaultKind::Restart && event.seconds == 0;
        const bool survived =
            fault.kind != FaultKind::Kill || (event.step < fork && (clients || overlapsServerSteps(spec)));
        if (event.step >= first && survived && !drawnFromSeed && validate(spec, fault, {}).empty())
            injected.push_back(fault);
    }
    return injected;
}

}  // namespace

bool isOfPast(const Event& event, std::int64_t step) {
    return std::visit(
        Overloaded{
            [step](const StepCompleted& e) { return e.step < step; },
            [step](const ThreadsAssigned& e) { return e.step < step; },
            [step](const Notice& e) { return e.kind == Notice::Kind::Divergence && e.step < step; },
            [step](const Evaluated& e) { return e.step <= step; },
            [step](const ConsensusMeasured& e) { return e.step <= step; },
            [step](const TrustMeasured& e) { return e.step <= step; },
            [step](const PredictionsCounted& e) { return e.step <= step; },
            [step](const ValuesPredicted& e) { return e.step <= step; },
            [](const auto&) { return false; },
        },
        event);
}

Result<RunPast> readPast(const std::string& file, std::int64_t step) {
    PastReader reader{step};
    const auto end = readEvents(file, [&](const std::vector<Event>& events) {
        for (const Event& event : events) reader.take(event);
        return true;
    });
    if (!end) return end.problems();
    if (!reader.started) return Problem{file, "the recording contains no run"};
    const boost::json::value settings = readJson(reader.started->spec).value;
    const auto spec = runnableStoredSpec(settings);
    if (!spec) return Problem{file, "the recorded settings cannot run here: " + spec.error()};

    if (!changedCostsNotice(settings, *spec).empty())
        return Problem{file,
                       "its network or codecs were simulated with other costs than today's, so its steps "
                       "cannot be repeated. Run "
                       "its settings again, and branch from the new run"};

    const Lineage whole{forksOf(reader.branches), *spec, reader.started->unixMilliseconds};
    RunPast past{whole.upTo(step),         {},           std::move(reader.events), reader.firstStepBegan,
                 std::move(reader.schema), reader.target};
    for (const std::string& why : {whyNoBranch(past.lineage.spec), reader.whyStepIsUnusable()})
        if (!why.empty()) return Problem{file, why};
    if (past.lineage.forks.size() == whole.forks.size())
        past.injected =
            injectedFaults(*spec, reader.faults, whole.forks.empty() ? 0 : whole.forks.back().step, step);
    return past;
}

Result<BranchPlan> planBranch(RunPast past, BranchChoice choice) {
    RunSpec parent = past.lineage.spec;
    if (Problems problems = savingProblems(parent); !problems.empty()) return problems;
    const auto onOtherDevice = [&](const RunSpec& spec) { return usesGpu(spec) != usesGpu(parent); };
    if (std::ranges::any_of(past.lineage.forks, onOtherDevice, &Fork::parent))
        return Problem{"device",
                       "the run has moved between the CPU and a GPU, so its steps cannot be repeated"};
    if (choice.spec.device == ComputeDevice::Auto) choice.spec.device = parent.device;
    if (onOtherDevice(choice.spec))
        return Problem{"device",
                       "a branch keeps the device of its parent; to change it, resume from a checkpoint"};
    for (const FaultSpec& fault : past.injected) {
        parent.faults.push_back(fault);
        if (validate(choice.spec, fault, {}).empty()) choice.spec.faults.push_back(fault);
    }
    // The survivors of a kill all restart, which would bring back a worker that is already dead.
    const auto killsEarlier = [&](const FaultSpec& fault) {
        return fault.kind == FaultKind::Kill && fault.atStep < choice.step;
    };
    if (overlapsServerSteps(parent) && !choice.killed.empty() &&
        std::ranges::any_of(parent.faults, killsEarlier))
        return Problem{
            "kill",
            "a fault has already killed a worker of this run; add another kill to its faults instead"};
    auto spec = branchSettings(parent, choice);
    if (!spec) return spec.problems();
    // Killed clients are faults in the settings.
    if (clientsOf(parent)) choice.killed.clear();
    std::vector<Fork> forks = past.lineage.forks;
    forks.push_back({choice.step, 0, std::move(parent), past.lineage.begun, std::move(choice.killed),
                     past.lineage.numbers().first()});
    return BranchPlan{std::move(past), std::move(forks), std::move(spec).value()};
}

}  // namespace rondo
