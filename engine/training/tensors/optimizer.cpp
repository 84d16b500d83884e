#include "engine/training/tensors/optimizer.h"

#include <array>
#include <cmath>

#include "engine/base/functions.h"
#include "engine/base/random.h"
#include "engine/base/result.h"
#include "engine/training/tensors/fused_updates.h"

namespace rondo {

namespace {

void save(const torch::Tensor& tensor, std::string name, RankState& into) {
    if (!tensor.defined()) return;
    const torch::Tensor onHost = tensor.cpu();
    const float* values = onHost.data_ptr<float>();
    into.floats.emplace_back(std::move(name), std::vector<float>(values, values + tensor.numel()));
}

/// Undefined where nothing was saved.
torch::Tensor tensorOf(std::optional<std::span<const float>> values) {
    if (!values) return {};
    torch::Tensor tensor = torch::empty({static_cast<std::int64_t>(values->size())});
    std::copy(values->begin(), values->end(), tensor.data_ptr<float>());
    return tensor;
}

std::span<float> flatValues(const torch::Tensor& flat) {
    return {flat.data_ptr<float>(), static_cast<std::size_t>(flat.numel())};
}

/// A restored state begins on the host.
void moveBeside(const torch::Tensor& weights, torch::Tensor& state) {
    if (state.defined() && state.device() != weights.device()) state = state.to(weights.device());
}

/// v ← μv + g, w ← w − ηv (Sutskever et al. 2013 in LibTorch's form: no dampening, no Nesterov).
class Sgd final : public Optimizer {
  public:
    explicit Sgd(const SgdOptimizer& spec) : spec_(spec) {}
    void update(torch::Tensor& weights, const torch::Tensor& gradients, double rate) override {
        const torch::NoGradGuard noGrad;
        torch::Tensor step = gradients;
        if (spec_.weightDecay > 0) step = step.add(weights, spec_.weightDecay);
        const double learningRate = rate * spec_.learningRate;
        if (spec_.momentum <= 0) {
            weights.sub_(step, learningRate);
            return;
        }
        if (!velocity_.defined()) velocity_ = torch::zeros_like(weights);
        if (!weights.is_cpu()) {
            moveBeside(weights, velocity_);
            torch::add_out(velocity_, step, velocity_, spec_.momentum);
            weights.sub_(velocity_, learningRate);
            return;
        }
        sgdMomentumStep(flatValues(weights), flatValues(velocity_), flatValues(step),
                        static_cast<float>(spec_.momentum), static_cast<float>(learningRate));
    }
    void save(RankState& into, const std::string& name) const override {
        rondo::save(velocity_, name + ".velocity", into);
    }
    void restore(const RankState& from, std::int64_t parameters, const std::string& name) override {
        StateReader reader(from, name + ".");
        const auto velocity = reader.floats("velocity", parameters);
        reader.end("sgd");
        velocity_ = tensorOf(velocity);
    }

