#include "engine/settings/outside_settings.h"

#include "engine/base/json/read_json.h"
#include "engine/settings/rules.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

/// A script or trace can be shown without the settings that a later version has added.
RunSpec readLeniently(std::string_view text) {
    const JsonText read = readJson(text);
    RunSpec spec;
    Problems ignored;
    if (const auto* settings = read.value.if_object(); settings && settings->contains("origin"))
        readInto(spec, *settings, ignored);
    return spec;
}

}  // namespace

Result<RunSpec> scriptSpecFrom(boost::json::value settings) {
    if (!settings.is_object())
        return Problem{"", shown(settings) + ", expected an object with workers and a cluster"};
    settings.get_object()["origin"] = "script";
    RunSpec spec;
    RuleCheck check;
    readInto(spec, settings.get_object(), check.problems);
    check.require(spec.workers <= kMaxScriptRanks, "workers", spec.workers, ", expected at most ",
                  kMaxScriptRanks, " for a script");
    if (check.problems.empty()) checkCluster(spec, check);
    if (!check.problems.empty()) return std::move(check.problems);
    return spec;
}

RunOrigin recordedOrigin(std::string_view text) {
    return readLeniently(text).origin;
}

Result<RunSpec> parseRecordedSpec(std::string_view text) {
    const RunSpec spec = readLeniently(text);
    return isOutside(spec) ? spec : parseStoredSpec(text);
}

}  // namespace rondo
