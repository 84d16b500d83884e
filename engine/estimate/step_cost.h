#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/model/bucket_plan.h"
#include "engine/model/running_statistics.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The communication in one training step, in closed form. Times follow the α-β model on an idle network.
struct StepCost {
    std::vector<std::int64_t> bytesSent = {};  ///< payload, by rank: workers, then servers
    std::int64_t messages = 0;                 ///< of all ranks together
    std::vector<double> seconds =
        {};                       ///< by bucket; empty for federated runs, which follow the clients' timeline
    double firstStepSeconds = 0;  ///< extra time in the first step
    /// How long an asynchronous parameter server takes to send one reply. It sends N in every step, which
    /// limits the throughput.
    std::optional<double> replySeconds = {};
    double codecFlops = 0;  ///< of the encoding and decoding that the busiest worker does or waits for
};

/// For data-parallel and federated training. StageTraffic does the same for model parallelism. `statistics`
/// are never compressed.
StepCost stepCostOf(const RunSpec& spec, std::span<const BucketRange> buckets,
                    const RunningStatistics& statistics);

/// False if the run's transfers share links or start slowly in a way that the closed forms leave out, as
/// those of a tree or on racks do.
bool closedFormsAllowForSharing(const RunSpec& spec);

/// The communication time of a step as a formula, followed by its legend on a new line. Empty for a single
/// worker, a graph without edges, serving, and where sharing changes that time. Reads no files.
std::string communicationFormula(const RunSpec& spec);
/// The expression in it for an all-reduce or a parameter server, without remarks and legend. Empty if there
/// is no single expression. Sharing may make the run differ from it.
std::string communicationTerm(const RunSpec& spec);

}  // namespace rondo
