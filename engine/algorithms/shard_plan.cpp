#include "engine/algorithms/shard_plan.h"

#include <utility>

namespace rondo {

namespace {

/// Writes the actions of one micro-batch.
class ShardActionWriter {
  public:
    using enum ShardAction::Kind;
    ShardActionWriter(const ShardLayout& layout, const ZeroAlgorithm& algorithm)
        : layout_(layout), algorithm_(algorithm), gathered_(static_cast<std::size_t>(layout.layers())) {}

    std::vector<ShardAction> write(bool last) {
        for (int layer = 0; layer < layout_.layers(); ++layer) forward(layer);
        for (int layer = layout_.layers() - 1; layer >= layout_.frozenLayers(); --layer) {
            backward(layer);
            reduce(layer, last);
        }
        await();
        if (last) update();
        return std::move(actions_);
    }

  private:
    bool hasParameters(int layer) const { return layout_.layer(layer).size() > 0; }

    void start(ShardAction::Kind collective, int layer) {
        actions_.push_back({collective, layer});
        running_ = true;
    }

    void await() {
        if (std::exchange(running_, false)) actions_.push_back({Await});
        if (scattering_ != kNone) actions_.push_back({FreeGradients, std::exchange(scattering_, kNone)});
    }

    bool lacks(int layer) const {
        return layout_.sharding().parameters() && hasParameters(layer) &&
               !gathered_[static_cast<std::size_t>(layer)];
    }

    void gather(int layer) {
        if (!lacks(layer)) return;
        gathered_[static_cast<std::size_t>(layer)] = true;
        start(AllGather, layer);
    }

    /// Gathers the first layer with parameters from `layer` on, in the direction `step`.
    void prefetch(int layer, int step, int end) {
        while (layer != end && !hasParameters(layer)) layer += step;
        if (algorithm_.prefetch && layer != end) gather(layer);
    }

    void release(int layer) {
        if (!gathered_[static_cast<std::size_t>(layer)]) return;
        gathered_[static_cast<std::size_t>(layer)] = false;
        actions_.push_back({FreeParameters, layer});
    }

    void forward(int layer) {
        gather(layer);
        if (hasParameters(layer)) await();
        prefetch(layer + (hasParameters(layer) ? 1 : 0), 1, layout_.layers());
        actions_.push_back({Forward, layer});
        if (algorithm_.reshardAfterForward || layer < layout_.frozenLayers()) release(layer);
    }

    void backward(int layer) {
        if (lacks(layer)) {
            await();
            gather(layer);
            await();
        }
        actions_.push_back({BackwardInput, layer});
        const bool sharded = layout_.sharding().gradients() && hasParameters(layer);
        if (sharded) await();
        if (sharded) prefetch(layer - 1, -1, layout_.frozenLayers() - 1);
        actions_.push_back({BackwardWeight, layer});
        release(layer);
        if (sharded) await();
    }

    /// Whole gradients accumulate in place until the last micro-batch; sharded ones cannot.
    void reduce(int layer, bool last) {
        if (!hasParameters(layer)) return;
        const bool sharded = layout_.sharding().gradients();
        if (layout_.groupSize() > 1 && (last || sharded)) start(ReduceScatter, layer);
        if (layout_.groups() > 1 && last) start(AllReduce, layer);
        if (sharded) scattering_ = layer;
    }

    /// In stages 1 and 2 each rank has updated only its shard of the parameters, but needs all of them.
    void update() {
        actions_.push_back({Update});
        if (layout_.groupSize() == 1 || layout_.sharding().parameters()) return;
        for (int layer = layout_.frozenLayers(); layer < layout_.layers(); ++layer)
            if (hasParameters(layer)) start(AllGather, layer);
        await();
    }

    const ShardLayout& layout_;
    const ZeroAlgorithm& algorithm_;
    std::vector<ShardAction> actions_;
    std::vector<bool> gathered_;
    bool running_ = false;    ///< a collective has been started since the last Await
    int scattering_ = kNone;  ///< the layer whose whole gradients the next Await lets go
};

}  // namespace

ShardPlan::ShardPlan(const ModelPlan& model, const ZeroAlgorithm& algorithm, int workers)
    : layout(model, traitsOf(algorithm, workers).sharding.value_or(StateSharding{}), workers),
      accumulating(ShardActionWriter(layout, algorithm).write(false)),
      finishing(ShardActionWriter(layout, algorithm).write(true)) {}

std::optional<ShardPlan> shardPlanOf(const RunSpec& spec, const ModelPlan& model) {
    const auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    if (!zero || !traitsOf(spec).trains) return std::nullopt;
    return ShardPlan(model, *zero, static_cast<int>(spec.workers));
}

void UnshardedFloats::apply(const ShardAction& action, const ShardLayout& layout) {
    using enum ShardAction::Kind;
    const std::int64_t size = action.layer == kNone ? 0 : layout.layer(action.layer).size();
    if (action.kind == AllGather && layout.sharding().parameters()) parameters += size;
    if (action.kind == FreeParameters) parameters -= size;
    if (action.kind == BackwardWeight && layout.sharding().gradients()) gradients += size;
    if (action.kind == FreeGradients) gradients -= size;
}

}  // namespace rondo
