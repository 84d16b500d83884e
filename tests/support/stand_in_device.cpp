// A stand-in for a GPU. It computes with LibTorch's CPU kernels, but keeps a GPU's two rules: an operation
// refuses operands from two devices, and the host cannot read the device's memory (it crashes).
//
// Like a GPU, it gives other last bits: its matrix products are slightly larger. With STAND_IN_IS_WRONG, they
// are off by 1%. It runs out of memory once the file named by STAND_IN_FULL_AFTER exists.
#include <ATen/core/Tensor.h>
#include <ATen/core/dispatch/Dispatcher.h>
#include <c10/core/impl/DeviceGuardImplInterface.h>
#include <torch/library.h>

#include <cstdlib>
#include <filesystem>
#include <string>

namespace {

const c10::Device kDevice(c10::DeviceType::PrivateUse1, 0);
C10_REGISTER_GUARD_IMPL(PrivateUse1, c10::impl::NoOpDeviceGuardImpl<c10::DeviceType::PrivateUse1>);

bool onDevice(const at::Tensor& tensor) {
    return tensor.defined() && tensor.device().type() == kDevice.type();
}

c10::Storage& realStorage(const at::Tensor& tensor) {
    return *static_cast<c10::Storage*>(tensor.storage().data_ptr().get_context());
}

void copyLayout(const at::Tensor& from, const at::Tensor& to) {
    to.unsafeGetTensorImpl()->set_sizes_and_strides(from.sizes(), from.strides());
    to.unsafeGetTensorImpl()->set_storage_offset(from.storage_offset());
}

at::Tensor tensorOver(c10::Storage storage, c10::DispatchKey key, const at::Tensor& like) {
    at::Tensor tensor =
        at::detail::make_tensor<c10::TensorImpl>(std::move(storage), c10::DispatchKeySet(key), like.dtype());
    copyLayout(like, tensor);
    return tensor;
}

at::Tensor toHost(const at::Tensor& tensor) {
    return onDevice(tensor) ? tensorOver(realStorage(tensor), c10::DispatchKey::CPU, tensor) : tensor;
}

at::Tensor toDevice(const at::Tensor& result, const std::vector<at::Tensor>& operands) {
    if (!result.defined()) return result;
    for (const at::Tensor& operand : operands)
        if (realStorage(operand).is_alias_of(result.storage()))
            return tensorOver(operand.storage(), c10::DispatchKey::PrivateUse1, result);
    // NOLINTNEXTLINE(performance-no-int-to-ptr): nothing is at this address.
    void* const nowhere = reinterpret_cast<void*>(1ULL << 60);
    c10::DataPtr unreadable(
        nowhere, new c10::Storage(result.storage()),
        [](void* real) { delete static_cast<c10::Storage*>(real); }, kDevice);
    return tensorOver({c10::Storage::use_byte_size_t{}, result.storage().nbytes(), std::move(unreadable)},
                      c10::DispatchKey::PrivateUse1, result);
}

void disturb(const std::string& operation, const at::Tensor& result) {
    if (operation != "aten::mm") return;
    result.mul_(std::getenv("STAND_IN_IS_WRONG") ? 1.01 : 1.0000002);
    const char* const signal = std::getenv("STAND_IN_FULL_AFTER");
    TORCH_CHECK_WITH(OutOfMemoryError, !signal || !std::filesystem::exists(signal), "CUDA out of memory.");
}

void compute(const c10::OperatorHandle& op, torch::jit::Stack* stack) {
    const auto& schema = op.schema();
    std::vector<at::Tensor> operands, hosts, written;
    const auto move = [&](const at::Tensor& tensor) {
        TORCH_CHECK(!tensor.defined() || onDevice(tensor) || tensor.dim() == 0, schema.name(),
                    " got a CPU tensor of the shape ", tensor.sizes());
        if (!onDevice(tensor)) return tensor;
        operands.push_back(tensor);
        return hosts.emplace_back(toHost(tensor));
    };
    auto value = stack->end() - std::ssize(schema.arguments());
    for (const auto& argument : schema.arguments()) {
        if (value->isTensor() && argument.alias_info() && argument.alias_info()->isWrite())
            written.push_back(value->toTensor());
        if (value->isTensor()) *value = move(value->toTensor());
        if (value->isDevice()) *value = c10::Device(c10::kCPU);
        if (value->isTensorList()) {
            const c10::List<at::Tensor> list;
            for (const at::Tensor& tensor : value->toTensorVector()) list.push_back(move(tensor));
            *value = list;
        }
        ++value;
    }
    op.redispatchBoxed(c10::DispatchKeySet(c10::DispatchKey::CPU), stack);
    for (std::size_t i = 0; i < operands.size(); ++i) {  // an operation may have resized its output
        operands[i].storage().set_nbytes(hosts[i].storage().nbytes());
        if (hosts[i].sizes() != operands[i].sizes()) copyLayout(hosts[i], operands[i]);
    }
    value = stack->end() - std::ssize(schema.returns());
    for (std::size_t i = 0; i < schema.returns().size(); ++i, ++value) {
        if (!value->isTensor()) continue;
        disturb(schema.name(), value->toTensor());
        *value = i < written.size() ? written[i] : toDevice(value->toTensor(), operands);
    }
}

at::Tensor copyFrom(const at::Tensor& from, const at::Tensor& to, bool /*nonBlocking*/) {
    toHost(to).copy_(toHost(from));
    return to;
}

TORCH_LIBRARY_IMPL(_, PrivateUse1, m) {
    m.fallback(torch::CppFunction::makeFromBoxedFunction<&compute>());
}
TORCH_LIBRARY_IMPL(aten, PrivateUse1, m) {
    m.impl("_copy_from", &copyFrom);
    for (const char* name : {"convolution", "convolution_backward", "native_layer_norm", "native_group_norm"})
        m.impl(name, torch::CppFunction::makeFromBoxedFunction<&compute>());
}

}  // namespace
