#include "engine/estimate/dry_ranks.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/representative.h"
#include "engine/algorithms/shard_label.h"
#include "engine/algorithms/shard_times.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/lane_recorder.h"
#include "engine/comm/slow_start.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/estimate/dry_network.h"
#include "engine/estimate/predict_large_model.h"
#include "engine/estimate/stage_traffic.h"
#include "engine/model/accumulation.h"
#include "engine/model/running_statistics.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

Values sizeOnly(std::int64_t elements) {
    return Values::counted(static_cast<std::size_t>(elements));
}

/// Records the two lanes of a rank, as a real run does.
struct DryLanes {
    DryLanes(Runtime& runtime, Rank rank, EventSink& sink)
        : sequence{0, rank},
          compute(runtime, sequence, Lane::Compute, sink),
          communication(runtime, sequence, Lane::Communication, sink) {
        runtime.observe(rank, Lane::Compute, &compute);
        runtime.observe(rank, Lane::Communication, &communication);
    }
    LaneRecorder& of(Lane lane) { return lane == Lane::Compute ? compute : communication; }
    EventSequence sequence;
    LaneRecorder compute, communication;
};

/// What all ranks of a dry run share. They are fibers of one thread.
struct DryWorld {
    const RunSpec& spec;
    const ModelPlan& model;
    const DrySteps& steps;
    Runtime& runtime;
    DryNetwork& network;
    CostModel costs;
    std::vector<BucketRange> buckets;
    DryTimes times;
    std::deque<DryLanes> lanes = {};  ///< by rank; empty unless the run is traced

    LaneRecorder* recorder(Rank rank, Lane lane = Lane::Compute) {
        return lanes.empty() ? nullptr : &lanes[rank.index()].of(lane);
    }
    void exchange(Rank rank, Lane lane, FunctionRef<void(Communicator&)> work) {
        Communicator& comm = network.communicator(rank, lane);
        if (LaneRecorder* traced = recorder(rank, lane))
            traced->exchange(comm, std::nullopt, work);
        else
            work(comm);
    }

    void compute(Rank rank, Picoseconds duration, Phase phase, bool fused = false) {
        network.addCost(1);
        times.computing[rank.index()] += secondsOf(duration);
        steps.host ? steps.host->compute(rank, duration) : runtime.charge(duration);
        if (LaneRecorder* traced = recorder(rank); traced && duration.count() > 0)
            traced->record(phase, runtime.now() - duration, runtime.now(), fused);
    }
    void compress(Rank rank, double flops) {
        if (const Picoseconds duration = costs.compression(rank, flops); duration.count() > 0)
            compute(rank, duration, Phase::Compress);
    }
};

class DryWorker : public virtual Worker {
  public:
    DryWorker(DryWorld& world, Rank rank) : world_(world), rank_(rank), step_(world.steps.first - 1) {}
    virtual void train() = 0;

    Rank rank() const override { return rank_; }
    Step step() const override { return Step{static_cast<std::int32_t>(step_)}; }
    bool beginStep() override {
        if (step_ + 1 >= world_.steps.first + world_.steps.count) return false;
        if (world_.steps.host && !world_.steps.host->enterStep(rank_, step_ + 1)) return false;
        ++step_;
        if (LaneRecorder* traced = world_.recorder(rank_)) traced->at(step().value);
        return true;
    }
    void endStep() override {
        if (world_.steps.host) world_.steps.host->leaveStep(rank_);
        world_.times.seconds = secondsOf(world_.runtime.now());
    }
    void synchronise(FunctionRef<void(Communicator&)> exchange) override {
        world_.exchange(rank_, Lane::Compute, exchange);
    }
    void compress(double flops) override { world_.compress(rank_, flops); }

  protected:
    void postExchange(Bucket bucket, std::function<void(Communicator&)> exchange) {
        world_.runtime.sideLane(rank_).post([this, bucket, exchange = std::move(exchange)] {
            if (LaneRecorder* traced = world_.recorder(rank_, Lane::Communication))
                traced->at(step().value, bucket.value);
            world_.exchange(rank_, Lane::Communication, exchange);
        });
    }
    void awaitExchanges() {
        const Picoseconds begin = world_.runtime.now();
        world_.runtime.sideLane(rank_).finish();
        if (LaneRecorder* traced = world_.recorder(rank_))
            traced->recordBlockedBy(*world_.recorder(rank_, Lane::Communication), begin,
                                    world_.runtime.now());
    }

