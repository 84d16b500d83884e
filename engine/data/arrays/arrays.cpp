#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <type_traits>
#include <unordered_map>

#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/base/typed_input.h"
#include "engine/data/arrays/array_files.h"
#include "engine/data/arrays/array_values.h"
#include "engine/data/arrays/npy.h"
#include "engine/data/arrays/side_arrays.h"
#include "engine/data/class_coverage.h"
#include "engine/data/copies.h"
#include "engine/data/data_memory.h"
#include "engine/data/data_words.h"
#include "engine/data/dataset.h"
#include "engine/data/file_problem.h"
#include "engine/data/folders/folder_layout.h"
#include "engine/data/held_back.h"
#include "engine/data/hold_out/test_choice.h"
#include "engine/data/kind_readers.h"
#include "engine/data/numeric_target.h"
#include "engine/data/sample_summary.h"

namespace rondo {

namespace {

constexpr std::size_t kMostArrayClasses = 255;
constexpr std::size_t kWholeArrays = std::numeric_limits<std::size_t>::max();

/// How the values of one sample lie in its array.
struct SampleLayout {
    std::vector<std::int64_t> dims;
    bool channelsLast = false;
    bool flat = false;  ///< numbers without an order, unless they are the pixels of MNIST's pictures
};

SampleLayout layoutOf(const NpyPlace& place, const NpyArray& array) {
    const std::vector<std::int64_t>& dims = array.dims;
    const auto isColour = [&](std::size_t axis) { return dims[axis] == 1 || dims[axis] == 3; };
    if (std::find(dims.begin(), dims.end(), 0) != dims.end()) refuseFile(place.text(), "is empty");
    if (dims.size() == 2) return {{dims[1]}, false, true};
    if (dims.size() == 3) return {{1, dims[1], dims[2]}};
    if (dims.size() == 4 && isColour(3)) return {{dims[3], dims[1], dims[2]}, true};
    if (dims.size() == 4 && isColour(1)) return {{dims[1], dims[2], dims[3]}};
    refuseFile(place.text(), "has shape " + array.sizes() +
                                 "; use (samples, features) or (samples, height, width), optionally with 1 "
                                 "or 3 channels first or last");
}

[[noreturn]] void refuseManyLabels(const std::string& file) {
    refuseFile(file, "has more than " + std::to_string(kMostArrayClasses) + " classes, which is the limit");
}

/// The labels of an array's samples, one for each: numbers, or places in `texts`, the different ones.
struct ArrayLabels {
    std::vector<double> numbers;
    std::vector<std::uint8_t> places;
    std::vector<std::string> texts;

