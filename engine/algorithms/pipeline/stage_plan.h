#pragma once

#include <cstdint>
#include <vector>

#include "engine/algorithms/pipeline/play_schedule.h"
#include "engine/base/ids.h"
#include "engine/model/cost_model.h"
#include "engine/model/model_part.h"
#include "engine/model/model_plan.h"

namespace rondo {

/// A rank's position among data · pipeline · tensor ranks. Ranks that share layers have consecutive numbers,
/// then follow the next stages of the replica, then the next replica.
struct MeshPlace {
    int data = 0, stage = 0, tensor = 0;
    bool operator==(const MeshPlace&) const = default;
};
Rank rankOf(const MeshShape& mesh, const MeshPlace& place);
MeshPlace placeOf(const MeshShape& mesh, Rank rank);

/// Layers [first, end) of a model.
struct LayerRange {
    int first = 0, end = 0;
    bool operator==(const LayerRange&) const = default;
};

/// How the ranks of a run divide its model and each batch, according to its settings.
struct StagePlan {
    MeshShape mesh;
    PipelineSchedule schedule;        ///< of a single step
    PipelineSchedule frozenSchedule;  ///< from step freezeAfter on; equal to `schedule` without frozen layers
    int frozenLayers = 0;
    std::int64_t freezeAfter = 0;
    bool splitsBackward = false;    ///< some weight gradients are computed separately from input gradients
    std::vector<LayerRange> parts;  ///< from the input on; the schedule places them on the stages

    /// There is no flush between batches: 1F1B continues through the whole run, with several versions of the
    /// weights.
    bool streams() const { return schedule.weights != WeightUse::Latest; }
    /// An update after every micro-batch (PipeDream), not after every batch.
    bool updatesEachMicroBatch() const { return schedule.weights == WeightUse::Stashed; }
    int microBatches() const { return schedule.microBatches; }
    int chunks() const { return schedule.chunks; }
    int partOf(int stage, int chunk) const { return schedule.partOf(stage, chunk); }
    int stageOf(int part) const { return schedule.stageOf(part); }
    int chunkOf(int part) const { return schedule.chunkOf(part); }
    bool frozenAt(Step step) const { return frozenLayers > 0 && step.value >= freezeAfter; }
    const PipelineSchedule& scheduleAt(Step step) const { return frozenAt(step) ? frozenSchedule : schedule; }
};

/// The schedule that the settings ask for, on `stageCount` stages. Throws BadInput naming the setting.
PipelineSchedule scheduleOf(const StagesSpec& stages, int stageCount);
/// The model chunks on each stage. V schedules and manual orders imply theirs, whatever `stages.chunks` is.
int chunksOf(const StagesSpec& stages);

/// Only for algorithms that divide the model. Throws BadInput naming the setting: more stages than layers, or
/// an order by hand that is incomplete or can never end.
StagePlan planStages(const RunSpec& spec, const ModelPlan& model);
/// The `split_points` that balance the time of the stages on workers of unequal speed. The run must be valid.
std::vector<int> splitPointsBySpeed(const RunSpec& spec, const ModelPlan& model);

/// The times of a micro-batch's passes on a part of the model, in virtual time; exact to the picosecond on
/// equal devices. Times given in the settings are those of a whole stage, which its chunks divide.
class PartCosts {
  public:
    PartCosts(const RunSpec& spec, const ModelPlan& model, const StagePlan& plan);
    struct Passes {
        Picoseconds forward{0}, backwardInput{0}, backwardWeight{0};
    };
    /// If the first layers are frozen their gradients take no time (except for given times, which are those
    /// of a stage whatever it trains). The backward pass of the first trained part above frozen ones is only
    /// W, which then includes the gradients inside the part that its weights need.
    Passes of(int part, Rank rank, std::int64_t samples, bool frozen = false) const;
    /// Time to update `parameters` of the model's.
    Picoseconds update(Rank rank, std::int64_t parameters) const;

  private:
    Passes withoutOverhead(int part, Rank rank, std::int64_t samples, bool frozen) const;

    const RunSpec& spec_;
    const ModelPlan& model_;
    const StagePlan& plan_;
    CostModel costs_;
    /// The share of a part's arithmetic that each tensor rank does.
    struct Share {
        double forward = 1, backwardInput = 1, backwardWeight = 1;
    };
    std::vector<Share> shares_;
};

/// The same in seconds, for a full batch of replica 0 on an idle network: input for simulating the schedule.
StageTimes stageTimes(const RunSpec& spec, const ModelPlan& model, const StagePlan& plan);

/// Figures of a stage, for display.
struct StageFigures {
    std::vector<LayerRange> parts;
    std::int64_t parameters = 0;  ///< of all its tensor ranks together
    double seconds = 0;           ///< forward and backward of one micro-batch
    double peakActivations = 0;   ///< in micro-batches
};
std::vector<StageFigures> stageFigures(const RunSpec& spec, const ModelPlan& model, const StagePlan& plan);

/// The parts of a divided model that a rank holds, one for each chunk.
std::vector<ModelPart> partsOf(const ModelPlan& model, const StagePlan& plan, const MeshPlace& place);

}  // namespace rondo
