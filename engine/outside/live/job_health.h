#pragma once

#include "engine/outside/live/job_history.h"
#include "engine/results/report.h"

// What the times of a job's steps do not show.
namespace rondo::live {

/// Sets the loss, and tells of divergence, skipped steps and ranks that never synchronise.
void judgeLearning(const Attempt& attempt, bool isOver, Report& report);
/// Tells of much time before or after the steps that the verdict covers.
void noteTimeOutsideSteps(const JobRecords& records, const Attempt& attempt, Report& report);

}  // namespace rondo::live
