#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/base/ids.h"
#include "engine/model/model_part.h"
#include "engine/model/model_plan.h"
#include "engine/spec/algorithm_traits.h"

namespace rondo {

/// Which rank of a ZeRO run owns which floats of which layer.
///
/// Neighbouring ranks form groups, and each group holds one copy of the sharded state. Every layer is cut
/// into one contiguous chunk for each rank of a group, without padding. If a layer does not divide evenly,
/// the ranks take turns at the larger chunks, so their totals differ by at most one float. A rank's shard is
/// its chunks, layer after layer. Immutable.
class ShardLayout {
  public:
    ShardLayout(const ModelPlan& model, StateSharding sharding, int workers);

    /// What is really sharded: stage 0 has groups of one rank, and groups of one rank are stage 0.
    const StateSharding& sharding() const { return sharding_; }
    int groupSize() const { return sharding_.ranks; }
    int groups() const { return workers_ / groupSize(); }
    int layers() const { return static_cast<int>(offsets_.size()) - 1; }
    int frozenLayers() const { return frozenLayers_; }

    /// How the parameters are held between steps: as here in stage 3, and otherwise whole on every rank.
    ShardLayout ofParameters() const;
    /// True for the ranks whose parameters together are one copy of the model.
    bool suppliesWeights(Rank rank) const { return rank.value < (sharding_.parameters() ? groupSize() : 1); }

    /// A whole layer within the model's parameters.
    FloatRange layer(int layer) const;
    /// The rank's chunk within its layer. It is empty for some ranks if the layer is smaller than the group.
    FloatRange chunk(int layer, Rank rank) const;
    /// The same chunk within the rank's shard.
    FloatRange inShard(int layer, Rank rank) const;
    /// The size of the rank's shard of the parameters.
    std::int64_t shardSize(Rank rank) const { return ownedBefore(layers(), rank); }
    /// The same without frozen layers: the size of its shard of the gradients and of each optimiser tensor.
    std::int64_t trainedShardSize(Rank rank) const {
        return shardSize(rank) - ownedBefore(frozenLayers_, rank);
    }

    /// The rank of `member`'s group that owns a chunk, numbered as in the layer and in Message::chunk.
    Rank ownerOf(int layer, int chunk, Rank member) const;
    /// `member`'s group in the order in which the ring collectives leave each chunk with its owner.
    std::vector<Rank> ring(int layer, Rank member) const;

    /// Copies between a rank's shard and the whole model. Both buffers start at layer `firstLayer`.
    void takeShard(std::span<const float> whole, Rank rank, std::span<float> shard, int firstLayer = 0) const;
    void putShard(std::span<const float> shard, Rank rank, std::span<float> whole, int firstLayer = 0) const;

  private:
    std::int64_t ownedBefore(int layer, Rank rank) const;

    StateSharding sharding_;
    int workers_, frozenLayers_;
    std::vector<std::int64_t> offsets_;  ///< of each layer, and of the end
};

/// Empty unless the run shards its state, which includes ZeRO's stage 0.
std::optional<ShardLayout> shardLayoutOf(const RunSpec& spec, const ModelPlan& model);

}  // namespace rondo
