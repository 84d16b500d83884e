#include "engine/estimate/stage_traffic.h"

#include "engine/algorithms/compression/compression_cost.h"
#include "engine/algorithms/pipeline/stage_buckets.h"
#include "engine/comm/collectives/collective_cost.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/model/running_statistics.h"

namespace rondo {

StageTraffic::StageTraffic(const StagePlan& plan, const ModelPlan& model, const CompressionSpec& compression)
    : plan_(plan), compression_(compression) {
    if (!plan_.frozenAt(Step{0})) unfrozen_ = exchangesOf(model, 0);
    if (plan_.frozenLayers > 0) frozen_ = exchangesOf(model, plan_.frozenLayers);
}

StageTraffic::Exchanges StageTraffic::exchangesOf(const ModelPlan& model, int frozenLayers) const {
    Exchanges exchanges;
    for (const LayerRange& range : plan_.parts) {
        const ModelPart part = partOf(model, range.first, range.end, plan_.mesh.tensor, 0);
        Part& traffic = exchanges.parts.emplace_back();
        traffic.sums = partSums(model, part, frozenLayers);
        traffic.cutElements = model.layers[static_cast<std::size_t>(range.end - 1)].outputElements();
    }
    for (int stage = 0; stage < plan_.mesh.pipeline; ++stage) {
        const std::vector<ModelPart> parts = partsOf(model, plan_, {0, stage, 0});
        exchanges.trainable.push_back(learningRanges(parts, frozenLayers));
        exchanges.statistics.push_back(RunningStatistics(parts).size());
        std::vector<BucketRange>& buckets = exchanges.compressed.emplace_back();
        if (compresses()) buckets = stageBuckets(model, plan_, stage);
        std::erase_if(buckets, [&](const BucketRange& bucket) { return bucket.completedBy < frozenLayers; });
    }
    return exchanges;
}

std::vector<std::int64_t> StageTraffic::uncompressed(int stage, Step step) const {
    std::vector<std::int64_t> sizes;
    if (!compresses()) {
        for (const FloatRange& range : trainable(stage, step)) sizes.push_back(range.size());
    } else if (const std::int64_t size = exchangesAt(step).statistics[static_cast<std::size_t>(stage)];
               size > 0) {
        sizes.push_back(size);
    }
    return sizes;
}

/// Calls `each` with the size of every tensor-parallel all-reduce of a stage in a step.
template <class Each>
void StageTraffic::eachSum(Step step, int stage, std::int64_t samples, Each&& each) const {
    for (int chunk = 0; chunk < plan_.chunks(); ++chunk) {
        const int part = plan_.partOf(stage, chunk);
        const PartSums& sums = ofPart(part, step).sums;
        const bool recomputes = plan_.schedule.recompute && part >= plan_.scheduleAt(step).frozenParts;
        for (int m = 0; m < plan_.microBatches(); ++m) {
            const auto [begin, end] = chunkOf(samples, plan_.microBatches(), m);
            for (int again = 0; again <= (recomputes ? 1 : 0); ++again)
                for (const std::int64_t elements : sums.forward) each(elements * (end - begin));
            for (const std::int64_t elements : sums.backward) each(elements * (end - begin));
        }
    }
}

std::int64_t StageTraffic::bytesSent(Step step, Rank rank, std::int64_t samples) const {
    const MeshShape& mesh = plan_.mesh;
    const MeshPlace place = placeOf(mesh, rank);
    std::int64_t bytes = 0;
    for (int chunk = 0; chunk < plan_.chunks(); ++chunk) {
        const int part = plan_.partOf(place.stage, chunk);
        if (plan_.schedule.sendsAfter(part)) bytes += samples * ofPart(part, step).cutElements * 4;
        if (part > plan_.scheduleAt(step).frozenParts && plan_.schedule.sendsAfter(part - 1))
            bytes += samples * ofPart(part - 1, step).cutElements * 4;
    }
    eachSum(step, place.stage, samples, [&](std::int64_t elements) {
        bytes += rondo::bytesSent(Collective::Ring, elements, Rank{place.tensor}, mesh.tensor, 0);
    });
    const int updates = plan_.updatesEachMicroBatch() ? plan_.microBatches() : 1;
    for (const BucketRange& bucket : compressed(place.stage, step))
        bytes += updates * compressedBytesSent(compression_, bucket, Rank{place.data}, mesh.data);
    for (const std::int64_t size : uncompressed(place.stage, step))
        bytes += updates * rondo::bytesSent(Collective::Ring, size, Rank{place.data}, mesh.data, 0);
    return bytes;
}

std::int64_t StageTraffic::messages(Step step) const {
    const MeshShape& mesh = plan_.mesh;
    const std::int64_t m = plan_.microBatches();
    std::int64_t crossings = 0, sums = 0, exchanged = 0;
    for (int part = 0; part < plan_.schedule.partCount(); ++part)  // a frozen part gets no gradient back
        if (plan_.schedule.sendsAfter(part)) crossings += part < plan_.scheduleAt(step).frozenParts ? 1 : 2;
    for (int stage = 0; stage < mesh.pipeline; ++stage) {
        eachSum(step, stage, 0, [&](std::int64_t) { ++sums; });
        if (compresses())
            exchanged += std::ssize(compressed(stage, step)) * compressedMessages(compression_, mesh.data);
        exchanged += std::ssize(uncompressed(stage, step)) * messagesOf(Collective::Ring, mesh.data, 0);
    }
    const std::int64_t updates = plan_.updatesEachMicroBatch() ? m : 1;
    return mesh.data * (crossings * m * mesh.tensor + sums * messagesOf(Collective::Ring, mesh.tensor, 0)) +
           updates * exchanged * mesh.tensor;
}

}  // namespace rondo
