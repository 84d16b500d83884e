#include "engine/training/tensors/tiny_conv.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <stdexcept>

#include "engine/base/random.h"
#include "engine/base/vectorised.h"
#include "engine/training/tensors/thread_team.h"

#ifdef __x86_64__
#include <immintrin.h>
#endif

namespace rondo {

namespace {

constexpr std::int64_t kChannelBlock = 32;

/// oneDNN's kernels first sum the products of each sample or of each row, or add all products in one chain.
enum class SumOrder : std::uint8_t { BySample, ByRow, OneChain };

/// An output pixel, and the input pixel under one tap of the filter.
struct PixelPair {
    std::int64_t output = 0, input = 0;
    bool endsPartialSum = false;
};

std::vector<PixelPair> pixelsOfTap(const ConvBackward& pass, std::int64_t tapRow, std::int64_t tapColumn,
                                   SumOrder order) {
    std::vector<PixelPair> pairs;
    for (std::int64_t y = 0; y < pass.dy.size(2); ++y) {
        const std::int64_t row = y * pass.stride[0] + tapRow - pass.padding[0];
        for (std::int64_t x = 0; x < pass.dy.size(3); ++x) {
            const std::int64_t column = x * pass.stride[1] + tapColumn - pass.padding[1];
            if (row >= 0 && row < pass.x.size(2) && column >= 0 && column < pass.x.size(3))
                pairs.push_back({y * pass.dy.size(3) + x, row * pass.x.size(3) + column});
        }
        if (!pairs.empty() && order == SumOrder::ByRow) pairs.back().endsPartialSum = true;
    }
    if (!pairs.empty() && order == SumOrder::BySample) pairs.back().endsPartialSum = true;
    return pairs;
}

/// One filter's output gradients as [samples, outputs], and a block of inputs as [samples, inputs, channels].
struct TapOperands {
    const float *dy = nullptr, *x = nullptr;
    std::int64_t samples = 0, outputs = 0, inputs = 0;
};

using ChannelSums = std::array<float, kChannelBlock>;

#ifdef __x86_64__
[[gnu::target("avx2,fma")]] ChannelSums sumOfTap(const TapOperands& of, std::span<const PixelPair> pairs) {
    struct Registers {
        __m256 a, b, c, d;
    };
    Registers total{}, sums{};
    for (std::int64_t n = 0; n < of.samples; ++n)
        for (const PixelPair& pair : pairs) {
            const __m256 factor = _mm256_set1_ps(of.dy[n * of.outputs + pair.output]);
            const float* const x = of.x + (n * of.inputs + pair.input) * kChannelBlock;
            sums = {_mm256_fmadd_ps(factor, _mm256_loadu_ps(x), sums.a),
                    _mm256_fmadd_ps(factor, _mm256_loadu_ps(x + 8), sums.b),
                    _mm256_fmadd_ps(factor, _mm256_loadu_ps(x + 16), sums.c),
                    _mm256_fmadd_ps(factor, _mm256_loadu_ps(x + 24), sums.d)};
            if (!pair.endsPartialSum) continue;
            total = {total.a + sums.a, total.b + sums.b, total.c + sums.c, total.d + sums.d};
            sums = Registers{};
        }
    if (!pairs.back().endsPartialSum) total = sums;
    ChannelSums result;
    _mm256_storeu_ps(result.data(), total.a);
    _mm256_storeu_ps(result.data() + 8, total.b);
    _mm256_storeu_ps(result.data() + 16, total.c);
    _mm256_storeu_ps(result.data() + 24, total.d);
    return result;
}
#else
ChannelSums sumOfTap(const TapOperands&, std::span<const PixelPair>) {
    throw std::logic_error("this kernel needs AVX2");
}
#endif

void addInOrder(const ConvBackward& pass, const torch::Tensor& into, SumOrder order) {
    const std::int64_t samples = pass.x.size(0), channels = pass.x.size(1), filters = into.size(0);
    std::vector<std::vector<PixelPair>> pairs(static_cast<std::size_t>(into.size(2) * into.size(3)));
    for (std::int64_t tap = 0; tap < std::ssize(pairs); ++tap)
        pairs[static_cast<std::size_t>(tap)] =
            pixelsOfTap(pass, tap / into.size(3), tap % into.size(3), order);
    const torch::Tensor dy = pass.dy.flatten(2).transpose(0, 1).contiguous();
    const torch::Tensor x = pass.x.reshape({samples, channels / kChannelBlock, kChannelBlock, -1})
                                .permute({1, 0, 3, 2})
                                .contiguous();
    const TapOperands all{dy.data_ptr<float>(), x.data_ptr<float>(), samples, dy.size(2), x.size(2)};
    const auto addBlock = [&, weights = into.data_ptr<float>()](std::int64_t filter, std::int64_t channel) {
        TapOperands operands = all;
        operands.dy += filter * samples * all.outputs;
        operands.x += channel * samples * all.inputs;
        float* const to = weights + (filter * channels + channel) * std::ssize(pairs);
        for (std::size_t tap = 0; tap < pairs.size(); ++tap) {
            if (pairs[tap].empty()) continue;
            const ChannelSums sums = sumOfTap(operands, pairs[tap]);
            for (std::size_t c = 0; c < sums.size(); ++c) to[c * pairs.size() + tap] += sums[c];
        }
    };
    constexpr std::int64_t kFilterBlock = 16;  // they share a block of inputs while it is in the cache
    splitAmongTeam(filters, kFilterBlock, [&](std::int64_t begin, std::int64_t length) {
        for (std::int64_t first = begin; first < begin + length; first += kFilterBlock)
            for (std::int64_t channel = 0; channel < channels; channel += kChannelBlock)
                for (std::int64_t filter = first; filter < std::min(first + kFilterBlock, begin + length);
                     ++filter)
                    addBlock(filter, channel);
    });
}

/// LibTorch computes it only together with a weight gradient, so this asks for that of a few input channels.
torch::Tensor biasGradientOf(ConvBackward pass, at::IntArrayRef weightSizes) {
    constexpr std::int64_t kChannels = 16;
    pass.x = pass.x.narrow(1, 0, kChannels);
    const torch::Tensor weight = torch::empty({weightSizes[0], kChannels, weightSizes[2], weightSizes[3]},
                                              torch::kFloat, torch::MemoryFormat::ChannelsLast);
    return std::get<2>(pass.byLibTorch(weight, {false, true, true}));
}

/// Tries random values, because real gradients may be mostly zero.
std::optional<SumOrder> findOrderOfLibTorch(ConvBackward pass, at::IntArrayRef weightSizes, bool hasBias) {
    Random random(1);
    for (torch::Tensor* tensor : {&pass.dy, &pass.x}) {
        *tensor = torch::empty(tensor->sizes(), torch::kFloat, torch::MemoryFormat::ChannelsLast);
        std::generate_n(tensor->data_ptr<float>(), tensor->numel(),
                        [&] { return static_cast<float>(random.uniform(-1, 1)); });
    }
    const auto [dx, dw, db] = pass.byLibTorch(
        torch::empty(weightSizes, torch::kFloat, torch::MemoryFormat::ChannelsLast), {false, true, hasBias});
    if (hasBias && !biasGradientOf(pass, weightSizes).equal(db)) return std::nullopt;
    for (const SumOrder order : {SumOrder::BySample, SumOrder::ByRow, SumOrder::OneChain}) {
        const torch::Tensor weight = torch::zeros(weightSizes);
        addInOrder(pass, weight, order);
        if (weight.equal(dw)) return order;
    }
    return std::nullopt;
}

std::optional<SumOrder> orderOfLibTorch(const ConvBackward& pass, at::IntArrayRef weightSizes, bool hasBias) {
    static std::mutex mutex;
    static std::map<std::vector<std::vector<std::int64_t>>, std::optional<SumOrder>> known;
    const std::lock_guard lock(mutex);
    const auto [entry, isNew] = known.try_emplace(
        {pass.x.sizes().vec(), weightSizes.vec(), pass.stride, pass.padding, {hasBias ? 1 : 0}});
    if (isNew) entry->second = findOrderOfLibTorch(pass, weightSizes, hasBias);
    return entry->second;
}

}  // namespace

torch::Tensor addTinyConvGradient(const ConvBackward& pass, const torch::Tensor& into, bool hasBias) {
    if (!usesAvx2() || pass.dy.size(2) * pass.dy.size(3) > 4 || pass.x.size(1) % kChannelBlock != 0 ||
        pass.x.size(0) == 0)
        return {};
    const auto order =
        ThreadTeam::size() > 1 ? SumOrder::BySample : orderOfLibTorch(pass, into.sizes(), hasBias);
    if (!order) return {};
    addInOrder(pass, into, *order);
    return hasBias ? biasGradientOf(pass, into.sizes()) : torch::empty({0});
}

}  // namespace rondo
