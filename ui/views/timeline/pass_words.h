#pragma once

#include <QString>

#include "ui/kit/rank_words.h"
#include "ui/views/timeline/stage_history.h"

namespace rondo::ui {

/// "27.3%".
QString bubbleText(double share);
/// "Forward of micro-batch 3, chunk 1"; without a micro-batch only the phase.
QString passName(const LaneSpan& span, bool transferIncludesWaiting = false);
/// "waits 3.2 ms for the activations of micro-batch 3 from stage 1". The pass after the wait determines what
/// it waits for.
QString waitWords(const SpanLane& lane, const LaneSpan& wait, const RankNames& names);
/// How the ideal schedule is computed, for tool tips.
QString idealWords(const StageHistory& stages);
/// The position of a stage, its bubble and its memory.
QString stageSummary(const StageHistory& stages, std::optional<double> idle, int rank);
/// "3 micro-batches", "1 micro-batch", "2.5 micro-batches".
QString activationsWords(double microBatches);

}  // namespace rondo::ui
