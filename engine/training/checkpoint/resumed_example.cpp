#include "engine/training/checkpoint/resumed_example.h"

#include <algorithm>
#include <filesystem>

#include "engine/base/resources.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

Result<boost::json::value> settingsAfter(Result<boost::json::value> settings,
                                         const std::vector<std::string>& assignments) {
    for (const std::string& assignment : assignments)
        if (settings) settings = withAssignment(*settings, assignment);
    return settings;
}

/// Does not validate, because an example may have no data until the user names a folder.
RunSpec uncheckedSpec(const Result<boost::json::value>& settings) {
    RunSpec spec;
    Problems ignored;
    if (settings && settings->is_object()) readInto(spec, settings->get_object(), ignored);
    return spec;
}

/// Empty if no built-in example has this name in its settings.
std::string fileOfExample(const std::string& name) {
    for (const std::string& preset : presetNames())
        if (std::string file = presetNamed(preset); uncheckedSpec(loadJson(file)).name == name) return file;
    return {};
}

/// An example may have been renamed since another version ran it.
bool isOfExample(const Checkpoint& checkpoint, const RunSpec& example) {
    const RunSpec& saved = checkpoint.spec;
    return saved.name == example.name ||
           (!checkpoint.isOfThisVersion && saved.algorithm.index() == example.algorithm.index() &&
            saved.data.index() == example.data.index() && fileOfExample(saved.name).empty());
}

}  // namespace

std::optional<ResumedExample> resumedExample(const Checkpoint& checkpoint, const std::string& file,
                                             const std::vector<std::string>& assignments) {
    const std::filesystem::path path(file);
    std::error_code unknown;
    if (!std::filesystem::equivalent(path, presetNamed(path.stem().string()), unknown)) return std::nullopt;
    const RunSpec example = uncheckedSpec(loadJson(file));
    if (!isOfExample(checkpoint, example)) return std::nullopt;
    RunSpec own = checkpoint.spec;
    own.name = example.name;
    own.runOn = example.runOn;
    const auto setsStop = [](const std::string& assignment) { return assignment.starts_with("stop"); };
    if (hasFinished(checkpoint) || std::ranges::any_of(assignments, setsStop)) own.stop = example.stop;
    const auto settings = settingsAfter(toStandardJson(own), assignments);
    const auto spec = settings ? runSpecFrom(*settings) : settings.problems();
    if (!spec) return std::nullopt;
    std::string changes;
    for (const SettingChange& change :
         changedSettings({.spec = *spec}, uncheckedSpec(settingsAfter(loadJson(file), assignments))))
        changes += (changes.empty() ? "" : "; ") + change.path + " is " + change.before + " instead of " +
                   change.now;
    if (changes.empty()) return std::nullopt;
    return ResumedExample{*spec,
                          "The example continues with the settings of its checkpoint: " + changes + "."};
}

std::optional<ResumedExample> resumedEditedExample(const Checkpoint& checkpoint, const std::string& name,
                                                   const RunSpec& edited) {
    const std::string file = fileOfExample(name);
    if (file.empty()) return std::nullopt;
    std::vector<std::string> assignments;
    for (const SettingChange& change : changedSettings({.spec = uncheckedSpec(loadJson(file))}, edited))
        assignments.push_back(change.assignment);
    return resumedExample(checkpoint, file, assignments);
}

}  // namespace rondo
