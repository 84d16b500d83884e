#include "engine/quantization/c_export.h"

#include <algorithm>

#include "engine/base/format_text.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/base/version.h"

namespace rondo {

namespace {

// The code that all exported models share. A product is at most 255 · 127, so it fits a 16-bit int.

constexpr const char* kTypes = R"(#include <stddef.h>
#include <stdint.h>

/* On AVR, constants stay in flash and are read from there. Elsewhere they are plain arrays. */
#ifdef __AVR__
#include <avr/pgmspace.h>
#define IN_FLASH PROGMEM
#define BYTE_AT(address) pgm_read_byte(address)
#define WORD_AT(address) pgm_read_dword(address)
#else
#define IN_FLASH
#define BYTE_AT(address) (*(address))
#define WORD_AT(address) (*(address))
#endif

/* A convolution fused with max pooling. A linear layer is a 1x1 convolution.
 * Feature maps are stored channels-last: [row][column][channel]. */
typedef struct {
    const uint8_t *weights;      /* [output channel][row][column][input channel] */
    const int32_t *biases;       /* per output channel */
    const uint32_t *multipliers; /* per output channel: output = sum * multiplier / 2^shift */
    size_t height, width, channels;
    size_t out_height, out_width, out_channels;
    size_t kernel, padding, stride, pool, pool_stride;
    int shift;
    int zero, out_zero; /* the zero points of the input and the output */
} Layer;

)";

constexpr const char* kWeight8 = R"(/* Reads an int8 weight: -127 to 127. */
static int weight_at(const uint8_t *weights, size_t place) {
    const int byte = BYTE_AT(weights + place);
    return byte < 128 ? byte : byte - 256;
}

)";
constexpr const char* kWeight4 =
    R"(/* Reads an int4 weight: -7 to 7. Two are packed in each byte, low nibble first. */
static int weight_at(const uint8_t *weights, size_t place) {
    const int byte = BYTE_AT(weights + place / 2);
    return (place % 2 ? byte / 16 : byte % 16) - 8;
}

)";

constexpr const char* kConvolution =
    R"(/* Accumulates one output channel at (y, x), with zero padding. */
static int32_t sum_at(const Layer *layer, const uint8_t *in, size_t channel, size_t y, size_t x) {
    const size_t top = y * layer->stride, left = x * layer->stride; /* in the padded input */
    const size_t past = layer->width + layer->padding - left;
    const size_t from = left < layer->padding ? layer->padding - left : 0;
    const size_t until = past < layer->kernel ? past : layer->kernel;
    const size_t count = (until - from) * layer->channels;
    int32_t sum = 0;
    size_t row, i;
    for (row = 0; row < layer->kernel; ++row) {
        const uint8_t *values;
        size_t place;
        if (top + row < layer->padding || top + row >= layer->height + layer->padding) continue;
        values = in + ((top + row - layer->padding) * layer->width + left + from - layer->padding) *
                          layer->channels;
        place = ((channel * layer->kernel + row) * layer->kernel + from) * layer->channels;
        for (i = 0; i < count; ++i)
            sum += (values[i] - layer->zero) * weight_at(layer->weights, place + i);
    }
    return sum;
}

/* Returns sum * multiplier / 2^shift, rounded half away from zero. */
static int32_t requantize(int32_t sum, uint32_t multiplier, int shift) {
    uint64_t size = sum < 0 ? (uint64_t)(-(int64_t)sum) : (uint64_t)sum;
    size = (size * multiplier + ((uint64_t)1 << (shift - 1))) >> shift;
    if (size > INT32_MAX) size = INT32_MAX;
    return sum < 0 ? -(int32_t)size : (int32_t)size;
}

/* Runs one layer. A hidden layer writes activations to out; the last layer writes scores. */
static void compute(const Layer *layer, const uint8_t *in, uint8_t *out, int32_t *scores) {
    size_t y, x, channel, row, column;
    for (y = 0; y < layer->out_height; ++y)
        for (x = 0; x < layer->out_width; ++x)
            for (channel = 0; channel < layer->out_channels; ++channel) {
                int32_t best = INT32_MIN;
                for (row = 0; row < layer->pool; ++row)
                    for (column = 0; column < layer->pool; ++column) {
                        const int32_t sum = sum_at(layer, in, channel, y * layer->pool_stride + row,
                                                   x * layer->pool_stride + column);
                        if (sum > best) best = sum;
                    }
                best = requantize(best + (int32_t)WORD_AT(layer->biases + channel),
                                  WORD_AT(layer->multipliers + channel), layer->shift);
                if (scores)
                    *scores++ = best;
                else if (best < -layer->out_zero)
                    *out++ = 0;
                else
                    *out++ = (uint8_t)(best > 255 - layer->out_zero ? 255 : best + layer->out_zero);
            }
}

)";

