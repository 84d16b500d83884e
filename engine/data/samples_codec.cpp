#include "engine/data/samples_codec.h"

#include <algorithm>
#include <cmath>

#include "engine/base/byte_fields.h"
#include "engine/base/sha256.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

constexpr std::string_view kMagic = "RONDODS1";
constexpr std::size_t kMostAxes = 8;
constexpr std::int64_t kMostClasses = 256;  // a label is a byte

Problem notSamples(std::string what) {
    return Problem{"samples", std::move(what)};
}

template <class T>
void writeList(FieldWriter& io, const std::vector<T>& items) {
    io.varint(items.size());
    for (const T item : items) io.value(item);
}
template <class T>
void readList(FieldReader& io, std::vector<T>& items) {
    items.resize(io.length(1));
    for (T& item : items) io.value(item);
}

/// The number of features in a sample of these dimensions; 0 if they are invalid or far too large.
std::uint64_t featuresOf(const std::vector<std::int64_t>& dims) {
    constexpr std::uint64_t kMost = std::uint64_t{1} << 32;
    std::uint64_t features = dims.empty() || dims.size() > kMostAxes ? 0 : 1;
    for (const std::int64_t dim : dims) {
        if (dim < 1 || static_cast<std::uint64_t>(dim) > kMost) return 0;
        features *= static_cast<std::uint64_t>(dim);
        if (features > kMost) return 0;
    }
    return features;
}

}  // namespace

PackedSamples::PackedSamples(const Samples& samples, std::vector<std::byte> preamble) {
    const auto add = [&](std::span<const std::byte> bytes) {
        parts_.push_back({bytes, size_});
        size_ += bytes.size();
    };
    const auto addWritten = [&](const auto& write) {
        std::vector<std::byte>& bytes = between_.emplace_back();
        {
            FieldWriter io(bytes);
            write(io);
        }
        add(bytes);  // these stay in place when between_ grows
    };
    const auto addArray = [&](const auto& array) {
        addWritten([&](FieldWriter& io) { io.varint(array.size()); });
        add(std::as_bytes(std::span(array)));
    };
    if (!preamble.empty()) add(between_.emplace_back(std::move(preamble)));
    add(std::as_bytes(std::span(kMagic)));
    addWritten([&](FieldWriter& io) {
        writeList(io, samples.shape.dims);
        io.value(samples.shape.classes);
        io.value(samples.shape.positions);
    });
    const auto addFloats = [&](const std::vector<float>& floats) {
        if constexpr (std::endian::native == std::endian::little)
            addArray(floats);
        else
            addWritten([&](FieldWriter& io) { io.value(floats); });
    };
    addArray(samples.pixels);
    addFloats(samples.values);
    addArray(samples.labels);
    addWritten([&](FieldWriter& io) { writeList(io, samples.writers); });
    if (!samples.answers.empty()) addFloats(samples.answers);
    if (samples.shape.isRegression()) addFloats(samples.targets);
}

void PackedSamples::read(std::size_t offset, std::span<std::byte> out) const {
    auto part = std::upper_bound(parts_.begin(), parts_.end(), offset,
                                 [](std::size_t at, const Part& one) { return at < one.begin; });
    for (--part; !out.empty(); ++part) {
        const auto rest = part->bytes.subspan(offset - part->begin);
        const std::size_t size = std::min(rest.size(), out.size());
        std::copy_n(rest.begin(), size, out.begin());
        out = out.subspan(size);
        offset += size;
    }
}

std::string PackedSamples::sha256() const {
    Sha256 hash;
    for (const Part& part : parts_) hash.add(part.bytes);
    return hash.end();
}

std::vector<std::byte> packed(const Samples& samples) {
    const PackedSamples view(samples);
    std::vector<std::byte> bytes(view.size());
    view.read(0, bytes);
    return bytes;
}

