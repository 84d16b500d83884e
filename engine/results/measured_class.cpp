#include "engine/results/measured_class.h"

#include <utility>

#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"

namespace rondo {

std::string MeasuredMachine::bandwidthText() const {
    const auto rate = mbitPerS();
    return rate ? (atLeast ? "at least " : "") + formatBandwidth(*rate / 1e3) : "";
}

std::string MeasuredMachine::text() const {
    std::string text = mbitPerS() ? bandwidthText() : "bandwidth unknown";
    if (upMbitPerS != downMbitPerS)
        text += upMbitPerS < downMbitPerS ? " up (faster down)" : " down (faster up)";
    if (roundTripMs) text += ", " + formatLatency(*roundTripMs / 1e3) + " round trip";
    if (gflops) text += ", " + roundedNumber(*gflops, 2) + " GFLOP/s on this model";
    return relayed ? text + ", relayed" : text;
}

void MeasuredClass::sortSites() {
    std::vector<std::int64_t> order;
    for (std::int64_t site = 0; site < std::ssize(sites); ++site)
        if (std::ranges::count(machines, site, &MeasuredMachine::site) > 0) order.push_back(site);
    const std::vector<MeasuredSite> before = std::exchange(sites, {});
    std::ranges::stable_sort(order, {}, [&](std::int64_t index) {
        const MeasuredSite& site = before[static_cast<std::size_t>(index)];
        return std::pair(!site.isCertain, site.mbitPerS());
    });
    for (const std::int64_t site : order) sites.push_back(before[static_cast<std::size_t>(site)]);
    for (MeasuredMachine& machine : machines)
        if (machine.site) machine.site = std::ranges::find(order, *machine.site) - order.begin();
}

std::string MeasuredClass::nameOfSite(std::size_t site) const {
    if (sites.at(site).isCertain || sites[site].atLeast) return "Site " + std::to_string(site + 1);
    const bool isFirst = site == 0 || sites[site - 1].isCertain;
    return isFirst ? "Slow together" : "Slow together " + std::to_string(site + 1);
}

std::vector<std::string> MeasuredClass::names() const {
    std::vector<std::string> all(machines.size());
    std::ranges::transform(machines, all.begin(), &MeasuredMachine::name);
    return all;
}

}  // namespace rondo
