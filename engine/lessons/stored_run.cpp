#include "engine/lessons/stored_run.h"

#include <boost/json/object.hpp>

#include "engine/base/json/read_json.h"
#include "engine/base/text_file.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

std::string reportFileOf(const std::string& folder, const std::string& run) {
    return folder + "/" + run + ".json";
}

std::string recordingFileOf(const std::string& folder, const std::string& run) {
    return folder + "/" + run + ".rondo";
}

std::optional<boost::json::value> storedReport(const std::string& folder, const std::string& run) {
    constexpr std::size_t kMaxReportBytes = 64'000'000;
    const auto bytes = readBytes(reportFileOf(folder, run), kMaxReportBytes, "a report");
    if (!bytes) return std::nullopt;
    JsonText report = readJson(*bytes);
    if (!report.value.is_object()) return std::nullopt;
    return std::move(report.value);
}

std::optional<RunSpec> settingsInReport(const boost::json::value& report) {
    if (!report.is_object()) return std::nullopt;
    auto spec = runSpecFrom(settingsOfReport(report.get_object()));
    return spec ? std::optional(*std::move(spec)) : std::nullopt;
}

bool isReportOf(const boost::json::value& report, const RunSpec& spec, const std::string& probe) {
    auto stored = settingsInReport(report);
    if (!stored || (!probe.empty() && !report.get_object().contains(probe))) return false;
    stored->name = spec.name;
    return toText(*stored) == toText(spec);
}

}  // namespace rondo
