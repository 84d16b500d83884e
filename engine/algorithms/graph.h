#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// An undirected graph without loops: the neighbours of each node, in ascending order without duplicates.
struct Graph {
    std::vector<std::vector<int>> neighbours;  ///< by node
    int nodes() const { return static_cast<int>(neighbours.size()); }
    int degree(int node) const { return static_cast<int>(neighbours[static_cast<std::size_t>(node)].size()); }
    int largestDegree() const;
    bool connected() const;
    bool full() const;  ///< every node is connected to all others
};

/// The graph the settings name, over `nodes` nodes. A torus is as square as the number allows; of a prime
/// number it is a ring. The centre of a star is node 0.
Graph makeGraph(const GossipAlgorithm& spec, int nodes);

/// The number of edges on the shortest path to each node that avoids the edge from `start` to `avoided`; −1
/// if there is none.
std::vector<int> hopsFrom(const Graph& graph, int start, int avoided = -1);
/// The edge of a custom graph whose removal splits it most evenly, into parts of at least two nodes. Empty
/// for trees, in which every edge is a bridge, and for graphs of more than 64 nodes or 400 edges.
std::optional<std::pair<int, int>> centralBridge(const GossipAlgorithm& spec, int nodes);

/// The order in which each node sends to its neighbours, so that no node receives two messages at the same
/// time if all send at the same pace: an edge colouring of senders against receivers with as many colours as
/// the largest degree (König 1916). Costs up to O(links · (nodes + degree)). In the full graph, and if nodes
/// · degree exceeds 100,000, each node begins with the next higher one instead, which is equally good for
/// full graphs, rings and lines.
std::vector<std::vector<int>> sendOrder(const Graph& graph);

/// Row i of a mixing matrix W: the weight of node i's own value, and those of its neighbours in their order.
struct MixingRow {
    double own = 1;
    std::vector<double> neighbours;
};

/// Metropolis weights (Xiao, Boyd, Lall 2005): W_ij = 1/(1 + max(d_i, d_j)) between neighbours, the rest on
/// the diagonal. Symmetric and doubly stochastic for every graph, and a node only has to know its neighbours'
/// degrees.
std::vector<MixingRow> metropolisWeights(const Graph& graph);

/// λ₂, the second-largest eigenvalue of W in absolute value (the largest is 1). One round of averaging
/// multiplies the consensus distance by at most λ₂. It is 1 for a disconnected graph, whose components never
/// agree. Empty unless the run gossips.
std::optional<double> secondEigenvalueOf(const RunSpec& spec);

/// In closed form, for Metropolis weights on the named graphs; empty for Edges.
std::optional<double> knownSecondEigenvalue(GraphKind kind, int nodes);

struct IteratedEigenvalue {
    double value = 0;  ///< never too large
    std::int64_t linkVisits = 0;
};
/// For any graph, by power iteration on W² to 10⁻⁹. Stops after 20,000 rounds or about `mostVisits` links (a
/// tenth of a second), which gives a slightly too small value for chains of thousands of nodes.
IteratedEigenvalue iterateSecondEigenvalue(const Graph& graph, std::int64_t mostVisits = 50'000'000);

}  // namespace rondo
