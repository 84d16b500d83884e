#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Divides a model into `parts` of at least one layer each and returns the first layer of each. `weights` has
/// for each layer what should be balanced: parameters, seconds, or 1. By hand, `cutAt` has the first layers
/// of all parts but the first. Otherwise the largest part is as small as possible; among such cuts the sum of
/// squares is smallest, then earlier parts are longer. Problems name the setting: `partsSetting`, if it asks
/// for more parts than there are layers, or algorithm.split_points. Cost: layers² · parts.
Result<std::vector<int>> cutLayers(std::span<const double> weights, int parts, CutBy by,
                                   std::span<const std::int64_t> cutAt = {},
                                   std::string_view partsSetting = "workers");

/// The same for the seconds of each layer, with a part for each of `speeds`, which divide its time. There
/// must be at least as many layers as parts.
std::vector<int> cutLayersBySpeed(std::span<const double> seconds, std::span<const double> speeds);

}  // namespace rondo
