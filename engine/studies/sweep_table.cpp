#include "engine/studies/sweep_table.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <charconv>
#include <cmath>

#include "engine/base/format_text.h"
#include "engine/base/json/read_json.h"
#include "engine/base/mean_and_deviation.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/studies/answer.h"

namespace rondo {

namespace json = boost::json;

namespace {

constexpr std::string_view kSeed = "seed";
using Line = std::vector<std::string>;
/// The first columns, which every sweep has.
constexpr std::size_t kCommonColumns = 5;

std::string shortest(double value) {
    char text[32];
    const bool isWhole = value == std::floor(value) && std::abs(value) < 9e18;
    return isWhole ? std::to_string(std::llround(value))
                   : std::string(text, std::to_chars(text, text + sizeof text, value).ptr);
}

std::string rounded(FormatString<double> pattern, const std::optional<double>& value) {
    return value ? formatText(pattern, *value) : "-";
}

/// Reads a value as --set does: as JSON if it is valid JSON, else as a word.
json::value valueOf(const std::string& text) {
    JsonText read = readJson(text);
    return read ? std::move(read.value) : json::value(text);
}

std::string csv(const Line& cells) {
    std::string line;
    for (const std::string& cell : cells) line += (&cell == &cells.front() ? "" : ",") + csvCell(cell);
    return line + "\r\n";
}

Line operator+(Line a, const Line& b) {
    a.insert(a.end(), b.begin(), b.end());
    return a;
}

std::optional<SweepSummary> summaryOf(const std::vector<SweepRow>& rows, const SweepGroup& group,
                                      Metric metric) {
    std::vector<double> values;
    for (const std::size_t row : group.finished) {
        const std::optional<double> value = rows[row].metrics[metric];
        if (!value) return std::nullopt;  // the mean of only those that reach a target would look too good
        values.push_back(*value);
    }
    if (values.empty()) return std::nullopt;
    const auto [mean, deviation] = MeanAndDeviation::of(values);
    if (std::isnan(mean)) return SweepSummary{mean, mean, mean, mean};
    return SweepSummary{mean, deviation, std::ranges::min(values), std::ranges::max(values)};
}

json::value summaryJson(const std::optional<SweepSummary>& summary) {
    if (!summary) return nullptr;
    return {{"mean", jsonNumber(summary->mean)},
            {"std", jsonNumber(summary->deviation)},
            {"min", jsonNumber(summary->least)},
            {"max", jsonNumber(summary->most)}};
}

bool trustIsMeasured(const RunSpec& spec) {
    return std::holds_alternative<BackdoorAttack>(spec.attack) ||
           std::holds_alternative<DifferentialPrivacySpec>(spec.privacy);
}

/// Each run has one line in the table.
std::string onOneLine(std::string text) {
    std::replace(text.begin(), text.end(), '\n', ' ');
    return text;
}

std::string summaryCell(Metric metric, const std::optional<SweepSummary>& summary) {
    if (!summary) return "-";
    const MetricUnit unit = infoOf(metric).unit;
    const bool isBounded = unit == MetricUnit::Fraction || unit == MetricUnit::R2 || unit == MetricUnit::Loss;
    std::string mean = isBounded ? formatText("{:.4f}", summary->mean) : formatText("{:.6g}", summary->mean);
    if (std::isnan(summary->deviation)) return mean;
    return isBounded ? formatText("{} ± {:.4f}", mean, summary->deviation)
                     : formatText("{} ± {:.2g}", mean, summary->deviation);
}

/// A terminal has room for only some of the summarised metrics.
bool isShownInSummary(Metric metric) {
    using enum Metric;
    constexpr std::array kShown{Seconds,   TestAccuracy,        Auc,           TestR2,           TestRmse,
                                TrainLoss, WorstClientAccuracy, StepsToTarget, BackdoorAccuracy, TestLoss};
    return std::ranges::contains(kShown, metric);
}

}  // namespace

/// Scripts rely on the names and the order of these columns.
SweepTable::SweepTable(std::vector<std::string> keys, std::span<const RunSpec> specs)
    : keys_(std::move(keys)),
      columns_{{Metric::Steps, "{:.0f}"},
               {Metric::Seconds, "{:.6g}"},
               {Metric::Traffic, "{:.0f}"},
               {Metric::TestAccuracy, "{:.4f}"},
               {Metric::TrainLoss, "{:.4f}"}} {
    using enum Metric;
    const bool measuresTrust = std::ranges::any_of(specs, trustIsMeasured);
    const auto add = [this](std::initializer_list<Column> more) { columns_.insert(columns_.end(), more); };
    if (std::ranges::any_of(specs, serves)) {
        add({{RequestsPerSecond},
             {MeanLatency},
             {LatencyP95},
             {QueueDelay},
             {Utilisation},
             {BatchSize},
             {MachineSeconds}});
    } else if (measuresTrust ||
               std::ranges::any_of(specs, [](const RunSpec& spec) { return traitsOf(spec).hasClients(); })) {
        add({{BestAccuracy},
             {ClientDownload, "{:.4g}", "device_mb_down", 1e6},
             {ClientUpload, "{:.4g}", "device_mb_up", 1e6},
             {ClientEnergy, "{:.4g}", "device_joules"}});
        if (measuresTrust) add({{BackdoorAccuracy}, {Epsilon}});
    }
    for (const Metric metric : metricsIn(kInSweepTable)) add({{metric}});
    alwaysSummarised_ = {Seconds, TestAccuracy, TrainLoss, TestLoss};
    const auto regressions =
        std::ranges::count_if(specs, [](const RunSpec& spec) { return mainScoreOf(spec) == TestR2; });
    if (regressions == 0) return;
    alwaysSummarised_.insert(alwaysSummarised_.end(), {TestR2, TestRmse});
    if (regressions < std::ssize(specs)) {
        columns_.insert(columns_.end() - std::ssize(metricsIn(kInSweepTable)),
                        {{TestR2, "{:.4f}"}, {TestRmse}});
        return;
    }
    std::erase(alwaysSummarised_, TestAccuracy);
    for (Column& column : columns_)
        if (const Metric other = counterpartOf(column.metric, TestR2); other != column.metric)
            column = {other, "{:.6g}"};
}

std::optional<double> SweepTable::Column::valueIn(const SweepRow& row) const {
    if (const auto value = row.metrics[metric]) return *value / unit;
    const bool isDeviceCost = metric >= Metric::ClientDownload && metric <= Metric::ClientEnergy;
    return isDeviceCost ? std::optional(0.0) : std::nullopt;
}

Line SweepTable::heading() const {
    Line cells = keys_;
    for (const Column& column : columns_) cells.emplace_back(column.key);
    return cells + Line{"status"};
}

Line SweepTable::keysButSeed() const {
    Line keys = keys_;
    std::erase(keys, kSeed);
    return keys;
}

bool SweepTable::hasSeeds() const {
    return std::ranges::contains(keys_, kSeed);
}

std::vector<Metric> SweepTable::summarised() const {
    std::vector<Metric> metrics = alwaysSummarised_;
    for (std::size_t i = 0; i < kMetrics; ++i) {
        const auto metric = static_cast<Metric>(i);
        const auto hasIt = [metric](const SweepRow& row) { return row.metrics[metric].has_value(); };
        const MetricInfo& info = infoOf(metric);
        const bool isResult =
            isScore(metric) || (info.better != MetricInfo::Better::Neither && info.lists != 0) ||
            metric == Metric::StepsToTarget || metric == Metric::SecondsToTarget || metric == Metric::Steps;
        if (isResult && !std::ranges::contains(metrics, metric) && std::ranges::any_of(rows_, hasIt))
            metrics.push_back(metric);
    }
    return metrics;
}

std::vector<SweepGroup> SweepTable::groups() const {
    const auto seed = std::ranges::find(keys_, kSeed);
    std::vector<SweepGroup> groups;
    std::map<Line, std::size_t> places;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
        Line values = rows_[row].values;
        if (seed != keys_.end()) values.erase(values.begin() + (seed - keys_.begin()));
        const auto [place, isNew] = places.try_emplace(values, groups.size());
        if (isNew) groups.push_back({.values = std::move(values)});
        groups[place->second].rows.push_back(row);
        if (rows_[row].status == RunState::Finished) groups[place->second].finished.push_back(row);
    }
    const std::vector<Metric> metrics = summarised();
    for (SweepGroup& group : groups)
        for (const Metric metric : metrics) group.summaries[metric] = summaryOf(rows_, group, metric);
    return groups;
}

