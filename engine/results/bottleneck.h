#pragma once

#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "engine/estimate/delay.h"
#include "engine/events/event.h"

namespace rondo {

struct Prediction;
struct Report;

/// What limits the speed of a run: the report's `bottleneck`.
struct Bottleneck {
    BottleneckKind kind = BottleneckKind::None;
    std::optional<std::int32_t> rank;    ///< the slow worker or client, or the owner of the slow link
    double fraction = 0;                 ///< of the run's time that it costs
    std::string cause;                   ///< a sentence; empty if there is no diagnosis
    std::string cost = {}, remark = {};  ///< further sentences: its share of the time, and what else matters

    std::string text() const {
        return cause + (cost.empty() ? "" : " ") + cost + (remark.empty() ? "" : " ") + remark;
    }
    static void fields(auto& io, auto& bottleneck) {
        io("kind", bottleneck.kind);
        io("rank", bottleneck.rank);
        io("fraction", bottleneck.fraction);
        std::string text = bottleneck.text();
        io("text", text);
        io("cause", bottleneck.cause);
        io.optional("cost", bottleneck.cost);
        io.optional("remark", bottleneck.remark);
        // Earlier versions wrote only the whole text.
        if constexpr (std::remove_reference_t<decltype(io)>::reads)
            if (bottleneck.cause.empty()) bottleneck.cause = text;
    }
    bool operator==(const Bottleneck&) const = default;
};

/// What was measured in a whole run, or in one of its steps.
struct MeasuredInterval {
    double begin = 0, seconds = 0;  ///< in run time
    std::int64_t steps = 0;
    std::vector<double> computing;      ///< seconds in phases that computesIn(), by rank
    std::vector<FaultHappened> faults;  ///< of the whole run
    /// After workers have left or joined: what faults and the diagnosis call each entry of `computing`. The
    /// first workers and the servers have their first ranks, and workers that joined follow them.
    std::vector<std::int32_t> places = {};
    std::optional<double> coreWait = {};  ///< the fraction of `seconds` that was lost to the CPU, if measured
};

/// True for the phases in which a rank works on a step instead of waiting.
bool computesIn(Phase phase);

/// The diagnosis behind the report and the window's Why tab: the cause that costs the most time, if it
/// reaches its threshold (longest_delay.h). The causes in a simulated cluster come from `prediction.delay`.
/// Faults, real machines and shared cores are judged from the measurements.
Bottleneck diagnose(const RunSpec& spec, const Prediction& prediction, const MeasuredInterval& measured);
Bottleneck diagnose(const Report& report, const Prediction& prediction);

/// The number of cores that all ranks share; empty if they are simulated or on several machines.
std::optional<std::int64_t> sharedCores(const RunSpec& spec);

}  // namespace rondo