Result<Samples> unpackSamples(std::span<const std::byte> bytes) {
    const auto magic = std::as_bytes(std::span(kMagic));
    if (bytes.size() < magic.size() || !std::ranges::equal(bytes.first(magic.size()), magic))
        return notSamples("the data doesn't begin with " + std::string(kMagic));
    FieldReader io(bytes.subspan(magic.size()));
    Samples samples;
    readList(io, samples.shape.dims);
    io.value(samples.shape.classes);
    io.value(samples.shape.positions);
    io.value(samples.pixels);
    io.value(samples.values);
    io.value(samples.labels);
    readList(io, samples.writers);
    const bool isRegression = samples.shape.isRegression();
    if (isRegression) io.value(samples.targets);
    const bool answered = !isRegression && !io.wrong && !io.rest().empty();
    if (answered) io.value(samples.answers);
    if (answered && samples.answers.empty()) io.fail("the list of teacher logits is empty");
    if (!io.wrong && !io.rest().empty()) io.fail("there are extra bytes after the last field");
    if (io.wrong) return notSamples(io.wrong);

    const std::uint64_t features = featuresOf(samples.shape.dims);
    if (features == 0) return notSamples("the shape is invalid");
    if (samples.shape.classes < 1 || samples.shape.classes > kMostClasses)
        return notSamples(std::to_string(samples.shape.classes) + " classes, expected 1 to " +
                          std::to_string(kMostClasses));
    const std::uint64_t labels = samples.labels.size();
    if (samples.shape.positions < 1 || labels == 0 ||
        labels % static_cast<std::uint64_t>(samples.shape.positions) != 0)
        return notSamples(counted(labels, "label") + " for " + counted(samples.shape.positions, "position") +
                          " per sample");
    const std::uint64_t count = labels / static_cast<std::uint64_t>(samples.shape.positions);
    const std::uint64_t held = std::max(samples.pixels.size(), samples.values.size());
    if (!samples.pixels.empty() && !samples.values.empty() &&
        !(samples.shape.isImage() && samples.pixels.size() == samples.values.size()))
        return notSamples("both pixels and floats given");
    if (held % features != 0 || held / features != count)
        return notSamples(std::to_string(held) + " features, expected " + std::to_string(features) +
                          " for each of " + counted(count, "sample"));
    if (!samples.writers.empty() && samples.writers.size() != count)
        return notSamples(counted(samples.writers.size(), "writer") + " for " + counted(count, "sample"));
    const bool sequences = samples.shape.positions > 1;
    const auto isNone = [&](std::uint8_t symbol) { return symbol >= samples.shape.labels(); };
    if (std::ranges::any_of(samples.labels,
                            [&](std::uint8_t l) { return isNone(l) && !(sequences && l == kNotCounted); }))
        return notSamples("a label is out of range for " + std::to_string(samples.shape.classes) +
                          " classes");
    if (sequences && std::ranges::any_of(samples.pixels, isNone))
        return notSamples("a token is outside the vocabulary of " + std::to_string(samples.shape.classes));
    const auto isNumber = [](float v) { return std::isfinite(v); };
    if (!std::ranges::all_of(samples.values, isNumber)) return notSamples("a value is not finite");
    if (isRegression && samples.targets.size() != count)
        return notSamples(counted(samples.targets.size(), "target") + " for " + counted(count, "sample"));
    if (!std::ranges::all_of(samples.targets, isNumber)) return notSamples("a target is not finite");
    const std::uint64_t answers = samples.answers.size();
    if (answers != 0 && (sequences || answers != count * static_cast<std::uint64_t>(samples.shape.classes)))
        return notSamples(counted(answers, "teacher logit") + ", expected " +
                          std::to_string(samples.shape.classes) + " for each of " + counted(count, "sample"));
    if (!std::ranges::all_of(samples.answers, isNumber)) return notSamples("a teacher logit is not finite");
    return samples;
}

}  // namespace rondo
