#include "engine/algorithms/compression/half.h"

#include "engine/algorithms/compression/codec_bytes.h"
#include "engine/base/half_float.h"

namespace rondo {

void HalfCodec::encode(std::span<const float> values, Random&, std::vector<std::byte>& out) const {
    out.resize(values.size() * 2);
    const std::span bytes(out);
    for (std::size_t i = 0; i < values.size(); ++i) store(bytes, 2 * i, halfOf(values[i]));
}

void HalfCodec::add(std::span<const std::byte> bytes, std::span<float> into) const {
    requireBytes(bytes, into.size() * 2);
    for (std::size_t i = 0; i < into.size(); ++i)
        into[i] += floatOfHalf(valueAt<std::uint16_t>(bytes, 2 * i));
}

CompressionMethod compressionMethod(const Fp16Compression&) {
    return {.route = CompressedRoute::Chunks,
            .codec = std::make_unique<HalfCodec>(),
            .flopsPerValue = {.encode = 240, .decode = 45}};
}

}  // namespace rondo
