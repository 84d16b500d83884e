#pragma once

#include <span>
#include <vector>

#include "engine/algorithms/pipeline/schedule.h"

namespace rondo {

/// The seconds (or any unit) of one micro-batch's passes, and of a message to the next part.
struct PassTimes {
    double forward = 1, backwardInput = 1, backwardWeight = 1, message = 0;
    double all() const { return forward + backwardInput + backwardWeight; }
};

/// The times of every part of the model from the input on. `message`: between this part and the next, for
/// activations and for gradients; it is ignored if both are on the same stage.
struct StageTimes {
    std::vector<PassTimes> parts;
    /// Time of a stage's update, after the last weight gradient of a step. Empty: none.
    std::vector<double> updates;

    /// Equal stages: each takes `stage`, and the chunks of an interleaved schedule divide its passes, while
    /// each message takes as long as any. With a single stage nothing is sent.
    static StageTimes even(int stages, int chunks, const PassTimes& stage);
};

/// A stage's time in a step, from its first start to its last end, and the part of it that it computed.
struct StageShare {
    double time = 0, busy = 0;
    bool operator==(const StageShare&) const = default;
};
/// The bubble: idle time ÷ time of the longest stage. Of equally long stages (up to 10⁻⁹, since sums in
/// another order differ) the one with most idle time counts.
double bubbleOf(std::span<const StageShare> stages);

struct PipelineSpan {
    PipelineOp op;
    double begin = 0, end = 0;
    double recomputed = 0;  ///< the first part of it, which repeats the forward pass
};

/// A simulated schedule. Every stage does the operations in its list in order, each as soon as the stage is
/// free and its inputs have arrived. Messages take time but keep neither stage busy. The two passes
/// of an overlapped pair have consecutive spans.
struct PlayedSchedule {
    std::vector<std::vector<PipelineSpan>> stages;
    std::vector<double> busy;  ///< of each stage: F, B, W and repeated forward passes
    double cost = 0;           ///< time of the longest stage, from its first start to its last end
    double makespan = 0;       ///< from time 0 to the last end of any stage
    double bubbleRate = 0;     ///< (cost − busy) / cost of the longest stage
};

/// Several batches one after the other without a barrier: each stage begins its next batch as soon as its own
/// list is done (with pipedream and pipedream_2bw before its backward passes are).
struct PlayedSteps {
    PlayedSchedule whole;  ///< micro-batches are numbered through all batches
    std::vector<double>
        bubbles;  ///< of each batch; operations of other batches in its time don't count as idle time
    double meanBubble() const;
};

/// Simulates a schedule. A problem names the first operation that can never begin, and what it waits for.
/// Cost: proportional to the number of operations.
Result<PlayedSchedule> playSchedule(const PipelineSchedule& schedule, const StageTimes& times);
Result<PlayedSchedule> playSchedule(const PipelineSchedule& schedule, const PassTimes& stage);
Result<PlayedSteps> playSteps(const PipelineSchedule& schedule, const StageTimes& times, int steps);

}  // namespace rondo
