#include "engine/training/checkpoint/test_score.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "engine/base/format_text.h"
#include "engine/results/report.h"

namespace rondo {

namespace {

std::optional<double> finiteScoreIn(std::string_view text) {
    double value = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
    if (error != std::errc() || end != text.end() || !std::isfinite(value)) return std::nullopt;
    return value;
}

}  // namespace

std::optional<TestScore> testScoreOf(const HistoryEntry& evaluation, const DataSchema& data) {
    const std::optional<double> main = evaluation.score();
    if (!main || !std::isfinite(*main)) return std::nullopt;
    TestScore score{*main};
    const bool hasAuc = evaluation.auc && std::isfinite(*evaluation.auc);
    if (hasAuc && data.majority && hasRareClass(data.majority->accuracy)) score.auc = evaluation.auc;
    return score;
}

std::optional<TestScore> testScoreOf(const Report& report) {
    if (report.status == RunState::Failed) return std::nullopt;
    HistoryEntry last;
    last.testAccuracy = report.testAccuracy;
    last.testR2 = report.testR2;
    last.auc = report.auc;
    return testScoreOf(last, report.data);
}

TestScore bestOf(const TestScore& first, const TestScore& second) {
    return {std::max(first.main, second.main), std::max(first.auc, second.auc)};
}

std::string toText(const TestScore& score) {
    if (!score.auc) return formatText("{:.4f}", score.main);
    return formatText("{:.4f},{:.4f}", score.main, *score.auc);
}

std::optional<TestScore> testScoreFrom(std::string_view text) {
    const std::size_t comma = text.find(',');
    const std::optional<double> main = finiteScoreIn(text.substr(0, comma));
    if (!main) return std::nullopt;
    if (comma == std::string_view::npos) return TestScore{*main};
    const std::optional<double> auc = finiteScoreIn(text.substr(comma + 1));
    if (!auc) return std::nullopt;
    return TestScore{*main, auc};
}

}  // namespace rondo