constexpr const char* kPool = R"(/* Max pooling. */
static void pool(const Layer *layer, const uint8_t *in, uint8_t *out) {
    size_t y, x, channel, row, column;
    for (y = 0; y < layer->out_height; ++y)
        for (x = 0; x < layer->out_width; ++x)
            for (channel = 0; channel < layer->channels; ++channel) {
                uint8_t best = 0;
                for (row = 0; row < layer->pool; ++row)
                    for (column = 0; column < layer->pool; ++column) {
                        const uint8_t value = in[((y * layer->pool_stride + row) * layer->width +
                                                  x * layer->pool_stride + column) *
                                                     layer->channels +
                                                 channel];
                        if (value > best) best = value;
                    }
                *out++ = best;
            }
}

)";

constexpr const char* kMain = R"(
int rondo_class(const int32_t scores[RONDO_CLASSES]) {
    int best = 0, i;
    for (i = 1; i < RONDO_CLASSES; ++i)
        if (scores[i] > scores[best]) best = i;
    return best;
}

#ifdef RONDO_MAIN
#include <stdio.h>

int main(void) {
    static uint8_t sample[RONDO_INPUTS];
    static int32_t scores[RONDO_CLASSES];
#ifdef RONDO_RAW_INPUTS
    static float input[RONDO_RAW_INPUTS];
#else
#define input sample
#endif
    size_t bytes;
    while ((bytes = fread(input, 1, sizeof input, stdin)) == sizeof input) {
#ifdef RONDO_RAW_INPUTS
        rondo_encode(input, sample);
#endif
        rondo_scores(sample, scores);
        printf("%d\n", rondo_class(scores));
    }
    if (bytes == 0 && !ferror(stdin)) return fflush(stdout) == 0 ? 0 : 1;
    fprintf(stderr, "the last sample has %lu bytes, expected %lu\n", (unsigned long)bytes,
            (unsigned long)sizeof input);
    return 1;
}
#endif
)";

/// Escapes text for a C comment, so that it can neither end the comment nor disguise the code around it.
std::string commentText(std::string_view text) {
    constexpr std::size_t kLongest = 100;
    std::string safe;
    for (std::size_t count = 0; !text.empty(); ++count) {
        if (count == kLongest) return safe + " …";
        const char32_t c = takeCharacter(text);
        const bool control = c < 0x20 || (c >= 0x7F && c < 0xA0) || (c >= 0xD800 && c < 0xF900);
        // Invisible characters, including bidirectional overrides.
        const bool hidden = c == 0x61C || c == 0xFEFF || (c >= 0x200B && c <= 0x200F) ||
                            (c >= 0x2028 && c <= 0x202E) || (c >= 0x2060 && c <= 0x206F);
        if (!safe.empty() && ((safe.back() == '*' && c == '/') || (safe.back() == '/' && c == '*') ||
                              (safe.back() == '?' && c == '?')))
            safe += ' ';
        appendCharacter(safe, control || hidden ? U' ' : c);
    }
    return safe;
}