    DryWorld& world_;
    const Rank rank_;
    std::int64_t step_;
};

class DryPipelineWorker final : public DryWorker, public PipelineWorker, public Stage {
  public:
    DryPipelineWorker(DryWorld& world, Rank rank, const ModelParallel& algorithm, const StageTraffic& traffic,
                      const PartCosts& costs)
        : DryWorker(world, rank), algorithm_(algorithm), traffic_(traffic), costs_(costs) {}
    void train() override { algorithm_.train(*this); }

    Stage& stage() override { return *this; }
    Values gradients() override { return sizeOnly(elementsOf(algorithm_.compressedBuckets(rank_))); }
    Compressor* compressor() override { return compressor_.get(); }
    Communicator& network() override { return world_.network.communicator(rank_, Lane::Compute); }
    void await(Rank peer, const StageOp& op, FunctionRef<void(Communicator&)> receive) override {
        label(op, peer);
        synchronise(receive);
    }
    void finishSends(FunctionRef<void(Communicator&)> finish) override { synchronise(finish); }

    Values input(const StageOp& op) override { return cutAfter(op, partOf(op) - 1); }
    Values output(const StageOp& op) override { return cutAfter(op, partOf(op)); }
    Values outputGradient(const StageOp& op) override { return output(op); }
    Values inputGradient(const StageOp& op) override { return input(op); }

    void compute(const StageOp& op, FunctionRef<void(Values)> sum) override {
        label(op, Rank{kNone});
        computePasses(op, sum);
        if (LaneRecorder* traced = world_.recorder(rank_)) traced->onMicroBatch(kNone, kNone);
    }
    std::vector<Values> learning(Step step) override {
        std::vector<Values> ranges;
        for (const FloatRange& range : traffic_.trainable(place_.stage, step))
            ranges.push_back(sizeOnly(range.size()));
        return ranges;
    }
    void update(Step step) override {
        std::int64_t parameters = 0;
        for (const FloatRange& range : traffic_.trainable(place_.stage, step)) parameters += range.size();
        if (parameters > 0) world_.compute(rank_, costs_.update(rank_, parameters), Phase::Update);
    }

  private:
    void label(const StageOp& op, Rank awaited) {
        LaneRecorder* traced = world_.recorder(rank_);
        if (!traced) return;
        traced->at(op.step.value);
        traced->onMicroBatch(op.op.microBatch, plan_.chunks() > 1 ? op.op.chunk : kNone);
        traced->awaits(awaited);
    }
    void computePasses(const StageOp& op, FunctionRef<void(Values)> sum) {
        const int part = partOf(op);
        const std::int64_t samples = samplesOf(op);
        const auto costs = costs_.of(part, rank_, samples, plan_.frozenAt(op.step));
        const PartSums& sums = traffic_.ofPart(part, op.step).sums;
        // n tensor-parallel sums cut a pass into n + 1 equal pieces.
        const auto pass = [&](Phase phase, Picoseconds time, std::span<const std::int64_t> interruptions) {
            const bool fused = phase == Phase::BackwardInput && op.op.pass == Pass::Backward;
            const Picoseconds piece = time / (std::ssize(interruptions) + 1);
            for (const std::int64_t elements : interruptions) {
                world_.compute(rank_, piece, phase, fused);
                synchronise([&](Communicator&) { sum(sizeOnly(elements * samples)); });
            }
            world_.compute(rank_, time - piece * std::ssize(interruptions), phase, fused);
        };
        const Pass kind = op.op.pass;
        if (kind == Pass::Forward) return pass(Phase::Forward, costs.forward, sums.forward);
        if (!plan_.scheduleAt(op.step).beginsBackward(kind, part))
            return pass(Phase::BackwardWeight, costs.backwardWeight, {});
        if (plan_.schedule.recompute) pass(Phase::Recompute, costs.forward, sums.forward);
        pass(kind == Pass::BackwardWeight ? Phase::BackwardWeight : Phase::BackwardInput,
             (kind != Pass::BackwardWeight ? costs.backwardInput : Picoseconds{0}) +
                 (kind != Pass::BackwardInput ? costs.backwardWeight : Picoseconds{0}),
             sums.backward);
    }

    int partOf(const StageOp& op) const { return plan_.partOf(place_.stage, op.op.chunk); }
    std::int64_t samplesOf(const StageOp& op) const {
        const auto [begin, end] =
            chunkOf(world_.steps.samples(place_.data, op.step.value), plan_.microBatches(), op.op.microBatch);
        return end - begin;
    }
    Values cutAfter(const StageOp& op, int part) const {
        return sizeOnly(samplesOf(op) * traffic_.ofPart(part, op.step).cutElements);
    }

