#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "engine/base/names.h"

namespace rondo {

class SpecVisitor;

// Kinds of compression. What each does to a gradient stands in engine/algorithms/compression.

struct NoCompression {
    static constexpr std::string_view kind = "none";
    bool operator==(const NoCompression&) const = default;
};
struct Fp16Compression {
    static constexpr std::string_view kind = "fp16";
    bool operator==(const Fp16Compression&) const = default;
};
struct TopKCompression {
    static constexpr std::string_view kind = "top_k";
    double density = 0.01;
    bool errorFeedback = true;
    void describe(SpecVisitor&);
    bool operator==(const TopKCompression&) const = default;
};
struct DgcCompression {
    static constexpr std::string_view kind = "dgc";
    double density = 0.001;
    std::int64_t warmupEpochs = 0;
    double clip = 0;  ///< longest gradient of a bucket, of all workers together; 0: off
    void describe(SpecVisitor&);
    bool operator==(const DgcCompression&) const = default;
};
struct QuantizeCompression {
    static constexpr std::string_view kind = "quantize";
    std::int64_t bits = 8;
    std::optional<std::int64_t> levels;  ///< instead of what fits in `bits`
    void describe(SpecVisitor&);
    bool operator==(const QuantizeCompression&) const = default;
};
struct SignCompression {
    static constexpr std::string_view kind = "sign";
    bool errorFeedback = true;
    void describe(SpecVisitor&);
    bool operator==(const SignCompression&) const = default;
};
struct PowerSgdCompression {
    static constexpr std::string_view kind = "power_sgd";
    std::int64_t rank = 2;
    bool errorFeedback = true;
    void describe(SpecVisitor&);
    bool operator==(const PowerSgdCompression&) const = default;
};
struct RandomMaskCompression {
    static constexpr std::string_view kind = "random_mask";
    double density = 0.1;
    bool errorFeedback = false;
    void describe(SpecVisitor&);
    bool operator==(const RandomMaskCompression&) const = default;
};
using CompressionSpec =
    std::variant<NoCompression, Fp16Compression, TopKCompression, DgcCompression, QuantizeCompression,
                 SignCompression, PowerSgdCompression, RandomMaskCompression>;

}  // namespace rondo
