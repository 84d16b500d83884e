#include "engine/training/tensors/split_backward.h"

#include <algorithm>
#include <utility>

#include "engine/comm/virtual_time/fiber.h"

namespace rondo {

namespace {

/// Adds to a gradient that may be undefined so far.
void add(torch::Tensor& sum, const torch::Tensor& more) {
    if (more.defined()) sum = sum.defined() ? sum + more : more;
}

/// Both gradients of a normalisation need the same sums over its input, so they are computed together.
bool isNormalisation(const OpPlan& op) {
    return std::holds_alternative<LayerNormPlan>(op.kind) || std::holds_alternative<GroupNormPlan>(op.kind) ||
           std::holds_alternative<BatchNormPlan>(op.kind);
}

}  // namespace

void SplitBackward::beginForward(std::span<const LayerPlan> layers, std::span<const torch::Tensor> tensors,
                                 const torch::Tensor& x) {
    pieces_.clear();
    pass_ = {.flow = {x}, .layers = layers, .tensors = tensors, .wanted = wantsInputGradient_};
}

void SplitBackward::beginBackward(const torch::Tensor& gradient, bool both) {
    pass_ = {.flow = {gradient}, .backward = true, .both = both};
}

torch::Tensor* SplitBackward::advance() {
    if (!(pass_.backward ? advanceBackward() : advanceForward())) return nullptr;
    // The sum works on the tensor's memory.
    pass_.flow.back() = pass_.flow.back().contiguous();
    return &pass_.flow.back();
}

torch::Tensor SplitBackward::takeResult() {
    const Flow flow = std::exchange(pass_.flow, {});
    if (!pass_.backward) return flow.front().detach().contiguous();
    if (pass_.both) pieces_.clear();
    return wantsInputGradient_ ? flow.front().contiguous() : torch::Tensor();
}

torch::Tensor SplitBackward::finishPass(SumOverSlices sum) {
    while (torch::Tensor* partial = advance()) sum(*partial);
    return takeResult();
}

torch::Tensor SplitBackward::forward(std::span<const LayerPlan> layers,
                                     std::span<const torch::Tensor> tensors, const torch::Tensor& x,
                                     SumOverSlices sum) {
    beginForward(layers, tensors, x);
    return finishPass(sum);
}

bool SplitBackward::advanceForward() {
    for (; !pass_.layers.empty(); pass_.layers = pass_.layers.subspan(1), pass_.done = 0)
        while (pass_.done < pass_.layers.front().ops.size()) {
            const OpPlan& op = pass_.layers.front().ops[pass_.done++];
            applyForward(op);
            if (!op.sumsForward) continue;
            pass_.flow.back() = pass_.flow.back().detach();
            return true;
        }
    return false;
}

void SplitBackward::applyForward(const OpPlan& op) {
    const NoSwitchSection section;
    Flow& flow = pass_.flow;
    const auto own = pass_.tensors.first(op.tensors.size());
    pass_.tensors = pass_.tensors.subspan(op.tensors.size());
    const auto learns = [](const torch::Tensor& tensor) { return tensor.requires_grad(); };
    const bool learning = cut_ != Cut::Nothing && std::ranges::any_of(own, learns);
    if (!pass_.wanted && !learning) {  // no gradient is needed up to here
        const torch::NoGradGuard noGrad;
        flow = apply(op, own, flow, Differentiation::Any, training_);
        return;
    }
    if (!pass_.extendsPiece || op.sumsBackward) {
        Piece& piece = pieces_.emplace_back();
        for (torch::Tensor& tensor : flow) tensor = tensor.detach().requires_grad_(pass_.wanted);
        piece.in = flow;
        piece.wantsInput = pass_.wanted;
        piece.sumsBackward = op.sumsBackward;
        piece.weightsWithInput =
            cut_ == Cut::EveryOperation && pass_.wanted && learning && isNormalisation(op);
    }
    Piece& piece = pieces_.back();
    std::ranges::copy_if(own, std::back_inserter(piece.learning), learns);
    piece.out = flow = apply(op, own, flow, Differentiation::Any, training_);
    pass_.wanted = true;
    pass_.extendsPiece = cut_ == Cut::OnlySums && !op.sumsForward;
}

Flow SplitBackward::gradientsOfInput(Piece& piece, const Flow& gradients, bool both) {
    const NoSwitchSection section;
    torch::autograd::variable_list roots, rootGradients;
    Flow found(piece.in.size());
    for (std::size_t i = 0; i < piece.out.size(); ++i) {
        const auto same = [&](const torch::Tensor& in) { return in.is_same(piece.out[i]); };
        const auto through = std::ranges::find_if(piece.in, same);
        if (through != piece.in.end()) {  // the stream, passed on unchanged
            add(found[static_cast<std::size_t>(through - piece.in.begin())], gradients[i]);
        } else if (piece.out[i].requires_grad()) {
            roots.push_back(piece.out[i]);
            rootGradients.push_back(gradients[i]);
        }
    }
    if (roots.empty()) return found;  // it only forks or swaps its inputs
    if (both) {
        torch::autograd::backward(roots, rootGradients);
        for (std::size_t i = 0; piece.wantsInput && i < found.size(); ++i) {
            add(found[i], piece.in[i].grad());
            piece.in[i].mutable_grad().reset();
        }
    } else if (piece.wantsInput) {
        torch::autograd::variable_list asked = piece.in;
        if (piece.weightsWithInput) asked.insert(asked.end(), piece.learning.begin(), piece.learning.end());
        const bool neededAgain = !piece.learning.empty() && !piece.weightsWithInput;
        const auto computed =
            torch::autograd::grad(roots, asked, rootGradients, neededAgain, false, /*allow_unused=*/true);
        for (std::size_t i = 0; i < found.size(); ++i) add(found[i], computed[i]);
        piece.weightGradients.assign(computed.begin() + static_cast<std::ptrdiff_t>(found.size()),
                                     computed.end());
        if (!neededAgain) piece.in = piece.out = {};
    }
    return found;
}

bool SplitBackward::advanceBackward() {
    while (pass_.done < pieces_.size()) {
        Piece& piece = pieces_[pieces_.size() - ++pass_.done];
        Flow gradients = std::exchange(pass_.flow, {});
        pass_.flow = gradientsOfInput(piece, gradients, pass_.both);
        if (!pass_.both && !piece.learning.empty() && !piece.weightsWithInput)
            piece.outGradients = std::move(gradients);
        if (piece.sumsBackward && piece.wantsInput) return true;
    }
    return false;
}

torch::Tensor SplitBackward::backward(const torch::Tensor& gradient, SumOverSlices sum, bool both) {
    beginBackward(gradient, both);
    return finishPass(sum);
}

torch::Tensor SplitBackward::backwardInput(const torch::Tensor& gradient, SumOverSlices sum) {
    return backward(gradient, sum, false);
}

torch::Tensor SplitBackward::backwardBoth(const torch::Tensor& gradient, SumOverSlices sum) {
    return backward(gradient, sum, true);
}

void SplitBackward::backwardWeight() {
    const NoSwitchSection section;
    for (std::size_t at = pieces_.size(); at-- > 0;) {
        Piece& piece = pieces_[at];
        if (piece.weightsWithInput) {
            const torch::NoGradGuard noGrad;
            for (std::size_t i = 0; i < piece.learning.size(); ++i)
                piece.learning[i].mutable_grad().add_(piece.weightGradients[i]);
            continue;
        }
        if (piece.learning.empty()) continue;
        torch::autograd::variable_list roots, gradients;
        for (std::size_t i = 0; i < piece.out.size(); ++i)
            if (!piece.out[i].is_leaf()) {
                roots.push_back(piece.out[i]);
                gradients.push_back(piece.outGradients[i]);
            }
        torch::autograd::backward(roots, gradients, false, false, piece.learning);
    }
    pieces_.clear();
}

}  // namespace rondo
