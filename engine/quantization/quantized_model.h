#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/quantization/float_model.h"
#include "engine/quantization/model_footprint.h"

namespace rondo {

/// Affine quantisation parameters: real value = (quantised value − zeroPoint) · scale.
struct QuantizationParams {
    double scale = 1;
    std::int32_t zeroPoint = 0;
};

struct QuantizedLayer {
    FusedLayer shape;
    std::vector<std::int8_t> weights;  ///< [output channel][row][column][input channel]
    std::vector<double> weightScales;  ///< per output channel: real weight ≈ integer · scale
    std::vector<std::int32_t> biases;  ///< per output channel, at the accumulator's scale
    /// Per output channel: output = accumulator · multiplier / 2^shift.
    std::vector<std::uint32_t> multipliers;
    int shift = 1;              ///< 1 to 62
    QuantizationParams output;  ///< a pooling layer keeps those of its input
};

/// Post-training static quantisation with integer-only inference, following Jacob et al. 2018 ("Quantization
/// and Training of Neural Networks for Efficient Integer-Arithmetic-Only Inference"):
///
/// - Weights are quantised symmetrically per output channel, to −127…127 (int8) or −7…7 (int4).
/// - Activations are quantised per tensor to 0…255, with a scale and zero point from calibration. Pixels and
///   ReLU outputs have zero point 0.
/// - Accumulators are int32, and the scales are chosen so that no input can overflow them.
/// - Requantisation applies a 32-bit multiplier and a right shift in 64-bit arithmetic, rounds half away from
///   zero, and saturates. It shifts only magnitudes, never negative numbers.
/// - The last layer outputs fixed-point logits ("scores") in units of 1/1024.
///
/// Results are therefore bit-identical on every machine, and in the exported C file (c_export.h).
class QuantizedModel {
  public:
    static constexpr int kLogitScale = 1024;

    /// Throws BadInput if the model has an unsupported layer or `ranges` belongs to another model.
    QuantizedModel(const ModelPlan& plan, std::span<const float> weights, const ActivationRanges& ranges,
                   Precision precision);

    struct Outputs {
        std::vector<std::vector<std::int16_t>> layers;  ///< each hidden layer's output minus its zero point
        std::vector<std::int32_t> scores;
    };
    /// Runs inference on a quantised, channels-last sample. Thread-safe.
    Outputs forward(std::span<const std::uint8_t> sample) const;

    /// Quantises a sample with the input's scale and zero point. Pixels keep their values.
    std::vector<std::uint8_t> quantizeInput(const Samples& samples, std::int64_t index) const;

    const std::vector<QuantizedLayer>& layers() const { return layers_; }
    const QuantizationParams& input() const { return input_; }
    Precision precision() const { return precision_; }

  private:
    QuantizationParams input_;
    std::vector<QuantizedLayer> layers_;
    Precision precision_;
};

}  // namespace rondo
