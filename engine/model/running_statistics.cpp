#include "engine/model/running_statistics.h"

#include <algorithm>

namespace rondo {

RunningStatistics::RunningStatistics(const ModelPlan& model) {
    std::int64_t offset = 0;
    for (const LayerPlan& layer :
         std::span(model.layers).subspan(static_cast<std::size_t>(model.frozenLayers)))
        for (const OpPlan& op : layer.ops)
            for (const TensorPlan& tensor : op.tensors) {
                if (!tensor.learned) {
                    ranges_.push_back({offset, offset + tensor.elements()});
                    size_ += tensor.elements();
                }
                offset += tensor.elements();
            }
}

std::vector<float> RunningStatistics::gather(std::span<const float> trained) const {
    std::vector<float> statistics;
    for (const FloatRange& range : ranges_)
        statistics.insert(statistics.end(), trained.begin() + range.begin, trained.begin() + range.end);
    return statistics;
}

void RunningStatistics::scatter(std::span<const float> statistics, std::span<float> trained) const {
    auto next = statistics.begin();
    for (const FloatRange& range : ranges_) {
        std::copy_n(next, range.size(), trained.begin() + range.begin);
        next += range.size();
    }
}

}  // namespace rondo
