#include "engine/algorithms/privacy/privacy_accountant.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numbers>

#include "engine/data/batches/batch_plan.h"

namespace rondo {

namespace {

/// log(exp(a) + exp(b))
double logAddExp(double a, double b) {
    return std::max(a, b) + std::log1p(std::exp(-std::abs(a - b)));
}

/// log E[(1 − q + q·exp(x/σ − 1/2σ²))ᵃ] / (a − 1) for a standard normal x, by the trapezoidal rule, whose
/// error falls exponentially for such smooth integrands. The integrand is at most 2ᵃ times the larger of two
/// Gaussians, around 0 and around a/σ, so the sum skips what is far from both.
double rdpAtFractionalOrder(double sampleRate, double noiseMultiplier, double a) {
    const double step = std::clamp(noiseMultiplier / 2, 0.025, 0.25), reach = std::ceil(10 / step);
    const double logSampled = std::log(sampleRate) - 1 / (2 * noiseMultiplier * noiseMultiplier),
                 logSkipped = std::log1p(-sampleRate);
    const double weight = std::log(step / std::sqrt(2 * std::numbers::pi));
    double sum = -std::numeric_limits<double>::infinity();
    const auto addPoints = [&](double first, double last) {
        const auto points = static_cast<int>(std::clamp(last - first + 1, 0.0, 2 * reach + 1));
        for (int i = 0; i < points; ++i) {
            const double x = (first + i) * step;
            sum = logAddExp(sum,
                            weight - x * x / 2 + a * logAddExp(logSkipped, logSampled + x / noiseMultiplier));
        }
    };
    const double peak = std::round(a / noiseMultiplier / step);
    addPoints(-reach, reach);
    addPoints(std::max(reach + 1, peak - reach), peak + reach);
    constexpr double kRoundingError = 1e-14;  // keeps a tiny loss an upper bound
    return (std::max(sum, 0.0) + kRoundingError) / (a - 1);
}

/// The divergence if the adversary knows whether the client was sampled.
double rdpWithKnownCohort(double sampleRate, double noiseMultiplier, double a) {
    const double sampled = a * (a - 1) / (2 * noiseMultiplier * noiseMultiplier);
    return logAddExp(std::log1p(-sampleRate), std::log(sampleRate) + sampled) / (a - 1);
}

}  // namespace

double computeRdp(double sampleRate, double noiseMultiplier, double order) {
    const double a = order, variance = noiseMultiplier * noiseMultiplier;
    if (sampleRate >= 1) return a / (2 * variance);
    if (a != std::floor(a)) return rdpAtFractionalOrder(sampleRate, noiseMultiplier, a);
    // log(1 + Σ C(a,k)·qᵏ·(1−q)ᵃ⁻ᵏ·(exp((k²−k)/2σ²) − 1)) / (a − 1), in log space: the terms would overflow,
    // and a sum near 1 would round a small divergence away.
    const double logSampled = std::log(sampleRate), logSkipped = std::log1p(-sampleRate);
    double logBinomial = std::log(a * (a - 1) / 2);
    double largest = -std::numeric_limits<double>::infinity(), sum = 0;  // in units of exp(largest)
    for (double k = 2; k <= a; ++k) {
        const double exponent = (k * k - k) / (2 * variance);
        const double logGrowth = exponent > 40 ? exponent : std::log(std::expm1(exponent));
        const double term = logBinomial + k * logSampled + (a - k) * logSkipped + logGrowth;
        if (term > largest) {
            sum = sum * std::exp(largest - term) + 1;
            largest = term;
        } else {
            sum += std::exp(term - largest);
        }
        logBinomial += std::log((a - k) / (k + 1));
    }
    const double logSum = largest + std::log(sum);
    return (logSum > 40 ? logSum : std::log1p(std::exp(logSum))) / (a - 1);
}

RdpAccountant::RdpAccountant(double sampleRate, double noiseMultiplier, double delta, Cohort cohort) {
    constexpr double kMinMultiplier = 1e-9;  // below it ε exceeds 10¹⁷, and the arithmetic would overflow
    if (noiseMultiplier < kMinMultiplier) return;
    const auto addOrder = [&](double a) {
        orders_.push_back({cohort == Cohort::Known ? rdpWithKnownCohort(sampleRate, noiseMultiplier, a)
                                                   : computeRdp(sampleRate, noiseMultiplier, a),
                           std::log1p(-1 / a) - (std::log(delta) + std::log(a)) / (a - 1)});
    };
    for (int tenths = 11; tenths < 110; ++tenths) addOrder(tenths / 10.0);
    // From 64 on, steps of a sixteenth make ε at most 0.1% too high.
    constexpr int kMaxOrder = 4096;
    for (int order = 11; order <= kMaxOrder; order += order < 64 ? 1 : order / 16) addOrder(order);
}

void RdpAccountant::addEarlier(const RdpAccountant& earlier, std::int64_t rounds) {
    earlierRounds_ += rounds;
    if (earlier.orders_.empty()) orders_.clear();
    for (std::size_t i = 0; i < orders_.size(); ++i)
        orders_[i].offset += static_cast<double>(rounds) * earlier.orders_[i].perRound;
}

double RdpAccountant::after(std::int64_t rounds) const {
    if (rounds <= 0) return 0;
    double epsilon = std::numeric_limits<double>::infinity();
    for (const Order& order : orders_)
        epsilon =
            std::min(epsilon, static_cast<double>(rounds - earlierRounds_) * order.perRound + order.offset);
    return std::max(epsilon, 0.0);
}

std::int64_t RdpAccountant::maxRounds(double epsilon) const {
    double limit = 0;
    for (const Order& order : orders_)
        if (order.offset <= epsilon) limit = std::max(limit, (epsilon - order.offset) / order.perRound);
    limit += static_cast<double>(earlierRounds_);
    auto rounds = static_cast<std::int64_t>(std::min(limit, static_cast<double>(kMostSteps)));
    while (rounds > earlierRounds_ && after(rounds) > epsilon) --rounds;  // rounding
    return rounds;
}

}  // namespace rondo
