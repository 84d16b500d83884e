#include "engine/training/tensors/torch_script.h"

#include <torch/script.h>

#include <sstream>

#include "engine/base/functions.h"
#include "engine/base/plain_number.h"

namespace rondo {

namespace {

/// Types of tensors: TorchScript from C++ knows them by number only.
const std::string kFloat = std::to_string(static_cast<int>(torch::kFloat)),
                  kLong = std::to_string(static_cast<int>(torch::kLong));

std::string listOf(std::int64_t length) {
    return "[" + std::to_string(length) + "]";
}
std::string listOf(Sides sides) {
    return "[" + std::to_string(sides.height) + ", " + std::to_string(sides.width) + "]";
}

std::string fixedLine(const FixedPlan& fixed, const OpPlan& op) {
    switch (fixed.kind) {
        case Fixed::Pool:
            return (fixed.average ? "x = torch.avg_pool2d(x, " : "x = torch.max_pool2d(x, ") +
                   listOf(fixed.size) + ", " + listOf(fixed.stride) + ", " + listOf(fixed.padding) + ")";
        case Fixed::AdaptivePool:
            return (fixed.average ? "x = torch.adaptive_avg_pool2d(x, "
                                  : "x, _ = torch.adaptive_max_pool2d(x, ") +
                   listOf(fixed.size) + ")";
        case Fixed::Normalise:  // part of the preprocessing
        case Fixed::Dropout:
            return {};
        case Fixed::Tanh:
            return "x = torch.tanh(x)";
        case Fixed::Sigmoid:
            return "x = torch.sigmoid(x)";
        case Fixed::Relu:
            return "x = torch.relu(x)";
        case Fixed::Gelu:
            return "x = torch.gelu(x)";
        case Fixed::LeakyRelu:
            return "x = torch.leaky_relu(x, " + plainNumber(fixed.slope) + ")";
        case Fixed::Relu6:
            return "x = torch.clamp(x, 0.0, 6.0)";
        case Fixed::Silu:
            return "x = torch.silu(x)";
        case Fixed::TwoLogits:
            return "x = torch.constant_pad_nd(x, [1, 0])";
        case Fixed::Attention:
            return "x = self.attention(x, " + std::to_string(op.heads) + ")";
        case Fixed::Mean:
            return "x = torch.mean(x, [2, 3])";
        case Fixed::Flatten:
            return "x = torch.flatten(x, 1)";
    }
    std::abort();
}

/// The operation's own line; its tensors are `self.NAME`.
std::string kindLine(const OpPlan& op) {
    std::vector<std::string> p;
    for (const TensorPlan& tensor : op.tensors) p.push_back("self." + tensor.name);
    const auto bias = [&](bool wanted) { return wanted ? p[1] : std::string("None"); };
    return std::visit(
        Overloaded{
            [](const PassPlan&) { return std::string(); },
            [&](const LinearPlan& plan) {
                return "x = torch.linear(x, " + p[0] + ", " + bias(plan.bias) + ")";
            },
            [&](const ConvPlan& plan) {
                return "x = torch.conv2d(x, " + p[0] + ", " + bias(plan.bias) + ", " + listOf(plan.stride) +
                       ", " + listOf(plan.padding) + ", [1, 1], " + std::to_string(plan.groups) + ")";
            },
            [&](const LayerNormPlan& plan) {
                return "x = torch.layer_norm(x, " + listOf(plan.width) + ", " + p[0] + ", " + p[1] + ")";
            },
            [&](const GroupNormPlan& plan) {
                return "x = torch.group_norm(x, " + std::to_string(plan.groups) + ", " + p[0] + ", " + p[1] +
                       ")";
            },
            [&](const BatchNormPlan&) {
                return "x = torch.batch_norm(x, " + p[0] + ", " + p[1] + ", " + p[2] + ", " + p[3] +
                       ", False, 0.1, 1e-5, False)";
            },
            [&](const EmbeddingPlan&) {
                return "x = torch.embedding(" + p[0] + ", x.to(" + kLong + ")) + " + p[1] + "[:x.size(1)]";
            },
            [&](const BiasPlan&) { return "x = x + " + p[0]; },
        },
        op.kind);
}

/// The forward pass as Python, as engine/training/tensors/layers.cpp computes it.
std::string forwardOf(const ModelPlan& plan, bool preprocesses, bool scalesOutput) {
    std::string text = "def forward(self, x: Tensor) -> Tensor:\n";
    const auto line = [&text](const std::string& code) {
        if (!code.empty()) text += "    " + code + "\n";
    };
    if (!plan.input.isSequence()) line("x = x.to(" + kFloat + ")");
    if (preprocesses) line("x = self.preprocess(x)");
    for (const LayerPlan& layer : plan.layers)
        for (const OpPlan& op : layer.ops) {
            for (const FixedPlan& fixed : op.before) line(fixedLine(fixed, op));
            if (op.opensBranch) line("stream = x");
            line(kindLine(op));
            if (op.swapsBranch) line("x, stream = stream, x");
            if (op.closesBranch && op.shortcutStride == 1)
                line("x = x + stream");
            else if (op.closesBranch)
                line("x = self.shortcut(stream, x, " + std::to_string(op.shortcutStride) + ")");
        }
    line(scalesOutput ? "return x * self.target_std + self.target_mean" : "return x");
    return text;
}

constexpr const char* kAttention = R"(
def attention(self, qkv: Tensor, heads: int) -> Tensor:
    batch, length, width = qkv.size(0), qkv.size(1), qkv.size(2) // 3
    each = width // heads
    parts = qkv.view([batch, length, 3, heads, each]).permute([2, 0, 3, 1, 4])
    scores = torch.matmul(parts[0], parts[1].transpose(2, 3)) / float(each) ** 0.5
    later = torch.triu(torch.full_like(scores[0, 0], float('-inf')), 1)
    shares = torch.softmax(scores + later, -1)
    return torch.matmul(shares, parts[2]).transpose(1, 2).reshape([batch, length, width])
)";

constexpr const char* kShortcut = R"(
def shortcut(self, stream: Tensor, branch: Tensor, stride: int) -> Tensor:
    lacking = branch.size(1) - stream.size(1)
    thinned = stream[:, :, ::stride, ::stride]
    return branch + torch.constant_pad_nd(thinned, [0, 0, 0, 0, lacking // 2, lacking - lacking // 2])
)";

constexpr const char* kPreprocessImage = R"(
def preprocess(self, x: Tensor) -> Tensor:
    if self.rescales:
        x = torch.clamp((x - self.black) / (self.white - self.black), 0.0, 1.0)
    return (x - self.raw_mean.to(x.device)) / self.raw_std.to(x.device)
)";

constexpr const char* kPreprocessRow = R"(
def preprocess(self, x: Tensor) -> Tensor:
    assert x.size(1) == self.raw_columns, "expected one value for each feature column"
    x = torch.index_select(x, 1, self.raw_column.to(x.device))
    x = torch.where(torch.isnan(x), self.raw_fill.to(x.device), x)
    one_hot = torch.eq(x, self.raw_category.to(x.device)).type_as(x)
    return torch.where(torch.lt(self.raw_category.to(x.device), 0), (x - self.raw_shift.to(x.device)) / self.raw_scale.to(x.device), one_hot)
)";

