#include "app/trainer/onnx_file.h"

#include <onnx/onnx_pb.h>

#include <cmath>
#include <initializer_list>
#include <limits>
#include <utility>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/result.h"
#include "engine/base/version.h"

namespace rondo::cli {

namespace {

/// LibTorch's default in all normalisations.
constexpr float kEpsilon = 1e-5F;

/// Builds the graph operation by operation, as engine/training/tensors/layers.cpp computes it. Every function
/// returns the name of its result.
class OnnxGraph {
  public:
    OnnxGraph(onnx::GraphProto& graph, const ModelPlan& plan)
        : graph_(graph), shape_(plan.input.dims), sequence_(plan.input.isSequence()) {}

    void add(const OpPlan& op, std::span<const float> weights) {
        name_ =
            op.tensors.empty() ? "op" : op.tensors.front().name.substr(0, op.tensors.front().name.rfind('.'));
        parameters_.clear();
        for (const TensorPlan& tensor : op.tensors) {
            const auto floats = static_cast<std::size_t>(tensor.elements());
            parameters_.push_back(constant(tensor.name, tensor.shape, weights.first(floats)));
            weights = weights.subspan(floats);
        }
        std::string x = branch_.empty() ? stream_ : branch_;
        for (const FixedPlan& fixed : op.before) x = apply(fixed, op, x);
        if (op.opensBranch) {
            stream_ = x;
            streamShape_ = shape_;
        }
        x = apply(op, x);
        if (op.closesBranch) {
            stream_ = node("Add", {x, shortcut(op.shortcutStride)});
            branch_.clear();
        } else if (op.swapsBranch) {
            branch_ = std::exchange(stream_, x);
            std::swap(shape_, streamShape_);
        } else if (op.opensBranch || !branch_.empty()) {
            branch_ = x;
        } else {
            stream_ = x;
        }
    }

    /// Turns raw inputs into the model's inputs. Call it before the first add().
    void preprocess(const RawInputs& raw) {
        name_ = "preprocess";
        if (raw.image && !raw.image->keepsValues) {
            const auto black = static_cast<float>(raw.image->black);
            const auto factor = static_cast<float>(1 / (raw.image->white - raw.image->black));
            const std::string scaled = node("Mul", {node("Sub", {stream_, number(black)}), number(factor)});
            // min(max(x, 0), 1) without Clip, whose bounds OpenCV 4.6 cannot read as inputs.
            stream_ = node("Sub", {node("Relu", {scaled}), node("Relu", {node("Sub", {scaled, number(1)})})});
        }
        if (raw.image && !raw.image->normalisation.empty())
            stream_ = normalised(stream_, raw.image->normalisation);
        if (raw.inputs.empty()) return;
        std::vector<std::int64_t> columns;
        for (const RawInputs::Input& input : raw.inputs) columns.push_back(input.column);
        const auto vector = [&](const char* name, const auto& valueOf) {
            std::vector<float> values;
            for (const RawInputs::Input& input : raw.inputs)
                values.push_back(static_cast<float>(valueOf(input)));
            return constant(name_ + "/" + name, {std::ssize(values)}, std::span<const float>(values));
        };
        onnx::NodeProto& gather = begin("Gather", {stream_, numbers(columns)});
        set(gather, "axis", std::int64_t{1});
        const std::string given = gather.output(0);
        const std::string x =
            node("Where", {node("IsNaN", {given}), vector("fill", [](auto& i) { return i.fill; }), given});
        const std::string scaled =
            node("Div", {node("Sub", {x, vector("shift", [](auto& i) { return i.shift; })}),
                         vector("scale", [](auto& i) { return i.scale; })});
        const std::string category = vector("category", [](auto& i) { return i.category.value_or(-1); });
        const std::string oneHot = node("Where", {node("Equal", {x, category}), number(1), number(0)});
        stream_ = node("Where", {node("Less", {category, number(0)}), scaled, oneHot});
    }

    void convertToUnits(const TargetSchema& target) {
        name_ = "target";
        const std::string scaled = node("Mul", {stream_, number(static_cast<float>(target.std))});
        stream_ = node("Add", {scaled, number(static_cast<float>(target.mean))});
    }
    void finish() {
        onnx::NodeProto& last = *graph_.add_node();
        last.set_op_type("Identity");
        last.add_input(stream_);
        last.add_output("output");
    }

