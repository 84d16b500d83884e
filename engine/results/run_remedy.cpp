#include "engine/results/run_remedy.h"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "engine/base/plain_number.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/setting_differences.h"

namespace rondo {

namespace {

/// True for a list or an optional number that `to` still has, but leaves empty.
bool isLeftOver(const FormRow& row, const RunSpec& to) {
    if (row.value.is_null() || row.value == boost::json::array()) return false;
    return std::ranges::any_of(allFormRows(to), [&](const FormRow& other) {
        return other.path == row.path && other.editor != FormRow::Editor::Heading &&
               (other.value.is_null() || other.value == boost::json::array());
    });
}

}  // namespace

std::string RunRemedy::text() const {
    std::string text = gain.empty() ? title : title + ": " + gain;
    if (price == Price::ChangesTraining) text += " (changes what is learnt)";
    if (price == Price::NeedsHardware) text += " (needs other hardware)";
    return text;
}

std::vector<std::string> assignmentsBetween(const RunSpec& from, const RunSpec& to) {
    std::vector<std::string> assignments;
    for (const auto& [row, before, after] : settingDifferences(from, to)) {
        // A value that stayed behind without effect would be refused.
        if (!after && isLeftOver(row, to))
            assignments.push_back(row.path + (row.value.is_array() ? "=[]" : "=null"));
        if (!after) continue;
        const bool bare = after->is_string() && !after->get_string().empty();
        assignments.push_back(row.path + '=' +
                              (bare                 ? std::string(after->get_string())
                               : after->is_double() ? plainNumber(after->get_double())
                                                    : boost::json::serialize(*after)));
    }
    return assignments;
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
