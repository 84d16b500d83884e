#pragma once

#include <span>

#include "engine/estimate/delay.h"
#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

struct RoundsEstimate {
    double roundSeconds = 0;  ///< mean over the rounds
    Delay delay;              ///< the longest; in a simulation, its rank is a client
};

/// Predicts a federated run in simulated time from its ClientTimeline, which needs no training. A long run is
/// extrapolated from its first rounds. `amounts` are the samples of each client, and
/// `titles` are those of clientTitles().
///
/// Empty if the clients' amounts differ but aren't given, and if all batteries run out.
std::optional<RoundsEstimate> predictRounds(const RunSpec& spec, const ModelPlan& model,
                                            std::int64_t trainSamples, std::span<const std::int64_t> amounts,
                                            std::optional<std::int64_t> rounds,
                                            std::span<const std::string> titles = {});

/// The same without the repetitions that find the delay.
std::optional<double> predictRoundSeconds(const RunSpec& spec, const ModelPlan& model,
                                          std::int64_t trainSamples, std::span<const std::int64_t> amounts,
                                          std::optional<std::int64_t> rounds);

/// What verdicts call the clients of a run with modelled times, if its data has these `names` for them or
/// its machines are named. Empty for other runs.
std::vector<std::string> clientTitles(const RunSpec& spec, std::span<const std::string> names);
/// The same for the ranks of any run. A rank without a name has an empty title, or none.
std::vector<std::string> rankTitles(const RunSpec& spec, std::span<const std::string> clientNames);

}  // namespace rondo
