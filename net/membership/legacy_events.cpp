#include "net/membership/legacy_events.h"

#include <boost/json/serialize.hpp>

#include "engine/base/json/read_json.h"
#include "engine/base/version.h"
#include "engine/settings/capabilities.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::net {

namespace {

/// Returns true if it has changed them.
bool makeReleased(boost::json::value& settings) {
    if (!settings.is_object()) return false;
    RunSpec spec;
    Problems problems;
    readInto(spec, settings.get_object(), problems);
    const bool isNewer =
        spec.cluster.link.autoSharing || spec.cluster.slowMotion != 1 || spec.workerThreads != 1;
    if (!problems.empty() || !isNewer) return false;
    spec.workerThreads = 1;
    spec.cluster.link.autoSharing = false;
    spec.cluster.slowMotion = 1;
    settings = toJson(spec);
    return true;
}

}  // namespace

std::optional<Event> withReleasedSettings(const Event& event) {
    if (const auto* started = std::get_if<RunStarted>(&event)) {
        boost::json::value settings = readJson(started->spec).value;
        if (!makeReleased(settings)) return std::nullopt;
        RunStarted changed = *started;
        changed.spec = boost::json::serialize(settings);
        return changed;
    }
    const auto* ended = std::get_if<RunEnded>(&event);
    if (!ended) return std::nullopt;
    boost::json::value report = readJson(ended->report).value;
    boost::json::value* settings = report.is_object() ? report.get_object().if_contains("spec") : nullptr;
    if (!settings || !makeReleased(*settings)) return std::nullopt;
    RunEnded changed = *ended;
    changed.report = boost::json::serialize(report);
    return changed;
}

void appendForLegacyViewer(const Event& event, std::vector<Event>& out) {
    if (event.index() > AnyEvent(ClientReturned{}).index()) return;
    out.push_back(event);
    if (auto* evaluated = std::get_if<Evaluated>(&out.back())) evaluated->regression.reset();
    if (auto* client = std::get_if<ClientReturned>(&out.back())) {
        using Outcome = ClientReturned::Outcome;
        if (client->outcome == Outcome::LeftOut) client->outcome = Outcome::Refused;
        if (client->outcome == Outcome::Masked) client->outcome = Outcome::Dropped;
    } else if (const auto* started = std::get_if<RunStarted>(&event)) {
        const auto spec = parseRunSpec(started->spec);
        const auto used = spec ? capabilitiesOf(*spec) : std::vector<const Capability*>();
        if (used.empty()) return;
        out.emplace_back(Notice{.stamp = started->stamp,
                                .kind = Notice::Kind::Warning,
                                .text = "This run uses " + std::string(used.front()->title) +
                                        ". This computer runs an older Rondo, so some of its settings and "
                                        "metrics may be missing here. Update to Rondo " +
                                        programVersion() + "."});
    }
}

}  // namespace rondo::net
