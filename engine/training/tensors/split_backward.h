#pragma once

#include <vector>

#include "engine/base/functions.h"
#include "engine/training/tensors/layers.h"

namespace rondo {

/// Sums a tensor, in place, over the ranks that hold slices of the same operation. Called between LibTorch's
/// calls, never inside one, so it may wait and fibers may switch.
using SumOverSlices = FunctionRef<void(torch::Tensor&)>;

/// One pass of a micro-batch through some layers, with a backward pass in two halves: first the gradient of
/// the input (B), which other ranks wait for, later the gradients of the weights (W). Each operation has its
/// own autograd graph. B goes through them from the last to the first and keeps the gradient of each output,
/// which is all that W needs; together they compute exactly what one backward pass does (Qi et al. 2023).
/// Only normalisations compute their weight gradients in B, where they cost nothing extra, instead of keeping
/// everything for W.
///
/// Weight gradients are added to the tensors' `grad`. Frozen layers (tensors that don't require gradients)
/// have no W, and B ends at the first trained layer if the gradient of the input isn't needed.
///
/// Memory: after forward() inputs and outputs of each operation, after backwardInput() what W needs, after W
/// nothing. Thread: belongs to one rank.
class SplitBackward {
  public:
    enum class Cut {
        EveryOperation,  ///< backwardInput and backwardWeight
        OnlySums,        ///< one graph from sum to sum, for backwardBoth only: slightly faster
        Nothing          ///< for forward passes only: nothing is kept
    };
    SplitBackward(Cut cut, bool wantsInputGradient, const TrainingPass& training = {})
        : cut_(cut), wantsInputGradient_(wantsInputGradient), training_(training) {}

    /// `tensors` are those of the layers in the plan's order; x isn't changed. Returns the output, without a
    /// graph.
    torch::Tensor forward(std::span<const LayerPlan> layers, std::span<const torch::Tensor> tensors,
                          const torch::Tensor& x, SumOverSlices sum);

    /// Computes the gradient of the input from that of the output; undefined if it isn't needed.
    torch::Tensor backwardInput(const torch::Tensor& gradient, SumOverSlices sum);
    /// Computes the gradients of the weights. Once, after backwardInput().
    void backwardWeight();
    /// Both halves at once.
    torch::Tensor backwardBoth(const torch::Tensor& gradient, SumOverSlices sum);

    // The same passes, for a caller that computes from one sum to the next.
    void beginForward(std::span<const LayerPlan> layers, std::span<const torch::Tensor> tensors,
                      const torch::Tensor& x);
    void beginBackward(const torch::Tensor& gradient, bool both);
    /// Computes up to the next sum, and returns the tensor to be summed in place. Null: the pass has ended.
    torch::Tensor* advance();
    /// The output or the input gradient, once the pass has ended.
    torch::Tensor takeResult();

  private:
    /// Operations that share a graph.
    struct Piece {
        Flow in, out;  ///< in: leaves of the graph
        std::vector<torch::Tensor> learning;
        Flow outGradients;                           ///< kept by B for W
        std::vector<torch::Tensor> weightGradients;  ///< or these, if computed by B
        bool sumsBackward = false;
        bool wantsInput = false;
        bool weightsWithInput = false;  ///< B computes the weight gradients too
    };
    torch::Tensor backward(const torch::Tensor& gradient, SumOverSlices sum, bool both);
    torch::Tensor finishPass(SumOverSlices sum);
    bool advanceForward();
    bool advanceBackward();
    void applyForward(const OpPlan& op);
    static Flow gradientsOfInput(Piece& piece, const Flow& gradients, bool both);

    Cut cut_;
    bool wantsInputGradient_;
    TrainingPass training_;
    std::vector<Piece> pieces_;
    struct OpenPass {
        Flow flow;  ///< activations or their gradients
        bool backward = false, both = false;
        std::size_t done = 0;                         ///< operations of the first layer, or pieces
        std::span<const LayerPlan> layers = {};       ///< those that are left
        std::span<const torch::Tensor> tensors = {};  ///< likewise
        bool wanted = false;                          ///< the gradient of `flow` is needed
        bool extendsPiece = false;                    ///< more operations may be added to the last piece
    } pass_;
};

}  // namespace rondo
