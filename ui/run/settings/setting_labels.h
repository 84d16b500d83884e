#pragma once

#include <QString>
#include <string_view>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

// The engine's messages name settings and options as a settings file does. These functions restate them with
// the labels of the form.

namespace rondo::ui {

/// `text` with a label for each path and option. Options without a path are taken as those of `where`.
QString inFormLabels(const QString& text, std::string_view where);

/// The labels of the settings in a group, of all its kinds.
QString labelsWithin(std::string_view group);

/// What is wrong, as a sentence to show at the setting: "Expected 1 to 4096, not 0."
QString problemSentence(const Problem& problem);
/// The same after the setting's label in `spec`: "Fault 2, Worker: Expected 0 to 3, not 9."
QString labelledProblem(const Problem& problem, const RunSpec& spec);

/// A run's warning in the form's labels. Empty if it is about a setting that the form disables, since the
/// form states the reason and the user cannot change the value.
QString runWarningText(const std::string& warning, const RunSpec& spec);

/// A change as an instruction: "set Model to MLP, and remove a fault". Empty if the settings are equal.
QString changeClauses(const RunSpec& requested, const RunSpec& adjusted);
/// What an adjustment did: "Rondo also set Model to MLP and removed 1 fault." Empty if the settings are
/// equal.
QString adjustmentSentence(const RunSpec& requested, const RunSpec& adjusted);

}  // namespace rondo::ui
