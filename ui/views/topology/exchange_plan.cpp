#include "ui/views/topology/exchange_plan.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <limits>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/comm/collectives/collective_plan.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/model/bucket_plan.h"
#include "engine/spec/sites.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/link_load.h"

namespace rondo::ui {

namespace {

int floorLog2(int value) {
    return static_cast<int>(std::bit_width(static_cast<unsigned>(std::max(value, 1)))) - 1;
}

int treeDepthFor(int ranks) {
    return ranks > 1 ? floorLog2(ranks - 1) + 1 : 0;
}

/// What Auto chooses for the run's largest bucket.
Collective chosenCollective(const ResolvedRun& run, int workers) {
    try {
        std::int64_t elements = 0;
        for (const BucketRange& bucket : planBuckets(run.model(), run.spec().algorithm))
            elements = std::max(elements, bucket.elements());
        return CollectivePlan(Collective::Auto, run.spec().cluster, workers)
            .collectiveFor(4.0 * static_cast<double>(elements));
    } catch (const BadInput&) {
        return Collective::Ring;  // the model doesn't fit the data, which the form reports
    }
}

QString allReduceTitle(Collective collective) {
    switch (collective) {
        case Collective::Naive:
            return tr("Naive all-reduce");
        case Collective::Tree:
            return tr("Tree all-reduce");
        case Collective::HalvingDoubling:
            return tr("Halving-doubling all-reduce");
        case Collective::Hierarchical:
            return tr("Hierarchical all-reduce");
        case Collective::SendFirst:
            return tr("Ring all-reduce, send first");
        default:
            return tr("Ring all-reduce");
    }
}

int halvingRound(LinkId link, int earlier, int ranks) {
    const Fold fold(ranks);
    const int extra = fold.pairs > 0 ? 1 : 0, levels = floorLog2(fold.power);
    if (fold.waits(link.from)) return 0;
    if (fold.waits(link.to)) return 2 * levels + 1;
    const int level = floorLog2(fold.positionOf(link.from) ^ fold.positionOf(link.to));
    return extra + (earlier == 0 ? levels - 1 - level : levels + level);
}

/// Returns false unless the sites give several groups of several workers.
bool groupBySites(ExchangePlan& plan, const ClusterSpec& cluster) {
    const CollectivePlan collective(Collective::Hierarchical, cluster, plan.ranks);
    const int size = collective.network().groupSize;
    if (size < 2 || size == plan.ranks) return false;
    plan.groups.resize(static_cast<std::size_t>(plan.ranks));
    for (Rank position{0}; position.value < plan.ranks; ++position.value) {
        const Rank rank = collective.order().empty() ? position : collective.order()[position.index()];
        plan.groups[rank.index()] = position.value / size;
    }
    for (const auto& [from, to] : collective.links(Collective::Hierarchical, std::numeric_limits<int>::max()))
        plan.linksOfGroups.push_back({from.value, to.value});
    return true;
}

}  // namespace

ExchangePlan ExchangePlan::of(const ResolvedRun& run, int workers) {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    const CompressedRoute route = methodOf(spec.compression).route;
    ExchangePlan plan{.ranks = std::max(1, workers), .compressed = route != CompressedRoute::None};
    if (traits.taskFailure) {
        plan.collective = Collective::Tree;
        plan.mapReduce = true;
        plan.name = tr("MapReduce on a tree");
    } else if (!traits.collective) {
        plan.name = QString::fromStdString(std::string(traits.title));
    } else if (plan.compressed) {
        plan.allToAll = route == CompressedRoute::Chunks;
        plan.name = plan.allToAll                      ? tr("Compressed reduce-scatter and all-gather")
                    : route == CompressedRoute::Gather ? tr("Ring all-gather of compressed gradients")
                                                       : tr("Ring all-reduce of low-rank factors");
    } else {
        const bool automatic = traits.collective == Collective::Auto;
        plan.collective = automatic ? chosenCollective(run, plan.ranks) : *traits.collective;
        plan.name = allReduceTitle(plan.collective);
        if (automatic) plan.name = tr("%1 (auto)").arg(plan.name);
    }
    const auto rackSize = static_cast<int>(spec.cluster.groups.size);
    const bool hierarchical = plan.collective == Collective::Hierarchical;
    if (hierarchical && sitesGroupWorkers(spec.cluster) && groupBySites(plan, spec.cluster)) return plan;
    if (rackSize > 0 && rackSize < workers && (hierarchical || hasKnownBandwidth(spec)))
        plan.rackSize = rackSize;
    // Within one rack, the hierarchical all-reduce is a plain ring.
    if (hierarchical && (plan.rackSize == 0 || workers % rackSize != 0)) plan.collective = Collective::Ring;
    return plan;
}

int ExchangePlan::groupSize() const {
    return groups.empty() ? rackSize : static_cast<int>(std::ranges::count(groups, 0));
}

int ExchangePlan::groupOf(int rank) const {
    if (groups.empty()) return rank / rackSize;
    return rank < std::ssize(groups) ? groups[static_cast<std::size_t>(rank)] : kNone;
}

std::vector<ExchangePlan::Stage> ExchangePlan::stages() const {
    if (compressed || ranks < 2) return {};
    switch (collective) {
        case Collective::Ring:
            return {{tr("Reduce-scatter"), ranks - 1}, {tr("All-gather"), ranks - 1}};
        case Collective::Naive:
            return {{tr("Reduce"), ranks - 1}, {tr("Broadcast"), ranks - 1}};
        case Collective::Tree:
            return {{mapReduce ? tr("Broadcast") : tr("Reduce"), treeDepthFor(ranks)},
                    {mapReduce ? tr("Reduce") : tr("Broadcast"), treeDepthFor(ranks)}};
        case Collective::HalvingDoubling: {
            const int each = floorLog2(ranks) + (Fold(ranks).pairs > 0 ? 1 : 0);
            return {{tr("Reduce-scatter"), each}, {tr("All-gather"), each}};
        }
        case Collective::Hierarchical: {
            const QString places = groups.empty() ? tr("racks") : tr("sites");
            return {{tr("Reduce-scatter in %1").arg(places), groupSize() - 1},
                    {tr("All-reduce across %1").arg(places), 2 * (ranks / groupSize() - 1)},
                    {tr("All-gather in %1").arg(places), groupSize() - 1}};
        }
        default:
            return {};
    }
}

int ExchangePlan::rounds() const {
    int total = 0;
    for (const Stage& stage : stages()) total += stage.rounds;
    return total;
}

int ExchangePlan::roundOf(LinkId link, int earlier) const {
    switch (collective) {
        case Collective::Naive:
            return link.from + earlier * ranks;
        case Collective::Tree: {
            const int depth = treeDepthFor(ranks), level = floorLog2(std::abs(link.from - link.to));
            const bool reduces = link.from > link.to;
            return (reduces ? level : depth - 1 - level) + (reduces == mapReduce ? depth : 0);
        }
        case Collective::HalvingDoubling:
            return halvingRound(link, earlier, ranks);
        case Collective::Hierarchical: {
            const int size = groupSize();
            if (groupOf(link.from) != groupOf(link.to)) return size - 1 + earlier;
            return earlier < size - 1 ? earlier : earlier + 2 * (ranks / size - 1);
        }
        default:
            return earlier;
    }
}

QString ExchangePlan::describe(int round) const {
    for (const Stage& stage : stages()) {
        if (round < stage.rounds)
            return tr("%1, step %2 of %3").arg(stage.name, countText(round + 1), countText(stage.rounds));
        round -= stage.rounds;
    }
    return {};
}

std::vector<LinkId> ExchangePlan::links() const {
    if (!groups.empty()) return linksOfGroups;
    std::vector<LinkId> all;
    for (const auto& [from, to] : linksOf(collective, ranks, rackSize, std::numeric_limits<int>::max()))
        all.push_back({from.value, to.value});
    return all;
}

}  // namespace rondo::ui
