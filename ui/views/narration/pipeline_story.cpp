// The narration of a pipeline.
#include <algorithm>
#include <numeric>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/narration/step_story.h"

namespace rondo::ui {

namespace {

/// "0, 1 and 2"
QString inEnumeration(QStringList items) {
    const QString last = items.takeLast();
    return items.isEmpty() ? last : items.join(QStringLiteral(", ")) + tr(" and ") + last;
}

/// The stages that do the same at one moment.
struct StageGroup {
    QStringList stages, microBatches;

    QString clause(Phase phase, bool namesMicroBatches) const {
        constexpr qsizetype kMaxNamed = 4;
        const bool isOne = stages.size() == 1, isNamed = stages.size() <= kMaxNamed;
        const QString who = isNamed ? (isOne ? tr("stage %1") : tr("stages %1")).arg(inEnumeration(stages))
                                    : tr("%1 stages").arg(stages.size());
        if (phase == Phase::Wait) return (isOne ? tr("%1 is idle") : tr("%1 are idle")).arg(who);
        const QString pass = phase == Phase::Forward          ? tr("forward")
                             : phase == Phase::BackwardWeight ? tr("weight-gradient")
                             : phase == Phase::Recompute      ? tr("repeated forward")
                                                              : tr("backward");
        if (!isNamed || !namesMicroBatches)
            return (isOne ? tr("%1 runs a %2 pass") : tr("%1 run %2 passes")).arg(who, pass);
        return (isOne ? tr("%1 runs the %2 pass of micro-batch %3")
                      : tr("%1 run the %2 passes of micro-batches %3"))
            .arg(who, pass, inEnumeration(microBatches));
    }
};

QString pipelineSentence(const std::vector<const SpanLane*>& lanes, std::int64_t moment) {
    constexpr qsizetype kMaxLetters = 150;
    std::map<Phase, StageGroup> groups;
    for (std::size_t stage = 0; stage < lanes.size(); ++stage) {
        const LaneSpan* span = lanes[stage]->at(moment);
        if (span && !isPass(span->phase) && span->phase != Phase::Wait) continue;
        StageGroup& group = groups[span ? span->phase : Phase::Wait];
        group.stages << QString::number(stage);
        if (span) group.microBatches << QString::number(span->microBatch);
    }
    QString text;
    for (const bool namesMicroBatches : {true, false}) {
        QStringList clauses;
        for (const auto& [phase, group] : groups) clauses << group.clause(phase, namesMicroBatches);
        text = clauses.join(QStringLiteral("; "));
        if (text.size() <= kMaxLetters) break;
    }
    return text.left(1).toUpper() + text.mid(1);
}

}  // namespace

bool narratePipeline(StepStory& story) {
    const MeshShape& mesh = story.traits.mesh;
    std::vector<const SpanLane*> lanes(static_cast<std::size_t>(mesh.pipeline));  // of the first replica
    for (int rank = story.store.workers() - 1; rank >= 0; --rank)
        lanes.at(static_cast<std::size_t>(placeOf(mesh, Rank{rank}).stage)) =
            laneOf(story.store, rank, Lane::Compute);
    if (std::ranges::count(lanes, nullptr) > 0) return false;
    std::vector<LaneSpan> passes;
    std::set<int> microBatches;
    std::int64_t finished = 0;
    for (const SpanLane* lane : lanes) {
        std::set<std::tuple<Phase, int, int>> seen;  // tensor parallelism divides a pass into several spans
        for (const LaneSpan& span : story.spansOf(lane->rank())) {
            if (!isPass(span.phase) || span.end == span.begin) continue;
            if (seen.emplace(span.phase, span.microBatch, span.chunk).second) passes.push_back(span);
            microBatches.insert(span.microBatch);
            finished = std::max(finished, span.end);
        }
    }
    if (passes.empty()) return false;
    // A stop in the middle of the pass that ends first also serves all others that are under way then.
    std::ranges::sort(passes, {}, &LaneSpan::end);
    for (const LaneSpan& pass : passes)
        if (const std::int64_t middle = std::midpoint(pass.begin, pass.end);
            story.stops.empty() || story.stops.rbegin()->first < pass.begin)
            story.add(middle, pipelineSentence(lanes, middle));
    const QString done =
        countedText(std::ssize(microBatches), tr("The batch is done"), tr("All %1 micro-batches are done"));
    const bool hasReplicas = story.traits.represented.value_or(mesh).data > 1;
    story.conclude(finished,
                   (!story.traits.flushes ? tr("%1. This schedule never flushes the pipeline between batches")
                    : hasReplicas ? tr("%1, so the replicas sum their gradients and update their weights")
                                  : tr("%1, so the stages update their weights"))
                       .arg(done),
                   true);
    return true;
}

}  // namespace rondo::ui
