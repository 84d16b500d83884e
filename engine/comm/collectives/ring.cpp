#include "engine/comm/collectives/collectives.h"
#include "engine/comm/ring_shortcut.h"
#include "engine/comm/sub_communicator.h"

namespace rondo {

namespace {

/// One step of the ring: `exchange` sends chunk `out` to the right while chunk `in` arrives from the left.
template <class Exchange>
void turn(Communicator& comm, Values values, int out, int in, const CollectiveTraits& traits,
          Exchange&& exchange) {
    const int n = comm.worldSize(), r = comm.rank().value;
    exchange(Rank{(r + 1) % n}, parcelFrom(chunksOf(values, n, out), traits, out), Rank{(r + n - 1) % n},
             chunksOf(values, n, in));
}

/// Rank r sends chunk r + `shift` first.
bool skipsMessages(Communicator& comm, Values values, int shift, const CollectiveTraits& traits) {
    if (!values.onlyCounted()) return false;
    const int n = comm.worldSize();
    const auto bytesOfChunk = [&](int chunk) {
        return static_cast<std::int64_t>(chunksOf(values, n, chunk).size() * sizeof(float));
    };
    return computedRing(comm, {bytesOfChunk, shift, traits.bucket, traits.microBatch, traits.carries}) ||
           tookRingShortcut(comm, static_cast<double>(values.size() * sizeof(float)) / n);
}

int modulo(int a, int n) {
    return ((a % n) + n) % n;
}

}  // namespace

void ringReduceScatter(Communicator& comm, Values values, CollectiveTraits traits) {
    const int n = comm.worldSize(), r = comm.rank().value;
    if (skipsMessages(comm, values, 0, traits)) return;
    for (int step = 0; step < n - 1; ++step)
        turn(comm, values, modulo(r - step, n), modulo(r - step - 1, n), traits,
             [&](Rank right, const Parcel& parcel, Rank left, Values in) {
                 sendReceiveInPieces(comm, right, parcel, left, traits.tag,
                                     [&](const Piece& piece) { addPiece(in, piece); });
             });
}

void ringAllGather(Communicator& comm, Values values, CollectiveTraits traits) {
    const int n = comm.worldSize(), r = comm.rank().value;
    if (skipsMessages(comm, values, 1, traits)) return;
    for (int step = 0; step < n - 1; ++step)
        turn(comm, values, modulo(r + 1 - step, n), modulo(r - step, n), traits,
             [&](Rank right, const Parcel& parcel, Rank left, Values in) {
                 sendReceiveInPlace(comm, right, parcel, left, traits.tag,
                                    std::as_writable_bytes(in.floats()));
             });
}

void ringAllReduce(Communicator& comm, Values values, CollectiveTraits traits) {
    ringReduceScatter(comm, values, traits);
    ringAllGather(comm, values, traits);
}

void hierarchicalAllReduce(Communicator& comm, Values values, int groupSize, CollectiveTraits traits) {
    const int ranks = comm.worldSize(), rank = comm.rank().value;
    if (groupSize < 1 || ranks % groupSize != 0)
        throw std::invalid_argument(std::to_string(ranks) + " ranks cannot be divided into groups of " +
                                    std::to_string(groupSize));
    const int group = rank / groupSize, place = rank % groupSize;
    SubCommunicator inside = SubCommunicator::range(comm, group * groupSize, groupSize, 1);
    SubCommunicator across = SubCommunicator::range(comm, place, ranks / groupSize, groupSize);

    ringReduceScatter(inside, values, traits);
    // Sum this rank's chunk of the group's sum over the ranks that hold the same chunk in other groups.
    ringAllReduce(across, chunksOf(values, groupSize, (place + 1) % groupSize), traits);
    ringAllGather(inside, values, traits);
}

}  // namespace rondo
