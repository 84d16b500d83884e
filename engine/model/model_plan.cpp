#include "engine/model/model_plan.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <span>
#include <utility>

#include "engine/base/functions.h"
#include "engine/base/result.h"
#include "engine/base/shape_words.h"
#include "engine/base/text.h"
#include "engine/model/language_model_plan.h"
#include "engine/model/layer_outline.h"
#include "engine/spec/layer_words.h"

namespace rondo {

namespace {
template <class T, class Item>
T sum(const std::vector<Item>& items, auto&& value) {
    return std::accumulate(items.begin(), items.end(), T{},
                           [&](T all, const Item& item) { return all + std::invoke(value, item); });
}
}  // namespace

std::int64_t TensorPlan::elements() const {
    return std::accumulate(shape.begin(), shape.end(), std::int64_t{1}, std::multiplies<>());
}

std::int64_t OpPlan::parameters() const {
    return sum<std::int64_t>(tensors, &TensorPlan::elements);
}

std::int64_t LayerPlan::parameters() const {
    return sum<std::int64_t>(ops, &OpPlan::parameters);
}
double LayerPlan::forwardFlops() const {
    return sum<double>(ops, &OpPlan::forwardFlops);
}
double LayerPlan::backwardInputFlops() const {
    return sum<double>(ops, &OpPlan::backwardInputFlops);
}
double LayerPlan::backwardWeightFlops() const {
    return sum<double>(ops, &OpPlan::backwardWeightFlops);
}
std::int64_t LayerPlan::activationElements() const {
    return sum<std::int64_t>(ops, &OpPlan::keptElements);
}

std::int64_t ModelPlan::parameters() const {
    return sum<std::int64_t>(layers, &LayerPlan::parameters);
}
std::int64_t ModelPlan::frozenParameters() const {
    std::int64_t all = 0;
    for (int layer = 0; layer < frozenLayers; ++layer)
        all += layers[static_cast<std::size_t>(layer)].parameters();
    return all;
}
double ModelPlan::forwardFlops() const {
    return sum<double>(layers, &LayerPlan::forwardFlops);
}

bool ModelPlan::trainsBatchNorm() const {
    for (const LayerPlan& layer : std::span(layers).subspan(static_cast<std::size_t>(frozenLayers)))
        for (const OpPlan& op : layer.ops)
            if (std::holds_alternative<BatchNormPlan>(op.kind)) return true;
    return false;
}

Normalisation ModelPlan::normalisation() const {
    if (layers.empty() || layers.front().ops.front().before.empty()) return {};
    return layers.front().ops.front().before.front().normalisation;
}

void ModelPlan::setNormalisation(const Normalisation& normalisation) {
    std::vector<FixedPlan>& before = layers.front().ops.front().before;
    std::erase_if(before, [](const FixedPlan& fixed) { return fixed.kind == Fixed::Normalise; });
    if (normalisation.empty()) return;
    if (!input.isImage() || std::ssize(normalisation.mean) != input.dims[0] ||
        std::ssize(normalisation.std) != input.dims[0])
        throw BadInput(Problem{
            "data.mean", "the normalisation does not have one value for each channel of the model's input"});
    before.insert(before.begin(), FixedPlan(Fixed::Normalise))->normalisation = normalisation;
}

namespace {

/// Gives an operation this many parameters: a matrix of about the same proportions, and a remainder.
void resize(OpPlan& op, std::int64_t parameters) {
    const auto scale = static_cast<double>(parameters) / static_cast<double>(op.parameters());
    TensorPlan& matrix = op.tensors.front();
    const auto rows =
        std::max<std::int64_t>(1, std::llround(static_cast<double>(matrix.shape.front()) * std::sqrt(scale)));
    if (op.tensors.size() == 1) op.tensors.push_back({matrix.name + ".rest", {}});
    op.tensors.front().shape = {rows, parameters / rows};
    op.tensors.back().shape = {parameters % rows};
}

/// Takes the backward pass out of the first layers, and the gradient of what they pass on.
void keepFirstLayers(ModelPlan& plan, std::int64_t layers) {
    plan.frozenLayers = static_cast<int>(layers);
    for (LayerPlan& layer : std::span(plan.layers).first(static_cast<std::size_t>(layers)))
        for (OpPlan& op : layer.ops) {
            for (TensorPlan& tensor : op.tensors) tensor.learned = false;
            op.backwardInputFlops = op.backwardWeightFlops = 0;
            op.keptElements = 0;
        }
    plan.layers[static_cast<std::size_t>(layers)].ops.front().backwardInputFlops = 0;
}

/// Scales the parameters to a size.
ModelPlan sized(ModelPlan plan, double megabytes) {
    const double all = static_cast<double>(plan.parameters());
    const double wanted = std::max(1.0, std::round(megabytes * 1e6 / 4));
    std::int64_t before = 0;
    double share = 0;
    for (LayerPlan& layer : plan.layers)
        for (OpPlan& op : layer.ops) {
            if (op.tensors.empty()) continue;
            share += static_cast<double>(op.parameters());
            const std::int64_t upTo = std::llround(wanted * (share / all));
            resize(op, upTo - std::exchange(before, upTo));
        }
    return plan;
}

}  // namespace

ModelPlan planModel(const RunSpec& spec, const SampleShape& input) {
    ModelPlan plan = planModel(spec.model, input);
    if (spec.weights.megabytes) plan = sized(std::move(plan), *spec.weights.megabytes);
    const auto layers = static_cast<std::int64_t>(plan.layers.size());
    if (spec.weights.frozen >= layers)
        throw BadInput(Problem{"model.frozen", "freezing " + std::to_string(spec.weights.frozen) +
                                                   " of the model's " + counted(layers, "layer") +
                                                   " leaves nothing to train; use at most " +
                                                   std::to_string(layers - 1)});
    if (spec.weights.frozen > 0 && !cutsModel(spec)) keepFirstLayers(plan, spec.weights.frozen);
    return plan;
}

namespace {

// For each normalised element: mean, variance and scaling; the same again for each gradient.
constexpr double kNormFlops = 8;
constexpr std::int64_t kNormGroups = 8;  ///< or the largest divisor of it that divides the channels
/// Parameters, or outputs for a sample, of one listed layer: more than computers hold, and few enough to be
/// added and multiplied by bytes and ranks.
constexpr std::int64_t kMostOfLayer = 10'000'000'000;

/// Builds a plan layer by layer and keeps track of the shape between operations.
class Planner {
  public:
    explicit Planner(const SampleShape& input) : positions_(input.positions), features_(input.features()) {
        plan_.input = input;
        if (input.isRegression()) plan_.loss = ModelPlan::Loss::Regression;
        features_ /= positions_;
        if (input.dims.size() == 3) {
            channels_ = input.dims[0];
            height_ = input.dims[1];
            width_ = input.dims[2];
        }
    }

