#include "engine/training/ranks/torch_clients.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

#include "engine/algorithms/compression/residual.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/robustness/data_poisoning.h"
#include "engine/algorithms/updates/aggregation.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/gradient_clipping.h"
#include "engine/base/random.h"
#include "engine/model/accumulation.h"
#include "engine/training/ranks/tensor_floats.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/thread_team.h"

namespace rondo {

ClientMemories::Memory ClientMemory::copy() const {
    ClientMemories::Memory saved{control, {}};
    if (compressor) compressor->save(saved.compressor);
    return saved;
}

RunSpec settingsOfClientCompressors(RunSpec spec) {
    spec.workers = chosenPerRound(*clientsOf(spec));
    // Answers are not weighted, since the server takes their mean; the limit of their length grows alike.
    if (auto* dgc = std::get_if<DgcCompression>(&spec.compression))
        dgc->clip *= static_cast<double>(spec.workers);
    // A change of weights already includes momentum; gradients still need it.
    if (auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer); sgd && traitsOf(spec).trainsLocally())
        sgd->momentum = 0;
    return spec;
}

TorchClients::TorchClients(const RunSpec& spec, const LearningRates& rates, const Samples& train,
                           ClientData& data, const std::vector<BucketRange>& buckets, Replica& replica,
                           LaneRecorder& lane, const TrainingGpu* gpu)
    : spec_(spec),
      compression_(settingsOfClientCompressors(spec)),
      rates_(rates),
      averaging_(std::get_if<FederatedAlgorithm>(&spec_.algorithm)),
      scaffold_(traitsOf(spec).correction == ClientCorrection::Scaffold),
      compresses_(!std::holds_alternative<NoCompression>(spec.compression)),
      remembers_(rememberedCopies(spec.compression) > 0),
      samples_(train),
      pipeline_(spec, replica.plan()),
      data_(data),
      buckets_(buckets),
      replica_(replica),
      lane_(lane),
      gpu_(gpu),
      device_(DeviceReplica::on(gpu, replica.plan(), spec.distill)) {
    if (!scaffold_) return;
    serverControl_ = torch::zeros_like(replica.trainedWeights());
    controlChange_ = torch::zeros_like(serverControl_);
}

void TorchClients::timed(Phase phase, double gflop, FunctionRef<void()> work) {
    if (data_.clock) return work();
    // A process with an override trains only the client that has its number.
    const auto own = std::ranges::find(spec_.cluster.overrides, client_, &WorkerOverride::worker);
    const double gflops =
        spec_.cluster.deviceGflops * (own == spec_.cluster.overrides.end() ? 1 : own->speed);
    const auto untilDone = [&] {
        work();
        if (device_) device_->wait();
    };
    const auto paced = [&] { pace_(picosecondsOf(gflop / gflops), untilDone); };
    lane_.span(phase, paced, phase == Phase::BackwardInput);
}

std::span<float> TorchClients::serverControl() {
    return floatsIn(serverControl_);
}

std::span<const float> TorchClients::controlChange() {
    return floatsIn(controlChange_);
}

ClientWork TorchClients::train(std::int64_t client, std::int64_t round) {
    client_ = client;
    taskRound_ = round;
    if (data_.own && data_.latestModel.round != round)
        data_.latestModel = {round, {replica_.weights().begin(), replica_.weights().end()}};
    memory_ = scaffold_ || remembers_ ? &data_.memoryOf(client) : nullptr;
    if (memory_ && ranksAreProcesses(spec_)) beforeRound_.try_emplace(client, memory_->copy());
    const std::optional<TrainedClient> trained = trainedAhead();
    if (!trained) return work_ = trainHere();
    const torch::NoGradGuard noGrad;
    replica_.trainedGradients().copy_(trained->update);
    if (scaffold_) controlChange_.copy_(trained->controlChange);
    return work_ = trained->work;
}

ClientWork TorchClients::trainHere() {
    const std::uint64_t seed = taskSeed(static_cast<std::uint64_t>(spec_.seed), client_, taskRound_);
    const std::vector<std::int64_t> samples = samplesToTrain(pipeline_.isAttacker(client_));
    ClientWork work;
    work.own = static_cast<std::int64_t>(samples.size());
    chosen_.assign(samples.begin(), samples.end());
    if (device_) device_->putWeights(replica_.weights());
    if (samples.empty())
        replica_.trainedGradients().zero_();
    else if (averaging_)
        trainLocally(samples, seed, work);
    else
        takeGradient(samples, seed, work);
    if (device_) work.lossSum = device_->takeLoss();
    return work;
}

const Replica& TorchClients::trainedReplica() {
    if (device_) device_->getWeights(replica_.weights());
    return replica_;
}

