#include "engine/algorithms/pipeline/stage_buckets.h"

#include <utility>

namespace rondo {

std::vector<BucketRange> stageBuckets(const ModelPlan& model, const StagePlan& plan, int stage) {
    std::vector<BucketRange> buckets;
    std::pair<bool, bool> lastKind;
    const auto add = [&](const OpPlan& op, const TensorPlan& tensor, int layer) {
        if (tensor.elements() == 0) return;
        const std::pair kind(op.sumsForward || op.sumsBackward, layer < plan.frozenLayers);
        const std::int64_t begin = buckets.empty() ? 0 : buckets.back().end, rows = tensor.shape.front();
        if (std::exchange(lastKind, kind) != kind || buckets.empty())
            buckets.push_back({begin, begin, layer});
        buckets.back().tensors.push_back({begin, rows, tensor.elements() / rows});
        buckets.back().end += tensor.elements();
    };
    for (const ModelPart& part : partsOf(model, plan, {.stage = stage}))
        for (int layer = part.firstLayer; layer < part.endLayer; ++layer)
            for (const OpPlan& op : part.plan.layers[static_cast<std::size_t>(layer - part.firstLayer)].ops)
                for (const TensorPlan& tensor : op.tensors) add(op, tensor, layer);
    return buckets;
}

}  // namespace rondo
