#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/base/result.h"
#include "engine/spec/model_spec.h"
#include "engine/spec/sides.h"

namespace rondo {

// The layers that a user lists in `model.layers`, one text each, as the manual describes.

struct ConvWords {
    std::int64_t channels = 0;
    Sides kernel = 0;
    bool same = false;  ///< padded by half the kernel, which is odd: only the stride makes pictures smaller
    Sides stride = 1;
    Sides padding = 0;  ///< unless `same`
    bool bias = true;
    std::int64_t groups = 1;

    Sides actualPadding() const { return same ? Sides(kernel.height / 2, kernel.width / 2) : padding; }
    bool operator==(const ConvWords&) const = default;
};
/// The maximum or the average of each window.
struct PoolWords {
    Sides size = 0, stride = 0, padding = 0;
    bool average = false;
    bool adaptive = false;  ///< `size` is that of the output, and the windows follow from it
    bool operator==(const PoolWords&) const = default;
};
struct LinearWords {
    std::int64_t width = 0;
    bool bias = true;
    bool operator==(const LinearWords&) const = default;
};
struct ReluWords {
    bool operator==(const ReluWords&) const = default;
};
struct GeluWords {
    bool operator==(const GeluWords&) const = default;
};
struct LeakyReluWords {
    double slope = 0.01;
    bool operator==(const LeakyReluWords&) const = default;
};
/// Group normalisation; with one group it is layer normalisation.
struct NormWords {
    std::int64_t groups = 1;
    bool operator==(const NormWords&) const = default;
};
/// A picture becomes a vector. The first linear layer does that by itself.
struct FlattenWords {
    bool operator==(const FlattenWords&) const = default;
};
struct DropoutWords {
    double probability = 0.5;
    bool channels = false;  ///< drops whole channels, like Dropout2d
    bool operator==(const DropoutWords&) const = default;
};
/// Further layers without arguments. A residual block is: branch, its layers, perhaps shortcut and the layers
/// of a projection, add.
enum class LayerName : std::uint8_t { Tanh, Sigmoid, BatchNorm, Branch, Shortcut, Add, Relu6, Silu };
constexpr auto namesOf(LayerName) {
    return nameList("tanh", "sigmoid", "norm batch", "branch", "shortcut", "add", "relu6", "silu");
}
using LayerWords = std::variant<ConvWords, PoolWords, LinearWords, ReluWords, GeluWords, NormWords,
                                FlattenWords, DropoutWords, LayerName, LeakyReluWords>;

struct ListedLayer {
    std::string place;                ///< "model.layers.2"
    std::string text;                 ///< as it is listed
    std::optional<LayerWords> words;  ///< empty: the text can't be read
    std::string instead;              ///< if it can't be read: what is allowed there
    bool keepsShape = false;          ///< if it can't be read: layers of this name change no shape

    /// "model.layers.2: "conv 16 5x5", expected …"
    Problem expected(std::string_view what) const;
};

/// Reads a list of layers, also as other libraries write them: "Conv2d(16, 5)", "MaxPool2d(2)", "Dense(64)".
/// Whether a layer fits the one before it is up to planModel (engine/model/model_plan.h).
std::vector<ListedLayer> listedLayers(std::span<const std::string> texts);

/// The one way in which settings write a layer: "conv 16 5x5 same stride 2".
std::string textOf(const LayerWords& words);
/// Writes all texts that can be read in this way, so that equal layers are equal texts.
void makePlain(std::vector<std::string>& texts);

/// The layers of a model that has a name, without the last one, which gives the classes. Empty if there are
/// no words for this model.
std::optional<std::vector<std::string>> inWords(const ModelSpec& model);

/// One text for each kind of layer, for a menu.
struct LayerExample {
    std::string_view text, meaning;
};
std::span<const LayerExample> layerExamples();

}  // namespace rondo
