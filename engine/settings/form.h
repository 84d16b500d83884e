#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// One row of the form that is made from the settings. It has all that a window needs to show and edit any
/// setting.
struct FormRow {
    enum class Editor {
        Heading,
        Text,
        Folder,
        File,
        Integer,
        Real,
        Boolean,
        OptionalInteger,
        OptionalReal,
        Integers,
        Reals,
        Texts,
        Pairs,
        Choice,
        Kind,
        List,
        Item  ///< heads the settings of one item of a list, "Fault 2"; its path is the item's
    };
    Editor editor = Editor::Text;
    std::string
        path;  ///< as in withValue and in problems: "algorithm.collective"; of a Kind row "algorithm.kind"
    std::string label, help, unit;
    boost::json::value value;          ///< null where an optional is not set; the item count of a List
    std::vector<std::string> choices;  ///< of Choice and Kind
    std::string allowed;               ///< limits in words, "1 to 4096"
    double low = 0, high = 0;          ///< numeric limits (±infinity where there is none)
    int depth = 0;                     ///< 0 for top-level rows
    bool applies = true;               ///< false if the setting, or a group around it, has no effect
};

/// The rows of `spec` in order. Settings of other kinds are left out, and so are settings without effect,
/// unless they have a value. A List row is followed by its items, each with an Item row, and an index in the
/// path ("cluster.overrides.0.speed").
std::vector<FormRow> formRows(const RunSpec& spec);

/// The same, including the settings without effect.
std::vector<FormRow> allFormRows(const RunSpec& spec);

/// A new item for the list at `path`, with values that these settings can run with.
boost::json::value freshItem(const RunSpec& spec, std::string_view path);

/// Paths of settings that have a value but no effect, such as the links drawn by hand when the graph is a
/// ring, or the other end of a link for a fault of a worker. Validation refuses them.
std::vector<std::string> idlePaths(const RunSpec& spec);

}  // namespace rondo
