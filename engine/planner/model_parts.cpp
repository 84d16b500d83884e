#include "engine/planner/model_parts.h"

#include <boost/json/serialize.hpp>

#include "engine/settings/described.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

boost::json::object partsJson(const DecoderParts& parts) {
    DecoderModel decoder{{}, parts};
    return writeDescribed([&](SpecVisitor& v) { decoder.describe(v); });
}

void addAssignments(std::vector<std::string>& assignments, const std::string& prefix,
                    const boost::json::object& parts, const boost::json::object& usual) {
    for (const auto& [key, value] : parts) {
        const boost::json::value* before = usual.if_contains(key);
        if (before && *before == value) continue;
        const std::string path = prefix + std::string(key);
        if (value.is_object())
            addAssignments(assignments, path + '.', value.get_object(), {});
        else if (prefix.empty() || !(value == false || value == boost::json::array()))
            assignments.push_back(path + '=' +
                                  (value.is_string() ? std::string(value.get_string()) : serialize(value)));
    }
}

}  // namespace

std::vector<std::string> partAssignments(const LanguageModel& model) {
    std::vector<std::string> assignments;
    addAssignments(assignments, {}, partsJson(model.parts),
                   partsJson(model.isGpt() ? gptParts() : DecoderParts()));
    return assignments;
}

Result<LanguageModel> withParts(LanguageModel model, const std::vector<std::string>& assignments) {
    boost::json::value json = partsJson(model.parts);
    for (const std::string& assignment : assignments) {
        auto changed = withAssignment(json, assignment);
        if (!changed) return changed.problems();
        json = *std::move(changed);
    }
    DecoderModel decoder;
    Problems problems;
    readDescribed([&](SpecVisitor& v) { decoder.describe(v); }, json.as_object(), problems);
    if (!problems.empty()) return problems;
    if (decoder.sizes != LlamaModel()) return Problem{"", "sizes have their own options, such as --layers"};
    model.parts = decoder.parts;
    return model;
}

}  // namespace rondo
