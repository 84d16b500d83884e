#include "ui/run/store/links.h"

#include <algorithm>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/results/simulated_class.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo::ui {

bool hasKnownBandwidth(const RunSpec& spec) {
    return hasModelledLinks(spec) && spec.cluster.devices.empty() && !spec.cluster.times.messageMs &&
           !traitsOf(spec).represented;
}

int machineBehind(LinkId arrow, const ClusterLinks& links, int workers) {
    const auto [from, to] = arrow;
    if (std::max(from, to) >= workers) return std::min(from, to);
    return links.terms({{.index = to}, false}).bytesPerSecond < links.nic(from).bytesPerSecond ? to : from;
}

LinkCapacities::LinkCapacities(const RunSpec& spec, MeasuredClass measured)
    : measured_(std::move(measured)),
      workers_(static_cast<int>(watchedRanks(spec))),
      servers_(serversOf(spec)),
      known_(hasKnownBandwidth(spec)),
      knowsServer_(known_) {
    const bool simulatesClients = traitsOf(spec).hasClients() && spec.runOn == RunOn::Virtual;
    if (simulatesClients) {
        const ClusterSpec& given = spec.cluster;
        cluster_ = clusterOfClients(spec);
        // Hosted clients have the link of whichever worker is free.
        known_ = known_ && (given.overrides.empty() || !given.clientsOnWorkers);
    } else if (known_) {
        cluster_ = shapedClusterOf(spec);
        takesTurns_ = !sharesFairly(cluster_);
    } else if (measured_.hasLinks()) {
        cluster_ = simulatedClass(spec, measured_).cluster;
        cluster_.groups.size = 0;  // racks only group its workers
        const auto isExact = [](const MeasuredMachine& machine) {
            return machine.mbitPerS() && !machine.atLeast;
        };
        known_ = std::ranges::all_of(measured_.machines, isExact);
    }
    links_ = ClusterLinks(cluster_, workers_, traitsOf(spec).siteRounds > 0);
}

const MeasuredMachine* LinkCapacities::machineOf(int rank) const {
    if (measured_.machines.empty() || rank < 0) return nullptr;
    if (rank >= workers_ && rank < workers_ + servers_) return &measured_.host;
    const auto index = static_cast<std::size_t>(rank < workers_ ? rank : rank - servers_);
    if (index < measured_.machines.size()) return &measured_.machines[index];
    return rank == workers_ ? &measured_.host : nullptr;  // as the relay
}

std::optional<double> LinkCapacities::of(LinkDirection direction) const {
    if (const auto [kind, rank] = direction.link; kind == NetworkLink::Kind::Machine) {
        if (const MeasuredMachine* machine = machineOf(rank)) {
            const auto mbitPerS = direction.outgoing ? machine->upMbitPerS : machine->downMbitPerS;
            return mbitPerS && !machine->atLeast ? std::optional(*mbitPerS * 1e6 / 8) : std::nullopt;
        }
        const bool isServer = rank >= workers_ && rank < workers_ + std::max(1, servers_);
        if (!measured_.machines.empty() || !(isServer ? knowsServer_ : known_)) return std::nullopt;
    }
    return links_.terms(direction).bytesPerSecond;
}

NetworkLink LinkCapacities::behind(LinkId arrow) const {
    const int site = links_.slowerSite(arrow.from, arrow.to);
    if (std::max(arrow.from, arrow.to) < workers_ && site != kNone)
        return {NetworkLink::Kind::Uplink, takesTurns_ ? arrow.from : site};
    return {.index = ownerOfLink(machineBehind(arrow, links_, workers_))};
}

}  // namespace rondo::ui
