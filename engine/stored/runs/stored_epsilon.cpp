#include "engine/stored/runs/stored_epsilon.h"

#include <cmath>
#include <utility>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/base/json/read_json.h"
#include "engine/base/version.h"
#include "engine/results/report.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

namespace {

/// Reads the settings without opening their data, which may be gone.
std::optional<RunSpec> recordedPrivateSettings(const RunStarted& started) {
    const JsonText json = readJson(started.spec);
    if (!json.value.is_object()) return std::nullopt;
    RunSpec spec;
    Problems problems;
    readStored(spec, json.value.get_object(), problems);
    if (!std::holds_alternative<DifferentialPrivacySpec>(spec.privacy)) return std::nullopt;
    return spec;
}

/// Up to Rondo 0.8, the wait for a shared link counted towards a client's deadline.
bool judgedDeadlineWithContention(const RunStarted& started, const RunSpec& spec) {
    const ServerLinkSpec& server = spec.cluster.serverLink;
    const bool wasUnlimited =
        spec.cluster.link.sharing == LinkSharing::Fifo && server.gbitPerS == kFormerServerGbitPerS;
    return clientsOf(spec) && clientsOf(spec)->deadline && !wasUnlimited &&
           !readJson(started.spec).value.as_object().contains(kVersionKey);
}

}  // namespace

DataSchema recordedSchema(const RunEnded& ended) {
    const auto report = readReport(ended.report);
    return report ? report->data : DataSchema();
}

std::string StoredEpsilonCheck::flawShownBy(const Event& event) {
    if (const auto* started = std::get_if<RunStarted>(&event)) {
        *this = {};
        spec_ = recordedPrivateSettings(*started);
        hadContention_ = spec_ && judgedDeadlineWithContention(*started, *spec_);
    }
    if (const auto* notice = std::get_if<Notice>(&event); notice && notice->text.starts_with(kNoGuarantee))
        spec_.reset();
    if (!spec_) return {};
    if (const auto* fault = std::get_if<FaultHappened>(&event)) faults_.push_back(*fault);
    if (const auto* trust = std::get_if<TrustMeasured>(&event);
        trust && std::isfinite(trust->epsilon) && !std::exchange(hasEpsilon_, true))
        return hadContention_ ? "the server's link let one client's data decide whether other updates missed "
                                "the deadline"
                              : whyEpsilonIsVoid(*spec_);
    const auto* ended = std::get_if<RunEnded>(&event);
    return ended && hasEpsilon_ ? whyEpsilonIsVoid(*spec_, recordedSchema(*ended), faults_) : "";
}

void StoredEpsilonCheck::annotate(std::vector<Event>& events) {
    for (auto event = events.begin(); event != events.end(); ++event) {
        const std::string flaw = flawShownBy(*event);
        if (flaw.empty()) continue;
        spec_.reset();
        warning_ = "The ε in this recording may not hold, because " + flaw + ".";
        event = events.insert(
            event, Notice{.stamp = stampOf(*event), .kind = Notice::Kind::Warning, .text = warning_});
    }
}

}  // namespace rondo
