#pragma once

#include <string>
#include <vector>

#include "engine/config/run_spec.h"
#include "engine/report/report.h"

namespace rondo::cli {

/// "4, 3, 2, 1"; with more than 16 stages "64, 63, 62 ... 1".
std::string byStageText(const std::vector<double>& values);

/// The published formula for the bubble of these settings: "(p − 1) / (m + p − 1) = 27.27 % with stages alike
/// and messages that take no time (Huang et al. 2019)". Empty if there is none.
std::string bubbleTheoryText(const RunSpec& spec);

/// The report for the terminal: a dozen lines, with predicted values beside the measured ones.
std::string reportText(const Report& report);

/// The summary of a dataset and a line for each column; empty for generated data.
std::string schemaText(const DataSchema& schema);

}  // namespace rondo::cli
