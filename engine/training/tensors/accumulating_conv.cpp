#include "engine/training/tensors/accumulating_conv.h"

#include <torch/csrc/autograd/custom_function.h>

#include "engine/training/tensors/filter_layout.h"
#include "engine/training/tensors/live_taps.h"
#include "engine/training/tensors/tiny_conv.h"

namespace rondo {

namespace {

constexpr auto kChannelsLast = torch::MemoryFormat::ChannelsLast;

FilterShape filterShapeOf(const torch::Tensor& weight) {
    return {weight.size(0), weight.size(1), weight.size(2) * weight.size(3)};
}

torch::Tensor channelsLastFilters(const torch::Tensor& weight) {
    torch::Tensor copy = torch::empty(weight.sizes(), weight.options(), kChannelsLast);
    copyToChannelsLast(weight.data_ptr<float>(), copy.data_ptr<float>(), filterShapeOf(weight));
    return copy;
}

struct AccumulatingConv : torch::autograd::Function<AccumulatingConv> {
    static torch::Tensor forward(torch::autograd::AutogradContext* context, const torch::Tensor& x,
                                 const torch::Tensor& weight, const c10::optional<torch::Tensor>& bias,
                                 at::IntArrayRef stride, at::IntArrayRef padding) {
        // The transposed filters are not kept, because ZeRO-3 frees a layer's weights between its passes.
        context->save_for_backward({x, weight});
        context->saved_data["stride"] = stride;
        context->saved_data["padding"] = padding;
        context->saved_data["bias"] = bias && bias->requires_grad();
        if (torch::Tensor y = convOfLiveTaps(x, weight, bias, stride, padding); y.defined()) return y;
        return torch::conv2d(x, channelsLastFilters(weight), bias, stride, padding);
    }

    static torch::autograd::variable_list backward(torch::autograd::AutogradContext* context,
                                                   torch::autograd::variable_list outputGradients) {
        const auto saved = context->get_saved_variables();
        const torch::Tensor &x = saved[0], &weight = saved[1];
        const bool learnsBias = context->saved_data["bias"].toBool();
        const ConvBackward pass{outputGradients[0], x, context->saved_data["stride"].toIntVector(),
                                context->saved_data["padding"].toIntVector()};
        const torch::Tensor tinyBias = addTinyConvGradient(pass, weight.grad(), learnsBias);
        const bool isTiny = tinyBias.defined();
        if (isTiny && x.requires_grad())
            if (const torch::Tensor dx = inputGradientOfLiveTaps(pass, weight); dx.defined())
                return {dx, {}, learnsBias ? tinyBias : torch::Tensor(), {}, {}};
        auto [dx, dw, db] =
            pass.byLibTorch(channelsLastFilters(weight), {x.requires_grad(), !isTiny, learnsBias && !isTiny});
        if (isTiny)
            db = tinyBias;
        else
            addFromChannelsLast(dw.contiguous(kChannelsLast).data_ptr<float>(),
                                weight.grad().data_ptr<float>(), filterShapeOf(weight));
        return {dx, {}, learnsBias ? db : torch::Tensor(), {}, {}};
    }
};

}  // namespace

torch::Tensor accumulatingConv(const torch::Tensor& x, const torch::Tensor& weight, const torch::Tensor& bias,
                               at::IntArrayRef stride, at::IntArrayRef padding, std::int64_t groups) {
    constexpr std::int64_t kMinWeights = 30'000;
    const bool gains = groups == 1 && weight.numel() >= kMinWeights && filterShapeOf(weight).taps > 1;
    if (!gains || x.suggest_memory_format() != kChannelsLast || !weight.is_contiguous())
        return torch::conv2d(x, weight, bias, stride, padding, 1, groups);
    return AccumulatingConv::apply(
        x, weight, bias.defined() ? c10::optional<torch::Tensor>(bias) : c10::nullopt, stride, padding);
}

}  // namespace rondo
