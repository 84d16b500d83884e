#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/shared_cluster/trace_advice.h"

namespace rondo {

// The output of Slurm's sacct, which never quotes a cell, although a list of resources (TRES) has commas.

/// The same lines as CSV, if the text has columns of fixed width above a line of dashes, or if it has the
/// delimiters of `sacct --parsable`. Empty for any other text.
std::optional<std::string> csvFromSacct(std::string_view text);

/// The GPUs in "cpu=8,gres/gpu=2,mem=64G" or "gpu:v100:2", and 0 if a list names none. Empty if the cell is
/// no such list, or if sacct cut it off with "+" before its GPUs.
std::optional<double> gpusInTres(std::string_view cell);

/// True for the name of a step that Slurm adds itself, such as "batch", even if it is cut to "bat+".
bool isSlurmStepName(std::string_view name);
/// True for the id of such a step: "90.batch" or "90_3.extern".
bool isSlurmStepId(std::string_view id);

}  // namespace rondo
