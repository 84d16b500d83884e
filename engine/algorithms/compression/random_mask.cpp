#include "engine/algorithms/compression/codec_bytes.h"
#include "engine/algorithms/compression/top_k.h"

namespace rondo {

namespace {

/// `count` of `elements` indices, ascending, every subset with the same probability (selection sampling,
/// Knuth vol. 2, 3.4.2, algorithm S).
std::vector<std::uint32_t> drawSubset(std::uint64_t seed, std::size_t elements, std::int64_t count) {
    Random random(seed);
    const auto wanted = static_cast<std::size_t>(count);
    std::vector<std::uint32_t> indices(wanted + 1);  // one more, which the loop below may overwrite
    std::size_t have = 0;
    for (std::size_t i = 0; have < wanted; ++i) {
        // Without a branch, which the processor would mispredict most of the time.
        indices[have] = static_cast<std::uint32_t>(i);
        have += (random.bits() >> 32) * (elements - i) >> 32 < wanted - have ? 1 : 0;
    }
    indices.pop_back();
    return indices;
}

/// A random subset of the values (Konečný et al. 2016). The receiver draws the same subset from a seed in the
/// message, so no index is sent. Bytes: 8 + 4·density·n.
class RandomMaskCodec final : public GradientCodec {
  public:
    /// `scaled`: values are divided by the density, which makes the gradient right on average. Error feedback
    /// needs them as they are.
    RandomMaskCodec(double density, bool scaled) : density_(density), scaled_(scaled) {}
    std::int64_t bytesFor(std::int64_t elements) const override {
        return elements == 0 ? 0 : 8 + keptOf(elements, density_) * 4;
    }
    void encode(std::span<const float> values, Random& random, std::vector<std::byte>& out) const override;
    void add(std::span<const std::byte> bytes, std::span<float> into) const override;
    double relativeVariance(std::span<const float> values) const override {
        const std::int64_t elements = std::ssize(values);
        if (!scaled_ || elements == 0) return 0;
        return static_cast<double>(elements) / static_cast<double>(keptOf(elements, density_)) - 1;
    }

  private:
    double density_;
    bool scaled_;
};

void RandomMaskCodec::encode(std::span<const float> values, Random& random,
                             std::vector<std::byte>& out) const {
    const auto elements = static_cast<std::int64_t>(values.size());
    out.resize(static_cast<std::size_t>(bytesFor(elements)));
    if (values.empty()) return;
    const std::uint64_t seed = random.bits();
    store(std::span(out), 0, seed);
    const std::int64_t count = keptOf(elements, density_);
    const float factor =
        scaled_ ? static_cast<float>(static_cast<double>(elements) / static_cast<double>(count)) : 1.0f;
    std::size_t place = sizeof seed;
    for (const std::uint32_t i : drawSubset(seed, values.size(), count)) {
        store(std::span(out), place, values[i] * factor);
        place += sizeof(float);
    }
}

void RandomMaskCodec::add(std::span<const std::byte> bytes, std::span<float> into) const {
    const auto elements = static_cast<std::int64_t>(into.size());
    requireBytes(bytes, static_cast<std::size_t>(bytesFor(elements)));
    if (into.empty()) return;
    std::size_t place = sizeof(std::uint64_t);
    for (const std::uint32_t i :
         drawSubset(valueAt<std::uint64_t>(bytes, 0), into.size(), keptOf(elements, density_))) {
        into[i] += valueAt<float>(bytes, place);
        place += sizeof(float);
    }
}

}  // namespace

CompressionMethod compressionMethod(const RandomMaskCompression& settings) {
    return {.route = CompressedRoute::Gather,
            .codec = std::make_unique<RandomMaskCodec>(settings.density, !settings.errorFeedback),
            .copiesKept = settings.errorFeedback ? 1 : 0,
            // A value is sent every 1/density steps, and must not overshoot in between.
            .consensusStepSize = settings.density * (1 + settings.density) / 2,
            .flopsPerValue = {.encode = 350, .decode = 130}};
}

}  // namespace rondo
