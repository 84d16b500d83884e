#include "engine/diagnosis/repeated_cause.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/representative.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/estimate/dry_run.h"
#include "engine/estimate/joint_delay.h"
#include "engine/estimate/predict_delay.h"
#include "engine/results/simulated_class.h"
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

/// Repeats finished steps without tensors, with their real shards, and then variants of them for the same
/// work. All repetitions share one budget of simulated messages.
class RunReplay {
  public:
    /// `finished` must outlive the replay.
    RunReplay(const FinishedSteps& finished, std::int64_t steps) : finished_(finished), steps_(steps) {}
    /// The simulated seconds with these settings, whose faults' seconds count from the first step. The first
    /// call must have the run's own. Throws std::runtime_error if the budget is spent or the run cannot end.
    double secondsWith(const RunSpec& given) {
        if (clientsOf(given)) return secondsOfRounds(given);
        RunSpec spec = withoutAttackAndDefence(given);
        FaultPlan plan(spec.faults);
        spec.cluster =
            plan.damaged() || !spec.cluster.sites.empty() ? simulatedClusterOf(spec) : dryClusterOf(spec);
        const int workers = static_cast<int>(spec.workers), servers = serversOf(spec);
        RunControl control(workers, true);
        const auto runtime =
            makeVirtualRuntime(workers + servers, spec.cluster, static_cast<std::uint64_t>(spec.seed),
                               control, &plan, {.servers = servers});
        // Workers that do not wait for each other are compared by the work that they do together.
        const bool sharesWork =
            !traitsOf(spec).lockStep() && (!finished_.endsAsPlanned || sharesBudget(spec));
        if (sharesWork && !finished_.samples) throw std::runtime_error("the work of these steps is unknown");
        const ModelPlan& model = finished_.run.model();
        const DryRun slices(spec, model, finished_.run.data().trainSamples, finished_.amounts, 1, 1);
        DrySteps steps = slices.firstSteps(sharesBudget(spec) ? steps_ * workers : steps_, false);
        std::int64_t samples = 0, begun = 0;
        const auto admits = [&](Rank worker, std::int64_t step) {
            if (!sharesWork) return true;
            if (workerSteps_ ? begun >= *workerSteps_ : samples >= *finished_.samples) return false;
            samples += steps.samples(worker.value, step);
            return ++begun > 0;
        };
        FaultyDevices devices(*runtime, plan, admits);
        steps.first = finished_.firstStep;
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
        if (finished_.endsAsPlanned && !workerSteps_) workerSteps_ = begun;
        return times.seconds;
    }

