#include "engine/comm/collectives/collective_cost.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <set>
#include <stdexcept>

#include "engine/comm/collectives/collectives.h"

namespace rondo {

namespace {

std::int64_t chunkSize(std::int64_t elements, int parts, int first, int count = 1) {
    return chunkOf(elements, parts, first + count - 1).second - chunkOf(elements, parts, first).first;
}

std::int64_t ringElements(std::int64_t elements, int rank, int ranks) {
    // Each half sends all chunks but one: reduce-scatter keeps chunk r+1, all-gather doesn't pass on chunk
    // r+2.
    return 2 * elements - chunkSize(elements, ranks, (rank + 1) % ranks) -
           chunkSize(elements, ranks, (rank + 2) % ranks);
}

std::int64_t naiveElements(std::int64_t elements, int rank, int ranks) {
    if (ranks == 1) return 0;
    // The sum goes from rank 0 to the last; the result from there to 0, 1 … N−2, which passes it to no other
    // rank.
    return elements * ((rank < ranks - 1 ? 1 : 0) + (rank != ranks - 2 ? 1 : 0));
}

std::int64_t treeElements(std::int64_t elements, int rank, int ranks) {
    // One message to the parent with the sum, and one to every child with the result.
    std::int64_t times = rank > 0 ? 1 : 0;
    for (int reach = 1; reach < ranks; reach *= 2)
        if (rank % (2 * reach) == 0 && rank + reach < ranks) ++times;
    return elements * times;
}

std::int64_t halvingElements(std::int64_t elements, int rank, int ranks) {
    const Fold fold(ranks);
    if (fold.waits(rank)) return elements;
    const int me = fold.positionOf(rank);
    std::int64_t sent = fold.paired(rank) ? elements : 0;
    int first = 0, count = fold.power;
    for (int distance = fold.power / 2; distance >= 1; distance /= 2) {
        count /= 2;
        const int kept = me & distance ? first + count : first;
        const int given = me & distance ? first : first + count;
        // Halving sends the part given away; doubling sends back the part kept.
        sent += chunkSize(elements, fold.power, given, count) + chunkSize(elements, fold.power, kept, count);
        first = kept;
    }
    return sent;
}

std::int64_t hierarchicalElements(std::int64_t elements, int rank, int ranks, int groupSize) {
    const int place = rank % groupSize, group = rank / groupSize;
    return ringElements(elements, place, groupSize) +
           ringElements(chunkSize(elements, groupSize, (place + 1) % groupSize), group, ranks / groupSize);
}

[[noreturn]] void unresolved() {
    throw std::logic_error("the collective `auto` must be resolved first");
}

bool treeLevelCrossesRacks(int reach, const NetworkTerms& network) {
    for (int parent = 0; network.grouped() && parent + reach < network.ranks; parent += 2 * reach)
        if (parent / network.groupSize != (parent + reach) / network.groupSize) return true;
    return false;
}

double treeSeconds(double bytes, const NetworkTerms& network) {
    double levels = 0;
    for (int reach = 1; reach < network.ranks; reach *= 2)
        levels += (treeLevelCrossesRacks(reach, network) ? network.between : network.link).seconds(bytes);
    return 2 * levels;
}

double halvingSeconds(double bytes, const NetworkTerms& network) {
    const Fold fold(network.ranks);
    double sum = 0, part = bytes / 2;
    for (int distance = fold.power / 2; distance >= 1; distance /= 2, part /= 2) {
        LinkTerms slowest;
        for (int me = 0; me < fold.power; ++me)
            slowest = LinkTerms::slower(slowest, network.linkOf(fold.rankAt(me), fold.rankAt(me ^ distance)));
        sum += 2 * slowest.seconds(part);
    }
    LinkTerms within;
    for (int pair = 0; pair < fold.pairs; ++pair)
        within = LinkTerms::slower(within, network.linkOf(2 * pair, 2 * pair + 1));
    return sum + (fold.pairs > 0 ? 2 * within.seconds(bytes) : 0.0);
}

double naiveSeconds(double bytes, const NetworkTerms& network) {
    double sum = 0;
    for (int hop = 0; hop < 2 * (network.ranks - 1); ++hop)
        sum += network.linkOf(hop % network.ranks, (hop + 1) % network.ranks).seconds(bytes);
    return sum;
}

/// Seconds of a ring all-reduce over equal links.
double ringSeconds(double bytes, int ranks, const LinkTerms& link) {
    return 2.0 * (ranks - 1) * link.seconds(bytes / ranks);
}

}  // namespace

std::int64_t bytesSent(Collective collective, std::int64_t elements, Rank rank, int ranks, int groupSize) {
    const auto bytes = [](std::int64_t count) { return count * 4; };
    switch (collective) {
        case Collective::Ring:
            return bytes(ringElements(elements, rank.value, ranks));
        case Collective::Naive:
            return bytes(naiveElements(elements, rank.value, ranks));
        case Collective::Tree:
            return bytes(treeElements(elements, rank.value, ranks));
        case Collective::HalvingDoubling:
            return bytes(halvingElements(elements, rank.value, ranks));
        case Collective::Hierarchical:
            return bytes(hierarchicalElements(elements, rank.value, ranks, groupSize));
        case Collective::SendFirst:
            return ranks > 1 ? bytes(elements) : 0;
        case Collective::Auto:
            break;
    }
    unresolved();
}

std::int64_t messagesOf(Collective collective, int ranks, int groupSize) {
    const std::int64_t n = ranks;
    switch (collective) {
        case Collective::Ring:
            return 2 * (n - 1) * n;
        case Collective::Naive:
        case Collective::Tree:
            return 2 * (n - 1);
        case Collective::HalvingDoubling: {
            const std::int64_t power = Fold(ranks).power;
            return 2 * power * (std::bit_width(static_cast<unsigned>(power)) - 1) + 2 * (n - power);
        }
        case Collective::Hierarchical:
            return 2 * n * (groupSize - 1) + 2 * n * (n / groupSize - 1);
        case Collective::SendFirst:
            return ranks > 1 ? n : 0;
        case Collective::Auto:
            break;
    }
    unresolved();
}

double secondsOfTurns(int turns, double bytes, const NetworkTerms& network) {
    const double hop = network.link.seconds(bytes), group = network.groupSize;
    if (turns == 0 || network.groupSize == 0 || network.groupSize >= network.ranks) return turns * hop;
    // The longest chain of waits: each step waits either for the one before at the same rank, whose card is
    // busy, or for the message from the rank to its left.
    const LinkTerms& slow = network.between;
    const double busy = bytes / slow.bytesPerSecond, across = slow.seconds(bytes);
    if (hop >= busy) {
        const double crossings = std::ceil(turns / group);
        return crossings * across + (turns - crossings) * hop;
    }
    const double longer =
        across + (group - 1) * hop - group * busy;  // longer through a group than by waiting for a busy card
    return (turns - 1) * busy + across + std::floor((turns - 1) / group) * std::max(0.0, longer);
}

double secondsOf(Collective collective, double bytes, const NetworkTerms& network) {
    switch (collective) {
        case Collective::Ring:
            return secondsOfTurns(2 * (network.ranks - 1), bytes / network.ranks, network);
        case Collective::Naive:
            return naiveSeconds(bytes, network);
        case Collective::Tree:
            return treeSeconds(bytes, network);
        case Collective::HalvingDoubling:
            return halvingSeconds(bytes, network);
        case Collective::Hierarchical:
            return ringSeconds(bytes, network.groupSize, network.link) +
                   ringSeconds(bytes / network.groupSize, network.ranks / network.groupSize, network.between);
        case Collective::SendFirst:
            return network.ranks > 1 ? std::numeric_limits<double>::infinity() : 0;
        case Collective::Auto:
            break;
    }
    unresolved();
}

bool canRun(Collective collective, const NetworkTerms& network) {
    return collective != Collective::Hierarchical ||
           (network.groupSize > 0 && network.ranks % network.groupSize == 0);
}

Collective fastestCollective(double bytes, const NetworkTerms& network) {
    // If several are equally fast, the first: halving-doubling is a ring with fewer, longer messages.
    Collective best = Collective::Ring;
    for (const Collective other : {Collective::HalvingDoubling, Collective::Tree, Collective::Hierarchical})
        if (canRun(other, network) && secondsOf(other, bytes, network) < secondsOf(best, bytes, network))
            best = other;
    return best;
}

namespace {

class Links {
  public:
    explicit Links(std::size_t most) : most_(most) {}
    void add(int from, int to) {
        if (from != to && links_.size() <= most_) links_.insert({Rank{from}, Rank{to}});
    }
    void both(int a, int b) {
        add(a, b);
        add(b, a);
    }
    void ring(int first, int count, int stride) {
        for (int i = 0; i < count; ++i) add(first + i * stride, first + (i + 1) % count * stride);
    }
    std::vector<DirectedLink> take() const {
        if (links_.size() > most_) return {};
        return {links_.begin(), links_.end()};
    }

