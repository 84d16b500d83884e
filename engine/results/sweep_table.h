#pragma once

#include <boost/json/array.hpp>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/results/metrics.h"

namespace rondo {

/// The result of one run of a sweep.
struct SweepRow {
    std::vector<std::string> values;  ///< of the sweep's keys, as they were written
    RunState status = RunState::Failed;
    std::string error;
    MetricValues metrics = {};
};

/// Over runs that differ only in their seed. If one of them is NaN, all three are.
struct SweepSummary {
    double mean = 0, least = 0, most = 0;
};
struct SweepGroup {
    std::vector<std::string> values;  ///< of all keys except seed
    std::size_t runs = 0;             ///< number of finished runs, which are the only ones counted
    std::map<Metric, std::optional<SweepSummary>> summaries =
        {};  ///< of time, test accuracy and training loss
};

/// The results of a sweep: one row for each run, in order.
class SweepTable {
  public:
    /// The columns depend on the kinds of run among `specs`.
    explicit SweepTable(std::vector<std::string> keys, std::span<const RunSpec> specs = {});
    void add(SweepRow row) { rows_.push_back(std::move(row)); }

    const std::vector<SweepRow>& rows() const { return rows_; }
    /// One for each combination of the other keys, in order; empty unless the seed varies.
    std::vector<SweepGroup> groups() const;

    /// For a terminal: aligned columns, followed by the groups.
    std::string text() const;
    boost::json::array json() const;
    boost::json::array groupsJson() const;

    // RFC 4180, line by line, so that a file can be written while the sweep runs. Numbers are as short as
    // possible without loss.
    std::string csvHeader() const;
    std::string csvLine(const SweepRow& row) const;

  private:
    struct Column {
        Metric metric;
        const char* pattern = "%.4g";  ///< for a terminal
        const char* key = infoOf(metric).column;
        double unit = 1;  ///< of the column, in the metric's unit

        std::optional<double> valueIn(const SweepRow& row) const;
    };
    std::vector<std::string> keysButSeed() const;
    std::vector<std::string> heading() const;

    std::vector<std::string> keys_;
    std::vector<Column> columns_;
    std::vector<std::pair<Metric, const char*>> summarised_;  ///< over the seeds, with their patterns
    std::vector<SweepRow> rows_;
};

}  // namespace rondo