  private:
    double secondsOfRounds(const RunSpec& spec) {
        if (finished_.firstStep > 0)
            throw std::runtime_error("the clients' state after the first rounds is unknown");
        ClientTimeline timeline(spec, clientLoads(spec, finished_.run.model(), finished_.amounts));
        for (const FaultSpec& fault : spec.faults) timeline.faults().add(fault, {});
        Picoseconds end{0};
        for (std::int64_t round = 0; round < steps_; ++round) {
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

    const FinishedSteps& finished_;
    const std::int64_t steps_;
    std::optional<std::int64_t> workerSteps_;  ///< of asynchronous workers that share a fixed number of steps
    std::int64_t budget_ = 3'000'000;          ///< about two seconds
};

struct SlowPart : SuspectPart {
    std::optional<FaultSpec> fault = {};  ///< stands for all of its kind at the same worker or link
    double severity = 0;                  ///< only decides which are tried singly
};
using PartIndices = std::set<std::size_t>;

bool isSameFault(const FaultSpec& one, const FaultSpec& other) {
    return one.kind == other.kind && one.worker == other.worker && one.peer == other.peer;
}

/// The planned and the injected faults that can strike these steps, with their seconds from the first one on.
std::vector<FaultSpec> faultsOfSteps(const FinishedSteps& finished, const MeasuredInterval& measured) {
    std::vector<FaultSpec> faults = finished.run.spec().faults;
    std::erase_if(faults, [&](const FaultSpec& fault) {
        return fault.atStep ? fault.atStep < finished.firstStep : fault.atSecond < measured.begin;
    });
    const bool hasPeers = !clientsOf(finished.run.spec());  // a client has only one link
    for (FaultSpec& fault : faults) {
        if (fault.atSecond) *fault.atSecond -= measured.begin;
        if (!hasPeers) fault.peer.reset();
    }
    std::vector<FaultSpec> planned = faults;
    for (const FaultHappened& struck : measured.faults) {
        FaultSpec fault{.kind = struck.kind, .worker = struck.stamp.rank.value, .factor = struck.factor};
        if (struck.peer.value != kNone && hasPeers) fault.peer = struck.peer.value;
        const double since = secondsOf(struck.stamp.at) - measured.begin;
        const auto plan =
            std::ranges::find_if(planned, [&](const auto& one) { return isSameFault(one, fault); });
        if (since >= 0 && plan != planned.end()) {
            planned.erase(plan);
            continue;
        }
        if (since + struck.seconds < 0 || fault.worker < 0) continue;
        if (std::isfinite(struck.seconds)) fault.forSeconds = struck.seconds + std::min(0.0, since);
        if (since >= 0 && struck.step >= finished.firstStep)
            fault.atStep = struck.step;
        else
            fault.atSecond = std::max(0.0, since);
        faults.push_back(fault);
    }
    return faults;
}

/// The server's link and a medium for all are overheads of the strategy, unless they hide a slow part.
std::vector<SlowPart> suspectsOf(const RunSpec& spec, const RealMachines& real,
                                 const std::optional<Delay>& predicted) {
    std::vector<SlowPart> all;
    for (SuspectPart& one : suspectsIn(spec, real)) {
        const bool hides = predicted && predicted->isOfSlowPart &&
                           std::ranges::count(predicted->parts, one.part.what, &CausePart::what) > 0;
        if (!hides && !Delay::of({one.part}, 0).isOfSlowPart) continue;
        double severity = one.part.rank ? 2 : HUGE_VAL;
        if (one.part.what == CausePart::What::Straggler) severity = one.part.value;
        if (one.part.what == CausePart::What::SlowLink)
            severity = spec.cluster.link.gbitPerS / one.part.value;
        all.push_back({std::move(one), {}, severity});
    }
    for (const FaultSpec& fault : spec.faults) {
        const auto isKnown = [&](const SlowPart& one) { return one.fault && isSameFault(*one.fault, fault); };
        if (fault.kind != FaultKind::Kill && std::ranges::none_of(all, isKnown))
            all.push_back(
                {{{CausePart::What::Fault, static_cast<std::int32_t>(fault.worker)}, {}}, fault, 4});
    }
    return all;
}

/// By worker, the most severe first. The rest is one group, which bounds the number of repetitions.
std::vector<PartIndices> groupsOf(std::vector<SlowPart>& all) {
    constexpr std::size_t kMaxGroups = 8;
    std::ranges::stable_sort(all, std::greater(), &SlowPart::severity);
    std::vector<PartIndices> groups;
    std::map<std::int32_t, std::size_t> ofRank;
    for (std::size_t i = 0; i < all.size(); ++i) {
        std::size_t group = std::min(groups.size(), kMaxGroups - 1);
        if (const auto rank = all[i].part.rank) group = ofRank.try_emplace(*rank, group).first->second;
        groups.resize(std::max(groups.size(), group + 1));
        groups[group].insert(i);
    }
    return groups;
}

RunSpec withoutSuspects(RunSpec spec, const std::vector<SlowPart>& all, const PartIndices& removed) {
    const std::vector<WorkerOverride> before = spec.cluster.overrides;
    for (const std::size_t i : removed)
        if (const auto& fault = all[i].fault)
            std::erase_if(spec.faults, [&](const FaultSpec& one) { return isSameFault(one, *fault); });
        else
            all[i].repair(spec.cluster);
    // For clients, any override counts.
    std::erase_if(spec.cluster.overrides, [&, &link = spec.cluster.link](WorkerOverride own) {
        if (std::ranges::count(before, own) > 0) return false;
        if (own.gbitPerS == link.gbitPerS) own.gbitPerS.reset();
        if (own.latencyUs == link.latencyUs) own.latencyUs.reset();
        return own == WorkerOverride{own.worker};
    });
    return spec;
}

/// Beyond three parts of a kind, the last one stands for the rest.
void addPart(std::vector<CausePart>& parts, const CausePart& part) {
    constexpr std::ptrdiff_t kMaxNamed = 3;
    if (!part.rank || std::ranges::count(parts, part.what, &CausePart::what) <= kMaxNamed)
        return parts.push_back(part);
    std::ranges::find(parts.rbegin(), parts.rend(), part.what, &CausePart::what)->count += 1;
}

RepeatedCause searchCause(RunReplay& replay, RepeatedCause cause, std::vector<SlowPart> all, double seconds) {
    constexpr double kNegligible = 0.01;
    constexpr std::size_t kMaxPruned = 4;
    const std::vector<PartIndices> groups = groupsOf(all);
    std::map<PartIndices, double> gains{{{}, 0}};
    const auto gainWithout = [&](const PartIndices& removed) {
        if (!gains.contains(removed))
            gains[removed] = 1 - replay.secondsWith(withoutSuspects(cause.simulated, all, removed)) / seconds;
        return gains.at(removed);
    };
    const auto joint = findJointCause(groups.size(), 1, kNegligible, [&](const std::vector<bool>& repaired) {
        PartIndices removed;
        for (std::size_t group = 0; group < groups.size(); ++group)
            if (repaired[group]) removed.insert(groups[group].begin(), groups[group].end());
        return 1 - gainWithout(removed);
    });
    PartIndices named, every;
    for (std::size_t i = 0; i < all.size(); ++i) every.insert(i);
    cause.repaired = withoutSuspects(cause.simulated, all, every);
    if (!joint) return cause;
    for (const std::size_t group : joint->suspects) named.insert(groups[group].begin(), groups[group].end());
    for (const std::size_t group : joint->suspects)
        for (const std::size_t i : groups[group]) {
            PartIndices fewer = named;
            fewer.erase(i);
            const bool mayBeHarmless = groups[group].size() > 1 && groups[group].size() <= kMaxPruned;
            if (mayBeHarmless && gainWithout(fewer) > joint->stepSeconds - kNegligible) {
                named = fewer;
                continue;
            }
            addPart(cause.parts, all[i].part);
            if (all[i].fault) cause.faults.push_back(*all[i].fault);
        }
    cause.cost = gainWithout(named);
    cause.costOfAll = std::max(cause.cost, gainWithout(every));
    return cause;
}

}  // namespace

std::optional<RepeatedCause> findRepeatedCause(const DiagnosisInput& input) {
    if (!input.finished) return std::nullopt;
    const FinishedSteps& finished = *input.finished;
    const RunSpec& real = finished.run.spec();
    const bool isClass = real.runOn == RunOn::Lab;
    if (isClass ? !input.prediction.delay || !finished.machines.hasLinks() : !hasModelledTimes(real))
        return std::nullopt;
    if (traitsOf(real).represented || traitsOf(real).outside) return std::nullopt;
    RunSpec spec = isClass ? simulatedClass(real, finished.machines) : asSimulation(real);
    spec.faults = faultsOfSteps(finished, input.measured);
    // The measured speeds of a class include its slowed workers.
    if (isClass) std::erase_if(spec.faults, [](const FaultSpec& one) { return one.kind == FaultKind::Slow; });
    try {
        const RealMachines machines = isClass ? realMachinesOf(finished.machines) : RealMachines{};
        std::vector<SlowPart> suspects = suspectsOf(spec, machines, input.prediction.delay);
        if (suspects.empty()) return std::nullopt;
        RunReplay replay(finished, input.measured.steps);
        // Costs are only as good as the repetition. A real run has noise that no simulation repeats.
        const double seconds = replay.secondsWith(spec),
                     tolerance = real.runOn == RunOn::Virtual ? 0.01 : 0.15;
        if (!(std::abs(seconds / input.measured.seconds - 1) <= tolerance)) return std::nullopt;
        return searchCause(replay, {.simulated = std::move(spec), .machines = machines}, std::move(suspects),
                           seconds);
    } catch (const std::runtime_error&) {
        return std::nullopt;  // the budget is spent, a fault ends the run, or a model needs missing data
    }
}

}  // namespace rondo
