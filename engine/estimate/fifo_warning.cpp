#include "engine/estimate/fifo_warning.h"

#include <algorithm>

#include "engine/estimate/predict.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

/// The simulation of the run, with each link fault as a slow link from the start. Predictions ignore faults.
RunSpec withFaultsAsSlowLinks(const RunSpec& spec) {
    constexpr double kSlownessOfCut = 100;
    RunSpec steady = asSimulation(spec);
    steady.faults.clear();
    std::vector<WorkerOverride>& overrides = steady.cluster.overrides;
    for (const FaultSpec& fault : spec.faults) {
        if (fault.kind != FaultKind::CutLink && fault.kind != FaultKind::DegradeLink) continue;
        auto own = std::ranges::find(overrides, fault.worker, &WorkerOverride::worker);
        if (own == overrides.end()) own = overrides.insert(own, {.worker = fault.worker});
        const double slowness = fault.kind == FaultKind::CutLink ? kSlownessOfCut : fault.factor;
        const double usual = spec.cluster.link.gbitPerS;
        own->gbitPerS = std::min(own->gbitPerS.value_or(usual), usual / slowness);
    }
    return steady;
}

/// True if a server has a worker on a much slower link, for which the other workers need not wait.
bool blocksIndependentWorkers(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool waitsForAll = traits.synchrony == Synchrony::Synchronous && !traits.skipsSteps();
    if (traits.servers == 0 || waitsForAll || spec.cluster.serverLink.given()) return false;
    return std::ranges::any_of(spec.cluster.overrides, [usual = spec.cluster.link.gbitPerS](const auto& own) {
        return 2 * std::min(own.gbitPerS.value_or(usual), own.downGbitPerS.value_or(usual)) <= usual;
    });
}

bool isFasterWithFairSharing(const ResolvedRun& run) {
    constexpr std::int64_t kMaxWorkers = 64;  // larger predictions with fair sharing would delay the run
    constexpr double kNotableRatio = 1.1;
    if (run.spec().workers > kMaxWorkers) return false;
    RunSpec spec = run.spec();
    spec.stop = {.steps = 4 * traitsOf(spec).stepsPerRound};
    spec.split = IidSplit{};
    spec.quantitySkew = 0;
    const auto secondsWith = [&](LinkSharing sharing) {
        spec.cluster.link.setSharing(sharing);
        return predict(run.with(spec)).seconds;
    };
    try {
        const auto fifo = secondsWith(LinkSharing::Fifo), fair = secondsWith(LinkSharing::Fair);
        return fifo && fair && *fifo > kNotableRatio * *fair;
    } catch (const std::runtime_error&) {
        return false;  // the run deadlocks or outlasts simulated time, which it reports itself
    }
}

}  // namespace

std::string fifoWarning(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    if (spec.cluster.link.sharing != LinkSharing::Fifo || !hasModelledLinks(spec) || clientsOf(spec) ||
        !canShareFairly(asSimulation(spec)) || !workerLinksDiffer(spec))
        return {};
    const RunSpec steady = withFaultsAsSlowLinks(spec);
    if (!blocksIndependentWorkers(steady) && !isFasterWithFairSharing(run.with(steady))) return {};
    const std::string cause =
        "A slow link also holds up other workers here, because fifo link sharing sends one message at a "
        "time. "
        "Real TCP connections share a link. ";
    if (!canShareFairly(spec)) return cause + "With racks, the machines of a class cannot do the same.";
    return cause + "Set cluster.link.sharing to fair to do the same.";
}

}  // namespace rondo
