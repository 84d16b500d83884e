#include "engine/data/images/image_transforms.h"

#include <algorithm>
#include <cmath>

#include "engine/base/random.h"

namespace rondo {

namespace {

/// In the units of the schema. A constant channel gets a deviation of 1.
Normalisation channelStatistics(const Samples& images, const ImageSchema& schema) {
    const auto channels = static_cast<std::size_t>(images.shape.dims[0]);
    std::vector<float> image(static_cast<std::size_t>(images.shape.features()));
    const std::size_t area = image.size() / channels;
    std::vector<double> sums(channels), squares(channels);
    for (std::int64_t sample = 0; sample < images.size(); ++sample) {
        images.gather({&sample, 1}, image);
        for (std::size_t channel = 0; channel < channels; ++channel)
            for (const double value : std::span(image).subspan(channel * area, area)) {
                sums[channel] += value;
                squares[channel] += value * value;
            }
    }
    constexpr double kMinVariance = 1e-9;
    const double count = static_cast<double>(area) * static_cast<double>(images.size());
    const double black = schema.keepsValues ? schema.black : 0,
                 range = schema.keepsValues ? schema.white - black : 1;
    Normalisation statistics;
    for (std::size_t channel = 0; channel < channels; ++channel) {
        const double mean = sums[channel] / count, variance = squares[channel] / count - mean * mean;
        statistics.mean.push_back(black + range * mean);
        statistics.std.push_back(variance > kMinVariance ? range * std::sqrt(variance) : 1);
    }
    return statistics;
}

Normalisation identityFor(const SampleShape& shape) {
    const auto channels = static_cast<std::size_t>(shape.dims[0]);
    return {std::vector<double>(channels, 0), std::vector<double>(channels, 1)};
}

/// Another split of the same images moves their statistics slightly, which is harmless.
bool scaleAlike(const Normalisation& a, const Normalisation& b) {
    if (a.mean.size() != b.mean.size()) return false;
    for (std::size_t i = 0; i < a.mean.size(); ++i)
        if (std::max(std::abs(a.mean[i] - b.mean[i]), std::abs(a.std[i] - b.std[i])) > 0.1 * a.std[i])
            return false;
    return true;
}

template <class Pixel>
void cropAndFlip(const ImageTransforms& transforms, const SampleShape& shape, std::uint64_t key,
                 Pixel* image) {
    const std::vector<Pixel> original(image, image + shape.features());
    const std::int64_t height = shape.dims[1], width = shape.dims[2], padding = transforms.cropPadding;
    Random random(seedFor(key, "augmentation"));
    const auto offset = [&] {
        return static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(2 * padding + 1))) - padding;
    };
    const std::int64_t top = offset(), left = offset();
    const bool flips = transforms.flip && random.below(2) == 1;
    for (std::int64_t channel = 0; channel < shape.dims[0]; ++channel)
        for (std::int64_t y = top; y < top + height; ++y)
            for (std::int64_t column = 0; column < width; ++column) {
                const std::int64_t x = left + (flips ? width - 1 - column : column);
                const bool inside = y >= 0 && y < height && x >= 0 && x < width;
                *image++ =
                    inside ? original[static_cast<std::size_t>((channel * height + y) * width + x)] : 0;
            }
}

}  // namespace

DataSchema normalisedSchema(const Dataset& data, const ImageTransforms& transforms,
                            const std::optional<ImageSchema>& trained) {
    DataSchema schema = data.schema;
    if (!schema.image) return schema;
    ImageSchema& image = *schema.image;
    // The notes of a resumed run have that of its normalisation already.
    std::erase_if(schema.notes, [](const std::string& note) {
        return note.find(" are normalised with mean ") != std::string::npos;
    });
    Normalisation& scaling = image.normalisation;
    const Normalisation& given = transforms.given;
    if (!transforms.normalise && given.empty()) {
        // Arrays with negative values are normalised already, unless the model was trained on such arrays
        // too.
        if (!trained || std::ssize(trained->normalisation.mean) != data.train.shape.dims[0] ||
            (image.black < 0) != (trained->black < 0))
            return schema;
        scaling = trained->normalisation;
        schema.notes.push_back(image.inputsText() + ", as when the initial weights were trained");
        return schema;
    }
    if (!image.keepsValues && std::ranges::any_of(given.mean, [](double mean) { return mean > 1; }))
        throw BadInput(
            Problem{"data.mean",
                    "is above 1, but the pixels range from 0 to 1; divide data.mean and data.std by 255"});
    scaling = transforms.normalise ? channelStatistics(data.train, image) : identityFor(data.train.shape);
    for (std::size_t channel = 0; channel < scaling.mean.size(); ++channel) {
        if (!given.mean.empty()) scaling.mean[channel] = given.mean[channel % given.mean.size()];
        if (!given.std.empty()) scaling.std[channel] = given.std[channel % given.std.size()];
    }
    schema.notes.push_back(image.inputsText());
    if (trained && !scaleAlike(scaling, trained->normalisation))
        schema.warnings.push_back(
            "The initial weights expect other inputs than data.normalise, data.mean and data.std give them. "
            "Their schema says: " +
            trained->inputsText());
    return schema;
}

void followSchema(ModelPlan& model, const DataSchema& schema) {
    if (!schema.image || !model.input.isImage()) return;
    const ImageSchema& image = *schema.image;
    Normalisation scaling = image.normalisation;
    if (image.keepsValues && (image.black != 0 || image.white != 1)) {
        if (scaling.empty()) scaling = identityFor(model.input);
        for (double& mean : scaling.mean) mean = (mean - image.black) / (image.white - image.black);
        for (double& deviation : scaling.std) deviation /= image.white - image.black;
    }
    model.setNormalisation(scaling);
}

void augment(const ImageTransforms& transforms, const SampleShape& shape, std::span<const std::uint64_t> keys,
             std::span<float> images) {
    for (std::size_t i = 0; i < keys.size(); ++i)
        cropAndFlip(transforms, shape, keys[i], &images[i * static_cast<std::size_t>(shape.features())]);
}

Samples augmented(const ImageTransforms& transforms, Samples images) {
    for (std::size_t i = 0; i < images.labels.size(); ++i)
        cropAndFlip(transforms, images.shape, i,
                    &images.pixels[i * static_cast<std::size_t>(images.shape.features())]);
    return images;
}

}  // namespace rondo
