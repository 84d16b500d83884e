#include "engine/outside/script/script_verdict.h"

#include <algorithm>

#include "engine/base/quantity.h"
#include "engine/outside/outside_run.h"

namespace rondo {

namespace {

/// The rank that computes longest, and the time by which it exceeds the median.
Delay slowestRankOf(const Report& report) {
    std::vector<TimeSplit> sorted = report.timeSplit;
    std::ranges::sort(sorted, {}, &TimeSplit::compute);
    const TimeSplit &median = sorted[(sorted.size() - 1) / 2], &slowest = sorted.back();
    const auto rank =
        static_cast<std::int32_t>(std::ranges::find(report.timeSplit, slowest) - report.timeSplit.begin());
    return {BottleneckKind::Worker, rank, std::min(slowest.compute - median.compute, median.waiting),
            "Rank " + std::to_string(rank) + " is a straggler that computes " +
                quantityText(slowest.compute - median.compute, Quantity::Time) +
                " longer than the median rank"};
}

Delay networkDelayOf(const Report& report, double seconds, double latencyFraction) {
    const ClusterSpec& cluster = report.spec.cluster;
    const auto busiest = static_cast<std::int32_t>(
        std::ranges::max_element(report.timeSplit, {}, &TimeSplit::transfer) - report.timeSplit.begin());
    const double longest = report.timeSplit[static_cast<std::size_t>(busiest)].transfer;
    for (const WorkerOverride& own : cluster.overrides) {
        const bool slow = latencyFraction > 0.5 ? own.latencyUs > 1.5 * cluster.link.latencyUs
                                                : own.gbitPerS && 1.5 * *own.gbitPerS < cluster.link.gbitPerS;
        if (slow && report.timeSplit[static_cast<std::size_t>(own.worker)].transfer > 0.9 * longest)
            return {BottleneckKind::Link, static_cast<std::int32_t>(own.worker), seconds,
                    "Rank " + std::to_string(own.worker) + " has a slow link"};
    }
    if (latencyFraction > 0.5)
        return {BottleneckKind::Latency,
                {},
                seconds,
                "The messages are small, so latency limits the communication"};
    if (longest > 1.9 * meanTimeSplit(report).transfer)
        return {BottleneckKind::Link, busiest, seconds,
                "The ranks take turns on the link of rank " + std::to_string(busiest)};
    return {BottleneckKind::Link, {}, seconds, "Bandwidth limits the communication"};
}

}  // namespace

Bottleneck diagnoseScript(const Report& report, double latencyFraction, bool pointToPoint) {
    const TimeSplit mean = meanTimeSplit(report);
    const Delay straggler = slowestRankOf(report);
    const double waiting = std::max(0.0, mean.waiting - straggler.stepSeconds);
    // Ranks that mostly compute wait for each other's results. Otherwise they wait for busy links.
    const bool waitsForResults = mean.compute > mean.transfer;
    const Delay dependencies = pointToPoint
                                   ? Delay{BottleneckKind::Bubble,
                                           {},
                                           waiting,
                                           "The ranks wait for each other's results, as in a pipeline bubble"}
                                   : Delay{BottleneckKind::Worker,
                                           {},
                                           waiting,
                                           "Different ranks arrive late at different collectives"};
    return bottleneckAmong(
        {straggler, waitsForResults ? dependencies : Delay{},
         networkDelayOf(report, mean.transfer + (waitsForResults ? 0 : waiting), latencyFraction)},
        report);
}

}  // namespace rondo