std::string SweepTable::text() const {
    std::vector<Line> lines{heading()};
    for (const SweepRow& row : rows_) {
        Line& line = lines.emplace_back(row.values);
        for (const Column& column : columns_) line.push_back(rounded(column.pattern, column.valueIn(row)));
        line.push_back(std::string(nameOf(row.status)) +
                       (row.error.empty() ? "" : ": " + onOneLine(row.error)));
    }
    const std::string text = inColumns(lines, keys_.size());
    return hasSeeds() && !rows_.empty() ? text + '\n' + summaryText() : text;
}

std::string SweepTable::summaryText() const {
    const std::vector<SweepGroup> all = groups();
    std::vector<Line> lines{keysButSeed() + Line{"runs"}};
    for (const SweepGroup& group : all) {
        std::string runs = std::to_string(group.finished.size());
        if (group.finished.size() < group.rows.size()) runs += " of " + std::to_string(group.rows.size());
        lines.push_back(group.values + Line{runs});
    }
    for (const Metric metric : summarised()) {
        if (!isShownInSummary(metric)) continue;
        lines.front().emplace_back(infoOf(metric).column);
        for (std::size_t i = 0; i < all.size(); ++i)
            lines[i + 1].push_back(summaryCell(metric, all[i].summaries.at(metric)));
    }
    return (hasSeeds() ? "Mean ± standard deviation over the seeds of the finished runs\n" : "") +
           inColumns(lines, lines.front().size());
}

