#pragma once

#include <span>
#include <string>

#include "engine/model/model_plan.h"
#include "engine/quantization/raw_inputs.h"

namespace rondo {

/// The bytes of a TorchScript file of a model, which torch.jit.load opens without any code of Rondo's. Its
/// parameters have the names of a weights file. It takes samples as the model gets them, [batch, …], pixels
/// from 0 to 1, and returns what Replica::forward does. The metadata of `data` become string attributes of
/// the module, and its raw inputs replace the input described here.
std::string torchScriptOf(const ModelPlan& plan, std::span<const float> weights,
                          const ExportedData& data = {});

}  // namespace rondo
