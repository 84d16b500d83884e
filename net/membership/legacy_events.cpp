#include "net/membership/legacy_events.h"

#include "engine/base/version.h"
#include "engine/settings/capabilities.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::net {

void appendForLegacyViewer(const Event& event, std::vector<Event>& out) {
    if (event.index() > AnyEvent(ClientReturned{}).index()) return;
    out.push_back(event);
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
