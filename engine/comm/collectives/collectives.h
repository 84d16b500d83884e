#pragma once

#include <bit>
#include <cstdint>
#include <span>
#include <utility>

#include "engine/comm/communicator.h"
#include "engine/comm/in_pieces.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// Collectives: every rank of the world calls the same one with the same sizes. N = world size, S = bytes of
// `values`. α = latency, β = bandwidth. Costs after Thakur, Rabenseifner, Gropp 2005 and Patarasuk, Yuan
// 2009. Sums are taken in an order that depends on N and size only, so every rank ends with the same bits.

/// The tag that separates a collective's messages from those of others that run at the same time, and how
/// they are displayed.
struct CollectiveTraits {
    Tag tag = 0;
    std::int32_t bucket = kNone;
    std::int32_t microBatch = kNone;
    Carries carries = Carries::Exchange;
};

/// [begin, end) of chunk i when `count` elements are cut in `parts`; sizes differ by at most one element.
std::pair<std::int64_t, std::int64_t> chunkOf(std::int64_t count, int parts, int i);
/// Chunk `first` of values that are cut in `parts`, or `count` chunks from there on.
Values chunksOf(const Values& values, int parts, int first, int count = 1);

/// A message of a collective: `values` under its tag, shown with its bucket and, if given, the chunk.
Parcel parcelFrom(const Values& values, const CollectiveTraits& traits, std::int32_t chunk = kNone);

/// Sum over all ranks, at all ranks. Reduce-scatter, then all-gather around the ring: 2(N−1) steps, each rank
/// sends 2(N−1)/N·S bytes, time 2(N−1)(α + S/(Nβ)).
void ringAllReduce(Communicator& comm, Values values, CollectiveTraits traits = {});

/// Afterwards rank r holds the sum of chunk (r+1) mod N; its other chunks hold partial sums. N−1 steps,
/// (N−1)/N·S sent.
void ringReduceScatter(Communicator& comm, Values values, CollectiveTraits traits = {});
/// Spreads the sums that ringReduceScatter left. N−1 steps, (N−1)/N·S sent.
void ringAllGather(Communicator& comm, Values values, CollectiveTraits traits = {});

/// The same sum by passing the whole vector from rank to rank, 0 → N−1, and the result on from there:
/// 2(N−1)·S bytes and 2(N−1)(α + S/β) on the critical path. The ring's chunks improve on this.
void naiveAllReduce(Communicator& comm, Values values, CollectiveTraits traits = {});

/// A deadlock to study: a ring in which every rank sends, and waits until its message is received, before it
/// receives itself. With more than one rank all wait for ever. A network that can prove the deadlock reports
/// which rank waits for which.
void sendFirstAllReduce(Communicator& comm, Values values, CollectiveTraits traits = {});

/// The same sum up a binomial tree to rank 0 and back down: 2⌈log₂N⌉(α + S/β), 2(N−1) messages of S. Beats
/// the ring while latency is what counts, loses to it above a size that grows with αβ.
void treeAllReduce(Communicator& comm, Values values, CollectiveTraits traits = {});

/// The same sum by recursive halving (reduce-scatter) and doubling (all-gather), with partners N/2, N/4 … 1
/// away: 2·log₂N steps, 2(N−1)/N·S a rank, 2·log₂N·α + 2(N−1)/N·S/β (Rabenseifner 2004). If N is no power of
/// two, see Fold: at most 2(α + S/β) more.
void halvingDoublingAllReduce(Communicator& comm, Values values, CollectiveTraits traits = {});

/// The same sum for groups of `groupSize` neighbouring ranks, with slower links between groups:
/// reduce-scatter inside each group of g, a ring over the N/g ranks that hold the same chunk, all-gather
/// inside. Only S/g of each rank's bytes cross between groups: 2(g−1)(α + S/(gβ)) + 2(N/g−1)(α' + S/(Nβ')),
/// α' and β' those between groups. std::invalid_argument when g doesn't divide N.
void hierarchicalAllReduce(Communicator& comm, Values values, int groupSize, CollectiveTraits traits = {});

