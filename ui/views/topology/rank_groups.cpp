#include "ui/views/topology/rank_groups.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <set>

#include "ui/run/store/fault_times.h"

namespace rondo::ui {

std::vector<DiagramNode> groupRanks(std::span<const int> ranks, int maxNodes, std::span<const int> outliers) {
    const int count = static_cast<int>(ranks.size());
    int size = 1;
    std::set<int> alone;
    if (count > std::max(1, maxNodes)) {
        // An outlier adds up to two nodes: itself, and the rest of the group that it splits.
        for (const int rank : outliers)
            if (std::ssize(alone) < (maxNodes - 1) / 3 && std::ranges::binary_search(ranks, rank))
                alone.insert(rank);
        const int groups = std::max(1, maxNodes - 2 * static_cast<int>(alone.size()));
        size = (count + groups - 1) / groups;
        if (std::has_single_bit(static_cast<unsigned>(count)))
            size = static_cast<int>(std::bit_ceil(static_cast<unsigned>(size)));
    }
    std::vector<DiagramNode> nodes;
    for (int i = 0; i < count; ++i) {
        const int rank = ranks[static_cast<std::size_t>(i)];
        if (i % size != 0 && nodes.back().holds(rank - 1) && !alone.contains(rank) &&
            !alone.contains(rank - 1))
            ++nodes.back().count;
        else
            nodes.push_back({.rank = rank});
    }
    return nodes;
}

std::vector<DiagramNode> groupWorkers(const DiagramScene& scene, std::span<const int> ranks, int maxNodes) {
    if (std::ssize(ranks) <= maxNodes) return groupRanks(ranks, maxNodes, {});
    std::vector<int> present;
    std::ranges::copy_if(ranks, std::back_inserter(present), [&](int rank) { return scene.isPresent(rank); });
    const auto positionOf = [&](int rank) {
        return static_cast<int>(std::ranges::lower_bound(present, rank) - present.begin());
    };
    std::vector<int> positions(present.size()), outliers;
    std::iota(positions.begin(), positions.end(), 0);
    // A stack begins at each of these positions. The servers lie before the workers that joined later.
    std::set<int> breaks{positionOf(scene.workers())};
    for (const int rank : scene.outliers()) {
        if (!std::ranges::binary_search(present, rank)) continue;
        outliers.push_back(positionOf(rank));
        const auto strikesIt = [rank](const FaultHappened& fault) { return strikes(fault, rank); };
        if (std::ranges::any_of(scene.run().faults(), strikesIt))
            breaks.insert({outliers.back(), outliers.back() + 1});
    }
    for (const DiagramNode& group : groupRanks(positions, maxNodes, outliers)) breaks.insert(group.rank);
    breaks.insert(static_cast<int>(present.size()));

    std::vector<DiagramNode> nodes;
    for (auto first = breaks.begin(), end = std::next(first); end != breaks.end(); first = end++) {
        const int rank = present[static_cast<std::size_t>(*first)],
                  count = present[static_cast<std::size_t>(*end - 1)] - rank + 1;
        nodes.push_back({.rank = rank, .count = count, .absent = count - (*end - *first)});
    }
    return nodes;
}

}  // namespace rondo::ui
