#include "engine/results/run_remedy.h"

#include "engine/settings/run_spec_json.h"

namespace rondo {

std::string RunRemedy::text() const {
    std::string text = gain.empty() ? title : title + ": " + gain;
    if (price == Price::ChangesTraining) text += " (changes what is learnt)";
    if (price == Price::NeedsHardware) text += " (needs other hardware)";
    return text;
}

std::optional<RunSpec> withRemedy(const RunSpec& spec, const RunRemedy& remedy) {
    Result<boost::json::value> json = toStandardJson(spec);
    for (const std::string& assignment : remedy.set)
        if (json) json = withAssignment(*json, assignment);
    if (!json) return std::nullopt;
    const Result<RunSpec> changed = runSpecFrom(*json);
    return changed && *changed != spec ? std::optional(*changed) : std::nullopt;
}

}  // namespace rondo
