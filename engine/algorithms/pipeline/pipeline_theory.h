#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/algorithms/pipeline/play_schedule.h"
#include "engine/model/resolved_run.h"

namespace rondo {

/// A pipeline with equal stages and messages that take no time, for which closed forms exist.
struct PipelineShape {
    ScheduleKind kind = ScheduleKind::OneFOneB;
    int stages = 4, microBatches = 4, chunks = 1;
    PassTimes times;  ///< `message` is ignored
    bool recompute = false;
    int batches = 1;  ///< one after the other; matters only without a flush between batches
};

/// A published formula, its source and its value here. Letters: p stages, m micro-batches, v chunks, s the
/// stage from 0, k batches, F B W the passes of a micro-batch on a stage.
struct ClosedForm {
    std::string name;     ///< the key in `schedule --json`: "bubble of total time"
    std::string label;    ///< for display: "bubble fraction"
    std::string formula;  ///< "(p − 1) / (m + p − 1)", UTF-8
    std::string source;
    double value = 0;
};

/// What is published about a schedule. Each value equals that of the simulation (play_schedule.h) up to
/// rounding (tst_pipeline_theory).
struct PipelineTheory {
    std::vector<ClosedForm> lines;        ///< all formulas, in the order for display
    std::optional<double> bubbleOfTotal;  ///< idle time ÷ total time of the longest stage
    std::optional<double> bubbleOfIdeal;  ///< idle time ÷ computation, as Megatron-LM defines it
    std::optional<double> cost;           ///< seconds of a step; without flushes, of all batches
    std::optional<double> speedUp;        ///< compared with one device that computes all stages
    /// In micro-batches, by stage; with recompute also the inputs that are kept, one for each chunk.
    std::vector<double> peakActivations;
    std::vector<int> peakInputs;
    std::vector<int> weightVersions;  ///< by stage
    std::int64_t messages = 0;        ///< of a step: activations and their gradients

    /// The zero-bubble formulas hold for m ≥ p and W ≤ F (zb_h1), and for m ≥ 2p − 1, W ≤ F and 2W ≤ F + B
    /// (zb_h2), for m ≥ 2p − 1 and F = B = W (zb_v), and for W ≤ F = B (dualpipe_v); otherwise bubble, cost
    /// and speed-up are left out.
};

/// `shape` must be valid for makeSchedule.
PipelineTheory pipelineTheory(const PipelineShape& shape);

/// The published bubble of the schedule in a run's settings, for equal stages (with the mean time of each
/// pass) and messages that take no time. Empty if nothing is published (an order by hand), if the formula
/// doesn't hold (layers frozen during the run, zero bubble with few micro-batches), and without flushes
/// between batches, where it describes a whole run but no single step. The settings must have passed
/// validation.
std::optional<ClosedForm> bubbleTheory(const ResolvedRun& run);

/// The shape behind bubbleTheory(), in seconds; empty under the same conditions for a run's settings.
std::optional<PipelineShape> pipelineShapeOf(const ResolvedRun& run);

}  // namespace rondo
