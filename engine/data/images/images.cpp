#include "engine/data/images/images.h"

#include <algorithm>
#include <limits>
#include <numeric>
#include <thread>
#include <utility>

#include "engine/base/plain_number.h"
#include "engine/base/platform/cores.h"
#include "engine/base/shared_work.h"
#include "engine/base/text.h"
#include "engine/data/class_coverage.h"
#include "engine/data/data_memory.h"
#include "engine/data/data_words.h"
#include "engine/data/dataset.h"
#include "engine/data/decoded_files.h"
#include "engine/data/file_problem.h"
#include "engine/data/folders/folder_layout.h"
#include "engine/data/held_back.h"
#include "engine/data/hold_out/test_choice.h"
#include "engine/data/kind_readers.h"
#include "engine/data/sample_summary.h"

namespace rondo {

namespace {

constexpr std::size_t kMostImageValues = 1u << 30;  // of all samples together

void readOrRecallPicture(const FileTree& files, const std::string& file, const PictureFormat& format,
                         std::span<std::uint8_t> out) {
    using Pixels = std::vector<std::uint8_t>;
    const Decoding decoding{"pixels " + std::to_string(format.side) + ' ' +
                                std::to_string(format.channels()) + ' ' + plainNumber(format.white) + ' ' +
                                file,
                            files.stampOf(file)};
    if (const auto kept = decoding.find<Pixels>()) {
        std::ranges::copy(*kept, out.begin());
        return;
    }
    readPicture(files, file, format, out);
    if (decoding.isWorthKeeping(out.size()))
        decoding.keep(std::make_shared<Pixels>(out.begin(), out.end()), out.size());
}

int findOrRecallBrightest(const FileTree& files, const std::string& file) {
    const Decoding decoding{"brightest " + file, files.stampOf(file)};
    if (const auto kept = decoding.find<int>()) return *kept;
    const int brightest = brightest16BitValue(files, file);
    decoding.keep(std::make_shared<int>(brightest), sizeof brightest);
    return brightest;
}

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
        readOrRecallPicture(files, images[i].file, format, std::span(pixels).subspan(i * size, size));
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
std::optional<double> guessedWhiteLevel(const FileTree& files, std::span<const LabelledImage> images,
                                        bool skipsNetpbm, const LoadOptions& options) {
    std::vector<int> brightest(images.size());
    shareWork(images.size(), options.threads, [&](std::size_t i) {
        if (options.watch.stop().stop_requested()) throw DataCancelled();
        if (!skipsNetpbm || !hasNetpbmName(images[i].file))
            brightest[i] = findOrRecallBrightest(files, images[i].file);
    });
    const int largest = brightest.empty() ? 0 : std::ranges::max(brightest);
    if (largest == 0) return std::nullopt;
    for (const int white : {256, 1023, 4095, 16383})
        if (largest <= white) return white;
    return PictureFormat{}.white;
}

ImageFolder imagesOf(const ImagesData& spec) {
    return findImages(resolvedPath(spec.path), {.clients = spec.clientFolders,
                                                .shallow = spec.shallowSearch,
                                                .earlierNames = spec.earlierNames,
                                                .recorded = recordedFiles(spec.use),
                                                .keepsStrays = spec.earlierReading});
}

std::string summaryOfImages(const ImagePlan& plan, const ImagesData& spec) {
    const bool isHeldOut = plan.data.schema.testSet != TestSet::Files;
    return summaryOfSamples(plan.data.train.shape, plan.folder.classes,
                            {plan.found, plan.data.test.size(), isHeldOut, spec.train});
}

void describeClientFolders(const ImageFolder& found, Dataset& data) {
    for (const LabelledImage& image : found.train) data.train.writers.push_back(image.client);
    for (const LabelledImage& image : found.test) data.testClients.push_back(image.client);
    data.schema.clientFolders = found.clients;
    data.schema.notes.push_back("The folders " + listOfNames(found.clients) +
                                " are read as clients. Turn off data.client_folders if they are the classes");
}

std::uint64_t plannedPixelValues(const ImagePlan& plan) {
    return static_cast<std::uint64_t>(plan.format.bytes()) *
           (plan.folder.train.size() + plan.folder.test.size());
}

}  // namespace

ImagePlan planImages(const ImagesData& spec, const LoadOptions& options, std::size_t maxProbed) {
    const std::string expected(spec.expectedPath);
    ImagePlan plan{forDataPath(spec.path, expected, [&] { return imagesOf(spec); }),
                   {spec.side, spec.colour}};
    ImageFolder& found = plan.folder;
    const bool hasTest = !found.test.empty();
    const auto count = static_cast<std::int64_t>(found.train.size());
    const SampleChoice chosen = drawSamples(
        count, hasTest ? 0 : heldBackOf(count, spec.test, spec.path, "image"), spec.train, options.seed);
    plan.places = chosen;
    if (!hasTest && spec.use.privateRows) requireRandomTestSet(spec.holdOut, {});
    if (!hasTest) found.test = pickImages(found.train, chosen.test);
    found.train = pickImages(found.train, chosen.train);

    const std::uint64_t values = plannedPixelValues(plan);
    if (values > kMostImageValues)
        refuseFile("data.side", "at " + std::to_string(spec.side) + " pixels, the images have " +
                                    std::to_string(values) + " values and the limit is " +
                                    std::to_string(kMostImageValues) +
                                    "; choose a smaller size or fewer samples");
    DataSchema& schema = plan.data.schema;
    schema.warnings = found.warnings;
    schema.notes = found.notes;
    schema.testSet = hasTest ? TestSet::Files : TestSet::Random;
    schema.files = found.record;
    std::optional<double> white = spec.pixelMax;
    if (!white) {
        const std::span<const LabelledImage> images = spec.use.privateRows ? found.test : found.train;
        plan.whole = images.size() <= maxProbed;
        white = forDataPath(spec.path, expected, [&] {
            return guessedWhiteLevel(*found.files, plan.whole ? images : images.first(maxProbed),
                                     spec.earlierReading, options);
        });
        if (white && *white != PictureFormat{}.white)
            schema.warnings.push_back(
                "The 16-bit images have no value above " + plainNumber(*white) +
                ", so that value is read as white. Set data.pixel_max to choose another white level");
    }
    plan.format.white = white.value_or(plan.format.white);
    const SampleShape shape{spec.shape().dims, std::ssize(found.classes)};
    plan.data.train.shape = plan.data.test.shape = shape;
    for (const LabelledImage& image : found.train) plan.data.train.labels.push_back(image.label);
    for (const LabelledImage& image : found.test) plan.data.test.labels.push_back(image.label);
    schema.classes = found.classes;
    schema.fromTestRows = spec.use.privateRows;
    schema.image = ImageSchema{.white = white.value_or(255)};
    plan.found = count;
    schema.summary = summaryOfImages(plan, spec);
    if (spec.clientFolders) describeClientFolders(found, plan.data);
    checkClassCoverage(plan.data);
    return plan;
}

/// All pictures of a folder as findImages() finds them, scaled to one size by readPicture(). They are in
/// random order, and the seed chooses those that are held back.
Dataset ImagesData::load(const LoadOptions& options) const {
    ImagePlan plan = planImages(*this, options, std::numeric_limits<std::size_t>::max());
    const ImageFolder& found = plan.folder;
    requireMemoryForData(plannedPixelValues(plan), "the images of " + path);
    const double learned =
        static_cast<double>(found.train.size()) / static_cast<double>(found.train.size() + found.test.size());
    forDataPath(path, std::string(expectedPath), [&] {
        plan.data.train.pixels = readImages(*found.files, found.train, plan.format, options.threads,
                                            options.watch.part(0, learned));
        plan.data.test.pixels = readImages(*found.files, found.test, plan.format, options.threads,
                                           options.watch.part(learned, 1));
    });
    divideImages(plan, *this, options.seed);
    plan.data.schema.summary = summaryOfImages(plan, *this);
    return std::move(plan.data);
}

OwnSamples lookAt(const ImagesData& data) {
    return forDataPath(data.path, std::string(data.expectedPath), [&] {
        ImageFolder found = imagesOf(data);
        return OwnSamples{{{data.shape().dims, static_cast<std::int64_t>(found.classes.size())},
                           static_cast<std::int64_t>(found.train.size()),
                           std::ssize(found.clients),
                           found.clients,
                           data.clientFolders ? found.classes : std::vector<std::string>()},
                          !found.test.empty(),
                          std::move(found.folders)};
    });
}

Dataset readPrivateImages(const std::string& path, const DataSchema& host, const SampleShape& shape) {
    const ImageFolder found = findImages(path, {.minClasses = 1});
    PictureFormat format{shape.dims[1], shape.dims[0] == 3};
    if (host.image && host.image->white > 255) format.white = host.image->white;
    const auto read = [&](const std::vector<LabelledImage>& images) {
        requireMemoryForData(images.size() * static_cast<std::uint64_t>(format.bytes()),
                             "the images of " + path);
        Samples samples{{{format.channels(), format.side, format.side}},
                        readImages(*found.files, images, format, platform::usableCores(), {})};
        for (const LabelledImage& image : images) samples.labels.push_back(image.label);
        return samples;
    };
    return {read(found.train), read(found.test), {.classes = found.classes, .warnings = found.warnings}};
}

}  // namespace rondo
