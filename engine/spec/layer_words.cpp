#include "engine/spec/layer_words.h"

#include <boost/json/value.hpp>
#include <charconv>
#include <optional>
#include <utility>

#include "engine/base/functions.h"
#include "engine/base/json/read_json.h"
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
            if (next == '.' && isLetter(sign)) {  // "nn.Conv2d"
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
        if (take("2") && !take("d")) next_ = 0;  // "Conv2d"
    }

    const std::string& name() const { return name_; }
    /// Goes on if this word is next.
    bool take(std::string_view word) {
        if (ended() || parts_[next_] != word) return false;
        ++next_;
        return true;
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
    /// The same for "5x5" or "5", which mean the same here.
    std::int64_t square(const IntegerLimits& limits) {
        const std::int64_t side = number(limits);
        return take("x") && number(limits) != side ? 0 : side;
    }
    bool ended() const { return next_ == parts_.size(); }

  private:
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
};

/// A layer, or what was expected instead.
struct ReadLayer {
    std::optional<LayerWords> words;
    std::string instead;
    bool keepsShape = false;
};

constexpr const char* kOwnActivation = "the activation as a separate layer after this one, such as relu";

/// The padding that is next: half the kernel, none, or another one, which there isn't.
bool readPadding(LayerText& text, ConvWords& conv) {
    if (text.take("valid") || text.take("0")) return true;
    conv.same = text.take("same") || (conv.kernel % 2 == 1 && text.take(std::to_string(conv.kernel / 2)));
    return conv.same;
}

ReadLayer convIn(LayerText& text) {
    const auto kernelNext = [&text] {
        if (text.take("kernel")) text.take("size");
        return text.number(kWidths);
    };
    ConvWords conv{.channels = text.number(kWidths), .kernel = kernelNext()};
    const bool bothSides = text.take("x");
    bool read = conv.channels > 0 && conv.kernel > 0 && (!bothSides || text.number(kWidths) == conv.kernel);
    // PyTorch's Conv2d(1, 16, 5) begins with the channels of its input.
    if (const std::int64_t third = read && !bothSides ? kernelNext() : 0; third > 0)
        return {{},
                "only the output channels, because the input is inferred: " +
                    textOf(ConvWords{conv.kernel, third}),
                false};
    read = read && allows(kWindows, conv.kernel);
    for (bool strideGiven = false, paddingGiven = false; read && !text.ended();) {
        if (text.take("activation")) return {{}, kOwnActivation, false};
        const bool padding = text.take("padding");
        if (padding || (!conv.same && text.take("same"))) {
            read = !std::exchange(paddingGiven, true);
            if (!padding)
                conv.same = true;
            else
                read = read && readPadding(text, conv);
        } else if (!std::exchange(strideGiven, true) && (text.take("stride") || text.take("strides"))) {
            read = (conv.stride = text.square(kWindows)) > 0;
        } else {
            read = false;
        }
    }
    if (read && conv.same && conv.kernel % 2 == 0) return {{}, "an odd kernel size for same padding", false};
    if (read) return {conv, {}, false};
    return {{},
            "channels (" + wordsFor(kWidths) + ") and a square kernel (" + wordsFor(kWindows) +
                ") as in conv 16 5x5, optionally followed by same and stride 2",
            false};
}

ReadLayer poolIn(LayerText& text) {
    if (text.take("kernel") || text.take("pool")) text.take("size");
    const std::int64_t size = text.square(kWindows);
    const bool given = text.take("stride") || text.take("strides") || !text.ended();
    const std::int64_t stride = given ? text.square(kWindows) : size;
    if (size > 0 && stride > 0 && text.ended()) return {PoolWords{size, stride}, {}, false};
    return {{}, "a size of " + wordsFor(kWindows) + " as in pool 2, optionally followed by stride 2", false};
}

