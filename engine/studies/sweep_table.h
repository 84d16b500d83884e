#pragma once

#include <boost/json/array.hpp>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/base/format_text.h"
#include "engine/results/metrics.h"

namespace rondo {

/// The result of one run of a sweep.
struct SweepRow {
    std::vector<std::string> values;  ///< of the sweep's keys, as they were written
    RunState status = RunState::Failed;
    std::string error;
    MetricValues metrics = {};
};

/// Over runs that differ only in their seed. If one of them is NaN, all of these are.
struct SweepSummary {
    double mean = 0, deviation = 0, least = 0, most = 0;  ///< a single run has no deviation, so it is NaN
};
struct SweepGroup {
    std::vector<std::string> values;         ///< of all keys except seed
    std::vector<std::size_t> rows = {};      ///< all that belong to it
    std::vector<std::size_t> finished = {};  ///< those of them that are summarised
    std::map<Metric, std::optional<SweepSummary>> summaries = {};
};

/// The results of a sweep: one row for each run, in order.
class SweepTable {
  public:
    /// The columns depend on the kinds of run among `specs`.
    explicit SweepTable(std::vector<std::string> keys, std::span<const RunSpec> specs = {});
    void add(SweepRow row) { rows_.push_back(std::move(row)); }

    const std::vector<SweepRow>& rows() const { return rows_; }
    const std::vector<std::string>& keys() const { return keys_; }
    std::vector<std::string> keysButSeed() const;
    /// One for each combination of these keys, in order.
    std::vector<SweepGroup> groups() const;
    /// The metrics that the groups summarise: the time, the losses and every score that a run has.
    std::vector<Metric> summarised() const;

    /// For a terminal: aligned columns, followed by summaryText() if the seed varies.
    std::string text() const;
    std::string summaryText() const;
    boost::json::array json() const;
    /// Empty unless the seed varies.
    boost::json::array groupsJson() const;

    // RFC 4180, line by line, so that a file can be written while the sweep runs. Numbers are as short as
    // possible without loss.
    std::string csvHeader() const;
    std::string csvLine(const SweepRow& row) const;

  private:
    struct Column {
        Metric metric;
        FormatString<double> pattern = "{:.4g}";  ///< for a terminal
        const char* key = infoOf(metric).column;
        double unit = 1;  ///< of the column, in the metric's unit

        std::optional<double> valueIn(const SweepRow& row) const;
    };
    bool hasSeeds() const;
    std::vector<std::string> heading() const;

    std::vector<std::string> keys_;
    std::vector<Column> columns_;
    std::vector<Metric> alwaysSummarised_;  ///< even if no run has them
    std::vector<SweepRow> rows_;
};

}  // namespace rondo
