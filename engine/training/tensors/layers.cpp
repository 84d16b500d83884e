#include "engine/training/tensors/layers.h"

#include <torch/nn/modules/conv.h>
#include <torch/nn/modules/embedding.h>
#include <torch/nn/modules/linear.h>
#include <torch/nn/modules/normalization.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <mutex>

#include "engine/base/functions.h"
#include "engine/base/random.h"
#include "engine/model/running_statistics.h"
#include "engine/training/tensors/accumulating_conv.h"
#include "engine/training/tensors/accumulating_linear.h"

namespace rondo {

namespace {

/// Causal attention. qkv: [B, T, 3·W], the queries of all heads, then the keys, then the values; result [B,
/// T, W]. Each position uses itself and those before it.
torch::Tensor attention(const torch::Tensor& qkv, std::int64_t heads) {
    const std::int64_t batch = qkv.size(0), length = qkv.size(1), width = qkv.size(2) / 3;
    const std::int64_t each = width / heads;
    // Split in one operation, so that the backward pass joins the gradients in one operation too.
    const auto parts = qkv.view({batch, length, 3, heads, each})
                           .permute({2, 0, 3, 1, 4})
                           .reshape({3, batch * heads, length, each})
                           .unbind(0);
    const torch::Tensor later =
        torch::full({1, length, length}, -std::numeric_limits<double>::infinity(), qkv.options()).triu(1);
    const torch::Tensor scores = torch::baddbmm(later, parts[0], parts[1].transpose(1, 2), 1,
                                                1 / std::sqrt(static_cast<double>(each)));
    return torch::bmm(torch::softmax(scores, -1), parts[2])
        .view({batch, heads, length, each})
        .transpose(1, 2)
        .reshape({batch, length, width});
}

/// LibTorch 1.13 computes a wrong gradient if the images are contiguous, as after group normalisation, and
/// their gradient is channels-last. Flattened, both have the same layout.
torch::Tensor geluInAnyLayout(const torch::Tensor& x) {
    return x.dim() == 4 && x.is_contiguous() ? torch::gelu(x.flatten(1)).view_as(x) : torch::gelu(x);
}

/// A sample's mask depends only on its key and the layer, so every way of dividing the work draws the same.
torch::Tensor withDropout(const FixedPlan::Dropout& dropout, const torch::Tensor& x,
                          std::span<const std::uint64_t> keys) {
    if (keys.empty()) return x;
    std::vector<std::int64_t> shape = x.sizes().vec();
    if (dropout.channels) std::fill(shape.begin() + 2, shape.end(), 1);
    const torch::Tensor mask = torch::empty(shape);
    const std::int64_t size = mask.numel() / std::ssize(keys);
    const auto scale = static_cast<float>(1 / (1 - dropout.probability));
    auto* next = mask.data_ptr<float>();
    for (const std::uint64_t key : keys) {
        Random random(seedFor(key, "dropout", dropout.index));
        for (std::int64_t skipped = 0; skipped < dropout.slice * size; ++skipped) random.bits();
        next = std::generate_n(
            next, size, [&] { return scale * static_cast<float>(random.uniform() >= dropout.probability); });
    }
    return x * mask.to(x.device());
}

torch::Tensor byChannel(const std::vector<double>& values, torch::Device device) {
    return torch::tensor(values, torch::kFloat).view({-1, 1, 1}).to(device);
}

torch::Tensor apply(const FixedPlan& fixed, const OpPlan& op, const torch::Tensor& x,
                    const TrainingPass& pass) {
    switch (fixed.kind) {
        case Fixed::Pool:
            return fixed.average
                       ? torch::avg_pool2d(x, fixed.size.list(), fixed.stride.list(), fixed.padding.list())
                       : torch::max_pool2d(x, fixed.size.list(), fixed.stride.list(), fixed.padding.list());
        case Fixed::AdaptivePool:
            return fixed.average ? torch::adaptive_avg_pool2d(x, fixed.size.list())
                                 : std::get<0>(torch::adaptive_max_pool2d(x, fixed.size.list()));
        case Fixed::Normalise:
            return (x - byChannel(fixed.normalisation.mean, x.device())) /
                   byChannel(fixed.normalisation.std, x.device());
        case Fixed::Dropout:
            return withDropout(fixed.dropout, x, pass.keys);
        case Fixed::Tanh:
            return torch::tanh(x);
        case Fixed::Sigmoid:
            return torch::sigmoid(x);
        case Fixed::Relu:
            return torch::relu(x);
        case Fixed::Gelu:
            return geluInAnyLayout(x);
        case Fixed::LeakyRelu:
            return torch::leaky_relu(x, fixed.slope);
        case Fixed::Relu6:
            return torch::hardtanh(x, 0, 6);
        case Fixed::Silu:
            return torch::silu(x);
        case Fixed::TwoLogits:
            return torch::constant_pad_nd(x, {1, 0});
        case Fixed::Attention:
            return attention(x, op.heads);
        case Fixed::Mean:
            return x.mean({2, 3});
        case Fixed::Flatten:
            return x.flatten(1);
    }
    std::abort();
}

/// Batch normalisation trains in a training pass and while gradients are enabled, unless it is frozen: it
/// then uses the batch's statistics and updates the running ones. A single value has no variance, so the
/// running statistics are used for it.
torch::Tensor batchNorm(const OpPlan& op, const torch::Tensor& x, std::span<const torch::Tensor> p,
                        const TrainingPass& pass) {
    const bool frozen = !op.tensors.empty() && !op.tensors.front().learned;
    // A pipeline stage freezes layers during the run, and computes without gradients before a recomputation.
    const bool learns = pass.keys.empty() ? torch::GradMode::is_enabled() && !frozen : p[0].requires_grad();
    const bool training = learns && x.numel() > x.size(1);
    if (learns && (pass.recomputes || !training))  // copies keep this pass apart from other micro-batches
        return torch::batch_norm(x, p[0], p[1], p[2].clone(), p[3].clone(), training, kBatchNormMomentum,
                                 1e-5, x.is_cuda());
    return torch::batch_norm(x, p[0], p[1], p[2], p[3], training, kBatchNormMomentum, 1e-5, x.is_cuda());
}

/// Convolutions run channels-last, and pooling inherits that layout. oneDNN then needs no reordering, and max
/// pooling is vectorised over the channels. The weights keep their layout. A GPU keeps PyTorch's usual one.
torch::Tensor channelsLast(const torch::Tensor& images) {
    if (!images.is_cpu()) return images;
    return images.to(images.options(), false, false, torch::MemoryFormat::ChannelsLast);
}

/// oneDNN's weight gradient overruns a buffer in a strided 1×1 convolution of fewer channels than a vector
/// holds.
bool overrunsInOneDnn(const ConvPlan& plan, const torch::Tensor& x, const torch::Tensor& weight) {
    std::int64_t vectorWidth = 8;
#ifdef __x86_64__
    if (__builtin_cpu_supports("avx512f")) vectorWidth = 16;
#endif
    const auto stride = plan.stride.list(), padding = plan.padding.list();
    return weight.size(2) * weight.size(3) == 1 && plan.groups == 1 && x.size(1) < vectorWidth &&
           padding[0] + padding[1] == 0 && stride[0] * stride[1] > 1 && x.size(2) % stride[0] == 0 &&
           x.size(3) % stride[1] == 0;
}

torch::Tensor apply(const OpPlan& op, std::span<const torch::Tensor> p, const torch::Tensor& x,
                    Differentiation differentiation, const TrainingPass& pass) {
    const auto bias = [&p](bool wanted) { return wanted ? p[1] : torch::Tensor(); };
    return std::visit(
        Overloaded{
            [&](const PassPlan&) { return x; },
            [&](const LinearPlan& plan) {
                if (differentiation == Differentiation::BackwardOnly && x.dim() == 2 && p[0].requires_grad())
                    return accumulatingLinear(x, p[0], bias(plan.bias));
                return torch::linear(x, p[0], bias(plan.bias));
            },
            [&](const ConvPlan& plan) {
                if (overrunsInOneDnn(plan, x, p[0])) {
                    const auto stride = plan.stride.list();
                    const torch::Tensor thinned =
                        x.slice(2, 0, x.size(2), stride[0]).slice(3, 0, x.size(3), stride[1]);
                    return torch::conv2d(channelsLast(thinned), p[0], bias(plan.bias));
                }
                if (differentiation == Differentiation::BackwardOnly && p[0].requires_grad())
                    return accumulatingConv(channelsLast(x), p[0], bias(plan.bias), plan.stride.list(),
                                            plan.padding.list(), plan.groups);
                return torch::conv2d(channelsLast(x), p[0], bias(plan.bias), plan.stride.list(),
                                     plan.padding.list(), 1, plan.groups);
            },
            [&](const LayerNormPlan& plan) { return torch::layer_norm(x, {plan.width}, p[0], p[1]); },
            [&](const GroupNormPlan& plan) {
                // Support for channels-last input differs between versions of LibTorch here.
                return torch::group_norm(x.contiguous(), plan.groups, p[0], p[1]);
            },
            [&](const BatchNormPlan&) { return batchNorm(op, x, p, pass); },
            [&](const EmbeddingPlan&) {
                return torch::embedding(p[0], x.to(torch::kLong)) + p[1].narrow(0, 0, x.size(1));
            },
            [&](const BiasPlan&) { return x + p[0]; },
        },
        op.kind);
}

/// The shortcut beside a branch with smaller pictures and more channels: every stride-th point, and zeros in
/// additional channels (He et al. 2016, option A).
torch::Tensor shortcut(const torch::Tensor& stream, std::int64_t stride, const torch::Tensor& branch) {
    if (stride == 1) return stream;
    using torch::indexing::Slice;
    const torch::Tensor thinned =
        stream.index({Slice(), Slice(), Slice(0, {}, stride), Slice(0, {}, stride)});
    const std::int64_t lacking = branch.size(1) - stream.size(1);
    return torch::constant_pad_nd(thinned, {0, 0, 0, 0, lacking / 2, lacking - lacking / 2});
}

std::mutex& generatorLock() {
    static std::mutex lock;  // LibTorch's default random generator is shared by the process
    return lock;
}

}  // namespace

Flow apply(const OpPlan& op, std::span<const torch::Tensor> parameters, const Flow& in,
           Differentiation differentiation, const TrainingPass& pass) {
    torch::Tensor x = in.back();
    for (const FixedPlan& fixed : op.before) x = apply(fixed, op, x, pass);
    const torch::Tensor y = apply(op, parameters, x, differentiation, pass);
    if (op.swapsBranch) return {y, in.front()};
    if (op.opensBranch) return {x, y};
    if (op.closesBranch) return {y + shortcut(in.front(), op.shortcutStride, y)};
    if (in.size() == 2) return {in.front(), y};
    return {y};
}

torch::Tensor applyModel(const ModelPlan& plan, std::span<const torch::Tensor> tensors,
                         const torch::Tensor& inputs, Differentiation differentiation,
                         const TrainingPass& pass) {
    Flow flow{inputs};
    for (const LayerPlan& layer : plan.layers)
        for (const OpPlan& op : layer.ops) {
            flow = apply(op, tensors.first(op.tensors.size()), flow, differentiation, pass);
            tensors = tensors.subspan(op.tensors.size());
        }
    return flow.front();
}

std::vector<torch::Tensor> initialTensors(const OpPlan& op) {
    using Tensors = std::vector<torch::Tensor>;
    const auto withBias = [](const auto& module) {
        Tensors tensors{module->weight.detach()};
        if (module->bias.defined()) tensors.push_back(module->bias.detach());
        return tensors;
    };
    return std::visit(
        Overloaded{
            [](const PassPlan&) { return Tensors{}; },
            [&](const LinearPlan& p) {
                return withBias(torch::nn::Linear(torch::nn::LinearOptions(p.in, p.out).bias(p.bias)));
            },
            [&](const ConvPlan& p) {
                return withBias(torch::nn::Conv2d(
                    torch::nn::Conv2dOptions(p.inChannels, p.outChannels, {p.kernel.height, p.kernel.width})
                        .groups(p.groups)
                        .bias(p.bias)));
            },
            [](const LayerNormPlan& p) {
                return Tensors{torch::ones({p.width}), torch::zeros({p.width})};
            },
            [](const GroupNormPlan& p) {
                return Tensors{torch::ones({p.channels}), torch::zeros({p.channels})};
            },
            [](const BatchNormPlan& p) {
                return Tensors{torch::ones({p.channels}), torch::zeros({p.channels}),
                               torch::zeros({p.channels}), torch::ones({p.channels})};
            },
            [](const EmbeddingPlan& p) {
                return Tensors{torch::randn({p.symbols, p.width}), torch::randn({p.positions, p.width})};
            },
            [](const BiasPlan& p) { return Tensors{torch::zeros({p.width})}; },
        },
        op.kind);
}

torch::Tensor initialWeights(const ModelPlan& plan, std::uint64_t seed) {
    torch::Tensor weights = torch::empty({plan.parameters()});
    drawInitialWeights(plan, seed, [&](int, std::int64_t offset, std::span<const float> values) {
        std::ranges::copy(values, weights.data_ptr<float>() + offset);
    });
    return weights;
}

void drawInitialWeights(const ModelPlan& plan, std::uint64_t seed,
                        FunctionRef<void(int, std::int64_t, std::span<const float>)> take) {
    const std::lock_guard lock(generatorLock());
    torch::manual_seed(seed);
    std::int64_t offset = 0;
    for (std::size_t layer = 0; layer < plan.layers.size(); ++layer)
        for (const OpPlan& op : plan.layers[layer].ops)
            for (const torch::Tensor& start : initialTensors(op)) {
                const torch::Tensor flat = start.contiguous();
                take(static_cast<int>(layer), offset,
                     {flat.data_ptr<float>(), static_cast<std::size_t>(flat.numel())});
                offset += flat.numel();
            }
}

std::vector<torch::Tensor> tensorsOver(const ModelPlan& plan, const torch::Tensor& weights,
                                       const torch::Tensor& gradients) {
    std::vector<torch::Tensor> tensors;
    std::int64_t offset = 0;
    for (const LayerPlan& layer : plan.layers)
        for (const OpPlan& op : layer.ops)
            for (const TensorPlan& planned : op.tensors) {
                const auto view = [&](const torch::Tensor& flat) {
                    return flat.narrow(0, offset, planned.elements()).view(planned.shape);
                };
                if (planned.learned) {
                    torch::Tensor tensor = view(weights).detach();
                    tensor.requires_grad_(true);
                    tensor.mutable_grad() = view(gradients);
                    tensors.push_back(std::move(tensor));
                } else {
                    // A forward pass updates it, but autograd must not treat that as a change of a weight.
                    tensors.push_back(view(weights).variable_data());
                }
                offset += planned.elements();
            }
    return tensors;
}

}  // namespace rondo