  private:
    onnx::NodeProto& begin(const std::string& type, std::initializer_list<std::string> inputs) {
        onnx::NodeProto& node = *graph_.add_node();
        node.set_op_type(type);
        for (const std::string& input : inputs) node.add_input(input);
        node.set_name(name_ + "/" + type + std::to_string(graph_.node_size()));
        node.add_output(node.name());
        return node;
    }
    std::string node(const std::string& type, std::initializer_list<std::string> inputs) {
        return begin(type, inputs).output(0);
    }
    static void set(onnx::NodeProto& node, const char* name, std::int64_t value) {
        onnx::AttributeProto& attribute = *node.add_attribute();
        attribute.set_name(name);
        attribute.set_type(onnx::AttributeProto::INT);
        attribute.set_i(value);
    }
    static void set(onnx::NodeProto& node, const char* name, float value) {
        onnx::AttributeProto& attribute = *node.add_attribute();
        attribute.set_name(name);
        attribute.set_type(onnx::AttributeProto::FLOAT);
        attribute.set_f(value);
    }
    static void set(onnx::NodeProto& node, const char* name, const std::vector<std::int64_t>& values) {
        onnx::AttributeProto& attribute = *node.add_attribute();
        attribute.set_name(name);
        attribute.set_type(onnx::AttributeProto::INTS);
        for (const std::int64_t value : values) attribute.add_ints(value);
    }

    template <class Value>
    std::string constant(const std::string& name, const std::vector<std::int64_t>& shape,
                         std::span<const Value> values) {
        onnx::TensorProto& tensor = *graph_.add_initializer();
        tensor.set_name(name);
        tensor.set_data_type(std::is_same_v<Value, float> ? onnx::TensorProto::FLOAT
                                                          : onnx::TensorProto::INT64);
        for (const std::int64_t length : shape) tensor.add_dims(length);
        tensor.set_raw_data(values.data(), values.size_bytes());
        return name;
    }
    /// A constant that is no parameter of the model.
    std::string number(const float value) {
        return constant(name_ + "/c" + std::to_string(graph_.initializer_size()), {}, std::span(&value, 1));
    }
    std::string numbers(const std::vector<std::int64_t>& values) {
        return constant(name_ + "/c" + std::to_string(graph_.initializer_size()),
                        {static_cast<std::int64_t>(values.size())}, std::span(values));
    }
    /// 0 keeps a length, such as that of the batch.
    std::string reshape(const std::string& x, const std::vector<std::int64_t>& shape) {
        return node("Reshape", {x, numbers(shape)});
    }
    std::string transpose(const std::string& x, const std::vector<std::int64_t>& order) {
        onnx::NodeProto& made = begin("Transpose", {x});
        set(made, "perm", order);
        return made.output(0);
    }

    Sides imageSize() const { return {shape_[1], shape_[2]}; }
    void resize(Sides size) { shape_ = {shape_[0], size.height, size.width}; }
    static void setWindow(onnx::NodeProto& node, Sides size, Sides stride) {
        set(node, "kernel_shape", {size.height, size.width});
        set(node, "strides", {stride.height, stride.width});
    }
    static void setPadding(onnx::NodeProto& node, Sides padding) {
        set(node, "pads", {padding.height, padding.width, padding.height, padding.width});
    }