    void layer(std::string name) { plan_.layers.push_back({std::move(name), {}}); }

    void before(const FixedPlan& fixed) {
        pending_.before.push_back(fixed);
        if (fixed.kind == Fixed::Flatten) return;  // another view of the same floats
        if (fixed.kind == Fixed::Pool || fixed.kind == Fixed::AdaptivePool)
            picture(channels_, fixed.pooled({height_, width_}));
        if (fixed.kind == Fixed::Mean) picture(channels_, 1);
        if (fixed.kind == Fixed::TwoLogits) features_ = 2;
        pending_.keptElements += elements();
    }

    /// Appends a linear layer: "fc1", "fc2" …
    void fullLayer(std::int64_t out, Norm norm = Norm::None) {
        layer("fc" + std::to_string(++linears_));
        if (height_ > 0) before(Fixed::Flatten);
        if (linears_ > 1) before(Fixed::Relu);
        height_ = width_ = 0;
        linear(plan_.layers.back().name, out);
        normalise(norm);
    }

    void linear(const std::string& name, std::int64_t out, bool bias = true) {
        pending_.kind = LinearPlan{features_, out, bias};
        pending_.tensors = {{name + ".weight", {out, features_}}};
        if (bias) pending_.tensors.push_back({name + ".bias", {out}});
        const double flops = 2.0 * static_cast<double>(positions_ * features_) * static_cast<double>(out);
        features_ = out;
        height_ = width_ = 0;
        finish(flops);
    }