  private:
    const std::size_t most_;
    std::set<DirectedLink> links_;
};

void tree(Links& links, int ranks) {
    for (int reach = 1; reach < ranks; reach *= 2)
        for (int parent = 0; parent + reach < ranks; parent += 2 * reach) links.both(parent, parent + reach);
}

void halvingDoubling(Links& links, int ranks) {
    const Fold fold(ranks);
    for (int pair = 0; pair < fold.pairs; ++pair) links.both(2 * pair, 2 * pair + 1);
    for (int distance = 1; distance < fold.power; distance *= 2)
        for (int me = 0; me < fold.power; ++me) links.add(fold.rankAt(me), fold.rankAt(me ^ distance));
}

void hierarchical(Links& links, int ranks, int groupSize) {
    for (int first = 0; first < ranks; first += groupSize) links.ring(first, groupSize, 1);
    for (int place = 0; place < groupSize; ++place) links.ring(place, ranks / groupSize, groupSize);
}

}  // namespace

std::vector<DirectedLink> linksOf(Collective collective, int ranks, int groupSize, std::size_t most) {
    Links links(most);
    switch (collective) {
        case Collective::Ring:
        case Collective::Naive:
        case Collective::SendFirst:
            links.ring(0, ranks, 1);
            return links.take();
        case Collective::Tree:
            tree(links, ranks);
            return links.take();
        case Collective::HalvingDoubling:
            halvingDoubling(links, ranks);
            return links.take();
        case Collective::Hierarchical:
            hierarchical(links, ranks, groupSize);
            return links.take();
        case Collective::Auto:
            break;
    }
    unresolved();
}

std::string formulaOfTreeAcrossRacks(const NetworkTerms& network) {
    int within = 0, across = 0;
    for (int reach = 1; reach < network.ranks; reach *= 2)
        (treeLevelCrossesRacks(reach, network) ? across : within) += 2;
    return (within > 0 ? std::to_string(within) + "(α + S/β) + " : "") + std::to_string(across) +
           "(α' + S/β')";
}

std::string exactFormulaOf(Collective collective, const NetworkTerms& network) {
    if (collective == Collective::Auto) return {};
    if (collective == Collective::Hierarchical || collective == Collective::SendFirst)
        return std::string(formulaOf(collective));
    if (network.grouped()) return collective == Collective::Tree ? formulaOfTreeAcrossRacks(network) : "";
    if (collective != Collective::HalvingDoubling) return std::string(formulaOf(collective));
    return std::has_single_bit(static_cast<unsigned>(network.ranks)) ? "2·log₂N·α + 2(N−1)/N·S/β" : "";
}

std::string_view formulaOf(Collective collective) {
    switch (collective) {
        case Collective::Ring:
            return "2(N−1)(α + S/(Nβ))";
        case Collective::Naive:
            return "2(N−1)(α + S/β)";
        case Collective::Tree:
            return "2⌈log₂N⌉(α + S/β)";
        case Collective::HalvingDoubling:
            return "2·log₂N·α + 2(N−1)/N·S/β if N is a power of two; otherwise round N down to a power of "
                   "two and add 2(α + S/β)";
        case Collective::Hierarchical:
            return "2(g−1)(α + S/(gβ)) + 2(N/g−1)(α' + S/(Nβ'))";
        case Collective::SendFirst:
            return "∞ (deadlock: every worker waits for its right neighbour to receive)";
        case Collective::Auto:
            return "the minimum of ring, halving-doubling, tree and hierarchical, per bucket";
    }
    return {};
}

}  // namespace rondo
