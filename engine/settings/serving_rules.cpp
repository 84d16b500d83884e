#include <algorithm>

#include "engine/base/clock.h"
#include "engine/base/text.h"
#include "engine/serving/arrivals.h"
#include "engine/settings/rules.h"

namespace rondo {

void checkServing(const RunSpec& spec, RuleCheck& check) {
    if (!serves(spec)) {
        const char* const what = "these settings need task serve";
        check.require(spec.requests == RequestsSpec{}, "requests", what);
        check.require(spec.serving == ServingSpec{} && spec.batching == BatchingSpec{}, "serving", what);
        return;
    }
    const RequestsSpec& requests = spec.requests;
    check.require(requests.arrivals != Arrivals::File || !requests.path.empty(), "requests.path",
                  "requests.arrivals file needs the path of a file with arrival times");
    check.require(requests.arrivals != Arrivals::Burst || requests.burstSeconds < requests.burstEvery,
                  "requests.burst_seconds", requests.burstSeconds,
                  ", expected less than burst_every_seconds, ", requests.burstEvery);
    const double seconds = static_cast<double>(requests.count) / std::max(meanRate(requests), 1e-300);
    check.require(requests.arrivals == Arrivals::File || seconds < secondsOf(kLongestRun), "requests.count",
                  counted(requests.count, "request"),
                  " would take longer than the limit of 50 days; use fewer, or raise requests.per_second");
    check.require(spec.batching.maxQueue >= spec.batching.maxBatch, "serving.max_queue", "a queue of ",
                  spec.batching.maxQueue, " can never fill a batch; use at least max_batch, ",
                  spec.batching.maxBatch);
    check.require(spec.distill.from.empty(), "distill.teacher", "distillation needs task train");
    const auto* replicas = std::get_if<ReplicaServing>(&spec.serving);
    check.require(spec.runOn != RunOn::Gloo || !replicas, "run_on",
                  "serving replicas exchange no messages, so gloo has nothing to carry; use processes");
    for (std::size_t i = 0; i < spec.faults.size(); ++i)
        check.require(!ranksAreProcesses(spec) || !spec.faults[i].peer,
                      "faults." + std::to_string(i) + ".kind", spec.faults[i].kind,
                      " needs run_on simulated with task serve");
    if (replicas)
        check.require(replicas->elastic.least <= spec.workers, "serving.autoscaling.min_replicas",
                      replicas->elastic.least, ", expected at most the ", counted(spec.workers, "worker"));
}

}  // namespace rondo
