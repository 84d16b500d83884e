#include "engine/training/tensors/fused_updates.h"

#include <cmath>
#include <cstddef>
#include <limits>
#include <stdexcept>

#include "engine/base/vectorised.h"
#include "engine/training/tensors/thread_team.h"

namespace rondo {

namespace {

/// LibTorch rounds w − ηv once where the processor has a fused multiply-add, and twice elsewhere.
template <bool kFma>
void momentumLoop(float* __restrict w, float* __restrict v, const float* __restrict g, std::size_t count,
                  float momentum, float rate) {
    for (std::size_t i = 0; i < count; ++i) {
        const float decayed = momentum * v[i];
        const float sum = decayed + g[i];
        const float step = std::abs(sum) < std::numeric_limits<float>::min() ? 0.0F : sum;
        v[i] = step;
        w[i] = kFma ? std::fma(-rate, step, w[i]) : w[i] - rate * step;
    }
}

template <bool kFma>
void adamLoop(float* __restrict w, float* __restrict m, float* __restrict v, const float* __restrict g,
              std::size_t count, AdamFactors f) {
    for (std::size_t i = 0; i < count; ++i) {
        const float mean = m[i] * f.beta1, square = v[i] * f.beta2, scaled = f.gain2 * g[i];
        m[i] = kFma ? std::fma(f.gain1, g[i], mean) : mean + f.gain1 * g[i];
        v[i] = kFma ? std::fma(scaled, g[i], square) : square + scaled * g[i];
        w[i] = w[i] * f.decay - f.stepSize * m[i] / (std::sqrt(v[i]) / f.correction + f.epsilon);
    }
}

/// Every 64-bit ARM processor has it. Its replicas then stay identical to those of x86 with AVX2.
#ifdef __aarch64__
constexpr bool kAlwaysHasFma = true;
#else
constexpr bool kAlwaysHasFma = false;
#endif

/// Calls `loop(hasFma, begin, length)` for parts of the weights, on the worker's threads.
void updateInParts(std::size_t count, auto loop) {
    constexpr std::int64_t kMinWeightsPerThread = 50'000;
    splitAmongTeam(
        static_cast<std::int64_t>(count), kMinWeightsPerThread, [&](std::int64_t begin, std::int64_t length) {
            if (usesAvx2())
                vectorised([=] { loop(std::true_type(), begin, static_cast<std::size_t>(length)); });
            else
                loop(std::bool_constant<kAlwaysHasFma>(), begin, static_cast<std::size_t>(length));
        });
}

}  // namespace

void sgdMomentumStep(std::span<float> weights, std::span<float> velocity, std::span<const float> gradients,
                     float momentum, float learningRate) {
    if (velocity.size() != weights.size() || gradients.size() != weights.size())
        throw std::invalid_argument("the weights, velocity and gradients of an SGD step differ in length");
    updateInParts(weights.size(), [=](auto hasFma, std::int64_t at, std::size_t length) {
        momentumLoop<decltype(hasFma)::value>(weights.data() + at, velocity.data() + at,
                                              gradients.data() + at, length, momentum, learningRate);
    });
}

void adamStep(std::span<float> weights, std::span<float> mean, std::span<float> square,
              std::span<const float> gradients, const AdamFactors& factors) {
    if (mean.size() != weights.size() || square.size() != weights.size() ||
        gradients.size() != weights.size())
        throw std::invalid_argument("the weights, moments and gradients of an Adam step differ in length");
    updateInParts(weights.size(), [=](auto hasFma, std::int64_t at, std::size_t length) {
        adamLoop<decltype(hasFma)::value>(weights.data() + at, mean.data() + at, square.data() + at,
                                          gradients.data() + at, length, factors);
    });
}

}  // namespace rondo
