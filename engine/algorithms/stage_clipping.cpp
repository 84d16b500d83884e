#include "engine/algorithms/stage_clipping.h"

#include "engine/algorithms/updates/gradient_clipping.h"
#include "engine/comm/collectives/collective_cost.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/sub_communicator.h"

namespace rondo {

namespace {

/// A tensor is sharded if two tensor ranks take it from different places of the whole model.
std::vector<FloatRange> shardedRangesOf(const ModelPlan& model, const StagePlan& plan, int stage) {
    const std::vector<ModelPart> first = partsOf(model, plan, {0, stage, 0}),
                                 second = partsOf(model, plan, {0, stage, 1});
    std::vector<FloatRange> ranges;
    std::int64_t offset = 0;
    for (std::size_t part = 0; part < first.size(); ++part)
        for (std::size_t i = 0; i < first[part].slices.size(); ++i) {
            const ModelPart::Slice& slice = first[part].slices[i];
            const std::int64_t end = offset + slice.blocks * slice.piece;
            if (slice.begin != second[part].slices[i].begin) ranges.push_back({offset, end});
            offset = end;
        }
    return ranges;
}

}  // namespace

StageClipping::StageClipping(const ModelPlan& model, const StagePlan& plan, double maxNorm)
    : mesh_(plan.mesh), maxNorm_(maxNorm), sharded_(static_cast<std::size_t>(mesh_.pipeline)) {
    for (int stage = 0; mesh_.tensor > 1 && stage < mesh_.pipeline; ++stage)
        sharded_[static_cast<std::size_t>(stage)] = shardedRangesOf(model, plan, stage);
}

void StageClipping::clip(PipelineWorker& worker, Tag tag) const {
    const MeshPlace place = placeOf(mesh_, worker.rank());
    const Values gradients = worker.gradients();
    const bool computes = !gradients.onlyCounted();
    float squaredNorm = computes ? ownSquaredNorm(gradients.floats(), place) : 0;
    const Values norm = computes ? Values(std::span(&squaredNorm, 1)) : Values::counted(1);
    worker.synchronise([&](Communicator& comm) {
        auto tensorRanks =
            SubCommunicator::range(comm, rankOf(mesh_, {place.data, place.stage, 0}).value, mesh_.tensor, 1);
        ringAllReduce(tensorRanks, norm, {.tag = tag});
        sumOverStages(comm, place, norm, tag);
    });
    if (computes) clipGradientShard(gradients.floats(), squaredNorm, maxNorm_);
}

/// The gradients of frozen layers are zero.
float StageClipping::ownSquaredNorm(std::span<const float> gradients, const MeshPlace& place) const {
    if (place.tensor == 0) return static_cast<float>(squaredLength(gradients));
    double sum = 0;
    for (const FloatRange& range : sharded_[static_cast<std::size_t>(place.stage)])
        sum += squaredLength(
            gradients.subspan(static_cast<std::size_t>(range.begin), static_cast<std::size_t>(range.size())));
    return static_cast<float>(sum);
}

/// The sum follows the backward pass, which the first stage finishes last.
void StageClipping::sumOverStages(Communicator& comm, const MeshPlace& place, Values norm, Tag tag) const {
    const auto neighbour = [&](int away) {
        return rankOf(mesh_, {place.data, place.stage + away, place.tensor});
    };
    const bool hasNext = place.stage + 1 < mesh_.pipeline;
    if (hasNext) comm.receive(neighbour(1), tag, [&](ReceivedBytes bytes) { addFloats(norm, bytes); });
    if (place.stage > 0) {
        send(comm, neighbour(-1), parcelFrom(norm, tag));
        comm.receive(neighbour(-1), tag, [&](ReceivedBytes bytes) { copyFloats(norm, bytes); });
    }
    if (hasNext) send(comm, neighbour(1), parcelFrom(norm, tag));
}

std::int64_t clippingBytesSent(const MeshShape& mesh, const MeshPlace& place) {
    const std::int64_t neighbours = (place.stage > 0 ? 1 : 0) + (place.stage + 1 < mesh.pipeline ? 1 : 0);
    return bytesSent(Collective::Ring, 1, Rank{place.tensor}, mesh.tensor, 0) + 4 * neighbours;
}

std::int64_t clippingMessages(const MeshShape& mesh) {
    return mesh.data * (mesh.pipeline * messagesOf(Collective::Ring, mesh.tensor, 0) +
                        std::int64_t{2} * mesh.tensor * (mesh.pipeline - 1));
}

}  // namespace rondo
