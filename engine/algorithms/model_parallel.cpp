#include "engine/algorithms/model_parallel.h"

#include <algorithm>
#include <deque>
#include <span>

#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/algorithms/pipeline/stage_buckets.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/sub_communicator.h"

namespace rondo {

namespace {

constexpr Tag kReplicas = 0, kPartialSums = 1, kFirstOfCuts = 2;

void receiveInto(Communicator& comm, Rank from, Tag tag, Values out) {
    if (out.onlyCounted())
        comm.receive(from, tag, [](ReceivedBytes) {});
    else
        receiveInto(comm, from, tag, std::as_writable_bytes(out.floats()));
}

/// Runs one rank's passes and exchanges activations and gradients with the neighbouring parts.
class StagePasses {
  public:
    StagePasses(PipelineWorker& worker, const StagePlan& plan)
        : worker_(worker), stage_(worker.stage()), plan_(plan), place_(placeOf(plan.mesh, worker.rank())) {}

    /// Performs one operation, or an overlapped pair: all inputs first, then the passes, then all results.
    void perform(std::span<const PipelineOp> ops, Step step) {
        for (const PipelineOp& op : ops) receiveInput({op, step});
        for (const PipelineOp& op : ops) {
            const StageOp pass{op, step};
            stage_.compute(pass, [&](Values values) { sumOverTensorRanks(pass, values); });
        }
        for (const PipelineOp& op : ops) sendResult({op, step});
    }

    /// Finishes the sends of earlier steps. Those of this step may still be waiting for peers; if steps
    /// overlap, the next step's first sends are among them.
    void endStep(Step step) {
        worker_.finishSends([&](Communicator&) {
            for (std::size_t i = 0; i < sends_.size();)
                if (sends_[i].step < step)
                    finish(i);
                else
                    ++i;
        });
    }
    void end() {
        while (!sends_.empty()) finish(0);
    }

  private:
    struct Sent {
        Step step;
        SendTicket ticket;
    };
    // A separate tag for each border, direction and micro-batch, since two ranks may process their messages
    // in different orders. Messages with the same tag keep their order from step to step.
    Tag upTag(const StageOp& op, int cut) const { return tag(op, cut, 0); }
    Tag downTag(const StageOp& op, int cut) const { return tag(op, cut, 1); }
    Tag tag(const StageOp& op, int cut, int down) const {
        const auto parts = static_cast<int>(plan_.parts.size());
        return kFirstOfCuts + static_cast<Tag>((op.op.microBatch * parts + cut) * 2 + down);
    }
    Rank holderOf(int part) const {
        return rankOf(plan_.mesh, {place_.data, plan_.stageOf(part), place_.tensor});
    }

    int partOf(const StageOp& op) const { return plan_.partOf(place_.stage, op.op.chunk); }
    bool beginsBackward(const StageOp& op) const {
        return plan_.scheduleAt(op.step).beginsBackward(op.op.pass, partOf(op));
    }
    /// The same micro-batch on another part that this rank holds.
    StageOp onPart(StageOp op, int part) const {
        op.op.chunk = plan_.chunkOf(part);
        return op;
    }

    void receiveInput(const StageOp& op) {
        const int part = partOf(op);
        if (op.op.pass == Pass::Forward && part > 0) {
            if (plan_.schedule.sendsAfter(part - 1))
                take(op, part - 1, upTag(op, part - 1), stage_.input(op));
            else
                handOver(stage_.output(onPart(op, part - 1)), stage_.input(op));
        } else if (beginsBackward(op) && part + 1 < plan_.schedule.partCount()) {
            if (plan_.schedule.sendsAfter(part))
                take(op, part + 1, downTag(op, part), stage_.outputGradient(op));
            else
                handOver(stage_.inputGradient(onPart(op, part + 1)), stage_.outputGradient(op));
        }
    }
    void sendResult(const StageOp& op) {
        const int part = partOf(op);
        if (op.op.pass == Pass::Forward && plan_.schedule.sendsAfter(part))
            give(op, part + 1, upTag(op, part), stage_.output(op), Carries::Activations);
        if (beginsBackward(op) && part > plan_.scheduleAt(op.step).frozenParts &&
            plan_.schedule.sendsAfter(part - 1))
            give(op, part - 1, downTag(op, part - 1), stage_.inputGradient(op), Carries::ActivationGradients);
    }
    static void handOver(Values from, Values to) {
        if (!from.onlyCounted()) std::ranges::copy(from.floats(), to.floats().begin());
    }

    void take(const StageOp& op, int part, Tag tag, Values room) {
        const Rank from = holderOf(part);
        worker_.await(from, op, [&](Communicator& comm) { receiveInto(comm, from, tag, room); });
    }
    void give(const StageOp& op, int part, Tag tag, Values values, Carries carries) {
        Parcel parcel = parcelFrom(values, tag);
        parcel.microBatch = op.op.microBatch;
        parcel.carries = carries;
        sends_.push_back({op.step, worker_.network().beginSend(holderOf(part), parcel)});
    }
    void finish(std::size_t place) {
        const SendTicket ticket = sends_[place].ticket;
        sends_.erase(sends_.begin() + static_cast<std::ptrdiff_t>(place));
        worker_.network().finishSend(ticket);
    }
    void sumOverTensorRanks(const StageOp& op, Values values) {
        const int first = rankOf(plan_.mesh, {place_.data, place_.stage, 0}).value;
        auto group = SubCommunicator::range(worker_.network(), first, plan_.mesh.tensor, 1);
        ringAllReduce(group, values,
                      {.tag = kPartialSums, .microBatch = op.op.microBatch, .carries = Carries::PartialSums});
    }