    /// Appends a convolution with pooling and ReLU behind it, so that less is sent to the next layer.
    void convolutionLayer(std::int64_t out, std::int64_t kernel, std::int64_t padding,
                          Norm norm = Norm::None) {
        requirePicture();
        layer("conv" + std::to_string(++convolutions_));
        if (height_ + 2 * padding - kernel + 1 < 2 || width_ + 2 * padding - kernel + 1 < 2)
            throw BadInput(Problem{"model.kind", "this model needs images larger than " +
                                                     std::to_string(plan_.input.dims[1]) + "×" +
                                                     std::to_string(plan_.input.dims[2])});
        convolution(plan_.layers.back().name, {channels_, out, kernel, padding});
        normalise(norm);
        before(Fixed::Pool);
        before(Fixed::Relu);
        finish(0);
    }

    void convolution(const std::string& name, const ConvPlan& c) {
        pending_.kind = c;
        const std::int64_t inputs = c.inChannels / c.groups;
        pending_.tensors = {{name + ".weight", {c.outChannels, inputs, c.kernel.height, c.kernel.width}}};
        if (c.bias) pending_.tensors.push_back({name + ".bias", {c.outChannels}});
        picture(c.outChannels, c.convolved({height_, width_}));
        finish(2.0 * static_cast<double>(height_ * width_) *
               static_cast<double>(c.outChannels * inputs * c.kernel.area()));
    }

    void embedding(std::int64_t width) {
        layer("embedding");
        pending_.kind = EmbeddingPlan{plan_.input.classes, positions_, width};
        pending_.tensors = {{"embedding.symbol", {plan_.input.classes, width}},
                            {"embedding.position", {positions_, width}}};
        features_ = width;
        finish(static_cast<double>(elements()));
    }

    void layerNorm(const std::string& name) {
        pending_.kind = LayerNormPlan{features_};
        pending_.tensors = {{name + ".weight", {features_}}, {name + ".bias", {features_}}};
        finish(kNormFlops * static_cast<double>(elements()));
    }

    /// Normalises the output of the last layer.
    void normalise(Norm norm) {
        if (norm == Norm::Batch) batchNorm(plan_.layers.back().name + ".norm");
        if (norm == Norm::Group) groupNorm(plan_.layers.back().name + ".norm");
    }

    void groupNorm(const std::string& name, std::int64_t groups = kNormGroups) {
        const std::int64_t channels = normalised();
        pending_.kind = GroupNormPlan{channels, std::gcd(channels, groups)};
        pending_.tensors = {{name + ".weight", {channels}}, {name + ".bias", {channels}}};
        finish(kNormFlops * static_cast<double>(elements()));
    }

    void batchNorm(const std::string& name) {
        const std::int64_t channels = normalised();
        pending_.kind = BatchNormPlan{channels};
        pending_.tensors = {{name + ".weight", {channels}},
                            {name + ".bias", {channels}},
                            {name + ".running_mean", {channels}, false},
                            {name + ".running_var", {channels}, false}};
        finish(kNormFlops * static_cast<double>(elements()));
    }

    /// Pre-norm (Radford et al. 2019): attention and the two linear operations each work on the normalised
    /// stream, and their results are added to it.
    void transformerBlock(std::int64_t heads) {
        layer("block" + std::to_string(++blocks_));
        const std::string name = plan_.layers.back().name;
        const std::int64_t width = features_;
        openBranch();
        layerNorm(name + ".norm1");
        linear(name + ".qkv", 3 * width);
        attention(heads);
        finish(0);  // without parameters, so the backward pass keeps nothing for later
        closeBranch();
        linear(name + ".projection", width);
        openBranch();
        layerNorm(name + ".norm2");
        linear(name + ".fc1", 4 * width);
        before(Fixed::Gelu);
        closeBranch();
        linear(name + ".fc2", width);
    }

    void symbolsHead() {
        layer("head");
        layerNorm("head.norm");
        linear("head.fc", plan_.input.classes);
    }

    void residualStem(std::int64_t channels) {
        requirePicture();
        layer("stem");
        convolution("stem.conv", {channels_, channels, 3, 1, 1, false});
        groupNorm("stem.norm");
    }

