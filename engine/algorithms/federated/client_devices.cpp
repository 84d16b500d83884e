#include "engine/algorithms/federated/client_devices.h"

#include <algorithm>
#include <cmath>

#include "engine/base/random.h"
#include "engine/comm/cluster_links.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

constexpr double kBytesPerMbit = 1e6 / 8, kBytesPerGbit = 1e9 / 8;
constexpr double kLatency = 0.025;  ///< in seconds, between a phone or home computer and a distant server

struct Kind {
    double gflops, downMbit, batteryJoules, joulesPerGflop, joulesPerMb;
};
constexpr double kMains = std::numeric_limits<double>::infinity();

Kind kindOf(DeviceKind kind) {
    switch (kind) {
        case DeviceKind::Phone:
            return {8, 20, 4000, 0.4, 1.0};
        case DeviceKind::Raspberry:
            return {6, 50, kMains, 1.0, 0.2};
        case DeviceKind::Laptop:
            return {50, 100, 18'000, 0.4, 0.1};
    }
    return {};
}

}  // namespace

DeviceProfile profileOf(const DeviceSpec& device) {
    const Kind kind = kindOf(device.kind);
    const double down = device.downMbitPerS.value_or(kind.downMbit);
    DeviceProfile profile;
    profile.gflops = device.gflops.value_or(kind.gflops);
    profile.latency = kLatency;
    profile.downPerSecond = down * kBytesPerMbit;
    profile.upPerSecond = device.upMbitPerS.value_or(down / 2) * kBytesPerMbit;
    profile.batteryJoules = device.batteryJoules.value_or(kind.batteryJoules);
    profile.joulesPerGflop = device.joulesPerGflop.value_or(kind.joulesPerGflop);
    profile.joulesPerMb = device.joulesPerMb.value_or(kind.joulesPerMb);
    profile.available = device.available;
    profile.dropout = device.dropout;
    profile.broken = device.broken;
    return profile;
}

DeviceProfile profileOf(const DeviceSpec& device, const PrivacySpec& privacy) {
    DeviceProfile profile = profileOf(device);
    if (std::holds_alternative<DifferentialPrivacySpec>(privacy) && usesSecureAggregation(privacy))
        profile.batteryJoules = device.batteryJoules.value_or(kMains);
    return profile;
}

DeviceProfile profileOf(const ClusterSpec& cluster) {
    DeviceProfile profile;
    profile.gflops = cluster.deviceGflops;
    profile.latency = cluster.link.latencyUs * 1e-6;
    profile.downPerSecond = profile.upPerSecond = cluster.link.gbitPerS * kBytesPerGbit;
    return profile;
}

std::vector<DeviceProfile> profilesOfClients(const RunSpec& spec) {
    const auto clients = static_cast<int>(clientsOf(spec)->clients);
    const ClusterSpec cluster = clusterOfClients(spec);
    std::vector<DeviceProfile> profiles;
    for (const std::uint8_t device :
         dealDevices(spec.cluster, clients, static_cast<std::uint64_t>(spec.seed)))
        profiles.push_back(profileOf(spec.cluster.devices[device], spec.privacy));
    profiles.resize(static_cast<std::size_t>(clients), profileOf(cluster));
    const ClusterLinks links(cluster, clients, traitsOf(spec).siteRounds > 0);
    for (const WorkerOverride& own : cluster.overrides) {
        DeviceProfile& profile = profiles[static_cast<std::size_t>(own.worker)];
        const NetworkLink link{.index = static_cast<int>(own.worker)};
        profile.gflops *= own.speed;
        profile.latency = links.terms({link}).latency;
        profile.upPerSecond = links.terms({link, true}).bytesPerSecond;
        profile.downPerSecond = links.terms({link, false}).bytesPerSecond;
    }
    if (spec.cluster.clientsOnWorkers || !sitesHaveEffect(spec)) return profiles;
    const std::vector<Rank> servers = serversOfClients(spec);
    for (Rank client{0}; DeviceProfile & profile : profiles) {
        profile.latency =
            std::max(profile.latency, links.uplinkLatency(client.value, servers[client.index()].value));
        ++client.value;
    }
    return profiles;
}

std::vector<std::uint8_t> dealDevices(const ClusterSpec& cluster, std::int64_t clients, std::uint64_t seed) {
    std::vector<std::uint8_t> devices;
    if (cluster.devices.empty()) return devices;
    double all = 0, until = 0;
    for (const DeviceSpec& device : cluster.devices) all += device.share;
    for (std::size_t i = 0; i < cluster.devices.size(); ++i) {
        until += cluster.devices[i].share;
        const auto end = i + 1 == cluster.devices.size()
                             ? clients
                             : std::llround(until / all * static_cast<double>(clients));
        devices.resize(static_cast<std::size_t>(end), static_cast<std::uint8_t>(i));
    }
    Random random(seedFor(seed, "devices"));
    random.shuffle(std::span(devices));
    return devices;
}

}  // namespace rondo
