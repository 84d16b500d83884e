#pragma once

#include "engine/model/large/parallel_plan.h"

namespace rondo {

/// The bytes that the forward pass of one micro-batch produces on one GPU and that the backward pass needs.
struct LayerActivations {
    LayerActivations(const LanguageModel& model, const ParallelPlan& plan, LayerKind kind = {});

    double hidden;  ///< one 16-bit tensor between two layers, before tensor ranks divide it: 2sbh/c
    double input;   ///< the part of it that this GPU holds
    double scores;  ///< the attention scores of a layer; none with FlashAttention
    double layer;   ///< everything in a layer, including the scores
    double kept;    ///< what a layer keeps despite recomputation
    double routed;  ///< the tokens that this GPU dispatches to experts, counting each once
    double logits;  ///< of the output layer, in 32 bits
    double loss;    ///< the peak of the output layer and the loss, in their backward pass
};

}  // namespace rondo
