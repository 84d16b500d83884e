#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// What a listed layer gives. Both are unknown behind a layer with a problem, up to the next linear one.
struct OutlinedLayer {
    std::vector<std::int64_t> shape;  ///< of one sample's output; empty: unknown
    std::optional<std::int64_t> parameters;
    std::string hint;  ///< it may run, but is probably not what was meant
};

/// The layers of `model.layers` one by one, also while some are wrong.
struct LayerOutline {
    std::vector<OutlinedLayer>
        layers;         ///< one for each text; the last one, added by itself, gives the classes
    Problems problems;  ///< in the order of the texts; `where` names the text
};

/// The width of the linear layer that follows the listed ones.
std::int64_t outputsOf(const LayersModel& model, const SampleShape& input);

/// By the rules of planModel (model_plan.h), which throws these problems. Never throws.
LayerOutline outlineOf(const LayersModel& model, const SampleShape& input);

}  // namespace rondo
