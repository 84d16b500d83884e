#include "app/command_line/swept_runs.h"

#include <algorithm>

#include "app/command_line/program.h"
#include "engine/base/typed_input.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/released_names.h"
#include "engine/studies/study.h"
#include "engine/studies/sweep.h"

namespace rondo::cli {

namespace {

/// A change of a swept setting would leave the old values in the table.
void refuseChangesOfKeys(const std::vector<std::string>& keys, const std::vector<std::string>& assignments) {
    for (const std::string& assignment : assignments) {
        const std::string path = releasedPath(assignment.substr(0, assignment.find('='))) + '.';
        for (const std::string& key : keys)
            if (sameName((releasedPath(key) + '.').substr(0, path.size()), path))
                throw BadInput(Problem{"--set " + assignment,
                                       "the stored sweep varies " + key + ", so it cannot be set"});
    }
}

SweptRuns repeatedSweep(const Study& stored, const SettingsOptions& options) {
    refuseChangesOfKeys(stored.keys, options.assignments);
    SweptRuns runs{stored.keys};
    for (const Study::Run& run : stored.runs) {
        runs.values.push_back(run.values);
        Result<RunSpec> spec = runSpecFrom(valueOrThrow(withAssignments(run.settings, options.assignments)));
        if (!spec)
            throw BadInput(Problem{options.file + ", " + runs.nameOf(runs.specs.size()), spec.error()});
        runs.specs.push_back(*std::move(spec));
    }
    return runs;
}

}  // namespace

SweptRuns SweptRuns::of(const RunOptions& options) {
    if (options.sweep.empty()) return repeatedSweep(*runsToRepeat(options.settings), options.settings);
    const Sweep sweep = valueOrThrow(Sweep::parse(options.sweep));
    SweptRuns runs{.keys = sweep.keys(),
                   .specs = valueOrThrow(sweep.specsFrom(loadUnchecked(options.settings)))};
    for (std::size_t run = 0; run < sweep.runs(); ++run) runs.values.push_back(sweep.valuesOf(run));
    return runs;
}

std::string SweptRuns::nameOf(std::size_t run) const {
    return nameOfSweptRun(keys, values[run]);
}

bool isSweep(const RunOptions& options) {
    if (!options.sweep.empty()) return true;
    const Study* stored = runsToRepeat(options.settings);
    return stored && stored->isSweep();
}

}  // namespace rondo::cli
