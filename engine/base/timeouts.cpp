#include "engine/base/timeouts.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <ranges>
#include <string>

#include "engine/base/result.h"

namespace rondo {

namespace {

struct NamedTimeout {
    std::string_view name;
    Timeouts::Seconds Timeouts::* member;
};

constexpr auto kNamedTimeouts = std::to_array<NamedTimeout>({
    {"ssh_login", &Timeouts::sshLogin},
    {"gateway_login", &Timeouts::gatewayLogin},
    {"ssh_script", &Timeouts::sshScript},
    {"direct_join", &Timeouts::directJoin},
    {"address_change", &Timeouts::addressChange},
    {"address_return", &Timeouts::addressReturn},
    {"name_lookup", &Timeouts::nameLookup},
    {"handshake", &Timeouts::handshake},
    {"join", &Timeouts::join},
    {"silence", &Timeouts::silence},
    {"peer_dial", &Timeouts::peerDial},
    {"relay", &Timeouts::relay},
    {"no_progress", &Timeouts::noProgress},
    {"gloo_store", &Timeouts::glooStore},
    {"loss_news", &Timeouts::lossNews},
    {"silent_worker", &Timeouts::silentWorker},
    {"worker_return", &Timeouts::workerReturn},
    {"others_return", &Timeouts::othersReturn},
    {"state_return", &Timeouts::stateReturn},
    {"last_metrics", &Timeouts::lastMetrics},
    {"worker_models", &Timeouts::workerModels},
    {"fork_server_exit", &Timeouts::forkServerExit},
});
static_assert(kNamedTimeouts.size() * sizeof(Timeouts::Seconds) == sizeof(Timeouts), "each needs a name");

void applyTimeoutChange(std::string_view change, Timeouts& changed) {
    constexpr int kMaxSeconds = 86'400;
    const std::string_view name = change.substr(0, change.find('='));
    const auto* named = std::ranges::find(kNamedTimeouts, name, &NamedTimeout::name);
    if (named == kNamedTimeouts.end())
        throw BadInput(Problem{"RONDO_TIMEOUTS", "there is no timeout named \"" + std::string(name) + '"'});
    const std::string_view digits = change.substr(std::min(name.size() + 1, change.size()));
    int seconds = 0;
    const char* const end = std::from_chars(digits.begin(), digits.end(), seconds).ptr;
    if (end != digits.end() || seconds < 1 || seconds > kMaxSeconds)
        throw BadInput(Problem{"RONDO_TIMEOUTS",
                               std::string(name) + " needs a whole number of seconds from 1 to 86400"});
    changed.*named->member = Timeouts::Seconds(seconds);
}

}  // namespace

Timeouts parseTimeouts(std::string_view changes) {
    Timeouts changed;
    for (const auto change : std::views::split(changes, ','))
        applyTimeoutChange(std::string_view(change), changed);
    return changed;
}

Timeouts& timeouts() {
    static Timeouts current = [] {
        const char* changes = std::getenv("RONDO_TIMEOUTS");
        return parseTimeouts(changes ? changes : "");
    }();
    return current;
}

}  // namespace rondo
