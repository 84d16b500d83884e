#pragma once

#include <boost/json/object.hpp>

#include "engine/planner/planner.h"

namespace rondo {

/// The settings that simulate a plan, without those that have no effect on it.
boost::json::object settingsJsonOf(const PlanRequest& request, const ParallelPlan& plan);
/// A plan's choices, estimates and settings, as `rondo-cli plan --json` lists them.
boost::json::object planJson(const PlanRequest& request, const RankedPlan& ranked);

}  // namespace rondo
