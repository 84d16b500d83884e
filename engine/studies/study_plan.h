#pragma once

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/studies/sweep.h"

namespace rondo {

/// Every `count`th run of a study, beginning with run `number`, which is counted from 1.
struct StudyShard {
    std::size_t number = 1, count = 1;

    /// "2/8". Empty for any other text.
    static std::optional<StudyShard> parse(std::string_view text);
    std::string text() const { return std::to_string(number) + '/' + std::to_string(count); }
    bool isWhole() const { return count == 1; }
    bool has(std::size_t run) const { return run % count + 1 == number; }
    bool operator==(const StudyShard&) const = default;
};

/// All runs of a plan, whatever its shard.
struct PlannedRuns {
    std::vector<std::string> keys = {};
    std::vector<std::vector<std::string>> values = {};  ///< of the keys, by run
    std::vector<RunSpec> specs = {};
};

/// Which runs a study is to have.
struct StudyPlan {
    boost::json::value settings = {};  ///< to which each run assigns its values
    std::string folder = {};           ///< where swept paths start
    std::vector<Sweep::Axis> axes = {};
    /// If there are any, they stand for `settings` and the combinations of the axes. A stored sweep that has
    /// no plan gets one with its runs here.
    struct ListedRun {
        std::vector<std::string> values;
        boost::json::value settings;
    };
    std::vector<ListedRun> listed = {};
    bool isFair = false;
    std::optional<int> seeds = {};  ///< of a fair race, if the user has fixed their number
    StudyShard shard = {};

    static StudyPlan listing(const std::vector<std::string>& keys, std::vector<ListedRun> runs);
    /// From the `plan` of a report. Empty if it is damaged.
    static std::optional<StudyPlan> in(const boost::json::object& report);
    boost::json::object json() const;

    std::vector<std::string> keys() const;
    /// By run, whatever the shard. It reads no file.
    std::vector<std::vector<std::string>> values() const;
    /// Throws BadInput if a run's settings are not valid.
    PlannedRuns runs() const;
    /// As far as they can be read, without looking at any file.
    RunSpec uncheckedSpecOf(const std::vector<std::string>& values) const;
    /// The shards may differ.
    bool hasSameRuns(const StudyPlan& other) const;
};

}  // namespace rondo