ClientWork TorchClients::adopt(std::int64_t client, std::int64_t round, const RemoteSeat& seat) {
    client_ = client;
    taskRound_ = round;
    const std::span<float> update = floatsIn(replica_.trainedGradients());
    if (seat.update.size() == update.size())
        std::ranges::copy(seat.update, update.begin());
    else
        std::ranges::fill(update, 0.0F);
    const std::int64_t own = std::max<std::int64_t>(1, seat.samples);
    const LocalWork local = localWorkOf(spec_, own);
    return work_ = {.samples = local.samples,
                    .steps = local.steps,
                    .lossSum = seat.loss * static_cast<double>(local.samples),
                    .own = own};
}

void TorchClients::scaleUpdate(float factor) {
    for (float& value : floatsIn(replica_.trainedGradients())) value *= factor;
}

std::vector<std::int64_t> TorchClients::samplesToTrain(bool lies) {
    const auto own = data_.split.samplesOf(client_);
    trainedWith_ = &samples_;
    std::vector<std::int64_t> places(own.begin(), own.end());
    if (!lies || !poisons(spec_.attack)) return places;
    poisoned_ = poisoned(spec_.attack, samples_, own, static_cast<std::uint64_t>(spec_.seed));
    trainedWith_ = &poisoned_;
    std::iota(places.begin(), places.end(), 0);
    return places;
}

void TorchClients::backward(std::span<const std::int64_t> samples, ClientWork& work) {
    const ParallelPass parallel;
    const Accumulation split(std::ssize(samples),
                             std::clamp<std::int64_t>(std::ssize(samples), 1, spec_.accumulation));
    const std::uint64_t step = taskSeed(static_cast<std::uint64_t>(spec_.seed), client_, taskRound_) +
                               static_cast<std::uint64_t>(work.steps);
    for (int microBatch = 0; microBatch < split.count(); ++microBatch) {
        const auto part = samples.subspan(static_cast<std::size_t>(split.begin(microBatch)),
                                          static_cast<std::size_t>(split.size(microBatch)));
        const double forward = replica_.plan().forwardFlops() / 1e9 * static_cast<double>(part.size());
        const double bothPasses = gflopPerSample(replica_.plan()) * static_cast<double>(part.size());
        Batch batch;
        timed(Phase::Load, 0, [&] { batch = randomised(batchOf(*trainedWith_, part), spec_, step, part); });
        torch::Tensor loss;
        timed(Phase::Forward, forward, [&] {
            if (device_) return device_->forward(batch);
            loss =
                trainingLossSum(spec_.distill, replica_.plan().loss,
                                replica_.forward(batch.inputs, Differentiation::BackwardOnly, {batch.keys}),
                                batch.targets, batch.answers);
            work.lossSum += loss.item<double>();
        });
        timed(Phase::BackwardInput, bothPasses - forward, [&] {
            if (device_) return device_->backward(std::ssize(samples), microBatch > 0);
            if (microBatch == 0) replica_.trainedGradients().zero_();
            (loss / static_cast<double>(samples.size())).backward();
        });
    }
    work.samples += static_cast<std::int64_t>(samples.size());
    ++work.steps;
}

void TorchClients::trainLocally(std::span<const std::int64_t> samples, std::uint64_t seed, ClientWork& work) {
    torch::Tensor& weights = device_ ? device_->trainedWeights() : replica_.trainedWeights();
    torch::Tensor& gradients = device_ ? device_->trainedGradients() : replica_.trainedGradients();
    {
        const torch::NoGradGuard noGrad;
        if (!given_.defined()) given_ = torch::empty_like(weights);
        given_.copy_(weights);
        if (scaffold_) {
            if (!correction_.defined()) correction_ = torch::empty_like(weights);
            correction_.copy_(serverControl_);
            if (!memory_->control.empty())
                correction_.sub_(
                    torch::from_blob(memory_->control.data(), correction_.sizes()).to(weights.device()));
        }
    }
    const auto optimizer = makeOptimizer(spec_.optimizer);
    std::vector<std::int64_t> order(samples.begin(), samples.end());
    const auto batch = static_cast<std::size_t>(spec_.batch);
    const std::int64_t steps = localWorkOf(spec_, std::ssize(samples)).steps;
    for (std::int64_t epoch = 0; work.steps < steps; ++epoch) {
        Random random(seedFor(seed, "epoch", static_cast<std::uint64_t>(epoch)));
        random.shuffle(std::span(order));
        for (std::size_t begin = 0; begin < order.size() && work.steps < steps; begin += batch) {
            backward(std::span(order).subspan(begin, std::min(batch, order.size() - begin)), work);
            timed(Phase::Update, 0, [&] { update(*optimizer, weights, gradients); });
        }
    }
    const torch::NoGradGuard noGrad;
    // The gradients are no longer needed; their memory takes the change that is sent.
    torch::sub_out(gradients, weights, given_);
    if (device_) replica_.trainedGradients().copy_(gradients);
    if (scaffold_) changeControl(work.steps);
}

