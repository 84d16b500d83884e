#include <algorithm>
#include <cmath>

#include "engine/algorithms/compression/codec_bytes.h"
#include "engine/algorithms/compression/gradient_codec.h"

namespace rondo {

namespace {

/// Calls `body` for each byte of signs with its eight values; the last byte may have fewer.
template <class T, class Body>
void forEachByte(std::span<T> values, Body body) {
    std::size_t byte = 0, first = 0;
    for (; first + 8 <= values.size(); first += 8) body(byte++, values.subspan(first).template first<8>());
    if (first < values.size()) body(byte, values.subspan(first));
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
    void add(std::span<const std::byte> bytes, std::span<float> into) const override;
};

void SignCodec::encode(std::span<const float> values, Random&, std::vector<std::byte>& out) const {
    const std::size_t signs = (values.size() + 7) / 8;
    out.resize(static_cast<std::size_t>(bytesFor(static_cast<std::int64_t>(values.size()))));
    if (values.empty()) return;
    double sum = 0;
    forEachByte(values, [&](std::size_t byte, auto some) {
        double magnitudes = 0;
        unsigned negative = 0;
        for (std::size_t i = 0; i < some.size(); ++i) {
            magnitudes += std::abs(some[i]);
            negative |= static_cast<unsigned>(some[i] < 0) << i;
        }
        sum += magnitudes;
        out[byte] = static_cast<std::byte>(negative);
    });
    store(std::span(out), signs, static_cast<float>(sum / static_cast<double>(values.size())));
}

void SignCodec::add(std::span<const std::byte> bytes, std::span<float> into) const {
    requireBytes(bytes, static_cast<std::size_t>(bytesFor(static_cast<std::int64_t>(into.size()))));
    if (into.empty()) return;
    const auto mean = valueAt<float>(bytes, bytes.size() - sizeof(float));
    if (mean < 0) wrongEncoding("negative mean magnitude " + std::to_string(mean));
    const float meant[2] = {mean, -mean};
    forEachByte(into, [&](std::size_t byte, auto some) {
        const auto negative = std::to_integer<unsigned>(bytes[byte]);
        for (std::size_t i = 0; i < some.size(); ++i) some[i] += meant[negative >> i & 1u];
    });
}

}  // namespace

CompressionMethod compressionMethod(const SignCompression& settings) {
    return {.route = CompressedRoute::Gather,
            .codec = std::make_unique<SignCodec>(),
            .copiesKept = settings.errorFeedback ? 1 : 0,
            .consensusStepSize = 0.3,
            .flopsPerValue = {.encode = 270, .decode = 65}};
}

}  // namespace rondo
