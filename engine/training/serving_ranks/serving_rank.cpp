#include "engine/training/serving_ranks/serving_rank.h"

#include <algorithm>
#include <numeric>

#include "engine/base/result.h"
#include "engine/base/text.h"
#include "engine/training/tensors/batch.h"

namespace rondo {

namespace {

/// Moves the features out of the request into an input tensor.
torch::Tensor takeRequestInputs(InferenceRequest& request, const SampleShape& shape) {
    const std::size_t expected =
        static_cast<std::size_t>(request.samples) * static_cast<std::size_t>(shape.features());
    if (std::max(request.pixels.size(), request.values.size()) != expected ||
        std::min(request.pixels.size(), request.values.size()) != 0)
        throw BadInput(
            Problem{"requests", "a batch of " + counted(request.samples, "sample") + " has " +
                                    counted(request.pixels.size() + request.values.size(), "feature") +
                                    ", expected " + std::to_string(expected)});
    const Samples samples{shape, std::move(request.pixels), std::move(request.values), {}, {}};
    std::vector<std::int64_t> all(static_cast<std::size_t>(request.samples));
    std::iota(all.begin(), all.end(), 0);
    return inputsOf(samples, all);
}

}  // namespace

void ServingRank::take(InferenceRequest request) {
    gate_.take(EvaluationOver{request.stoodStill});  // excludes pauses from this rank's clock
    queue_.push({std::move(request), gate_.now()});
}

void ServingRank::take(const StallInference& order) {
    const Picoseconds until = std::clamp(order.until, Nanoseconds{0}, nanosecondsOf(kLongestRun));
    stalledUntil_ = std::max(stalledUntil_.load(), until.count());
    if (order.forgets) queue_.clear();
}

void ServingRank::run(Runtime& runtime, EventSink& sink, const BeginWorld& order, const RunSpec& spec,
                      const ModelPlan& model, std::span<const float> weights) {
    stage_.emplace(ServingStage::Context{.runtime = runtime,
                                         .sink = sink,
                                         .model = model,
                                         .weights = weights,
                                         .shape = servingShape(spec),
                                         .rank = order.rank,
                                         .run = order.run,
                                         .stalledUntil = stalledUntil_},
                   servingParts(spec, model).at(order.rank.index()));
    gate_.tell(WaitingForStep{Step{0}});
    const auto onIdle = [this] {
        stage_->finishSending();
        stage_->lane().flush();
    };
    while (auto queued = queue_.pop(onIdle)) infer(*std::move(queued), order.shape, spec.batching.maxBatch);
    stage_->lane().flush();
}

void ServingRank::infer(QueuedRequest queued, const SampleShape& shape, std::int64_t maxBatch) {
    InferenceRequest& request = queued.request;
    if (request.samples < 1 || request.samples > maxBatch)
        throw BadInput(Problem{"requests", "batch size " + std::to_string(request.samples) +
                                               ", expected 1 to " + std::to_string(maxBatch)});
    stage_->lane().at(static_cast<std::int32_t>(request.batch));
    ServingStage::Work work = stage_->infer(
        request.samples, [&] { return takeRequestInputs(request, shape); }, [&] { return request.slowness; });
    InferenceResponse response;
    response.batch = request.batch;
    response.arrived = queued.arrived;
    // Resynchronising with the host's clock can move the time back slightly.
    response.began = std::max(response.arrived, nanosecondsOf(work.began));
    response.ended = std::max(response.began, nanosecondsOf(work.ended));
    response.computed = std::min(nanosecondsOf(work.computed), response.ended - response.began);
    response.answers = std::move(work.predictions);
    gate_.tell(std::move(response));
}

RankFigures ServingRank::figures() const {
    return stage_ ? stage_->figures() : RankFigures();
}

}  // namespace rondo
