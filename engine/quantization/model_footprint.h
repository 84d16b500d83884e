#pragma once

#include <cstdint>

#include "engine/base/names.h"
#include "engine/model/model_plan.h"

namespace rondo {

/// The number format for inference. Float (fp32) and Half (fp16) support every model. Int8 has 8-bit weights
/// and activations with 32-bit accumulators (quantized_model.h); Int4 is the same with 4-bit weights.
enum class Precision { Float, Half, Int8, Int4 };
constexpr auto namesOf(Precision) {
    return nameList("float", "half", "int8", "int4");
}

/// The memory and compute that a device needs for inference at batch size 1. For Int8 and Int4 the numbers
/// are exact for the exported C file (c_export.h), not counting about 1 kB of machine code.
struct ModelFootprint {
    std::int64_t flash = 0;            ///< bytes of weights, biases and requantisation multipliers
    std::int64_t ram = 0;              ///< bytes of the input, the activations and the logits
    std::int64_t multiplications = 0;  ///< multiply-accumulate operations (MACs) per sample
};

/// Takes microseconds. For Int8 and Int4, throws BadInput if a layer is unsupported (fused_layers.h).
ModelFootprint footprintOf(const ModelPlan& plan, Precision precision);

}  // namespace rondo
