#include "engine/diagnosis/repeated_cause.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "engine/estimate/joint_delay.h"
#include "engine/estimate/predict_delay.h"
#include "engine/estimate/run_replay.h"
#include "engine/results/simulated_class.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

struct SlowPart : SuspectPart {
    std::optional<FaultSpec> fault = {};  ///< stands for all of its kind at the same worker or link
    double severity = 0;                  ///< only decides which are tried singly
    std::vector<CausePart> links = {};    ///< if it stands for these together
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

std::vector<SlowPart> suspectsOf(const RunSpec& spec, const RealMachines& real) {
    std::vector<SlowPart> all;
    for (SuspectPart& one : suspectsIn(spec, real)) {
        double severity = 2;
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

bool isSlowLink(const SlowPart& suspect) {
    return suspect.part.what == CausePart::What::SlowLink;
}

/// The slow workers' links and the shared ones, the busiest first. The server's link and a medium for all are
/// overheads of the strategy, so they are tested only beside a site or a slow link, or if the prediction
/// names them.
std::vector<CausePart> rankingOf(const DiagnosisInput& input, const RepeatedCause& cause,
                                 const std::vector<SlowPart>& suspects) {
    std::vector<CausePart> slow;
    for (const SlowPart& one : suspects)
        if (isSlowLink(one)) slow.push_back(one.part);
    std::vector<BytesBetween> traffic;
    if (input.measured.places.empty() && input.spec.runOn == RunOn::Virtual)
        for (const LinkReport& link : input.traffic)
            traffic.push_back({link.from, link.to, static_cast<double>(link.traffic.payloadBytes)});
    std::vector<CausePart> ranking = suspectLinksOf(cause.simulated, cause.machines, slow, traffic);
    const auto& predicted = input.prediction.delay;
    const bool isTested = !slow.empty() ||
                          (predicted && std::ranges::any_of(predicted->parts, isSharedLink)) ||
                          std::ranges::count(ranking, CausePart::What::Uplink, &CausePart::what) > 0;
    if (!isTested)
        std::erase_if(ranking, [](const CausePart& link) { return isSharedLink(link) && !link.site; });
    return ranking;
}

/// Makes the links that limit the run one suspect, in place of all slow links, if a shared link is among
/// them.
void suspectLimitingLinks(RunReplay& replay, RunSpec spec, std::span<const CausePart> ranking, double seconds,
                          std::vector<SlowPart>& all) {
    constexpr double kHidden = 0.01;
    if (std::ranges::none_of(ranking, isSharedLink)) return;
    const auto search = [&] {
        return limitingLinks(ranking, spec.cluster, kHidden * seconds, [&](const ClusterSpec& cluster) {
            RunSpec changed = spec;
            changed.cluster = cluster;
            return seconds - replay.secondsWith(changed);
        });
    };
    std::vector<CausePart> links = search();
    PartIndices others;
    for (std::size_t i = 0; i < all.size(); ++i)
        if (!isSlowLink(all[i])) others.insert(i);
    // A straggler or a fault may hide them.
    if (links.empty() && !others.empty()) {
        spec = withoutSuspects(spec, all, others);
        seconds = replay.secondsWith(spec);
        links = search();
    }
    if (std::ranges::none_of(links, isSharedLink)) return;
    std::erase_if(all, isSlowLink);
    const auto repair = [links](ClusterSpec& one) { one = withFasterLinks(one, links, kUnlimitedFactor); };
    all.push_back({{{links.front().what}, repair}, {}, HUGE_VAL, links});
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
            if (all[i].links.empty()) addPart(cause.parts, all[i].part);
            for (const CausePart& link : all[i].links) addPart(cause.parts, link);
            if (all[i].fault) cause.faults.push_back(*all[i].fault);
        }
    cause.cost = gainWithout(named);
    cause.costOfAll = std::max(cause.cost, gainWithout(every));
    return cause;
}

RunReplay replayOf(const DiagnosisInput& input) {
    const FinishedSteps& finished = *input.finished;
    return {finished.run,
            {input.measured.steps, finished.firstStep, finished.amounts, finished.endsAsPlanned,
             finished.samples}};
}

}  // namespace

double costOfLinks(const DiagnosisInput& input, const RepeatedCause& cause,
                   std::span<const CausePart> links) try {
    RunReplay replay = replayOf(input);
    const double seconds = replay.secondsWith(cause.simulated);
    RunSpec unlimited = cause.simulated;
    unlimited.cluster = withFasterLinks(unlimited.cluster, links, kUnlimitedFactor);
    return 1 - replay.secondsWith(unlimited) / seconds;
} catch (const std::runtime_error&) {
    return 0;  // the budget is spent
}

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
        RepeatedCause cause{.simulated = spec,
                            .machines = isClass ? realMachinesOf(finished.machines) : RealMachines{}};
        std::vector<SlowPart> suspects = suspectsOf(spec, cause.machines);
        const std::vector<CausePart> ranking = rankingOf(input, cause, suspects);
        if (suspects.empty() && ranking.empty()) return std::nullopt;
        RunReplay replay = replayOf(input);
        // Costs are only as good as the repetition. A real run has noise that no simulation repeats.
        const double seconds = replay.secondsWith(spec),
                     tolerance = real.runOn == RunOn::Virtual ? 0.01 : 0.15;
        if (!(std::abs(seconds / input.measured.seconds - 1) <= tolerance)) return std::nullopt;
        suspectLimitingLinks(replay, std::move(spec), ranking, seconds, suspects);
        return searchCause(replay, std::move(cause), std::move(suspects), seconds);
    } catch (const std::runtime_error&) {
        return std::nullopt;  // the budget is spent, a fault ends the run, or a model needs missing data
    }
}

}  // namespace rondo
