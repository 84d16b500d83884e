#pragma once

#include <algorithm>
#include <cmath>

#include "engine/events/labels.h"
#include "engine/results/outside_report.h"
#include "engine/spec/origin_traits.h"
#include "ui/run/store/run_store.h"

// What a store knows about a script or a profiler trace.
namespace rondo::ui {

/// Null for a built-in run, and until the whole recording has been read.
inline const OutsideReport* outsideReportOf(const RunStore& store) {
    return store.result() ? store.result()->outside.get() : nullptr;
}

inline const ScriptMistake* mistakeOf(const RunStore& store) {
    const OutsideReport* details = outsideReportOf(store);
    return details && details->problem ? &*details->problem : nullptr;
}

inline const LabelDefined* spanLabel(const RunStore& store, const LaneSpan& span) {
    return labelOf(store.all<LabelDefined>(), span.bucket);
}

/// "send · ring.py:17", or a kernel's name; empty if the span has no label.
inline QString spanLabelText(const RunStore& store, const LaneSpan& span) {
    const LabelDefined* label = spanLabel(store, span);
    return label ? QString::fromStdString(labelText(*label)) : QString();
}

/// A script need not log a loss in every step.
inline bool lacksLoss(const RunStore& store, const StepPoint& step) {
    return std::isnan(step.loss) && isOutside(store.spec());
}

/// True for a round without any update, and for one whose loss the clients keep private.
inline bool isGapInLoss(const StepPoint& step) {
    return std::isnan(step.loss) && step.samples == 0;
}

/// A watched job's pauses lie outside the few steps that its timeline shows.
inline bool hasStepTimeCurve(const RunStore& store) {
    return store.hasRun() && isThinned(store.spec().origin);
}

/// False for a shape-only model, a trace, and a script that logs no loss.
inline bool hasLoss(const RunStore& store) {
    if (!isOutside(store.spec())) return !store.spec().weights.modelled;
    return std::ranges::any_of(store.steps(), [](const StepPoint& step) { return !std::isnan(step.loss); });
}

}  // namespace rondo::ui
