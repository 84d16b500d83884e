#pragma once

#include <string>

#include "engine/base/names.h"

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
    std::string machine;  ///< empty for a question
    std::string text;     ///< the progress, the reason or the question

    bool isOver() const { return kind == Kind::Failed || kind == Kind::Ended; }
    bool isSettled() const { return kind == Kind::Ready || isOver(); }
    static void fields(auto& io, auto& s) {
        io("kind", s.kind);
        io("machine", s.machine);
        io("text", s.text);
    }
};

/// To the launcher.
struct LaunchRequest {
    enum class Kind { Start, Answer, Decline } kind = Kind::Start;
    friend constexpr auto namesOf(Kind) { return nameList("start", "answer", "decline"); }
    std::string text;  ///< a line of a host list, or the answer

    static void fields(auto& io, auto& r) {
        io("kind", r.kind);
        io("text", r.text);
    }
};

}  // namespace rondo
