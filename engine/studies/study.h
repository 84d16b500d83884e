#pragma once

#include <boost/json/object.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/studies/sweep_table.h"

namespace rondo {

/// The runs of a sweep as its report has them. The report of one run is a study without keys.
struct Study {
    struct Run {
        std::vector<std::string> values;  ///< of the keys, as for --set
        Report report;
        boost::json::value settings = {};  ///< as stored, with the defaults of their time; not validated
    };
    std::vector<std::string> keys = {};
    std::vector<Run> runs = {};
    std::string answer = {};  ///< of a fair sweep

    bool isSweep() const { return !keys.empty(); }
    /// It has a row for each run, in order.
    SweepTable table() const;
    /// True if every run is federated, so that its steps are rounds.
    bool countsRounds() const;

    /// A metric at one evaluation, over the seeds.
    struct BandPoint {
        std::int64_t step = 0;
        double mean = 0, deviation = 0;  ///< a single run has no deviation, so it is NaN
    };
    /// At the steps at which every finished run of the group has a finite value.
    std::vector<BandPoint> bandOf(const SweepGroup& group, Metric metric) const;
};

/// True for a regular file that begins like the report of a sweep or of a run.
bool looksLikeReport(const std::string& file);
/// Empty unless it looksLikeReport(). Throws BadInput if it is damaged.
std::optional<Study> readStudy(const std::string& file);

/// The report of a sweep, from its table and the reports of its rows.
boost::json::object sweepReportOf(const SweepTable& table, boost::json::array reports);

/// Several studies as one, whose first key is the file. A run has "-" for a key that its study lacks.
Study joinedStudies(std::span<const std::string> files, std::span<const Study> studies);

}  // namespace rondo