std::string fileHeader(const QuantizedModel& model, const ModelFootprint& footprint,
                       const std::string& title) {
    const FusedLayer& first = model.layers().front().shape;
    const std::int64_t inputs = first.input.elements();
    const std::int64_t classes = model.layers().back().shape.output.channels;
    const std::int64_t arena = footprint.ram - inputs - 4 * classes;
    std::string text = "/* " + commentText(title) + "\n *\n * Generated by Rondo " + programVersion() + ". ";
    text += formatText("A quantised model with int{} weights, in C99 with no dependencies or heap.\n *\n",
                       model.precision() == Precision::Int4 ? 4 : 8);
    text += formatText(" * Flash    {} bytes of parameters, plus about 1 kB of code\n",
                       groupedDigits(footprint.flash));
    text += formatText(" * RAM      {} bytes: {} for activations, {} for the input, {} for the scores\n",
                       groupedDigits(footprint.ram), groupedDigits(arena), groupedDigits(inputs),
                       groupedDigits(4 * classes));
    text += formatText(" * Compute  {} multiplications per inference\n *\n",
                       groupedDigits(footprint.multiplications));
    const FeatureMapShape& image = first.flattened.channels > 0 ? first.flattened : first.input;
    if (image.height * image.width > 1)
        text += formatText(
            " * A sample is an image of {} rows, {} columns and {}, channels last, from 0 to 255.\n",
            image.height, image.width, counted(image.channels, "channel"));
    else
        text += formatText(
            " * A sample has {}. Quantise each value v as round(v / {:.9g}) + {}, clamped to 0..255.\n",
            counted(inputs, "byte"), model.input().scale, model.input().zeroPoint);
    text += formatText(
        " * The scores are the logits multiplied by {}. To print the predicted class of each sample in a "
        "file:\n *\n"
        " *     cc -std=c99 -O2 -DRONDO_MAIN model.c -o model\n"
        " *     ./model < samples\n */\n\n",
        QuantizedModel::kLogitScale);
    text += formatText("#define RONDO_INPUTS {}\n#define RONDO_CLASSES {}\n\n", inputs, classes);
    return text;
}

/// A C string literal in plain ASCII, so that no name can end it or form a trigraph.
std::string cStringOf(std::string_view text) {
    std::string literal = "\"";
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (c == '"' || c == '\\' || c == '?')
            (literal += '\\') += c;
        else if (byte < 0x20 || byte > 0x7E)
            literal += formatText("\\{:03o}", byte);
        else
            literal += c;
    }
    return literal + '"';
}

/// The classes and columns as a comment, and the whole schema as strings that take no memory unless enabled.
std::string schemaSection(const ExportedData& data) {
    if (!data.schema) return {};
    const DataSchema& schema = *data.schema;
    std::string text = "/* Origin: " + data.origin + "\n *\n * Classes\n";
    for (std::size_t i = 0; i < schema.classes.size(); ++i)
        text += formatText(" *   {}: \"", i) + commentText(schema.classes[i]) + "\"\n";
    std::int64_t input = 0, rawIndex = 0;
    for (const ColumnSchema& column : schema.columns) {
        if (column.role != ColumnRole::Feature || column.type == ColumnType::Pixel) continue;
        if (rawIndex == 0) text += " *\n * Input values, by index in the sample\n";
        const std::string name =
            "\"" + commentText(column.title()) + "\"" + (data.raw ? formatText(" [raw {}]", rawIndex) : "");
        ++rawIndex;
        for (const std::string& category : column.categories)
            text += formatText(" *   {}: 1 if ", input++) + name + " is \"" + commentText(category) +
                    "\", else 0\n";
        if (column.type == ColumnType::Category) continue;
        text += formatText(" *   {}: ", input++) + (schema.standardised ? "(" : "") + name +
                (column.type == ColumnType::Date ? " in days since 1970" : "") +
                (schema.standardised ? formatText(" - {:.9g}) / {:.9g}", column.mean, column.std) : "") +
                formatText("; a missing value is replaced by {:.9g}\n", column.mean);
    }
    if (schema.image)
        text += formatText(
            " *\n * A byte is 255 * (pixel - {:.9g}) / {:.9g}. The training images have a {} background.\n",
            schema.image->black, schema.image->white - schema.image->black,
            std::string(nameOf(schema.image->background)));
    text +=
        " *\n * Compile with -DRONDO_METADATA for the class names and the data schema (JSON, in pieces). */\n"
        "#ifdef RONDO_METADATA\nconst char *const rondo_class_names[] = {\n";
    for (const std::string& name : schema.classes) text += "    " + cStringOf(name) + ",\n";
    text += "    0};\nconst char *const rondo_schema[] = {\n";
    constexpr std::size_t kPiece = 80;
    const std::string json = data.metadata().front().second;
    for (std::size_t at = 0; at < json.size(); at += kPiece)
        text += "    " + cStringOf(json.substr(at, kPiece)) + ",\n";
    return text + "    0};\n#endif\n\n";
}

