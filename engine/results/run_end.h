#pragma once

#include "engine/events/event_sink.h"

namespace rondo {

struct Report;
struct ReportLimits;

/// Publishes RunEnded. If the run has read a private table, recordings and viewers get a report without its
/// cells. They also get no error from before training, since that is when a cell may be quoted.
void publishEnd(EventSink& sink, Stamp stamp, const Report& report, bool hasBegun,
                const ReportLimits& limits);

}  // namespace rondo
