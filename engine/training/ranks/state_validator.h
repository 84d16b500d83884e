#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/shard_layout.h"
#include "engine/base/rank_state.h"
#include "engine/model/bucket_plan.h"
#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Checks whether a rank could continue with a state from another machine or a file, by restoring the state
/// into the same objects as the rank has. Thread: one.
class StateValidator {
  public:
    /// `plan`: where the model is in parts; else null. `initial`: weights of the whole model, empty when
    /// modelled. All outlive it.
    StateValidator(const RunSpec& spec, const ModelPlan& model, const StagePlan* plan,
                   std::span<const float> initial);

    /// Throws BadInput if a rank can't restore the state.
    void require(Rank rank, const RankState& state) const { (void)restored(rank, state); }
    /// The same for a state that a rank has just sent, which must also have no entries but those that such a
    /// rank saves. Returns the reason, or none.
    std::optional<std::string> wrongWith(Rank rank, const RankState& sent) const;
    /// The state of a worker that has nothing but these weights of the whole model after `stepsDone` steps.
    RankState ofNewWorker(Rank rank, std::span<const float> weights, std::int64_t stepsDone) const;

  private:
    /// Restores the state and returns what the rank would save then.
    RankState restored(Rank rank, const RankState& state) const;
    RankState ofStage(Rank rank, const RankState& state) const;
    /// The same for a rank that has `count` weights and updates `trained` of them.
    RankState ofWeights(const RankState& state, std::int64_t count, std::int64_t trained) const;

    const RunSpec& spec_;
    const ModelPlan& model_;
    const StagePlan* const plan_;
    const std::span<const float> initial_;
    const std::vector<BucketRange> buckets_;
    const std::optional<ShardLayout> shards_;
};

}  // namespace rondo
