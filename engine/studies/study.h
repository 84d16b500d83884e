#pragma once

#include <boost/json/object.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/studies/input_prints.h"
#include "engine/studies/run_order.h"
#include "engine/studies/study_plan.h"
#include "engine/studies/sweep_table.h"

namespace rondo {

/// The runs of a sweep as its report has them. The report of one run is a study without keys.
struct Study {
    struct Run {
        std::vector<std::string> values;  ///< of the keys, as for --set
        Report report;
        boost::json::value settings = {};  ///< as stored, with the defaults of their time; not validated
        boost::json::value stored = {};    ///< the whole report
        RunPurpose purpose = RunPurpose::Result;
    };
    std::vector<std::string> keys = {};
    std::vector<Run> runs = {};
    std::string answer = {};  ///< of a fair sweep
    StudyPlan plan = {};
    std::vector<InputPrint> inputs = {};
    std::vector<Run> otherRuns = {};  ///< that a fair race has needed, but that are not in its table
    std::size_t missing = 0;          ///< runs; for a fair race, an estimate
    std::string replaces = {};        ///< the name under which the study that was in its file is kept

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
    /// At the steps at which each of these runs has a finite value.
    std::vector<BandPoint> bandOf(std::span<const std::size_t> chosen, Metric metric) const;
};

inline constexpr std::string_view kStudyFormatKey = "study_format";
inline constexpr std::int64_t kStudyFormat = 1;

/// True if the run need not be made again: it has finished, or it has failed after it had begun.
bool isSettled(const Report& report);

/// True for a regular file that begins like the report of a sweep or of a run.
bool looksLikeReport(const std::string& file);
/// Empty unless it looksLikeReport(). Throws BadInput if it is damaged.
std::optional<Study> readStudy(const std::string& file);

/// True if they are shards of a study, or other parts of it.
bool areParts(std::span<const Study> studies);
/// The study of which these are parts, with its runs in the order of the plan. Throws BadInput if their plans
/// or inputs differ.
Study joinedParts(std::span<const std::string> files, std::vector<Study> parts);
/// Reads them first.
Study joinedParts(std::span<const std::string> files);

/// Several studies as one, whose first key is the file. A run has "-" for a key that its study lacks.
Study joinedStudies(std::span<const std::string> files, std::span<const Study> studies);

}  // namespace rondo
