#pragma once

#include <span>
#include <string>

#include "engine/model/model_plan.h"
#include "engine/quantization/raw_inputs.h"

namespace rondo::cli {

/// The bytes of an ONNX file of a model, opset 13. Input "input", float [batch, …] as the model gets its
/// samples (pixels from 0 to 1); of sequences the symbols as whole numbers, int64 [batch, positions]. Output
/// "output": a logit for each class, or for least squares its estimate, [batch, classes] or [batch,
/// positions, classes]. The batch may have any size. Throws BadInput for more than 2 GB, which the format
/// can't hold. `data` becomes metadata, and its raw inputs replace the input described here.
std::string onnxOf(const ModelPlan& plan, std::span<const float> weights, const ExportedData& data = {});

}  // namespace rondo::cli
