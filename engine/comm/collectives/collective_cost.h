#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/ids.h"
#include "engine/comm/network_terms.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// What theory predicts for one all-reduce over all ranks; the formulas stand beside each collective. `Auto`
// must have been resolved. `groupSize` is for Hierarchical.

/// Payload bytes that a rank sends; with SendFirst those sent before the deadlock.
std::int64_t bytesSent(Collective collective, std::int64_t elements, Rank rank, int ranks, int groupSize);
/// Messages of all ranks together.
std::int64_t messagesOf(Collective collective, int ranks, int groupSize);
/// Seconds on an idle network; infinite for SendFirst.
double secondsOf(Collective collective, double bytes, const NetworkTerms& network);

/// Seconds of `turns` steps of a ring, in each of which every rank sends `bytes` to its right neighbour, and
/// in the next step passes on what it received. A slow link between groups delays every step by its
/// bandwidth, but by its latency only once for each message that crosses it, since the next message leaves
/// while the last is on its way. Exact if the groups divide the ring.
double secondsOfTurns(int turns, double bytes, const NetworkTerms& network);

/// Hierarchical works on groups of equal size only.
bool canRun(Collective collective, const NetworkTerms& network);
/// What `Auto` chooses: the collective that is fastest for so many bytes in the α-β model.
Collective fastestCollective(double bytes, const NetworkTerms& network);

/// A link from the first rank to the second.
using DirectedLink = std::pair<Rank, Rank>;

/// The links that an all-reduce uses, sorted and without duplicates; none if there are more than `most`, too
/// many to draw. `Auto` must have been resolved.
std::vector<DirectedLink> linksOf(Collective collective, int ranks, int groupSize, std::size_t most);

/// Seconds of one all-reduce of S bytes over N workers on an idle network with latency α and bandwidth β,
/// such as "2(N−1)(α + S/(Nβ))". Hierarchical has groups of g workers, each of which all-reduces S/g bytes
/// with the other groups, over links with α' and β'.
std::string_view formulaOf(Collective collective);
/// The same without remarks; empty unless a single expression is exact on this network.
std::string exactFormulaOf(Collective collective, const NetworkTerms& network);
/// Counts the tree's rounds within racks and between them: "4(α + S/β) + 2(α' + S/β')".
std::string formulaOfTreeAcrossRacks(const NetworkTerms& network);

}  // namespace rondo
