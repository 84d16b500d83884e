#include "engine/training/serving_ranks/serving_stage.h"

#include <algorithm>
#include <utility>

#include "engine/comm/collectives/collectives.h"

namespace rondo {

namespace {

constexpr Tag kActivationsTag = 0, kPartialSumsTag = 1;

std::span<float> floatsOfTensor(torch::Tensor& tensor) {
    return {tensor.data_ptr<float>(), static_cast<std::size_t>(tensor.numel())};
}

}  // namespace

ServingStage::ServingStage(const Context& context, ModelPart part)
    : context_(context),
      layers_(std::move(part), context.weights),
      sequence_{context.run, context.rank},
      lane_(context.runtime, sequence_, Lane::Compute, context.sink) {
    const ServingShape& shape = context.shape;
    if (shape.tensor > 1)
        tensorGroup_.emplace(SubCommunicator::range(
            network(), context.rank.value - shape.tensorOf(context.rank), shape.tensor, 1));
    context.runtime.observe(context.rank, Lane::Compute, &lane_);
}

ServingStage::Work ServingStage::infer(std::int64_t batchSize, FunctionRef<torch::Tensor()> inputs,
                                       FunctionRef<double()> slowdown) {
    if (idleSince_) lane_.publish({.begin = *idleSince_, .end = context_.runtime.now()});
    const torch::Tensor activations = isFirst() ? torch::Tensor() : receiveActivations(batchSize);
    waitWhileStalled();
    Runtime& runtime = context_.runtime;
    const double extraTime = slowdown() - 1;
    Work work;
    work.began = runtime.now();
    Picoseconds from = work.began;
    const auto endCompute = [&] {
        if (extraTime > 0) runtime.idle(picosecondsOf(secondsOf(runtime.now() - from) * extraTime));
        // Resynchronising with the host's clock can move the time back slightly.
        work.ended = std::max(from, runtime.now());
        work.computed += work.ended - from;
        lane_.record(Phase::Forward, from, work.ended);
    };
    torch::Tensor outputs = layers_.forward(isFirst() ? inputs() : activations, [&](torch::Tensor& values) {
        endCompute();
        lane_.exchange(network(), Phase::Synchronise, [&](Communicator&) {
            ringAllReduce(*tensorGroup_, floatsOfTensor(values),
                          {.tag = kPartialSumsTag, .carries = Carries::PartialSums});
        });
        from = std::max(work.ended, runtime.now());
    });
    if (isOutput()) work.predictions = predictedClasses(outputs);
    endCompute();
    if (!layers_.part().last()) sendActivations(std::move(outputs));
    idleSince_ = runtime.now();
    return work;
}

void ServingStage::waitWhileStalled() {
    Runtime& runtime = context_.runtime;
    const auto remaining = [&] { return Picoseconds{context_.stalledUntil.load()} - runtime.now(); };
    if (remaining().count() <= 0) return;
    const Picoseconds from = runtime.now();
    constexpr Picoseconds kMaxWait = std::chrono::hours(1);
    while (remaining().count() > 0 && !context_.stop.stop_requested())
        runtime.idle(std::min(remaining(), kMaxWait));
    lane_.record(Phase::Wait, from, runtime.now());
}

torch::Tensor ServingStage::receiveActivations(std::int64_t batchSize) {
    const auto previousLayer = static_cast<std::size_t>(layers_.part().firstLayer - 1);
    std::vector<std::int64_t> shape{batchSize};
    const auto& sampleShape = context_.model.layers[previousLayer].outputShape;
    shape.insert(shape.end(), sampleShape.begin(), sampleShape.end());
    torch::Tensor values = torch::empty(shape);
    const Rank sender{context_.rank.value - context_.shape.tensor};
    lane_.awaits(sender);
    lane_.exchange(network(), Phase::Wait, [&](Communicator& comm) {
        receiveInto(comm, sender, kActivationsTag, std::as_writable_bytes(floatsOfTensor(values)));
    });
    lane_.awaits(Rank{kNone});
    return values;
}

void ServingStage::sendActivations(torch::Tensor outputs) {
    lane_.exchange(network(), std::nullopt, [&](Communicator&) { finishSending(); });
    sent_ = std::move(outputs);
    Parcel parcel = parcelOf(floatsOfTensor(sent_), kActivationsTag);
    parcel.carries = Carries::Activations;
    sending_ = network().beginSend(Rank{context_.rank.value + context_.shape.tensor}, parcel);
}

void ServingStage::finishSending() {
    if (sending_) network().finishSend(*std::exchange(sending_, std::nullopt));
}

RankFigures ServingStage::figures() const {
    RankFigures figures;
    figures.phaseSeconds = lane_.seconds();
    figures.transferSeconds = lane_.transferSeconds();
    figures.sentTo = context_.runtime.meter(context_.rank, Lane::Compute).sentTo();
    return figures;
}

}  // namespace rondo
