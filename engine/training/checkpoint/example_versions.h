#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// The settings that the example in this file has had, oldest first, from versions.jsonl beside it. The last
/// are its present ones. Empty for any other settings file.
std::vector<boost::json::value> versionsOfExample(const std::string& file);

struct EarlierExample {
    RunSpec spec;
    std::string note;  ///< tells the user how it differs from the present version
};

/// The earlier version of an example that wrote a checkpoint with the settings `saved`, after the user's
/// `assignments` (as for --set). Empty if the present version is as close to them, or if none can resume.
std::optional<EarlierExample> earlierExampleFor(const RunSpec& saved, const std::string& file,
                                                const std::vector<std::string>& assignments);
/// The same for the built-in example whose settings have this `name`, and which the user has `edited`.
std::optional<EarlierExample> earlierEditedExampleFor(const RunSpec& saved, const std::string& name,
                                                      const RunSpec& edited);

}  // namespace rondo
