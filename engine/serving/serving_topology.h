#pragma once

#include <string>
#include <vector>

#include "engine/comm/collectives/collective_cost.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The links between the workers of a serving run and its dispatcher, whose rank follows theirs. Unsorted.
std::vector<DirectedLink> servingLinks(const RunSpec& spec);
/// A caption for them: "4 replicas, shared queue".
std::string servingDescription(const RunSpec& spec);

}  // namespace rondo
