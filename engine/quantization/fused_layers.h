#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/model/model_plan.h"

namespace rondo {

/// The shape of a channels-last (HWC) feature map. A vector is a 1 × 1 feature map.
struct FeatureMapShape {
    std::int64_t height = 1, width = 1, channels = 0;
    std::int64_t elements() const { return height * width * channels; }
};

/// A convolution fused with the batch normalisation, max pooling and ReLU that follow it, so that only the
/// next layer's input is ever stored. A linear layer is a 1 × 1 convolution.
struct FusedLayer {
    std::string name;  ///< "conv1"
    FeatureMapShape input, output;
    bool weighted = true;  ///< false for a pooling layer that could not be fused into a convolution
    std::int64_t kernel = 1, padding = 0, stride = 1;
    std::int64_t pool = 1, poolStride = 1;  ///< pooling window and stride; equal if `weighted`
    bool relu = false;
    bool normalisesInput = false;  ///< a 1 × 1 convolution with the model's normalisation as its weights

    // Offsets into the model's flat parameter vector.
    std::int64_t weightOffset = 0;
    bool bias = true;
    std::size_t zeroChannels = 0;  ///< the first output channels, which the model does not store
    std::optional<std::int64_t> batchNormOffset = {};
    FeatureMapShape flattened = {};  ///< a linear layer's input shape before it was flattened in CHW order

    std::int64_t weightsPerChannel() const { return weighted ? kernel * kernel * input.channels : 0; }
    std::int64_t weights() const { return weightsPerChannel() * output.channels; }
    /// Multiply-accumulate operations (MACs) per sample, excluding those on zero padding.
    std::int64_t multiplications() const;
};

/// Fuses linear, convolution, max-pooling, ReLU and flatten layers, and batch normalisation directly after a
/// layer. The first unsupported layer is returned as a problem.
Result<std::vector<FusedLayer>> fuseLayers(const ModelPlan& plan);

}  // namespace rondo
