#include "engine/data/images/idx.h"

#include <algorithm>

#include "engine/base/text.h"
#include "engine/base/user_path.h"
#include "engine/data/dataset.h"
#include "engine/data/kind_readers.h"
#include "engine/data/sample_summary.h"

namespace rondo {

namespace {

/// The labels of a data set: `classes` consecutive numbers from `first` on.
struct Labelling {
    std::int64_t first = 0, classes = 0;
};

/// Labels begin with 0, or with 1 if that is the lowest. They are those of the whole files, even if a run
/// uses only a part.
Labelling labellingOf(const std::vector<std::uint8_t>& train, const std::vector<std::uint8_t>& test) {
    std::uint8_t least = 255, most = 0;
    for (const auto* labels : {&train, &test})
        for (const std::uint8_t label : *labels) {
            least = std::min(least, label);
            most = std::max(most, label);
        }
    const std::int64_t first = least == 1 ? 1 : 0;
    return {first, std::max<std::int64_t>(2, most - first + 1)};
}

struct Sizes {
    std::int64_t count = 0, height = 0, width = 0;
};

/// Reads the sizes in the header and checks them against the labels and the number of images wanted.
Sizes sizesOf(const std::string& imageFile, const std::string& labelFile,
              const std::vector<std::uint8_t>& labels, std::int64_t wanted, bool transposed) {
    const std::vector<std::int64_t> dims = readIdxSizes(imageFile, 3);
    const std::int64_t count = dims[0];
    if (static_cast<std::int64_t>(labels.size()) != count)
        refuseFile(labelFile, "has " + counted(labels.size(), "label") + " for " + counted(count, "image") +
                                  " in " + imageFile);
    if (count == 0) refuseFile(imageFile, "contains no images");
    if (dims[1] * dims[2] == 0) refuseFile(imageFile, "contains images without pixels");
    if (wanted > count)
        refuseFile(imageFile,
                   "has " + counted(count, "image") + ", but the settings ask for " + std::to_string(wanted));
    return transposed ? Sizes{count, dims[2], dims[1]} : Sizes{count, dims[1], dims[2]};
}

/// Exchanges rows and columns of each picture. `height` and `width` are those of the result.
void transpose(std::vector<std::uint8_t>& pixels, std::int64_t height, std::int64_t width) {
    const auto h = static_cast<std::size_t>(height), w = static_cast<std::size_t>(width);
    std::vector<std::uint8_t> picture(h * w);
    for (std::size_t begin = 0; begin < pixels.size(); begin += h * w) {
        for (std::size_t y = 0; y < h; ++y)
            for (std::size_t x = 0; x < w; ++x) picture[y * w + x] = pixels[begin + x * h + y];
        std::copy(picture.begin(), picture.end(), pixels.begin() + static_cast<std::ptrdiff_t>(begin));
    }
}

Samples samplesOf(const std::string& imageFile, const Sizes& sizes, std::vector<std::uint8_t> labels,
                  const Labelling& labelling, std::int64_t wanted, bool transposed) {
    Samples samples;
    samples.pixels = readIdxFile(imageFile, 3).bytes;
    if (wanted > 0) {
        samples.pixels.resize(static_cast<std::size_t>(wanted * sizes.height * sizes.width));
        labels.resize(static_cast<std::size_t>(wanted));
    }
    if (transposed) transpose(samples.pixels, sizes.height, sizes.width);
    for (std::uint8_t& label : labels) label = static_cast<std::uint8_t>(label - labelling.first);
    samples.shape = {{1, sizes.height, sizes.width}, labelling.classes};
    samples.labels = std::move(labels);
    return samples;
}

Samples asWritten(const std::string& imageFile, const std::string& labelFile, std::int64_t wanted) {
    IdxFile images = readIdxFile(imageFile, 3);
    Samples samples;
    samples.labels = readIdxLabels(labelFile);
    const auto there = static_cast<std::int64_t>(samples.labels.size());
    if (there == 0 || images.dims[0] != there || wanted > there)
        throw BadInput(Problem{"data.path", labelFile + ": the labels don't match the images"});
    const std::int64_t count = wanted > 0 ? wanted : there;
    samples.shape = {{1, images.dims[1], images.dims[2]}, 10};
    samples.pixels = std::move(images.bytes);
    samples.pixels.resize(static_cast<std::size_t>(count * samples.shape.dims[1] * samples.shape.dims[2]));
    samples.labels.resize(static_cast<std::size_t>(count));
    return samples;
}

/// A data set without its pixels: the labels, and the sizes of the images.
struct Contents {
    IdxSet set;
    std::vector<std::uint8_t> trainLabels, testLabels;
    Sizes train, test;
    Labelling labelling;
};

Contents contentsOf(const IdxData& spec) {
    Contents all;
    all.set = findIdxSet(resolvedPath(spec.path), true);
    all.trainLabels = readIdxLabels(all.set.trainLabels);
    all.testLabels = readIdxLabels(all.set.testLabels);
    const bool transposed = all.set.transposed();
    all.train = sizesOf(all.set.trainImages, all.set.trainLabels, all.trainLabels, spec.train, transposed);
    all.test = sizesOf(all.set.testImages, all.set.testLabels, all.testLabels, spec.test, transposed);
    if (all.train.height != all.test.height || all.train.width != all.test.width)
        refuseFile(spec.path, "its training and test images differ in size");
    all.labelling = labellingOf(all.trainLabels, all.testLabels);
    return all;
}

constexpr const char* kExpectedFolder = "a folder with IDX files";

}  // namespace

/// Reads a data set in MNIST's format, plain or gzip, wherever findIdxSet (idx.h) finds it. EMNIST's pictures
/// are turned upright. The files determine the size of the images and the classes: labels are numbered from
/// 0, or from 1 if that is the lowest, to the highest. Problems with the files are problems of `data.path`.
Dataset IdxData::load(const LoadOptions&) const {
    return forDataPath(path, kExpectedFolder, [&] {
        Contents all = contentsOf(*this);
        const bool transposed = all.set.transposed();
        Dataset data{samplesOf(all.set.trainImages, all.train, std::move(all.trainLabels), all.labelling,
                               train, transposed),
                     samplesOf(all.set.testImages, all.test, std::move(all.testLabels), all.labelling, test,
                               transposed)};
        for (std::int64_t label = 0; label < all.labelling.classes; ++label)
            data.schema.classes.push_back(std::to_string(label));
        data.schema.summary =
            summaryOfSamples(data.train.shape, data.schema.classes, {data.train.size(), data.test.size()});
        return data;
    });
}

FileFacts idxFacts(const IdxData& spec) {
    return forDataPath(spec.path, kExpectedFolder, [&] {
        const Contents all = contentsOf(spec);
        return FileFacts{{{1, all.train.height, all.train.width}, all.labelling.classes},
                         spec.train > 0 ? spec.train : all.train.count};
    });
}

Samples readOwnSamples(const std::string& folder) {
    const IdxSet set = findIdxSet(resolvedPath(folder), false);
    std::vector<std::uint8_t> labels = readIdxLabels(set.trainLabels);
    const Sizes sizes = sizesOf(set.trainImages, set.trainLabels, labels, 0, set.transposed());
    // A machine may have no sample of the lowest label. So only the name of the set says that labels begin
    // with 1.
    const bool fromOne = set.letters() && std::find(labels.begin(), labels.end(), 0) == labels.end();
    const std::int64_t first = fromOne ? 1 : 0;
    const std::int64_t most = *std::max_element(labels.begin(), labels.end());
    return samplesOf(set.trainImages, sizes, std::move(labels), {first, most - first + 1}, 0,
                     set.transposed());
}

Dataset readLabelsAsWritten(const IdxData& data) {
    const IdxSet set = findIdxSet(resolvedPath(data.path), true);
    Dataset all{asWritten(set.trainImages, set.trainLabels, data.train),
                asWritten(set.testImages, set.testLabels, data.test)};
    for (const Samples* samples : {&all.train, &all.test})
        all.train.shape.classes = std::max<std::int64_t>(
            all.train.shape.classes, *std::max_element(samples->labels.begin(), samples->labels.end()) + 1);
    all.test.shape.classes = all.train.shape.classes;
    return all;
}

}  // namespace rondo
