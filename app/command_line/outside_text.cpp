#include "app/command_line/outside_text.h"

#include <algorithm>

#include "app/command_line/program.h"
#include "app/command_line/report_text.h"
#include "engine/base/text_columns.h"
#include "engine/events/labels.h"
#include "engine/outside/outside_tables.h"
#include "engine/results/outside_report.h"
#include "engine/spec/origin_traits.h"

namespace rondo::cli {

namespace {

constexpr std::size_t kMaxOutsideRows = 16;

std::string firstRowsOf(TextTable table, std::size_t maxRows) {
    constexpr std::size_t kNameWidth = 70;
    const std::size_t rows = table.size() - 1;
    if (rows == 0) return {};
    table.resize(std::min(rows, maxRows) + 1);
    for (auto& cells : table) {
        cells.front() = rondo::shortened(withoutCommands(cells.front()), kNameWidth);
        cells.emplace_back();  // the last column is aligned as text
    }
    return '\n' + inColumns(table, 1) +
           (rows > maxRows ? "--json lists " + std::to_string(rows - maxRows) + " more.\n" : "");
}

}  // namespace

std::string outsideText(const Report& report) {
    std::string text = reportRow("status", std::string(nameOf(report.status)));
    const bool hasFailedScript = report.status == RunState::Failed && !isRealJob(report.spec.origin);
    text += verdictRows(verdictOn(report), hasFailedScript ? Bottleneck{} : report.bottleneck);
    if (hasFailedScript) return text + noticeRows(report);
    for (auto [label, value] : summaryOf(report)) {
        label.front() = static_cast<char>(std::tolower(label.front()));
        text += reportRow(label.c_str(), withoutCommands(value));
    }
    const OutsideReport& details = *report.outside;
    for (const WhatIfEstimate& estimate : details.whatIf ? std::vector{*details.whatIf} : details.remedies)
        text += reportRow("what if", estimateText(estimate, details.stepSeconds));
    for (const std::string& sentence : details.unknown)
        text += reportRow(isThinned(report.spec.origin) ? "not recorded" : "not in the trace", sentence);
    return text + noticeRows(report) + firstRowsOf(rankTable(report), kMaxOutsideRows) +
           firstRowsOf(collectiveTable(details), kMaxOutsideRows / 2) +
           firstRowsOf(kernelTable(details), kMaxOutsideRows / 2);
}

std::string failureText(const Report& report, bool withMessage) {
    const auto& mistake = report.outside->problem;
    std::string text =
        withMessage ? (report.error.empty() && mistake ? mistake->text : report.error) + '\n' : "";
    if (!mistake) return text;
    const bool listsRanks = mistake->kind == MistakeKind::Deadlock ||
                            (isRealJob(report.spec.origin) && mistake->ranks.size() > 1);
    for (std::size_t i = 0; listsRanks && i < std::min(mistake->ranks.size(), kMaxOutsideRows); ++i) {
        const RankAtFault& rank = mistake->ranks[i];
        text += "  " + (rank.file.empty() ? "" : sourcePlace(rank.file, rank.line) + ": ") + "rank " +
                std::to_string(rank.rank) + ' ' + rank.doing + '\n';
    }
    return mistake->advice.empty() ? text : text + mistake->advice + '\n';
}

}  // namespace rondo::cli
