#include "engine/training/coordinator/class_findings.h"

#include <algorithm>

#include "engine/results/simulated_class.h"

namespace rondo {

void wordWithFindings(Delay& delay, const RunSpec& real, const ClassEvidence& evidence,
                      std::span<const std::string> since) {
    if (delay.parts.empty()) return;
    RealMachines machines = realMachinesOf(evidence.measured);
    for (const MachineFindings& found : evidence.findings)
        machines.links.push_back(
            {since[machines.links.size()], found.packetLoss, found.onlyPeer, found.peerIsFastHost});
    delay.cause = describeCause(delay.parts, simulatedClass(real, evidence.measured), machines);
    if (isLinkOfPair(delay.parts.front(), machines)) delay.rank.reset();
}

void addCaveat(Bottleneck& found, const Prediction& prediction, const ClassEvidence& evidence) {
    const auto mayBeForeignTraffic = [&](const CausePart& part) {
        using enum CausePart::What;
        if (part.what != SlowLink && part.what != ServerLink && part.what != SaturatedServerLink)
            return part.what == Uplink;
        const MachineFindings& machine = evidence.findings.at(static_cast<std::size_t>(*part.rank));
        return machine.slowSince && machine.packetLoss == 0;
    };
    if (found.isSimulated && std::ranges::any_of(prediction.delay.value().parts, mayBeForeignTraffic))
        found.addRemark("Other people's traffic on the same link would look the same.");
}

void explainLackingTime(Delay& delay, const ClassEvidence& evidence, double simulatedStep,
                        double measuredStep) {
    constexpr double kLongWait = 0.3, kOutlier = 2.5, kNotableFraction = 0.25;
    const double lacking = measuredStep - simulatedStep;
    const std::size_t machines = evidence.measured.machines.size();
    if (lacking < kNotableFraction * measuredStep || machines < 2) return;
    const auto workers = std::span(evidence.findings).first(machines);
    const auto blame = [&](auto machine, CausePart::What what, double fraction) {
        const auto rank = static_cast<std::int32_t>(machine - workers.begin());
        const double seconds =
            std::min(fraction * measuredStep, lacking + (delay.rank == rank ? delay.stepSeconds : 0));
        // What all machines share is no excuse for one that holds up the others.
        const bool isShared = !delay.rank || delay.kind == BottleneckKind::Server;
        if (isShared || seconds > delay.stepSeconds) delay = Delay::of({{what, rank, fraction}}, seconds);
    };

    const auto frozen = std::ranges::max_element(workers, {}, &MachineFindings::standstill);
    const auto standsFarLess = [&](const MachineFindings& other) {
        return kOutlier * other.standstill <= frozen->standstill;
    };
    if (frozen->standstill >= MachineFindings::kLongStandstill &&
        2 * std::ranges::count_if(workers, standsFarLess) >= std::ssize(workers))
        return blame(frozen, CausePart::What::Standstill, frozen->standstill);
    const auto starved = std::ranges::max_element(workers, {}, &MachineFindings::coreWait);
    const auto waitsFarLess = [&](const MachineFindings& other) {
        return other.coreWait > 0 && kOutlier * other.coreWait <= starved->coreWait;
    };
    if (starved->coreWait >= kLongWait &&
        2 * std::ranges::count_if(workers, waitsFarLess) >= std::ssize(workers))
        return blame(starved, CausePart::What::CoreWait, starved->coreWait);
    const auto lossy = std::ranges::max_element(workers, {}, &MachineFindings::packetLoss);
    if (lossy->packetLoss > 0) blame(lossy, CausePart::What::LossyLink, 1);
}

}  // namespace rondo
