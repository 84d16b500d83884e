#include "engine/algorithms/compression/compressed_sum.h"

#include <algorithm>

#include "engine/algorithms/compression/codec_loops.h"
#include "engine/comm/ring_shortcut.h"

namespace rondo {

namespace {

using Encoded = std::vector<std::byte>;

Parcel labelled(Parcel parcel, const CollectiveTraits& traits, int chunk) {
    parcel.bucket = traits.bucket;
    parcel.chunk = chunk;
    return parcel;
}

void keep(Encoded& into, ReceivedBytes bytes) {
    into.assign(bytes.begin(), bytes.end());
}

/// Passes each rank's encoding, pieces[rank], around the ring until all ranks have all. valuesOf(rank) are
/// the values that it encodes.
void gather(Communicator& comm, const GradientCodec& codec, std::vector<Encoded>& pieces,
            FunctionRef<Values(int)> valuesOf, const CollectiveTraits& traits) {
    const int n = comm.worldSize(), r = comm.rank().value;
    if (const Values first = valuesOf(0); first.onlyCounted()) {
        const std::int64_t bytes = codec.bytesFor(static_cast<std::int64_t>(first.size()));
        if (tookRingShortcut(comm, static_cast<double>(bytes))) return;
    }
    for (int step = 0; step < n - 1; ++step) {
        const int out = (r - step + n) % n, in = (r - step - 1 + n) % n;
        const auto& piece = pieces[static_cast<std::size_t>(out)];
        sendReceive(comm, Rank{(r + 1) % n},
                    labelled(parcelOfEncoded(codec, valuesOf(out), piece, traits.tag), traits, out),
                    Rank{(r + n - 1) % n}, traits.tag,
                    [&](ReceivedBytes bytes) { keep(pieces[static_cast<std::size_t>(in)], bytes); });
    }
}

void replace(const GradientCodec& codec, std::span<const std::byte> bytes, Values values) {
    if (values.onlyCounted()) return;
    std::fill(values.floats().begin(), values.floats().end(), 0.0f);
    codec.add(bytes, values.floats());
}

/// Adds the other ranks' `parts` to the values of rank `own`, and rounds like a sum in the order of the
/// ranks.
void addInRankOrder(const GradientCodec& codec, std::span<const Encoded> parts, std::size_t own,
                    std::span<float> values) {
    if (own == 1) codec.add(parts[0], values);
    if (own > 1) {
        std::vector<float> earlier(values.size());
        for (const Encoded& part : parts.first(own)) codec.add(part, earlier);
        addValues(earlier, values);
    }
    for (const Encoded& part : parts.subspan(own + 1)) codec.add(part, values);
}

}  // namespace

Parcel parcelOfEncoded(const GradientCodec& codec, Values values, std::span<const std::byte> bytes, Tag tag) {
    const std::int64_t size = values.onlyCounted() ? codec.bytesFor(static_cast<std::int64_t>(values.size()))
                                                   : static_cast<std::int64_t>(bytes.size());
    return {.tag = tag, .bytes = bytes, .payloadBytes = size};
}

void sumByGathering(Communicator& comm, const GradientCodec& codec, EncodeValues encode, Values values,
                    CollectiveTraits traits) {
    std::vector<Encoded> pieces(static_cast<std::size_t>(comm.worldSize()));
    encode(values, pieces[comm.rank().index()]);
    gather(
        comm, codec, pieces, [&](int) { return values; }, traits);
    if (values.onlyCounted()) return;
    std::fill(values.floats().begin(), values.floats().end(), 0.0f);
    for (const Encoded& piece : pieces) codec.add(piece, values.floats());
}

void sumByChunks(Communicator& comm, const GradientCodec& codec, EncodeValues encode, Values values,
                 CollectiveTraits traits) {
    const int n = comm.worldSize(), r = comm.rank().value;
    const auto chunk = [&](int index) { return chunksOf(values, n, index); };
    std::vector<Encoded> pieces(static_cast<std::size_t>(n)), parts(values.onlyCounted() ? 0 : pieces.size());
    std::vector<SendTicket> sends;
    int begun = 0;
    // Each rank starts with its right neighbour, so that no rank receives from two at once.
    const auto sendUpTo = [&](int away) {
        while (begun < std::min(away, n - 1)) {
            const int to = (r + ++begun) % n;
            Encoded& piece = pieces[static_cast<std::size_t>(to)];
            encode(chunk(to), piece);
            sends.push_back(comm.beginSend(
                Rank{to}, labelled(parcelOfEncoded(codec, chunk(to), piece, traits.tag), traits, to)));
        }
    };
    for (int away = 1; away < n; ++away) {
        sendUpTo(away - 1 + kMostChunksAhead);
        const int from = (r + n - away) % n;
        comm.receive(Rank{from}, traits.tag, [&](ReceivedBytes bytes) {
            if (!parts.empty()) keep(parts[static_cast<std::size_t>(from)], bytes);
        });
    }
    for (const SendTicket& ticket : sends) comm.finishSend(ticket);
    const Values own = chunk(r);
    if (!own.onlyCounted()) addInRankOrder(codec, parts, comm.rank().index(), own.floats());
    encode(own, pieces[static_cast<std::size_t>(r)]);
    gather(comm, codec, pieces, chunk, traits);
    for (int index = 0; index < n; ++index)
        replace(codec, pieces[static_cast<std::size_t>(index)], chunk(index));
}

}  // namespace rondo
