#include "engine/model/running_statistics.h"

#include <algorithm>

#include "engine/base/invariant.h"
#include "engine/base/scope_exit.h"

namespace rondo {

namespace {

void requireSlots(std::span<const FloatRange> ranges, std::span<const float> trained) {
    checkInvariant(ranges.empty() || ranges.back().end <= std::ssize(trained),
                   "the running statistics lie within the parameters");
}

}  // namespace

RunningStatistics::RunningStatistics(const ModelPlan& model) {
    append(std::span(model.layers).subspan(static_cast<std::size_t>(model.frozenLayers)), 0);
}

RunningStatistics::RunningStatistics(std::span<const ModelPart> parts) {
    std::int64_t offset = 0;
    for (const ModelPart& part : parts) offset = append(part.plan.layers, offset);
}

std::int64_t RunningStatistics::append(std::span<const LayerPlan> layers, std::int64_t offset) {
    for (const LayerPlan& layer : layers)
        for (const OpPlan& op : layer.ops)
            for (const TensorPlan& tensor : op.tensors) {
                if (!tensor.learned) {
                    ranges_.push_back({offset, offset + tensor.elements()});
                    size_ += tensor.elements();
                }
                offset += tensor.elements();
            }
    return offset;
}

RunningStatistics RunningStatistics::within(const FloatRange& shard) const {
    RunningStatistics inside;
    for (const FloatRange& range : ranges_) {
        const FloatRange common{std::max(range.begin, shard.begin) - shard.begin,
                                std::min(range.end, shard.end) - shard.begin};
        if (common.size() <= 0) continue;
        inside.ranges_.push_back(common);
        inside.size_ += common.size();
    }
    return inside;
}

std::vector<float> RunningStatistics::gather(std::span<const float> trained) const {
    std::vector<float> statistics;
    if (trained.empty()) return statistics;
    requireSlots(ranges_, trained);
    for (const FloatRange& range : ranges_)
        statistics.insert(statistics.end(), trained.begin() + range.begin, trained.begin() + range.end);
    return statistics;
}

std::vector<float> RunningStatistics::extract(std::span<float> trained) const {
    std::vector<float> statistics = gather(trained);
    scatter(std::vector<float>(statistics.size()), trained);
    return statistics;
}

void RunningStatistics::scatter(std::span<const float> statistics, std::span<float> trained) const {
    if (trained.empty() || statistics.empty()) return;
    requireSlots(ranges_, trained);
    auto next = statistics.begin();
    for (const FloatRange& range : ranges_) {
        std::copy_n(next, range.size(), trained.begin() + range.begin);
        next += range.size();
    }
}

void RunningStatistics::setAside(std::span<float> trained, FunctionRef<void()> change) const {
    const std::vector<float> statistics = extract(trained);
    const ScopeExit putBack([&] { scatter(statistics, trained); });
    change();
}

void RunningStatistics::add(std::span<const float> values, double factor, std::span<float> trained) const {
    std::vector<float> sums = gather(trained);
    for (std::size_t i = 0; i < std::min(sums.size(), values.size()); ++i)
        sums[i] += static_cast<float>(factor * static_cast<double>(values[i]));
    scatter(sums, trained);
}

void RunningStatistics::scale(double factor, std::span<float> trained) const {
    add(extract(trained), factor, trained);
}

}  // namespace rondo