    const ModelParallel& algorithm_;
    const StageTraffic& traffic_;
    const PartCosts& costs_;
    const StagePlan& plan_ = algorithm_.plan();
    const MeshPlace place_ = placeOf(plan_.mesh, rank_);
    const std::unique_ptr<Compressor> compressor_ =
        makeCompressor(world_.spec, rank_, algorithm_.compressedBuckets(rank_));
};

class DryDataParallelWorker final : public DryWorker, public DataParallelWorker {
  public:
    DryDataParallelWorker(DryWorld& world, Rank rank, const DataParallelAlgorithm& algorithm)
        : DryWorker(world, rank), algorithm_(algorithm) {}
    void train() override { algorithm_.train(*this); }
    void skipTo(Step next) override { step_ = next.value - 1; }

    void forward() override {
        const Accumulation split = accumulation();
        for (int microBatch = 0; microBatch < split.last(); ++microBatch) {
            if (split.size(microBatch) == 0) continue;
            forwardPass(microBatch);
            backwardPass(microBatch, [](Bucket) {});
        }
        forwardPass(split.last());
    }
    void backward(FunctionRef<void(Bucket)> ready) override { backwardPass(accumulation().last(), ready); }
    void update() override { world_.compute(rank_, world_.costs.update(rank_), Phase::Update); }
    void scaleForMean() override {}
    void scaleToLocalMean() override {}

    Compressor* compressor() override { return compressor_.get(); }
    Values weights() override { return sizeOnly(world_.model.trainedParameters()); }
    Values gradients() override { return weights(); }
    Values runningStatistics() override { return sizeOnly(statistics_); }
    Values gradients(Bucket bucket) override { return sizeOnly(world_.buckets[bucket.index()].elements()); }

    void communicate(Bucket bucket, std::function<void(Communicator&)> exchange) override {
        postExchange(bucket, std::move(exchange));
    }
    void finishCommunication() override { awaitExchanges(); }

  private:
    std::int64_t samples() const { return world_.steps.samples(rank_.value, step_); }
    Accumulation accumulation() const { return {samples(), world_.spec.accumulation}; }
    void label(int microBatch) {
        if (LaneRecorder* traced = world_.recorder(rank_); traced && world_.spec.accumulation > 1)
            traced->onMicroBatch(microBatch, kNone);
    }
    void forwardPass(int microBatch) {
        label(microBatch);
        world_.compute(rank_, accumulation().partOf(world_.costs.forward(rank_, samples()), microBatch),
                       Phase::Forward);
    }
    void backwardPass(int microBatch, FunctionRef<void(Bucket)> ready) {
        const Accumulation split = accumulation();
        const std::vector<LayerTimes> layers = world_.costs.backward(rank_, samples());
        Picoseconds pending{0};
        const auto add = [&](Picoseconds whole) {
            pending += split.partOf(whole, microBatch);
            if (world_.steps.byLayer) world_.compute(rank_, std::exchange(pending, {}), Phase::BackwardInput);
        };
        std::size_t bucket = 0;  // buckets are ordered from the last layer to the first
        for (auto layer = std::ssize(layers) - 1; layer >= 0; --layer) {
            const LayerTimes& times = layers[static_cast<std::size_t>(layer)];
            add(times.backwardInput);
            if (layer >= world_.model.frozenLayers) add(times.backwardWeight);
            for (; bucket < world_.buckets.size() && world_.buckets[bucket].completedBy >= layer; ++bucket) {
                world_.compute(rank_, std::exchange(pending, Picoseconds{0}), Phase::BackwardInput, true);
                ready(Bucket{static_cast<std::int32_t>(bucket)});
            }
        }
        world_.compute(rank_, pending, Phase::BackwardInput, true);
        label(kNone);
    }

    const DataParallelAlgorithm& algorithm_;
    const std::unique_ptr<Compressor> compressor_ = makeCompressor(world_.spec, rank_, world_.buckets);
    const std::int64_t statistics_ = RunningStatistics(world_.model).size();
};

class DryShardedWorker final : public DryWorker, public ShardedWorker {
  public:
    DryShardedWorker(DryWorld& world, Rank rank, const Zero& algorithm)
        : DryWorker(world, rank), algorithm_(algorithm) {}
    void train() override { algorithm_.train(*this); }

