#pragma once

#include <boost/json/value.hpp>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/settings/form.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A change of the settings that leaves the number of training samples as it is.
struct LearningChange {
    std::string label;  ///< as a run with it is called: "Synchronous updates"
    std::string title;  ///< as advice: "Use synchronous updates"; empty if it is not the user's to choose
    std::function<void(RunSpec&)> edit;
};

/// Gives the setting of `row` this value, in the form's words: "Use a clipping norm of 2".
LearningChange valueChange(const RunSpec& spec, const FormRow& row, const boost::json::value& value);
/// Sets one setting, and returns the `defaults` to theirs. The result is not validated.
void assignSetting(RunSpec& spec, const std::string& path, const boost::json::value& value,
                   const std::vector<std::string>& defaults = {});

/// `spec` with this learning rate, rounded to `digits` significant digits.
RunSpec withRate(RunSpec spec, double rate, int digits);
/// Rounds to a number of significant digits, without a binary error in the last place.
double toDigits(double value, int digits);

/// Empty if the result is invalid.
std::optional<RunSpec> withChanges(const RunSpec& spec, const std::vector<LearningChange>& changes);

}  // namespace rondo