ReadLayer linearIn(LayerText& text) {
    const std::int64_t width = text.number(kWidths);
    if (width > 0 && text.ended()) return {LinearWords{width}, {}, false};
    if (width > 0 && text.take("activation")) return {{}, kOwnActivation, false};
    // PyTorch's Linear(784, 64) begins with the number of its inputs.
    if (const std::int64_t second = text.number(kWidths); second > 0 && text.ended())
        return {{},
                "only the output width, because the input is inferred: " + textOf(LinearWords{second}),
                false};
    return {{}, "a width of " + wordsFor(kWidths) + " as in linear 64", false};
}

ReadLayer groupsIn(LayerText& text) {
    const std::int64_t groups = text.number(kWidths);
    if (groups > 0 && text.ended()) return {NormWords{groups}, {}, false};
    return {{}, "norm layer, or norm group with " + wordsFor(kWidths) + " groups, as in norm group 8", true};
}

/// For layers that are nothing but a name.
template <class Words>
ReadLayer nameIn(LayerText& text) {
    if (text.ended()) return {Words{}, {}, false};
    return {{}, textOf(Words{}) + " without arguments", true};
}

constexpr std::pair<std::string_view, ReadLayer (*)(LayerText&)> kReaders[]{
    {"conv", convIn},
    {"convolution", convIn},
    {"pool", poolIn},
    {"maxpool", poolIn},
    {"maxpooling", poolIn},
    {"linear", linearIn},
    {"dense", linearIn},
    {"fc", linearIn},
    {"relu", nameIn<ReluWords>},
    {"gelu", nameIn<GeluWords>},
    {"normlayer", nameIn<NormWords>},
    {"layernorm", nameIn<NormWords>},
    {"normgroup", groupsIn},
    {"groupnorm", groupsIn},
    {"flatten", nameIn<FlattenWords>},
};

constexpr std::string_view kMaximum = "max pooling, such as pool 2; average pooling is not supported";
constexpr std::string_view kNorms =
    "norm layer or norm group 8; batch normalisation is not supported in a list of layers";
/// Layers that other libraries have, and what to write instead. Only the pools change shapes.
constexpr std::pair<std::string_view, std::string_view> kOthers[]{
    {"avgpool", kMaximum},
    {"averagepool", kMaximum},
    {"averagepooling", kMaximum},
    {"dropout", "another layer; dropout is not supported, so regularise with optimizer.weight_decay"},
    {"softmax", "no softmax layer, because the cross-entropy loss includes it"},
    {"logsoftmax", "no softmax layer, because the cross-entropy loss includes it"},
    {"norm", kNorms},
    {"normbatch", kNorms},
    {"batchnorm", kNorms},
    {"sigmoid", "relu or gelu"},
    {"tanh", "relu or gelu"},
    {"leakyrelu", "relu or gelu"},
    {"elu", "relu or gelu"},
    {"silu", "relu or gelu"},
};

ReadLayer layerIn(std::string_view written) {
    constexpr std::string_view kAny =
        "a layer such as conv 16 5x5, pool 2, linear 64, relu, gelu, norm layer or norm group 8";
    if (written.size() > kLongestText) return {{}, std::string(kAny), false};
    LayerText text(written);
    for (const auto& [name, reader] : kReaders)
        if (text.name() == name) return reader(text);
    for (const auto& [name, instead] : kOthers)
        if (text.name() == name) return {{}, std::string(instead), instead != kMaximum};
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
    return std::visit(Overloaded{
                          [&](const ConvWords& conv) {
                              return "conv" + number(conv.channels) + number(conv.kernel) + 'x' +
                                     std::to_string(conv.kernel) + (conv.same ? " same" : "") +
                                     (conv.stride > 1 ? " stride" + number(conv.stride) : "");
                          },
                          [&](const PoolWords& pool) {
                              return "pool" + number(pool.size) +
                                     (pool.stride != pool.size ? " stride" + number(pool.stride) : "");
                          },
                          [&](const LinearWords& linear) { return "linear" + number(linear.width); },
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
    return Texts{
        "conv 6 5x5 same", "norm group 2", "relu",         "pool 2", "conv 16 5x5", "norm group 8", "relu",
        "pool 2",          "linear 120",   "norm group 8", "relu",   "linear 84",   "norm group 4", "relu"};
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
    };
    return kExamples;
}

}  // namespace rondo
