#include "engine/spec/cluster_spec.h"

#include <algorithm>
#include <initializer_list>

#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

// Of the modelled cluster: wide enough for any machine, narrow enough for virtual time to hold the outcome.
constexpr RealLimits kGflops{.low = 1e-3, .high = 1e9};
constexpr RealLimits kGigabytes{.low = 1e-6, .high = 1e6};
constexpr RealLimits kSpeed{.low = 1e-6, .high = 1e6};
constexpr RealLimits kGbitPerS{.low = 1e-6, .high = 1e6};
constexpr RealLimits kMbitPerS{.low = 1e-3, .high = 1e9};
constexpr RealLimits kMicroseconds{.low = 0, .high = 1e9};
constexpr RealLimits kMilliseconds{.low = 0, .high = 1e8};

constexpr std::size_t kMaxSites = 256;

constexpr Field kDeviceSpeed{"device_gflops", "Device speed", "Compute throughput of each simulated worker",
                             "GFLOP/s"};
constexpr Field kDownload{"down_gbit_per_s", "Download",
                          "Incoming bandwidth, if it differs from the outgoing one", "Gbit/s"};
constexpr Field kLink{"link", "Link", "The simulated network link of each worker"};

void describeUnequalWorkers(ClusterSpec& cluster, SpecVisitor& v) {
    v.group({"groups", "Racks", "Racks of workers, each with an uplink to the other racks"},
            [&] { cluster.groups.describe(v); });
    describeList(
        v, {"overrides", "Worker overrides", "Workers whose speed or link differs from the rest", "Override"},
        cluster.overrides, 100'000);
}

void describeTiming(LinkSpec& link, SpecVisitor& v) {
    auto& [latencyUs, gbitPerS, jitterUs, secondGbitPerS, sharing] = link;
    v.real({"latency_us", "Latency", "Time until the first byte arrives (α)", "µs"}, latencyUs,
           kMicroseconds);
    v.real({"gbit_per_s", "Bandwidth", "Bandwidth in each direction (β)", "Gbit/s"}, gbitPerS, kGbitPerS);
    v.optionalReal(
        {"second_gbit_per_s", "Second NIC",
         "Bandwidth of a second NIC in every machine; messages are split so that both NICs finish together",
         "Gbit/s"},
        secondGbitPerS, kGbitPerS);
    v.real({"jitter_us", "Jitter", "Upper bound of the random delay that is added to each message", "µs"},
           jitterUs, kMicroseconds);
}

}  // namespace

void LinkSpec::describe(SpecVisitor& v) {
    describeTiming(*this, v);
    choose(
        v,
        {"sharing", "Link sharing",
         "How concurrent transfers use a link. fair divides the bandwidth max-min fairly, much as TCP does. "
         "fifo sends one message at a time, as in the α-β model"},
        sharing);
}

void ServerLinkSpec::describe(SpecVisitor& v) {
    v.optionalReal({"gbit_per_s", "Server bandwidth", "Bandwidth of each server's link (β)", "Gbit/s"},
                   gbitPerS, kGbitPerS);
    v.optionalReal({"latency_us", "Server latency", "Latency of each server's link (α)", "µs"}, latencyUs,
                   kMicroseconds);
    v.optionalReal(kDownload, downGbitPerS, kGbitPerS);
}

void GroupsSpec::describe(SpecVisitor& v) {
    v.integer({"size", "Rack size", "Workers per rack; 0 means no racks", "workers"}, size,
              {0, RunLimits::workers});
    v.real({"latency_us", "Uplink latency", "Latency between workers in different racks (α)", "µs"},
           latencyUs, kMicroseconds);
    v.real({"gbit_per_s", "Uplink bandwidth",
            "Bandwidth that a rack's workers share to other racks (β); with fifo link sharing, each worker "
            "has all of it",
            "Gbit/s"},
           gbitPerS, kGbitPerS);
}

