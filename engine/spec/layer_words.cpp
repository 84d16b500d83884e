#include "engine/spec/layer_words.h"

#include <algorithm>
#include <boost/json/value.hpp>
#include <charconv>
#include <limits>
#include <optional>
#include <utility>

#include "engine/base/functions.h"
#include "engine/base/json/read_json.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr std::size_t kLongestText = 200;
constexpr IntegerLimits kWidths{1, 65'536}, kWindows{1, 255};

/// A text as the layer's name, "maxpool", and the words and numbers behind it: 3, stride, 2.
class LayerText {
  public:
    explicit LayerText(std::string_view text) {
        char before = ' ', sign = ' ';  // `sign`: the last one that isn't a space
        bool named = false, pair = false;
        while (!text.empty()) {
            char next = plain(takeCharacter(text));
            if (next == '.' && isLetter(sign) && name_ != "dropout" && name_ != "leakyrelu") {  // "nn.Conv2d"
                name_.clear();
                before = sign = ' ';
                continue;
            }
            // "Conv2d(16, 5)" lists two things, "(5, 5)" stands for 5x5.
            if (next == '(' || next == ')') pair = next == '(' && !isLetter(sign);
            if (next == ',' && pair) next = 'x';
            if (next == '-' && isLetter(before)) next = ' ';  // "max-pool"
            named = named || (next != ' ' && !isLetter(next) && (next != '(' || !name_.empty()));
            if (next != ' ') sign = next;
            if (std::string_view("(),=").find(next) != std::string_view::npos) next = ' ';
            if (next != ' ' && !named) name_ += next;
            if (next != ' ' && named) {
                if (parts_.empty() || before == ' ' || isDigit(next) != isDigit(before))
                    parts_.emplace_back();
                parts_.back() += next;
            }
            before = next;
        }
        is2d_ = take({"2", "d"});  // "Conv2d"
        removeDefaults();
    }

    const std::string& name() const { return name_; }
    /// Goes on if this word is next.
    bool take(std::string_view word) {
        if (ended() || parts_[next_] != word) return false;
        ++next_;
        return true;
    }
    bool take(std::initializer_list<std::string_view> words) {
        const std::size_t before = next_;
        if (std::ranges::all_of(words, [this](std::string_view word) { return take(word); })) return true;
        next_ = before;
        return false;
    }
    bool is2d() const { return is2d_; }
    /// Reads a decimal number such as 0.25; -1 if none is next.
    double decimal() {
        std::string digits;
        while (!ended() && (isDigit(parts_[next_][0]) || parts_[next_] == ".")) digits += parts_[next_++];
        double value = -1;
        const char* const end = digits.data() + digits.size();
        return std::from_chars(digits.data(), end, value).ptr == end ? value : -1;
    }
    /// Goes on if a number within these limits is next; else 0.
    std::int64_t number(const IntegerLimits& limits) {
        std::int64_t value = 0;
        if (ended()) return 0;
        const std::string& part = parts_[next_];
        const char* const end = part.data() + part.size();
        const auto read = std::from_chars(part.data(), end, value);
        if (read.ec != std::errc() || read.ptr != end || !allows(limits, value)) return 0;
        ++next_;
        return value;
    }
    /// Reads "1x7", or "5" for 5x5. Empty unless both numbers are within the limits.
    std::optional<Sides> sides(const IntegerLimits& limits) {
        const std::size_t before = next_;
        const std::int64_t height = number(limits);
        if (next_ == before) return std::nullopt;
        if (!take("x")) return height;
        const std::int64_t width = number(limits);
        return next_ == before + 3 ? std::optional(Sides(height, width)) : std::nullopt;
    }
    bool ended() const { return next_ == parts_.size(); }

  private:
    /// Removes arguments that change nothing, which PyTorch includes when it prints a model.
    void removeDefaults() {
        const std::size_t first = next_;
        while (!ended()) {
            const std::size_t begin = next_;
            if (!takeDefault()) {
                ++next_;
                continue;
            }
            parts_.erase(parts_.begin() + static_cast<std::ptrdiff_t>(begin),
                         parts_.begin() + static_cast<std::ptrdiff_t>(next_));
            next_ = begin;
        }
        next_ = first;
    }
    bool takeDefault() {
        return take({"inplace", "true"}) || take({"inplace", "false"}) || take({"use", "bias", "true"}) ||
               take({"bias", "true"}) || take({"dilation", "1"}) || take({"groups", "1"}) ||
               take({"ceil", "mode", "false"}) || take({"eps", "1", "e", "05"}) ||
               take({"momentum", "0", ".", "1"}) || take({"affine", "true"}) ||
               take({"track", "running", "stats", "true"});
    }
    static bool isDigit(char sign) { return sign >= '0' && sign <= '9'; }
    static bool isLetter(char sign) { return sign >= 'a' && sign <= 'z'; }
    /// In lower case; '?' for what is in no layer.
    static char plain(char32_t c) {
        if (c == U'×') return 'x';
        if (c >= 'A' && c <= 'Z') return static_cast<char>(c - 'A' + 'a');
        if (c == 0xA0 || c == 0x202F) return ' ';
        if (c > 0x7F) return '?';
        const char sign = static_cast<char>(c);
        if (isLetter(sign) || isDigit(sign) ||
            std::string_view("(),=.-").find(sign) != std::string_view::npos)
            return sign;
        return std::string_view(" \t\n[]_\"'").find(sign) != std::string_view::npos ? ' ' : '?';
    }

    std::string name_;
    std::vector<std::string> parts_;
    std::size_t next_ = 0;
    bool is2d_ = false;
};

/// A layer, or what was expected instead.
struct ReadLayer {
    std::optional<LayerWords> words;
    std::string instead;
    bool keepsShape = false;
};

constexpr const char* kOwnActivation = "the activation as a separate layer after this one, such as relu";

bool takeNoBias(LayerText& text) {
    return text.take("nobias") || text.take({"no", "bias"}) || text.take({"bias", "false"}) ||
           text.take({"use", "bias", "false"});
}

bool readSides(LayerText& text, const IntegerLimits& limits, Sides& sides) {
    const std::optional<Sides> read = text.sides(limits);
    sides = read.value_or(sides);
    return read.has_value();
}

bool readPadding(LayerText& text, Sides& padding) {
    return text.take("valid") || readSides(text, {0, kWindows.high}, padding);
}

/// Reads what follows the kernel size. In PyTorch's order, the stride and the padding need no names.
bool readConvOptions(LayerText& text, ConvWords& conv, bool pytorchOrder) {
    for (bool strideGiven = false, paddingGiven = false; !text.ended();) {
        if (takeNoBias(text)) {
            conv.bias = false;
            continue;
        }
        if (text.take("groups")) {
            conv.groups = text.number(kWidths);
            if (conv.groups == 0) return false;
            continue;
        }
        const bool isStride = text.take("stride") || text.take("strides"),
                   isPadding = !isStride && text.take("padding");
        const bool isSame = !isStride && text.take("same"), isNamed = isStride || isPadding || isSame;
        if (!isNamed && !pytorchOrder) return false;
        if (isNamed ? isStride : !strideGiven) {
            if (std::exchange(strideGiven, true) || !readSides(text, kWindows, conv.stride)) return false;
            continue;
        }
        if (std::exchange(paddingGiven, true) || !(isSame || readPadding(text, conv.padding))) return false;
        const Sides keepingSize(2 * conv.padding.height + 1, 2 * conv.padding.width + 1);
        conv.same = isSame || (conv.padding != 0 && conv.kernel == keepingSize);
        if (conv.same) conv.padding = 0;
    }
    return true;
}

ReadLayer convIn(LayerText& text) {
    const auto kernelNext = [&text] {
        if (text.take("kernel")) text.take("size");
        return text.number(kWidths);
    };
    const bool namesInput = text.take({"in", "channels"});
    ConvWords conv{.channels = text.number(kWidths)};
    const bool namesOutput = text.take({"out", "channels"});
    conv.kernel = kernelNext();
    // PyTorch's Conv2d(1, 16, 5) begins with the channels of its input.
    const std::int64_t third = kernelNext();
    if (third > 0) conv = {conv.kernel.height, third};
    if (text.take("x")) conv.kernel.width = text.number(kWidths);
    const bool read = conv.channels > 0 && allows(kWindows, conv.kernel.height) &&
                      allows(kWindows, conv.kernel.width) && (third > 0 || !(namesInput || namesOutput)) &&
                      readConvOptions(text, conv, third > 0);
    if (!read && text.take("activation")) return {{}, kOwnActivation, false};
    if (read && conv.same && conv.kernel.area() % 2 == 0)
        return {{}, "an odd kernel size for same padding", false};
    if (read && third > 0)
        return {{}, "only the output channels, because the input is inferred: " + textOf(conv), false};
    if (read) return {conv, {}, false};
    return {
        {},
        "channels (" + wordsFor(kWidths) + ") and a kernel size (" + wordsFor(kWindows) +
            ") as in conv 16 5x5, optionally followed by same or padding 1, stride 2, groups 4 and no bias",
        false};
}

template <bool Average>
ReadLayer poolIn(LayerText& text) {
    if (text.take("kernel") || text.take("pool")) text.take("size");
    PoolWords pool{.average = Average};
    bool read =
        readSides(text, kWindows, pool.size) && (!text.take("padding") || readPadding(text, pool.padding));
    pool.stride = pool.size;
    if (text.take("stride") || text.take("strides") || !text.ended())
        read = read && readSides(text, kWindows, pool.stride);
    if (text.take("padding") || !text.ended()) read = read && readPadding(text, pool.padding);
    const bool paddingFits =
        2 * pool.padding.height <= pool.size.height && 2 * pool.padding.width <= pool.size.width;
    if (read && paddingFits && text.ended()) return {pool, {}, false};
    return {{},
            "a size of " + wordsFor(kWindows) +
                " as in pool 2, optionally followed by stride 2 and a padding of up to half the size",
            false};
}

template <bool Average>
ReadLayer adaptivePoolIn(LayerText& text) {
    text.take({"output", "size"});
    Sides size = 1;
    if ((text.ended() || readSides(text, kWindows, size)) && text.ended())
        return {PoolWords{size, size, 0, Average, true}, {}, false};
    return {{}, "an output size of " + wordsFor(kWindows) + " as in adaptive avgpool 1", false};
}

ReadLayer linearIn(LayerText& text) {
    const bool namesInput = text.take({"in", "features"});
    const std::int64_t first = text.number({1, std::numeric_limits<std::int32_t>::max()});
    text.take({"out", "features"});
    // PyTorch's Linear(784, 64) begins with the number of its inputs.
    const std::int64_t second = text.number(kWidths);
    const LinearWords linear{second > 0 ? second : first, !takeNoBias(text)};
    if (second > 0 && text.ended())
        return {{}, "only the output width, because the input is inferred: " + textOf(linear), false};
    if (allows(kWidths, first) && !namesInput && text.ended()) return {linear, {}, false};
    if (first > 0 && text.take("activation")) return {{}, kOwnActivation, false};
    return {{}, "a width of " + wordsFor(kWidths) + " as in linear 64", false};
}

ReadLayer dropoutIn(LayerText& text) {
    constexpr double kMinProbability = 0.001;
    DropoutWords dropout;
    if (text.take("p") || text.take("rate") || !text.ended()) dropout.probability = text.decimal();
    dropout.channels = text.take("channels") || text.is2d();
    const double p = dropout.probability;
    if ((p == 0 || p >= kMinProbability) && p < 1 && text.ended()) return {dropout, {}, false};
    return {
        {}, "a probability from 0.001 to below 1 as in dropout 0.5, optionally followed by channels", true};
}

ReadLayer leakyReluIn(LayerText& text) {
    LeakyReluWords leaky;
    if (text.take({"negative", "slope"}) || text.take("alpha") || !text.ended()) leaky.slope = text.decimal();
    if (leaky.slope >= 0 && leaky.slope <= 1 && text.ended()) return {leaky, {}, false};
    return {{}, "a negative slope from 0 to 1 as in leaky relu 0.01", true};
}

ReadLayer batchNormIn(LayerText& text) {
    text.take({"1", "d"});
    text.take({"num", "features"});
    text.number(kWidths);  // the channels are inferred
    if (text.ended()) return {LayerName::BatchNorm, {}, false};
    return {{}, "norm batch, which has PyTorch's default momentum and epsilon", true};
}

ReadLayer groupsIn(LayerText& text) {
    const std::int64_t groups = text.number(kWidths);
    if (groups > 0 && text.ended()) return {NormWords{groups}, {}, false};
    return {{}, "norm layer, or norm group with " + wordsFor(kWidths) + " groups, as in norm group 8", true};
}

/// For layers that are nothing but a name.
template <auto Words>
ReadLayer nameIn(LayerText& text) {
    if (text.ended()) return {Words, {}, false};
    return {{}, textOf(Words) + " without arguments", true};
}

ReadLayer reluIn(LayerText& text) {
    return text.take("6") ? nameIn<LayerName::Relu6>(text) : nameIn<ReluWords{}>(text);
}

constexpr std::pair<std::string_view, ReadLayer (*)(LayerText&)> kReaders[]{
    {"conv", convIn},
    {"convolution", convIn},
    {"pool", poolIn<false>},
    {"maxpool", poolIn<false>},
    {"maxpooling", poolIn<false>},
    {"avgpool", poolIn<true>},
    {"averagepool", poolIn<true>},
    {"averagepooling", poolIn<true>},
    {"adaptivepool", adaptivePoolIn<false>},
    {"adaptivemaxpool", adaptivePoolIn<false>},
    {"adaptiveavgpool", adaptivePoolIn<true>},
    {"globalaveragepooling", adaptivePoolIn<true>},
    {"dropout", dropoutIn},
    {"normbatch", batchNormIn},
    {"batchnorm", batchNormIn},
    {"batchnormalization", batchNormIn},
    {"tanh", nameIn<LayerName::Tanh>},
    {"sigmoid", nameIn<LayerName::Sigmoid>},
    {"branch", nameIn<LayerName::Branch>},
    {"shortcut", nameIn<LayerName::Shortcut>},
    {"add", nameIn<LayerName::Add>},
    {"linear", linearIn},
    {"dense", linearIn},
    {"fc", linearIn},
    {"relu", reluIn},
    {"leakyrelu", leakyReluIn},
    {"silu", nameIn<LayerName::Silu>},
    {"swish", nameIn<LayerName::Silu>},
    {"gelu", nameIn<GeluWords{}>},
    {"normlayer", nameIn<NormWords{}>},
    {"layernorm", nameIn<NormWords{}>},
    {"normgroup", groupsIn},
    {"groupnorm", groupsIn},
    {"flatten", nameIn<FlattenWords{}>},
};

/// Layers that other libraries have, and what to write instead. None of them changes the shape.
constexpr std::pair<std::string_view, std::string_view> kOthers[]{
    {"softmax", "no softmax layer, because the cross-entropy loss includes it"},
    {"logsoftmax", "no softmax layer, because the cross-entropy loss includes it"},
    {"norm", "norm batch, norm layer or norm group 8"},
    {"elu", "relu, relu6, leaky relu, gelu, silu, tanh or sigmoid"},
};

ReadLayer layerIn(std::string_view written) {
    constexpr std::string_view kAny =
        "a layer such as conv 16 5x5, pool 2, linear 64, relu, gelu, norm layer or norm group 8";
    if (written.size() > kLongestText) return {{}, std::string(kAny), false};
    LayerText text(written);
    for (const auto& [name, reader] : kReaders)
        if (text.name() == name) return reader(text);
    for (const auto& [name, instead] : kOthers)
        if (text.name() == name) return {{}, std::string(instead), true};
    return {{}, std::string(kAny), text.name().empty() && text.ended()};
}

}  // namespace

