#include "engine/data/dataset.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <cstring>
#include <numeric>
#include <utility>

#include "engine/data/numeric_target.h"
#include "engine/data/repeated_samples.h"

namespace rondo {

namespace {

/// FNV-1a over words of 8 bytes, with a shift so that high bits also change low ones.
class Hash {
  public:
    void word(std::uint64_t v) {
        state_ = (state_ ^ v) * 0x100000001b3u;
        state_ ^= state_ >> 29;
    }
    /// Adds the items as little-endian words on every machine. The last word is filled up with zeros.
    template <class T>
    void array(const std::vector<T>& items) {
        word(items.size());
        std::uint64_t v = 0;
        unsigned shift = 0;
        for (const T item : items) {
            v |= static_cast<std::uint64_t>(bitsOf(item)) << shift;
            shift += 8 * sizeof(T);
            if (shift == 64) {
                word(v);
                v = 0, shift = 0;
            }
        }
        if (shift > 0) word(v);
    }
    std::uint64_t value() const { return state_; }

  private:
    static std::uint8_t bitsOf(std::uint8_t v) { return v; }
    static std::uint32_t bitsOf(std::int32_t v) { return static_cast<std::uint32_t>(v); }
    static std::uint32_t bitsOf(float v) {
        std::uint32_t bits;
        std::memcpy(&bits, &v, sizeof bits);
        return bits;
    }
    std::uint64_t state_ = 0xcbf29ce484222325u;
};

constexpr float kScale = 1.0f / 255.0f;
static_assert(255.0f * kScale == 1.0f);

/// Judged by the first images.
Background backgroundOf(const Samples& images) {
    constexpr std::int64_t kImagesLookedAt = 500;
    const std::int64_t count = std::min(images.size(), kImagesLookedAt), size = images.shape.features();
    std::int64_t light = 0;
    for (std::int64_t image = 0; image < count; ++image)
        light += hasLightBorder(images.pixels.data() + image * size, images.shape) ? 1 : 0;
    if (20 * light >= 19 * count) return Background::Light;
    return 20 * light <= count ? Background::Dark : Background::Mixed;
}

/// From the test set, which is public even under differential privacy.
std::optional<MajorityBaseline> majorityOf(const Samples& test) {
    std::vector<std::int64_t> counts(static_cast<std::size_t>(test.shape.classes));
    for (const std::uint8_t label : test.labels)
        if (label < counts.size()) ++counts[label];
    const auto all = static_cast<double>(std::accumulate(counts.begin(), counts.end(), std::int64_t{0}));
    if (counts.size() < 2 || all == 0) return std::nullopt;
    const auto most = std::ranges::max_element(counts);
    const double accuracy = static_cast<double>(*most) / all, chance = 1 / static_cast<double>(counts.size());
    if (accuracy <= chance + marginOver(chance)) return std::nullopt;
    return MajorityBaseline{most - counts.begin(), accuracy};
}

void completeSchema(Dataset& data, const DataSpec& spec) {
    DataSchema& schema = data.schema;
    const SampleShape& shape = data.train.shape;
    for (std::int64_t label = std::ssize(schema.classes); !schema.target && label < shape.classes; ++label)
        schema.classes.push_back(std::to_string(label));
    schema.train = data.train.size();
    schema.test = data.test.size();
    if (shape.dims.size() == 3 && !data.train.pixels.empty()) {
        if (!schema.image) schema.image.emplace();
        schema.image->background = backgroundOf(schema.fromTestRows ? data.test : data.train);
    }
    if (!isFromFiles(spec)) return;
    if (schema.target) roundDeciles(*schema.target);
    warnOfTestOverlap(data, spec);
    warnOfCopiedClients(data);
    schema.majority = majorityOf(data.test);
    std::array<char, 33> digits{};
    std::snprintf(digits.data(), digits.size(), "%016llx%016llx",
                  static_cast<unsigned long long>(data.train.fingerprint()),
                  static_cast<unsigned long long>(data.test.fingerprint()));
    schema.fingerprint = digits.data();
}

void settleRecord(DataSchema& schema, const DataSpec& spec) {
    const DataUse use = useOf(spec);
    if (!schema.testSet)
        schema.testSet = std::holds_alternative<TextData>(spec) ? TestSet::Latest : TestSet::Files;
    if (!use.recordsDecisions || usesEarlierReading(spec) || readsEarlierNames(spec)) {
        schema.testSet.reset();
        schema.files = schema.testFiles = {};
    }
    if (!use.recorded) return;
    // The guesses were skipped, and with them what they have to say.
    schema.notes = use.recorded->notes;
    for (std::string& warning : std::exchange(schema.warnings, use.recorded->warnings))
        if (std::ranges::count(schema.warnings, warning) == 0) schema.warnings.push_back(std::move(warning));
}

}  // namespace

bool hasLightBorder(const std::uint8_t* pixels, const SampleShape& shape) {
    const std::int64_t height = shape.dims[1], width = shape.dims[2], rows = shape.dims[0] * height;
    std::int64_t sum = 0, count = 0;
    for (std::int64_t row = 0; row < rows; ++row) {
        const bool isEdge = row % height == 0 || row % height == height - 1;
        const std::int64_t stride = isEdge ? 1 : std::max<std::int64_t>(1, width - 1);
        for (std::int64_t x = 0; x < width; x += stride, ++count) sum += pixels[row * width + x];
    }
    return sum > 127 * count;
}

Dataset loadDataset(const DataSpec& spec, std::uint64_t seed, int threads, const LoadWatch& watch) {
    Dataset data = std::visit([&](const auto& kind) { return kind.load({seed, threads, watch}); }, spec);
    completeSchema(data, spec);
    if (isFromFiles(spec)) settleRecord(data.schema, spec);
    return data;
}

void Samples::gather(std::span<const std::int64_t> chosen, std::span<float> out) const {
    const auto features = static_cast<std::size_t>(shape.features());
    float* row = out.data();
    const float scale = shape.positions > 1 ? 1.0f : kScale;
    for (const std::int64_t sample : chosen) {
        const std::size_t from = static_cast<std::size_t>(sample) * features;
        if (!values.empty()) {
            std::memcpy(row, values.data() + from, features * sizeof(float));
        } else {
            const std::uint8_t* bytes = pixels.data() + from;
            for (std::size_t i = 0; i < features; ++i) row[i] = static_cast<float>(bytes[i]) * scale;
        }
        row += features;
    }
}

void Samples::gatherLabels(std::span<const std::int64_t> chosen, std::span<std::int64_t> out) const {
    std::int64_t* row = out.data();
    for (const std::int64_t sample : chosen)
        row = std::copy_n(labels.begin() + sample * shape.positions, shape.positions, row);
}

std::uint64_t Samples::fingerprint() const {
    Hash hash;
    hash.word(shape.dims.size());
    for (const std::int64_t dim : shape.dims) hash.word(static_cast<std::uint64_t>(dim));
    hash.word(static_cast<std::uint64_t>(shape.classes));
    if (shape.positions > 1) hash.word(static_cast<std::uint64_t>(shape.positions));
    hash.array(pixels);
    hash.array(values);
    hash.array(labels);
    hash.array(writers);
    if (!answers.empty()) hash.array(answers);
    if (!targets.empty()) hash.array(targets);
    return hash.value();
}

}  // namespace rondo