void SiteSpec::describe(SpecVisitor& v) {
    v.text({"name", "Name", "What pictures, verdicts and reports call this site"}, name);
    v.integers({"workers", "Workers", "The workers in this site, counted from 0"}, workers,
               {0, RunLimits::workers - 1}, RunLimits::workers);
    v.real({"gbit_per_s", "Uplink bandwidth",
            "Bandwidth that the site's machines share to the common switch (β)", "Gbit/s"},
           gbitPerS, kGbitPerS);
    v.optionalReal(kDownload, downGbitPerS, kGbitPerS);
    v.optionalReal({"latency_us", "Uplink latency",
                    "Latency between the site and the common switch (α); if empty, the link's", "µs"},
                   latencyUs, kMicroseconds);
    v.optionalReal({"medium_gbit_per_s", "Shared medium",
                    "Bandwidth that all transfers with an end in this site share, as in Wi-Fi", "Gbit/s"},
                   mediumGbitPerS, kGbitPerS);
}

void TimesSpec::describe(SpecVisitor& v) {
    v.optionalReal({"forward_ms", "Forward", "Time for the forward pass of one batch", "ms"}, forwardMs,
                   kMilliseconds);
    v.optionalReal(
        {"backward_input_ms", "Backward (inputs)", "Time to compute the gradients of the inputs", "ms"},
        backwardInputMs, kMilliseconds);
    v.optionalReal(
        {"backward_weight_ms", "Backward (weights)", "Time to compute the gradients of the weights", "ms"},
        backwardWeightMs, kMilliseconds);
    v.optionalInteger({"samples", "Samples per pass",
                       "Number of samples for which the forward and backward times are given, so that they "
                       "scale with the size of a batch or micro-batch. If empty, they hold for any size",
                       "samples"},
                      samples, {1, RunLimits::samples});
    v.optionalInteger(
        {"stages", "Given for stages",
         "Number of equal stages for which the forward and backward times are given, so that a "
         "stage's times follow its share of the layers. If empty, every stage takes these times",
         "stages"},
        stages, {1, RunLimits::workers});
    v.optionalReal({"update_ms", "Update", "Time for the optimiser step", "ms"}, updateMs, kMilliseconds);
    v.optionalReal(
        {"message_ms", "Message",
         "Fixed delay of each message, whatever its size; it keeps neither sender nor receiver busy", "ms"},
        messageMs, kMilliseconds);
    describeList(v,
                 {"layers", "Per-layer times",
                  "Times of one micro-batch in each layer; they replace the forward and backward times above",
                  "Layer"},
                 layers, 1000);
}

void GpuSpec::describe(SpecVisitor& v) {
    constexpr RealLimits kRate{.low = 0.1, .high = 1e6};
    choose(v,
           {"kind", "GPU",
            "The GPU model. It gives the defaults of the other values, and the fitted efficiencies"},
           kind);
    v.optionalReal({"tflops", "Peak throughput", "Dense 16-bit peak of one GPU", "TFLOP/s"}, tflops, kRate);
    v.optionalReal({"memory_gb_per_s", "Memory bandwidth", "Bandwidth between a GPU and its memory", "GB/s"},
                   memoryGbPerS, kRate);
    v.optionalReal({"nvlink_gb_per_s", "NVLink bandwidth",
                    "Bus bandwidth that a large all-reduce reaches within a machine", "GB/s"},
                   nvlinkGbPerS, kRate);
    v.optionalReal({"machine_gbit_per_s", "Network per machine",
                    "Total network bandwidth of a machine in each direction", "Gbit/s"},
                   machineGbitPerS, kRate);
    v.integer({"per_machine", "GPUs per machine", "GPUs that are connected by NVLink"}, perMachine,
              {1, 1024});
}

void ClusterSpec::describeForScript(SpecVisitor& v) {
    v.real(kDeviceSpeed, deviceGflops, kGflops);
    v.group(kLink, [&] { describeTiming(link, v); });
    describeUnequalWorkers(*this, v);
}

