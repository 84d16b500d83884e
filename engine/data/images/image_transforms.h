#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "engine/data/dataset.h"
#include "engine/model/model_plan.h"

namespace rondo {

/// The data's schema with the normalisation that the settings ask for. If they ask for none, that of the
/// `trained` model from which the run starts stays in force. Throws BadInput.
DataSchema normalisedSchema(const Dataset& data, const ImageTransforms& transforms,
                            const std::optional<ImageSchema>& trained);

/// Makes the model turn the pixels of Samples into the inputs that the schema describes.
void followSchema(ModelPlan& model, const DataSchema& schema);

/// Crops and flips each image as its key decides, like torchvision's RandomCrop with padding and
/// RandomHorizontalFlip.
void augment(const ImageTransforms& transforms, const SampleShape& shape, std::span<const std::uint64_t> keys,
             std::span<float> images);

/// The images as one training step could see them, for a preview.
Samples augmented(const ImageTransforms& transforms, Samples images);

}  // namespace rondo
