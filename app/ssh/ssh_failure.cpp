#include "app/ssh/ssh_failure.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "engine/base/plain_words.h"

namespace rondo::cli {

namespace {

/// Otherwise, the line is taken to be the server's: its banner, or a message of PAM or of the user's shell.
bool isFromClient(std::string_view line) {
    static constexpr auto kBeginnings = std::to_array<std::string_view>(
        {"ssh",
         "kex_",
         "mux",
         "client_loop",
         "channel ",
         "packet_write",
         "banner exchange",
         "Connection ",
         "Shared connection",
         "Control",
         "Timeout",
         "Killed by signal",
         "Warning",
         "** ",
         "debug",
         "OpenSSH_",
         "Pseudo-terminal",
         "Load key",
         "no such identity",
         "sign_and_send",
         "Authenticated",
         "Permission denied",
         "/"});  // A path begins the complaints about a configuration, a library or a locale.
    return std::ranges::any_of(kBeginnings, [&](std::string_view words) { return line.starts_with(words); });
}

}  // namespace

struct SshDiagnosis::Known {
    const char* printed;
    SshEnded::Cause cause;
    const char* reason;
};

void SshDiagnosis::note(const std::string& line) {
    using enum SshEnded::Cause;
    constexpr const char* kSilent = "it does not answer; check that it is switched on";
    constexpr const char* kRefused =
        "it has refused the login; check the user name, and your key or password";
    constexpr const char* kNoAccess = "your account may not log in there; ask its administrator";
    constexpr const char* kOldPassword = "your password there has expired; log in with ssh to change it";
    constexpr const char* kNotForwarded =
        "the gateway cannot reach it; check its name, and that it is switched on";
    constexpr const char* kClosed = "it has closed the connection before the login";
    constexpr const char* kMisconfigured = "ssh cannot start; check the SSH command and its configuration";
    // If several lines match, the earliest entry decides.
    static constexpr Known kKnown[]{
        {"HOST IDENTIFICATION HAS CHANGED", Denied,
         "its host key has changed; if it was reinstalled, remove the old key with ssh-keygen -R"},
        {"Host key verification failed", Denied, "its host key is not trusted"},
        {"System is booting up", Unreachable, "it is still starting"},
        {"System is going down", Unreachable, "it is shutting down"},
        {"Your password has expired", Denied, kOldPassword},
        {"Password change required", Denied, kOldPassword},
        {"required to change your password", Denied, kOldPassword},
        {"Your account has expired", Denied, kNoAccess},
        {"ccount is locked", Denied, kNoAccess},
        {"ccount locked", Denied, kNoAccess},
        {"This account is currently not available", Denied, kNoAccess},
        // A banner may have the first two words alone.
        {"Access denied by", Denied, kNoAccess},
        {"Access denied: ", Denied, kNoAccess},
        {"Permission denied (", Denied, kRefused},
        {"Too many authentication failures", Denied, kRefused},
        {"Unable to negotiate", Denied, "its SSH server and your client have no method in common"},
        {"bad configuration options", Denied, kMisconfigured},
        {"Bad configuration option", Denied, kMisconfigured},
        {"Can't open user config file", Denied, kMisconfigured},
        {"Bad owner or permissions", Denied, kMisconfigured},
        {"usage: ssh", Denied, kMisconfigured},
        {": not found", Denied, kMisconfigured},
        {": command not found", Denied, kMisconfigured},
        // Where machines announce their own names, a name only exists while its machine is on.
        {"Could not resolve hostname", Unreachable,
         "its name is unknown; check the spelling, and that it is switched on"},
        {"forwarding request failed", Unreachable, kNotForwarded},
        {"stdio forwarding failed", Unreachable, kNotForwarded},
        {"Connection refused", Unreachable,
         "it accepts no SSH connections; check that its SSH server is running"},
        {"Network is unreachable", Unreachable,
         "its network is out of reach; check your connection, or use a gateway"},
        {"No route to host", Unreachable, kSilent},
        {"timed out", Unreachable, kSilent},
        {"kex_exchange_identification", Passing, kClosed},
        // All that OpenSSH 9.5 and later print when a busy server turns a connection away.
        {"Connection closed by", Passing, kClosed},
        {"Connection reset by", Passing, kClosed}};

    const auto has = [&](const char* words) { return line.find(words) != std::string::npos; };
    if (!loggedIn_ && has("remote port forwarding failed") && refusedTunnels_.size() < 100)
        refusedTunnels_.push_back(plainWords(line, 300));
    for (const Known& known : kKnown) {
        if (&known == known_) break;
        // After the login, most output is the worker's.
        if (!has(known.printed) || loggedIn_) continue;
        known_ = &known;
        const std::size_t begin = line.find_first_not_of("@ ");  // ssh frames its warnings
        knownLine_ = plainWords(line.substr(begin, line.find_last_not_of("@ ") + 1 - begin), 300);
        break;
    }
    if (has("UNKNOWN port")) serverLine_.clear();  // The words may be those of a gateway or a proxy.
    if (has("Permanently added") || has("UNKNOWN port") || line.starts_with("Disconnected from") ||
        line.find_first_not_of("@#*=-_ ") == std::string::npos)
        return;
    lastOutput_ = plainWords(line, 300);
    if (!isFromClient(line)) serverLine_ = lastOutput_;
}

void SshDiagnosis::loggedIn() {
    loggedIn_ = true;
    lastOutput_.clear();
    known_ = nullptr;
}

void SshDiagnosis::checkTunnel(int port) const {
    for (const std::string& line : refusedTunnels_)
        if (line.ends_with(' ' + std::to_string(port)))
            throw SshEnded("it does not allow a tunnel", SshEnded::Cause::NoTunnel, line);
}

SshEnded SshDiagnosis::failure(bool hasAnswered) const {
    // A busy server closes the connection before it says anything, so one that has spoken has refused.
    const bool wasClosed =
        known_ ? knownLine_.starts_with("Connection closed by") : lastOutput_ == serverLine_;
    if (!loggedIn_ && wasClosed && !serverLine_.empty())
        return {"it has ended the login", SshEnded::Cause::Unusable, serverLine_};
    // Some servers close the connection after a wrong password, which must not be tried again.
    if (known_ && !(hasAnswered && known_->cause == SshEnded::Cause::Passing))
        return {known_->reason, known_->cause, knownLine_};
    if (loggedIn_) return {"its SSH connection was lost", SshEnded::Cause::Unreachable, lastOutput_};
    return {"SSH could not log in", hasAnswered ? SshEnded::Cause::Unusable : SshEnded::Cause::Unknown,
            lastOutput_};
}

}  // namespace rondo::cli