void ClusterSpec::describe(SpecVisitor& v) {
    v.real(kDeviceSpeed, deviceGflops, kGflops);
    v.optionalReal(
        {"pass_overhead_ms", "Pass overhead",
         "Fixed time that a pipeline stage adds to each forward, input-gradient and "
         "weight-gradient pass, as kernel launches do. If empty, it is that of a CPU core, or 0 if "
         "the fixed times include the passes",
         "ms"},
        passOverheadMs, kMilliseconds);
    std::optional<double> cost = compressionCost;  // null stands for the default
    v.optionalReal({"compression_cost", "Compression cost",
                    "Factor on the simulated time of encoding and decoding gradients. With 1, it relates to "
                    "the device speed as it does on a CPU core. With 0, compression takes no time"},
                   cost, {.low = 0, .high = 1e6});
    compressionCost = cost.value_or(ClusterSpec().compressionCost);
    v.optionalReal({"memory_gb", "Device memory",
                    "Memory capacity of each worker's device. If empty, it is unlimited, or that of the GPU "
                    "for a large model",
                    "GB"},
                   memoryGb, kGigabytes);
    v.group({.key = "gpu",
             .label = "GPUs",
             .help = "The GPUs and machines on which the large_model strategy is simulated",
             .unset = gpu == GpuSpec{}},
            [&] { gpu.describe(v); });
    v.group(kLink, [&] { link.describe(v); });
    v.group({.key = "server_link",
             .label = "Server link",
             .help = "The link of each parameter server, federated server or dispatcher. If empty, it is "
                     "like a worker's",
             .unset = !serverLink.given()},
            [&] { serverLink.describe(v); });
    v.optionalReal(
        {"medium_gbit_per_s", "Shared medium", "Bandwidth that all transfers share, as in Wi-Fi", "Gbit/s"},
        mediumGbitPerS, kGbitPerS);
    v.boolean(
        {"shaped", "Traffic shaping",
         "With run_on processes or class, slow the real links down to the latency and bandwidth set here"},
        shaped);
    v.boolean(
        {.key = "paced",
         .label = "Pacing",
         .help = "With run_on processes, slow the real computation down to the device speed or the fixed "
                 "times set here",
         .unset = !paced},
        paced);
    v.real(
        {.key = "slow_motion",
         .label = "Slow motion",
         .help = "Paced and shaped processes take this many times as long, and measured times are "
                 "divided by the same factor, so reports show the cluster's times. A factor below 1 speeds "
                 "the processes up",
         .unit = "×",
         .unset = slowMotion == 1},
        slowMotion, {.low = 1e-3, .high = 1e6});
    describeList(
        v,
        {.key = "sites",
         .label = "Sites",
         .help = "Places whose workers share one uplink to the common switch. Workers in no site are "
                 "on the switch",
         .unit = "Site",
         .unset = sites.empty()},
        sites, kMaxSites);
    v.text({.key = "server_site",
            .label = "Server's site",
            .help = "Name of the site that the servers are in; if empty, they are on the switch",
            .unset = serverSite.empty()},
           serverSite);
    describeUnequalWorkers(*this, v);
    describeList(
        v, {"devices", "Client devices", "The simulated devices on which federated clients train", "Device"},
        devices, 100);
    v.boolean(
        {.key = "clients_on_workers",
         .label = "Clients on workers",
         .help =
             "Each worker trains one federated client at a time, with its own speed and link, as in a class",
         .unset = !clientsOnWorkers},
        clientsOnWorkers);
    v.group(
        {"times", "Fixed times", "Times that replace the simulator's cost model for one batch on one worker"},
        [&] { times.describe(v); });
}

void WorkerOverride::describe(SpecVisitor& v) {
    v.integer({"worker", "Worker", "Rank of the worker, counted from 0"}, worker, {0, 1'000'000});
    v.text({.key = "name",
            .label = "Name",
            .help = "What pictures and verdicts call this worker's machine",
            .unset = name.empty()},
           name);
    v.real({"speed", "Speed", "Relative compute speed: 0.25 is 4× slower"}, speed, kSpeed);
    v.optionalReal({"latency_us", "Latency", "Latency of this worker's link; if empty, the cluster's", "µs"},
                   latencyUs, kMicroseconds);
    v.optionalReal(
        {"gbit_per_s", "Bandwidth", "Bandwidth of this worker's link; if empty, the cluster's", "Gbit/s"},
        gbitPerS, kGbitPerS);
    v.optionalReal({"memory_gb", "Device memory",
                    "Memory capacity of this worker's device; if empty, the cluster's", "GB"},
                   memoryGb, kGigabytes);
    v.optionalReal(kDownload, downGbitPerS, kGbitPerS);
    v.boolean({.key = "relayed",
               .label = "Relayed",
               .help = "Its messages to and from other workers pass through the server link",
               .unset = !relayed},
              relayed);
}

