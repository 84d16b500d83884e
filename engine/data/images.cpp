#include <thread>

#include "engine/core/plain_number.h"
#include "engine/core/shared_work.h"
#include "engine/core/text.h"
#include "engine/data/class_coverage.h"
#include "engine/data/data_files.h"
#include "engine/data/data_memory.h"
#include "engine/data/dataset.h"
#include "engine/data/file_problem.h"
#include "engine/data/held_back.h"
#include "engine/data/image_folder.h"
#include "engine/data/picture.h"

namespace rondo {

namespace {

constexpr std::size_t kMostImageValues = 1u << 30;  // of all samples together

/// Reads the pictures side by side, in their order. Of several bad ones the first is reported.
std::vector<std::uint8_t> readImages(const FileTree& files, const std::vector<LabelledImage>& images,
                                     const PictureFormat& format, int threads, const LoadWatch& watch) {
    const auto size = static_cast<std::size_t>(format.bytes());
    std::vector<std::uint8_t> pixels(images.size() * size);
    const std::thread::id caller = std::this_thread::get_id();
    shareWork(images.size(), threads, [&](std::size_t i) {
        if (watch.stop().stop_requested()) throw DataCancelled();
        if (i % 16 == 0 && std::this_thread::get_id() == caller)
            watch.at(static_cast<double>(i) / static_cast<double>(images.size()));
        readPicture(files, images[i].file, format, std::span(pixels).subspan(i * size, size));
    });
    watch.at(1);
    return pixels;
}

std::vector<LabelledImage> pickImages(const std::vector<LabelledImage>& images, const SampleNumbers& chosen) {
    std::vector<LabelledImage> all;
    all.reserve(chosen.size());
    for (const std::uint32_t i : chosen) all.push_back(images[i]);
    return all;
}

/// Sensors with 10, 12 or 14 bits store their values in 16-bit files. Empty if there are no such files.
std::optional<double> guessedWhiteLevel(const FileTree& files, const std::vector<LabelledImage>& images,
                                        const LoadOptions& options) {
    std::vector<int> brightest(images.size());
    shareWork(images.size(), options.threads, [&](std::size_t i) {
        if (options.watch.stop().stop_requested()) throw DataCancelled();
        brightest[i] = brightest16BitValue(files, images[i].file);
    });
    const int largest = brightest.empty() ? 0 : std::ranges::max(brightest);
    if (largest == 0) return std::nullopt;
    for (const int white : {256, 1023, 4095, 16383})
        if (largest <= white) return white;
    return PictureFormat{}.white;
}

}  // namespace

/// All pictures of a folder as findImages() finds them, scaled to one size by readPicture(). They are in
/// random order, and the seed chooses those that are held back.
Dataset ImagesData::load(const LoadOptions& options) const {
    const std::string expected(expectedPath);
    ImageFolder found = forDataPath(path, expected, [&] { return findImages(resolvedPath(path)); });
    const bool hasTest = !found.test.empty();
    const auto count = static_cast<std::int64_t>(found.train.size());
    const SampleChoice chosen =
        drawSamples(count, hasTest ? 0 : heldBackOf(count, test, path, "picture"), train, options.seed);
    if (!hasTest) found.test = pickImages(found.train, chosen.test);
    found.train = pickImages(found.train, chosen.train);

    PictureFormat format{side, colour};
    const auto values = static_cast<std::uint64_t>(format.bytes()) * (found.train.size() + found.test.size());
    if (values > kMostImageValues)
        throw BadInput(Problem{"data.side", std::to_string(side) + ": the pictures have " +
                                                std::to_string(values) + " values, expected at most " +
                                                std::to_string(kMostImageValues) +
                                                ": choose a smaller size or fewer samples"});
    requireMemoryForData(values, "the images of " + path);
    const std::optional<double> white = pixelMax ? pixelMax : forDataPath(path, expected, [&] {
        return guessedWhiteLevel(*found.files, use.privateRows ? found.test : found.train, options);
    });
    format.white = white.value_or(format.white);
    if (!pixelMax && format.white != PictureFormat{}.white)
        found.warnings.push_back(
            "The 16-bit images have no value above " + plainNumber(format.white) +
            ", so that value is read as white. Set data.pixel_max to choose another white level");
    const double learned =
        static_cast<double>(found.train.size()) / static_cast<double>(found.train.size() + found.test.size());
    const auto samplesOf = [&](const std::vector<LabelledImage>& images, double from, double to) {
        Samples samples;
        samples.shape = {shape().dims, static_cast<std::int64_t>(found.classes.size())};
        samples.pixels =
            readImages(*found.files, images, format, options.threads, options.watch.part(from, to));
        for (const LabelledImage& image : images) samples.labels.push_back(image.label);
        return samples;
    };
    return forDataPath(path, expected, [&] {
        Dataset data{samplesOf(found.train, 0, learned), samplesOf(found.test, learned, 1)};
        data.schema.classes = found.classes;
        data.schema.warnings = found.warnings;
        data.schema.fromTestRows = use.privateRows;
        data.schema.image = ImageSchema{.white = white.value_or(255)};
        data.schema.summary = counted(count, "image") + ", " + classesText(found.classes) + "; " +
                              std::to_string(found.test.size()) +
                              (hasTest ? " more for the test." : " of them held out for the test.");
        checkClassCoverage(data);
        return data;
    });
}

OwnSamples lookAt(const ImagesData& data) {
    return forDataPath(data.path, std::string(data.expectedPath), [&] {
        ImageFolder found = findImages(resolvedPath(data.path));
        return OwnSamples{{{data.shape().dims, static_cast<std::int64_t>(found.classes.size())},
                           static_cast<std::int64_t>(found.train.size())},
                          !found.test.empty(),
                          std::move(found.folders)};
    });
}

}  // namespace rondo
