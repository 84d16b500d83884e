#include "ui/views/topology/federated_roster.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "engine/algorithms/federated/client_availability.h"
#include "engine/algorithms/federated/client_devices.h"

namespace rondo::ui {

std::vector<int> clientsToShow(const DiagramScene& scene, const FederatedRound& round, int room) {
    const auto clients = static_cast<int>(clientsOf(scene.spec())->clients);
    std::set<int> shown;
    const auto add = [&](int client) {
        if (client >= 0 && client < clients && std::ssize(shown) < room) shown.insert(client);
    };
    if (scene.names().clients) add(scene.bottleneck.rank.value_or(kNone));
    for (const FaultHappened& fault : scene.run().faults())
        if (2 * std::ssize(shown) < room) add(fault.stamp.rank.value);
    for (int client = 0; scene.run().clients().hasSeats() && client < clients; ++client)
        if (scene.run().clients().seat(client) == ClientHistory::Seat::Phone) add(client);
    for (const ClientReturned& result : round.results)
        if (scene.isByzantine(result.client)) add(result.client);
    for (const ClientReturned& result : round.results) add(result.client);
    // Idle attackers get half of the remaining room, so that they don't seem to be the only idle clients.
    const auto withAttackers = (std::ssize(shown) + room + 1) / 2;
    for (int client = 0; scene.run().trust().any() && client < clients && std::ssize(shown) < withAttackers;
         ++client)
        if (scene.isByzantine(client)) add(client);
    for (int client = 0; client < room; ++client) add(client);
    return {shown.begin(), shown.end()};
}

OfflineClients::OfflineClients(const RunSpec& spec) {
    const auto goesOffline = [](const DeviceSpec& device) {
        return device.available < 1 || std::isfinite(profileOf(device).batteryJoules);
    };
    if (spec.runOn == RunOn::Virtual && std::ranges::any_of(spec.cluster.devices, goesOffline))
        devices_ = dealDevices(spec.cluster, clientsOf(spec)->clients, static_cast<std::uint64_t>(spec.seed));
}

bool OfflineClients::wasOffline(const RunStore& run, const FederatedRound& round, int client) const {
    if (round.results.empty() ||
        client >= std::min<std::int64_t>(std::ssize(devices_), run.clients().count()))
        return false;
    const RunSpec& spec = run.spec();
    const auto index = static_cast<std::size_t>(client);
    const DeviceProfile device = profileOf(spec.cluster.devices[devices_[index]], spec.privacy);
    const Nanoseconds selection = std::ranges::max(round.results, {}, &ClientReturned::begin).begin;
    const ClientHistory::Client& past = run.clients().client(client);
    if (past.latest && past.latest->stamp.at <= selection && past.joules >= (1 - 1e-9) * device.batteryJoules)
        return true;
    ClientAvailability availability(static_cast<std::uint64_t>(spec.seed), index, device.available);
    return std::holds_alternative<DifferentialPrivacySpec>(spec.privacy)
               ? !availability.isOnlineIn(round.results.front().round)
               : !availability.isOnlineAt(selection);
}

}  // namespace rondo::ui
