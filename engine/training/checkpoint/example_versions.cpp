#include "engine/training/checkpoint/example_versions.h"

#include <filesystem>
#include <fstream>
#include <limits>

#include "engine/base/json/read_json.h"
#include "engine/base/resources.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

Result<RunSpec> specAfter(Result<boost::json::value> settings, const std::vector<std::string>& assignments) {
    for (const std::string& assignment : assignments)
        if (settings) settings = withAssignment(*settings, assignment);
    return settings ? runSpecFrom(*settings) : settings.problems();
}

/// The number of settings that differ from the checkpoint's; the largest number if `spec` cannot resume it.
std::size_t distanceFrom(const RunSpec& saved, const Result<RunSpec>& spec) {
    const Checkpoint checkpoint{.spec = saved};
    return spec && resumeProblems(checkpoint, *spec).empty() ? changedSettings(checkpoint, *spec).size()
                                                             : std::numeric_limits<std::size_t>::max();
}

std::string earlierVersionNote(const RunSpec& earlier, const Result<RunSpec>& present) {
    std::string changes;
    if (present)
        for (const SettingChange& change : changedSettings({.spec = earlier}, *present))
            changes += (changes.empty() ? ": " : "; ") + change.path + " is " + change.before +
                       " instead of " + change.now;
    return "The checkpoint matches an earlier version of this example, so the run continues with that "
           "version's settings" +
           changes + ".";
}

}  // namespace

std::vector<boost::json::value> versionsOfExample(const std::string& file) {
    const std::filesystem::path path(file);
    std::vector<boost::json::value> versions;
    std::ifstream lines(path.parent_path() / "versions.jsonl");
    for (std::string line; std::getline(lines, line);) {
        const boost::json::value entry = readJson(line).value;
        const auto* settings =
            entry.is_object() ? entry.get_object().if_contains(path.stem().string()) : nullptr;
        if (settings) versions.push_back(withPathsFrom(*settings, path.parent_path().string()));
    }
    return versions;
}

std::optional<EarlierExample> earlierExampleFor(const RunSpec& saved, const std::string& file,
                                                const std::vector<std::string>& assignments) {
    std::vector<boost::json::value> versions = versionsOfExample(file);
    if (versions.size() < 2) return std::nullopt;
    // A file that the user has edited means what it says.
    const auto written = loadRunSpec(file), listed = runSpecFrom(versions.back());
    if (written && listed && distanceFrom(*written, listed) > 0) return std::nullopt;

    const Result<RunSpec> present = specAfter(loadJson(file), assignments);
    std::optional<EarlierExample> closest;
    std::size_t distance = distanceFrom(saved, present);
    for (versions.pop_back(); !versions.empty(); versions.pop_back()) {
        const Result<RunSpec> earlier = specAfter(versions.back(), assignments);
        if (distanceFrom(saved, earlier) >= distance) continue;
        distance = distanceFrom(saved, earlier);
        closest = {*earlier, earlierVersionNote(*earlier, present)};
        closest->spec.name = present ? present->name : saved.name;
    }
    return closest;
}

std::optional<EarlierExample> earlierEditedExampleFor(const RunSpec& saved, const std::string& name,
                                                      const RunSpec& edited) {
    for (const std::string& preset : presetNames()) {
        const std::string file = presetNamed(preset);
        const auto example = loadRunSpec(file);
        if (!example || example->name != name) continue;
        std::vector<std::string> assignments;
        for (const SettingChange& change : changedSettings({.spec = *example}, edited))
            assignments.push_back(change.assignment);
        return earlierExampleFor(saved, file, assignments);
    }
    return std::nullopt;
}

}  // namespace rondo
