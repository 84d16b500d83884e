#pragma once

#include <deque>
#include <span>
#include <string>
#include <unordered_map>

#include "engine/studies/study.h"

namespace rondo {

/// The runs that a study has so far. Each is turned into text once, so writing the report only joins them.
class StudyRuns {
  public:
    struct Entry {
        RunPurpose purpose = RunPurpose::Result;
        Report report;
        MetricValues metrics;
        std::string text;
    };
    /// Entries never move.
    const Entry& add(RunPurpose purpose, Report report, const boost::json::value& json);
    /// Adds those of its runs that are settled, unless it has them already.
    void addFrom(const Study& study);
    /// Null if this run has not been made.
    const Entry* find(const RunOrder& order) const;
    const std::deque<Entry>& all() const { return entries_; }

  private:
    std::deque<Entry> entries_;
    std::unordered_multimap<std::string, const Entry*> bySettings_;
};

/// A run that a study needs.
struct StudyRow {
    std::vector<std::string> values;  ///< of the table's keys
    RunOrder order;
    const StudyRuns::Entry* entry = nullptr;  ///< once it has been made
};

/// Of a row that has been made.
SweepRow sweepRowOf(const StudyRow& row);
/// `table`, which has no rows yet, with one for each of `rows` that has been made.
SweepTable filledTable(SweepTable table, std::span<const StudyRow> rows);

/// The report of a study. `head` has all but its runs, and `table` is that of `rows`. A fair race also keeps
/// its runs that are in no row.
std::string studyReportText(const Study& head, const SweepTable& table, std::span<const StudyRow> rows,
                            const StudyRuns& runs);

}  // namespace rondo
