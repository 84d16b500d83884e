#include "engine/algorithms/robustness/attacks.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>

#include "engine/algorithms/compression/tally.h"
#include "engine/base/functions.h"
#include "engine/base/random.h"
#include "engine/data/generated/portable_math.h"

namespace rondo {

namespace {

void scaleUpdate(std::span<float> update, double factor) {
    for (float& value : update) value = static_cast<float>(factor * static_cast<double>(value));
}

void replaceWithNoise(std::span<float> update, double factor, std::uint64_t seed) {
    const double norm = factor * std::sqrt(squaredLength(update));
    Random random(seed);
    for (float& value : update) value = static_cast<float>(bell(random));
    if (const double noiseNorm = std::sqrt(squaredLength(update)); noiseNorm > 0)
        scaleUpdate(update, norm / noiseNorm);
}

/// Φ(z) for z ≥ 0, from its Taylor series, which gives the same bits on every machine.
double standardNormalCdf(double z) {
    double term = z, sum = z;
    for (int n = 1; n < 60; ++n) {
        term *= -z * z / (2.0 * n);
        sum += term / (2.0 * n + 1);
    }
    return 0.5 + sum / std::sqrt(2 * std::numbers::pi);
}

}  // namespace

std::vector<std::int32_t> selectAttackers(const RunSpec& spec) {
    if (std::holds_alternative<NoAttack>(spec.attack)) return {};
    const ClientsSpec* const clients = clientsOf(spec);
    std::vector<std::int32_t> all(static_cast<std::size_t>(clients ? clients->clients : spec.workers));
    std::iota(all.begin(), all.end(), 0);
    // Raising the fraction keeps the same attackers and adds more.
    Random random(seedFor(static_cast<std::uint64_t>(spec.seed), "liars"));
    random.shuffle(std::span(all));
    all.resize(static_cast<std::size_t>(std::llround(spec.liars.share * static_cast<double>(all.size()))));
    std::sort(all.begin(), all.end());
    return all;
}

void attackUpdate(const AttackSpec& attack, std::span<float> update, std::uint64_t seed) {
    std::visit(Overloaded{
                   [&](const SignFlipAttack& a) { scaleUpdate(update, -a.factor); },
                   [&](const ScaleAttack& a) { scaleUpdate(update, a.factor); },
                   [&](const NoiseAttack& a) { replaceWithNoise(update, a.factor, seed); },
                   [&](const BackdoorAttack& a) {
                       if (a.factor != 1) scaleUpdate(update, a.factor);
                   },
                   [](const auto&) {},
               },
               attack);
}

double alieMaxZ(std::int64_t attackers, std::int64_t total) {
    constexpr double kMaxZ = 2.5;  // used when the attackers are a majority
    const std::int64_t honest = total - attackers, supporters = total / 2 + 1 - attackers;
    if (supporters <= 0) return kMaxZ;
    const double quantile = static_cast<double>(honest - supporters) / static_cast<double>(honest);
    double low = 0, high = kMaxZ;
    for (int iteration = 0; iteration < 40; ++iteration) {
        const double middle = (low + high) / 2;
        (standardNormalCdf(middle) < quantile ? low : high) = middle;
    }
    return low;
}

std::vector<float> alieUpdate(const AlieAttack& attack, std::span<const std::span<const float>> honest,
                              std::int64_t total) {
    if (honest.empty()) return {};
    const double count = static_cast<double>(honest.size()),
                 z = attack.deviations.value_or(alieMaxZ(std::ssize(honest), total));
    std::vector<float> malicious(honest.front().size());
    for (std::size_t i = 0; i < malicious.size(); ++i) {
        double sum = 0, squares = 0;
        for (const auto& update : honest) sum += static_cast<double>(update[i]);
        const double mean = sum / count;
        for (const auto& update : honest) {
            const double deviation = static_cast<double>(update[i]) - mean;
            squares += deviation * deviation;
        }
        malicious[i] = static_cast<float>(mean - z * std::sqrt(squares / count));
    }
    return malicious;
}

}  // namespace rondo
