#include "engine/algorithms/compression/gradient_codec.h"

#include <algorithm>

#include "engine/algorithms/compression/codec_loops.h"

namespace rondo {

SquaredLengths GradientCodec::encodeAndSubtract(std::span<float> values, Random& random,
                                                std::vector<std::byte>& out) const {
    encode(values, random, out);
    std::vector<float> decoded(values.size());
    add(out, decoded);
    return subtractDecoded(values, [&](std::size_t first, std::span<float> sent) {
        std::copy_n(decoded.data() + first, sent.size(), sent.data());
    });
}

CompressionMethod methodOf(const CompressionSpec& spec) {
    return std::visit(
        []<class Settings>(const Settings& settings) {
            // Defined in the method's own file. If it is missing, the linker names the settings.
            CompressionMethod compressionMethod(
                const Settings&);  // NOLINT(readability-redundant-declaration)
            return compressionMethod(settings);
        },
        spec);
}

std::unique_ptr<GradientCodec> makeCodec(const CompressionSpec& spec) {
    return methodOf(spec).codec;
}

CompressionMethod compressionMethod(const NoCompression&) {
    return {};
}

}  // namespace rondo
