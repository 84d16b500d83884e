#pragma once

#include <cstdint>

#include "engine/model/large/parallel_plan.h"

namespace rondo {

/// The GPUs that take part in one collective, and its time on their NVLink and network. All groups of a kind
/// communicate at once, so each GPU can count on only its own share of its machine's NICs.
class GpuGroup {
  public:
    static GpuGroup tensorRanks(const LargeRun& run) { return {run, run.plan.tensor, 1}; }
    static GpuGroup contextRanks(const LargeRun& run) { return {run, run.plan.context, run.plan.tensor}; }
    static GpuGroup expertRanks(const LargeRun& run) { return {run, run.plan.expert, 1}; }
    /// The replicas that share one copy of the state, and those that hold the same shard.
    static GpuGroup shards(const LargeRun& run) { return {run, run.plan.shards(), run.plan.tensor}; }
    static GpuGroup copies(const LargeRun& run) {
        return {run, run.plan.weightReplicas() / run.plan.shards(), run.plan.tensor * run.plan.shards()};
    }
    /// The same for the routed experts.
    static GpuGroup expertShards(const LargeRun& run) {
        return {run, run.plan.expertShards(), run.plan.expert};
    }
    static GpuGroup expertCopies(const LargeRun& run) {
        const ParallelPlan& plan = run.plan;
        return {run, plan.expertReplicas() / plan.expertShards(), plan.expert * plan.expertShards()};
    }

    double size() const { return size_; }
    bool spansMachines() const { return local_ < size_; }

    /// The seconds of an all-gather or reduce-scatter of `bytes` in total; an all-reduce takes twice as long.
    /// It is hierarchical: each byte enters a machine once, and NVLink passes it on.
    double gatherSeconds(double bytes) const;
    /// What each GPU sends in either.
    double gatherBytes(double bytes) const { return bytes * (size_ - 1) / size_; }
    /// The seconds in which every member sends `bytes` to the next one in a ring.
    double shiftSeconds(double bytes) const;
    /// The seconds of an all-to-all in which every member sends tokens of `bytes` in total, each to its
    /// experts. As in DeepEP, a token enters a machine only once, and NVLink passes it on while others
    /// arrive.
    double dispatchSeconds(double bytes, const ExpertParts& experts) const;

  private:
    GpuGroup(const LargeRun& run, std::int64_t size, std::int64_t stride);

    double size_, local_;  ///< GPUs: all, and those in one machine
    double nvlink_, nic_;  ///< bytes per second
};

/// The seconds in which each GPU of one stage sends `bytes` to its peer in another stage.
double stageMessageSeconds(const LargeRun& run, std::int64_t fromStage, std::int64_t toStage, double bytes);

}  // namespace rondo
