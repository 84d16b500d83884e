#include "engine/training/tensors/sharded_layer.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "engine/training/tensors/layers.h"

namespace rondo {

namespace {

/// A small model only clears what it frees, because page faults would take longer than its passes.
bool returnsFreedPages(const ShardLayout& layout) {
    constexpr std::int64_t kMinParameters = 1'000'000;
    return layout.layer(layout.layers() - 1).end >= kMinParameters;
}

std::size_t floatsIf(bool wanted, const FloatRange& range) {
    return wanted ? static_cast<std::size_t>(range.size()) : 0;
}

std::span<float> floatsInRange(std::span<float> whole, const FloatRange& range) {
    return whole.subspan(static_cast<std::size_t>(range.begin), static_cast<std::size_t>(range.size()));
}

torch::Tensor tensorViewOf(std::span<float> floats) {
    return floats.empty() ? torch::empty({0}) : torch::from_blob(floats.data(), {std::ssize(floats)});
}

}  // namespace

ShardedLayer::ShardedLayer(const ModelPlan& model, const ShardLayout& layout, int layer, Rank rank,
                           const OptimizerSpec& rule)
    : plan_(model.layers[static_cast<std::size_t>(layer)]),
      sharding_(layout.sharding()),
      chunk_(layout.chunk(layer, rank)),
      trained_(layer >= model.frozenLayers),
      followsTrained_(layer > model.frozenLayers),
      ownsStatistics_(rank.value == 0),
      wholeParameters_(floatsIf(true, layout.layer(layer)), returnsFreedPages(layout)),
      wholeGradients_(floatsIf(trained_, layout.layer(layer)), returnsFreedPages(layout)),
      parameterShard_(floatsIf(sharding_.parameters(), chunk_)),
      gradientShard_(floatsIf(sharding_.gradients() && trained_, chunk_)),
      ownParameters_(sharding_.parameters() ? std::span(parameterShard_)
                                            : floatsInRange(wholeParameters_.floats(), chunk_)),
      ownGradients_(sharding_.gradients() || !trained_ ? std::span(gradientShard_)
                                                       : floatsInRange(wholeGradients_.floats(), chunk_)),
      tensors_(tensorsOver(ModelPlan{.input = {}, .layers = {plan_}}, tensorViewOf(wholeParameters_.floats()),
                           tensorViewOf(wholeGradients_.floats()))),
      optimizer_(makeOptimizer(rule)) {
    std::int64_t offset = 0;
    for (const torch::Tensor& tensor : tensors_) {
        const bool statistics = trained_ && !tensor.requires_grad();
        for (std::int64_t i = 0; statistics && i < tensor.numel(); ++i) statisticsAt_.push_back(offset + i);
        offset += tensor.numel();
    }
}

std::span<float> ShardedLayer::heldParameters() const {
    return sharding_.parameters() ? ownParameters_ : wholeParameters_.floats();
}

void ShardedLayer::initialise(std::int64_t offset, std::span<const float> values) {
    const std::span<float> held = heldParameters();
    const std::int64_t first = sharding_.parameters() ? chunk_.begin : 0;
    const std::int64_t begin = std::max(first, offset),
                       end = std::min(first + std::ssize(held), offset + std::ssize(values));
    if (begin < end)
        std::copy_n(values.begin() + (begin - offset), end - begin, held.begin() + (begin - first));
}

std::span<float> ShardedLayer::parametersToGather() {
    const std::span<float> whole = wholeParameters_.floats();
    std::ranges::copy(parameterShard_, whole.begin() + chunk_.begin);
    return whole;
}

void ShardedLayer::keepOwnGradients() {
    std::transform(gradientShard_.begin(), gradientShard_.end(), wholeGradients().begin() + chunk_.begin,
                   gradientShard_.begin(), std::plus<>());
}

void ShardedLayer::beginStep() {
    std::ranges::fill(sharding_.gradients() ? ownGradients_ : wholeGradients(), 0.0f);
    statistics_.clear();
    statisticsReceived_ = false;
}

// Batch normalisation changes its running statistics in place, but the layer adopts them only in update().
torch::Tensor ShardedLayer::forward(const torch::Tensor& input, std::span<const std::uint64_t> keys) {
    const std::vector<float> before = statisticsInParameters();
    putStatistics(statistics_, wholeParameters_.floats());
    input_ = input.detach().requires_grad_(followsTrained_);
    Flow flow{input_};
    std::span<const torch::Tensor> tensors(tensors_);
    for (const OpPlan& op : plan_.ops) {
        flow = apply(op, tensors.first(op.tensors.size()), flow, Differentiation::BackwardOnly, {keys});
        tensors = tensors.subspan(op.tensors.size());
    }
    statistics_ = statisticsInParameters();
    putStatistics(before, wholeParameters_.floats());
    if (trained_)
        output_ = flow.front();
    else
        input_ = torch::Tensor();
    return flow.front().detach();
}

torch::Tensor ShardedLayer::backward(const torch::Tensor& outputGradient) {
    const torch::Tensor input = std::exchange(input_, {}), output = std::exchange(output_, {});
    if (output.requires_grad()) output.backward(outputGradient);
    return input.grad();
}

std::vector<float> ShardedLayer::statisticsInParameters() const {
    std::vector<float> values;
    values.reserve(statisticsAt_.size());
    for (const std::int64_t at : statisticsAt_) values.push_back(wholeParameters_.floats().begin()[at]);
    return values;
}

void ShardedLayer::putStatistics(std::span<const float> statistics, std::span<float> whole) const {
    for (std::size_t i = 0; i < statistics.size(); ++i) whole.begin()[statisticsAt_[i]] = statistics[i];
}

void ShardedLayer::sendStatistics() {
    if (statistics_.empty()) statistics_ = statisticsInParameters();  // the rank has had no samples
    if (ownsStatistics_) putStatistics(statistics_, wholeGradients());
}

void ShardedLayer::receiveStatistics() {
    if (std::exchange(statisticsReceived_, true)) return;
    for (std::size_t i = 0; i < statisticsAt_.size(); ++i)
        if (const std::int64_t at = statisticsAt_[i]; at >= chunk_.begin && at < chunk_.end)
            statistics_[i] = std::exchange(ownGradients_.begin()[at - chunk_.begin], 0.0f);
}

void ShardedLayer::update(double rate) {
    torch::Tensor parameters = tensorViewOf(ownParameters_);
    optimizer_->update(parameters, tensorViewOf(ownGradients_), rate);
    for (std::size_t i = 0; i < statisticsAt_.size(); ++i)
        if (const std::int64_t at = statisticsAt_[i]; at >= chunk_.begin && at < chunk_.end)
            ownParameters_.begin()[at - chunk_.begin] = statistics_[i];
}

}  // namespace rondo
