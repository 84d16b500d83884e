#pragma once

#include <string>
#include <utility>
#include <vector>

#include "engine/results/outside_report.h"
#include "engine/results/report.h"

// The report of a script or trace in words, for the terminal and the window. What was not measured is left
// out.
namespace rondo {

/// Labels and values.
std::vector<std::pair<std::string, std::string>> summaryOf(const Report& report);

/// Rows of cells; the first row has the headings.
using TextTable = std::vector<std::vector<std::string>>;
TextTable rankTable(const Report& report);
TextTable collectiveTable(const OutsideReport& details);
TextTable targetTable(const ExerciseCheck& check);
TextTable kernelTable(const OutsideReport& details);

/// "No straggler: an estimated 545 ms per step, 47% less"
std::string estimateText(const WhatIfEstimate& estimate, double measuredSeconds);

}  // namespace rondo
