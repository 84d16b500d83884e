#include "engine/algorithms/shard_layout.h"

#include <algorithm>

#include "engine/comm/collectives/collectives.h"

namespace rondo {

ShardLayout::ShardLayout(const ModelPlan& model, StateSharding sharding, int workers)
    : sharding_(sharding), workers_(workers), frozenLayers_(model.frozenLayers), offsets_{0} {
    // Settings that are still being edited may name a group that is larger than the run.
    sharding_.ranks = std::min(sharding_.ranks, workers);
    if (sharding_.stage == 0 || sharding_.ranks <= 1) sharding_ = {};
    offsets_.reserve(model.layers.size() + 1);
    for (const LayerPlan& layer : model.layers) offsets_.push_back(offsets_.back() + layer.parameters());
}

std::optional<ShardLayout> shardLayoutOf(const RunSpec& spec, const ModelPlan& model) {
    const std::optional<StateSharding> sharding = traitsOf(spec).sharding;
    if (!sharding) return std::nullopt;
    return ShardLayout(model, *sharding, static_cast<int>(spec.workers));
}

ShardLayout ShardLayout::ofParameters() const {
    ShardLayout held = *this;
    if (!sharding_.parameters()) held.sharding_ = {};
    return held;
}

FloatRange ShardLayout::layer(int layer) const {
    const auto i = static_cast<std::size_t>(layer);
    return {offsets_[i], offsets_[i + 1]};
}

// The first chunks of a layer are the larger ones, and chunk 0 goes to the rank at which dealing out the
// earlier layers one float at a time would have stopped.
Rank ShardLayout::ownerOf(int layer, int chunk, Rank member) const {
    const int first = member.value - member.value % groupSize();
    return Rank{first + static_cast<int>((this->layer(layer).begin + chunk) % groupSize())};
}

std::int64_t ShardLayout::ownedBefore(int layer, Rank rank) const {
    const auto [begin, end] =
        chunkOf(offsets_[static_cast<std::size_t>(layer)], groupSize(), rank.value % groupSize());
    return end - begin;
}

FloatRange ShardLayout::chunk(int layer, Rank rank) const {
    const int index = (rank.value - ownerOf(layer, 0, rank).value + groupSize()) % groupSize();
    const auto [begin, end] = chunkOf(this->layer(layer).size(), groupSize(), index);
    return {begin, end};
}

FloatRange ShardLayout::inShard(int layer, Rank rank) const {
    return {ownedBefore(layer, rank), ownedBefore(layer + 1, rank)};
}

std::vector<Rank> ShardLayout::ring(int layer, Rank member) const {
    const int size = groupSize(), end = member.value - member.value % size + size;
    std::vector<Rank> ranks(static_cast<std::size_t>(size));
    for (int next = ownerOf(layer, 1, member).value; Rank & rank : ranks) {
        rank = Rank{next < end ? next : next - size};
        ++next;
    }
    return ranks;
}

void ShardLayout::takeShard(std::span<const float> whole, Rank rank, std::span<float> shard,
                            int firstLayer) const {
    auto to = shard.begin();
    for (int l = firstLayer; l < layers(); ++l) {
        const FloatRange own = chunk(l, rank);
        to = std::copy_n(whole.begin() + (layer(l).begin - layer(firstLayer).begin + own.begin), own.size(),
                         to);
    }
}

void ShardLayout::putShard(std::span<const float> shard, Rank rank, std::span<float> whole,
                           int firstLayer) const {
    auto from = shard.begin();
    for (int l = firstLayer; l < layers(); ++l) {
        const FloatRange own = chunk(l, rank);
        std::copy_n(from, own.size(), whole.begin() + (layer(l).begin - layer(firstLayer).begin + own.begin));
        from += own.size();
    }
}

}  // namespace rondo
