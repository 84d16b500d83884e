#include "engine/estimate/planner/model_parts.h"

#include <boost/json/serialize.hpp>

#include "engine/settings/described.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

boost::json::object partsJson(const DecoderParts& parts) {
    DecoderModel decoder{{}, parts};
    return writeDescribed([&](SpecVisitor& v) { decoder.describe(v); });
}

}  // namespace

std::vector<std::string> partAssignments(const LanguageModel& model) {
    boost::json::object usual = partsJson(model.isGpt() ? gptParts() : DecoderParts());
    std::vector<std::string> assignments;
    for (const auto& [key, value] : partsJson(model.parts))
        if (value != usual[key])
            assignments.push_back(std::string(key) + '=' +
                                  (value.is_string() ? std::string(value.get_string()) : serialize(value)));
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
