#pragma once

#include <boost/json/value.hpp>
#include <span>
#include <string_view>

#include "engine/quantization/float_model.h"

namespace rondo {

// Small samples of a quantised model that show what quantisation does.

/// Up to 12 weights of the first layer's first output channel, evenly spaced and including the largest one:
/// `layer`, `float32`, and for `int8` and `int4` their `integers` and the channel's `scale`. Throws BadInput
/// like QuantizedModel.
boost::json::value weightSampleOf(const ModelPlan& plan, std::span<const float> weights,
                                  const ActivationRanges& ranges);

/// The essential passages of an exported C file (c_export.h), in the file's order. Each has the name of its
/// `part` (weights, arithmetic or layers), its `first_line` counted from 1, and its unchanged `lines`.
boost::json::value cExcerptOf(std::string_view file);

}  // namespace rondo
