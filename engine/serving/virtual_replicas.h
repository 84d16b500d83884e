#pragma once

#include <memory>
#include <vector>

#include "engine/serving/replicas.h"

namespace rondo {

/// Replicas of a modelled cluster, in virtual time: computation takes what CostModel says, messages what
/// NetworkModel says. A request travels as its sample, an answer as a label; both over the cards of their
/// ranks. Ranks that share layers get every request and sum their outputs around a ring, which begins once
/// all have computed.
///
/// `right`: of each test sample, as in ReplicaEvent; empty where weights are modelled. All answers are known
/// beforehand, since the model doesn't change.
std::unique_ptr<Replicas> makeVirtualReplicas(const ServingInputs& run, std::vector<float> right);

}  // namespace rondo