json::array SweepTable::json() const {
    json::array table;
    for (const SweepRow& row : rows_) {
        json::object line;
        for (std::size_t i = 0; i < keys_.size(); ++i) line[keys_[i]] = valueOf(row.values[i]);
        for (const Column& column : columns_)
            line[column.key] = column.unit == 1 ? metricJson(column.metric, column.valueIn(row))
                                                : jsonNumber(column.valueIn(row));
        line["status"] = std::string(nameOf(row.status));
        if (!row.error.empty()) line["error"] = row.error;
        table.push_back(std::move(line));
    }
    return table;
}

json::array SweepTable::groupsJson() const {
    json::array all;
    if (!hasSeeds()) return all;
    const Line keys = keysButSeed();
    const std::vector<Metric> metrics = summarised();
    for (const SweepGroup& group : groups()) {
        json::object line;
        for (std::size_t i = 0; i < keys.size(); ++i) line[keys[i]] = valueOf(group.values[i]);
        line["runs"] = group.finished.size();
        line["unfinished"] = group.rows.size() - group.finished.size();
        for (const Metric metric : metrics)
            line[infoOf(metric).column] = summaryJson(group.summaries.at(metric));
        all.push_back(std::move(line));
    }
    return all;
}

namespace {

/// Moves the columns of kInSweepTable behind the status and the error, which scripts may find by position.
Line inCsvOrder(Line cells) {
    const auto status = cells.end() - 2;
    std::rotate(status - std::ssize(metricsIn(kInSweepTable)), status, cells.end());
    return cells;
}

}  // namespace

std::string SweepTable::csvHeader() const {
    return csv(inCsvOrder(heading() + Line{"error"}));
}

std::string SweepTable::csvLine(const SweepRow& row) const {
    Line line = row.values;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        const auto value = columns_[i].valueIn(row);
        const bool isInEverySweep =
            i < kCommonColumns || (infoOf(columns_[i].metric).lists & kInSweepTable) != 0;
        const std::string missing = isInEverySweep ? "" : "-";
        line.push_back(value ? shortest(*value) : missing);
    }
    return csv(inCsvOrder(line + Line{std::string(nameOf(row.status)), row.error}));
}

}  // namespace rondo
