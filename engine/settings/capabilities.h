#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// A feature of runs that not every released version of Rondo has. Any new setting that an older version
/// would refuse needs an entry in capabilities.cpp.
struct Capability {
    std::string_view name;     ///< as machines announce it; never changes
    std::string_view title;    ///< completes "runs an older Rondo without …"
    std::string_view setting;  ///< the released path of the setting that selects it
    bool (*usedBy)(const RunSpec&);
};

/// Announced by programs that read a rank's transfer time. No run needs it.
inline constexpr std::string_view kTimeSplitCapability = "time_split";
/// The same for the resident memory of a worker's process.
inline constexpr std::string_view kResidentMemoryCapability = "resident_memory";
/// The same for the time that a worker has waited for a core.
inline constexpr std::string_view kCoreWaitCapability = "core_wait";
/// The worker knows `worker_threads`. Without it, it computes on one thread.
inline constexpr std::string_view kThreadsCapability = "worker_threads";
/// The worker was started over SSH, so `worker_threads: auto` leaves a core for the person at that PC.
inline constexpr std::string_view kSpareCoreCapability = "spare_core";
/// The host reads which physical cores a worker may use, and how OpenMP limits its threads.
inline constexpr std::string_view kProcessorCapability = "processor";
/// Announced by programs that send and read a worker's pulse (net/PROTOCOL.md, "Progress").
inline constexpr std::string_view kPulseCapability = "pulse";
/// Announced by programs that undo an interrupted step (net/PROTOCOL.md, "Interrupted steps").
inline constexpr std::string_view kStepUndoCapability = "step_undo";
/// Announced by programs that report and follow the progress of transfers (net/PROTOCOL.md, "Progress").
inline constexpr std::string_view kProgressCapability = "progress";
/// Announced by a host that evaluates its servers' own weights where that is possible.
inline constexpr std::string_view kServerCopyCapability = "server_copy";
/// Announced by a worker that takes part in measuring the links (net/PROTOCOL.md, "Probe").
inline constexpr std::string_view kProbeCapability = "probe";
/// Announced by a worker whose federated clients train on its machine's own data.
inline constexpr std::string_view kLocalDataCapability = "local_data";
/// Announced by programs that read the normalisation and the schema at the end of BeginWorld.
inline constexpr std::string_view kImageTransformsCapability = "image_transforms";

/// Announced by programs that offer and dial several addresses of a rank (net/PROTOCOL.md, "Peers").
inline constexpr std::string_view kAddressesCapability = "addresses";
/// Announced by a host that reads its workers' TCP statistics (net/PROTOCOL.md, "Progress").
inline constexpr std::string_view kTransfersCapability = "transfers";
/// The host also reads the transfers that a worker has measured as their receiver.
inline constexpr std::string_view kArrivalsCapability = "arrivals";
/// Announced by a worker that reaches the host through a tunnel, so that the host does not see its address.
inline constexpr std::string_view kTunnelCapability = "tunnel";
/// The host reads how much of the time a worker's process stands still.
inline constexpr std::string_view kStandstillCapability = "standstill";
/// The host reads FiguresSoFar.
inline constexpr std::string_view kRunningFiguresCapability = "running_figures";

/// The capabilities that a run uses.
std::vector<const Capability*> capabilitiesOf(const RunSpec& spec);

/// What a machine announces when it joins or hosts a class: "rondo/0.2.0 (serving attacks …)". See "Versions"
/// in net/PROTOCOL.md.
class Announcement {
  public:
    /// The announcement of this program.
    static const std::string& own();

    /// Accepts any text. One of another form, such as that of Rondo 0.1, announces nothing.
    explicit Announcement(std::string_view text);

    bool announced() const { return !version_.empty(); }
    const std::string& version() const { return version_; }
    bool has(std::string_view capability) const;

    /// The first capability of the run that the machine has not announced, or null if it has all of them.
    const Capability* firstMissing(const RunSpec& spec) const;

    /// Why the machine cannot work in this run: "runs an older Rondo without secure aggregation". A machine
    /// that has announced nothing is not ruled out, because the later release of 0.1 has most capabilities of
    /// 0.2.0. For such a machine, whyRefused() explains a failure afterwards.
    std::optional<std::string> whyUnfit(const RunSpec& spec) const;

    /// The same explanation for a machine that has announced nothing and whose rank has failed with `error`,
    /// if the error is about the setting of a capability.
    std::optional<std::string> whyRefused(const RunSpec& spec, std::string_view error) const;

  private:
    std::string version_;
    std::vector<std::string> capabilities_;
};

}  // namespace rondo
