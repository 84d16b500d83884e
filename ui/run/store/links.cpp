
#include "ui/run/store/links.h"

#include <algorithm>
#include <cmath>

namespace rondo::ui {

LinkCapacities::LinkCapacities(const RunSpec& spec) {
    const ClusterSpec& cluster = spec.cluster;
    if (!cluster.devices.empty() || cluster.times.messageMs) return;
    links_.emplace(traitsOf(spec).hasClients() ? ClusterSpec{.link = {.gbitPerS = cluster.link.gbitPerS}}
                                               : cluster);
}

std::optional<double> LinkCapacities::of(LinkId link) const {
    return links_ ? std::optional(links_->between(link.from, link.to).bytesPerSecond) : std::nullopt;
}

std::optional<double> LinkCapacities::total(int ranks) const {
    if (!links_) return std::nullopt;
    double sum = 0;
    for (int rank = 0; rank < ranks; ++rank) sum += links_->nic(rank).bytesPerSecond;
    return sum;
}

void RateHistory::add(double seconds, double amount) {
    if (!(seconds >= 0)) return;
    while (seconds >= binSeconds * kMostBins) {
        for (std::size_t i = 0; i < bytes.size(); i += 2) {
            bytes[i / 2] = bytes[i] + (i + 1 < bytes.size() ? bytes[i + 1] : 0);
        }
        bytes.resize((bytes.size() + 1) / 2);
        binSeconds *= 2;
    }
    const auto bin = std::min(static_cast<std::size_t>(seconds / binSeconds), kMostBins - 1);
    if (bin >= bytes.size()) bytes.resize(bin + 1, 0);
    bytes[bin] += amount;
}

void RateHistory::add(double begin, double end, double amount) {
    begin = std::max(begin, 0.0);
    if (!(begin < end)) return add(end, amount);
    // Widens the bins until they reach the end. A transfer that ends on a boundary doesn't open the next bin.
    add(std::nextafter(end, begin), 0);
    double left = amount;
    for (auto bin = std::min(static_cast<std::size_t>(begin / binSeconds), bytes.size() - 1);; ++bin) {
        const double binEnd = static_cast<double>(bin + 1) * binSeconds;
        const bool last = binEnd >= end || bin + 1 == bytes.size();
        const double later = last ? 0 : amount * (end - binEnd) / (end - begin);
        bytes[bin] += left - later;
        if (last) return;
        left = later;
    }
}

}  // namespace rondo::ui
