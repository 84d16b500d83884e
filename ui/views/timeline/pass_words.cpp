#include "ui/views/timeline/pass_words.h"

#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

// Spans between a wait and its pass: at most a load or a sum.
constexpr int kAhead = 16;

const LaneSpan* passAfter(const SpanLane& lane, const LaneSpan& wait) {
    const auto spans = lane.spans();
    auto span = std::partition_point(spans.begin(), spans.end(),
                                     [&](const LaneSpan& one) { return one.begin < wait.end; });
    for (int left = kAhead; span != spans.end() && left > 0; ++span, --left)
        if (isPass(span->phase) && span->microBatch == wait.microBatch && span->chunk == wait.chunk)
            return &*span;
    return nullptr;
}

}  // namespace

QString bubbleText(double share) {
    return percentText(std::max(0.0, share));
}

QString passName(const LaneSpan& span, bool transferIncludesWaiting) {
    if (span.isLocalTraining()) return tr("Local training");
    QString name = span.phase == Phase::Synchronise ? transferName(transferIncludesWaiting)
                                                    : phaseName(span.phase, span.fused);
    if (span.microBatch != kNone) name = tr("%1 of micro-batch %2").arg(name).arg(span.microBatch);
    if (span.chunk != kNone) name += tr(", chunk %1").arg(span.chunk);
    return name;
}

QString waitWords(const SpanLane& lane, const LaneSpan& wait, const RankNames& names) {
    QString words = tr("waits %1").arg(durationText(wait.seconds()));
    if (names.plainRanks && wait.peer != kNone) return tr("%1 for %2").arg(words, rankWord(wait.peer, names));
    const LaneSpan* pass = wait.microBatch != kNone ? passAfter(lane, wait) : nullptr;
    if (pass) {
        const QString what = pass->phase == Phase::Forward ? tr("activations") : tr("gradients");
        words += tr(" for the %1 of micro-batch %2").arg(what).arg(wait.microBatch);
    } else if (wait.microBatch != kNone) {
        words += tr(" for micro-batch %1").arg(wait.microBatch);
    } else if (wait.peer != kNone) {
        words += tr(" for a message");
    }
    if (wait.peer != kNone) words += tr(" from %1").arg(rankWord(wait.peer, names));
    return words;
}

QString idealWords(const StageHistory& stages) {
    return stages.idealIsMeasured()
               ? tr("The ideal schedule uses this run's mean pass times (after the first step), with no "
                    "other "
                    "delays.")
               : tr("The ideal schedule uses the cost model's pass and message times, with no other delays.");
}

QString activationsWords(double microBatches) {
    const QString number = numberText(microBatches, microBatches == std::floor(microBatches) ? 1 : 0.01);
    return microBatches == 1 ? tr("1 micro-batch") : tr("%1 micro-batches").arg(number);
}

QString stageSummary(const StageHistory& stages, std::optional<double> idle, int rank) {
    QString words = tr("Stage %1 of %2").arg(stages.stageOf(rank)).arg(stages.plan().mesh.pipeline);
    if (idle) words += tr("\nIdle for %1 of the time").arg(shortPercentText(*idle));
    const StageMemory& memory = stages.memoryOf(rank);
    words += tr("\nPeak stored activations: %1").arg(activationsWords(memory.share(memory.peak())));
    if (memory.hasVersions()) words += tr("\nPeak weight versions: %1").arg(memory.peak().versions);
    return words;
}

}  // namespace rondo::ui
