#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "engine/algorithms/pipeline/play_schedule.h"
#include "engine/base/clock.h"
#include "engine/base/ids.h"
#include "engine/base/rank_state.h"
#include "engine/base/result.h"
#include "engine/comm/communicator.h"
#include "engine/results/rank_figures.h"

namespace rondo {

// Messages between the coordinator of a run and ranks in other processes. Plain values; net/PROTOCOL.md
// describes their encoding. Times are run time.

// From a rank.

/// It has ended a step.
struct StepEnded {
    Step step;
    double lossSum = 0;  ///< over its samples
    std::int64_t samples = 0;
    std::int64_t payloadBytes = 0;  ///< sent, and got from servers, since the world began
    Nanoseconds firstBegan{0};      ///< of the first step of the world
    Nanoseconds ended{0};
    std::optional<StageShare> share;      ///< of a pipeline's stage
    std::optional<double> coreWait = {};  ///< seconds that it has lost to the CPU in this step
    bool operator==(const StepEnded&) const = default;
};
/// It skips the steps from `first` to before `next`.
struct StepsSkipped {
    Step first, next;
    bool operator==(const StepsSkipped&) const = default;
};
/// It waits before this step until AllowSteps includes it.
struct WaitingForStep {
    Step step;
    bool operator==(const WaitingForStep&) const = default;
};
/// It waits for an evaluation, with its weights where they are needed.
struct ReadyForEvaluation {
    std::int64_t stepsDone = 0;
    std::vector<float> weights;
    bool operator==(const ReadyForEvaluation&) const = default;
};
/// It has come to the end of the run.
struct RankEnded {
    RankFigures figures;
    std::vector<float> weights;  ///< where they are needed
    bool operator==(const RankEnded&) const = default;
};
/// It can't continue: the connection to a peer is lost, or it has failed itself.
struct RankFailed {
    std::optional<CommError::Kind> lost;  ///< none: it has failed itself
    std::string why;
    RankFigures figures;
    bool operator==(const RankFailed&) const = default;
};
/// Answer to EndWorld: what the rank has.
struct StateAtEnd {
    std::uint32_t generation = 0;
    RankState state;  ///< with its floats only when EndWorld wants them
    RankFigures figures;
    bool operator==(const StateAtEnd&) const = default;
};
/// Answer to SaveState, for a checkpoint: what the rank had at that border. `state.stepsDone` names the
/// border.
struct StateSaved {
    RankState state;
    RankFigures figures;
    bool operator==(const StateSaved&) const = default;
};
/// Answer to InferenceRequest. The times are run time: when the batch was there, and when its computation
/// began and ended.
struct InferenceResponse {
    std::int64_t batch = 0;
    Nanoseconds arrived{0}, began{0}, ended{0};
    Nanoseconds computed{0};  ///< of that time, without waits for ranks that share the layers
    /// The class of each sample; of sequences that of each position. Empty unless the rank has the model's
    /// outputs.
    std::vector<std::uint8_t> answers;
    bool operator==(const InferenceResponse&) const = default;
};
/// What a worker has measured so far, for the report if the worker is lost.
struct FiguresSoFar {
    RankFigures figures;
    bool operator==(const FiguresSoFar&) const = default;
};
using RankReport = std::variant<StepEnded, StepsSkipped, WaitingForStep, ReadyForEvaluation, RankEnded,
                                RankFailed, StateAtEnd, StateSaved, InferenceResponse, FiguresSoFar>;

// To a rank.

/// How to reach another rank.
struct PeerPlace {
    Rank rank;
    std::string host;  ///< empty: by relay only
    std::uint16_t port = 0;
    std::string key;    ///< 32 bytes, for this pair and world only
    bool dial = false;  ///< this side dials
    bool operator==(const PeerPlace&) const = default;
};
/// A world begins, with this rank in it.
struct BeginWorld {
    std::uint32_t run = 0, generation = 0;
    Rank rank;
    std::string spec;            ///< JSON; `workers` is the size of this world
    std::int32_t ranksHere = 1;  ///< on the rank's computer
    Nanoseconds runBegan{0};     ///< by the host's clock
    Nanoseconds stoodStill{0};   ///< pauses and evaluations until now
    Step firstStep;
    std::int64_t plannedSteps = 0;
    DataPlace data;
    SampleShape shape;       ///< of the training samples
    std::string dataSha256;  ///< of the training samples it needs; empty: it makes them itself
    std::vector<PeerPlace> peers;
    std::string glooStore;     ///< [HOST]:PORT of the store; without HOST the coordinator's; empty: no Gloo
    bool wantsSamples = true;  ///< spans and messages are recorded or shown
    bool keepsState = false;   ///< it continues with its state of the world before
    std::optional<RankState> state;  ///< else with this one (or stateOfInitial); none: as the seed makes it
    Normalisation normalisation;     ///< of the model's plan
    std::string schema;  ///< JSON, for a worker that reads its own data (data/sources/private_data.h)
    bool operator==(const BeginWorld&) const = default;
};
/// The rank may begin steps up to `upTo`; with `end` the run is over after that step. `stoodStill`: pauses
/// and evaluations until now.
struct AllowSteps {
    Step upTo;
    bool end = false;
    Nanoseconds stoodStill{0};
    bool operator==(const AllowSteps&) const = default;
};
/// The evaluation is over. Servers, which don't wait, get it to correct their clocks.
struct EvaluationOver {
    Nanoseconds stoodStill{0};
    bool operator==(const EvaluationOver&) const = default;
};
/// A fault injected by the user, as a line of engine/training/messages/control_commands.h.
struct ApplyFault {
    std::string command;
    bool operator==(const ApplyFault&) const = default;
};
/// The world is over; no command of it follows. Answered by StateAtEnd.
struct EndWorld {
    std::uint32_t generation = 0;
    bool wantsFloats = false;
    std::string why;
    bool operator==(const EndWorld&) const = default;
};
/// The rank sends a copy of its state as it comes to the border before this step, and continues. A server
/// sends it once it has answered all workers up to that border. Comes before any rank may cross the border.
/// Answered by StateSaved.
struct SaveState {
    Step border;
    bool operator==(const SaveState&) const = default;
};
/// A rank of a run that serves answers these samples together, in the order in which it gets such batches.
/// Only once it has said that it waits for the first step.
struct InferenceRequest {
    std::int64_t batch = 0;     ///< its number
    std::int64_t samples = 0;   ///< in it
    double slowness = 1;        ///< by a fault: the computation takes so many times as long
    Nanoseconds stoodStill{0};  ///< pauses until now
    // Features of one sample after the other, as in Samples; one of the two is empty. Both are for a rank
    // that gets its inputs from the stage before.
    std::vector<std::uint8_t> pixels;
    std::vector<float> values;
    bool operator==(const InferenceRequest&) const = default;
};
/// The rank begins no computation before `until`, in run time; with `forgets` it drops what it hasn't begun.
struct StallInference {
    Nanoseconds until{0};
    bool forgets = false;
    bool operator==(const StallInference&) const = default;
};
using RankCommand = std::variant<BeginWorld, AllowSteps, EvaluationOver, ApplyFault, EndWorld, SaveState,
                                 InferenceRequest, StallInference>;

// The messages as bytes: a type byte, then the fields in order (base/byte_fields.h). net/PROTOCOL.md, "Rank
// messages", has the tables.

/// Append to `out`, which grows once: arrays of floats are copied as they are, a single time.
void encode(const RankReport& message, std::vector<std::byte>& out);
void encode(const RankCommand& message, std::vector<std::byte>& out);

/// Read exactly one message. Lengths are checked before memory is allocated; an unknown type, a value outside
/// of its range and bytes behind the last field are refused.
Result<RankReport> decodeRankReport(std::span<const std::byte> bytes);
Result<RankCommand> decodeRankCommand(std::span<const std::byte> bytes);

}  // namespace rondo
