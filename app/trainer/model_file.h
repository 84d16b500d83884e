#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/training/checkpoint/weights_file.h"

namespace rondo::cli {

/// Writes a trained model for other programs; `kind` is "onnx" (onnx_file.h), "torch"
/// (engine/training/tensors/torch_script.h) or "c" (engine/quantization/c_export.h). Throws
/// BadInput, also for an unknown kind. Unless `rawInputs` says otherwise, ONNX and TorchScript take raw
/// inputs if the model has any. Returns a sentence on what they take, or nothing if that is not known.
std::string exportModel(const SavedModel& model, std::string_view kind, const std::string& file,
                        std::optional<bool> rawInputs = {});

/// The kind that a file's name asks for: "onnx" for .onnx, "c" for .c, "torch" for .pt and .torchscript, else
/// empty.
std::string_view modelKindOf(std::string_view file);

}  // namespace rondo::cli
