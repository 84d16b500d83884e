#include "engine/training/ranks/torch_stage.h"

#include <algorithm>
#include <set>

#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/base/result.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/training/ranks/tensor_floats.h"
#include "engine/training/ranks/torch_worker.h"
#include "engine/training/tensors/thread_team.h"

namespace rondo {

namespace {

double forwardFlopsOf(const ModelPart& part, std::int64_t samples) {
    return part.plan.forwardFlops() * static_cast<double>(samples);
}

}  // namespace

/// Times a pass that sums over tensor ranks interrupt. With n sums its modelled time is charged in n + 1
/// equal pieces. Each piece is a span of its own, with a span for the sum in between.
class TorchStage::Pieces {
  public:
    Pieces(TorchStage& stage, Phase phase, bool fused, Picoseconds modelled, std::size_t sums)
        : stage_(stage),
          phase_(phase),
          fused_(fused),
          modelled_(modelled),
          pieces_(static_cast<int>(sums) + 1) {
        begin_ = stage_.runtime_.now();
    }
    /// Computes a pass of about `flops` operations. Each call of `advance` computes one piece, and returns
    /// the tensor to be summed after it, or null after the last one.
    void compute(double flops, FunctionRef<torch::Tensor*()> advance, FunctionRef<void(Values)> sumOver) {
        const ParallelPass parallel;
        for (torch::Tensor* partial = nullptr;;) {
            computeTensors(
                stage_.runtime_, flops / pieces_, [&] { partial = advance(); }, [&] { endPiece(); });
            if (!partial) return;
            exchange([&] { sumOver(Values(floatsIn(*partial))); });
        }
    }
    /// Ends a piece without tensors, sums, and begins the next one.
    void sum(FunctionRef<void()> sumOver) {
        endPiece();
        exchange(sumOver);
    }
    /// Charges what is left.
    void end() {
        if (done_ >= pieces_) return;
        done_ = pieces_ - 1;
        endPiece();
    }

