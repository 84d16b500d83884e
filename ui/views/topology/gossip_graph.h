#pragma once

#include <QString>
#include <optional>

#include "engine/spec/run_spec.h"

namespace rondo::ui {

// Graphs for gossip that the user draws: each link once, as a pair of workers.

/// The same links as a list of pairs, which can be changed.
GossipAlgorithm drawnGraph(const GossipAlgorithm& graph, int workers);
/// With a link added or removed; without a change if that was done already.
GossipAlgorithm withLink(GossipAlgorithm graph, int a, int b);
GossipAlgorithm withoutLink(GossipAlgorithm graph, int a, int b);
bool hasLink(const GossipAlgorithm& graph, int a, int b);

/// "λ₂ = 0.54: averaging alone halves the consensus distance in 1.1 rounds", or that the graph is not
/// connected.
QString agreementText(double secondEigenvalue, bool connected);

}  // namespace rondo::ui
