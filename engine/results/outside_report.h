#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/names.h"
#include "engine/results/exercise_result.h"

namespace rondo {

/// WrongResult comes only from the check of an exercise, and Stalled from a real job that may still continue.
enum class MistakeKind { Exception, Deadlock, Mismatch, NeverWaited, WrongResult, Stalled };
constexpr auto namesOf(MistakeKind) {
    return nameList("exception", "deadlock", "mismatch", "never_waited", "wrong_result", "stalled");
}

/// One rank's part in a mistake.
struct RankAtFault {
    std::int32_t rank = 0;
    std::string file;
    std::int32_t line = 0;
    std::string doing;  ///< continues "Rank 2 ": "waits in send() for rank 3"
    std::vector<std::int32_t> waitsFor = {};

    static void fields(auto& io, auto& r) {
        io("rank", r.rank, 0);
        io("file", r.file);
        io("line", r.line);
        io("doing", r.doing);
        std::string text = "Rank " + std::to_string(r.rank) + ' ' + r.doing;
        io.optional("text", text);
        io.optional("waits_for", r.waitsFor);
    }
    bool operator==(const RankAtFault&) const = default;
};

/// Why a script could not finish: the report's `problem`.
struct ScriptMistake {
    MistakeKind kind = MistakeKind::Exception;
    std::string text, advice;
    std::vector<RankAtFault> ranks;

    static void fields(auto& io, auto& m) {
        io("kind", m.kind);
        io("text", m.text);
        io("advice", m.advice);
        io("ranks", m.ranks);
    }
    bool operator==(const ScriptMistake&) const = default;
};

/// A kernel or CPU operator of a trace, summed over all ranks.
struct KernelTotal {
    std::string name;
    std::int64_t calls = 0;
    double seconds = 0;

    static void fields(auto& io, auto& k) {
        io("name", k.name);
        io("calls", k.calls);
        io("seconds", k.seconds);
    }
    bool operator==(const KernelTotal&) const = default;
};

/// The collectives of a trace that have the same kind, size and group size. Times are means over the calls.
struct CollectiveTotal {
    std::string name;
    std::optional<std::int64_t> bytes, groupSize;
    std::int64_t calls = 0;
    std::optional<double> transferSeconds;  ///< empty if only the host of a GPU was watched
    /// Both are empty without the traces of all members. `transferSeconds` then includes waiting.
    std::optional<double> waitingSeconds, busGbPerS;

    static void fields(auto& io, auto& c) {
        io("name", c.name);
        io("bytes", c.bytes);
        io("group_size", c.groupSize);
        io("calls", c.calls);
        io("transfer_seconds", c.transferSeconds);
        io("waiting_seconds", c.waitingSeconds);
        io("bus_gb_per_s", c.busGbPerS);
    }
    bool operator==(const CollectiveTotal&) const = default;
};

/// The estimated effect of a change to a traced job.
struct WhatIfEstimate {
    std::string change;  ///< as for --what-if: "bandwidth=2"
    std::string title;   ///< "2× the bandwidth"
    double stepSeconds = 0;

    static void fields(auto& io, auto& w) {
        io("change", w.change);
        io("title", w.title);
        io("step_seconds", w.stepSeconds);
    }
    bool operator==(const WhatIfEstimate&) const = default;
};

/// A step of a watched job that took far longer than most.
struct JobPause {
    std::int64_t step = 0;
    double seconds = 0;
    std::optional<std::int32_t> rank;  ///< empty if all ranks paused, or the records do not tell
    std::string phase;                 ///< "data loading"; empty if the records do not tell

    static void fields(auto& io, auto& p) {
        io("step", p.step);
        io("seconds", p.seconds);
        io("rank", p.rank);
        io("phase", p.phase);
    }
    bool operator==(const JobPause&) const = default;
};

/// What only the report of a script or a trace has. Its keys stand beside those of the Report.
struct OutsideReport {
    std::int32_t worldSize = 0;
    std::vector<std::int32_t> ranks;  ///< ascending; a trace may lack some
    double stepSeconds = 0;
    /// For each of `ranks`, the fraction of its communication time that computation hid.
    std::vector<std::optional<double>> overlap;

    std::optional<ScriptMistake> problem;
    std::optional<std::int64_t> messageRounds;    ///< the messages through the busiest port
    std::optional<std::int64_t> dependentRounds;  ///< the longest chain of dependent messages
    std::optional<ExerciseCheck> check;

    bool transferIncludesWaiting = false;  ///< some calls could not be matched on all their ranks
    std::optional<std::int32_t> latestRank;
    std::string device, inferredStrategy;
    std::vector<KernelTotal> kernels;  ///< the most expensive first, as are the collectives
    std::vector<CollectiveTotal> collectives;
    std::vector<std::string> unknown;  ///< what the trace cannot tell, and how to record it
    /// Of a watched job, the first and the last step on which its detailed times rest; or empty.
    std::vector<std::int64_t> analysedSteps;
    std::vector<JobPause> pauses;  ///< of a watched job, the longest first
    std::optional<WhatIfEstimate> whatIf;
    std::vector<WhatIfEstimate> remedies;  ///< the largest gain first
    bool estimated = false;                ///< this is the report of a what-if, not of a measurement

    /// The mean of `overlap`; empty if no rank communicated.
    std::optional<double> meanOverlap() const {
        double sum = 0, count = 0;
        for (const auto& fraction : overlap) {
            sum += fraction.value_or(0);
            count += fraction ? 1 : 0;
        }
        return count > 0 ? std::optional(sum / count) : std::nullopt;
    }

    static void fields(auto& io, auto& r) {
        io("world_size", r.worldSize);
        io("ranks", r.ranks);
        io("step_seconds", r.stepSeconds);
        io("overlap", r.overlap);
        io.optional("problem", r.problem);
        io.optional("message_rounds", r.messageRounds);
        io.optional("dependent_rounds", r.dependentRounds);
        io.optional("check", r.check);
        io.optional("transfer_includes_waiting", r.transferIncludesWaiting);
        if (io.has("latest_rank", !r.messageRounds)) io("latest_rank", r.latestRank);
        io.optional("device", r.device);
        io.optional("inferred_strategy", r.inferredStrategy);
        io.optional("kernels", r.kernels);
        io.optional("collectives", r.collectives);
        io.optional("unknown", r.unknown);
        io.optional("analysed_steps", r.analysedSteps);
        io.optional("pauses", r.pauses);
        io.optional("what_if", r.whatIf);
        io.optional("remedies", r.remedies);
        io.optional("estimated", r.estimated);
    }
};

}  // namespace rondo