    std::string apply(const FixedPlan& fixed, const OpPlan& op, const std::string& x) {
        switch (fixed.kind) {
            case Fixed::Pool:
            case Fixed::AdaptivePool: {
                std::string y = fixed.kind == Fixed::Pool ? pool(x, fixed) : adaptivePool(x, fixed);
                resize(fixed.pooled(imageSize()));
                return y;
            }
            case Fixed::Normalise:  // part of the preprocessing
            case Fixed::Dropout:
                return x;
            case Fixed::Tanh:
                return node("Tanh", {x});
            case Fixed::Sigmoid:
                return node("Sigmoid", {x});
            case Fixed::Relu:
                return node("Relu", {x});
            case Fixed::Gelu: {
                const std::string erf = node("Erf", {node("Mul", {x, number(std::sqrt(0.5F))})});
                return node("Mul", {node("Mul", {x, number(0.5F)}), node("Add", {erf, number(1)})});
            }
            case Fixed::LeakyRelu: {
                onnx::NodeProto& leaky = begin("LeakyRelu", {x});
                set(leaky, "alpha", static_cast<float>(fixed.slope));
                return leaky.output(0);
            }
            case Fixed::Relu6:  // without Clip, as in preprocess()
                return node("Sub", {node("Relu", {x}), node("Relu", {node("Sub", {x, number(6)})})});
            case Fixed::Silu:
                return node("Mul", {x, node("Sigmoid", {x})});
            case Fixed::TwoLogits: {
                shape_ = {2};
                onnx::NodeProto& both = begin("Concat", {node("Mul", {x, number(0)}), x});
                set(both, "axis", std::int64_t{1});
                return both.output(0);
            }
            case Fixed::Attention:
                return attention(x, op.heads);
            case Fixed::Mean: {
                shape_ = {shape_[0]};
                onnx::NodeProto& mean = begin("GlobalAveragePool", {x});
                return reshape(mean.output(0), {0, shape_[0]});
            }
            case Fixed::Flatten:
                shape_ = {product(shape_)};
                return reshape(x, {0, shape_[0]});
        }
        std::abort();
    }

    std::string apply(const OpPlan& op, const std::string& x) {
        return std::visit(Overloaded{
                              [&](const PassPlan&) { return x; },
                              [&](const LinearPlan& plan) { return linear(x, plan); },
                              [&](const ConvPlan& plan) { return convolution(x, plan); },
                              [&](const LayerNormPlan&) { return layerNorm(x); },
                              [&](const GroupNormPlan& plan) { return groupNorm(x, plan); },
                              [&](const BatchNormPlan&) {
                                  onnx::NodeProto& norm = begin(
                                      "BatchNormalization",
                                      {x, parameters_[0], parameters_[1], parameters_[2], parameters_[3]});
                                  set(norm, "epsilon", kEpsilon);
                                  return norm.output(0);
                              },
                              [&](const EmbeddingPlan& plan) {
                                  shape_ = {plan.positions, plan.width};
                                  return node("Add", {node("Gather", {parameters_[0], x}), parameters_[1]});
                              },
                              [&](const BiasPlan&) {
                                  return node("Add", {x, parameters_[0]});
                              },
                          },
                          op.kind);
    }

    std::string linear(const std::string& x, const LinearPlan& plan) {
        shape_.back() = plan.out;
        if (sequence_) {
            const std::string y = node("MatMul", {x, transpose(parameters_[0], {1, 0})});
            return plan.bias ? node("Add", {y, parameters_[1]}) : y;
        }
        onnx::NodeProto& gemm = begin("Gemm", {x, parameters_[0]});
        if (plan.bias) gemm.add_input(parameters_[1]);
        set(gemm, "transB", std::int64_t{1});
        return gemm.output(0);
    }

    std::string convolution(const std::string& x, const ConvPlan& plan) {
        shape_[0] = plan.outChannels;
        resize(plan.convolved(imageSize()));
        onnx::NodeProto& conv = begin("Conv", {x, parameters_[0]});
        if (plan.bias) conv.add_input(parameters_[1]);
        setWindow(conv, plan.kernel, plan.stride);
        setPadding(conv, plan.padding);
        if (plan.groups > 1) set(conv, "group", plan.groups);
        return conv.output(0);
    }

    std::string pool(const std::string& x, const FixedPlan& plan) {
        onnx::NodeProto& made = begin(plan.average ? "AveragePool" : "MaxPool", {x});
        setWindow(made, plan.size, plan.stride);
        if (plan.padding != 0) setPadding(made, plan.padding);
        if (plan.average) set(made, "count_include_pad", std::int64_t{1});
        return made.output(0);
    }

    std::string adaptivePool(const std::string& x, FixedPlan plan) {
        if (plan.size == 1) return node(plan.average ? "GlobalAveragePool" : "GlobalMaxPool", {x});
        if (shape_[1] % plan.size.height != 0 || shape_[2] % plan.size.width != 0)
            throw BadInput(Problem{"--to onnx",
                                   "adaptive pooling can be exported only if its output size divides the "
                                   "size of its input; use --to torch"});
        plan.size = plan.stride = {shape_[1] / plan.size.height, shape_[2] / plan.size.width};
        return pool(x, plan);
    }

