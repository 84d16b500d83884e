#include "engine/lessons/probe.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "engine/quantization/model_footprint.h"

namespace rondo {

namespace {

const boost::json::object* entryAt(const boost::json::object& output, Precision precision) {
    const boost::json::value* models = output.if_contains("models");
    if (!models || !models->is_array()) return nullptr;
    const boost::json::value* entry = models->get_array().if_contains(static_cast<std::size_t>(precision));
    return entry ? entry->if_object() : nullptr;
}

}  // namespace

bool probeNeedsWeights(std::string_view probe) {
    return probe == "int8";
}

std::vector<std::string> probeArguments(const std::string& probe, const std::string& settingsFile,
                                        const std::string& weightsFile) {
    if (probe == "int8") return {"quantize", weightsFile, "--json"};
    return {"reconstruct", settingsFile, "--json"};
}

Result<boost::json::value> probeResultOf(std::string_view probe, const boost::json::value& output) {
    const Problem incomplete{{}, "the probe \"" + std::string(probe) + "\" ended without a result"};
    const boost::json::object* printed = output.if_object();
    if (!printed) return incomplete;
    if (probe != "int8") {
        if (!printed->contains("guessed")) return incomplete;
        return boost::json::value(output);
    }
    const auto *float32 = entryAt(*printed, Precision::Float), *int8 = entryAt(*printed, Precision::Int8),
               *int4 = entryAt(*printed, Precision::Int4);
    if (!float32 || !int8 || !int4) return incomplete;
    boost::json::object result = *printed;
    result.erase("models");
    result.insert(int8->begin(), int8->end());
    result["float32"] = *float32;
    result["int4"] = *int4;
    return boost::json::value(std::move(result));
}

}  // namespace rondo