    /// The ReLU after the sum belongs to the next block.
    void residualBlock(std::int64_t channels, std::int64_t stride) {
        layer("block" + std::to_string(++blocks_));
        const std::string name = plan_.layers.back().name;
        before(Fixed::Relu);
        openBranch();
        convolution(name + ".conv1", {channels_, channels, 3, 1, stride, false});
        groupNorm(name + ".norm1");
        before(Fixed::Relu);
        convolution(name + ".conv2", {channels_, channels, 3, 1, 1, false});
        closeBranch(stride);
        groupNorm(name + ".norm2");
    }

    void classesHead() {
        layer("head");
        before(Fixed::Relu);
        before(Fixed::Mean);
        linear("head.fc", plan_.input.classes);
    }

    /// Appends a layer that the user lists, or throws BadInput if it doesn't fit. What has no parameters goes
    /// to the end of a convolution's layer, so that less is sent to the next, else to the next layer.
    void listed(const ListedLayer& layer) {
        std::visit(Overloaded{
                       [&](const ConvWords& words) { listedConvolution(layer, words); },
                       [&](const PoolWords& words) { listedPool(layer, words); },
                       [&](const LinearWords& words) {
                           listedLinear(words);
                           endListed(layer);
                       },
                       [&](const ReluWords&) { before(Fixed::Relu); },
                       [&](const GeluWords&) { before(Fixed::Gelu); },
                       [&](const LeakyReluWords& words) {
                           FixedPlan leaky(Fixed::LeakyRelu);
                           leaky.slope = words.slope;
                           before(leaky);
                       },
                       [&](const NormWords& words) { listedNorm(layer, words.groups); },
                       [&](const FlattenWords&) { listedFlatten(); },
                       [&](const DropoutWords& words) { listedDropout(words); },
                       [&](LayerName name) { listedByName(layer, name); },
                   },
                   *layer.words);
    }

    void listedLinear(const LinearWords& words) {
        nextListed("fc" + std::to_string(++linears_));
        if (height_ > 0) before(Fixed::Flatten);
        linear(owner_, words.width, words.bias);
    }

    void outputLayer(const LayersModel& model) {
        listedLinear({outputsOf(model, plan_.input), model.outputBias});
        if (features_ == plan_.input.classes) return;
        before(Fixed::TwoLogits);
        finish(0);
    }

    /// The "branch" of a residual block that has not ended yet.
    const ListedLayer* openBlock() const { return block_ ? &block_->start : nullptr; }

    /// Throws BadInput if this is a convolution or pooling and there are no pictures here.
    void requirePictureFor(const ListedLayer& listed) const {
        if (!std::holds_alternative<ConvWords>(*listed.words) &&
            !std::holds_alternative<PoolWords>(*listed.words))
            return;
        if (plan_.input.dims.size() != 3)
            throw BadInput(listed.expected("no conv or pool layers, because the data is not images"));
        if (height_ == 0)
            throw BadInput(listed.expected(
                "conv and pool layers before the first linear layer, which flattens the image"));
    }

    /// Of one sample, as it is now.
    std::vector<std::int64_t> shape() const {
        if (height_ > 0) return {channels_, height_, width_};
        if (plan_.input.positions > 1) return {positions_, features_};
        return {features_};
    }
    std::int64_t parameters() const { return plan_.parameters(); }

    void squaredError() { plan_.loss = ModelPlan::Loss::SquaredError; }

    ModelPlan take() { return std::move(plan_); }

  private:
    /// What is pending behind a convolution still belongs to that one.
    void endConvolution() {
        if (height_ > 0 && !plan_.layers.empty() && !pending_.before.empty()) finish(0);
    }
    /// A residual block is one layer, because two tensors pass through it.
    void nextListed(const std::string& name) {
        owner_ = name;
        norms_ = 0;
        if (block_) return;
        endConvolution();
        layer(name);
    }
    /// A normalisation is named after the latest convolution or linear layer: "conv1.norm", "conv1.norm2".
    std::string nextNormName() {
        if (plan_.layers.empty()) layer(owner_);
        return owner_ + ".norm" + (++norms_ > 1 ? std::to_string(norms_) : "");
    }