/// Unlike a buffer, it is not part of the state_dict, which then still fits the user's own module.
void addConstant(torch::jit::Module& module, const char* name, const torch::Tensor& tensor) {
    module.register_attribute(name, c10::TensorType::get(), tensor);
}

/// Defines the method `preprocess`; false if these inputs need none.
bool definePreprocessing(torch::jit::Module& module, const RawInputs& raw) {
    if (raw.image) {
        module.register_attribute("black", c10::FloatType::get(), raw.image->black);
        module.register_attribute("white", c10::FloatType::get(), raw.image->white);
        module.register_attribute("rescales", c10::BoolType::get(), !raw.image->keepsValues);
        const Normalisation scaling =
            raw.image->normalisation.empty() ? Normalisation{{0}, {1}} : raw.image->normalisation;
        addConstant(module, "raw_mean", torch::tensor(scaling.mean, torch::kFloat).view({-1, 1, 1}));
        addConstant(module, "raw_std", torch::tensor(scaling.std, torch::kFloat).view({-1, 1, 1}));
        module.define(kPreprocessImage);
        return true;
    }
    if (raw.inputs.empty()) return false;
    std::vector<std::int64_t> column;
    std::vector<float> fill, category, shift, scale;
    for (const RawInputs::Input& input : raw.inputs) {
        column.push_back(input.column);
        fill.push_back(input.fill);
        category.push_back(static_cast<float>(input.category.value_or(-1)));
        shift.push_back(input.shift);
        scale.push_back(input.scale);
    }
    module.register_attribute("raw_columns", c10::IntType::get(), raw.dims.front());
    addConstant(module, "raw_column", torch::tensor(column));
    addConstant(module, "raw_fill", torch::tensor(fill));
    addConstant(module, "raw_category", torch::tensor(category));
    addConstant(module, "raw_shift", torch::tensor(shift));
    addConstant(module, "raw_scale", torch::tensor(scale));
    module.define(kPreprocessRow);
    return true;
}

/// "block1.norm1.weight" becomes the parameter `weight` of a module in a module.
void addTensor(torch::jit::Module module, std::string_view name, const torch::Tensor& tensor, bool learned) {
    for (std::size_t dot; (dot = name.find('.')) != std::string_view::npos; name.remove_prefix(dot + 1)) {
        const std::string inner(name.substr(0, dot));
        if (!module.hasattr(inner)) module.register_module(inner, torch::jit::Module(inner));
        module = module.attr(inner).toModule();
    }
    if (learned)
        module.register_parameter(std::string(name), tensor, false);
    else
        module.register_buffer(std::string(name), tensor);
}

}  // namespace

std::string torchScriptOf(const ModelPlan& plan, std::span<const float> weights, const ExportedData& data) {
    torch::jit::Module module("RondoModel");
    bool attention = false, shortcut = false;
    for (const LayerPlan& layer : plan.layers)
        for (const OpPlan& op : layer.ops) {
            attention |= op.heads > 0;
            shortcut |= op.shortcutStride > 1;
            for (const TensorPlan& planned : op.tensors) {
                torch::Tensor tensor = torch::empty(planned.shape);
                std::copy_n(weights.begin(), tensor.numel(), tensor.data_ptr<float>());
                weights = weights.subspan(static_cast<std::size_t>(tensor.numel()));
                addTensor(module, planned.name, tensor, planned.learned);
            }
        }
    if (attention) module.define(kAttention);
    if (shortcut) module.define(kShortcut);
    for (const auto& [key, value] : data.metadata())
        module.register_attribute(key, c10::StringType::get(), value);
    const std::optional<TargetSchema> target = data.schema ? data.schema->target : std::nullopt;
    if (target) {
        module.register_attribute("target_mean", c10::FloatType::get(), target->mean);
        module.register_attribute("target_std", c10::FloatType::get(), target->std);
    }
    module.define(forwardOf(plan, data.raw && definePreprocessing(module, *data.raw), target.has_value()));
    module.eval();
    std::ostringstream bytes;
    module.save(bytes);
    return std::move(bytes).str();
}

}  // namespace rondo
