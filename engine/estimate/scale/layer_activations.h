#pragma once

#include "engine/estimate/scale/parallel_plan.h"

namespace rondo {

/// The bytes that the forward pass of one micro-batch produces on one GPU and that the backward pass needs.
struct LayerActivations {
    LayerActivations(const LanguageModel& model, const ParallelPlan& plan);

    double hidden;  ///< one whole 16-bit tensor between two layers: 2sbh
    double input;   ///< the part of it that this GPU holds
    double scores;  ///< the attention scores of a layer; none with FlashAttention
    double layer;   ///< everything in a layer, including the scores
    double kept;    ///< what a layer keeps despite recomputation
    double logits;  ///< of the output layer, in 32 bits
    double loss;    ///< the peak of the output layer and the loss, in their backward pass
};

}  // namespace rondo