    void listedDropout(const DropoutWords& words) {
        if (words.probability == 0) return;
        FixedPlan fixed(Fixed::Dropout);
        fixed.dropout = {words.probability, words.channels, dropouts_++};
        before(fixed);
    }

    void listedByName(const ListedLayer& listed, LayerName name) {
        switch (name) {
            case LayerName::Tanh:
                return before(Fixed::Tanh);
            case LayerName::Sigmoid:
                return before(Fixed::Sigmoid);
            case LayerName::Relu6:
                return before(Fixed::Relu6);
            case LayerName::Silu:
                return before(Fixed::Silu);
            case LayerName::BatchNorm:
                return batchNorm(nextNormName());
            case LayerName::Branch:
                return listedBranch(listed);
            case LayerName::Shortcut:
                return listedShortcut(listed);
            case LayerName::Add:
                return listedAdd(listed);
        }
    }

    void listedBranch(const ListedLayer& listed) {
        if (block_) throw BadInput(listed.expected("add first, because residual blocks cannot be nested"));
        endConvolution();
        layer("block" + std::to_string(++blocks_));
        block_ = {listed, shape(), false};
        openBranch();
        finish(0);
    }

    void listedShortcut(const ListedLayer& listed) {
        if (!block_ || std::exchange(block_->hasShortcut, true))
            throw BadInput(listed.expected("at most one shortcut, between branch and add"));
        const std::vector<std::int64_t> input = std::exchange(block_->otherShape, shape());
        features_ = input[0];
        if (input.size() == 3) picture(input[0], {input[1], input[2]});
        pending_.swapsBranch = true;
        finish(0);
    }

    void listedAdd(const ListedLayer& listed) {
        if (!block_ || plan_.layers.back().parameters() == 0)
            throw BadInput(listed.expected("branch and a layer with weights before it"));
        if (block_->otherShape != shape())
            throw BadInput(listed.expected("equal shapes, but it would add " + shapeWords(shape()) + " to " +
                                           shapeWords(block_->otherShape) +
                                           "; a shortcut with a 1x1 convolution can match them"));
        block_.reset();
        closeBranch();
        pending_.forwardFlops = static_cast<double>(elements());
        pending_.keptElements += elements();
        finish(0);
    }

    void listedFlatten() {
        if (height_ == 0) return;
        endConvolution();
        before(Fixed::Flatten);
        height_ = width_ = 0;
    }

    void listedPool(const ListedLayer& listed, const PoolWords& words) {
        requirePicture(listed, words.adaptive ? Sides(1) : words.size, words.padding);
        // ReLU and maximum give the same bits in either order; behind the pool there are fewer values.
        const bool swaps =
            !words.average && !pending_.before.empty() && pending_.before.back().kind == Fixed::Relu;
        if (swaps) {
            pending_.before.pop_back();
            pending_.keptElements -= elements();
        }
        FixedPlan pool = FixedPlan::pool(words.size, words.stride);
        if (words.adaptive) pool.kind = Fixed::AdaptivePool;
        pool.padding = words.padding;
        pool.average = words.average;
        before(pool);
        if (swaps) before(Fixed::Relu);
    }

    void listedConvolution(const ListedLayer& listed, const ConvWords& words) {
        const Sides padding = words.actualPadding();
        requirePicture(listed, words.kernel, padding);
        if (channels_ % words.groups != 0 || words.channels % words.groups != 0)
            throw BadInput(listed.expected("a group count that divides both its " +
                                           counted(channels_, "input channel") + " and its " +
                                           counted(words.channels, "output channel")));
        nextListed("conv" + std::to_string(++convolutions_));
        convolution(owner_, {channels_, words.channels, words.kernel, padding, words.stride, words.bias,
                             words.groups});
        endListed(listed);
    }

    void listedNorm(const ListedLayer& listed, std::int64_t groups) {
        if (normalised() % groups != 0 || features_ == groups)
            throw BadInput(listed.expected("a group count that divides the " +
                                           counted(normalised(), height_ > 0 ? "channel" : "feature") +
                                           " and leaves at least 2 values per group"));
        groupNorm(nextNormName(), groups);
    }

