#include "engine/training/tensors/live_taps.h"

#include <ATen/Parallel.h>

#include <algorithm>
#include <map>
#include <mutex>

#include "engine/base/random.h"

namespace rondo {

namespace {

/// `operand` is the bias in a forward pass, and the output's gradient in a backward pass.
struct TapOperation {
    torch::Tensor x, weight, operand;
    std::vector<std::int64_t> stride, padding;
    bool isForward = true;

    bool hasOneOutputPixel() const {
        return std::ranges::all_of(std::array<std::size_t, 2>{0, 1}, [this](std::size_t axis) {
            const std::int64_t pixels = x.sizes()[2 + axis], taps = weight.sizes()[2 + axis];
            return padding[axis] > 0 && padding[axis] + pixels <= taps &&
                   pixels + 2 * padding[axis] - taps < stride[axis];
        });
    }

    /// With the filters cropped along this many axes.
    torch::Tensor result(std::size_t croppedAxes) const {
        torch::Tensor live = weight;
        std::vector<std::int64_t> rest = padding;
        for (std::size_t axis = 0; axis < croppedAxes; ++axis) {
            live = live.narrow(2 + static_cast<std::int64_t>(axis), padding[axis], x.sizes()[2 + axis]);
            rest[axis] = 0;
        }
        const torch::Tensor filters =
            torch::empty(live.sizes(), live.options(), torch::MemoryFormat::ChannelsLast).copy_(live);
        if (isForward) return torch::conv2d(x, filters, operand, stride, rest);
        return std::get<0>(ConvBackward{operand, x, stride, rest}.byLibTorch(filters, {true, false, false}));
    }
};

/// oneDNN has other kernels for 1 × 1 filters, which may sum in another order. Cropping only the rows avoids
/// them.
std::size_t findAxesToCrop(TapOperation trial) {
    Random random(1);
    for (torch::Tensor* tensor : {&trial.x, &trial.weight, &trial.operand}) {
        if (!tensor->defined()) continue;
        *tensor = torch::empty_like(*tensor);
        std::generate_n(tensor->data_ptr<float>(), tensor->numel(),
                        [&] { return static_cast<float>(random.uniform(-1, 1)); });
    }
    const torch::Tensor expected = trial.result(0);
    for (std::size_t axes = 2; axes > 0; --axes)
        if (const torch::Tensor actual = trial.result(axes);
            actual.strides() == expected.strides() && actual.equal(expected))
            return axes;
    return 0;
}

std::size_t axesToCrop(const TapOperation& operation) {
    static std::mutex mutex;
    static std::map<std::vector<std::vector<std::int64_t>>, std::size_t> known;
    const torch::Tensor &x = operation.x, &operand = operation.operand;
    const std::lock_guard lock(mutex);
    const auto [entry, isNew] =
        known.try_emplace({x.sizes().vec(),
                           x.strides().vec(),
                           operation.weight.sizes().vec(),
                           operand.defined() ? operand.strides().vec() : std::vector<std::int64_t>(),
                           operation.stride,
                           operation.padding,
                           {at::get_num_threads()}});
    if (isNew) entry->second = findAxesToCrop(operation);
    return entry->second;
}

torch::Tensor withLiveTaps(const TapOperation& operation) {
    const std::size_t axes = operation.hasOneOutputPixel() ? axesToCrop(operation) : 0;
    return axes > 0 ? operation.result(axes) : torch::Tensor();
}

}  // namespace

torch::Tensor convOfLiveTaps(const torch::Tensor& x, const torch::Tensor& weight,
                             const c10::optional<torch::Tensor>& bias, at::IntArrayRef stride,
                             at::IntArrayRef padding) {
    return withLiveTaps({x, weight, bias.value_or(torch::Tensor()), stride.vec(), padding.vec()});
}

torch::Tensor inputGradientOfLiveTaps(const ConvBackward& pass, const torch::Tensor& weight) {
    return withLiveTaps({pass.x, weight, pass.dy, pass.stride, pass.padding, false});
}

}  // namespace rondo