/// `rondo_encode`, which turns a raw sample into the bytes that `rondo_scores` takes.
std::string encodeFunction(const QuantizedModel& model, const ExportedData& data) {
    const RawInputs& raw = *data.raw;
    const auto literal = [](double value) { return formatText("{:.9e}f", value); };
    std::string text = "\n/* " + data.metadata().back().second + " */\n";
    if (raw.image) text += "/* The layout is channels-last. */\n";
    text += formatText("#define RONDO_RAW_INPUTS {}\n", SampleShape{raw.dims}.features());
    text +=
        "void rondo_encode(const float raw[RONDO_RAW_INPUTS], uint8_t sample[RONDO_INPUTS]);\n\n"
        "static uint8_t quantised(float v) {\n    const float byte = v / " +
        literal(model.input().scale) + " + " + literal(model.input().zeroPoint + 0.5) +
        ";\n    return byte >= 255 ? 255 : byte > 0 ? (uint8_t)byte : 0;\n}\n\n";
    if (!raw.inputs.empty())
        text += "static float filled(float x, float fill) { return x != x ? fill : x; }\n\n";
    text += "void rondo_encode(const float raw[RONDO_RAW_INPUTS], uint8_t sample[RONDO_INPUTS]) {\n";
    if (raw.inputs.empty())
        return text + "    size_t i;\n    for (i = 0; i < RONDO_INPUTS; ++i) sample[i] = quantised(" +
               (raw.image ? "(raw[i] - " + literal(raw.image->black) + ") / " +
                                literal(raw.image->white - raw.image->black)
                          : std::string("raw[i]")) +
               ");\n}\n";
    for (std::size_t i = 0; i < raw.inputs.size(); ++i) {
        const RawInputs::Input& input = raw.inputs[i];
        const std::string x = formatText("filled(raw[{}], ", input.column) + literal(input.fill) + ")";
        text += formatText("    sample[{}] = quantised(", i) +
                (input.category ? x + formatText(" == {}", *input.category)
                                : "(" + x + " - " + literal(input.shift) + ") / " + literal(input.scale)) +
                ");\n";
    }
    return text + "}\n";
}

/// avr-gcc allows no array above 32,767 bytes, and pgm_read_byte reaches only the first 64 kB of flash.
std::string avrLimitFor(const std::vector<FusedLayer>& layers, const ModelFootprint& footprint,
                        Precision precision) {
    constexpr std::int64_t kMaxArray = 32'767, kMaxFlash = 65'000;
    const std::string start = "This file does not compile for AVR (Arduino Uno, Mega): ";
    const std::string advice = precision == Precision::Int4
                                   ? ". Use a smaller model or a 32-bit board."
                                   : ". Use --bits 4, a smaller model or a 32-bit board.";
    for (const FusedLayer& layer : layers) {
        const std::int64_t bytes = precision == Precision::Int4 ? (layer.weights() + 1) / 2 : layer.weights();
        if (layer.weighted && bytes > kMaxArray)
            return formatText("{}the weights of {} take {} bytes, but an array is limited to 32,767{}", start,
                              layer.name, groupedDigits(bytes), advice);
    }
    if (footprint.flash > kMaxFlash)
        return start + "its constants take " + groupedDigits(footprint.flash) +
               " bytes, and only 64 kB are addressable" + advice;
    if (footprint.ram > kMaxArray)
        return start + "it needs " + groupedDigits(footprint.ram) + " bytes of RAM" + advice;
    return {};
}

/// A constant array definition, wrapped at about 100 columns.
template <class Number>
std::string arrayOf(const char* type, const std::string& name, const std::vector<Number>& numbers,
                    const char* ending) {
    std::string text = "static const " + std::string(type) + " " + name + "[" +
                       std::to_string(numbers.size()) + "] IN_FLASH = {";
    std::size_t lineEnd = text.size();
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        if (i == 0 || text.size() - lineEnd > 100) text += "\n    ", lineEnd = text.size();
        text += std::to_string(numbers[i]) + ending + (i + 1 < numbers.size() ? ", " : "");
    }
    return text + "};\n";
}

std::vector<std::uint8_t> packedWeights(const QuantizedLayer& layer, Precision precision) {
    if (precision != Precision::Int4) return {layer.weights.begin(), layer.weights.end()};
    std::vector<std::uint8_t> pairs((layer.weights.size() + 1) / 2);
    for (std::size_t i = 0; i < layer.weights.size(); ++i)
        pairs[i / 2] = static_cast<std::uint8_t>(pairs[i / 2] | ((layer.weights[i] + 8) << (i % 2 * 4)));
    return pairs;
}

