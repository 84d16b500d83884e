#pragma once

#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "engine/estimate/dry_ranks.h"
#include "engine/events/event.h"
#include "engine/model/resolved_run.h"

namespace rondo {

/// What one rank sends to another.
struct PairTraffic {
    double bytes = 0, messages = 0;
};

/// The first steps of a simulated run, without training (step_preview.h).
struct StepTrace {
    std::vector<Event> events;  ///< spans and messages
    std::int64_t steps = 1;
    double seconds = 0;
    std::int64_t cost = 0;                      ///< of simulating one step, in messages
    std::vector<GradientApplied> applied = {};  ///< by parameter servers
    /// By sender and receiver. It is complete even if `events` has no room for the messages.
    std::map<std::pair<int, int>, PairTraffic> traffic = {};
    std::vector<ComputedRing> rings = {};  ///< their messages are in neither `events` nor `traffic`
};

/// A picture has room for this many messages. A trace with more has none.
inline constexpr std::size_t kMaxDrawnMessages = 20'000;

// Each is empty if the steps can't be simulated, and may throw BadInput for invalid settings.
std::optional<StepTrace> traceSteps(const ResolvedRun& run, std::int64_t steps, bool withEvents,
                                    std::span<const std::int64_t> amounts = {},
                                    std::size_t maxMessages = kMaxDrawnMessages);
/// The spans and messages from a synchronous parameter server's second update to its third, shifted to begin
/// at 0. Unlike in the first step, its replies stagger the workers, as they do in all later steps.
std::optional<std::vector<Event>> traceSteadyServerStep(const ResolvedRun& run);
/// Without the `amounts` of their samples, all clients get equally many.
std::optional<StepTrace> traceRound(const ResolvedRun& run, std::span<const std::int64_t> amounts);
/// Each replica serves one batch of `batchSize` requests.
std::optional<StepTrace> traceBatch(const ResolvedRun& run, std::int64_t batchSize);

/// How many steps at the end of a run drain a pipeline without flushes; as many fill it. 0 for other runs.
std::int64_t drainingSteps(const RunSpec& spec);

}  // namespace rondo
