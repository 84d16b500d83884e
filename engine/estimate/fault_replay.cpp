#include "engine/estimate/fault_replay.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/algorithms/shared_budget.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/estimate/dry_run.h"

namespace rondo {

namespace {

// The cost of a replay is in simulated messages.
constexpr std::int64_t kUsualReplayCost = 12'000, kMaxReplayedSteps = 200, kMinShortenedSteps = 24;
constexpr std::int64_t kMaxReplayedWorkers = 64;
constexpr std::size_t kMaxReplayedFaults = 200;

/// Devices on which faults strike as they do in a run.
// NOLINTNEXTLINE(cppcoreguidelines-virtual-class-destructor): nothing derives from it
class FaultyDevices final : public DryHost {
  public:
    FaultyDevices(Runtime& runtime, FaultPlan& plan, std::optional<std::int64_t> budget,
                  std::optional<double> deadline)
        : runtime_(runtime),
          plan_(plan),
          budget_(budget),
          deadline_(deadline),
          attempts_(static_cast<std::size_t>(runtime.worldSize()), 1) {}

    bool enterStep(Rank worker, std::int64_t step) override {
        if (begun_ == budget_ || (deadline_ && secondsOf(runtime_.now()) >= *deadline_)) return false;
        ++begun_;
        for (const auto& [fault, begin] :
             plan_.enter(worker, Step{static_cast<std::int32_t>(step)}, runtime_.now())) {
            if (fault.kind == FaultKind::Kill) return false;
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
    std::int64_t begun() const { return begun_; }

  private:
    Runtime& runtime_;
    FaultPlan& plan_;
    const std::optional<std::int64_t> budget_;
    const std::optional<double> deadline_;
    std::vector<int> attempts_;  ///< by rank: how often it computes its present step
    std::int64_t begun_ = 0;
};

bool canReplay(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool hasEqualShards = !workersOwnSamples(spec) ||
                                (std::holds_alternative<ShardsSplit>(spec.split) && spec.quantitySkew == 0);
    return hasModelledTimes(spec) && traits.trains && !traits.hasClients() && !traits.represented &&
           !traits.outside && hasEqualShards && spec.workers <= kMaxReplayedWorkers;
}

FaultSpec shortened(FaultSpec fault, double scale) {
    if (fault.atStep) fault.atStep = std::llround(static_cast<double>(*fault.atStep) * scale);
    if (fault.atSecond) *fault.atSecond *= scale;
    if (fault.forSeconds) *fault.forSeconds *= scale;
    return fault;
}

}  // namespace

FaultReplay::FaultReplay(const ResolvedRun& run)
    : model_(&run.model()),
      trainSamples_(run.data().trainSamples),
      spec_(withoutAttackAndDefence(run.spec())),
      algorithm_(makeAlgorithm(spec_, *model_)) {}

std::optional<FaultReplay> FaultReplay::of(const ResolvedRun& run, const Extent& extent,
                                           std::vector<FaultSpec> faults) {
    const RunSpec& spec = run.spec();
    if (!canReplay(spec) || faults.size() > kMaxReplayedFaults || extent.steps < 1) return std::nullopt;
    try {
        FaultReplay made(run);
        const std::optional<Result> first = made.replay({});
        if (!first) return std::nullopt;
        const AlgorithmTraits traits = traitsOf(spec);
        const bool hasBudget = extent.isWholeRun && sharesBudget(spec) && spec.stop.steps;
        const std::int64_t steps = hasBudget ? *spec.stop.steps : extent.steps;
        const std::int64_t affordable =
            std::min(kMaxReplayedSteps, kUsualReplayCost / std::max<std::int64_t>(1, first->cost));
        if (steps > affordable && affordable < std::max(kMinShortenedSteps, 4 * traits.stepsPerRound))
            return std::nullopt;

        made.steps_ = std::min(steps, affordable);
        const double scale = static_cast<double>(made.steps_) / static_cast<double>(steps);
        for (FaultSpec& fault : faults) fault = shortened(fault, scale);
        made.faults_ = std::move(faults);
        // Workers that do not wait for each other are compared by the steps that they make together.
        if (!traits.lockStep() && (!extent.isWholeRun || sharesBudget(spec))) {
            made.steps_ *= spec.workers;
            made.budget_ = made.steps_;
            const auto timed = hasBudget ? std::nullopt : made.replay(made.faults_, extent.seconds * scale);
            if (timed) made.budget_ = timed->workerSteps;
        }
        const std::optional<Result> whole = made.replay(made.faults_);
        if (!whole || !(whole->seconds > 0)) return std::nullopt;
        made.seconds_ = whole->seconds;
        return made;
    } catch (const BadInput&) {
        return std::nullopt;  // the model of a recording may need data that is missing
    }
}

double FaultReplay::gainWithout(const std::vector<bool>& removed) const {
    std::vector<FaultSpec> rest;
    for (std::size_t i = 0; i < faults_.size(); ++i)
        if (!removed[i]) rest.push_back(faults_[i]);
    const std::optional<Result> result = replay(std::move(rest));
    return result ? std::max(0.0, 1 - result->seconds / seconds_) : 0;
}

std::optional<FaultReplay::Result> FaultReplay::replay(std::vector<FaultSpec> faults,
                                                       std::optional<double> deadline) const {
    const int workers = static_cast<int>(spec_.workers), servers = traitsOf(spec_).servers;
    FaultPlan plan(std::move(faults));
    RunControl control(workers, true);
    const auto runtime =
        makeVirtualRuntime(workers + servers, spec_.cluster, static_cast<std::uint64_t>(spec_.seed), control,
                           &plan, {.servers = servers});
    FaultyDevices devices(*runtime, plan, budget_, deadline);
    const DrySteps steps{
        .count = steps_, .samples = sharedDataSlices(spec_, trainSamples_), .host = &devices};
    // Ranks on shared links send a ring's messages one by one, so they meet the faults of links.
    RunSpec ofRanks = spec_;
    if (plan.damaged()) ofRanks.cluster.link.setSharing(LinkSharing::Fair);
    DryRanks ranks(ofRanks, *model_, algorithm_, steps, *runtime, 20 * kUsualReplayCost);
    try {
        runtime->run([&](Rank rank) { ranks.run(rank); });
    } catch (const std::runtime_error&) {
        return std::nullopt;  // a permanent fault ends the run
    }
    const DryTimes times = ranks.finish();
    return Result{times.seconds, devices.begun(), times.cost};
}

}  // namespace rondo
