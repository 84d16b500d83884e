#pragma once

#include <optional>

#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// What the playhead steps by. It stops halfway through a message or a phase, at the result of an all-reduce,
/// or where a step begins.
enum class PlayheadUnit { Message, Phase, Step };

/// The nearest stop after or before `seconds` of the run; empty if there is none. With a `rank`, only its
/// messages and phases count.
std::optional<double> nextPlayheadStop(const RunStore& store, double seconds, PlayheadUnit unit,
                                       bool forwards, std::optional<int> rank);

}  // namespace rondo::ui
