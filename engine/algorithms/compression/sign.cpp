#include <algorithm>
#include <array>
#include <bit>
#include <cmath>

#include "engine/algorithms/compression/codec_bytes.h"
#include "engine/algorithms/compression/codec_loops.h"
#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/base/vectorised.h"

namespace rondo {

namespace {

/// Writes a byte of signs for each eight values, and returns the sum of the magnitudes. The order of its
/// additions decides the bits of the weights.
double encodeSigns(std::span<const float> values, std::span<std::byte> signs) {
    double sum = 0;
    const auto encodeBytes = [&sum](const float* from, std::size_t count, std::byte* to) {
        std::array<double, kCodecBlock / 8> magnitudes;
        std::array<std::uint32_t, kCodecBlock / 8> negatives;
        for (std::size_t byte = 0; byte < count; ++byte) {
            double magnitude = 0;
            std::uint32_t negative = 0;
#pragma GCC unroll 8
            for (std::size_t i = 0; i < 8; ++i) {
                magnitude += std::abs(from[8 * byte + i]);
                negative |= static_cast<std::uint32_t>(from[8 * byte + i] < 0) << i;
            }
            magnitudes[byte] = magnitude;
            negatives[byte] = negative;
        }
        for (std::size_t byte = 0; byte < count; ++byte) {
            sum += magnitudes[byte];
            to[byte] = static_cast<std::byte>(negatives[byte]);
        }
    };
    const std::size_t whole = values.size() / 8;
    for (std::size_t byte = 0; byte < whole; byte += kCodecBlock / 8)
        encodeBytes(&values[8 * byte], std::min(kCodecBlock / 8, whole - byte), &signs[byte]);
    if (values.size() % 8 == 0) return sum;
    std::array<float, 8> padded{};
    std::ranges::copy(values.subspan(8 * whole), padded.begin());
    encodeBytes(padded.data(), 1, &signs[whole]);
    return sum;
}

void addSigns(std::span<const std::byte> signs, float mean, std::span<float> into) {
    vectorised([=] {
        const auto bits = std::bit_cast<std::uint32_t>(mean);
        const auto addWord = [bits](std::uint32_t negative, float* to, std::uint32_t count) {
            for (std::uint32_t i = 0; i < count; ++i)
                to[i] += std::bit_cast<float>(bits ^ (negative >> i << 31));
        };
        std::size_t first = 0;
        for (; first + 32 <= into.size(); first += 32)
            addWord(valueAt<std::uint32_t>(signs, first / 8), &into[first], 32);
        for (; first < into.size(); ++first)
            addWord(std::to_integer<std::uint32_t>(signs[first / 8]) >> first % 8, &into[first], 1);
    });
}

/// One bit a value and the mean magnitude of all: v ≈ ‖v‖₁/n · sign(v) (Seide et al. 2014; with error
/// feedback EF-signSGD, Karimireddy et al. 2019, without which it doesn't converge in general). Zero counts
/// as positive. Bytes: ⌈n/8⌉ + 4.
class SignCodec final : public GradientCodec {
  public:
    std::int64_t bytesFor(std::int64_t elements) const override {
        return elements == 0 ? 0 : (elements + 7) / 8 + 4;
    }
    void encode(std::span<const float> values, Random& random, std::vector<std::byte>& out) const override;
    SquaredLengths encodeAndSubtract(std::span<float> values, Random& random,
                                     std::vector<std::byte>& out) const override;
    void add(std::span<const std::byte> bytes, std::span<float> into) const override;
};

void SignCodec::encode(std::span<const float> values, Random&, std::vector<std::byte>& out) const {
    const std::size_t signs = (values.size() + 7) / 8;
    out.resize(static_cast<std::size_t>(bytesFor(static_cast<std::int64_t>(values.size()))));
    if (values.empty()) return;
    const double sum = vectorised([values, bytes = std::span(out)] { return encodeSigns(values, bytes); });
    store(std::span(out), signs, static_cast<float>(sum / static_cast<double>(values.size())));
}

SquaredLengths SignCodec::encodeAndSubtract(std::span<float> values, Random& random,
                                            std::vector<std::byte>& out) const {
    encode(values, random, out);
    return subtractDecoded(values, [&](std::size_t first, std::span<float> sent) {
        addSigns(std::span(out).subspan(first / 8), valueAt<float>(out, out.size() - sizeof(float)), sent);
    });
}

void SignCodec::add(std::span<const std::byte> bytes, std::span<float> into) const {
    requireBytes(bytes, static_cast<std::size_t>(bytesFor(static_cast<std::int64_t>(into.size()))));
    if (into.empty()) return;
    const auto mean = valueAt<float>(bytes, bytes.size() - sizeof(float));
    if (mean < 0) wrongEncoding("negative mean magnitude " + std::to_string(mean));
    addSigns(bytes, mean, into);
}

}  // namespace

CompressionMethod compressionMethod(const SignCompression& settings) {
    return {.route = CompressedRoute::Gather,
            .codec = std::make_unique<SignCodec>(),
            .copiesKept = settings.errorFeedback ? 1 : 0,
            .consensusStepSize = 0.3,
            .flopsPerValue = {.encode = 60, .decode = 6}};
}

}  // namespace rondo
