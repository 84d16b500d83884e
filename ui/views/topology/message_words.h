#pragma once

#include <QString>

#include "engine/events/event.h"
#include "engine/model/resolved_run.h"
#include "ui/kit/rank_words.h"

namespace rondo::ui {

/// Two lines: "Worker 1 to worker 2: 40 kB" and "Ring all-reduce, step 12, bucket 0, chunk 3". Steps, buckets
/// and chunks are counted from 0.
QString messageWords(const ResolvedRun& run, const Message& message, const RankNames& names);

}  // namespace rondo::ui
