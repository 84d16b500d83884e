#pragma once

#include <functional>
#include <span>

#include "engine/estimate/cause_words.h"
#include "engine/estimate/limiting_links.h"
#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A part of a cluster that may cost time.
struct SuspectPart {
    CausePart part;
    std::function<void(ClusterSpec&)> repair;
};
/// Each worker that is worse than a typical one.
std::vector<SuspectPart> suspectsIn(const RunSpec& spec, const RealMachines& real);
/// busiestLinks(), without a link whose rate is not known.
std::vector<CausePart> suspectLinksOf(const RunSpec& spec, const RealMachines& real,
                                      std::span<const CausePart> others = {},
                                      std::span<const BytesBetween> traffic = {});

/// Finds the property of a simulated cluster that costs a run the most time, by dry runs that add or remove
/// one property at a time: slow workers, slow NICs, latency, bandwidth, and a pipeline's bubble. With shaped
/// links and no pacing, only the network is considered. The other arguments are those of predict().
///
/// Empty if the cluster isn't simulated, for serving, and if the run is too large for a dry run.
std::optional<Delay> predictDelay(const RunSpec& spec, const ModelPlan& model, std::int64_t trainSamples,
                                  std::span<const std::int64_t> amounts, std::optional<std::int64_t> steps,
                                  const RealMachines& real = {});

}  // namespace rondo
