#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/algorithms/pipeline/placement.h"
#include "engine/base/result.h"

namespace rondo {

/// One pass of a stage over one micro-batch. A backward pass computes the gradient of the inputs, which the
/// stage before waits for, and that of the weights, which can be done later; most schedules do both together.
enum class Pass : std::uint8_t { Forward, BackwardInput, BackwardWeight, Backward };

struct PipelineOp {
    Pass pass = Pass::Forward;
    std::int32_t microBatch = 0;
    std::int32_t chunk = 0;  ///< of the stage's model chunks, counted from the input
    /// This forward pass and the backward pass after it are an overlapped pair (F&B): the pair starts when
    /// the inputs of both have arrived, takes the time of both, and sends both results at its end.
    bool overlapsNext = false;
    bool operator==(const PipelineOp&) const = default;
};
/// "F3", "B3", "W3", "BW3"; with several chunks "F3.1".
std::string nameOf(const PipelineOp& op, int chunks);
/// True if the operations can be an overlapped pair: a forward pass, then B or BW.
constexpr bool canOverlap(const PipelineOp& first, const PipelineOp& second) {
    return first.pass == Pass::Forward &&
           (second.pass == Pass::Backward || second.pass == Pass::BackwardInput);
}

enum class ScheduleKind {
    Vanilla,
    GPipe,
    OneFOneB,
    Interleaved,
    ZbH1,
    ZbH2,
    PipeDream,
    PipeDream2bw,
    ZbV,
    DualPipeV
};
/// "1f1b", as settings and command line name it.
std::string_view nameOf(ScheduleKind kind);
std::optional<ScheduleKind> scheduleKindOf(std::string_view name);
/// True for the schedules that place two chunks on each stage in a V.
constexpr bool isVShaped(ScheduleKind kind) {
    return kind == ScheduleKind::ZbV || kind == ScheduleKind::DualPipeV;
}

/// Which weights a micro-batch uses, and when they change (schedule_stream.h has the numbers).
enum class WeightUse : std::uint8_t {
    Latest,    ///< one update for each batch; the next batch begins after it
    Stashed,   ///< PipeDream: one update for each micro-batch, whose two passes use the same weights
    Buffered,  ///< 2BW: one update for each batch, which uses the weights before the last update
};

/// The order of each stage's operations, without times, and the parts of the model that each stage holds. A
/// stage is a rank of the pipeline; PyTorch's "stage" is a part here.
struct PipelineSchedule {
    int microBatches = 1;  ///< of a batch
    int chunks = 1;        ///< model chunks a stage holds
    std::vector<std::vector<PipelineOp>> stages;
    int frozenParts = 0;  ///< number of parts, from the input on, that are entirely frozen
    WeightUse weights = WeightUse::Latest;
    bool recompute = false;  ///< a forward pass keeps only its input; the backward pass repeats it first
    ChunkPlacement placement{};

    int stageCount() const { return static_cast<int>(stages.size()); }
    int partCount() const { return stageCount() * chunks; }
    int partOf(int stage, int chunk) const { return placement.partAt(chunk * stageCount() + stage); }
    int partOf(const PipelineOp& op, int stage) const { return partOf(stage, op.chunk); }
    int stageOf(int part) const { return placement.slotOf(part) % stageCount(); }
    int chunkOf(int part) const { return placement.slotOf(part) / stageCount(); }
    /// True if the next part is on another stage. Neighbouring parts on one stage exchange no message.
    bool sendsAfter(int part) const { return part + 1 < partCount() && stageOf(part) != stageOf(part + 1); }
    bool isVShaped() const { return chunks == 2 && placement == ChunkPlacement::vShape(stageCount()); }
    bool hasOverlappedPairs() const;

    /// Whether this pass is the first of a micro-batch's backward passes on a part: it needs the gradient
    /// from the next part and, with recompute, first repeats the forward pass. In the lowest trained part
    /// above frozen ones there is only W.
    bool beginsBackward(Pass pass, int part) const;
    /// A part holds a micro-batch's activations from the beginning of the pass that takes them to the end of
    /// the one that frees them.
    bool takesActivations(Pass pass, int part) const;
    bool freesActivations(Pass pass, int part) const;

    /// The most activations that a stage holds, in micro-batches of a whole stage: each from its forward pass
    /// (with recompute, from its repetition) until its weight gradient is done. A frozen part holds none.
    std::vector<double> peakActivations() const;
    /// With recompute the most inputs that a stage keeps for repeated forward passes, one for each
    /// micro-batch and chunk; otherwise 0.
    std::vector<int> peakInputs() const;
};

/// A published schedule for p stages and m micro-batches. Stage s, counted from 0:
///   vanilla        one micro-batch at a time through all stages and back: utilisation 1/p
///   gpipe          all forward passes, then all backward passes (Huang et al. 2019): m activations
///   1f1b           p−s−1 forward passes, then forward and backward in turn: p−s activations
///                  (PipeDream-Flush, Narayanan et al. 2021)
///   interleaved    v chunks a stage, as in Megatron-LM (Narayanan et al. 2021) and PyTorch: InterleavedOrder
///   zb_h1, zb_h2   backward pass in two parts, weight gradients fill the bubbles (Qi et al. 2023): p−s or
///                  2(p−s)−1 forward passes first, and a weight gradient whenever more than s or 2s are
///                  pending
///   pipedream      the order of 1f1b without a flush between batches (Narayanan et al. 2019)
///   pipedream_2bw  the same with other weights (Narayanan et al. 2021). Needs p−1 ≤ m: otherwise the weights
///                  of the update before the last don't exist yet when a batch begins
///   zb_v           two chunks a stage in a V, and a split backward pass (Qi et al. 2023): no bubble if
///                  F = B = W and m ≥ 2p−1, with p activations on every stage
///   dualpipe_v     the same placement, with overlapped forward and backward passes (Sea AI Lab 2025); needs
///                  m ≥ 2p. Both V schedules have two chunks whether `chunks` is 1 or 2
/// With vanilla each stage waits for its gradient; frozen stages don't, so they run ahead. Problems name the
/// wrong argument: numbers below 1, chunks with a schedule that has none, no part left to train.
Result<PipelineSchedule> makeSchedule(ScheduleKind kind, int stages, int microBatches, int chunks = 1,
                                      int frozenParts = 0);

/// The same schedule for a model whose first parts are entirely frozen. These do forward passes only and may
/// run ahead. The first trained part has no part below that needs a gradient, so only W remains of its
/// backward pass, at the place of W (or BW); it now waits for the part above. Its time includes gradients
/// inside the part that its weights need. A pair that loses its backward pass is no longer overlapped.
PipelineSchedule freeze(PipelineSchedule schedule, int frozenParts);

/// Reads a schedule written by hand: a line for each stage (or "/" between stages) with its operations in
/// order, "F0 F1 BW0 BW1" (B and W separately, or BW for both; ".1" after the number for chunk 1). An
/// overlapped pair is in brackets, "(F3.0 BW1.1)". The chunks are placed in a loop unless a line says
/// "placement v" or lists the stage of each part, "placement 0 1 1 0". Empty lines and text after # are
/// ignored. The schedule must be complete: every stage computes every micro-batch of every chunk once.
/// Problems name line and operation. Text in PyTorch's CSV format (schedule_csv.h) is recognised and read as
/// such.
Result<PipelineSchedule> parseSchedule(std::string_view text);
std::string toText(const PipelineSchedule& schedule);

}  // namespace rondo
