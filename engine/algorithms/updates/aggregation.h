#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// The weighted mean of many long vectors. The order in which they are added determines the result to the
/// last bit. Memory: 8 bytes an element.
class WeightedMean {
  public:
    explicit WeightedMean(std::size_t elements) : sums_(elements) {}
    /// `scale` multiplies the values but not their weight.
    void add(std::span<const float> values, double weight, double scale = 1) {
        const double factor = weight * scale;
        for (std::size_t i = 0; i < sums_.size(); ++i) sums_[i] += factor * static_cast<double>(values[i]);
        weight_ += weight;
    }
    double weight() const { return weight_; }
    /// Call it only if the sum of the weights isn't 0.
    std::vector<float> mean() const {
        std::vector<float> mean(sums_.size());
        for (std::size_t i = 0; i < mean.size(); ++i) mean[i] = static_cast<float>(sums_[i] / weight_);
        return mean;
    }

  private:
    std::vector<double> sums_;
    double weight_ = 0;
};

/// FedNova's normalisation (Wang et al. 2020): a client's change is −η·Σ aₖ·gₖ over its gradients, and this
/// is Σ aₖ, by which it is divided. For τ steps it is
///   τ                               with plain SGD
///   (1 − (1−ημ)^τ)/(ημ)             with a proximal term μ
///   (τ − m(1−m^τ)/(1−m))/(1−m)      with momentum m
/// and with both the combination. At least 0.1: a client that is pulled back to where it started, as with ημ
/// = 2, must not be amplified.
double gradientsOnWay(std::int64_t steps, double learningRate, double momentum, double proximalMu);
/// FedNova's normalisation factor for an update of `steps` local steps; 1 if FedNova is off.
double gradientsIn(const RunSpec& spec, std::int64_t steps, double learningRate);

/// The server's control variate of SCAFFOLD (Karimireddy et al. 2020): c = Σ nᵢ·cᵢ / Σ nᵢ over all clients,
/// of which each round updates those that took part. The weights are the same as those of the clients'
/// changes, since only with them the gradients at the common optimum, and so the corrections, add up to zero.
///
/// Memory: 8 bytes a parameter.
class ServerControl {
  public:
    /// `samples`: the number of samples of each client.
    explicit ServerControl(std::span<const std::int64_t> samples);
    /// The client's samples are its own, and their number is unknown until its first answer.
    void setUnknown(std::int64_t client);
    /// Adds the change of a client's variate. It counts fully, however old the answer is.
    void add(std::int64_t client, std::int64_t samples, std::span<const float> change);
    /// Updates `control` by the changes since the last call. Nothing else may write `control`.
    void change(std::span<float> control);

  private:
    std::vector<std::int64_t> samples_;  ///< by client; 0: not known yet, and its variate is zero
    double known_ = 0;                   ///< sum of samples_ when `control` was last updated
    std::vector<double> sums_;           ///< Σ n·Δc of the round
};

/// Returns a rule's state by name: as many floats as there are weights, all `first` at the beginning.
using RuleMemory = std::function<std::vector<float>&(const std::string& name, float first)>;

/// Changes the model by the clients' mean update Δ, which takes the role of a negative gradient (Reddi et al.
/// 2021, algorithm 2; momentum as in Hsu et al. 2019):
///   average   w ← w + η·Δ
///   momentum  v ← μ·v + Δ, w ← w + η·v
///   adagrad, adam, yogi   m ← β₁·m + (1−β₁)·Δ, w ← w + η·m/(√s + τ), with s ← s + Δ², β₂·s + (1−β₂)·Δ²,
///             s − (1−β₂)·Δ²·sign(s − Δ²), from s = τ² on
void applyServerRule(const ServerRuleSpec& rule, std::span<float> weights, std::span<const float> update,
                     const RuleMemory& memory);

}  // namespace rondo