  private:
    void exchange(FunctionRef<void()> sumOver) {
        stage_.lane_.exchange(stage_.runtime_.communicator(stage_.rank_, Lane::Compute), Phase::Synchronise,
                              [&](Communicator&) { sumOver(); });
        begin_ = stage_.runtime_.now();
    }
    void endPiece() {
        const auto upTo = [&](int pieces) { return Picoseconds{modelled_.count() / pieces_ * pieces}; };
        const Picoseconds due = ++done_ < pieces_ ? upTo(done_) : modelled_;
        stage_.charge_(begin_, due - std::exchange(charged_, due));
        const Picoseconds now = stage_.runtime_.now();
        stage_.lane_.record(phase_, begin_, now, fused_);
        stage_.busy_.push_back({begin_, now});
    }
    TorchStage& stage_;
    const Phase phase_;
    const bool fused_;
    const Picoseconds modelled_;
    const int pieces_;
    int done_ = 0;
    Picoseconds begin_{0}, charged_{0};
};

TorchStage::TorchStage(const RunSpec& spec, const ModelPlan& model, const SharedParts& shared, Rank rank,
                       Runtime& runtime, LaneRecorder& lane,
                       std::function<void(Picoseconds begin, Picoseconds modelled)> charge)
    : spec_(spec),
      model_(model),
      shared_(shared),
      rank_(rank),
      place_(placeOf(shared.plan.mesh, rank)),
      runtime_(runtime),
      lane_(lane),
      charge_(std::move(charge)) {
    auto parts = partsOf(model, shared.plan, place_);
    const auto learning = [&](int frozenLayers) {
        Learning learning{learningRanges(parts, frozenLayers), {}};
        for (const ModelPart& part : parts) learning.sums.push_back(partSums(model, part, frozenLayers));
        return learning;
    };
    whole_ = learning(0);
    frozen_ = learning(shared.plan.frozenLayers);
    if (spec.weights.modelled) return;
    weights_ = std::make_unique<StageWeights>(std::move(parts), shared.initial, shared.plan.frozenLayers,
                                              updateRule(spec), shared.plan.mesh.data);
    stash_.emplace(*weights_, maxWeightDelay(shared.plan.schedule, place_.stage));
}

void TorchStage::begin(Step step, std::int64_t samples, std::int64_t globalBatch, Batch batch) {
    if (weights_ && shared_.plan.frozenAt(step)) weights_->freeze();
    batches_[step.value] = {samples, globalBatch, std::move(batch)};
}

TorchStage::StepLoss TorchStage::end(Step step) {
    StepLoss loss;
    if (takesTargets() && place_.tensor == 0)
        loss = {batches_[step.value].lossSum, batches_[step.value].samples};
    shared_.bubbles.add(step.value, shareOf(batches_[step.value]));
    batches_.erase(step.value);
    micros_.erase(micros_.begin(), micros_.lower_bound({step.value, 0, 0}));
    const auto needed = [&](const Busy& busy) {
        return std::any_of(batches_.begin(), batches_.end(), [&](const auto& entry) {
            return entry.second.firstStart && busy.end > *entry.second.firstStart;
        });
    };
    while (!busy_.empty() && !needed(busy_.front())) busy_.pop_front();
    return loss;
}

/// Passes of other steps count as busy, too.
StageShare TorchStage::shareOf(const OpenBatch& batch) const {
    const Picoseconds first = batch.firstStart.value_or(batch.lastEnd);
    Picoseconds busy{0};
    for (const Busy& each : busy_)
        busy += std::max(Picoseconds{0}, std::min(each.end, batch.lastEnd) - std::max(each.begin, first));
    return {secondsOf(batch.lastEnd - first), secondsOf(busy)};
}

std::int64_t TorchStage::samplesOf(const StageOp& op) const {
    const auto [begin, end] =
        chunkOf(batches_.at(op.step.value).samples, shared_.plan.microBatches(), op.op.microBatch);
    return end - begin;
}

std::int64_t TorchStage::elementsBehind(int part) const {
    const int layer = shared_.plan.parts[static_cast<std::size_t>(part)].end - 1;
    return model_.layers[static_cast<std::size_t>(layer)].outputElements();
}

TorchStage::Micro& TorchStage::microOf(const StageOp& op) {
    const Key key{op.step.value, op.op.microBatch, op.op.chunk};
    const auto [place, isNew] = micros_.try_emplace(key);
    if (isNew) place->second.samples = samplesOf(op);
    return place->second;
}

/// A view of the tensor at the cut after part `cut`. Allocates it if needed.
Values TorchStage::valuesOf(Step step, torch::Tensor& tensor, std::int64_t samples, int cut) {
    if (!computes(step)) return Values::counted(static_cast<std::size_t>(samples * elementsBehind(cut)));
    if (!tensor.defined()) {
        const int layer = shared_.plan.parts[static_cast<std::size_t>(cut)].end - 1;
        std::vector<std::int64_t> shape{samples};
        const auto& behind = model_.layers[static_cast<std::size_t>(layer)].outputShape;
        shape.insert(shape.end(), behind.begin(), behind.end());
        tensor = torch::empty(shape);
    }
    return floatsIn(tensor);
}

Values TorchStage::input(const StageOp& op) {
    Micro& micro = microOf(op);
    return valuesOf(op.step, micro.input, micro.samples, partOf(op) - 1);
}
Values TorchStage::output(const StageOp& op) {
    Micro& micro = microOf(op);
    return valuesOf(op.step, micro.output, micro.samples, partOf(op));
}
Values TorchStage::outputGradient(const StageOp& op) {
    Micro& micro = microOf(op);
    return valuesOf(op.step, micro.outputGradient, micro.samples, partOf(op));
}
Values TorchStage::inputGradient(const StageOp& op) {
    Micro& micro = microOf(op);
    return valuesOf(op.step, micro.inputGradient, micro.samples, partOf(op) - 1);
}

bool TorchStage::wantsInputGradient(const StageOp& op) const {
    return partOf(op) > shared_.plan.scheduleAt(op.step).frozenParts;
}
bool TorchStage::learns(const StageOp& op) const {
    return partOf(op) >= shared_.plan.scheduleAt(op.step).frozenParts;
}

PartCosts::Passes TorchStage::costsOf(const StageOp& op, const Micro& micro) const {
    return shared_.costs.of(partOf(op), rank_, micro.samples, shared_.plan.frozenAt(op.step));
}

void TorchStage::countVersions() {
    if (!shared_.plan.streams()) return;
    std::set<std::int64_t> versions{updates_};
    if (!shared_.plan.updatesEachMicroBatch() && updates_ > 0) versions.insert(updates_ - 1);
    for (const auto& [key, micro] : micros_)
        if (micro.underWay) versions.insert(micro.version);
    peakVersions_ = std::max(peakVersions_, static_cast<std::int64_t>(versions.size()));
}

void TorchStage::keepActivation(double share) {
    activations_ += share;
    peakActivations_ = std::max(peakActivations_, activations_);
}

void TorchStage::compute(const StageOp& op, FunctionRef<void(Values)> sum) {
    lane_.at(op.step.value);
    lane_.onMicroBatch(op.op.microBatch, shared_.plan.chunks() > 1 ? op.op.chunk : kNone);
    Micro& micro = microOf(op);
    OpenBatch& batch = batches_.at(op.step.value);
    if (!batch.firstStart) batch.firstStart = runtime_.now();
    const double share = 1.0 / shared_.plan.chunks();
    const bool recompute = shared_.plan.schedule.recompute;
    switch (op.op.pass) {
        case Pass::Forward:
            micro.underWay = true;
            micro.version = shared_.plan.streams() ? weightVersion(shared_.plan.schedule, place_.stage,
                                                                   op.step.value, op.op.microBatch)
                                                   : updates_;
            if (computes(op.step))
                micro.weights = stash_->before(std::max(updates_, restoredUpdates_) - micro.version);
            countVersions();
            if (learns(op) && !recompute) keepActivation(share);
            forward(op, micro, Phase::Forward, sum, learns(op) && !recompute);
            if (!learns(op)) release(micro);
            break;
        case Pass::Backward:
        case Pass::BackwardInput:
        case Pass::BackwardWeight: {
            const bool first = shared_.plan.scheduleAt(op.step).beginsBackward(op.op.pass, partOf(op));
            if (first && recompute) {
                keepActivation(share);
                forward(op, micro, Phase::Recompute, sum, true);
            }
            if (first) backward(op, micro, sum);
            if (!first) weightGradients(op, micro);
            if (op.op.pass != Pass::BackwardInput) {
                activations_ -= share;
                release(micro);
            }
            break;
        }
    }
    batch.lastEnd = runtime_.now();
    lane_.onMicroBatch(kNone, kNone);
}

void TorchStage::sumCounted(Pieces& pieces, std::span<const std::int64_t> sums, std::int64_t samples,
                            FunctionRef<void(Values)> sum) {
    for (const std::int64_t elements : sums)
        pieces.sum([&] { sum(Values::counted(static_cast<std::size_t>(elements * samples))); });
}

void TorchStage::forward(const StageOp& op, Micro& micro, Phase phase, FunctionRef<void(Values)> sum,
                         bool keep) {
    const int part = partOf(op), chunk = op.op.chunk;
    const auto costs = costsOf(op, micro);
    const auto& sums = learningAt(op.step).sums[static_cast<std::size_t>(chunk)].forward;
    Pieces pieces(*this, phase, false, costs.forward, sums.size());
    if (computes(op.step)) {
        OpenBatch& batch = batches_.at(op.step.value);
        const auto [begin, end] = chunkOf(batch.samples, shared_.plan.microBatches(), op.op.microBatch);
        if (part == 0) micro.input = batch.batch.inputs.narrow(0, begin, end - begin);
        const auto keys = batch.batch.keysOf(begin, end - begin);
        // Cuts at every operation only serve a separate pass for weight gradients.
        micro.graph.emplace(!keep                         ? SplitBackward::Cut::Nothing
                            : shared_.plan.splitsBackward ? SplitBackward::Cut::EveryOperation
                                                          : SplitBackward::Cut::OnlySums,
                            keep && wantsInputGradient(op), TrainingPass{keys, phase == Phase::Recompute});
        const ModelPart& own = weights_->part(chunk);
        micro.graph->beginForward(own.plan.layers, micro.weights->tensors[static_cast<std::size_t>(chunk)],
                                  micro.input);
        const auto advance = [&]() -> torch::Tensor* {
            if (torch::Tensor* partial = micro.graph->advance()) return partial;
            micro.output = micro.graph->takeResult();
            if (part == lastPart()) computeLoss(op, micro, phase, keep);
            if (!keep) micro.graph.reset();
            return nullptr;
        };
        const auto pass = [&] { pieces.compute(forwardFlopsOf(own, micro.samples), advance, sum); };
        if (!shared_.plan.streams()) {
            pass();
        } else if (auto after = weights_->forwardWithOwnStatistics(*micro.weights, pass);
                   phase == Phase::Forward) {
            micro.statistics = std::move(after);
        }
    } else {
        sumCounted(pieces, sums, micro.samples, sum);
        if (part == lastPart()) batches_.at(op.step.value).lossSum = std::numeric_limits<double>::quiet_NaN();
    }
    pieces.end();
}

void TorchStage::computeLoss(const StageOp& op, Micro& micro, Phase phase, bool keep) {
    OpenBatch& batch = batches_.at(op.step.value);
    const auto [begin, end] = chunkOf(batch.samples, shared_.plan.microBatches(), op.op.microBatch);
    micro.output.set_requires_grad(keep);
    const auto own = [begin = begin, end = end](const torch::Tensor& all) {
        return all.defined() ? all.narrow(0, begin, end - begin) : all;
    };
    const torch::Tensor loss = trainingLossSum(spec_.distill, model_.loss, micro.output,
                                               own(batch.batch.targets), own(batch.batch.answers));
    if (phase == Phase::Forward && end > begin) batch.lossSum += loss.item<float>();
    // Divided by the samples of an update: the sum of all gradients is then the mean.
    double samples = static_cast<double>(batch.globalBatch);
    if (shared_.plan.updatesEachMicroBatch())
        samples *= static_cast<double>(end - begin) / static_cast<double>(batch.samples);
    if (keep)
        micro.loss = loss / samples;
    else
        micro.output.reset();
}

void TorchStage::backward(const StageOp& op, Micro& micro, FunctionRef<void(Values)> sum) {
    const bool both = op.op.pass != Pass::BackwardInput;
    const auto costs = costsOf(op, micro);
    const Phase phase = op.op.pass == Pass::BackwardWeight ? Phase::BackwardWeight : Phase::BackwardInput;
    const Picoseconds modelled = op.op.pass == Pass::BackwardInput ? costs.backwardInput
                                 : op.op.pass == Pass::BackwardWeight
                                     ? costs.backwardWeight
                                     : costs.backwardInput + costs.backwardWeight;
    const auto& sums = learningAt(op.step).sums[static_cast<std::size_t>(op.op.chunk)].backward;
    Pieces pieces(*this, phase, op.op.pass == Pass::Backward, modelled, sums.size());
    if (computes(op.step)) {
        if (shared_.plan.streams()) weights_->addStatistics(*micro.weights, micro.statistics);
        bool begun = false;
        const auto advance = [&]() -> torch::Tensor* {
            if (!begun && partOf(op) == lastPart()) {
                micro.outputGradient = torch::autograd::grad({micro.loss}, {micro.output})[0];
                micro.loss.reset();
                micro.output.reset();  // the last part sends no output
            }
            if (!std::exchange(begun, true)) micro.graph->beginBackward(micro.outputGradient, both);
            if (torch::Tensor* partial = micro.graph->advance()) return partial;
            torch::Tensor gradient = micro.graph->takeResult();
            if (wantsInputGradient(op)) micro.inputGradient = std::move(gradient);
            return nullptr;
        };
        pieces.compute((both ? 2 : 1) * forwardFlopsOf(weights_->part(op.op.chunk), micro.samples), advance,
                       sum);
    } else {
        sumCounted(pieces, sums, micro.samples, sum);
    }
    pieces.end();
}

void TorchStage::weightGradients(const StageOp& op, Micro& micro) {
    const auto costs = costsOf(op, micro);
    Pieces pieces(*this, Phase::BackwardWeight, false, costs.backwardWeight, 0);
    const auto work = [&]() -> torch::Tensor* {
        micro.graph->backwardWeight();
        return nullptr;
    };
    if (computes(op.step))
        pieces.compute(forwardFlopsOf(weights_->part(op.op.chunk), micro.samples), work, [](Values) {});
    pieces.end();
}

void TorchStage::release(Micro& micro) {
    delay_ = std::max(delay_, updates_ - micro.version);
    micro.underWay = false;
    micro.graph.reset();
    micro.weights.reset();
    micro.input.reset();
    micro.outputGradient.reset();
}

std::vector<Values> TorchStage::learning(Step step) {
    std::vector<Values> ranges;
    for (const FloatRange& range : learningAt(step).ranges)
        ranges.push_back(
            gradients().sub(static_cast<std::size_t>(range.begin), static_cast<std::size_t>(range.size())));
    return ranges;
}

void TorchStage::update(Step step) {
    lane_.at(step.value);
    std::int64_t parameters = 0;
    for (const Values& values : learning(step)) parameters += static_cast<std::int64_t>(values.size());
    if (parameters > 0)
        lane_.span(Phase::Update, [&] {
            const Picoseconds begin = runtime_.now();
            computeTensors(
                runtime_, computes(step) ? flopsOfUpdate(parameters) : 0,
                [&] {
                    if (computes(step)) stash_->update(shared_.rates.factor(step.value));
                },
                [&] { charge_(begin, shared_.costs.update(rank_, parameters)); });
        });
    ++updates_;
    countVersions();
}

Values TorchStage::values() {
    if (weights_) return weights_->values();
    const auto& all = whole_.ranges;
    return Values::counted(all.empty() ? 0 : static_cast<std::size_t>(all.back().end));
}

Values TorchStage::gradients() {
    if (weights_ && updates_ >= restoredUpdates_) return weights_->gradients();
    return Values::counted(values().size());
}

void TorchStage::save(RankState& into) const {
    into.counts.emplace_back("stage.updates", updates_);
    if (!weights_) return;
    weights_->save(into);
    stash_->save(into);
}

void TorchStage::restore(const RankState& from) {
    StateReader reader(from, "stage.");
    updates_ = reader.count("updates", 0).value_or(0);
    if (weights_) {
        weights_->restore(from);
        stash_->restore(reader);
    }
    reader.end("this stage");
}

void TorchStage::replay(Step first, Step saved) {
    const std::int64_t perStep = shared_.plan.updatesEachMicroBatch() ? shared_.plan.microBatches() : 1;
    updates_ = first.value * perStep;
    restoredUpdates_ = saved.value * perStep;
    firstComputed_ = saved;
}

void TorchStage::put(std::span<float> whole) const {
    if (weights_) weights_->put(whole);
}

}  // namespace rondo
