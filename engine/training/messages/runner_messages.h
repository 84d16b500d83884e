#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <string_view>

#include "engine/studies/run_order.h"

// `rondo-cli runner` makes sets of runs for the window and for the commands without LibTorch. It reads
// requests from standard input and writes replies to standard output, each as one line of JSON. It ends with
// its input.

namespace rondo {

struct RunnerRequest {
    enum class Kind : std::uint8_t {
        Start,
        Cancel,
        Finish  ///< waits for all runs, and ends the process
    } kind = Kind::Finish;
    friend constexpr auto namesOf(Kind /*kind*/) { return nameList("start", "cancel", "finish"); }
    std::int64_t id = 0;  ///< the sender's number for the run
    RunOrder order = {};  ///< of Start

    std::string line() const;
    /// An order that is not valid is a problem, but `id` is read all the same.
    Problems read(std::string_view line);
};

/// Each started run gets exactly one reply that is not Began, also after it was cancelled.
struct RunnerReply {
    enum class Kind : std::uint8_t {
        Began,
        Ended,   ///< `result` is the report, or what `rondo-cli reconstruct --json` prints
        Refused  ///< `result` is the reason why it has no report
    } kind = Kind::Refused;
    friend constexpr auto namesOf(Kind /*kind*/) { return nameList("began", "ended", "refused"); }
    std::int64_t id = 0;
    std::string result = {};  ///< JSON text

    std::string line() const;
    /// Empty if the line is no reply.
    static std::optional<RunnerReply> read(std::string_view line);
    /// Of a refused run.
    std::string reason() const;
};

}  // namespace rondo