    std::size_t size() const { return std::max(numbers.size(), places.size()); }
};

ArrayLabels textLabels(const NpyPlace& place, const NpyArray& array) {
    ArrayLabels found;
    std::unordered_map<std::string, std::size_t> known;
    for (std::size_t i = 0; i < array.size(); ++i) {
        const auto [one, isNew] = known.try_emplace(array.text(i), known.size());
        if (known.size() > kMostArrayClasses) refuseManyLabels(place.text());
        if (isNew) found.texts.push_back(one->first);
        found.places.push_back(static_cast<std::uint8_t>(one->second));
    }
    return found;
}

ArrayLabels readNpyLabels(const NpyPlace& place, std::int64_t samples, const LoadWatch& watch) {
    const NpyArray header = readArrayHeader(place);
    const std::vector<std::int64_t>& dims = header.dims;
    const std::int64_t columns = dims.size() == 2 ? dims[1] : 1;
    if (dims.empty() || dims.size() > 2 || columns < 1 ||
        columns > static_cast<std::int64_t>(kMostArrayClasses))
        refuseFile(place.text(), "has " + counted(dims.size(), "dimension") +
                                     "; labels must be a vector or a one-hot matrix");
    if (dims[0] != samples)
        refuseFile(place.text(), "has " + counted(dims[0], "label") + " for " + counted(samples, "sample"));
    const NpyArray array = readArray(place, LoadWatch(watch.stop()));
    ArrayLabels found;
    if (array.isText()) {
        if (columns != 1)
            refuseFile(place.text(), "has " + counted(columns, "column") + " of strings, expected 1");
        return textLabels(place, array);
    }
    std::vector<double> row(static_cast<std::size_t>(columns));
    std::vector<double>& labels = found.numbers;
    labels.resize(static_cast<std::size_t>(samples));
    for (std::size_t i = 0; i < labels.size(); ++i) {
        array.read(i * row.size(), row);
        if (columns == 1) {
            labels[i] = row[0];
            if (!std::isfinite(labels[i]))
                refuseFile(place.text(), "the label at index " + std::to_string(i) + " is NaN or infinite");
            continue;
        }
        double sum = 0;
        for (std::size_t c = 0; c < row.size(); ++c) {
            if (row[c] == 1) labels[i] = static_cast<double>(c);
            sum += row[c] == 0 || row[c] == 1 ? row[c] : 2;
        }
        if (sum != 1)
            refuseFile(place.text(), "has " + counted(columns, "column") + ", but the row at index " +
                                         std::to_string(i) + " is not one-hot (a single 1 among zeros)");
    }
    return found;
}

struct ArrayRow {
    std::uint32_t pair = 0, row = 0;
};

/// All arrays of a data set. Those of samples are read whole only if that is asked for or needed.
struct ArraySet : ArrayFiles {
    /// What users should know of how the pictures were read; empty: nothing.
    std::string layoutNote() const {
        if (layout.flat && samples.front().dims.size() > 2)
            return "Each sample is flattened into features. Set data.read_as to image if it is an image";
        return !layout.flat && levels ? levels->note() : "";
    }
    /// The pair and the row of each training or test sample.
    std::vector<ArrayRow> rows(bool test) const {
        std::vector<ArrayRow> all;
        for (std::uint32_t pair = 0; pair < pairs.size(); ++pair)
            for (std::uint32_t row = 0; pairs[pair].isTest == test && row < labels[pair].size(); ++row)
                all.push_back({pair, row});
        return all;
    }
    std::vector<std::int32_t> clientsOf(std::span<const ArrayRow> chosen) const {
        std::vector<std::int32_t> owners;
        for (const ArrayRow& row : chosen) owners.push_back(pairs[row.pair].client);
        return owners;
    }
    bool hasTest() const { return pairs.back().isTest; }
    /// The number of training pairs, or of all pairs if the test arrays share their files with training
    /// arrays.
    std::size_t pairsBeforeHeldOutFiles() const {
        const auto tests = std::ranges::find_if(pairs, &ArrayPair::isTest);
        std::set<std::string_view> trainingFiles;
        for (const ArrayPair& pair : std::span(pairs.begin(), tests)) trainingFiles.insert(pair.samples.file);
        const auto sharesFile = [&](const ArrayPair& pair) {
            return trainingFiles.contains(pair.samples.file);
        };
        return std::all_of(tests, pairs.end(), sharesFile) ? pairs.size()
                                                           : static_cast<std::size_t>(tests - pairs.begin());
    }
    SampleShape shape() const { return {layout.dims, targets.empty() ? std::ssize(classes) : 1}; }
    std::vector<double> targetsOf(std::span<const ArrayRow> chosen) const {
        std::vector<double> values;
        for (const ArrayRow& row : chosen) values.push_back(targets[row.pair][row.row]);
        return values;
    }

