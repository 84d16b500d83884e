#pragma once

#include <array>
#include <cstdint>

#include "engine/model/large/gpu_group.h"
#include "engine/model/large/layer_activations.h"
#include "engine/model/large/parallel_plan.h"

namespace rondo {

/// The seconds of one pass over one micro-batch on one GPU, through a layer or through a part of the model.
/// Its pieces follow each other: what overlaps with computation is not included.
struct PassCost {
    double compute = 0;
    double recompute = 0;       ///< at the start of a backward pass
    double tensorTransfer = 0;  ///< the collectives among the tensor ranks
    double shardTransfer = 0;   ///< the time in which it waits for ZeRO's all-gathers and reduce-scatters
    /// The message to the next part. It blocks the sender, and the receiver can start when it ends.
    double send = 0;
    /// The payload that the GPU sends to tensor ranks, to replicas and to the next part.
    double tensorBytes = 0, shardBytes = 0, sendBytes = 0;
    double expertTransfer = 0;  ///< the all-to-alls that dispatch tokens to experts and combine their outputs
    double contextTransfer = 0;  ///< the time in which ring attention waits for keys and values
    double expertBytes = 0, contextBytes = 0;

    double seconds() const {
        return compute + recompute + tensorTransfer + expertTransfer + contextTransfer + shardTransfer + send;
    }
    double collectiveBytes() const { return tensorBytes + expertBytes + contextBytes + shardBytes; }
};

/// What a stage does after its last backward pass, in this order and in seconds.
struct StepEndCost {
    double gradientTransfer = 0;                   ///< as far as the backward pass does not hide it
    double update = 0;                             ///< the optimiser step
    double parameterTransfer = 0;                  ///< the all-gather of ZeRO
    double gradientBytes = 0, parameterBytes = 0;  ///< the payload that the GPU sends

    double seconds() const { return gradientTransfer + update + parameterTransfer; }
};

/// The cost model of large runs, which the planner and the simulator share. The plan must be valid. The
/// manual's page on large models has the formulas, and lists what is not modelled.
class StageCosts {
  public:
    explicit StageCosts(const LargeRun& run);

    PassCost forward(std::int64_t part) const;
    PassCost backward(std::int64_t part) const;
    StepEndCost stepEnd(std::int64_t stage) const;

  private:
    struct Passes {
        PassCost forward, backward;
    };
    /// A layer or an end of the model on one GPU.
    struct Unit {
        /// Of the forward pass over one sequence, before tensor and context ranks divide them.
        double matrixFlops = 0, attentionFlops = 0;
        double activationBytes = 0;
        double parameters = 0, trained = 0;
    };
    Passes computePasses(const Unit& unit) const;
    double attentionSeconds(double flops) const;
    double matmulSeconds(double flops) const;
    double flopsPerGpu(double ofSequence) const;
    Passes layerPasses(LayerKind kind) const;
    void addTensorAllReduces(PassCost& pass, double count) const;
    void addAllToAlls(PassCost& pass, double tokenBytes) const;
    void addRing(PassCost& pass, LayerKind kind, double factor) const;
    void addSharding(Passes& passes, const LocalParameters& held, const LocalParameters& trained) const;
    double exposedSeconds(double gradientTransfer, std::int64_t stage, std::int64_t trained) const;
    PassCost pass(std::int64_t part, PassCost Passes::*direction, std::int64_t receiver) const;

    LargeRun run_;
    LayerActivations activations_;
    GpuGroup tensorRanks_, shards_, copies_, expertShards_, expertCopies_;
    std::array<Passes, LayerKind::kCount> layers_;
    Passes embedding_, head_;
};

}  // namespace rondo
