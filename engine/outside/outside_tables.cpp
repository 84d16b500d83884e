#include "engine/outside/outside_tables.h"

#include <cmath>

#include "engine/base/plain_number.h"
#include "engine/base/rank_list.h"
#include "engine/spec/origin_traits.h"

namespace rondo {

namespace {

constexpr const char* kNotMeasured = "–";

std::string durationCell(std::optional<double> seconds) {
    return seconds ? quantityText(*seconds, Quantity::Time) : kNotMeasured;
}

}  // namespace

std::vector<std::pair<std::string, std::string>> summaryOf(const Report& report) {
    const OutsideReport& details = *report.outside;
    const bool simulated = report.spec.origin == RunOrigin::Script,
               complete = std::ssize(details.ranks) == details.worldSize;
    std::vector<std::pair<std::string, std::string>> rows;
    if (details.ranks.empty() && !simulated) return rows;
    rows.emplace_back("World size", groupedDigits(details.worldSize) +
                                        (complete ? "" : " (found " + rankListText(details.ranks) + ')'));
    if (!details.device.empty()) rows.emplace_back("Device", details.device);
    if (!details.inferredStrategy.empty())
        rows.emplace_back("Strategy", details.inferredStrategy + " (inferred)");
    if (simulated) rows.emplace_back("Simulated time", durationCell(report.seconds));
    if (report.steps > (simulated ? 1 : 0)) {
        rows.emplace_back("Steps", groupedDigits(report.steps));
        if (details.stepSeconds > 0 || !isThinned(report.spec.origin))
            rows.emplace_back("Step time",
                              durationCell(details.stepSeconds) + (details.estimated ? " (estimated)" : ""));
    }
    if (const auto& range = details.analysedSteps; !range.empty())
        rows.emplace_back("Analysed steps", groupedDigits(range.front()) + "–" + groupedDigits(range.back()));
    if (report.trainLoss) rows.emplace_back("Last loss", quantityText(*report.trainLoss, Quantity::Number));
    if (simulated) {
        rows.emplace_back("Payload sent", memoryText(report.traffic.payloadBytes));
        rows.emplace_back("Messages", groupedDigits(report.traffic.messages));
        if (details.dependentRounds) rows.emplace_back("Rounds", groupedDigits(*details.dependentRounds));
    }
    if (const auto overlap = details.meanOverlap()) rows.emplace_back("Overlap", formatPercent(*overlap));
    if (details.latestRank)
        rows.emplace_back("Most waited for", "Rank " + std::to_string(*details.latestRank));
    return rows;
}

TextTable rankTable(const Report& report) {
    const OutsideReport& details = *report.outside;
    TextTable table{{"Rank", "Compute", details.transferIncludesWaiting ? "Transfer and waiting" : "Transfer",
                     "Waiting", "Idle", "Overlap"}};
    for (std::size_t i = 0; i < std::min(details.ranks.size(), details.overlap.size()); ++i) {
        const auto rank = static_cast<std::size_t>(details.ranks[i]);
        if (rank >= report.timeSplit.size()) continue;
        const auto& [compute, transfer, waiting, idle] = report.timeSplit[rank];
        const bool waitingKnown = waiting > idle || !details.transferIncludesWaiting;
        table.push_back({std::to_string(rank), durationCell(compute), durationCell(transfer),
                         waitingKnown ? durationCell(waiting - idle) : kNotMeasured, durationCell(idle),
                         details.overlap[i] ? formatPercent(*details.overlap[i]) : kNotMeasured});
    }
    return table;
}

TextTable collectiveTable(const OutsideReport& details) {
    TextTable table{{"Collective", "Size", "Ranks", "Calls",
                     details.transferIncludesWaiting ? "Transfer and waiting" : "Transfer", "Waiting",
                     "Bus bandwidth"}};
    for (const CollectiveTotal& total : details.collectives)
        table.push_back({total.name, total.bytes ? memoryText(*total.bytes) : kNotMeasured,
                         total.groupSize ? groupedDigits(*total.groupSize) : kNotMeasured,
                         groupedDigits(total.calls), durationCell(total.transferSeconds),
                         durationCell(total.waitingSeconds),
                         total.busGbPerS ? memoryText(*total.busGbPerS * 1e9) + "/s" : kNotMeasured});
    return table;
}

TextTable targetTable(const ExerciseCheck& check) {
    TextTable table{{"Cost", "Ranks", "Yours", "Target", "Result"}};
    for (const CostCheck& cost : check.costs)
        table.push_back({cost.title(), std::to_string(cost.workers), cost.textOf(cost.measured),
                         cost.textOf(cost.target), cost.passed ? "ok" : "too high"});
    return table;
}

TextTable kernelTable(const OutsideReport& details) {
    TextTable table{{details.device == "CPU" ? "Operator" : "Kernel", "Calls", "Total time", "Mean time"}};
    for (const KernelTotal& total : details.kernels)
        table.push_back({total.name, groupedDigits(total.calls), durationCell(total.seconds),
                         durationCell(total.seconds / static_cast<double>(total.calls))});
    return table;
}

std::string estimateText(const WhatIfEstimate& estimate, double measuredSeconds) {
    const double gain = 1 - estimate.stepSeconds / measuredSeconds;
    return estimate.title + ": an estimated " + durationCell(estimate.stepSeconds) + " per step, " +
           formatPercent(std::abs(gain)) + (gain < 0 ? " more" : " less");
}

}  // namespace rondo