Problem ListedLayer::expected(std::string_view what) const {
    return {place, shown(boost::json::value(text)) + ", expected " + std::string(what)};
}

std::vector<ListedLayer> listedLayers(std::span<const std::string> texts) {
    std::vector<ListedLayer> layers;
    for (const std::string& text : texts) {
        ReadLayer read = layerIn(text);
        layers.push_back({"model.layers." + std::to_string(layers.size()), text, read.words,
                          std::move(read.instead), read.keepsShape});
    }
    return layers;
}

std::string textOf(const LayerWords& layer) {
    const auto number = [](std::int64_t value) { return ' ' + std::to_string(value); };
    const auto both = [&](Sides sides) { return number(sides.height) + 'x' + std::to_string(sides.width); };
    const auto brief = [&](Sides sides) { return sides.isSquare() ? number(sides.height) : both(sides); };
    const auto padding = [&](const auto& words) {
        return words.padding != 0 ? " padding" + brief(words.padding) : "";
    };
    return std::visit(
        Overloaded{
            [&](const ConvWords& conv) {
                return "conv" + number(conv.channels) + both(conv.kernel) + (conv.same ? " same" : "") +
                       (conv.stride != 1 ? " stride" + brief(conv.stride) : "") + padding(conv) +
                       (conv.groups > 1 ? " groups" + number(conv.groups) : "") +
                       (conv.bias ? "" : " no bias");
            },
            [&](const PoolWords& pool) {
                return std::string(pool.adaptive ? "adaptive " : "") + (pool.average ? "avgpool" : "pool") +
                       brief(pool.size) + (pool.stride != pool.size ? " stride" + brief(pool.stride) : "") +
                       padding(pool);
            },
            [](const LeakyReluWords& leaky) { return "leaky relu " + plainNumber(leaky.slope); },
            [&](const LinearWords& linear) {
                return "linear" + number(linear.width) + (linear.bias ? "" : " no bias");
            },
            [](const DropoutWords& dropout) {
                return "dropout " + plainNumber(dropout.probability) + (dropout.channels ? " channels" : "");
            },
            [](LayerName name) { return std::string(nameOf(name)); },
            [](const ReluWords&) { return std::string("relu"); },
            [](const GeluWords&) { return std::string("gelu"); },
            [&](const NormWords& norm) {
                return norm.groups == 1 ? "norm layer" : "norm group" + number(norm.groups);
            },
            [](const FlattenWords&) { return std::string("flatten"); },
        },
        layer);
}

