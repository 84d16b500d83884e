#include "app/command_line/study_request.h"

#include <algorithm>
#include <filesystem>

#include "app/command_line/program.h"
#include "engine/base/typed_input.h"
#include "engine/base/version.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/released_names.h"
#include "engine/studies/run_again.h"

namespace rondo::cli {

namespace {

bool assignsSetting(const std::string& assignment, const std::string& setting) {
    const std::string path = releasedPath(assignment.substr(0, assignment.find('='))) + '.';
    return sameName((releasedPath(setting) + '.').substr(0, path.size()), path);
}

std::string workingFolder() {
    std::error_code unknown;
    return std::filesystem::current_path(unknown).string();
}

/// A study may be continued from another folder, so its paths are absolute.
boost::json::value settingsForPlan(boost::json::value settings) {
    if (!settings.is_object()) valueOrThrow(runSpecFrom(settings));
    settings.get_object().stable_erase("demo");
    settings.get_object().stable_erase(kVersionKey);
    return withPathsFrom(std::move(settings), workingFolder());
}

void assignInPlan(StudyPlan& plan, const std::vector<std::string>& assignments) {
    // A change of a swept setting would leave the old values in the table.
    for (const std::string& assignment : assignments)
        for (const Sweep::Axis& axis : plan.axes)
            if (assignsSetting(assignment, axis.key))
                throw BadInput(Problem{"--set " + assignment,
                                       "the stored sweep varies " + axis.key + ", so it cannot be set"});
    const auto assign = [&](boost::json::value& settings) {
        settings = settingsForPlan(valueOrThrow(withAssignments(settings, assignments)));
    };
    if (plan.listed.empty()) assign(plan.settings);
    for (StudyPlan::ListedRun& run : plan.listed) assign(run.settings);
}

void extendPlan(StudyPlan& plan, const RunOptions& options) {
    if (!plan.listed.empty())
        throw BadInput(
            Problem{options.settings.file,
                    "this report has no plan, so it can only be repeated as a whole; omit --sweep"});
    if (!plan.shard.isWhole())
        throw BadInput(Problem{
            options.settings.file,
            "this is shard " + plan.shard.text() + " of a study; join its shards before you extend it"});
    const Sweep more = valueOrThrow(Sweep::parse(options.sweep));
    plan.axes = valueOrThrow(valueOrThrow(Sweep::of(plan.axes)).extendedBy(more)).axes();
}

void followStoredStudy(StudyRequest& request, const RunOptions& options) {
    const Study& stored = *request.stored;
    StudyPlan& plan = request.plan = stored.plan;
    const bool isChanged = !options.settings.assignments.empty() || (options.fair && !plan.isFair);
    if (!options.settings.assignments.empty()) assignInPlan(plan, options.settings.assignments);
    if (!options.sweep.empty()) extendPlan(plan, options);
    plan.isFair |= options.fair;
    plan.seeds = std::max(plan.seeds, options.seeds);
    const bool isExtended = !options.sweep.empty() || plan.seeds != stored.plan.seeds;
    if (!isChanged && (isExtended || stored.missing > 0 || !options.parts.empty())) {
        request.use = StudyRequest::Use::Continues;
        if (request.file.empty() && options.parts.empty() && options.shard.empty())
            request.file = options.settings.file;
        return;
    }
    requireRepeatable(stored, options.settings.file);
    if (!isChanged) request.use = StudyRequest::Use::Repeats;
}

void takeShard(StudyPlan& plan, const std::string& typed) {
    const std::optional<StudyShard> shard = StudyShard::parse(typed);
    if (!shard) throw BadInput(Problem{"--shard", typed + ", expected K/N with K from 1 to N, such as 2/8"});
    if (plan.isFair)
        throw BadInput(Problem{"--shard",
                               "with --fair, the results decide which runs follow, so the runs cannot be "
                               "divided; omit one of these options"});
    if (!plan.shard.isWhole() && plan.shard != *shard)
        throw BadInput(Problem{
            "--shard", "the stored study is shard " + plan.shard.text() + " already; omit this option"});
    plan.shard = *shard;
}

}  // namespace

StudyRequest StudyRequest::of(const RunOptions& options) {
    StudyRequest request{.stored = {std::shared_ptr<void>(), runsToRepeat(options.settings)},
                         .file = options.output.report};
    if (!options.parts.empty()) {
        std::vector<std::string> files{options.settings.file};
        files.append_range(options.parts);
        request.stored = std::make_shared<const Study>(joinedParts(files));
    }
    if (request.stored && request.stored->isSweep()) {
        followStoredStudy(request, options);
    } else {
        const Sweep sweep = valueOrThrow(Sweep::parse(options.sweep));
        request.plan = {.settings = settingsForPlan(loadUnchecked(options.settings)),
                        .folder = workingFolder(),
                        .axes = sweep.axes(),
                        .isFair = options.fair,
                        .seeds = options.seeds};
    }
    if (request.plan.seeds && !request.plan.isFair)
        throw BadInput(Problem{
            "--seeds", "this option needs --answer or --fair; to repeat the runs, use --sweep seed=1..3"});
    if (!options.shard.empty()) takeShard(request.plan, options.shard);
    return request;
}

bool isSweep(const RunOptions& options) {
    if (!options.sweep.empty() || !options.parts.empty()) return true;
    const Study* stored = runsToRepeat(options.settings);
    return stored && stored->isSweep();
}

bool isSetAnew(const SettingsOptions& options, const std::string& setting) {
    return std::ranges::any_of(options.assignments,
                               [&](const std::string& one) { return assignsSetting(one, setting); });
}

void requireStoredInputs(const Study& stored, std::span<const InputPrint> present,
                         const SettingsOptions& options) {
    std::vector<InputPrint> expected = stored.inputs;
    std::erase_if(expected, [&](const InputPrint& input) { return isSetAnew(options, input.setting); });
    if (const InputPrint* changed = changedInput(expected, present))
        throw BadInput(Problem{changed->path, "its contents have changed since " + options.file +
                                                  " was made. Restore them, or add --set " +
                                                  changed->setting + '=' + changed->path +
                                                  " to start anew with the present ones"});
}

}  // namespace rondo::cli
