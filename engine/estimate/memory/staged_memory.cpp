#include <algorithm>
#include <numeric>
#include <utility>

#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/estimate/memory/strategy_memory.h"
#include "engine/model/large/stage_memory.h"
#include "engine/model/saved_activations.h"

namespace rondo {

namespace {

/// Follows a stage's schedule. A subclass says what the parts of the model weigh.
class StagedMemory : public StrategyMemory {
  public:
    explicit StagedMemory(const ResolvedRun& run)
        : spec_(run.spec()), model_(run.model()), plan_(planStages(spec_, model_)) {}

    MemoryLevel standing(Rank rank) const override { return stages_[static_cast<std::size_t>(roleOf(rank))]; }
    int roleOf(Rank rank) const override { return placeOf(plan_.mesh, rank).stage; }
    StepMemory::Spans spans() const override { return StepMemory::Spans::ByPhase; }

    /// Without flushes, these are all passes from the step's first to its last, also those of other steps.
    std::vector<MemoryPass> passes(Rank worker, std::int64_t samples, Step step) const override {
        const int stage = roleOf(worker);
        const PipelineSchedule& schedule = plan_.scheduleAt(step);
        // The pipeline is full after this many batches, so earlier ones make no difference.
        const int lead =
            plan_.streams() ? std::min(step.value, plan_.mesh.pipeline / plan_.microBatches() + 1) : 0;
        const int first = step.value - lead;
        StageStream stream(schedule, stage,
                           plan_.streams() ? std::max<std::int64_t>(batches() - first, lead + 1) : 1);
        std::vector<MemoryPass> passes;
        std::int64_t held = 0;
        std::size_t remaining = schedule.stages[static_cast<std::size_t>(stage)].size();
        for (bool begun = false; remaining > 0;) {
            const auto next = stream.next();
            if (!next) break;
            if (next->batch == lead && !std::exchange(begun, true)) passes.clear();
            if (next->batch == lead) --remaining;
            perform(next->op, Step{first + static_cast<std::int32_t>(next->batch)}, stage, samples, held,
                    passes);
        }
        return passes;
    }

  protected:
    /// What a part keeps of one micro-batch for its backward pass.
    virtual std::int64_t savedBytes(int part, std::int64_t samples, bool frozen) const = 0;
    std::int64_t batches() const { return spec_.stop.steps.value_or(StageStream::kManyBatches); }

    const RunSpec& spec_;
    const ModelPlan& model_;
    const StagePlan plan_;
    std::vector<MemoryLevel> stages_;

  private:
    void perform(const PipelineOp& op, Step step, int stage, std::int64_t batch, std::int64_t& held,
                 std::vector<MemoryPass>& passes) const {
        const PipelineSchedule& schedule = plan_.scheduleAt(step);
        const int part = schedule.partOf(op, stage);
        const LayerRange& layers = plan_.parts[static_cast<std::size_t>(part)];
        const auto [begin, end] = chunkOf(batch, plan_.microBatches(), op.microBatch);
        const bool trained = part >= schedule.frozenParts, fused = op.pass == Pass::Backward;
        const std::int64_t saved = trained ? savedBytes(part, end - begin, plan_.frozenAt(step)) : 0;
        const std::int64_t afterForward =
            trained && schedule.recompute
                ? cappedBytes(inputBytesPerSample(model_, layers.first), end - begin)
                : saved;
        const auto add = [&](Phase phase, std::int64_t change) {
            const bool both = fused && phase == Phase::BackwardInput;
            passes.push_back({phase, both, layers, step.value, op.microBatch, op.chunk, both ? 2.0 : 1.0,
                              held, held + change});
            held += change;
        };
        if (op.pass == Pass::Forward) return add(Phase::Forward, afterForward);
        if (schedule.recompute && schedule.beginsBackward(op.pass, part))
            add(Phase::Recompute, saved - afterForward);
        add(op.pass == Pass::BackwardWeight ? Phase::BackwardWeight : Phase::BackwardInput,
            schedule.freesActivations(op.pass, part) ? -saved : 0);
    }
};

/// A model that Rondo trains, in 32 bits.
class TrainedStagesMemory final : public StagedMemory {
  public:
    explicit TrainedStagesMemory(const ResolvedRun& run) : StagedMemory(run), saved_(plan_.parts.size()) {
        stages_.reserve(static_cast<std::size_t>(plan_.mesh.pipeline));
        for (int stage = 0; stage < plan_.mesh.pipeline; ++stage) stages_.push_back(measure(stage));
    }

  private:
    struct Saved {
        std::int64_t whole = 0, frozen = 0;  ///< per sample, before and after layers are frozen
    };

    MemoryLevel measure(int stage) {
        const std::vector<ModelPart> parts = partsOf(model_, plan_, {.stage = stage});
        std::int64_t parameters = 0, trained = 0;
        for (int chunk = 0; chunk < plan_.chunks(); ++chunk) {
            const ModelPart& part = parts[static_cast<std::size_t>(chunk)];
            const auto sum = [&](int frozenLayers) {
                const auto bytes =
                    savedBytesPerSample(model_, part.plan.layers, part.firstLayer, frozenLayers);
                return std::accumulate(bytes.begin(), bytes.end(), std::int64_t{0});
            };
            saved_[static_cast<std::size_t>(plan_.partOf(stage, chunk))] = {sum(0), sum(plan_.frozenLayers)};
            parameters += part.parameters();
        }
        for (const FloatRange& range :
             learningRanges(parts, plan_.frozenAt(Step{0}) ? plan_.frozenLayers : 0))
            trained += range.size();
        MemoryLevel level = trainingState(spec_, parameters, trained);
        level[MemoryKind::Buffers] +=
            level[MemoryKind::Parameters] * (weightVersions(plan_.schedule, stage, batches()) - 1);
        return level;
    }

    std::int64_t savedBytes(int part, std::int64_t samples, bool frozen) const override {
        const Saved& saved = saved_[static_cast<std::size_t>(part)];
        return cappedBytes(frozen ? saved.frozen : saved.whole, samples);
    }

    std::vector<Saved> saved_;  ///< by part
};

/// Each GPU of a large model's stage. Its buffers are not resolved in time.
class LargeStagesMemory final : public StagedMemory {
  public:
    LargeStagesMemory(const ResolvedRun& run, const LargeRun& large) : StagedMemory(run) {
        stages_.reserve(static_cast<std::size_t>(plan_.mesh.pipeline));
        for (int stage = 0; stage < plan_.mesh.pipeline; ++stage) {
            stages_.push_back(peakLevel(memoryOfStage(large, stage)));
            stages_.back()[MemoryKind::Activations] = 0;
        }
        saved_.reserve(plan_.parts.size());
        for (std::int64_t part = 0; part < std::ssize(plan_.parts); ++part)
            saved_.push_back(cappedBytes(partActivationBytes(large, part), 1));
    }

  private:
    std::int64_t savedBytes(int part, std::int64_t, bool) const override {
        return saved_[static_cast<std::size_t>(part)];
    }

    std::vector<std::int64_t> saved_;  ///< by part
};

}  // namespace

std::unique_ptr<StrategyMemory> stagedMemory(const ResolvedRun& run) {
    if (const auto large = largeRunOf(run.spec())) return std::make_unique<LargeStagesMemory>(run, *large);
    return std::make_unique<TrainedStagesMemory>(run);
}

}  // namespace rondo
