#pragma once

#include <QString>
#include <vector>

#include "ui/run/store/run_store.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

/// An instant of a run, with a sentence about what the algorithm does then.
struct NarratedStop {
    double seconds = 0;
    QString text;
    bool marksBubble = false;
};

inline constexpr std::size_t kMaxNarratedStops = 48;

/// The step that shows the algorithm best. Null if the run has no completed training step.
const StepPoint* stepToNarrate(const RunStore& store);
/// The stops of one step in the order of time, which end with its result. A long step loses stops from its
/// middle. Empty if the store does not have the step's events.
std::vector<NarratedStop> narrationOf(const RunStore& store, const StepPoint& step);

/// A pipeline's story is its schedule. Other steps are shown on the network, unless the timeline is the
/// chosen `picture`.
bool isNarratedOnTimeline(const RunSpec& spec, const QString& picture);
/// What the timeline shows of the narrated step.
TimeWindow narratedWindow(const RunStore& store, const StepPoint& step, std::span<const NarratedStop> stops);

}  // namespace rondo::ui
