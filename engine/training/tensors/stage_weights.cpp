#include "engine/training/tensors/stage_weights.h"

#include <algorithm>

#include "engine/base/result.h"
#include "engine/training/tensors/layers.h"

namespace rondo {

StageWeights::StageWeights(std::vector<ModelPart> parts, std::span<const float> initial, int frozenLayers,
                           const OptimizerSpec& optimizer, int replicas)
    : parts_(std::move(parts)), statistics_(parts_), replicas_(replicas) {
    std::int64_t size = 0;
    for (const ModelPart& part : parts_) {
        offsets_.push_back(size);
        const int layers = static_cast<int>(part.plan.layers.size());
        freezing_.push_back(std::clamp(frozenLayers - part.firstLayer, 0, layers));
        const auto addLearner = [&](int first, int end, bool freezes) {
            const ModelPlan own{.layers = {part.plan.layers.begin() + first, part.plan.layers.begin() + end}};
            if (own.parameters() > 0)
                learners_.push_back({{size, size + own.parameters()},
                                     freezes,
                                     makeOptimizer(optimizer),
                                     RunningStatistics(own)});
            size += own.parameters();
        };
        addLearner(0, freezing_.back(), true);
        addLearner(freezing_.back(), layers, false);
    }
    gradients_ = torch::zeros({size});
    torch::Tensor flat = torch::empty({size});
    for (std::size_t i = 0; i < parts_.size(); ++i)
        parts_[i].take(initial, spanOf(flat).subspan(static_cast<std::size_t>(offsets_[i]),
                                                     static_cast<std::size_t>(parts_[i].parameters())));
    newest_ = makeVersion(std::move(flat), 0);
    resetGradients();
}

void StageWeights::resetGradients() {
    gradients_.zero_();
    statistics_.scatter(statistics_.gather(values()), gradients());
}

std::vector<float> StageWeights::forwardWithOwnStatistics(const Version& version, FunctionRef<void()> pass) {
    const std::vector<float> ofStage = statistics_.gather(gradients());
    statistics_.scatter(statistics_.gather(spanOf(version.flat)), gradients());
    pass();
    std::vector<float> afterPass = statistics_.gather(gradients());
    statistics_.scatter(ofStage, gradients());
    return afterPass;
}

// The pass computed (1 − momentum)·before + momentum·batch. This replaces `before` by the stage's present
// value.
void StageWeights::addStatistics(const Version& version, std::span<const float> afterPass) {
    constexpr auto kDecay = static_cast<float>(1 - kBatchNormMomentum);
    const std::vector<float> before = statistics_.gather(spanOf(version.flat));
    std::vector<float> ofStage = statistics_.gather(gradients());
    for (std::size_t i = 0; i < ofStage.size(); ++i) {
        const bool hasSeenBatch = afterPass[i] != before[i];  // a layer ignores a single value per channel
        if (hasSeenBatch) ofStage[i] = afterPass[i] + kDecay * (ofStage[i] - before[i]);
    }
    statistics_.scatter(ofStage, gradients());
}

std::shared_ptr<StageWeights::Version> StageWeights::makeVersion(torch::Tensor flat,
                                                                 std::int64_t updates) const {
    auto version = std::make_shared<Version>();
    version->updates = updates;
    version->flat = std::move(flat);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        const std::int64_t size = parts_[i].parameters();
        auto tensors = tensorsOver(parts_[i].plan, version->flat.narrow(0, offsets_[i], size),
                                   gradients_.narrow(0, offsets_[i], size));
        std::int64_t offset = offsets_[i];
        for (torch::Tensor& tensor : tensors) {
            if (!tensor.requires_grad())
                tensor = gradients_.narrow(0, offset, tensor.numel()).variable_data();
            offset += tensor.numel();
        }
        std::size_t next = 0;
        for (int layer = 0; layer < freezing_[i] && frozen_; ++layer)
            for (const OpPlan& op : parts_[i].plan.layers[static_cast<std::size_t>(layer)].ops)
                for (std::size_t t = 0; t < op.tensors.size(); ++t) tensors[next++].set_requires_grad(false);
        version->tensors.push_back(std::move(tensors));
    }
    return version;
}

void StageWeights::freeze() {
    if (frozen_) return;
    frozen_ = true;
    newest_ = makeVersion(newest_->flat, newest_->updates);
}

void StageWeights::update(double rate) {
    if (newest_.use_count() > 1)
        newest_ = makeVersion(newest_->flat.clone(), newest_->updates + 1);
    else
        ++newest_->updates;
    for (Learner& learner : learners_) {
        if (learner.freezes && frozen_) continue;
        torch::Tensor weights = learner.partOf(newest_->flat);
        const torch::Tensor gradients = learner.partOf(gradients_);
        std::vector<float> statistics = learner.statistics.gather(spanOf(gradients));
        for (float& sum : statistics) sum /= static_cast<float>(replicas_);
        learner.optimizer->update(weights, gradients, rate);
        learner.statistics.scatter(statistics, spanOf(weights));
    }
    resetGradients();
}

void StageWeights::save(RankState& into) const {
    const auto flat = spanOf(newest_->flat);
    into.floats.emplace_back("weights", std::vector<float>(flat.begin(), flat.end()));
    into.counts.emplace_back("version", newest_->updates);
    for (std::size_t i = 0; i < learners_.size(); ++i)
        learners_[i].optimizer->save(into, "optimizer." + std::to_string(i));
}

void StageWeights::restore(const RankState& from) {
    StateReader reader(from, "");
    const auto weights = reader.floats("weights", size());
    const auto updates = reader.count("version", 0);
    if (!weights || !updates)
        throw BadInput(Problem{"weights", "missing, expected the weights and version of a pipeline stage"});
    for (std::size_t i = 0; i < learners_.size(); ++i) {
        const auto [begin, end] = learners_[i].range;
        learners_[i].optimizer->restore(from, end - begin, "optimizer." + std::to_string(i));
    }
    newest_ = std::const_pointer_cast<Version>(version(*weights, *updates));
    resetGradients();
}

StageWeights::Held StageWeights::version(std::span<const float> values, std::int64_t updates) const {
    torch::Tensor flat = torch::empty({size()});
    std::copy(values.begin(), values.end(), flat.data_ptr<float>());
    return makeVersion(std::move(flat), updates);
}

void StageWeights::put(std::span<float> whole) const {
    const auto flat = spanOf(newest_->flat);
    for (std::size_t i = 0; i < parts_.size(); ++i)
        parts_[i].put(flat.subspan(static_cast<std::size_t>(offsets_[i]),
                                   static_cast<std::size_t>(parts_[i].parameters())),
                      whole);
}

}  // namespace rondo