void LayerTimesSpec::describe(SpecVisitor& v) {
    v.real({"forward_ms", "Forward", "Time for the forward pass of one micro-batch", "ms"}, forwardMs,
           kMilliseconds);
    v.real({"backward_input_ms", "Backward (inputs)", "Time to compute the gradients of the inputs", "ms"},
           backwardInputMs, kMilliseconds);
    v.real({"backward_weight_ms", "Backward (weights)", "Time to compute the gradients of the weights", "ms"},
           backwardWeightMs, kMilliseconds);
}

void DeviceSpec::describe(SpecVisitor& v) {
    constexpr RealLimits chance{.low = 0, .high = 1};
    choose(v, {"kind", "Device", "Device profile with defaults for speed, bandwidth and battery"}, kind);
    v.real(
        {"fraction", "Fraction", "Fraction of the clients with this device, relative to the other entries"},
        share, RealLimits::positive());
    v.optionalReal({"gflops", "Speed", "Compute throughput during training", "GFLOP/s"}, gflops, kGflops);
    v.optionalReal({"down_mbit_per_s", "Download", "Bandwidth from the server to the device", "Mbit/s"},
                   downMbitPerS, kMbitPerS);
    v.optionalReal({"up_mbit_per_s", "Upload",
                    "Bandwidth from the device to the server; half the download if empty", "Mbit/s"},
                   upMbitPerS, kMbitPerS);
    v.optionalReal({"battery_joules", "Battery", "Total energy that the device may spend on training", "J"},
                   batteryJoules, RealLimits::positive());
    v.optionalReal(
        {"joules_per_gflop", "Compute energy", "Energy per 10⁹ floating-point operations", "J/GFLOP"},
        joulesPerGflop, RealLimits::notNegative());
    v.optionalReal({"joules_per_mb", "Network energy", "Energy per megabyte sent or received", "J/MB"},
                   joulesPerMb, RealLimits::notNegative());
    v.real(
        {"available", "Availability", "Fraction of the time in which the device can be selected for a round"},
        available, {.low = 0, .high = 1, .aboveLow = true});
    v.real({"dropout", "Dropout rate", "Probability that the device drops out before it sends its update"},
           dropout, chance);
    v.real({"broken", "Corruption rate", "Probability that the device sends an update that contains NaN"},
           broken, chance);
}

void FaultSpec::describe(SpecVisitor& v) {
    const auto among = [this](std::initializer_list<FaultKind> kinds) {
        return std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
    };
    choose(v,
           {"kind", "Fault",
            "slow makes a worker a straggler; pause suspends it; restart makes it repeat its step; cut_link "
            "and degrade_link affect its link to a peer; kill removes it. Runs on processes or in a class "
            "continue without a killed worker; simulated and threaded runs end if others wait for it"},
           kind);
    v.integer(
        {"worker", "Worker", "Rank of the affected worker, or the client in a federated run, counted from 0"},
        worker, {0, 1'000'000});
    v.optionalInteger({"peer",
                       "Peer",
                       "Rank at the other end of the link. A client's link needs none",
                       {},
                       among({FaultKind::CutLink, FaultKind::DegradeLink})},
                      peer, {0, 1'000'000});
    v.optionalInteger({"at_step", "After step",
                       "The fault starts when the worker has completed this many steps, or a federated run "
                       "this many rounds"},
                      atStep, {0, RunLimits::steps});
    v.optionalReal(
        {"at_second", "At time", "The fault starts at this run time, instead of after a step", "s"}, atSecond,
        {.low = 0, .high = RunLimits::seconds});
    v.optionalReal({"for_seconds", "Duration",
                    "How long the fault lasts; if empty, until the run ends. This long after a kill, "
                    "all-reduce on processes starts a new worker",
                    "s", !among({FaultKind::Kill}) || forSeconds.has_value()},
                   forSeconds, {.low = 0, .high = RunLimits::seconds, .aboveLow = true});
    v.real({"factor",
            "Slowdown",
            "Factor by which slow or degrade_link slows the worker or link down. Without a duration, 1 ends "
            "earlier slowdowns",
            {},
            among({FaultKind::Slow, FaultKind::DegradeLink})},
           factor, {.low = 1, .high = 1e6});
}

}  // namespace rondo