    void forward(int layer, int microBatch) override {
        if (layer == 0 && microBatch == 0)
            times_.emplace(world_.costs, world_.model, layout_, rank_,
                           Accumulation(world_.steps.samples(rank_.value, step_), world_.spec.accumulation));
        pass(Phase::Forward, layer, microBatch, times_->forward(layer, microBatch));
    }
    void backwardInput(int layer, int microBatch) override {
        pass(Phase::BackwardInput, layer, microBatch, times_->backwardInput(layer, microBatch));
    }
    void backwardWeight(int layer, int microBatch) override {
        pass(Phase::BackwardWeight, layer, microBatch, times_->backwardWeight(layer, microBatch));
    }
    void update() override { world_.compute(rank_, times_->update(), Phase::Update); }

    Values parametersToGather(int layer) override { return sizeOnly(layout_.layer(layer).size()); }
    Values wholeGradients(int layer) override { return parametersToGather(layer); }
    Values ownGradients(int layer) override { return sizeOnly(layout_.chunk(layer, rank_).size()); }
    Values squaredGradientNorm() override { return sizeOnly(1); }
    void keepOwnGradients(int) override {}
    void freeParameters(int) override {}
    void freeGradients(int) override {}

    void communicate(Bucket bucket, std::function<void(Communicator&)> exchange) override {
        postExchange(bucket, std::move(exchange));
    }
    void finishCommunication() override { awaitExchanges(); }

  private:
    void pass(Phase phase, int layer, int microBatch, Picoseconds time) {
        label(ShardLabel{ShardWork::Compute, layer}.bucket().value, microBatch);
        world_.compute(rank_, time, phase);
        label(kNone, kNone);
    }
    void label(std::int32_t bucket, int microBatch) {
        LaneRecorder* traced = world_.recorder(rank_);
        if (!traced) return;
        traced->at(step().value, bucket);
        if (world_.spec.accumulation > 1) traced->onMicroBatch(microBatch, kNone);
    }

    const Zero& algorithm_;
    const ShardLayout& layout_ = algorithm_.layout();
    std::optional<ShardTimes> times_;
};

class DryServer final : public Server {
  public:
    DryServer(DryWorld& world, Rank rank) : world_(world), rank_(rank) {}

    int index() const override { return rank_.value - workers(); }
    int servers() const override { return world_.runtime.worldSize() - workers(); }
    int workers() const override { return static_cast<int>(world_.spec.workers); }
    Values weights() override {
        return chunksOf(sizeOnly(world_.model.trainedParameters()), servers(), index());
    }
    Step firstStep() const override { return Step{static_cast<std::int32_t>(world_.steps.first)}; }
    std::int64_t startsWith(Rank) const override { return world_.steps.first; }

    void await(FunctionRef<void(Communicator&)> receive) override {
        world_.exchange(rank_, Lane::Compute, receive);
    }
    void answer(FunctionRef<void(Communicator&)> send) override { await(send); }
    void decompress(double flops) override { world_.compress(rank_, flops); }
    double learningRate(std::int64_t) const override { return 0; }
    void update(std::span<const float>, std::span<const float>, std::int64_t, double) override {
        world_.compute(rank_, world_.costs.update(rank_) / servers(), Phase::Update);
    }

    void noteStaleness(Rank worker, std::int64_t updates) override {
        if (!world_.steps.trace) return;
        const Stamp stamp{.rank = rank_, .at = nanosecondsOf(world_.runtime.now())};
        world_.times.applied.push_back({stamp, worker, updates});
    }
    void noteAnswer(Rank, std::int64_t) override {}
    void noteClockSpread(std::int64_t) override {}
    void noteJudged(const GradientsJudged&) override {}
    double heldOutLoss(std::span<const float>) override { return 0; }

  private:
    DryWorld& world_;
    const Rank rank_;
};

}  // namespace

RunSpec withoutAttackAndDefence(RunSpec spec) {
    spec.attack = {};
    spec.liars = {};
    spec.defence = {};
    spec.assumedAttackers = {};
    return spec;
}

struct DryRanks::Parts {
    const Algorithm& algorithm;
    DryNetwork network;
    DryWorld world;
    std::optional<StageTraffic> traffic;
    std::optional<PartCosts> partCosts;
    // Workers live outside their fibers, because a communication lane may outlast a cancelled fiber.
    std::vector<std::unique_ptr<DryWorker>> workers;

