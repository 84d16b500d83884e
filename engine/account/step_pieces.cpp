#include "engine/account/step_pieces.h"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <utility>

namespace rondo {

namespace {

/// Equal for most numbers that lie within a percent of each other.
long likenessClassOf(double value) {
    constexpr double kClassesPerFactorOfE = 50;
    return value > 0 && std::isfinite(value) ? std::lround(kClassesPerFactorOfE * std::log(value)) : 0;
}

void addToDirection(StepPiece::Direction& sum, const StepPiece::Direction& more) {
    sum = {sum.seconds + more.seconds, sum.messages + more.messages, sum.bytes + more.bytes,
           std::max(sum.bytesPerSecond, more.bytesPerSecond)};
}

}  // namespace

void StepPiece::scale(double factor) {
    seconds *= factor;
    for (Direction& own : directions)
        own = {factor * own.seconds, factor * own.messages, factor * own.bytes, own.bytesPerSecond};
}

PieceLedger::Booked& PieceLedger::bookedFor(const Key& key) {
    return booked_.try_emplace(key, Booked{{std::get<StepResource>(key)}}).first->second;
}

void PieceLedger::addWork(StepResource kind, int rank, double flopsPerSecond, double seconds) {
    if (!(seconds > 0)) return;
    StepPiece& piece = bookedFor({kind, rank, likenessClassOf(flopsPerSecond)}).piece;
    if (rank != kNone) piece.ranks = {rank};
    piece.flopsPerSecond = flopsPerSecond;
    piece.seconds += seconds;
}

void PieceLedger::addBandwidth(std::optional<LinkDirection> link, StepPiece::Direction transfer) {
    if (!(transfer.seconds > 0)) return;
    const NetworkLink own = link.value_or(LinkDirection{{.index = kNone}}).link;
    StepPiece& piece = bookedFor({StepResource::Bandwidth, std::to_underlying(own.kind), own.index}).piece;
    piece.seconds += transfer.seconds;
    if (!link) return;
    piece.links = {own};
    transfer.bytesPerSecond = network_.loadOf(*link).bytesPerSecond;
    addToDirection(piece.directions.at(link->outgoing ? 1 : 0), transfer);
}

void PieceLedger::addDelay(StepResource kind, double latency, double count, double seconds) {
    if (!(seconds > 0)) return;
    Booked& booked = bookedFor({kind, likenessClassOf(latency), 0});
    booked.count += count;
    booked.piece.seconds += seconds;
    booked.piece.secondsEach = booked.count > 0 ? booked.piece.seconds / booked.count : 0;
}

std::vector<StepPiece> PieceLedger::pieces(const std::map<int, double>& busySeconds) const {
    const auto classOf = [&](const StepPiece& piece) -> std::vector<long> {
        const long kind = std::to_underlying(piece.kind);
        if (!piece.ranks.empty()) {
            const auto busy = busySeconds.find(piece.ranks.front());
            return {kind, likenessClassOf(piece.flopsPerSecond),
                    likenessClassOf(busy == busySeconds.end() ? 0 : busy->second)};
        }
        if (piece.links.empty()) return {kind, likenessClassOf(piece.secondsEach)};
        const NetworkLink link = piece.links.front();
        const LinkWork out = network_.loadOf({link, true}), in = network_.loadOf({link, false});
        const bool isOwn = link.kind == NetworkLink::Kind::Machine && link.index < network_.workers();
        const double load = isOwn && busySeconds.empty() ? 0 : out.bytes + in.bytes;
        return {kind,
                std::to_underlying(link.kind),
                isOwn,
                network_.isServer(link),
                likenessClassOf(out.bytesPerSecond),
                likenessClassOf(in.bytesPerSecond),
                likenessClassOf(load)};
    };
    auto all =
        booked_ | std::views::values | std::views::transform(&Booked::piece) | std::ranges::to<std::vector>();
    std::ranges::stable_sort(all, std::greater(),
                             [](const StepPiece& piece) { return static_cast<float>(piece.seconds); });
    std::map<std::vector<long>, StepPiece> merged;
    for (const StepPiece& piece : all) {
        const auto [entry, isNew] = merged.try_emplace(classOf(piece), piece);
        if (isNew) continue;
        StepPiece& sum = entry->second;
        sum.seconds += piece.seconds;
        sum.ranks.append_range(piece.ranks);
        sum.links.append_range(piece.links);
        for (std::size_t i = 0; i < sum.directions.size(); ++i)
            addToDirection(sum.directions[i], piece.directions[i]);
    }
    return merged | std::views::values | std::ranges::to<std::vector>();
}

}  // namespace rondo
