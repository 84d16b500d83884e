#include "engine/outside/profiler/stragglers.h"

#include <map>
#include <numeric>
#include <set>

namespace rondo::profiler {

namespace {

/// Replaces the ranks' times in one step.
void keepExcess(const std::vector<ByUse*>& ranks) {
    const auto medianOf = [&](const auto& figure) {
        std::vector<double> all(ranks.size());
        std::ranges::transform(ranks, all.begin(), [&](const ByUse* times) { return figure(*times); });
        return lowerMedian(all);
    };
    const double medianSum = medianOf([](const ByUse& times) { return times.own(); });
    ByUse medians{};
    for (std::size_t use = 0; use < kOwnUses; ++use)
        medians[use] = medianOf([use](const ByUse& times) { return times[use]; });
    for (ByUse* times : ranks) {
        ByUse excess{};
        for (std::size_t use = 0; use < kOwnUses; ++use)
            excess[use] = std::max(0.0, (*times)[use] - medians[use]);
        const double kept =
            excess.own() > 0 ? std::clamp((times->own() - medianSum) / excess.own(), 0.0, 1.0) : 0;
        std::ranges::transform(excess, times->begin(), [kept](double seconds) { return kept * seconds; });
    }
}

Suspects slowIn(const Excess& excess, std::vector<std::size_t> steps,
                const std::vector<double>& worstByStep) {
    constexpr double kMinFractionOfWorst = 0.2;
    std::vector<double> worst(steps.size());
    std::ranges::transform(steps, worst.begin(), [&](std::size_t step) { return worstByStep[step]; });
    const double threshold = kMinFractionOfWorst * lowerMedian(worst);
    Suspects suspects{{}, std::move(steps)};
    double largest = 0;
    for (std::size_t rank = 0; rank < excess.size(); ++rank) {
        std::size_t slowSteps = 0;
        double sum = 0;
        for (const std::size_t step : suspects.steps) {
            const double own = step < excess[rank].size() ? excess[rank][step].own() : 0;
            slowSteps += own > threshold ? 1 : 0;
            sum += own;
        }
        if (4 * slowSteps < 3 * suspects.steps.size()) continue;
        suspects.ranks.push_back(rank);
        if (sum > std::exchange(largest, std::max(largest, sum))) suspects.slowest = rank;
    }
    return suspects;
}

/// By step, the ends of the collectives during which a rank does little else.
std::vector<std::vector<Time>> blockingCollectivesOf(const Track& track) {
    std::map<const Work*, Time> exposed;
    std::vector<std::vector<Time>> ends(track.steps.size());
    for (const Segment& segment : track.segments) {
        if (segment.use < Use::Transfer || segment.step == kNone) continue;
        const auto& comm = static_cast<const Comm&>(*segment.event);
        Time& sum = exposed[&comm];
        const bool wasCounted = 10 * sum > 9 * comm.length();
        sum += segment.length();
        if (synchronises(comm.kind) && !wasCounted && 10 * sum > 9 * comm.length())
            ends[static_cast<std::size_t>(segment.step)].push_back(segment.end);
    }
    return ends;
}

}  // namespace

MedianPace::MedianPace(const TracedJob& job, const std::vector<TimeUse>& uses) : sections_(uses.size()) {
    std::vector<std::vector<std::vector<Time>>> ends;
    std::map<std::int64_t, std::set<std::size_t>> counts;  // by the step's number
    for (std::size_t rank = 0; rank < uses.size(); ++rank) {
        ends.push_back(blockingCollectivesOf(uses[rank].device));
        for (std::size_t step = 0; step < ends[rank].size(); ++step)
            counts[job.ranks[rank].steps[step].number].insert(ends[rank][step].size());
    }
    std::map<std::pair<std::int64_t, std::size_t>, std::vector<ByUse*>> byPlace;
    for (std::size_t rank = 0; rank < uses.size(); ++rank) {
        std::vector<Section>& own = sections_[rank];
        std::vector<std::pair<std::int64_t, std::size_t>> places;
        const std::vector<Interval> periods = job.ranks[rank].periods();
        for (std::size_t step = 0; step < periods.size(); ++step) {
            const std::int64_t number = job.ranks[rank].steps[step].number;
            // Unless all ranks block equally often, their sections do not correspond.
            if (counts[number].size() > 1) ends[rank][step].clear();
            for (std::size_t index = 0; index <= ends[rank][step].size(); ++index) {
                own.push_back({index == 0 ? periods[step].begin : ends[rank][step][index - 1]});
                places.emplace_back(number, index);
            }
        }
        for (const Segment& segment : uses[rank].device.segments)
            if (const auto next = std::ranges::upper_bound(own, segment.begin, {}, &Section::begin);
                segment.step != kNone && next != own.begin())
                (next - 1)->seconds.of(segment.use) += toSeconds(segment.length());
        for (std::size_t index = 0; index < own.size(); ++index)
            byPlace[places[index]].push_back(&(own[index].excess = own[index].seconds));
    }
    for (const auto& entry : byPlace) keepExcess(entry.second);
}

double MedianPace::of(std::size_t rank, const Segment& segment) const {
    const auto next = std::ranges::upper_bound(sections_[rank], segment.begin, {}, &Section::begin);
    if (segment.step == kNone || next == sections_[rank].begin()) return 1;
    const double excess = (next - 1)->excess.of(segment.use);
    return excess > 0 ? 1 - excess / (next - 1)->seconds.of(segment.use) : 1;
}

Excess excessOf(const TracedJob& job, const std::vector<TimeUse>& uses, Track TimeUse::*track) {
    Excess excess(uses.size());
    std::map<std::int64_t, std::vector<ByUse*>> byNumber;
    for (std::size_t rank = 0; rank < uses.size(); ++rank) {
        excess[rank] = (uses[rank].*track).steps;
        for (std::size_t step = 0; step < excess[rank].size(); ++step)
            byNumber[job.ranks[rank].steps[step].number].push_back(&excess[rank][step]);
    }
    for (const auto& entry : byNumber) keepExcess(entry.second);
    return excess;
}

ByUse extraSecondsOf(const std::vector<TimeUse>& uses, const std::vector<std::size_t>& ranks,
                     const std::vector<std::size_t>& steps) {
    ByUse extra{};
    for (std::size_t use = 0; use < kOwnUses; ++use) {
        std::vector<double> sums(uses.size());
        for (std::size_t rank = 0; rank < uses.size(); ++rank)
            for (const std::size_t step : steps)
                if (step < uses[rank].device.steps.size()) sums[rank] += uses[rank].device.steps[step][use];
        const double median = lowerMedian(sums);
        for (const std::size_t rank : ranks) extra[use] += sums[rank] - median;
    }
    return extra;
}

std::vector<std::size_t> costliestSteps(const std::vector<double>& secondsByStep) {
    const double largest = std::ranges::max(secondsByStep);
    std::vector<std::size_t> steps;
    for (std::size_t step = 0; step < secondsByStep.size(); ++step)
        if (4 * secondsByStep[step] >= largest) steps.push_back(step);
    return steps;
}

std::vector<Suspects> suspectsIn(const Excess& excess) {
    std::vector<double> worst;
    for (const std::vector<ByUse>& steps : excess) {
        worst.resize(std::max(worst.size(), steps.size()));
        for (std::size_t step = 0; step < steps.size(); ++step)
            worst[step] = std::max(worst[step], steps[step].own());
    }
    std::vector<std::size_t> all(worst.size());
    std::iota(all.begin(), all.end(), 0);
    std::vector<Suspects> suspects{slowIn(excess, costliestSteps(worst), worst)};
    if (suspects.front().steps != all) suspects.push_back(slowIn(excess, all, worst));
    std::erase_if(suspects, [](const Suspects& some) { return some.ranks.empty(); });
    return suspects;
}

}  // namespace rondo::profiler
