#pragma once

#include <vector>

#include "engine/base/output_check.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The files that a data set is read from. In a data folder these are the files named like samples, so a
/// report may be kept beside them. Missing data is not an error here.
std::vector<InputFile> inputsOf(const DataSpec& data);

/// The files that a run reads: its data, initial weights, teacher and request times.
std::vector<InputFile> inputsOf(const RunSpec& spec);

}  // namespace rondo
