#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/result.h"
#include "engine/events/event.h"
#include "engine/results/report.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A loss shows which weights a run has: it is computed from them and from samples.
struct LossKey {
    std::int32_t step = 0;  ///< finished steps, and so the number of the step whose loss it is
    enum class Of : std::uint8_t { Test, Train } of = Of::Train;
    friend constexpr auto namesOf(Of) { return nameList("test_loss", "train_loss"); }
    auto operator<=>(const LossKey&) const = default;  // NOLINT(modernize-use-nullptr): there is no pointer
};

/// All by which runs are compared. Less than 100 bytes for each loss, and for each step of each rank.
struct RecordedRun {
    std::string file;
    RunSpec spec;
    Report report;
    bool hasReport = false;  ///< if false, `report` has only the metrics that the recorded events give
    std::vector<std::string> notes;  ///< what is missing or may surprise, in words
    bool cut = false;                ///< the recording ends before its run
    /// Whether `spans` are complete and in virtual time, which is exact.
    bool exactTimes = false;
    /// False if no span is a pure transfer, so that transfer and Wait spans are cut differently.
    bool separatesWaiting = false;
    std::map<LossKey, double> losses;
    struct Place {
        std::int32_t step = 0, rank = 0;
        auto operator<=>(const Place&) const = default;  // NOLINT(modernize-use-nullptr): there is no pointer
    };
    struct Spans {
        std::uint64_t checksum = 0;       ///< of the begin and end of each
        std::uint64_t ofComputation = 0;  ///< the same without transfers and waits
        Nanoseconds end{0};               ///< of the last
    };
    /// Of each rank in each step. Where a recording is cut, without the last step of each rank.
    std::map<Place, Spans> spans;
};

/// Reads a recording, or a report as --report writes it. If a recording holds several runs, the last one
/// counts. A recording that is cut or damaged is read up to there. Time: about a second for a million events.
Result<RecordedRun> readRecordedRun(const std::string& file);

/// Those spans of the last run in a recording that take time and are wanted.
std::vector<Span> spansIn(const std::string& file, FunctionRef<bool(const Span&)> wanted);

}  // namespace rondo