void TorchClients::update(Optimizer& optimizer, torch::Tensor& weights, torch::Tensor& gradients) {
    const torch::NoGradGuard noGrad;
    if (spec_.clipNorm && device_)
        device_->clipGradients(*spec_.clipNorm);
    else if (spec_.clipNorm)
        clipGradient(floatsIn(gradients), *spec_.clipNorm);
    if (averaging_->proximalMu > 0) {
        gradients.add_(weights, averaging_->proximalMu);
        gradients.sub_(given_, averaging_->proximalMu);
    }
    if (scaffold_) gradients.add_(correction_);
    const double rate = rates_.factor(taskRound_);
    if (device_) return device_->update(optimizer, rate);
    pipeline_.statistics().setAside(floatsIn(weights), [&] { optimizer.update(weights, gradients, rate); });
}

void TorchClients::changeControl(std::int64_t steps) {
    // SCAFFOLD (Karimireddy et al. 2020), option II: c_i⁺ = c_i − c + (x − y)/(K·η), so the change of c_i is
    // −c − (y − x)/(K·η). K is the number of gradients that the change consists of.
    const double rate = rates_.at(taskRound_), momentum = std::get<SgdOptimizer>(spec_.optimizer).momentum;
    const double length = gradientsOnWay(steps, rate, momentum, averaging_->proximalMu) * rate;
    if (length < std::numeric_limits<float>::min())  // the rate has decayed to zero
        controlChange_.zero_();
    else
        controlChange_.copy_(replica_.trainedGradients()).div_(-length).sub_(serverControl_);
    pipeline_.statistics().extract(floatsIn(controlChange_));
}

void TorchClients::takeGradient(std::span<const std::int64_t> samples, std::uint64_t seed, ClientWork& work) {
    if (const auto batch = static_cast<std::size_t>(spec_.batch); batch < samples.size()) {
        Random random(seed);
        random.shuffle(std::span(chosen_));
        chosen_.resize(batch);
    }
    const RunningStatistics& statistics = pipeline_.statistics();
    const std::span<float> weights = floatsIn(replica_.trainedWeights()),
                           update = floatsIn(replica_.trainedGradients());
    const std::vector<float> before = statistics.gather(weights);
    backward(chosen_, work);
    // As in FedAvg, the update carries the change of the running statistics.
    if (device_)
        device_->getGradients(update);
    else
        statistics.scatter(statistics.gather(weights), update);
    statistics.add(before, -1, update);
    statistics.scatter(before, weights);
}

Compressor& TorchClients::prepareCompressor() {
    // Compression without memory still draws random numbers: a new seed for each answer.
    std::unique_ptr<Compressor>& compressor = remembers_ ? memory_->compressor : memoryless_;
    if (!compressor || !remembers_) {
        const std::int64_t number = remembers_ ? client_ : taskRound_ * clientsOf(spec_)->clients + client_;
        compressor =
            makeCompressor(compression_, Rank{static_cast<std::int32_t>(number & 0x7fffffff)}, buckets_);
    }
    if (remembers_) {
        before_ = {};
        compressor->save(before_);
    }
    compressor->beginStep(taskRound_ / std::max<std::int64_t>(1, roundsUntil(spec_, samples_.size(), 1)));
    return *compressor;
}

const OutgoingUpdate& TorchClients::answer(Tag tag, const RoundTerms& round, const MaskingClient* keys) {
    if (const double gflop = gflopOfEncoding(spec_, replica_.plan()); gflop > 0 && spec_.cluster.paced)
        timed(Phase::Compress, gflop, [] {});
    Compressor* const compressor = compresses_ ? &prepareCompressor() : nullptr;
    const CompressionTally before = compressor ? compressor->tally() : CompressionTally{};
    outgoing_.emplace(OutgoingUpdate{.sender = client_,
                                     .round = round,
                                     .values = floatsIn(replica_.trainedGradients()),
                                     .tag = tag,
                                     .compressor = compressor,
                                     .keys = keys,
                                     .samples = work_.own,
                                     .steps = work_.steps,
                                     .learningRate = rates_.at(taskRound_)});
    pipeline_.apply(*outgoing_);
    awaitsVerdict_ = true;
    if (compressor) {
        tally_.denseBytes += compressor->tally().denseBytes - before.denseBytes;
        tally_.encodedBytes += compressor->tally().encodedBytes - before.encodedBytes;
        tally_.error = compressor->tally().error;
    }
    return *outgoing_;
}

void TorchClients::settleWithoutServer() {
    if (awaitsVerdict_) settle(std::isfinite(work_.lossSum));
}

void TorchClients::settle(bool taken) {
    awaitsVerdict_ = false;
    if (remembers_ && !taken) memory_->compressor->restore(before_);
    if (!scaffold_ || !taken) return;
    std::vector<float>& own = memory_->control;
    own.resize(static_cast<std::size_t>(controlChange_.numel()));
    const torch::NoGradGuard noGrad;
    torch::from_blob(own.data(), controlChange_.sizes()).add_(controlChange_);
}

}  // namespace rondo