    Parts(const RunSpec& spec, const ModelPlan& model, const Algorithm& code, const DrySteps& steps,
          Runtime& runtime, std::int64_t maxCost)
        : algorithm(code),
          network(runtime, spec.cluster, maxCost, steps),
          world{.spec = spec,
                .model = model,
                .steps = steps,
                .runtime = runtime,
                .network = network,
                .costs = CostModel(spec, model),
                .buckets = planBuckets(model, spec.algorithm),
                .times = {.computing = std::vector<double>(static_cast<std::size_t>(runtime.worldSize()))}} {}
};

DryRanks::DryRanks(const RunSpec& spec, const ModelPlan& model, const Algorithm& algorithm,
                   const DrySteps& steps, Runtime& runtime, std::int64_t maxCost)
    : parts_(std::make_unique<Parts>(spec, model, algorithm, steps, runtime, maxCost)) {
    Parts& parts = *parts_;
    const auto* modelParallel = std::get_if<ModelParallel>(&algorithm);
    if (modelParallel) {
        parts.traffic.emplace(modelParallel->plan(), model);
        parts.partCosts.emplace(spec, model, modelParallel->plan());
    }
    for (Rank rank{0}; steps.trace && rank.value < runtime.worldSize(); ++rank.value)
        parts.world.lanes.emplace_back(runtime, rank, *steps.trace);
    for (Rank rank{0}; rank.value < spec.workers; ++rank.value)
        if (modelParallel)
            parts.workers.push_back(std::make_unique<DryPipelineWorker>(parts.world, rank, *modelParallel,
                                                                        *parts.traffic, *parts.partCosts));
        else if (const auto* zero = std::get_if<Zero>(&algorithm))
            parts.workers.push_back(std::make_unique<DryShardedWorker>(parts.world, rank, *zero));
        else
            parts.workers.push_back(std::make_unique<DryDataParallelWorker>(
                parts.world, rank, *std::get<std::unique_ptr<DataParallelAlgorithm>>(algorithm)));
}

DryRanks::~DryRanks() = default;

void DryRanks::run(Rank rank) {
    if (rank.index() < parts_->workers.size()) return parts_->workers[rank.index()]->train();
    DryServer server(parts_->world, rank);
    std::get<std::unique_ptr<DataParallelAlgorithm>>(parts_->algorithm)->serve(server);
}

DryTimes DryRanks::finish() {
    DryWorld& world = parts_->world;
    for (DryLanes& lanes : world.lanes) {
        lanes.compute.flush();
        lanes.communication.flush();
    }
    world.times.cost = parts_->network.cost();
    world.times.rings = parts_->network.takeRings();
    return std::move(world.times);
}

ClusterSpec dryClusterOf(const RunSpec& spec) {
    constexpr std::int64_t kLargeRing = 64;
    ClusterSpec cluster = simulatedClusterOf(spec);
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    const auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    const bool isOneRing =
        (allReduce && allReduce->collective == Collective::Ring) || (zero && zero->shardGroup == 0);
    const bool sendsMore =
        !std::holds_alternative<NoCompression>(spec.compression) || (zero && spec.clipNorm);
    const bool hasFixedShares =
        isOneRing && !needsFairSharing(cluster) && (!sendsMore || cluster.sites.empty());
    if (spec.workers > kLargeRing && hasFixedShares) cluster.link.sharing = LinkSharing::Fifo;
    return cluster;
}

std::optional<DryTimes> runDryRanks(const RunSpec& spec, const ModelPlan& model, const Algorithm& algorithm,
                                    const DrySteps& steps, std::int64_t maxCost) {
    if (traitsOf(spec).represented)
        return runDryRepresentatives(spec, std::get<ModelParallel>(algorithm), steps, maxCost);
    RunSpec dry = spec;
    dry.cluster = dryClusterOf(spec);
    const int workers = static_cast<int>(spec.workers);
    RunControl control(workers, true);
    const auto runtime = makeVirtualRuntime(workers + traitsOf(spec).servers, dry.cluster,
                                            static_cast<std::uint64_t>(spec.seed), control, nullptr,
                                            {.servers = traitsOf(spec).servers});
    DrySteps own = steps;
    own.ringsStartSlowly = hasLongPaths(simulatedClusterOf(spec));
    DryRanks ranks(dry, model, algorithm, own, *runtime, maxCost);
    try {
        runtime->run([&](Rank rank) { ranks.run(rank); });
    } catch (const std::runtime_error&) {
        return std::nullopt;  // the run itself reports a deadlock, or too little memory for its fibers
    }
    return ranks.finish();
}

}  // namespace rondo
