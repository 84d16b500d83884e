#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/algorithms/shard_layout.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// One thing that every rank of a ZeRO run does. The three collectives are only started, and run in order on
/// the communication lane while the rank continues.
struct ShardAction {
    enum class Kind : std::uint8_t {
        AllGather,      ///< in stage 3, this allocates the layer's whole parameters
        ReduceScatter,  ///< within the group
        AllReduce,      ///< of the rank's chunk of the gradients, between the groups
        Await,          ///< waits for all collectives that were started
        Forward,
        BackwardInput,
        /// From stage 2, this allocates the layer's whole gradients. It frees the layer's activations.
        BackwardWeight,
        FreeParameters,
        FreeGradients,
        Update,
    };
    Kind kind = Kind::Await;
    int layer = kNone;  ///< kNone for Await and Update
    bool operator==(const ShardAction&) const = default;
};

/// The step of a ZeRO run as data: `accumulating` for each micro-batch but the last, then `finishing`.
///
/// From stage 2 a rank holds the whole gradients of one layer at most. Their reduce-scatter therefore
/// overlaps only the next layer's BackwardInput, which needs no room for gradients. With prefetch, the
/// all-gather of the next layer overlaps Forward and BackwardWeight, so the peak above the shards is the
/// parameters of two layers and the gradients of one.
struct ShardPlan {
    ShardPlan(const ModelPlan& model, const ZeroAlgorithm& algorithm, int workers);

    ShardLayout layout;
    std::vector<ShardAction> accumulating, finishing;
};

/// Empty unless the run trains with `algorithm {kind: zero}`.
std::optional<ShardPlan> shardPlanOf(const RunSpec& spec, const ModelPlan& model);

/// The floats of whole layers that a rank holds besides what it owns.
struct UnshardedFloats {
    std::int64_t parameters = 0, gradients = 0;
    /// Allocates and frees as `action` does. The result is what the rank holds during that action.
    void apply(const ShardAction& action, const ShardLayout& layout);
};

}  // namespace rondo
