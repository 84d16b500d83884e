#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "engine/base/rank_state.h"
#include "engine/spec/run_spec.h"
#include "engine/training/tensors/torch.h"

namespace rondo {

/// Updates weights by gradients, both flat ranges of equal length: a rank's whole model or a part of it.
/// Keeps its state for that range, which is equal at all ranks that make the same updates. The formulas are
/// LibTorch's, whose own optimisers can't work on views of one buffer. The state lives on the weights'
/// device.
class Optimizer {
  public:
    virtual ~Optimizer() = default;
    /// `rate`: a factor on the learning rate.
    virtual void update(torch::Tensor& weights, const torch::Tensor& gradients, double rate) = 0;
    void update(torch::Tensor& weights, const torch::Tensor& gradients) { update(weights, gradients, 1); }

    /// Adds its state under "NAME.…": an optimiser that restores it continues with the same bits.
    virtual void save(RankState& into, const std::string& name = "optimizer") const = 0;
    /// Replaces its state by that of an optimiser of the same kind for as many parameters; without a saved
    /// one it starts anew. Throws BadInput, unchanged, if the state doesn't fit.
    virtual void restore(const RankState& from, std::int64_t parameters,
                         const std::string& name = "optimizer") = 0;
};

std::unique_ptr<Optimizer> makeOptimizer(const OptimizerSpec& spec);

}  // namespace rondo
