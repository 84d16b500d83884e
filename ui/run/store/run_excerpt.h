#pragma once

#include <memory>

#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// A small copy of a run for pictures of what it learns: its samples, the updates of its first and last
/// round, the course of its workers' models, and its latest evaluation. It has no steps, spans or messages.
/// Thread: GUI only.
std::shared_ptr<const RunStore> excerptOf(const RunStore& run, bool hideAttackers);

}  // namespace rondo::ui
