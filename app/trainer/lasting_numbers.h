#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "engine/results/worker_numbers.h"

namespace rondo::cli {

/// True if one of these --set assignments concerns the faults, overrides or sites.
bool namesWorkers(const std::vector<std::string>& assignments);

/// Settings count a run's workers from 0, but assignments name them by `numbers`, which have gaps once a
/// worker is lost. Returns assignments that have the intended effect on `settings`. Throws BadInput if they
/// name a lost worker.
std::vector<std::string> assignmentsByRank(boost::json::value settings, std::vector<std::string> assignments,
                                           const WorkerNumbers& numbers);

}  // namespace rondo::cli
