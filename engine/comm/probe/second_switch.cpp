#include "engine/comm/probe/second_switch.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

namespace rondo {

namespace {

/// Rates that differ by less may do so by chance.
constexpr double kClearGap = 1.5;

/// What crossed in the busier direction.
double rateAcross(const SecondSwitch& division, const ProbeRound& round) {
    std::array<double, 2> rates{};
    for (const ProbeFlow& flow : round.flows)
        if (division.isCrossedBy(flow))
            rates.at(division.behind[static_cast<std::size_t>(flow.from)] ? 1 : 0) += flow.bytesPerSecond;
    return std::ranges::max(rates);
}

/// The host is the last machine, and on the first switch.
std::vector<bool> sidesAlongRing(int machines, const ProbeRound& ring, double slowRate) {
    std::vector<bool> behind(static_cast<std::size_t>(machines)), isEnteredSlowly = behind;
    for (const ProbeFlow& flow : ring.flows)
        isEnteredSlowly[static_cast<std::size_t>(flow.to)] = flow.bytesPerSecond <= slowRate;
    for (std::size_t machine = 0; machine + 1 < behind.size(); ++machine)
        behind[machine] = (machine > 0 && behind[machine - 1]) != isEnteredSlowly[machine];
    return behind;
}

/// With a shared medium or equal links, transfers that stay on one side are as slow as those across.
bool isFasterWithinSides(const SecondSwitch& division, std::span<const ProbeRound> rounds) {
    return std::ranges::any_of(rounds, [&](const ProbeRound& round) {
        double within = 0;
        for (const ProbeFlow& flow : round.flows)
            within += division.isCrossedBy(flow) ? 0 : flow.bytesPerSecond;
        return within >= 2 * division.bytesPerSecond;
    });
}

/// Counts the flows of the ring whose machines are clearly faster than both the flow and its share of the
/// uplink. Delayed acknowledgements can halve every second flow on equal links too, but other rounds then
/// carry more across.
std::ptrdiff_t flowsLimitedByUplink(const SecondSwitch& division, const ProbeRound& ring,
                                    const std::vector<double>& carried) {
    constexpr double kGapToShare = 1.6;  // a machine that sends to three others sends two thirds across
    const auto crossing =
        std::ranges::count_if(ring.flows, [&](const ProbeFlow& flow) { return division.isCrossedBy(flow); });
    const double share = division.bytesPerSecond / std::ceil(static_cast<double>(crossing) / 2);
    return std::ranges::count_if(ring.flows, [&](const ProbeFlow& flow) {
        const double ends = std::min(carried[static_cast<std::size_t>(flow.from)],
                                     carried[static_cast<std::size_t>(flow.to)]);
        return flow.saturated && division.isCrossedBy(flow) &&
               ends >= std::max(kClearGap * flow.bytesPerSecond, kGapToShare * share);
    });
}

bool isConfirmed(const SecondSwitch& division, std::span<const ProbeRound> rounds) {
    const std::vector<double> carried = highestLoads(division.behind.size(), rounds);
    std::array<double, 2> ofSides{};
    for (std::size_t machine = 0; machine < carried.size(); ++machine)
        ofSides.at(division.behind[machine] ? 1 : 0) += carried[machine];
    if (std::ranges::min(ofSides) < kClearGap * division.bytesPerSecond) return false;

    const auto waitsAcross = [&](const ProbeFlow& flow) {
        return flow.saturated && division.isCrossedBy(flow);
    };
    int usingRounds = 0, fullRounds = 0;
    for (const ProbeRound& round : rounds) {
        const auto waiting = std::ranges::count_if(round.flows, waitsAcross);
        if (round.disjoint && 2 * flowsLimitedByUplink(division, round, carried) < waiting) return false;
        usingRounds += waiting > 0 ? 1 : 0;
        fullRounds +=
            waiting > 0 && kClearGap * rateAcross(division, round) >= division.bytesPerSecond ? 1 : 0;
    }
    constexpr int kMinFullRounds = 3;
    return fullRounds >= std::max(kMinFullRounds, 2 * usingRounds / 3);
}

}  // namespace

std::vector<double> highestLoads(std::size_t machines, std::span<const ProbeRound> rounds) {
    std::vector<double> highest(machines);
    for (const ProbeRound& round : rounds) {
        std::vector<double> sent(machines), received(machines);
        for (const ProbeFlow& flow : round.flows) {
            sent[static_cast<std::size_t>(flow.from)] += flow.bytesPerSecond;
            received[static_cast<std::size_t>(flow.to)] += flow.bytesPerSecond;
        }
        for (std::size_t machine = 0; machine < machines; ++machine)
            highest[machine] = std::max({highest[machine], sent[machine], received[machine]});
    }
    return highest;
}

std::vector<SecondSwitch> possibleSecondSwitches(int machines, std::span<const ProbeRound> rounds) {
    const auto ring = std::ranges::find(rounds, true, &ProbeRound::disjoint);
    if (ring == rounds.end()) return {};
    std::vector<double> rates{std::numeric_limits<double>::infinity()};
    for (const ProbeFlow& flow : ring->flows) rates.push_back(flow.bytesPerSecond);
    std::ranges::sort(rates);
    std::vector<SecondSwitch> divisions;
    for (std::size_t i = 0; i + 1 < rates.size(); ++i) {
        if (rates[i + 1] < kClearGap * rates[i]) continue;
        SecondSwitch division{sidesAlongRing(machines, *ring, rates[i])};
        const auto isAsExpected = [&](const ProbeFlow& flow) {
            return division.isCrossedBy(flow) == (flow.bytesPerSecond <= rates[i]);
        };
        // The uplink of a single machine is its own link.
        const auto behind = std::ranges::count(division.behind, true);
        if (behind < 2 || machines - behind < 2 || !std::ranges::all_of(ring->flows, isAsExpected)) continue;
        for (const ProbeRound& round : rounds)
            division.bytesPerSecond = std::max(division.bytesPerSecond, rateAcross(division, round));
        if (isFasterWithinSides(division, rounds)) divisions.push_back(std::move(division));
    }
    return divisions;
}

std::optional<SecondSwitch> findSecondSwitch(int machines, std::span<const ProbeRound> rounds) {
    for (SecondSwitch& division : possibleSecondSwitches(machines, rounds)) {
        if (!isConfirmed(division, rounds)) continue;
        // The highest rate includes bursts.
        std::vector<double> full;
        for (const ProbeRound& round : rounds)
            if (const double rate = rateAcross(division, round); kClearGap * rate >= division.bytesPerSecond)
                full.push_back(rate);
        std::ranges::sort(full);
        division.bytesPerSecond = full[full.size() / 2];
        return std::move(division);
    }
    return std::nullopt;
}

}  // namespace rondo