  private:
    SgdOptimizer spec_;
    torch::Tensor velocity_;
};

using AdamTensors = std::array<torch::Tensor, 4>;  ///< weights, mean, square and gradients

void fusedAdamStep(const AdamTensors& all, const AdamFactors& factors) {
    adamStep(flatValues(all[0]), flatValues(all[1]), flatValues(all[2]), flatValues(all[3]), factors);
}

/// LibTorch's own operations, on any device.
void plainAdamStep(const AdamTensors& all, const AdamFactors& f) {
    const auto& [weights, mean, square, gradients] = all;
    if (f.decay != 1) weights.mul_(f.decay);
    mean.mul_(f.beta1).add_(gradients, f.gain1);
    square.mul_(f.beta2).addcmul_(gradients, gradients, f.gain2);
    weights.addcdiv_(mean, square.sqrt().div_(f.correction).add_(f.epsilon), -f.stepSize);
}

/// The same on blocks that fit the cache.
void blockwiseAdamStep(const AdamTensors& all, const AdamFactors& factors) {
    constexpr std::int64_t kBlock = 32'768;
    for (std::int64_t at = 0; at < all[0].numel(); at += kBlock) {
        const auto block = [&](std::size_t i) { return all[i].slice(0, at, at + kBlock); };
        plainAdamStep({block(0), block(1), block(2), block(3)}, factors);
    }
}

/// Which products LibTorch fuses with a sum depends on its compiler. Short tensors test its scalar loops.
bool fusedAdamHasSameBits() {
    constexpr AdamFactors kFactors{0.99F, 0.6F, 0.4F, 0.7F, 0.3F, 0.9F, 1e-3F, 0.8F};
    Random random(1);
    for (const std::int64_t count : {1, 2, 3, 3, 3, 5, 7, 7, 15, 15, 31, 63, 2047}) {
        AdamTensors fused, separate;
        for (std::size_t i = 0; i < fused.size(); ++i) {
            fused[i] = torch::empty({count});
            for (float& value : flatValues(fused[i])) value = static_cast<float>(random.uniform());
            separate[i] = fused[i].clone();
        }
        fusedAdamStep(fused, kFactors);
        blockwiseAdamStep(separate, kFactors);
        for (std::size_t i = 0; i < fused.size(); ++i)
            if (!fused[i].equal(separate[i])) return false;
    }
    return true;
}

/// Kingma, Ba 2015, with bias correction. Weight decay is decoupled, as in AdamW (Loshchilov, Hutter 2019).
class Adam final : public Optimizer {
  public:
    explicit Adam(const AdamOptimizer& spec) : spec_(spec) {}
    void update(torch::Tensor& weights, const torch::Tensor& gradients, double rate) override {
        const torch::NoGradGuard noGrad;
        if (!mean_.defined()) {
            mean_ = torch::zeros_like(weights);
            square_ = torch::zeros_like(weights);
        }
        ++updates_;
        const auto n = static_cast<double>(updates_);
        const AdamFactors factors{
            .decay = static_cast<float>(1 - rate * spec_.learningRate * spec_.weightDecay),
            .beta1 = static_cast<float>(spec_.beta1),
            .gain1 = static_cast<float>(1 - spec_.beta1),
            .beta2 = static_cast<float>(spec_.beta2),
            .gain2 = static_cast<float>(1 - spec_.beta2),
            .correction = static_cast<float>(std::sqrt(1 - std::pow(spec_.beta2, n))),
            .epsilon = static_cast<float>(spec_.epsilon),
            .stepSize = static_cast<float>(rate * spec_.learningRate / (1 - std::pow(spec_.beta1, n)))};
        moveBeside(weights, mean_);
        moveBeside(weights, square_);
        if (!weights.is_cpu()) return plainAdamStep({weights, mean_, square_, gradients}, factors);
        static const auto step = fusedAdamHasSameBits() ? fusedAdamStep : blockwiseAdamStep;
        step({weights, mean_, square_, gradients}, factors);
    }
    void save(RankState& into, const std::string& name) const override {
        if (updates_ == 0) return;
        rondo::save(mean_, name + ".mean", into);
        rondo::save(square_, name + ".square", into);
        into.counts.emplace_back(name + ".updates", updates_);
    }
    void restore(const RankState& from, std::int64_t parameters, const std::string& name) override {
        StateReader reader(from, name + ".");
        const auto mean = reader.floats("mean", parameters), square = reader.floats("square", parameters);
        const auto updates = reader.count("updates", 1);
        reader.end("adam");
        if (mean.has_value() != square.has_value() || mean.has_value() != updates.has_value())
            throw BadInput(Problem{name, "incomplete optimiser state; expected mean, square and updates"});
        mean_ = tensorOf(mean);
        square_ = tensorOf(square);
        updates_ = updates.value_or(0);
    }

  private:
    AdamOptimizer spec_;
    torch::Tensor mean_, square_;
    std::int64_t updates_ = 0;
};

/// Nesterov 1983, with the factors of Su, Boyd, Candès 2014. The gradient is computed at y; x is one step of
/// descent from there, and the next y lies beyond x by (k−1)/(k+2) of the distance from the last x, after
/// step k. The weights are y.
class Accelerated final : public Optimizer {
  public:
    explicit Accelerated(const NesterovOptimizer& spec) : spec_(spec) {}
    void update(torch::Tensor& weights, const torch::Tensor& gradients, double rate) override {
        const torch::NoGradGuard noGrad;
        const torch::Tensor x = weights.sub(gradients, rate * spec_.learningRate);
        ++updates_;
        const double k = static_cast<double>(updates_);
        weights.copy_(x);
        moveBeside(weights, before_);
        if (before_.defined()) weights.add_(x - before_, (k - 1) / (k + 2));
        before_ = x;
    }
    void save(RankState& into, const std::string& name) const override {
        if (updates_ == 0) return;
        rondo::save(before_, name + ".before", into);
        into.counts.emplace_back(name + ".updates", updates_);
    }
    void restore(const RankState& from, std::int64_t parameters, const std::string& name) override {
        StateReader reader(from, name + ".");
        const auto before = reader.floats("before", parameters);
        const auto updates = reader.count("updates", 1);
        reader.end("accelerated");
        if (before.has_value() != updates.has_value())
            throw BadInput(Problem{name, "incomplete optimiser state; expected before and updates"});
        before_ = tensorOf(before);
        updates_ = updates.value_or(0);
    }

  private:
    NesterovOptimizer spec_;
    torch::Tensor before_;
    std::int64_t updates_ = 0;
};

}  // namespace

std::unique_ptr<Optimizer> makeOptimizer(const OptimizerSpec& spec) {
    return std::visit(
        Overloaded{
            [](const SgdOptimizer& s) -> std::unique_ptr<Optimizer> { return std::make_unique<Sgd>(s); },
            [](const AdamOptimizer& s) -> std::unique_ptr<Optimizer> { return std::make_unique<Adam>(s); },
            [](const NesterovOptimizer& s) -> std::unique_ptr<Optimizer> {
                return std::make_unique<Accelerated>(s);
            },
        },
        spec);
}

}  // namespace rondo
