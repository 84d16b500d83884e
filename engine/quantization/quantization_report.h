#pragma once

#include <boost/json/value.hpp>
#include <span>
#include <string>
#include <vector>

#include "engine/quantization/float_model.h"
#include "engine/quantization/model_footprint.h"

namespace rondo {

/// How a model performs on the test samples at one precision.
struct PrecisionResult {
    Precision precision = Precision::Float;
    ModelFootprint footprint;
    double accuracy = 0;
    double agreement = 1;  ///< the fraction of predictions that match those of fp32
    /// Each layer's relative RMS error against fp32. It includes the error inherited from earlier layers.
    std::vector<double> errors;
};

struct QuantizationReport {
    struct Layer {
        std::string name;
        std::int64_t parameters = 0;
    };
    std::vector<Layer> layers;
    std::int64_t samples = 0;             ///< how many test samples were evaluated, from the first
    std::vector<PrecisionResult> models;  ///< one for each precision
};

/// Evaluates the model in fp32, fp16, int8 and int4. Large models use only part of `test`, to finish within
/// seconds. Runs on all cores; the result does not depend on their number. Throws BadInput like
/// QuantizedModel.
QuantizationReport evaluateQuantization(const ModelPlan& plan, std::span<const float> weights,
                                        const ActivationRanges& ranges, const Samples& test);

boost::json::value toJson(const QuantizationReport& report);
/// A table for a terminal.
std::string textOf(const QuantizationReport& report);

}  // namespace rondo