    void requirePicture(const ListedLayer& listed, Sides window, Sides padding) const {
        requirePictureFor(listed);
        const Sides padded(height_ + 2 * padding.height, width_ + 2 * padding.width);
        if (window.height <= padded.height && window.width <= padded.width) return;
        const std::string largest = window.isSquare()
                                        ? std::to_string(std::min(padded.height, padded.width))
                                        : std::to_string(padded.height) + "x" + std::to_string(padded.width);
        throw BadInput(listed.expected("a size of at most " + largest + ", because its input is " +
                                       std::to_string(height_) + "×" + std::to_string(width_)));
    }

    /// Completes the last layer, which this text describes. One that no computer could hold is refused.
    void endListed(const ListedLayer& listed) {
        LayerPlan& last = plan_.layers.back();
        last.setting = listed.place;
        if (std::max(last.parameters(), last.outputElements()) > kMostOfLayer)
            throw BadInput(listed.expected(
                "at most " + std::to_string(kMostOfLayer) + " parameters and outputs, but the layer has " +
                std::to_string(last.parameters()) + " and " + std::to_string(last.outputElements())));
    }

    void openBranch() { pending_.opensBranch = true; }
    void closeBranch(std::int64_t shortcutStride = 1) {
        pending_.closesBranch = true;
        pending_.shortcutStride = shortcutStride;
    }
    void attention(std::int64_t heads) {
        features_ /= 3;
        pending_.heads = heads;
        before(Fixed::Attention);
        // Queries × keys, and the result × values: [T, T] for each head.
        const double flops =
            4.0 * static_cast<double>(positions_ * positions_) * static_cast<double>(features_);
        pending_.forwardFlops += flops;
        pending_.backwardInputFlops += 2 * flops;
        pending_.keptElements += heads * positions_ * positions_;
    }
    void requirePicture() const {
        if (height_ == 0)
            throw BadInput(Problem{"model.kind", "convolutions need image data; use logistic or mlp"});
    }
    std::int64_t elements() const { return positions_ * features_; }
    void picture(std::int64_t channels, Sides size) {
        channels_ = channels;
        height_ = size.height;
        width_ = size.width;
        features_ = channels * size.area();
    }
    /// `flops` is the forward arithmetic of the part with parameters; each of its two gradients takes the
    /// same.
    OpPlan& finish(double flops) {
        pending_.forwardFlops += flops;
        pending_.backwardWeightFlops = flops;
        pending_.backwardInputFlops += flops;
        // The gradient of the samples isn't needed.
        if (plan_.layers.size() == 1 && plan_.layers[0].ops.empty()) pending_.backwardInputFlops = 0;
        pending_.outputElements = elements();
        plan_.layers.back().outputShape = shape();
        if (!std::holds_alternative<PassPlan>(pending_.kind)) pending_.keptElements += elements();
        return plan_.layers.back().ops.emplace_back(std::exchange(pending_, {}));
    }

    /// Channels of a picture, or the features of a vector.
    std::int64_t normalised() const { return height_ > 0 ? channels_ : features_; }

    ModelPlan plan_;
    OpPlan pending_;
    std::int64_t positions_, features_, channels_ = 0, height_ = 0, width_ = 0;
    int linears_ = 0, convolutions_ = 0, blocks_ = 0, norms_ = 0;
    std::uint64_t dropouts_ = 0;
    std::string owner_ = "input";
    struct ResidualBlock {
        ListedLayer start;
        std::vector<std::int64_t> otherShape;  ///< of the tensor that waits for the sum
        bool hasShortcut;
    };
    std::optional<ResidualBlock> block_;
};

/// Plans listed layers one by one and notes what each gives. The plan is whole if there are no problems.
class ListedPlanner {
  public:
    ListedPlanner(const LayersModel& model, const SampleShape& input) : planner_(input), input_(input) {
        const std::vector<ListedLayer> layers = listedLayers(model.layers);
        for (const ListedLayer& layer : layers) add(layer);
        if (!layers.empty() && layers.back().words == LayerWords(LinearWords{input.classes}))
            outline.layers.back().hint =
                "Rondo already appends an output layer for the " +
                (input.isRegression() ? "predicted number" : std::to_string(input.classes) + " classes") +
                ", so this is an extra layer";
        if (const ListedLayer* block = planner_.openBlock(); block && outline.problems.empty())
            outline.problems.push_back(block->expected("add at the end of this residual block"));
        const auto classes = [&] { planner_.outputLayer(model); };
        note(outline.layers.emplace_back(), true, classes);
    }

