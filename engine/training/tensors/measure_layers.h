#pragma once

#include <string>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// The time of each layer of a model on one core of this computer.
struct MeasuredLayers {
    std::int64_t samples = 0;  ///< of the micro-batch it was measured with
    std::vector<std::string> names;
    std::vector<std::int64_t> parameters;
    std::vector<LayerTimesSpec> times;
};

/// Measures forward pass, gradients of inputs and gradients of weights, each as the median of several rounds,
/// with samples of the run's data and its micro-batch size (or batch size). Takes about 1.5 seconds for small
/// models. Throws BadInput if the settings can't be measured.
MeasuredLayers measureLayers(const RunSpec& spec);

/// The same settings in virtual time with the measured times.
RunSpec withTimes(RunSpec spec, const MeasuredLayers& measured);

}  // namespace rondo
