#pragma once

#include <cstdint>
#include <limits>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// A client's device: what its time and energy in virtual time are computed from.
struct DeviceProfile {
    double gflops = 0;
    double latency = 0;                         ///< α, seconds, each way
    double downPerSecond = 0, upPerSecond = 0;  ///< bytes
    double batteryJoules =
        std::numeric_limits<double>::infinity();  ///< available for training in total; infinity: mains power
    double joulesPerGflop = 0, joulesPerMb = 0;
    double available = 1, dropout = 0, broken = 0;  ///< as in DeviceSpec
};

/// A device of the settings: the values of its kind, except for those given. The kinds' values are our own
/// round figures of a plausible size:
///            GFLOP/s  Mbit/s down  up  battery J  J/GFLOP  J/MB
///   phone          8           20  10      4,000      0.4   1.0    a tenth of 11 Wh; a mobile network
///   raspberry      6           50  25          –      1.0   0.2    on mains
///   laptop        50          100  50     18,000      0.4   0.1    a tenth of 50 Wh
DeviceProfile profileOf(const DeviceSpec& device);
/// The same in a training run. Under differential privacy with secure aggregation, no battery runs out: the
/// devices train only while they are charging.
DeviceProfile profileOf(const DeviceSpec& device, const PrivacySpec& privacy);
/// The device of all clients if the settings name none: like a worker of the cluster.
DeviceProfile profileOf(const ClusterSpec& cluster);

/// The device of each client of a federated run: one of `cluster.devices`, or a copy of its worker. Its
/// latency is the highest on its way to the server, apart from that of the server's own link.
std::vector<DeviceProfile> profilesOfClients(const RunSpec& spec);

/// The index of each client's device, distributed at random by the shares in the settings; empty if they name
/// no devices.
std::vector<std::uint8_t> dealDevices(const ClusterSpec& cluster, std::int64_t clients, std::uint64_t seed);

}  // namespace rondo
