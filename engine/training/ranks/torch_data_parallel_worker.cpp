#include <torch/csrc/autograd/utils/lambda_post_hook.h>

#include <algorithm>
#include <numeric>

#include "engine/algorithms/outer_optimizer.h"
#include "engine/algorithms/robustness/attacks.h"
#include "engine/algorithms/robustness/data_poisoning.h"
#include "engine/algorithms/updates/gradient_clipping.h"
#include "engine/comm/virtual_time/fiber.h"
#include "engine/model/accumulation.h"
#include "engine/model/running_statistics.h"
#include "engine/training/gpu/device_replica.h"
#include "engine/training/ranks/tensor_floats.h"
#include "engine/training/ranks/torch_worker.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/thread_team.h"

namespace rondo {

namespace {

/// Counts the tensors of each bucket that still lack their gradient. LibTorch accumulates gradients tensor by
/// tensor, in roughly reverse order, and a gradient is final when the hook after its accumulation runs.
/// Buckets become ready in order, so that all ranks exchange them in the same order.
struct BucketWatch {
    std::vector<int> tensors, missing;
    /// Keeps the hooks alive. The type of the pointer depends on the version of LibTorch.
    std::vector<decltype(torch::autograd::impl::grad_accumulator(torch::Tensor()))> accumulators;
    FunctionRef<void(Bucket)>* ready = nullptr;
    std::size_t next = 0;  ///< the first bucket that is not ready

