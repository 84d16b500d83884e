#pragma once

#include <optional>
#include <span>
#include <string>

#include "engine/account/step_work.h"
#include "engine/base/functions.h"

// A verdict has two kinds of figure. A part is a time from the account. A saving comes from a repetition, and
// is worded as the step's new time.

namespace rondo {

/// Gives the prediction its `account`, and its `delay` the sentences on that cause's part and saving.
void addAccount(Prediction& prediction, const ResolvedRun& run, std::span<const std::int64_t> amounts = {});
/// The same for a prediction that was not made by predict(). `repeat` predicts the step of a changed run
/// likewise.
void addAccount(Prediction& prediction, const ResolvedRun& run, std::span<const std::int64_t> amounts,
                FunctionRef<std::optional<double>(const ResolvedRun&)> repeat);

// These are sentences without a full stop.

/// "Computation takes 38 ms of each 41 ms step", for the largest kind of part.
std::string largestPartText(const StepAccount& account, const RunSpec& spec);
/// "The next largest part is latency, with 2 ms"; empty if there is none to speak of.
std::string nextPartText(const StepAccount& account);
/// "The busiest stage is idle for 9 ms of each 33 ms step"
std::string bubbleText(const StepAccount& account, const RunSpec& spec);

}  // namespace rondo