void makePlain(std::vector<std::string>& texts) {
    for (std::string& text : texts)
        if (const ReadLayer read = layerIn(text); read.words) text = textOf(*read.words);
}

std::optional<std::vector<std::string>> inWords(const ModelSpec& model) {
    using Texts = std::vector<std::string>;
    if (std::holds_alternative<LogisticModel>(model)) return Texts{};
    if (const auto* mlp = std::get_if<MlpModel>(&model)) {
        Texts layers;
        for (const std::int64_t width : mlp->hidden)
            layers.insert(layers.end(), {textOf(LinearWords{width}), "relu"});
        return layers;
    }
    if (std::holds_alternative<CnnModel>(model))
        return Texts{"conv 32 5x5 same", "relu",       "pool 2", "conv 64 5x5 same", "relu",
                     "pool 2",           "linear 512", "relu"};
    if (std::holds_alternative<SmallCnnModel>(model))
        return Texts{"conv 32 3x3", "relu", "pool 2", "conv 64 3x3", "relu", "pool 2", "linear 64", "relu"};
    const auto* lenet = std::get_if<LenetModel>(&model);
    if (!lenet) return {};
    if (lenet->norm == Norm::None)
        return Texts{"conv 6 5x5 same", "relu",       "pool 2", "conv 16 5x5", "relu",
                     "pool 2",          "linear 120", "relu",   "linear 84",   "relu"};
    const auto norm = [&](std::int64_t groups) {
        return lenet->norm == Norm::Batch ? textOf(LayerName::BatchNorm) : textOf(NormWords{groups});
    };
    return Texts{"conv 6 5x5 same", norm(2),      "relu",  "pool 2", "conv 16 5x5", norm(8), "relu",
                 "pool 2",          "linear 120", norm(8), "relu",   "linear 84",   norm(4), "relu"};
}

std::span<const LayerExample> layerExamples() {
    static constexpr LayerExample kExamples[]{
        {"conv 16 5x5", "convolution with 16 channels and a 5×5 kernel"},
        {"conv 16 5x5 same", "convolution padded to keep the image size"},
        {"pool 2", "2×2 max pooling"},
        {"linear 64", "fully connected layer with 64 outputs"},
        {"relu", "ReLU activation"},
        {"gelu", "GELU activation"},
        {"norm layer", "layer normalisation"},
        {"norm group 8", "group normalisation with 8 groups"},
        {"flatten", "flattens an image into a vector"},
        {"norm batch", "batch normalisation"},
        {"dropout 0.5", "zeroes half of the values in training"},
        {"avgpool 2", "2×2 average pooling"},
        {"adaptive avgpool 1", "global average pooling"},
        {"tanh", "tanh activation"},
        {"sigmoid", "sigmoid activation"},
        {"leaky relu 0.01", "LeakyReLU activation"},
        {"relu6", "ReLU6 activation"},
        {"silu", "SiLU activation"},
        {"branch", "begins a residual block"},
        {"shortcut", "begins the block's projection shortcut"},
        {"add", "ends a residual block"},
    };
    return kExamples;
}

}  // namespace rondo