    void begin(FunctionRef<void(Bucket)>& listener) {
        missing = tensors;
        ready = &listener;
        next = 0;
    }
    void tensorReady(std::size_t bucket) {
        if (!ready) return;
        --missing[bucket];
        // A bucket with nothing but running statistics waits for no gradient.
        for (; next < missing.size() && missing[next] == 0; ++next)
            (*ready)(Bucket{static_cast<std::int32_t>(next)});
    }
};

Batch rowsOf(const Batch& batch, std::int64_t first, std::int64_t count) {
    const auto rows = [&](const torch::Tensor& all) {
        return all.defined() ? all.narrow(0, first, count) : all;
    };
    const auto keys = batch.keysOf(first, count);
    return {rows(batch.inputs), rows(batch.targets), rows(batch.answers), {keys.begin(), keys.end()}};
}

class TorchDataParallelWorker final : public TorchWorker,
                                      public DataParallelWorker,
                                      public KeepsOuterOptimizer {
  public:
    TorchDataParallelWorker(SharedRun& shared, Rank rank, const DataParallelAlgorithm& algorithm)
        : TorchWorker(shared, rank),
          algorithm_(algorithm),
          statistics_(shared.model),
          ownsStatistics_(rank.value == 0 || !traitsOf(shared.spec).replicasAgree ||
                          serversOf(shared.spec) > 0),
          poisons_(poisons(shared.spec.attack) &&
                   std::ranges::count(selectAttackers(shared.spec), rank.value) > 0) {
        compressor_ = makeCompressor(shared.spec, rank, shared.buckets);
        if (replica_ && !device_) watchBuckets();
    }
    void train() override { algorithm_.train(*this); }
    void endStep() override { reportStep(step_); }
    Values weights() override { return trainedWeights(); }
    Compressor* compressor() override { return compressor_.get(); }
    OuterOptimizer* outerOptimizer() override { return outer_.get(); }
    const Replica* model() override {
        fetchWeights();
        return TorchWorker::model();
    }
    std::span<const float> ownWeights() override {
        fetchWeights();
        return TorchWorker::ownWeights();
    }
    RankState state(bool floats) const override {
        if (floats) fetchWeights();
        RankState state = TorchWorker::state(floats);
        if (floats && outer_) outer_->save(state);
        return state;
    }
    void restore(const RankState& state) override {
        TorchWorker::restore(state);
        newestWeights_ = NewestWeights::Host;
        if (outer_) outer_->restore(state);
    }
    Values runningStatistics() override {
        return replica_ ? Values(nextStatistics_)
                        : Values::counted(static_cast<std::size_t>(statistics_.size()));
    }

    void forward() override {
        if (const auto seconds = std::exchange(restartSeconds_, {})) loseStep(*seconds);
        const double lossSum = forwardPasses();
        shared_.reporter.addLoss(rank_, step_, lossSum, static_cast<std::int64_t>(slice_.samples.size()));
    }

    void backward(FunctionRef<void(Bucket)> ready) override { backwardPass(accumulation().last(), ready); }

    void scaleForMean() override {
        if (!computes() || slice_.samples.empty()) return;
        const auto samples = static_cast<float>(slice_.samples.size());
        // Equal slices differ by at most one sample, so all workers count equally. Shards and slices by speed
        // can differ a lot, so all samples do. They always do in local SGD, to match data parallelism.
        const bool unequal = outer_ || shared_.orders.turns() || shared_.spec.batchSplit == BatchSplit::Speed;
        replica_->trainedGradients().mul_(unequal ? static_cast<float>(shared_.spec.workers)
                                                  : static_cast<float>(slice_.globalBatch) / samples);
        putStatisticsInGradients();
    }

    void scaleToLocalMean() override {
        if (!computes() || slice_.samples.empty()) return;
        replica_->trainedGradients().mul_(static_cast<float>(slice_.globalBatch) /
                                          static_cast<float>(slice_.samples.size()));
    }

    void update() override {
        compute_.span(Phase::Update, [&] {
            const Picoseconds begin = shared_.runtime.now();
            computeTensors(
                shared_.runtime, replica_ ? flopsOfUpdate(shared_.model.trainedParameters()) : 0,
                [&] {
                    if (updatesOnDevice_)
                        updateOnDevice();
                    else if (replica_)
                        updateWeights();
                },
                [&] {
                    updatedAfter_ = std::int64_t{step_.value} + 1;
                    charge(begin, shared_.costs.update(rank_));
                });
        });
    }

    void skipTo(Step next) override {
        shared_.reporter.skip(*this, Step{step_.value + 1}, next);
        step_ = Step{next.value - 1};
        stepsDone_ = next.value;
    }

    bool replays() const override { return step_.value < firstComputed_; }
    void beforePush(std::span<Parcel> messages) override {
        if (replays()) pushes_.repeat(step_, messages);
        pushes_.record(step_, messages);
    }

    Values gradients() override {
        return computes() ? floatsIn(replica_->trainedGradients()) : Values::counted(weights().size());
    }

    Values gradients(Bucket bucket) override {
        const BucketRange& range = shared_.buckets[bucket.index()];
        return gradients().sub(static_cast<std::size_t>(range.begin),
                               static_cast<std::size_t>(range.end - range.begin));
    }

    void communicate(Bucket bucket, std::function<void(Communicator&)> exchange) override {
        postExchange(bucket, std::move(exchange));
    }
    void finishCommunication() override { awaitExchanges(); }

  private:
    bool computes() const { return replica_ && !replays(); }

    Accumulation accumulation() const { return {std::ssize(slice_.samples), shared_.spec.accumulation}; }

    double forwardFlops(int microBatch) const {
        return computes() ? flopsPerSample_ * static_cast<double>(accumulation().size(microBatch)) : 0;
    }

    void loadBatch() override {
        slice_ = takeSlice(rank_.value);
        if (computes())
            compute_.span(Phase::Load, [&] {
                batch_ = randomised(batchOfSlice(), shared_.spec, step_.index(), slice_.samples);
            });
    }

    /// Returns the outputs of a forward pass. Batch normalisation updates its running statistics in place,
    /// but the model takes the new ones only with the update, so an aborted or repeated step leaves no trace.
    torch::Tensor outputs(const Batch& batch) {
        const std::span<float> weights = trainedWeights().floats();
        const std::vector<float> before = statistics_.gather(weights);
        if (ownsStatistics_) statistics_.scatter(nextStatistics_, weights);  // of the previous micro-batch
        torch::Tensor result = replica_->forward(batch.inputs, Differentiation::BackwardOnly, {batch.keys});
        if (ownsStatistics_) nextStatistics_ = statistics_.gather(weights);
        statistics_.scatter(before, weights);
        return result;
    }

    /// Running statistics have no gradient, so an uncompressed sum can carry them in their place.
    void putStatisticsInGradients() {
        if (!compressor_) statistics_.scatter(nextStatistics_, gradients().floats());
    }

    void updateWeights() {
        std::vector<float> carried = statistics_.extract(gradients().floats());
        if (!compressor_) nextStatistics_ = std::move(carried);
        if (shared_.spec.clipNorm) clipGradient(gradients().floats(), *shared_.spec.clipNorm);
        optimizer_->update(replica_->trainedWeights(), replica_->trainedGradients(),
                           shared_.rates.factor(step_.value));
        statistics_.scatter(nextStatistics_, trainedWeights().floats());
    }

    void updateOnDevice() {
        if (shared_.spec.clipNorm) device_->clipGradients(*shared_.spec.clipNorm);
        device_->update(*optimizer_, shared_.rates.factor(step_.value));
        newestWeights_ = NewestWeights::Device;
        device_->wait();
    }

    void fetchWeights() const {
        if (newestWeights_ != NewestWeights::Device) return;
        device_->getWeights(replica_->weights());
        newestWeights_ = NewestWeights::Both;
    }

    /// Returns the sum of the losses.
    double forwardOnDevice(const Batch& part) {
        if (newestWeights_ == NewestWeights::Host) {
            device_->putWeights(replica_->weights());
            newestWeights_ = NewestWeights::Both;
        }
        device_->forward(part);
        return device_->takeLoss();
    }

    /// Leaves the host with what a backward pass on the CPU would, unless the GPU also updates the weights.
    void backwardOnDevice(int microBatch) {
        device_->backward(slice_.globalBatch, accumulation().begin(microBatch) > 0);
        if (updatesOnDevice_ || microBatch < accumulation().last()) return device_->wait();
        device_->getGradients(gradients().floats());
        std::vector<float> statistics = statistics_.extract(gradients().floats());
        if (ownsStatistics_) nextStatistics_ = std::move(statistics);
        putStatisticsInGradients();
    }

    void watchBuckets() {
        watch_.tensors.assign(shared_.buckets.size(), 0);
        for (const Replica::Parameter& parameter : replica_->parameters()) {
            if (!parameter.tensor.requires_grad()) continue;
            std::size_t bucket = 0;
            const std::int64_t offset = parameter.offset - shared_.model.frozenParameters();
            while (shared_.buckets[bucket].begin > offset) ++bucket;
            ++watch_.tensors[bucket];
            auto accumulator = torch::autograd::impl::grad_accumulator(parameter.tensor);
            accumulator->add_post_hook(std::make_unique<torch::autograd::utils::LambdaPostHook>(
                [this, bucket](const torch::autograd::variable_list& outputs,
                               const torch::autograd::variable_list&) {
                    watch_.tensorReady(bucket);
                    return outputs;
                }));
            watch_.accumulators.push_back(std::move(accumulator));
        }
    }

    Batch batchOfSlice() const {
        if (!poisons_) return batchOf(shared_.data.train, slice_.samples);
        const Samples altered = poisoned(shared_.spec.attack, shared_.data.train, slice_.samples,
                                         static_cast<std::uint64_t>(shared_.spec.seed));
        std::vector<std::int64_t> all(slice_.samples.size());
        std::iota(all.begin(), all.end(), 0);
        return batchOf(altered, all);
    }

    /// Runs the forward pass of every micro-batch, and the backward pass of all but the last, during which
    /// the algorithm may exchange the gradients. Returns the sum of the losses over the slice.
    double forwardPasses() {
        if (computes()) {
            nextStatistics_ = statistics_.gather(trainedWeights().floats());
            if (!ownsStatistics_) std::ranges::fill(nextStatistics_, 0.0f);
            if (!device_ || slice_.samples.empty()) replica_->trainedGradients().zero_();
            if (!updatesOnDevice_) newestWeights_ = NewestWeights::Host;
        }
        const Accumulation split = accumulation();
        double lossSum = 0;
        for (int microBatch = 0; microBatch < split.last(); ++microBatch) {
            if (split.size(microBatch) == 0) continue;
            lossSum += forwardPass(microBatch);
            backwardPass(microBatch, [](Bucket) {});
        }
        return lossSum + forwardPass(split.last());
    }

    /// Returns the sum of the losses over the micro-batch.
    double forwardPass(int microBatch) {
        const Accumulation split = accumulation();
        if (split.count() > 1) compute_.onMicroBatch(microBatch, kNone);
        double lossSum = computes() ? 0 : std::numeric_limits<double>::quiet_NaN();
        const auto work = [&] {
            if (!computes() || slice_.samples.empty()) return;
            const Batch part = rowsOf(batch_, split.begin(microBatch), split.size(microBatch));
            if (device_) {
                lossSum = forwardOnDevice(part);
                return;
            }
            const ParallelPass parallel;
            const torch::Tensor sum = trainingLossSum(shared_.spec.distill, shared_.model.loss, outputs(part),
                                                      part.targets, part.answers);
            lossSum = sum.item<float>();
            // Divided by the global batch: the sum of all gradients is then the mean over the batch.
            loss_ = sum / static_cast<double>(slice_.globalBatch);
        };
        compute_.span(Phase::Forward, [&] {
            const Picoseconds begin = shared_.runtime.now();
            computeTensors(shared_.runtime, forwardFlops(microBatch), work, [&] {
                charge(begin,
                       split.partOf(shared_.costs.forward(rank_, std::ssize(slice_.samples)), microBatch));
            });
        });
        return lossSum;
    }

    void backwardPass(int microBatch, FunctionRef<void(Bucket)> ready) {
        if (computes()) putStatisticsInGradients();
        if (hasModelledCompute(shared_.spec)) {
            simulateBackward(microBatch, ready);
        } else {
            compute_.span(
                Phase::BackwardInput,
                [&] {
                    const Picoseconds begin = shared_.runtime.now();
                    computeGradients(microBatch, &ready);
                    charge(begin, Picoseconds{0});
                },
                true);
        }
        loss_ = torch::Tensor();
        compute_.onMicroBatch(kNone, kNone);
    }

    void computeGradients(int microBatch, FunctionRef<void(Bucket)>* ready) {
        if (device_ && !slice_.samples.empty()) backwardOnDevice(microBatch);
        if (device_ || slice_.samples.empty()) {  // all gradients have come at once, or are zero
            for (std::size_t b = 0; ready && b < shared_.buckets.size(); ++b)
                (*ready)(Bucket{static_cast<std::int32_t>(b)});
            return;
        }
        const NoSwitchSection section;
        if (ready) watch_.begin(*ready);
        const ParallelPass parallel;
        loss_.backward();
        watch_.ready = nullptr;
    }

    /// All gradients are computed at once, by the time that the first bucket is ready.
    void simulateBackward(int microBatch, FunctionRef<void(Bucket)> ready) {
        std::optional<Picoseconds> workBegan =
            shared_.runtime.now();  // the first pass includes the real work
        const auto pass = [&](Phase phase, Picoseconds whole) {
            const Picoseconds begin = std::exchange(workBegan, {}).value_or(shared_.runtime.now());
            charge(begin, accumulation().partOf(whole, microBatch));
            compute_.record(phase, begin, shared_.runtime.now());
        };
        const auto layers = shared_.costs.backward(rank_, std::ssize(slice_.samples));
        auto layer = static_cast<std::int32_t>(layers.size()) - 1;
        const auto chargeUntilBucket = [&] {
            for (; layer >= 0; --layer) {
                const LayerTimes& times = layers[static_cast<std::size_t>(layer)];
                if (times.backwardInput.count() > 0) pass(Phase::BackwardInput, times.backwardInput);
                if (layer >= shared_.model.frozenLayers) pass(Phase::BackwardWeight, times.backwardWeight);
                if (std::ranges::count(shared_.buckets, layer, &BucketRange::completedBy) > 0) return;
            }
        };
        const auto work = [&] {
            if (computes()) computeGradients(microBatch, nullptr);
        };
        computeTensors(shared_.runtime, 2 * forwardFlops(microBatch), work, chargeUntilBucket);
        for (; layer >= 0; --layer, chargeUntilBucket())
            for (std::size_t b = 0; b < shared_.buckets.size(); ++b)
                if (shared_.buckets[b].completedBy == layer) ready(Bucket{static_cast<std::int32_t>(b)});
    }

    /// A restart: computes the step, discards the result and idles for `seconds`.
    void loseStep(double seconds) {
        fetchWeights();
        forwardPasses();
        backwardPass(accumulation().last(), [](Bucket) {});
        newestWeights_ = NewestWeights::Host;  // the passes have changed the GPU's running statistics
        compute_.span(Phase::Wait, [&] { shared_.runtime.idle(picosecondsOf(seconds)); });
    }

    const DataParallelAlgorithm& algorithm_;
    const RunningStatistics statistics_;
    const bool ownsStatistics_;  ///< otherwise it gets rank 0's, as in DDP
    const bool poisons_;         ///< a Byzantine worker that poisons its data
    const double flopsPerSample_ = shared_.model.forwardFlops();
    BucketWatch watch_;
    const std::unique_ptr<OuterOptimizer> outer_ = makeOuterOptimizer(shared_.spec, shared_.model);
    const std::unique_ptr<DeviceReplica> device_ = DeviceReplica::on(
        trainingGpuOf(shared_.spec, rank_), shared_.model, shared_.spec.distill);  ///< null on the CPU
    /// Replicas that exchange anything update on the host, where they get the same bits whatever their
    /// devices.
    const bool updatesOnDevice_ = device_ && traitsOf(shared_.spec).layout == RankLayout::Alone;
    enum class NewestWeights { Host, Device, Both };
    mutable NewestWeights newestWeights_ = NewestWeights::Host;

    // The current step.
    BatchPlan::Slice slice_;
    Batch batch_;
    torch::Tensor loss_;
    std::vector<float>
        nextStatistics_;  ///< zeros unless it owns them, so that a sum over ranks gives rank 0's
};

}  // namespace

std::unique_ptr<TorchWorker> makeWorker(SharedRun& shared, Rank rank,
                                        const std::unique_ptr<DataParallelAlgorithm>& algorithm) {
    return std::make_unique<TorchDataParallelWorker>(shared, rank, *algorithm);
}

}  // namespace rondo