/// The root's `values` become the sum over all ranks, along a binomial tree: ⌈log₂N⌉(α + S/β), N−1 messages.
/// Those of the other ranks hold partial sums afterwards.
void reduce(Communicator& comm, Rank root, Values values, CollectiveTraits traits = {});

/// All ranks get the root's values, along a binomial tree: ⌈log₂N⌉(α + S/β), N−1 messages in all.
void broadcast(Communicator& comm, Rank root, Values values, CollectiveTraits traits = {});

/// Returns once all ranks have called it (dissemination: ⌈log₂N⌉ empty messages a rank). Control traffic: not
/// counted.
void barrier(Communicator& comm);

// A star: the root exchanges messages with each other rank itself, which a tree improves on. N ranks, S
// bytes.

/// All ranks get the root's values: N−1 messages, all over the root's link, α + (N−1)·S/β.
void starBroadcast(Communicator& comm, Rank root, Values values, CollectiveTraits traits = {});
/// The root's values become the sum over all ranks, in rank order: N−1 messages, α + (N−1)·S/β if all send at
/// once.
void starReduce(Communicator& comm, Rank root, Values values, CollectiveTraits traits = {});

/// values ← own · values + Σ weights[k] · those of neighbours[k]: each rank computes its row of a mixing
/// matrix. `neighbours` ascend; `sendOrder` are the same ranks in the order in which they are sent to;
/// neighbours must be mutual. Sent: S to each neighbour. With d neighbours each, and no rank receiving two
/// messages at once: α + d·S/β. Summed in rank order, so that the order of arrival doesn't change the
/// result's bits.
void neighbourAverage(Communicator& comm, Values values, std::span<const int> neighbours,
                      std::span<const int> sendOrder, double own, std::span<const double> weights,
                      CollectiveTraits traits = {});

/// Sends `values` to the same neighbours, and returns what each of them has sent, in the order of
/// `neighbours`. Costs as neighbourAverage; memory: S for each neighbour.
std::vector<std::vector<float>> neighbourExchange(Communicator& comm, Values values,
                                                  std::span<const int> neighbours,
                                                  std::span<const int> sendOrder,
                                                  CollectiveTraits traits = {});

/// Calls the all-reduce of that name. `groupSize` is for Hierarchical. std::logic_error for `Auto`, which
/// must have been resolved.
void allReduceBy(Collective collective, Communicator& comm, Values values, int groupSize,
                 CollectiveTraits traits = {});

/// Adds received floats to `into`; a different number of floats is a WrongSize error.
void addFloats(Values into, ReceivedBytes bytes);
/// Copies received floats to `into`, likewise.
void copyFloats(Values into, ReceivedBytes bytes);

/// addFloats for one piece of a message: `into` is the destination of the whole message.
void addPiece(Values into, const Piece& piece);

/// The received bytes as floats; a different number than `count` is a WrongSize error.
std::span<const float> floatsOf(ReceivedBytes bytes, std::size_t count);

/// How N ranks halve and double if N is no power of two: p is the largest power of two up to N, and the first
/// 2(N − p) ranks form pairs. The even rank of a pair gives its values to the odd one and waits for the
/// result. The p ranks that remain have the positions 0 … p−1.
struct Fold {
    int power, pairs;
    explicit Fold(int ranks)
        : power(static_cast<int>(std::bit_floor(static_cast<unsigned>(ranks)))), pairs(ranks - power) {}

    bool paired(int rank) const { return rank < 2 * pairs; }
    bool waits(int rank) const { return paired(rank) && rank % 2 == 0; }
    /// The position of a rank that doesn't wait.
    int positionOf(int rank) const { return paired(rank) ? rank / 2 : rank - pairs; }
    int rankAt(int position) const { return position < pairs ? 2 * position + 1 : position + pairs; }
};

}  // namespace rondo
