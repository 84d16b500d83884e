#include "engine/training/tensors/accumulating_linear.h"

#include <torch/csrc/autograd/custom_function.h>

#include "engine/training/tensors/thread_team.h"

namespace rondo {

namespace {

using torch::autograd::AutogradContext;
using torch::autograd::variable_list;

/// Adds a·b to `sum`. OpenBLAS has one thread count for the whole process, so a worker's team divides the
/// product.
void addProduct(const torch::Tensor& sum, const torch::Tensor& a, const torch::Tensor& b) {
    constexpr std::int64_t kMinProductsPerThread = 1'000'000;
    const bool byRows = a.size(0) > a.size(1) && a.size(0) >= 64;
    const auto part = [&](std::int64_t begin, std::int64_t length) {
        return sum.narrow(byRows ? 0 : 1, begin, length);
    };
    const std::int64_t productsPerLine = std::max<std::int64_t>(1, byRows ? b.numel() : a.numel());
    splitAmongTeam(sum.size(byRows ? 0 : 1), kMinProductsPerThread / productsPerLine,
                   [&](std::int64_t begin, std::int64_t length) {
                       if (byRows)
                           part(begin, length).addmm_(a.narrow(0, begin, length), b);
                       else
                           part(begin, length).addmm_(a, b.narrow(1, begin, length));
                   });
}

torch::Tensor productByTeam(const torch::Tensor& a, const torch::Tensor& b) {
    torch::Tensor product = torch::zeros({a.size(0), b.size(1)}, a.options());
    addProduct(product, a, b);
    return product;
}

struct AccumulatingLinear : torch::autograd::Function<AccumulatingLinear> {
    static torch::Tensor forward(AutogradContext* context, const torch::Tensor& x,
                                 const torch::Tensor& weight, const c10::optional<torch::Tensor>& bias) {
        context->save_for_backward({x, weight, bias.value_or(torch::Tensor())});
        if (ThreadTeam::size() == 1) return torch::linear(x, weight, bias);
        const torch::Tensor product = productByTeam(x, weight.t());
        return bias ? product.add_(*bias) : product;
    }

    static variable_list backward(AutogradContext* context, variable_list outputGradients) {
        const variable_list saved = context->get_saved_variables();
        const torch::Tensor &x = saved[0], &weight = saved[1], &bias = saved[2], &dy = outputGradients[0];
        const bool isAlone = ThreadTeam::size() == 1;
        if (isAlone)
            weight.mutable_grad().addmm_(dy.t(), x);
        else
            addProduct(weight.grad(), dy.t(), x);
        torch::Tensor dx;
        if (x.requires_grad()) dx = isAlone ? dy.mm(weight) : productByTeam(dy, weight);
        return {dx, torch::Tensor(), bias.defined() && bias.requires_grad() ? dy.sum(0) : torch::Tensor()};
    }
};

}  // namespace

torch::Tensor accumulatingLinear(const torch::Tensor& x, const torch::Tensor& weight,
                                 const torch::Tensor& bias) {
    return AccumulatingLinear::apply(x, weight,
                                     bias.defined() ? c10::optional<torch::Tensor>(bias) : c10::nullopt);
}

}  // namespace rondo
