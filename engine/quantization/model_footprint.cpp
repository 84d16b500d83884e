#include "engine/quantization/model_footprint.h"

#include <algorithm>
#include <utility>

#include "engine/model/saved_activations.h"
#include "engine/quantization/fused_layers.h"

namespace rondo {

namespace {

/// Peak activation memory in elements: the largest input plus output of any layer. The caller owns the
/// buffers for the sample and the logits.
std::int64_t arenaSize(const std::vector<FusedLayer>& layers) {
    std::int64_t peak = 0, input = 0;
    for (std::size_t i = 0; i < layers.size(); ++i) {
        const std::int64_t output = i + 1 < layers.size() ? layers[i].output.elements() : 0;
        peak = std::max(peak, input + output);
        input = output;
    }
    return peak;
}

/// The same for models that cannot be fused. It includes the residual stream while a branch is open, and each
/// operation's temporaries.
std::int64_t arenaSize(const ModelPlan& plan) {
    std::int64_t peak = 0;
    for (int layer = 0; layer < std::ssize(plan.layers); ++layer)
        peak = std::max(peak, liveElements(plan, plan.layers[static_cast<std::size_t>(layer)], layer));
    return peak;
}

}  // namespace

ModelFootprint footprintOf(const ModelPlan& plan, Precision precision) {
    const auto fused = fuseLayers(plan);
    const std::int64_t logits = plan.input.classes * plan.input.positions;
    ModelFootprint footprint;
    if (precision == Precision::Float || precision == Precision::Half) {
        const std::int64_t bytes = precision == Precision::Float ? 4 : 2;
        footprint.flash = plan.parameters() * bytes;
        footprint.ram = plan.input.features() * bytes + logits * bytes +
                        (fused ? arenaSize(*fused) : arenaSize(plan)) * bytes;
        if (!fused) footprint.multiplications = static_cast<std::int64_t>(plan.forwardFlops() / 2);
    } else {
        if (!fused) throw BadInput(fused.problems());
        footprint.ram = plan.input.features() + 4 * logits + arenaSize(*fused);
        for (const FusedLayer& layer : *fused) {
            const std::int64_t weights = layer.weights();
            footprint.flash += precision == Precision::Int8 ? weights : (weights + 1) / 2;
            // A 32-bit bias and multiplier per output channel.
            if (layer.weighted) footprint.flash += 8 * layer.output.channels;
        }
    }
    if (fused)
        for (const FusedLayer& layer : *fused) footprint.multiplications += layer.multiplications();
    return footprint;
}

}  // namespace rondo