    PipelineWorker& worker_;
    Stage& stage_;
    const StagePlan& plan_;
    const MeshPlace place_;
    std::deque<Sent> sends_;
};

}  // namespace

ModelParallel::ModelParallel(const RunSpec& spec, const ModelPlan& model)
    : plan_(planStages(spec, model)), compressedBuckets_(static_cast<std::size_t>(plan_.mesh.pipeline)) {
    for (int stage = 0; stage < plan_.mesh.pipeline; ++stage)
        statistics_.push_back(model.trainsBatchNorm()
                                  ? RunningStatistics(partsOf(model, plan_, {0, stage, 0}))
                                  : RunningStatistics());
    if (spec.clipNorm) clipping_.emplace(model, plan_, *spec.clipNorm);
    if (std::holds_alternative<NoCompression>(spec.compression)) return;
    for (std::size_t stage = 0; stage < compressedBuckets_.size(); ++stage)
        compressedBuckets_[stage] = stageBuckets(model, plan_, static_cast<int>(stage));
}

const std::vector<BucketRange>& ModelParallel::compressedBuckets(Rank rank) const {
    return compressedBuckets_[static_cast<std::size_t>(placeOf(plan_.mesh, rank).stage)];
}

void ModelParallel::train(PipelineWorker& worker) const {
    if (plan_.streams())
        trainWithoutFlush(worker);
    else
        trainBatchByBatch(worker);
}

void ModelParallel::trainBatchByBatch(PipelineWorker& worker) const {
    const auto stage = static_cast<std::size_t>(placeOf(plan_.mesh, worker.rank()).stage);
    StagePasses passes(worker, plan_);
    while (worker.beginStep()) {
        const Step step = worker.step();
        for (std::span<const PipelineOp> ops = plan_.scheduleAt(step).stages[stage]; !ops.empty();) {
            const std::size_t together = ops.front().overlapsNext ? 2 : 1;
            passes.perform(ops.first(together), step);
            ops = ops.subspan(together);
        }
        sumOverReplicas(worker, step);
        if (clipping_)
            statistics_[stage].setAside(worker.gradients().floats(),
                                        [&] { clipping_->clip(worker, kReplicas); });
        worker.stage().update(step);
        passes.endStep(step);
        worker.endStep();
    }
    passes.end();
}

void ModelParallel::trainWithoutFlush(PipelineWorker& worker) const {
    StagePasses passes(worker, plan_);
    StageStream stream(plan_.schedule, placeOf(plan_.mesh, worker.rank()).stage);
    const std::int32_t first = worker.step().value + 1;
    std::int64_t begun = 0;  // number of batches begun
    while (const auto next = stream.next()) {
        if (next->batch == begun) {
            if (!worker.beginStep()) {
                stream.endBefore(begun);
                continue;
            }
            ++begun;
        }
        const StageOp op{next->op, Step{first + static_cast<std::int32_t>(next->batch)}};
        passes.perform({&op.op, 1}, op.step);
        if (!next->thenUpdate) continue;
        sumOverReplicas(worker, op.step);
        worker.stage().update(op.step);
        if (op.op.microBatch < plan_.microBatches() - 1) continue;
        passes.endStep(op.step);
        worker.endStep();
    }
    passes.end();
}

void ModelParallel::sumOverReplicas(PipelineWorker& worker, Step step) const {
    if (plan_.mesh.data == 1) return;
    const MeshPlace place = placeOf(plan_.mesh, worker.rank());
    Compressor* compressor = worker.compressor();
    const std::vector<BucketRange>& buckets = compressedBuckets(worker.rank());
    std::vector<Bucket> compressed;
    double decoding = 0;
    for (Bucket bucket{0}; compressor && bucket.index() < buckets.size(); ++bucket.value) {
        if (!isTrained(buckets[bucket.index()], plan_, step)) continue;
        compressed.push_back(bucket);
        const CodecFlops flops = compressor->flopsOf(bucket, plan_.mesh.data);
        worker.compress(flops.encode);
        decoding += flops.decode;
    }
    worker.synchronise([&](Communicator& comm) {
        auto group = SubCommunicator::range(comm, rankOf(plan_.mesh, {0, place.stage, place.tensor}).value,
                                            plan_.mesh.data, plan_.mesh.pipeline * plan_.mesh.tensor);
        if (!compressor) {
            for (const Values& values : worker.stage().learning(step))
                ringAllReduce(group, values, {.tag = kReplicas});
            return;
        }
        const RunningStatistics& statistics = statistics_[static_cast<std::size_t>(place.stage)];
        std::vector<float> sums = statistics.extract(worker.gradients().floats());
        for (const Bucket bucket : compressed) {
            const BucketRange& range = buckets[bucket.index()];
            const Values values = worker.gradients().sub(static_cast<std::size_t>(range.begin),
                                                         static_cast<std::size_t>(range.elements()));
            compressor->allReduce(group, values, bucket, {.tag = kReplicas});
        }
        if (statistics.size() == 0) return;
        const auto count = static_cast<std::size_t>(statistics.size());
        ringAllReduce(group, sums.empty() ? Values::counted(count) : Values(sums), {.tag = kReplicas});
        statistics.scatter(sums, worker.gradients().floats());
    });
    worker.compress(decoding);
}

}  // namespace rondo
