#pragma once

#include "ui/kit/sheet.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

/// A row for each kept run. `target`: the accuracy (0–1) whose seconds, steps and bytes are given.
Sheet sheetOf(const KeptRuns& kept, std::optional<double> target);

}  // namespace rondo::ui
