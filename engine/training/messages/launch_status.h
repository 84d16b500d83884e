#pragma once

#include <string>

#include "engine/base/names.h"
#include "engine/training/messages/host_list.h"

namespace rondo {

// The JSON lines between the window and `rondo-cli start-workers`.

/// From the launcher: the new state of a machine, or a question for the user.
struct LaunchStatus {
    enum class Kind {
        Connecting,
        Copying,
        Starting,
        Ready,
        Failed,
        Ended,
        AsksSecret,
        AsksYesOrNo
    } kind = Kind::Connecting;
    friend constexpr auto namesOf(Kind) {
        return nameList("connecting", "copying", "starting", "ready", "failed", "ended", "asks_secret",
                        "asks_yes_or_no");
    }
    std::string machine;      ///< ListedHost::label(); empty for a question
    std::string text;         ///< the progress, the reason or the question
    std::string detail = {};  ///< what ssh or the machine has printed about a failure
    bool retries = false;     ///< the launcher will try this failed machine again
    bool awaitsUser = false;  ///< it has failed for want of an answer, which Start will ask for
    bool operator==(const LaunchStatus&) const = default;

    bool isOver() const { return kind == Kind::Failed || kind == Kind::Ended; }
    bool isSettled() const { return kind == Kind::Ready || isOver(); }
    static void fields(auto& io, auto& s) {
        io("kind", s.kind);
        io("machine", s.machine);
        io("text", s.text);
        io("detail", s.detail);
        io("retries", s.retries);
        io.defaulted("awaits_user", s.awaitsUser);
    }
};

/// True for a server's prompt that only waits for the Enter key. Any other would take an empty answer for a
/// wrong password, and a few of those lock an account.
inline bool takesEmptyAnswer(std::string prompt) {
    for (char& c : prompt) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    const auto has = [&](const char* words) { return prompt.find(words) != std::string::npos; };
    return !has("pass") && (has("press enter") || has("hit enter") || has("press return"));
}

/// To the launcher.
struct LaunchRequest {
    enum class Kind { Start, Stop, Addresses, Answer, Decline } kind = Kind::Start;
    friend constexpr auto namesOf(Kind) {
        return nameList("start", "stop", "addresses", "answer", "decline");
    }
    std::string text;      ///< the SSH command, the host's URLs with one on each line, or the answer
    ListedHost host = {};  ///< to start or stop

    static void fields(auto& io, auto& r) {
        io("kind", r.kind);
        io("text", r.text);
        io("host", r.host);
    }
};

}  // namespace rondo
