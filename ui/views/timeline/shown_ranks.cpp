#include "ui/views/timeline/shown_ranks.h"

#include <algorithm>
#include <set>

namespace rondo::ui {

namespace {

template <class Accept>
std::vector<int> ranksOfLanes(const RunStore& store, Accept accept) {
    std::vector<int> ranks;
    for (const SpanLane& lane : store.lanes())
        if ((ranks.empty() || ranks.back() != lane.rank()) && accept(lane)) ranks.push_back(lane.rank());
    return ranks;
}

}  // namespace

std::vector<int> ranksWithSpans(const RunStore& store) {
    return ranksOfLanes(store, [](const SpanLane&) { return true; });
}

std::vector<int> ranksActiveIn(const RunStore& store, const TimeWindow& window) {
    // A span that only touches an edge belongs to the neighbouring round.
    const double margin = window.length() / 1000;
    const std::int64_t from = nsOf(window.begin + margin), to = nsOf(window.end - margin);
    return ranksOfLanes(store, [&](const SpanLane& lane) { return !lane.visible(from, to).empty(); });
}

std::vector<int> sampleOfRanks(std::span<const int> ranks, std::span<const int> wanted, std::size_t count) {
    if (ranks.size() <= count) return {ranks.begin(), ranks.end()};
    std::set<int> chosen;
    for (const int rank : wanted)
        if (chosen.size() < count && std::ranges::binary_search(ranks, rank)) chosen.insert(rank);
    const std::size_t others = count - chosen.size();
    for (std::size_t i = 0; i < others; ++i) {
        std::size_t at = i * ranks.size() / others;
        while (!chosen.insert(ranks[at]).second) at = (at + 1) % ranks.size();
    }
    return {chosen.begin(), chosen.end()};
}

std::vector<int> notableRanks(const RunStore& store, std::optional<int> selected,
                              std::optional<int> bottleneck) {
    constexpr std::size_t kMaxFaults = 3;
    std::vector<int> ranks;
    if (selected) ranks.push_back(*selected);
    if (bottleneck) ranks.push_back(*bottleneck);
    if (serversOf(store.spec()) > 0) ranks.push_back(store.workers());
    const std::span faults(store.faults());
    for (const FaultHappened& fault : faults.last(std::min(faults.size(), kMaxFaults)))
        ranks.push_back(fault.stamp.rank.value);
    return ranks;
}

}  // namespace rondo::ui
