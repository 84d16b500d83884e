#include "engine/results/fault_costs.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "engine/algorithms/shared_budget.h"
#include "engine/estimate/fault_replay.h"
#include "engine/estimate/joint_delay.h"

namespace rondo {

namespace {

/// Bounds the number of dry runs. The faults beyond them are one more suspect.
constexpr std::size_t kMaxSingleSuspects = 5;

bool isSameCause(const FaultHappened& one, const FaultHappened& other) {
    return one.kind == other.kind && one.stamp.rank == other.stamp.rank && one.peer == other.peer;
}

/// What is left of it in the interval. In a whole run, a fault that was planned for a step stays at that step
/// when others are removed.
FaultSpec plannedAgain(const FaultHappened& fault, const RunSpec& spec, const MeasuredInterval& measured) {
    const double since = secondsOf(fault.stamp.at) - measured.begin;
    FaultSpec plan{.kind = fault.kind, .worker = fault.stamp.rank.value, .factor = fault.factor};
    if (fault.peer.value != kNone) plan.peer = fault.peer.value;
    if (std::isfinite(fault.seconds)) plan.forSeconds = fault.seconds + std::min(0.0, since);
    const bool wasTimed = std::ranges::any_of(spec.faults, [&](const FaultSpec& own) {
        constexpr double kSameSecond = 1e-6;
        return own.kind == plan.kind && own.worker == plan.worker && own.atSecond &&
               std::abs(*own.atSecond - since) < kSameSecond;
    });
    if (measured.begin > 0 || wasTimed || fault.step == kNone)
        plan.atSecond = std::max(0.0, since);
    else
        plan.atStep = fault.step;
    return plan;
}

}  // namespace

std::optional<FaultCosts> replayFaults(const ResolvedRun& run, const MeasuredInterval& measured,
                                       bool endsAsPlanned) {
    if (measured.faults.empty() || !measured.places.empty()) return std::nullopt;
    const RunSpec& spec = run.spec();
    const std::int64_t ranks = spec.workers + serversOf(spec);
    std::vector<FaultSpec> plans;
    std::vector<FaultHappened> causes;
    std::vector<std::optional<std::size_t>> suspectOf;  // by plan; a kill is no suspect
    for (const FaultHappened& fault : measured.faults) {
        const double began = secondsOf(fault.stamp.at);
        if (began >= measured.begin + measured.seconds || began + fault.seconds < measured.begin) continue;
        if (fault.stamp.rank.value < 0 || std::max(fault.stamp.rank, fault.peer).value >= ranks)
            return std::nullopt;
        plans.push_back(plannedAgain(fault, spec, measured));
        suspectOf.emplace_back();
        if (fault.kind == FaultKind::Kill) continue;
        const auto known =
            std::ranges::find_if(causes, [&](const auto& one) { return isSameCause(one, fault); });
        suspectOf.back() = std::min(static_cast<std::size_t>(known - causes.begin()), kMaxSingleSuspects);
        if (known == causes.end()) causes.push_back(fault);
    }
    if (causes.empty()) return FaultCosts{};
    // What is left of a shared budget after the first steps is unknown.
    const bool isWholeRun = endsAsPlanned && (measured.begin == 0 || !sharesBudget(spec));
    const auto replay = FaultReplay::of(run, {measured.steps, measured.seconds, isWholeRun}, plans);
    if (!replay) return std::nullopt;

    std::map<std::vector<bool>, double> gains;
    const auto gainWithout = [&](const std::vector<bool>& suspects) {
        const auto [known, isNew] = gains.try_emplace(suspects);
        std::vector<bool> removed;
        removed.reserve(suspectOf.size());
        for (const auto& suspect : suspectOf) removed.push_back(suspect && suspects[*suspect]);
        if (isNew) known->second = replay->gainWithout(removed);
        return known->second;
    };
    const std::size_t suspects = std::min(causes.size(), kMaxSingleSuspects + 1);
    FaultCosts costs{.ofAll = gainWithout(std::vector<bool>(suspects, true))};
    constexpr double kNotableGain = 0.1;
    std::optional<JointCause> cause =
        findJointCause(suspects, 1, kNotableGain,
                       [&](const std::vector<bool>& removed) { return 1 - gainWithout(removed); });
    const bool isJoint = cause.has_value();
    for (std::size_t suspect = 0; !isJoint && suspect < suspects; ++suspect) {
        std::vector<bool> removed(suspects);
        removed[suspect] = true;
        if (const double gain = gainWithout(removed); !cause || gain > cause->stepSeconds)
            cause = JointCause{{suspect}, gain};
    }
    costs.ofNamed = cause->stepSeconds;
    for (const std::size_t suspect : cause->suspects) {
        const auto first = causes.begin() + static_cast<std::ptrdiff_t>(suspect);
        costs.named.insert(costs.named.end(), first,
                           suspect == kMaxSingleSuspects ? causes.end() : first + 1);
    }
    return costs;
}

}  // namespace rondo
