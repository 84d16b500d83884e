#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/quantization/fused_layers.h"

namespace rondo {

struct WeightedLayer {
    FusedLayer shape;
    std::vector<float> weights;  ///< [output channel][row][column][input channel]
    std::vector<float> biases;   ///< one per output channel
};

/// Fuses a trained model's layers and folds batch normalisation into their weights. Throws BadInput if the
/// model has an unsupported layer (fused_layers.h).
std::vector<WeightedLayer> fusedWeights(const ModelPlan& plan, std::span<const float> weights);

/// The floating-point reference for calibration and error measurement. It is plain C++ with a fixed summation
/// order, so results are bit-identical on every machine. Thread-safe.
class FloatModel {
  public:
    /// With `fp16`, weights and activations are rounded to half precision.
    explicit FloatModel(std::vector<WeightedLayer> layers, bool fp16 = false);
    /// Returns every layer's output for a channels-last sample. The last one holds the logits.
    std::vector<std::vector<float>> forward(std::span<const float> sample) const;

  private:
    std::vector<WeightedLayer> layers_;  ///< with weights as [row][column][input channel][output channel]
    const bool fp16_;
};

/// Returns one sample as floats in channels-last (HWC) layout.
std::vector<float> channelsLastSample(const Samples& samples, std::int64_t index);

/// The observed range of a tensor, widened to include 0 so that 0 is exactly representable.
struct ValueRange {
    float min = 0, max = 0;
    bool operator==(const ValueRange&) const = default;
};

/// The range of the input, followed by the range of each fused layer's output.
using ActivationRanges = std::vector<ValueRange>;

inline constexpr std::int64_t kMaxCalibrationSamples = 256;
/// Min-max calibration on the first kMaxCalibrationSamples training samples. Large models use fewer, to
/// finish in a second or two. Throws BadInput for an unsupported layer, a shape mismatch or a non-finite
/// activation.
ActivationRanges calibrateRanges(const ModelPlan& plan, std::span<const float> weights, const Samples& train);

}  // namespace rondo