/// A layer's initialiser in the `layers` table.
std::string layerInitializer(const QuantizedLayer& layer, const std::string& name, int zeroPoint) {
    const FusedLayer& shape = layer.shape;
    std::string text = "    {";
    if (shape.weighted)
        text +=
            formatText(".weights = {}_weights, .biases = {}_biases, .multipliers = {}_multipliers,\n     ",
                       name, name, name);
    text += formatText(".height = {}, .width = {}, .channels = {},\n     ", shape.input.height,
                       shape.input.width, shape.input.channels);
    text += formatText(".out_height = {}, .out_width = {}, .out_channels = {},\n     ", shape.output.height,
                       shape.output.width, shape.output.channels);
    text += formatText(
        ".kernel = {}, .padding = {}, .stride = {}"
        ", .pool = {}, .pool_stride = {},\n     ",
        shape.kernel, shape.padding, shape.stride, shape.pool, shape.poolStride);
    return text + formatText(".shift = {}, .zero = {}, .out_zero = {}}},\n", layer.shift, zeroPoint,
                             layer.output.zeroPoint);
}

/// Layers write to alternating ends of the arena, so that no output overwrites its own input.
std::string scoresFunction(const QuantizedModel& model, std::int64_t arena) {
    std::string text;
    if (arena > 0) text += formatText("static uint8_t arena[{}];\n\n", arena);
    text += "void rondo_scores(const uint8_t sample[RONDO_INPUTS], int32_t scores[RONDO_CLASSES]) {\n";
    std::string input = "sample";
    const auto& layers = model.layers();
    for (std::size_t i = 0; i < layers.size(); ++i) {
        const bool last = i + 1 == layers.size();
        const std::int64_t bytes = layers[i].shape.output.elements();
        const std::string buffer = i % 2 == 0 ? "arena" : formatText("arena + {}", arena - bytes);
        const std::string output = last ? "NULL" : buffer;
        text += layers[i].shape.weighted ? "    compute" : "    pool";
        text += formatText("(&layers[{}], ", i);
        ((text += input) += ", ") += output;
        if (layers[i].shape.weighted) text += last ? ", scores" : ", NULL";
        text += ");\n";
        input = output;
    }
    return text + "}\n";
}

}  // namespace

std::string avrLimitOf(const ModelPlan& plan, Precision precision) {
    const ModelFootprint footprint = footprintOf(plan, precision);
    return avrLimitFor(*fuseLayers(plan), footprint, precision);
}

std::string cFileOf(const QuantizedModel& model, const ModelFootprint& footprint, const std::string& title,
                    const ExportedData& data) {
    const auto& layers = model.layers();
    std::string text = fileHeader(model, footprint, title) + schemaSection(data);
    std::vector<FusedLayer> shapes;
    shapes.reserve(layers.size());
    for (const QuantizedLayer& layer : layers) shapes.push_back(layer.shape);
    if (const std::string limit = avrLimitFor(shapes, footprint, model.precision()); !limit.empty())
        text += "#ifdef __AVR__\n#error " + cStringOf(limit) + "\n#endif\n\n";
    text += kTypes;
    text +=
        "/* Runs inference on one sample. Not thread-safe, because it uses a static arena. */\n"
        "void rondo_scores(const uint8_t sample[RONDO_INPUTS], int32_t scores[RONDO_CLASSES]);\n"
        "/* Returns the index of the class with the highest score. */\n"
        "int rondo_class(const int32_t scores[RONDO_CLASSES]);\n\n";
    std::string table;
    int zeroPoint = model.input().zeroPoint;
    for (const QuantizedLayer& layer : layers) {
        std::string name = layer.shape.name;
        if (layer.shape.weighted) {
            text += arrayOf("uint8_t", name + "_weights", packedWeights(layer, model.precision()), "");
            text += arrayOf("int32_t", name + "_biases", layer.biases, "");
            text += arrayOf("uint32_t", name + "_multipliers", layer.multipliers, "u");
        }
        table += layerInitializer(layer, name, zeroPoint);
        zeroPoint = layer.output.zeroPoint;
    }
    text += "\nstatic const Layer layers[] = {\n" + table + "};\n\n";
    text += model.precision() == Precision::Int4 ? kWeight4 : kWeight8;
    text += kConvolution;
    if (std::ranges::any_of(layers, [](const QuantizedLayer& layer) { return !layer.shape.weighted; }))
        text += kPool;
    const FusedLayer& first = layers.front().shape;
    text += scoresFunction(model,
                           footprint.ram - first.input.elements() - 4 * layers.back().shape.output.channels);
    if (data.raw) text += encodeFunction(model, data);
    return text + kMain;
}

}  // namespace rondo
