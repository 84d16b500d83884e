#pragma once

#include <QButtonGroup>
#include <QCheckBox>
#include <QComboBox>
#include <QSlider>
#include <algorithm>

#include "ui/kit/segmented_control.h"
#include "ui/kit/value_slider.h"
#include "ui/run/form/question_page.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/settings/field_text.h"

namespace rondo::test {

/// Operates a control of an example's question. `value` is the fieldText() of one of its alternatives.
inline bool chooseAlternative(ui::SetupForm& form, const ExampleControl& control, const QString& value) {
    const ui::SettingEditor* editor = form.questionPage().editor(control.path);
    const auto index =
        static_cast<int>(std::ranges::find(control.values, value, ui::fieldText) - control.values.begin());
    if (!editor || index == std::ssize(control.values)) return false;
    if (const auto* bars = qobject_cast<const ui::AlternativeBars*>(editor)) {
        bars->findChild<QButtonGroup*>()->button(index)->click();
    } else if (editor->slider()) {
        editor->slider()->slider().setValue(index);
    } else if (auto* list = editor->findChild<QComboBox*>()) {
        list->setCurrentIndex(index);
        Q_EMIT list->activated(index);
    } else if (const auto* segments = editor->findChild<ui::SegmentedControl*>()) {
        segments->option(index).click();
    } else {
        editor->findChild<QCheckBox*>()->click();
    }
    return true;
}

}  // namespace rondo::test
