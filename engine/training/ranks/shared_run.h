#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/algorithms/make_algorithm.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/comm/runtime.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/data/batches/batch_shares.h"
#include "engine/data/dataset.h"
#include "engine/events/event_sink.h"
#include "engine/model/bucket_plan.h"
#include "engine/model/cost_model.h"
#include "engine/model/learning_rates.h"
#include "engine/training/ranks/step_gate.h"
#include "engine/training/ranks/step_reporter.h"
#include "engine/training/ranks/torch_clients.h"
#include "engine/training/ranks/torch_stage.h"

namespace rondo {

/// What a run gives to its ranks in this process. All of it outlives them.
struct RankInputs {
    const RunSpec& spec;
    const Dataset& data;
    const ModelPlan& model;
    /// Weights of the whole model at the beginning; empty: each rank draws them from the seed, which only a
    /// model in parts can't.
    std::span<const float> initial;
    Runtime& runtime;
    EventSink& sink;
    EpochOrders& orders;
    StepReporter& reporter;
    StageObserver& bubbles;  ///< used only where the model is in parts
    FaultPlan& faults;
    std::uint32_t run = 0;
    std::int64_t plannedSteps = 0;                 ///< 0: until a condition stops the run
    BatchPlan::Start start{Step{0}, {}};           ///< where these ranks start
    ClientData* clients = nullptr;                 ///< only in runs with clients
    std::vector<BatchPlan::Start> ownStarts = {};  ///< by worker, if they don't all begin at `start`
    StepGate* gate = nullptr;                      ///< only in simulated runs whose steps overlap

    const BatchPlan::Start& startOf(Rank worker) const {
        return ownStarts.empty() ? start : ownStarts[worker.index()];
    }
    bool replaying() const { return gate && gate->replaying(); }
};

/// Shared by all ranks of a run in this process, with what follows from the settings; outlives them.
struct SharedRun : RankInputs {
    /// Throws BadInput as CostModel does.
    explicit SharedRun(const RankInputs& inputs);

    const Algorithm algorithm;
    const CostModel costs;
    const LearningRates rates;
    const std::vector<BucketRange> buckets;
    const std::optional<BatchShares> batchShares;  ///< only if a simulated run divides the batch by speed
    const std::optional<SharedParts> parts;        ///< only with model parallelism
};

/// Whether run time is the modelled time of the clients' devices, not of the cores that train for them.
inline bool hasDeviceTimes(const SharedRun& shared) {
    return shared.clients && shared.clients->clock;
}

/// The weights of the whole model as the seed makes them; empty when modelled.
std::vector<float> firstWeights(const RunSpec& spec, const ModelPlan& model);

/// The chance that a part of a step fails, which only map and reduce has.
FaultPlan::TaskFailures taskFailuresOf(const RunSpec& spec);

}  // namespace rondo
