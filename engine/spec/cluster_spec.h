#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/names.h"

namespace rondo {

class SpecVisitor;

/// How concurrent transfers use a link: one after the other, or with a max-min fair share of its bandwidth.
enum class LinkSharing { Fifo, Fair };
constexpr auto namesOf(LinkSharing) {
    return nameList("fifo", "fair");
}

struct LinkSpec {
    double latencyUs = 50.0, gbitPerS = 1.0, jitterUs = 0.0;
    std::optional<double> secondGbitPerS;     ///< of a second card beside the first, used together with it
    LinkSharing sharing = LinkSharing::Fair;  ///< see linksInEffect() for the runs that ignore it
    void describe(SpecVisitor&);
    bool operator==(const LinkSpec&) const = default;
};
/// The link of each server. Empty values are those of the cluster's link.
struct ServerLinkSpec {
    std::optional<double> latencyUs = {}, gbitPerS = {}, downGbitPerS = {};
    bool given() const { return latencyUs || gbitPerS || downGbitPerS; }
    void describe(SpecVisitor&);
    bool operator==(const ServerLinkSpec&) const = default;
};
/// Racks of neighbouring ranks, and the uplink of each.
struct GroupsSpec {
    std::int64_t size = 0;  ///< ranks in a group; 0: no groups
    double latencyUs = 500.0, gbitPerS = 0.1;
    void describe(SpecVisitor&);
    bool operator==(const GroupsSpec&) const = default;
};
/// A place whose machines reach the common switch through one full-duplex uplink.
struct SiteSpec {
    std::string name = {};
    std::vector<std::int64_t> workers = {};  ///< numbers that the run does not have are ignored
    double gbitPerS = 0.1;
    std::optional<double> latencyUs = {};       ///< empty for the latency of the cluster's link
    std::optional<double> mediumGbitPerS = {};  ///< carries each message with an end in this site once
    std::optional<double> downGbitPerS = {};    ///< into the site, if it differs from `gbitPerS` out of it
    void describe(SpecVisitor&);
    bool operator==(const SiteSpec&) const = default;
};
/// What sets one worker apart from the others.
struct WorkerOverride {
    std::int64_t worker = 0;
    double speed = 1.0;  ///< factor on the device speed
    std::optional<double> latencyUs, gbitPerS;
    std::optional<double> memoryGb = {};
    std::optional<double> downGbitPerS = {};  ///< if it differs from the upload's `gbitPerS`
    bool relayed = false;                     ///< it reaches other workers through the server's link
    std::string name = {};                    ///< of its machine
    void describe(SpecVisitor&);
    bool operator==(const WorkerOverride&) const = default;
};
/// What one micro-batch takes in one layer of the model, as measured.
struct LayerTimesSpec {
    double forwardMs = 0, backwardInputMs = 0, backwardWeightMs = 0;
    void describe(SpecVisitor&);
    bool operator==(const LayerTimesSpec&) const = default;
};
/// Typed-in times instead of the modelled cost, in a simulation or on paced processes.
struct TimesSpec {
    std::optional<double> forwardMs, backwardInputMs, backwardWeightMs, updateMs, messageMs;
    std::vector<LayerTimesSpec> layers;  ///< instead of the first three
    std::optional<std::int64_t> samples =
        {};  ///< for which the passes' times are given; empty for any number
    /// The passes' times are those of one of this many equal stages. If empty, they hold for any stage.
    std::optional<std::int64_t> stages = {};
    bool ofStages() const { return forwardMs || backwardInputMs || backwardWeightMs; }
    /// True if a forward pass takes the same time for any number of samples.
    bool isConstantForward() const { return forwardMs && !samples; }
    bool givesPasses() const { return ofStages() || !layers.empty(); }
    bool given() const { return ofStages() || updateMs || messageMs || !layers.empty() || samples || stages; }
    void describe(SpecVisitor&);
    bool operator==(const TimesSpec&) const = default;
};

enum class DeviceKind { Phone, Raspberry, Laptop };
constexpr auto namesOf(DeviceKind) {
    return nameList("phone", "raspberry", "laptop");
}
/// A kind of device that clients are, with what sets it apart from the profile of its kind.
struct DeviceSpec {
    DeviceKind kind = DeviceKind::Phone;
    double share = 1.0;  ///< of the clients, beside the other devices' shares
    std::optional<double> gflops, downMbitPerS, upMbitPerS, batteryJoules, joulesPerGflop, joulesPerMb;
    double available = 1.0;  ///< share of the time in which it can be chosen
    double dropout = 0.0;    ///< chance that it is gone before it has answered
    double broken = 0.0;     ///< chance that what it sends is no number
    void describe(SpecVisitor&);
    bool operator==(const DeviceSpec&) const = default;
};

/// Saved requests of the planner hold these numbers, so new kinds are added at the end.
enum class GpuKind {
    A100With80Gb,
    A100With40Gb,
    H100With80Gb,
    H200With141Gb,
    B200With180Gb,
    L40S,
    A40,
    RtxA6000,
    A10G,
    L4,
    T4,
    V100With32Gb,
    V100With16Gb,
    Rtx5090,
    Rtx4090,
    Rtx3090
};
constexpr auto namesOf(GpuKind) {
    return nameList("a100-80gb", "a100-40gb", "h100-80gb", "h200", "b200", "l40s", "a40", "a6000", "a10g",
                    "l4", "t4", "v100-32gb", "v100-16gb", "rtx5090", "rtx4090", "rtx3090");
}
/// The GPUs and machines on which a large model is simulated. Empty values are those of the kind.
struct GpuSpec {
    GpuKind kind = GpuKind::A100With80Gb;
    std::optional<double> tflops, memoryGbPerS, nvlinkGbPerS, machineGbitPerS;
    std::int64_t perMachine = 8;
    void describe(SpecVisitor&);
    bool operator==(const GpuSpec&) const = default;
};

struct ClusterSpec {
    double deviceGflops = 50.0;
    std::optional<double> memoryGb = {};  ///< the capacity of each device; GB = 10⁹ bytes
    GpuSpec gpu = {};
    LinkSpec link;
    bool shaped = false;  ///< real links are slowed down to what `link` and the others say
    GroupsSpec groups;
    std::vector<WorkerOverride> overrides;
    std::vector<DeviceSpec> devices;  ///< of clients; none: all are as the cluster is
    TimesSpec times;
    ServerLinkSpec serverLink = {};
    std::optional<double> mediumGbitPerS = {};  ///< for all transfers together
    bool clientsOnWorkers = false;              ///< federated clients take turns on the workers' machines
    bool paced = false;  ///< a real worker sleeps for what remains of its modelled compute time
    std::optional<double> passOverheadMs = {};  ///< see passOverheadMsOf()
    double compressionCost = 1;                 ///< factor on the work of encoding and decoding
    double slowMotion = 1;                      ///< see slowMotionOf()
    std::vector<SiteSpec> sites = {};
    std::string serverSite = {};  ///< the name of the servers' site; empty if they are on the switch
    void describe(SpecVisitor&);
    /// Visits only the settings that apply to a script.
    void describeForScript(SpecVisitor&);
    bool operator==(const ClusterSpec&) const = default;
};

enum class FaultKind { Slow, Pause, CutLink, DegradeLink, Kill, Restart };
constexpr auto namesOf(FaultKind) {
    return nameList("slow", "pause", "cut_link", "degrade_link", "kill", "restart");
}
/// Something that goes wrong during the run. It begins with the worker's step `atStep` or at `atSecond`; one
/// of them is given. In a federated run, the worker is a client and a step is a round.
struct FaultSpec {
    FaultKind kind = FaultKind::Slow;
    std::int64_t worker = 0;
    std::optional<std::int64_t> peer;  ///< of links: the other end
    std::optional<std::int64_t> atStep;
    std::optional<double> atSecond;
    std::optional<double> forSeconds;  ///< none: until the end
    double factor = 4.0;               ///< of slow and degrade_link
    void describe(SpecVisitor&);
    bool operator==(const FaultSpec&) const = default;
};

}  // namespace rondo
