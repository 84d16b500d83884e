#include "ui/views/collectives/chunk_subject.h"

#include <algorithm>

#include "engine/base/result.h"
#include "engine/comm/collectives/chunk_history.h"
#include "engine/comm/collectives/collective_cost.h"
#include "engine/comm/collectives/collective_plan.h"
#include "engine/model/bucket_plan.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr int kShownOfMany = 8;  ///< ranks, when the run has too many to tell apart

std::int64_t largestBucket(const ResolvedRun& run) {
    std::int64_t most = 0;
    for (const BucketRange& bucket : planBuckets(run.model(), run.spec().algorithm))
        most = std::max(most, bucket.elements());
    return most;
}

/// Limits how many workers are shown, and in which groups.
void limitRanks(ChunkSubject& subject, std::int64_t workers) {
    subject.ranks = static_cast<int>(std::min<std::int64_t>(workers, kMostChunkRanks + 1));
    if (workers > kMostChunkRanks) {
        subject.ranks = kShownOfMany;
        std::erase_if(subject.cluster.overrides,
                      [](const WorkerOverride& one) { return one.worker >= kShownOfMany; });
        // Groups that contain all ranks, or don't divide them, would not show what groups do.
        auto& group = subject.cluster.groups.size;
        if (group > 0 && (group >= kShownOfMany || kShownOfMany % group != 0)) group = kShownOfMany / 2;
    }
}

}  // namespace

ChunkSubject chunkSubjectOf(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    ChunkSubject subject;
    subject.cluster = spec.cluster;
    const std::optional<Collective> chosen = traitsOf(spec).collective;
    if (!chosen || spec.workers < 2 || !std::holds_alternative<NoCompression>(spec.compression))
        return subject;
    try {
        subject.elements = largestBucket(run);
    } catch (const BadInput&) {
        return subject;
    }
    const CollectivePlan plan(*chosen, spec.cluster, static_cast<int>(spec.workers));
    const Collective collective = plan.collectiveFor(4.0 * static_cast<double>(subject.elements));
    if (collective == Collective::Hierarchical && !spec.cluster.sites.empty())
        return subject;  // the view's groups are racks
    limitRanks(subject, spec.workers);
    const bool lacksGroups = collective == Collective::Hierarchical &&
                             !canRun(collective, networkTermsOf(subject.cluster, subject.ranks));
    if (!lacksGroups && collective != Collective::SendFirst) subject.collective = collective;
    return subject;
}

QString collectiveName(Collective collective) {
    switch (collective) {
        case Collective::Ring:
            return tr("ring");
        case Collective::Naive:
            return tr("naive");
        case Collective::Tree:
            return tr("tree");
        case Collective::HalvingDoubling:
            return tr("halving-doubling");
        case Collective::Hierarchical:
            return tr("hierarchical");
        case Collective::Auto:
            return tr("auto");
        case Collective::SendFirst:
            return tr("send first");
    }
    return {};
}

}  // namespace rondo::ui
