#pragma once

#include "ui/run/store/run_verdict.h"
#include "ui/views/topology/link_load.h"

namespace rondo::ui {

/// The latest step up to `end` (run seconds) of which no message was dropped; null if none is found.
const StepPoint* latestStepWithAllMessages(const RunStore& store, double end);
/// From the messages that the store still has, or from the report if it has none of that interval. If events
/// were dropped, an earlier step that is complete stands in for the interval.
LinkLoad linkLoadIn(const RunStore& store, const RunInterval& interval);

}  // namespace rondo::ui
