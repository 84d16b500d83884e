#pragma once

#include <string>
#include <vector>

#include "ui/run/form/setting_editor.h"
#include "ui/run/settings/presets.h"
#include "ui/run/settings/strategies.h"

namespace rondo::ui {

/// A control of the front page: the setting, and the label under which it appears there.
struct KeyControl {
    std::string path;
    const char* label;
};

/// The controls that matter most for the run's strategy: up to three choices and sliders, and a check box.
std::vector<KeyControl> keyControlsOf(const RunSpec& spec);
/// A choice and two sliders for the cluster.
std::vector<KeyControl> clusterControlsOf(const RunSpec& spec);
/// A sentence for strategies whose controls leave room for it; otherwise empty.
QString strategyCaption(Strategy strategy);

/// A compact editor of constant height: a slider, a check box, segments for a short choice, or a drop-down.
SettingEditor* makeKeyEditor(const FormRow& row, const QString& label, QWidget* parent);

/// The same editors for the alternatives of an example's control, with the label above a choice. A slider can
/// be swept unless it has a `chart`, which it adopts and shows above its track.
SettingEditor* makeExampleEditor(const FormRow& row, const ExampleControl& control, QWidget* chart,
                                 QWidget* parent);

/// The values of a control, as its editor shows them.
QStringList alternativeLabels(const FormRow& row, const ExampleControl& control);

}  // namespace rondo::ui
