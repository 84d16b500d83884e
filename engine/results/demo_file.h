#pragma once

#include "engine/results/example_question.h"

// A demo is a settings file with a `demo` object, which has no effect on its run. The built-in examples keep
// that object in presets.json.

namespace rondo {

inline constexpr std::size_t kMaxDemoControls = 3, kMaxDemoAlternatives = 12, kMaxDemoMeasures = 2;

/// Like loadJson(). An example gets its entry of presets.json as its `demo`.
Result<boost::json::value> loadDemoJson(const std::string& file);

/// The `demo` object of these settings as JSON text; empty if they have none.
std::string demoTextIn(const boost::json::value& settings);

/// Checks a `demo` object against its settings, and fills in the labels and phrases that it leaves out. A
/// control with a problem has no alternatives in the result.
ExampleQuestion readDemo(const boost::json::value& demo, const RunSpec& settings, Problems& problems);

/// Both steps. Fails if the file has no question.
Result<ExampleQuestion> loadQuestion(const std::string& file);

}  // namespace rondo
