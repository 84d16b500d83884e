#pragma once

#include <string>
#include <string_view>

#include "engine/algorithms/pipeline/play_schedule.h"
#include "engine/base/result.h"

namespace rondo {

/// True for an order such as "F0 F1 B0 B1". It has no W, so its B is a whole backward pass.
bool writesBackwardAsB(std::string_view text);

/// Reads the times of each part of a model, one line for each: forward, backward-input, backward-weight and,
/// if messages take time, message. Accepts what users type and spreadsheets save: separated by spaces, tabs,
/// semicolons or commas, with a decimal point or comma, below a title or column names; `#` begins a comment.
/// Problems name the line.
Result<StageTimes> parseTimes(std::string_view text);

}  // namespace rondo
