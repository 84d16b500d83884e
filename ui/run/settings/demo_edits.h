#pragma once

#include <QString>

#include "engine/results/metrics.h"
#include "engine/settings/form.h"

// Edits of a document's demo, each one undo step.

namespace rondo::ui {

class SettingsDocument;

/// The present value and a few others with which these settings can run.
boost::json::array suggestedAlternatives(const RunSpec& spec, const FormRow& row);
/// The metrics that runs of these settings have, the most common first.
std::vector<Metric> measuresFor(const RunSpec& spec);

bool canBePinned(const FormRow& row);
/// Adds a control, and the demo if there is none yet. The first control also chooses the measure.
void pinControl(SettingsDocument& document, const FormRow& row);
void unpinControl(SettingsDocument& document, std::size_t index);
/// The first control is the one whose alternatives are charted.
void makeFirstControl(SettingsDocument& document, std::size_t index);
/// Names, phrases and learning rates are kept if every value had one.
void setAlternatives(SettingsDocument& document, std::size_t index, const boost::json::array& values);
/// With `typing`, changes of one key are one undo step.
void setDemoKey(SettingsDocument& document, const std::string& key, const boost::json::value& value,
                bool typing = false);

/// Alternatives as the text of a field, and the reverse. Semicolons separate lists, paths and numbers with a
/// decimal comma.
QString alternativesText(const FormRow& row, const boost::json::array& values);
boost::json::array alternativesIn(const FormRow& row, const QString& text);

}  // namespace rondo::ui
