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
    bool operator==(const LaunchStatus&) const = default;

    bool isOver() const { return kind == Kind::Failed || kind == Kind::Ended; }
    bool isSettled() const { return kind == Kind::Ready || isOver(); }
    static void fields(auto& io, auto& s) {
        io("kind", s.kind);
        io("machine", s.machine);
        io("text", s.text);
        io("detail", s.detail);
        io("retries", s.retries);
    }
};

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