    LayerOutline outline;

    ModelPlan take() {
        if (!outline.problems.empty()) throw BadInput(outline.problems);
        return planner_.take();
    }

  private:
    void add(const ListedLayer& layer) {
        OutlinedLayer& row = outline.layers.emplace_back();
        try {
            if (!layer.words) throw BadInput(layer.expected(layer.instead));
            if (!known_) planner_.requirePictureFor(layer);
            note(row, std::holds_alternative<LinearWords>(*layer.words), [&] { planner_.listed(layer); });
        } catch (const BadInput& bad) {
            outline.problems.insert(outline.problems.end(), bad.problems().begin(), bad.problems().end());
            known_ = known_ &&
                     (layer.keepsShape || (layer.words && std::holds_alternative<NormWords>(*layer.words)));
        }
    }
    /// A linear layer has a known output even if its input is unknown.
    void note(OutlinedLayer& row, bool linear, const auto& plan) {
        if (!known_ && !linear) return;
        if (!known_) planner_ = Planner({std::vector<std::int64_t>(input_.dims.size(), 1), input_.classes});
        const std::int64_t before = planner_.parameters();
        plan();
        row.shape = planner_.shape();
        if (std::exchange(known_, true)) row.parameters = planner_.parameters() - before;
    }

    Planner planner_;
    const SampleShape& input_;
    bool known_ = true;  ///< the shape at the present place
};

}  // namespace

ModelPlan planModel(const ModelSpec& model, const SampleShape& input) {
    if (const auto* layers = std::get_if<LayersModel>(&model)) return ListedPlanner(*layers, input).take();
    if (const auto language = languageModelOf(model)) return planLanguageModel(*language);
    Planner planner(input);
    if (std::holds_alternative<LeastSquaresModel>(model) && !input.isRegression()) planner.squaredError();
    std::visit(Overloaded{
                   [&](const LogisticModel&) { planner.fullLayer(input.classes); },
                   [&](const LeastSquaresModel&) { planner.fullLayer(input.classes); },
                   [&](const MlpModel& mlp) {
                       for (const auto width : mlp.hidden) planner.fullLayer(width);
                       planner.fullLayer(input.classes);
                   },
                   [&](const CnnModel&) {
                       planner.convolutionLayer(32, 5, 2);
                       planner.convolutionLayer(64, 5, 2);
                       planner.fullLayer(512);
                       planner.fullLayer(input.classes);
                   },
                   [&](const SmallCnnModel&) {
                       planner.convolutionLayer(32, 3, 0);
                       planner.convolutionLayer(64, 3, 0);
                       planner.fullLayer(64);
                       planner.fullLayer(input.classes);
                   },
                   [&](const LenetModel& lenet) {
                       planner.convolutionLayer(6, 5, 2, lenet.norm);
                       planner.convolutionLayer(16, 5, 0, lenet.norm);
                       planner.fullLayer(120, lenet.norm);
                       planner.fullLayer(84, lenet.norm);
                       planner.fullLayer(input.classes);
                   },
                   [&](const TransformerModel& transformer) {
                       planner.embedding(transformer.width);
                       for (std::int64_t i = 0; i < transformer.layers; ++i)
                           planner.transformerBlock(transformer.heads);
                       planner.symbolsHead();
                   },
                   [&](const Resnet20Model&) {
                       planner.residualStem(16);
                       for (const std::int64_t channels : {16, 32, 64})
                           for (int i = 0; i < 3; ++i)
                               planner.residualBlock(channels, channels > 16 && i == 0 ? 2 : 1);
                       planner.classesHead();
                   },
                   [](const auto&) {},  // planned above
               },
               model);
    return planner.take();
}

std::int64_t outputsOf(const LayersModel& model, const SampleShape& input) {
    return model.output == OutputKind::Sigmoid && input.classes == 2 ? 1 : input.classes;
}

LayerOutline outlineOf(const LayersModel& model, const SampleShape& input) {
    return ListedPlanner(model, input).outline;
}

}  // namespace rondo
