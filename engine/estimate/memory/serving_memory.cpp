#include "engine/estimate/memory/strategy_memory.h"
#include "engine/model/saved_activations.h"
#include "engine/serving/serving_parts.h"

namespace rondo {

namespace {

/// Inference saves nothing for a backward pass. A worker holds its parameters, and the input and results of
/// the operation that it is computing.
class ServingMemory final : public StrategyMemory {
  public:
    explicit ServingMemory(const ResolvedRun& run)
        : run_(run), shape_(servingShape(run.spec())), parts_(servingParts(run.spec(), run.model())) {}

    MemoryLevel standing(Rank rank) const override {
        MemoryLevel level;
        if (rank.index() < parts_.size())  // the dispatcher has no model
            level[MemoryKind::Parameters] = 4 * parts_[rank.index()].parameters();
        return level;
    }
    int roleOf(Rank rank) const override { return shape_.stageOf(rank); }
    StepMemory::Spans spans() const override { return StepMemory::Spans::None; }

    std::vector<MemoryPass> passes(Rank worker, std::int64_t samples, Step step) const override {
        const ModelPart& part = parts_[worker.index()];
        std::vector<MemoryPass> passes;
        passes.reserve(part.plan.layers.size());
        int index = part.firstLayer;
        for (const LayerPlan& layer : part.plan.layers) {
            const std::int64_t bytes = cappedBytes(4 * liveElements(run_.model(), layer, index), samples);
            passes.push_back({Phase::Forward,
                              false,
                              {index, index + 1},
                              step.value,
                              0,
                              0,
                              layer.forwardFlops(),
                              bytes,
                              bytes});
            ++index;
        }
        return passes;
    }

  private:
    const ResolvedRun& run_;
    const ServingShape shape_;
    const std::vector<ModelPart> parts_;  ///< by worker
};

}  // namespace

std::unique_ptr<StrategyMemory> servingMemory(const ResolvedRun& run) {
    return std::make_unique<ServingMemory>(run);
}

}  // namespace rondo
