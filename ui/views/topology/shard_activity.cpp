#include "ui/views/topology/shard_activity.h"

#include <algorithm>
#include <limits>

namespace rondo::ui {

namespace {
constexpr std::int64_t kNeverFreed = std::numeric_limits<std::int64_t>::max();
}

double ShardActivity::Collective::progressAt(std::int64_t moment) const {
    if (moment >= end) return 1;
    return moment <= begin ? 0 : static_cast<double>(moment - begin) / static_cast<double>(end - begin);
}

ShardActivity::ShardActivity(std::vector<LaneSpan> spans, const ShardLayout& layout,
                             bool reshardsAfterForward)
    : layers_(layout.layers()) {
    std::ranges::stable_sort(spans, {}, &LaneSpan::begin);
    std::vector<Unfinished> unfinished(static_cast<std::size_t>(layers_));
    for (const LaneSpan& span : spans) {
        if (span.phase == Phase::Update) computations_.push_back(span);
        if (span.bucket < 0) continue;
        const ShardLabel label = ShardLabel::of(span.bucket);
        if (label.layer >= layers_) continue;
        Unfinished& layer = unfinished[static_cast<std::size_t>(label.layer)];
        if (label.work != ShardWork::Compute)
            addCollective(span, layer, layout.sharding());
        else if (isPass(span.phase))
            addComputation(span, layer, layout.sharding(),
                           reshardsAfterForward || label.layer < layout.frozenLayers());
    }
}

void ShardActivity::addCollective(const LaneSpan& span, Unfinished& layer, const StateSharding& sharding) {
    const ShardLabel label = ShardLabel::of(span.bucket);
    if (!layer.collective || collectives_[*layer.collective].label.work != label.work) {
        layer.collective = collectives_.size();
        collectives_.push_back({label, span.begin});
        if (label.work == ShardWork::AllGather && sharding.parameters()) {
            layer.parameters = parameters_.size();
            parameters_.push_back({label.layer, span.begin, kNeverFreed, layer.collective});
        }
    }
    collectives_[*layer.collective].end = span.end;
    if (label.work != ShardWork::ReduceScatter || !layer.gradients) return;
    gradients_[*layer.gradients].collective = layer.collective;
    gradients_[*layer.gradients].end = span.end;
}

void ShardActivity::addComputation(const LaneSpan& span, Unfinished& layer, const StateSharding& sharding,
                                   bool reshards) {
    computations_.push_back(span);
    layer.collective.reset();
    const bool makesGradients = span.phase == Phase::BackwardWeight || span.fused;
    if (layer.parameters && (makesGradients || (span.phase == Phase::Forward && reshards))) {
        parameters_[*layer.parameters].end = span.end;
        layer.parameters.reset();
    }
    if (!makesGradients || !sharding.gradients()) return;
    layer.gradients = gradients_.size();
    gradients_.push_back({ShardLabel::of(span.bucket).layer, span.begin, span.end});
}

ShardActivity::Moment ShardActivity::at(std::int64_t moment) const {
    const auto lasts = [moment](const auto& one) { return one.begin <= moment && moment < one.end; };
    const auto progressOf = [&](const Copy& copy) {
        return copy.collective ? collectives_[*copy.collective].progressAt(moment) : 0;
    };
    Moment now;
    now.parameters.resize(static_cast<std::size_t>(layers_));
    now.gradients.resize(static_cast<std::size_t>(layers_));
    for (const Copy& copy : parameters_)
        if (lasts(copy)) now.parameters[static_cast<std::size_t>(copy.layer)] = progressOf(copy);
    for (const Copy& copy : gradients_)
        if (lasts(copy)) now.gradients[static_cast<std::size_t>(copy.layer)] = 1 - progressOf(copy);
    if (const auto span = std::ranges::find_if(computations_, lasts); span != computations_.end())
        now.computing = *span;
    if (const auto one = std::ranges::find_if(collectives_, lasts); one != collectives_.end())
        now.transferring = one->label;
    return now;
}

}  // namespace rondo::ui
