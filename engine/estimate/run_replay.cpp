#include "engine/estimate/run_replay.h"

#include <algorithm>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/representative.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/comm/slow_start.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/estimate/dry_run.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

/// Devices on which faults strike as they do in a run.
// NOLINTNEXTLINE(cppcoreguidelines-virtual-class-destructor): nothing derives from it
class FaultyDevices final : public DryHost {
  public:
    /// `admits` decides whether a worker may begin a step.
    FaultyDevices(Runtime& runtime, FaultPlan& plan, FunctionRef<bool(Rank, std::int64_t)> admits)
        : runtime_(runtime),
          plan_(plan),
          admits_(admits),
          attempts_(static_cast<std::size_t>(runtime.worldSize()), 1) {}

    bool enterStep(Rank worker, std::int64_t step) override {
        const auto struck = plan_.enter(worker, Step{static_cast<std::int32_t>(step)}, runtime_.now());
        const auto kills = [](const FaultPlan::Struck& one) { return one.fault.kind == FaultKind::Kill; };
        if (std::ranges::any_of(struck, kills) || !admits_(worker, step)) return false;
        for (const auto& [fault, begin] : struck) {
            if (fault.kind == FaultKind::Restart) attempts_[worker.index()] = 2;
            if (fault.kind == FaultKind::Restart || fault.kind == FaultKind::Pause)
                runtime_.charge(picosecondsOf(fault.forSeconds.value_or(0)));
        }
        return true;
    }
    void leaveStep(Rank worker) override { attempts_[worker.index()] = 1; }
    void compute(Rank rank, Picoseconds duration) override {
        const double factor = plan_.slowness(rank, runtime_.now()) * attempts_[rank.index()];
        runtime_.charge(picosecondsOf(secondsOf(duration) * factor));
    }

  private:
    Runtime& runtime_;
    FaultPlan& plan_;
    const FunctionRef<bool(Rank, std::int64_t)> admits_;
    std::vector<int> attempts_;  ///< by rank: how often it computes its present step
};

}  // namespace

double RunReplay::secondsWith(const RunSpec& given) {
    if (clientsOf(given)) return secondsOfRounds(given);
    RunSpec spec = withoutAttackAndDefence(given);
    FaultPlan plan(spec.faults);
    spec.cluster =
        plan.damaged() || !spec.cluster.sites.empty() ? simulatedClusterOf(spec) : dryClusterOf(spec);
    const int workers = static_cast<int>(spec.workers), servers = serversOf(spec);
    RunControl control(workers, true);
    const auto runtime =
        makeVirtualRuntime(workers + servers, spec.cluster, static_cast<std::uint64_t>(spec.seed), control,
                           &plan, {.servers = servers});
    // Workers that do not wait for each other are compared by the work that they do together.
    const bool sharesWork = !traitsOf(spec).lockStep() && (!work_.endsAsPlanned || sharesBudget(spec));
    if (sharesWork && !work_.samples && !work_.workerSteps)
        throw std::runtime_error("the work of these steps is unknown");
    const ModelPlan& model = run_.model();
    const DryRun slices(spec, model, run_.data().trainSamples, work_.amounts, 1, 1);
    DrySteps steps = slices.firstSteps(sharesBudget(spec) ? work_.steps * workers : work_.steps, false);
    steps.ringsStartSlowly = hasLongPaths(simulatedClusterOf(given));
    std::int64_t samples = 0, begun = 0;
    const auto admits = [&](Rank worker, std::int64_t step) {
        if (!sharesWork) return true;
        if (work_.workerSteps ? begun >= *work_.workerSteps : samples >= *work_.samples) return false;
        samples += steps.samples(worker.value, step);
        return ++begun > 0;
    };
    FaultyDevices devices(*runtime, plan, admits);
    steps.first = work_.firstStep;
    steps.host = &devices;
    steps.byLayer = std::ranges::count(spec.faults, FaultKind::Slow, &FaultSpec::kind) > 0;
    steps.sendsRings = plan.damaged();
    // Each fault makes a step dearer.
    const std::int64_t work = workPerMessage(spec) * (1 + std::ssize(spec.faults) / 32);
    const Algorithm algorithm = makeAlgorithm(spec, model);
    DryRanks ranks(spec, model, algorithm, steps, *runtime, budget_ / work);
    runtime->run([&](Rank rank) { ranks.run(rank); });
    const DryTimes times = ranks.finish();
    budget_ -= work * times.cost;
    if (work_.endsAsPlanned && !work_.workerSteps) work_.workerSteps = begun;
    return times.seconds;
}

double RunReplay::secondsOfRounds(const RunSpec& spec) {
    if (work_.firstStep > 0) throw std::runtime_error("the clients' state after the first rounds is unknown");
    ClientTimeline timeline(spec, clientLoads(spec, run_.model(), work_.amounts));
    for (const FaultSpec& fault : spec.faults) timeline.faults().add(fault, {});
    Picoseconds end{0};
    for (std::int64_t round = 0; round < work_.steps; ++round) {
        const RoundPlan plan = timeline.next();
        end = plan.ends;
        const std::int64_t tasks = std::ssize(plan.returns),
                           visits = traitsOf(spec).updateBuffer > 0 ? tasks : 1;
        budget_ -=
            tasks * (2 + std::min<std::int64_t>(tasks, 256) / 8) + visits * clientsOf(spec)->clients / 8;
        if (budget_ < 0 || end >= kLongestRun) throw std::runtime_error("the rounds are too expensive");
    }
    return secondsOf(end + durationOf(timeline.siteUploads(), true));
}

}  // namespace rondo