    std::vector<NpyArray> samples;
    std::vector<std::vector<std::uint8_t>> labels;
    std::vector<std::string> classes;
    std::vector<std::vector<double>> targets;  ///< in regression, where the labels are blank
    SampleLayout layout;
    std::optional<PixelLevels> levels;  ///< of pictures, once they are read
};

/// Numbers the different labels in their order. `labelOf`: that of a sample; `nameOf`: as people know it.
template <class LabelOf, class NameOf>
void numberLabels(const std::vector<ArrayLabels>& all, const LabelOf& labelOf, const NameOf& nameOf,
                  const std::string& file, ArraySet& set) {
    std::vector<std::decay_t<decltype(labelOf(all[0], 0))>> different;
    for (const ArrayLabels& labels : all)
        for (std::size_t i = 0; i < labels.size(); ++i) {
            const auto& label = labelOf(labels, i);
            const auto place = std::lower_bound(different.begin(), different.end(), label);
            if (place != different.end() && *place == label) continue;
            if (different.size() == kMostArrayClasses) refuseManyLabels(file);
            different.insert(place, label);
        }
    for (const auto& label : different) set.classes.push_back(nameOf(label));
    for (const ArrayLabels& labels : all) {
        std::vector<std::uint8_t>& numbers = set.labels.emplace_back(labels.size());
        for (std::size_t i = 0; i < numbers.size(); ++i)
            numbers[i] = static_cast<std::uint8_t>(
                std::lower_bound(different.begin(), different.end(), labelOf(labels, i)) - different.begin());
    }
}

void takeClasses(const std::vector<ArrayLabels>& labels, std::size_t minClasses, ArraySet& set) {
    for (std::size_t pair = 0; pair < labels.size(); ++pair)
        for (std::size_t i = 0; i < labels[pair].numbers.size(); ++i)
            if (const double label = labels[pair].numbers[i]; label != std::floor(label))
                refuseFile(set.pairs[pair].labels.text(),
                           "the label at index " + std::to_string(i) +
                               " is not an integer; for regression, set data.target to number");
    const std::string file = set.pairs[0].labels.text();
    const auto hasTexts = [](const ArrayLabels& one) { return !one.texts.empty(); };
    if (std::all_of(labels.begin(), labels.end(), hasTexts))
        numberLabels(
            labels,
            [](const ArrayLabels& one, std::size_t i) -> const std::string& {
                return one.texts[one.places[i]];
            },
            [](const std::string& text) { return text; }, file, set);
    else if (std::none_of(labels.begin(), labels.end(), hasTexts))
        numberLabels(
            labels, [](const ArrayLabels& one, std::size_t i) { return one.numbers[i]; }, plainNumber, file,
            set);
    else
        refuseFile(file, set.clients.empty()
                             ? "the training and test labels must both be strings or both be numbers"
                             : "the labels of all files must be strings, or all must be numbers");
    if (set.classes.size() < minClasses)
        refuseFile(file, "has only one class; classification needs at least two");
}

bool predictsNumber(const NpyData& data, const std::vector<ArrayLabels>& labels, const ArraySet& set) {
    if (data.target != TargetKind::Auto) return data.target == TargetKind::Number;
    std::vector<double> values;
    for (std::size_t pair = 0; pair < labels.size(); ++pair)
        if (!set.pairs[pair].isTest) std::ranges::copy(labels[pair].numbers, std::back_inserter(values));
    return looksLikeQuantity(std::move(values), kMostArrayClasses, {});
}

void takeTargets(std::vector<ArrayLabels> labels, ArraySet& set) {
    for (std::size_t pair = 0; pair < labels.size(); ++pair) {
        const NpyArray header = readArrayHeader(set.pairs[pair].labels);
        if (header.isText() || (header.dims.size() > 1 && header.dims[1] > 1))
            refuseFile(set.pairs[pair].labels.text(),
                       "must have one number for each sample, since the run is a regression");
        set.labels.emplace_back(labels[pair].size());
        set.targets.push_back(std::move(labels[pair].numbers));
    }
}

/// Adds the target of a regression, as measured on these rows.
DataSchema schemaWithTarget(const ArraySet& set, const NpyData& data, std::span<const ArrayRow> reference,
                            DataSchema schema = {}) {
    schema.fromTestRows = data.use.privateRows;
    if (set.targets.empty()) return schema;
    const bool isGuess = data.target == TargetKind::Auto;
    if (isGuess && data.use.privateRows &&
        !looksLikeQuantity(set.targetsOf(reference), kMostArrayClasses, data.use))
        throw BadInput(Problem{"data.target",
                               "under differential privacy, only the test samples may show that the label is "
                               "a number, and they do not; set it to number"});
    fitTarget(schema, set.targetsOf(reference), data.standardise || !set.layout.flat);
    if (isGuess) schema.notes.push_back(regressionNote());
    return schema;
}

/// Under differential privacy, only the shape of the samples may show it.
bool holdsTimeSeries(const ArraySet& set, const DataUse& use) {
    constexpr std::size_t kBytesLookedAt = 4'000'000;
    const NpyArray& header = set.samples.front();
    if (header.dims.size() != 3 || header.width == 1 || (use.recorded && use.recorded->image)) return false;
    if (isTooNarrowForImages(header) || use.recorded) return true;
    return !use.privateRows && hasUnequalSensors(readArray(set.pairs.front().samples, {}, kBytesLookedAt));
}

/// `samples`: their arrays are needed, too. About `most` bytes of each are read.
ArraySet readSet(const NpyData& data, bool samples, std::size_t most, const LoadWatch& watch,
                 std::size_t minClasses = 2) {
    constexpr std::int64_t kSide = 28;  // of MNIST's pictures, which are often handed out flat
    ArraySet set;
    static_cast<ArrayFiles&>(set) =
        findArrayFiles(resolvedPath(data.path), data.earlierNames, recordedFiles(data.use));
    std::vector<ArrayLabels> labels;
    bool bytes = true;
    for (const ArrayPair& pair : set.pairs) {
        const NpyArray& array = set.samples.emplace_back(readArrayHeader(pair.samples));
        bytes = bytes && array.kind == 'u' && array.width == 1;
        if (array.isText()) refuseFile(pair.samples.text(), "contains strings, but features must be numbers");
        const SampleLayout layout = layoutOf(pair.samples, array);
        if (set.samples.size() == 1) set.layout = layout;
        if (layout.dims != set.layout.dims)
            refuseFile(pair.samples.text(), "its sample shape differs from " + set.pairs[0].samples.text());
        labels.push_back(readNpyLabels(pair.labels, array.dims[0], watch));
    }
    if (predictsNumber(data, labels, set))
        takeTargets(std::move(labels), set);
    else
        takeClasses(labels, minClasses, set);

    if (data.readAs == ReadAs::Table || (data.readAs == ReadAs::Auto && holdsTimeSeries(set, data.use)))
        set.layout = {{SampleShape{set.layout.dims}.features()}, false, true};
    if (data.readAs == ReadAs::Image && set.layout.flat) {
        const std::int64_t side = std::llround(std::sqrt(static_cast<double>(set.layout.dims[0])));
        if (side * side != set.layout.dims[0])
            refuseFile(set.pairs[0].samples.text(),
                       "has rows of " + counted(set.layout.dims[0], "value") +
                           ", which is not a square number. Set data.read_as to table");
        set.layout = {{1, side, side}};
    }
    // Under differential privacy, neither the layout nor the white level may depend on the values.
    const std::optional<double> white = data.use.privateRows && (bytes || data.keepValues.value_or(false))
                                            ? data.pixelMax.value_or(bytes ? 255 : 1)
                                            : data.pixelMax;
    const bool likeMnist =
        data.readAs == ReadAs::Auto && set.layout.flat && set.layout.dims[0] == kSide * kSide;
    if (data.use.privateRows && !white && (likeMnist || !set.layout.flat))
        refuseFile(set.pairs[0].samples.text(),
                   "may hold images, whose white level must not be guessed from private samples. Set "
                   "data.pixel_max (usually 1 or 255) or data.keep_values, or set data.read_as to table");
    const auto parts = static_cast<double>(set.pairs.size());
    if (samples || (likeMnist && !bytes))
        for (std::size_t i = 0; i < set.pairs.size(); ++i)
            set.samples[i] = readArray(
                set.pairs[i].samples,
                watch.part(static_cast<double>(i) / parts, static_cast<double>(i + 1) / parts), most);
    if (likeMnist && bytes) set.layout = {{1, kSide, kSide}};
    if (set.samples[0].bytes.empty() || (set.layout.flat && !likeMnist)) return set;
    const std::span<const NpyArray> arrays = set.samples;
    const std::size_t visible = data.earlierNames ? arrays.size() : set.pairsBeforeHeldOutFiles();
    set.levels = guessLevels(arrays.first(visible), arrays.subspan(visible), white, data.keepValues);
    if (likeMnist && set.levels->exact) set.layout = {{1, kSide, kSide}};
    if (!set.layout.flat && set.levels->broken)
        refuseFile(set.pairs[0].samples.text(), "contains " + std::to_string(*set.levels->broken) +
                                                    ", but pixel values must be finite and at most 1e30");
    return set;
}

Samples samplesFrom(const ArraySet& set, std::span<const ArrayRow> chosen, const DataSchema& schema,
                    const LoadWatch& watch) {
    Samples samples;
    samples.shape = set.shape();
    const auto features = static_cast<std::size_t>(samples.shape.features()),
               channels = static_cast<std::size_t>(set.layout.channelsLast ? set.layout.dims[0] : 1);
    const std::size_t count = chosen.size();
    const ImageSchema image = set.layout.flat ? ImageSchema{} : set.levels->schema;
    requireMemoryForData(
        count * (static_cast<std::uint64_t>(samples.shape.bytes()) + (image.keepsValues ? 4 * features : 0)),
        "the samples of " + set.pairs[chosen.empty() ? 0 : chosen.front().pair].samples.text());
    if (set.layout.flat || image.keepsValues) samples.values.reserve(count * features);
    if (!set.layout.flat) samples.pixels.reserve(count * features);
    std::vector<double> values(features);
    for (std::size_t i = 0; i < count; ++i) {
        if (i % 1024 == 0) watch.at(1);
        const std::size_t part = chosen[i].pair, sample = chosen[i].row;
        set.samples[part].read(sample * features, values);
        for (std::size_t channel = 0; channel < channels; ++channel)
            for (std::size_t k = channel; k < features; k += channels) {
                if (!set.layout.flat) {
                    samples.pixels.push_back(set.levels->byteOf(values[k]));
                    if (image.keepsValues)
                        samples.values.push_back(
                            static_cast<float>((values[k] - image.black) / (image.white - image.black)));
                    continue;
                }
                samples.values.push_back(static_cast<float>(values[k]));
                if (!std::isfinite(samples.values.back()))
                    refuseFile(set.pairs[part].samples.text(), "the sample at index " +
                                                                   std::to_string(sample) +
                                                                   " has a value that is NaN or too large");
            }
        if (schema.target)
            appendTarget(samples, *schema.target, set.targets[part][sample]);
        else
            samples.labels.push_back(set.labels[part][sample]);
    }
    return samples;
}

/// Initialisation and learning rates assume inputs of about 1. Training suffers if all values are far from
/// that, or if one feature's variation is small beside another's values or beside its own mean.
bool needsScaling(double smallestDeviation, double largestValue) {
    constexpr double kMaxRatio = 20;
    if (std::isinf(smallestDeviation)) return false;  // all features are constant
    return largestValue > kMaxRatio * std::min(smallestDeviation, 1.0) || largestValue < 1 / kMaxRatio;
}

void standardiseRows(Samples& samples, const std::vector<ColumnSchema>& columns) {
    for (std::size_t i = 0; i < samples.values.size(); ++i) {
        const ColumnSchema& column = columns[i % columns.size()];
        samples.values[i] = static_cast<float>((samples.values[i] - column.mean) / column.std);
    }
}

/// Records each feature's mean and standard deviation, and either standardises or warns about their scales.
void describeArrayRows(Dataset& data, bool standardise) {
    DataSchema& schema = data.schema;
    const std::vector<float>& source = (schema.fromTestRows ? data.test : data.train).values;
    const auto features = static_cast<std::size_t>(data.train.shape.features());
    const auto rows = static_cast<double>((schema.fromTestRows ? data.test : data.train).size());
    std::vector<double> sums(features), squares(features);
    for (std::size_t i = 0; i < source.size(); ++i) sums[i % features] += source[i];
    for (std::size_t i = 0; i < source.size(); ++i) {
        const double deviation = source[i] - sums[i % features] / rows;
        squares[i % features] += deviation * deviation;
    }
    double smallest = std::numeric_limits<double>::infinity(), largest = 0, largestMean = 0;
    for (std::size_t i = 0; i < features; ++i) {
        const double deviation = std::sqrt(squares[i] / rows);
        schema.columns.push_back({.position = static_cast<std::int64_t>(i + 1),
                                  .mean = sums[i] / rows,
                                  .std = deviation > 0 ? deviation : 1});
        if (deviation > 0) smallest = std::min(smallest, deviation), largest = std::max(largest, deviation);
        largestMean = std::max(largestMean, std::abs(sums[i] / rows));
    }
    schema.standardised = standardise;
    if (!standardise && needsScaling(smallest, std::hypot(largestMean, largest)))
        schema.warnings.push_back("The features' standard deviations range from " +
                                  roundedNumber(smallest, 2) + " to " + roundedNumber(largest, 2) +
                                  " and their means reach " + roundedNumber(largestMean, 2) +
                                  " in magnitude, which can keep the model from learning. Set "
                                  "data.standardise to true to scale them");
    if (!standardise) return;
    for (Samples* samples : {&data.train, &data.test}) standardiseRows(*samples, schema.columns);
}

Copies copiesInArrays(const ArraySet& set, const std::vector<ArrayRow>& all, const NpyData& data) {
    const auto features = static_cast<std::size_t>(SampleShape{set.layout.dims}.features());
    SampleView view{
        SampleNumbers(all.size()), [&](std::uint32_t i) {
            const NpyArray& array = set.samples[all[i].pair];
            const std::size_t size = features * array.width;
            return hashOfBytes(std::as_bytes(std::span(array.bytes)).subspan(all[i].row * size, size));
        }};
    std::iota(view.numbers.begin(), view.numbers.end(), 0U);
    view.labelOf = [&](std::uint32_t i) -> double {
        return set.targets.empty() ? set.labels[all[i].pair][all[i].row]
                                   : set.targets[all[i].pair][all[i].row];
    };
    view.columns = set.layout.flat ? features : 0;
    view.valueOf = [&](std::uint32_t i, std::size_t column) {
        double value = 0;
        set.samples[all[i].pair].read(all[i].row * features + column, {&value, 1});
        return value;
    };
    return findCopies(view, data.groupCopies, data.use);
}

LabelledSamples samplesOfArrays(const ArraySet& set, const std::vector<ArrayRow>& all) {
    const auto read = [&](std::size_t i, std::span<double> values) {
        set.samples[all[i].pair].read(all[i].row * values.size(), values);
    };
    LabelledSamples::Parts parts{
        .columns = featureColumnsOf(all.size(), {set.layout.dims}, set.layout.channelsLast, read),
        .numbers = SampleNumbers(all.size()),
        .labels = {},
        .classes = set.classes,
        .areImages = !set.layout.flat};
    std::ranges::iota(parts.numbers, 0U);
    for (const ArrayRow& row : all) {
        parts.labels.push_back(set.labels[row.pair][row.row]);
        parts.clients.push_back(static_cast<std::uint32_t>(std::max(0, set.pairs[row.pair].client)));
    }
    std::vector<double> labels =
        set.targets.empty() ? std::vector<double>(std::from_range, parts.labels) : set.targetsOf(all);
    parts.columns.push_back(columnOfNumbers({.role = ColumnRole::Label}, std::move(labels)));
    LabelledSamples samples(std::move(parts));
    if (all.back().pair == 0) addArraysBeside(set.pairs.front(), samples);
    return samples;
}

std::optional<std::size_t> arrayOfGroups(const LabelledSamples& samples, const NpyData& data) {
    if (data.group.empty()) return std::nullopt;
    for (std::size_t i = 0; i < samples.columns.size(); ++i)
        if (samples.columns[i].about.name == data.group) return i;
    throw BadInput(Problem{"data.group", data.path + " has no array " + plainCell(data.group) +
                                             " with one value for each sample"});
}

struct ArrayDivision {
    std::vector<ArrayRow> train, test;
    SampleNumbers validation = {};
};
/// Records its choice in `schema`.
ArrayDivision chooseRows(const ArraySet& set, const NpyData& data, std::uint64_t seed, DataSchema& schema) {
    const std::vector<ArrayRow> all = set.rows(false);
    const std::int64_t count = std::ssize(all);
    const bool hasClients = !set.clients.empty(), limited = data.train > 0 && data.train < count;
    if (hasClients && data.use.privateRows && (limited || !set.hasTest()))
        throw BadInput(
            Problem{"data.path",
                    "under differential privacy, one client's size must not decide which samples of the "
                    "others are used; give the .npz files test arrays, and set data.train to 0"});
    SampleChoice chosen =
        drawSamples(count, set.hasTest() ? 0 : heldBackOf(count, data.test, data.path, "sample"), 0, seed);
    if (set.hasTest() && !limited) std::ranges::sort(chosen.train);
    if (!set.hasTest()) schema.testSet = TestSet::Random;
    if (!set.hasTest() && data.use.privateRows) {
        requireRandomTestSet(data.holdOut, data.group);
        requireUngroupedCopies(data.groupCopies);
    }
    std::optional<LabelledSamples> samples;
    HoldOutRules rules{data.holdOut, data.groupCopies, data.use};
    TestChoice choice{.set = TestSet::Files};
    if (!data.use.privateRows && (!set.hasTest() || data.use.validates)) {
        samples = samplesOfArrays(set, all);
        rules.group = arrayOfGroups(*samples, data);
        choice.copies = copiesInArrays(set, all, data);
    }
    if (samples && !set.hasTest()) {
        choice = chooseTestSet(*samples, std::move(choice.copies), rules, chosen.test.size());
        drawTestSet(chosen, choice, *samples, seed);
        choice.describeIn(schema, *samples);
    }
    if (limited) chosen.train.resize(std::min(chosen.train.size(), static_cast<std::size_t>(data.train)));
    if (hasClients && !set.hasTest())
        keepOneRowPerClient(chosen, set.clients.size(), [&](std::uint32_t i) {
            return static_cast<std::size_t>(set.pairs[all[i].pair].client);
        });
    SampleNumbers validation;
    if (samples && data.use.validates)
        validation = validationAmong(chosen.train, std::move(choice), *samples, rules, seed);
    const auto rowsAt = [&](const SampleNumbers& numbers) {
        std::vector<ArrayRow> rows;
        for (const std::uint32_t i : numbers) rows.push_back(all[i]);
        return rows;
    };
    return {rowsAt(chosen.train), set.hasTest() ? set.rows(true) : rowsAt(chosen.test),
            std::move(validation)};
}

}  // namespace

/// Pictures become bytes, other numbers stay floats. Without arrays for the test the seed chooses samples
/// that are held back. If all are used they keep their order.
Dataset NpyData::load(const LoadOptions& options) const {
    const std::string expected(expectedPath);
    const ArraySet set =
        forDataPath(path, expected, [&] { return readSet(*this, true, kWholeArrays, options.watch); });
    DataSchema chosen;
    const auto rows = chooseRows(set, *this, options.seed, chosen);
    const DataSchema schema =
        schemaWithTarget(set, *this, use.privateRows ? rows.test : rows.train, std::move(chosen));
    return forDataPath(path, expected, [&] {
        Dataset data{samplesFrom(set, rows.train, schema, options.watch),
                     samplesFrom(set, rows.test, schema, options.watch), schema};
        if (!set.clients.empty()) {
            data.train.writers = set.clientsOf(rows.train);
            data.testClients = set.clientsOf(rows.test);
            data.schema.clientFolders = set.clients;
            data.schema.notes.push_back("The files are read as the clients " + listOfNames(set.clients));
        }
        data.validation = rows.validation;
        data.schema.files = set.record;
        std::ranges::copy(set.notes, std::back_inserter(data.schema.notes));
        std::ranges::copy(set.warnings, std::back_inserter(data.schema.warnings));
        if (target == TargetKind::Auto && set.classes.size() > 2 * kFewClasses &&
            4 * set.classes.size() > set.rows(false).size())
            data.schema.warnings.push_back("Each of the " + std::to_string(set.classes.size()) +
                                           " different labels is treated as a class. If the label is a "
                                           "quantity, set data.target to number");
        if (const std::string note = set.layoutNote(); !note.empty()) data.schema.notes.push_back(note);
        if (!set.layout.flat && set.levels->dim)
            data.schema.warnings.push_back(
                "The largest pixel value is " + plainNumber(set.levels->schema.white) +
                ", so that value is read as white. Set data.pixel_max to choose another white level");
        if (!set.layout.flat && set.levels->outlier)
            data.schema.warnings.push_back(
                "The test images have pixel values such as " + roundedNumber(*set.levels->outlier) +
                ", far outside the range of the training images. Scale both in the same way");
        data.schema.classes = set.classes;
        data.schema.summary =
            summaryOfSamples(data.train.shape, set.classes,
                             {std::ssize(set.rows(false)), data.test.size(), !set.hasTest(), train});
        if (set.layout.flat)
            describeArrayRows(data, standardise);
        else
            data.schema.image = set.levels->schema;
        checkClassCoverage(data);
        return data;
    });
}

ArrayBeginning beginningOfArrays(const NpyData& data, std::size_t samples, std::size_t most,
                                 const LoadWatch& watch) {
    return forDataPath(data.path, std::string(data.expectedPath), [&] {
        const ArraySet set = readSet(data, true, most, watch);
        std::vector<ArrayRow> first = set.rows(false);
        const std::int64_t train = std::ssize(first);
        const DataSchema schema = schemaWithTarget(set, data, first);
        first.resize(std::min(samples, static_cast<std::size_t>(set.samples[0].dims[0])));
        const bool whole = std::ranges::equal(
            set.samples, set.labels,
            [](const NpyArray& array, const auto& labels) { return array.dims[0] == std::ssize(labels); });
        return ArrayBeginning{samplesFrom(set, first, schema, watch),
                              set.classes,
                              train,
                              std::ssize(set.rows(true)),
                              whole,
                              set.layoutNote(),
                              set.notes,
                              set.warnings,
                              schema.target};
    });
}

OwnSamples lookAt(const NpyData& data, std::size_t most) {
    return forDataPath(data.path, std::string(data.expectedPath), [&] {
        const std::string path = resolvedPath(data.path);
        const ArraySet set = readSet(data, false, most, {});
        OwnSamples own{{set.shape(), std::ssize(set.rows(false)), std::ssize(set.clients), set.clients,
                        set.clients.empty() ? std::vector<std::string>() : set.classes},
                       set.hasTest(),
                       {path}};
        for (const ArrayPair& pair : set.pairs)
            for (const NpyPlace& place : {pair.samples, pair.labels})
                if (place.file != path) own.files.push_back(place.file);
        return own;
    });
}

Dataset readPrivateArrays(const std::string& path, const DataSchema& host, const SampleShape& shape) {
    ArraySet set = readSet({.path = path,
                            .readAs = shape.isImage() ? ReadAs::Image : ReadAs::Table,
                            .target = host.targetKind()},
                           true, kWholeArrays, {}, 1);
    Dataset data;
    if (set.levels && host.image) {
        // Pixels from 0 to 1 and from 0 to 255 mean the same.
        const auto isUsual = [](const ImageSchema& image) {
            return image.black == 0 && (image.white == 1 || image.white == 255);
        };
        ImageSchema& own = set.levels->schema;
        const bool bothUsual = isUsual(own) && isUsual(*host.image);
        if (!bothUsual && ((own.black < 0) != (host.image->black < 0) || own.white > 4 * host.image->white))
            data.schema.warnings.push_back("Its pixels range from " + roundedNumber(own.black) + " to " +
                                           roundedNumber(own.white) + ", but the host's from " +
                                           roundedNumber(host.image->black) + " to " +
                                           roundedNumber(host.image->white));
        if (!bothUsual) own = *host.image;
    }
    data.schema.classes = set.classes;
    data.train = samplesFrom(set, set.rows(false), host, {});
    if (set.hasTest()) data.test = samplesFrom(set, set.rows(true), host, {});
    if (host.standardised && !host.columns.empty())
        for (Samples* samples : {&data.train, &data.test}) standardiseRows(*samples, host.columns);
    return data;
}

}  // namespace rondo
