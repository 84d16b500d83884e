#pragma once

#include "engine/outside/live/job_history.h"
#include "engine/results/outside_report.h"
#include "engine/results/report.h"

// What the totals of all steps say. They are coarser than timed steps, but they miss no pause.
namespace rondo::live {

/// `report` has the verdict on the steps that `details` names. It stays if those steps are like the whole
/// run, and otherwise becomes a notice beside a verdict from the totals, and their remedies are dropped.
void judgeWholeRun(const Attempt& attempt, OutsideReport& details, Report& report);

/// The steps after the warm-up that took much longer than the median, the longest first.
std::vector<JobPause> pausesOf(const Attempt& attempt);
double medianStepSeconds(const Attempt& attempt);

}  // namespace rondo::live