    /// As a batch normalisation, for the reason that groupNorm() gives.
    std::string normalised(const std::string& x, const Normalisation& scaling) {
        const auto channels = [&](const char* name, const auto& valueOf) {
            std::vector<float> values(scaling.mean.size());
            for (std::size_t i = 0; i < values.size(); ++i) values[i] = static_cast<float>(valueOf(i));
            return constant(name_ + "/" + name, {std::ssize(values)}, std::span<const float>(values));
        };
        onnx::NodeProto& norm = begin(
            "BatchNormalization", {x, channels("scale", [&](std::size_t i) { return 1 / scaling.std[i]; }),
                                   channels("shift", [](std::size_t) { return 0; }),
                                   channels("mean", [&](std::size_t i) { return scaling.mean[i]; }),
                                   channels("variance", [](std::size_t) { return 1 - kEpsilon; })});
        set(norm, "epsilon", kEpsilon);
        return norm.output(0);
    }

    std::string mean(const std::string& x) {
        onnx::NodeProto& made = begin("ReduceMean", {x});
        set(made, "axes", std::vector<std::int64_t>{-1});
        set(made, "keepdims", std::int64_t{1});
        return made.output(0);
    }

    std::string layerNorm(const std::string& x) {
        const std::string centred = node("Sub", {x, mean(x)});
        const std::string variance = mean(node("Mul", {centred, centred}));
        const std::string deviation = node("Sqrt", {node("Add", {variance, number(kEpsilon)})});
        const std::string normal = node("Div", {centred, deviation});
        return node("Add", {node("Mul", {normal, parameters_[0]}), parameters_[1]});
    }

    /// Each group of channels is normalised like one channel of a picture, then each channel is scaled.
    std::string groupNorm(const std::string& x, const GroupNormPlan& plan) {
        const std::vector<float> ones(static_cast<std::size_t>(plan.groups), 1), zeros(ones.size(), 0);
        const std::string place = name_ + "/groups";
        onnx::NodeProto& norm =
            begin("InstanceNormalization",
                  {reshape(x, {0, plan.groups, -1}), constant(place + ".one", {plan.groups}, std::span(ones)),
                   constant(place + ".zero", {plan.groups}, std::span(zeros))});
        set(norm, "epsilon", kEpsilon);
        std::vector<std::int64_t> whole{0};
        whole.insert(whole.end(), shape_.begin(), shape_.end());
        // A batch normalisation with mean 0 and variance 1 applies the scale and shift. With Mul and Add, no
        // shape of the constants is broadcast by both OpenCV 4.6 and 4.10.
        const std::vector<float> mean(static_cast<std::size_t>(plan.channels), 0),
            variance(mean.size(), 1 - kEpsilon);
        onnx::NodeProto& affine = begin(
            "BatchNormalization", {reshape(norm.output(0), whole), parameters_[0], parameters_[1],
                                   constant(place + ".mean", {plan.channels}, std::span(mean)),
                                   constant(place + ".variance", {plan.channels}, std::span(variance))});
        set(affine, "epsilon", kEpsilon);
        return affine.output(0);
    }

    /// Causal, as in engine/training/tensors/layers.cpp. x: [B, T, 3·W]
    std::string attention(const std::string& x, std::int64_t heads) {
        const std::int64_t length = shape_[0], width = shape_[1] / 3, each = width / heads;
        onnx::NodeProto& split = begin("Split", {x, numbers({width, width, width})});
        split.set_output(0, split.name() + ".q");
        split.add_output(split.name() + ".k");
        split.add_output(split.name() + ".v");
        set(split, "axis", std::int64_t{2});
        const std::string queries = split.output(0), keys = split.output(1), values = split.output(2);
        const auto ofHeads = [&](const std::string& part, const std::vector<std::int64_t>& order) {
            return transpose(reshape(part, {0, length, heads, each}), order);
        };
        std::vector<float> later(static_cast<std::size_t>(length * length), 0);
        for (std::int64_t from = 0; from < length; ++from)
            for (std::int64_t to = from + 1; to < length; ++to)
                later[static_cast<std::size_t>(from * length + to)] = -std::numeric_limits<float>::infinity();
        const std::string products =
            node("MatMul", {ofHeads(queries, {0, 2, 1, 3}), ofHeads(keys, {0, 2, 3, 1})});
        const std::string scaled = node("Mul", {products, number(1 / std::sqrt(static_cast<float>(each)))});
        const std::string masked = node("Add", {scaled, constant(split.name() + ".later", {length, length},
                                                                 std::span<const float>(later))});
        onnx::NodeProto& shares = begin("Softmax", {masked});
        set(shares, "axis", std::int64_t{-1});
        const std::string mixed = node("MatMul", {shares.output(0), ofHeads(values, {0, 2, 1, 3})});
        shape_[1] = width;
        return reshape(transpose(mixed, {0, 2, 1, 3}), {0, length, width});
    }

