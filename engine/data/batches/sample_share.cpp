#include "engine/data/batches/sample_share.h"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "engine/base/byte_fields.h"
#include "engine/data/chosen_samples.h"
#include "engine/data/samples_codec.h"

namespace rondo {

namespace {

constexpr std::string_view kShareMagic = "RONDOSH1";
constexpr std::int64_t kMaxSharedSamples = std::int64_t{1} << 31;

std::vector<std::int64_t> indicesHere(const SampleShare& share) {
    std::vector<std::int64_t> indices;
    for (const std::int64_t owner : share.owners)
        std::ranges::copy(share.split.samplesOf(owner), std::back_inserter(indices));
    return indices;
}

void writeIndices(FieldWriter& io, std::span<const std::int64_t> indices) {
    io.varint(indices.size());
    for (const std::int64_t index : indices) io.value(index);
}

std::vector<std::int64_t> readIndices(FieldReader& io, std::int64_t end) {
    std::vector<std::int64_t> indices(io.length(1));
    for (std::int64_t& index : indices) {
        io.value(index);
        if (index < 0 || index >= end) io.fail("an index is out of range");
    }
    return indices;
}

}  // namespace

Samples SampleShare::atTheirIndices() const {
    const std::vector<std::int64_t> indices = indicesHere(*this);
    Samples all;
    all.shape = samples.shape;
    const auto spread = [&](const auto& from, auto& to) {
        const std::int64_t each = std::ssize(from) / samples.size();
        to.resize(static_cast<std::size_t>(each * total));
        for (std::int64_t i = 0; i < std::ssize(indices); ++i)
            std::copy_n(from.begin() + i * each, each,
                        to.begin() + indices[static_cast<std::size_t>(i)] * each);
    };
    spread(samples.pixels, all.pixels);
    spread(samples.values, all.values);
    spread(samples.labels, all.labels);
    spread(samples.answers, all.answers);
    spread(samples.targets, all.targets);
    return all;
}

std::vector<std::byte> SampleShare::preamble() const {
    const auto magic = std::as_bytes(std::span(kShareMagic));
    std::vector<std::byte> bytes(magic.begin(), magic.end());
    FieldWriter io(bytes);
    io.value(total);
    io.varint(static_cast<std::size_t>(split.clients()));
    for (std::int64_t owner = 0; owner < split.clients(); ++owner) writeIndices(io, split.samplesOf(owner));
    writeIndices(io, owners);
    io.flush();
    return bytes;
}

SampleShare shareOf(const Samples& train, ClientSplit split, std::vector<std::int64_t> owners) {
    SampleShare share{train.size(), std::move(split), std::move(owners), {}};
    const std::vector<std::int64_t> indices = indicesHere(share);
    if (!indices.empty()) {
        share.samples = copyOf(train, indices);
        return share;
    }
    // The encoding needs a sample, so a machine without any gets a blank one.
    const std::int64_t first = 0;
    Samples& blank = share.samples = copyOf(train, {&first, 1});
    for (auto* bytes : {&blank.pixels, &blank.labels}) std::ranges::fill(*bytes, 0);
    for (auto* floats : {&blank.values, &blank.answers, &blank.targets}) std::ranges::fill(*floats, 0.0F);
    return share;
}

Result<SampleShare> unpackShare(std::span<const std::byte> bytes) {
    const auto magic = std::as_bytes(std::span(kShareMagic));
    if (bytes.size() < magic.size() || !std::ranges::equal(bytes.first(magic.size()), magic))
        return Problem{"samples", "the data doesn't begin with " + std::string(kShareMagic)};
    FieldReader io(bytes.subspan(magic.size()));
    SampleShare share;
    io.value(share.total);
    if (share.total < 1 || share.total > kMaxSharedSamples) io.fail("the number of samples is out of range");
    std::vector<std::vector<std::int64_t>> parts(io.length(1));
    for (std::vector<std::int64_t>& part : parts) part = readIndices(io, share.total);
    share.owners = readIndices(io, std::ssize(parts));
    if (std::ranges::adjacent_find(share.owners, std::greater_equal()) != share.owners.end())
        io.fail("the owners are not in ascending order");
    if (io.wrong) return Problem{"samples", io.wrong};
    share.split = ClientSplit(parts);
    auto samples = unpackSamples(io.rest());
    if (!samples) return samples.problems();
    share.samples = std::move(samples).value();
    if (share.samples.size() != std::max<std::int64_t>(1, std::ssize(indicesHere(share))))
        return Problem{"samples", "their number differs from that of their indices"};
    return share;
}

}  // namespace rondo
