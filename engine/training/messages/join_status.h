#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/base/names.h"
#include "engine/base/result.h"

namespace rondo {

// With --json, `rondo-cli worker`, `watch` and `answer` write their status to standard error, one JSON
// object a line, for the program that has started them. A line there that isn't JSON is an error message.
//
//     {"news":"dialling"}                     connects to the host, for the first time or again
//     {"news":"joined","name":"desk 7"}       the name that the host gives it
//     {"news":"training","rank":2,"workers":4,"run":"Welcome"}    a worker: its rank in that run,
//                                             and "privacy":"…" if it has its own data in a private run
//     {"news":"waiting","why":"…"}            a worker without a rank; why, if a run has left it out
//     {"news":"own_data","why":"…"}           a sentence about the machine's own data in the current run
//     {"news":"lost","why":"…","again_in":4}  no connection; tries again after so many seconds
//     {"news":"lost","why":"…","again_in":0}  a worker waits for a silent host; "joined" follows if it wakes
//     {"news":"over","why":"…","well":false,"may_retry":true}     the last line

struct JoinStatus {
    enum class Kind { Dialling, Joined, Training, Waiting, Lost, Over, OwnData } kind = Kind::Dialling;
    friend constexpr auto namesOf(Kind) {
        return nameList("dialling", "joined", "training", "waiting", "lost", "over", "own_data");
    }
    std::string name;  ///< Joined
    std::int32_t rank = -1, workers = 0;
    std::string run;           ///< its name; may be empty
    std::string privacy;       ///< Training: what differential privacy guarantees for this machine's own data
    std::string why;           ///< Lost, Over; Waiting: only when a run has left it out
    std::int32_t againIn = 0;  ///< seconds
    bool well = false;         ///< it left by itself, or the class is over
    bool mayRetry = false;     ///< another attempt with the same code may succeed
    static void fields(auto& io, auto& s) {
        io("news", s.kind);
        switch (s.kind) {
            case Kind::Dialling:
                break;
            case Kind::Joined:
                io("name", s.name);
                break;
            case Kind::Training:
                io("rank", s.rank, 0);
                io("workers", s.workers, 1);
                io("run", s.run);
                io.optional("privacy", s.privacy);
                break;
            case Kind::OwnData:
            case Kind::Waiting:
                io.optional("why", s.why);
                break;
            case Kind::Lost:
                io("why", s.why);
                io("again_in", s.againIn, 0);
                break;
            case Kind::Over:
                io("why", s.why);
                io("well", s.well);
                io("may_retry", s.mayRetry);
                break;
        }
    }
    bool operator==(const JoinStatus&) const = default;
};

/// Without the line end; no line end is inside.
std::string toLine(const JoinStatus& status);
/// A line of an unknown kind is a problem: the two programs are of different versions.
Result<JoinStatus> parseJoinStatus(std::string_view line);
/// The status as a text for a terminal.
std::string textOf(const JoinStatus& status);

}  // namespace rondo