    /// The stream, with fewer points and more channels if the branch has them (He et al. 2016, option A).
    std::string shortcut(std::int64_t stride) {
        if (stride == 1) return stream_;
        const std::int64_t lacking = shape_[0] - streamShape_[0];
        return node("Pad", {pool(stream_, FixedPlan::pool(1, stride)),
                            numbers({0, lacking / 2, 0, 0, 0, lacking - lacking / 2, 0, 0})});
    }

    static std::int64_t product(const std::vector<std::int64_t>& shape) {
        std::int64_t all = 1;
        for (const std::int64_t length : shape) all *= length;
        return all;
    }

    onnx::GraphProto& graph_;
    std::vector<std::int64_t> shape_, streamShape_;  ///< of one sample
    const bool sequence_;
    std::string stream_ = "input", branch_;  ///< what is passed on; branch_ is empty where there is none
    std::string name_;                       ///< of the present operation
    std::vector<std::string> parameters_;
};

void describeValue(onnx::ValueInfoProto& value, const char* name, int type,
                   const std::vector<std::int64_t>& sample) {
    value.set_name(name);
    auto& tensor = *value.mutable_type()->mutable_tensor_type();
    tensor.set_elem_type(type);
    tensor.mutable_shape()->add_dim()->set_dim_param("batch");
    for (const std::int64_t length : sample) tensor.mutable_shape()->add_dim()->set_dim_value(length);
}

void addEntry(onnx::ModelProto& model, const char* key, const std::string& value) {
    auto& entry = *model.add_metadata_props();
    entry.set_key(key);
    entry.set_value(value);
}

}  // namespace

std::string onnxOf(const ModelPlan& plan, std::span<const float> weights, const ExportedData& data) {
    if (plan.parameters() * 4 > std::int64_t{2'000'000'000})
        throw BadInput(Problem{"--to onnx", "an ONNX file can hold at most 2 GB, but this model needs " +
                                                std::to_string(plan.parameters() / 250'000) + " MB"});
    onnx::ModelProto model;
    model.set_ir_version(7);
    model.set_producer_name("Rondo");
    model.set_producer_version(programVersion());
    auto& opset = *model.add_opset_import();
    opset.set_domain("");
    opset.set_version(13);
    onnx::GraphProto& graph = *model.mutable_graph();
    graph.set_name("model");
    std::vector<std::int64_t> answer{plan.input.classes};
    if (plan.input.isSequence()) answer.insert(answer.begin(), plan.input.positions);
    describeValue(*graph.add_input(), "input",
                  plan.input.isSequence() ? onnx::TensorProto::INT64 : onnx::TensorProto::FLOAT,
                  data.raw ? data.raw->dims : plan.input.dims);
    describeValue(*graph.add_output(), "output", onnx::TensorProto::FLOAT, answer);

    OnnxGraph build(graph, plan);
    if (data.raw) build.preprocess(*data.raw);
    for (const LayerPlan& layer : plan.layers)
        for (const OpPlan& op : layer.ops) {
            const auto floats = static_cast<std::size_t>(op.parameters());
            build.add(op, weights.first(floats));
            weights = weights.subspan(floats);
        }
    if (data.schema && data.schema->target) build.convertToUnits(*data.schema->target);
    build.finish();
    if (plan.input.isRegression()) {
        addEntry(model, "output", "value");
    } else {
        addEntry(model, "classes", std::to_string(plan.input.classes));
        addEntry(model, "output", plan.loss == ModelPlan::Loss::SquaredError ? "estimates" : "logits");
    }
    for (const auto& [key, value] : data.metadata()) addEntry(model, key.c_str(), value);

    return model.SerializeAsString();
}

}  // namespace rondo::cli
