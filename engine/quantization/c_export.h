#pragma once

#include <string>

#include "engine/quantization/quantized_model.h"
#include "engine/quantization/raw_inputs.h"

namespace rondo {

/// Generates a dependency-free C99 file for 8- to 64-bit targets. It holds the quantised parameters, a static
/// activation arena, and `rondo_scores`, which matches QuantizedModel::forward bit for bit. With -DRONDO_MAIN
/// it compiles to a program that reads samples from standard input and prints their predicted classes.
///
/// `title` and the names in `data` may be any text; they are escaped so that they cannot end a comment. If
/// `data` has raw inputs, the file also defines `rondo_encode`.
std::string cFileOf(const QuantizedModel& model, const ModelFootprint& footprint, const std::string& title,
                    const ExportedData& data = {});

/// Explains why this model's C file does not compile for AVR, or returns an empty string if it does.
std::string avrLimitOf(const ModelPlan& plan, Precision precision);

}  // namespace rondo
