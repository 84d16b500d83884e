#pragma once

#include <string>

#include "engine/estimate/predict.h"
#include "engine/model/resolved_run.h"
#include "engine/results/verdict.h"

namespace rondo::cli {

/// The report as a table for the terminal, with predicted values beside the measured ones.
std::string reportText(const Report& report);

/// One row of that table; nothing if `text` is empty.
std::string reportRow(const char* label, const std::string& text);
/// The verdict and the bottleneck. A verdict that is the bottleneck's text has only its headline.
std::string verdictRows(const Verdict& verdict, const Bottleneck& bottleneck);
/// A row of that table for each of the report's notices.
std::string noticeRows(const Report& report);

/// The table of `rondo-cli predict`.
std::string predictionText(const Prediction& prediction, const ResolvedRun& run);

/// A dataset's summary, its columns, its notes if they are wanted, and its warnings. Empty for generated
/// data.
std::string schemaText(const DataSchema& schema, bool withNotes = false);

}  // namespace rondo::cli
