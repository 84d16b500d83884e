#pragma once

#include <QAbstractButton>
#include <QCheckBox>
#include <QComboBox>
#include <QLineEdit>
#include <QSlider>
#include <QTest>

#include "ui/kit/pending_layouts.h"
#include "ui/kit/value_slider.h"
#include "ui/run/form/setup_form.h"

// Operates the form as a user does. Each function returns false if the form has no such control.

namespace rondo::test {

/// Clicks the visible button with this text: a strategy tile ("Pipeline"), a segment ("Non-IID") or a summary
/// row ("Data").
inline bool clickInForm(QWidget& form, const QString& text) {
    for (QAbstractButton* button : form.findChildren<QAbstractButton*>()) {
        if (!button->isVisibleTo(&form) || button->text() != text) continue;
        ui::finishPendingLayouts();  // a new text may change the size of the button
        QTest::mouseClick(button, Qt::LeftButton);
        return true;
    }
    return false;
}

/// Sets a slider of the front page with a single click, at the place on its groove where `value` lies.
inline bool clickSlider(ui::SetupForm& form, const std::string& path, double value) {
    ui::ValueSlider* control = form.editor(path) ? form.editor(path)->slider() : nullptr;
    if (!control) return false;
    QCoreApplication::processEvents();
    QSlider& slider = control->slider();
    const double before = control->value();
    control->setValue(value);
    const double fraction = static_cast<double>(slider.value()) / slider.maximum();
    control->setValue(before);
    constexpr int kInset = 10;
    QTest::mouseClick(&slider, Qt::LeftButton, {},
                      {kInset + qRound(fraction * (slider.width() - 2 * kInset)), slider.height() / 2});
    return control->value() == value;
}

/// Goes to a setting and enters `text`: an option by its label or its name in files, "on" or "off" for a
/// check box, and anything else by typing.
inline bool enterSetting(ui::SetupForm& form, const std::string& path, const QString& text) {
    form.goTo(QString::fromStdString(path));
    ui::SettingEditor* editor = form.editor(path);
    if (!editor || !editor->field() || !editor->field()->isEnabled()) return false;
    QWidget* field = editor->field();
    if (auto* choice = qobject_cast<QComboBox*>(field)) {
        const int index = std::max(choice->findText(text), choice->findData(text));
        if (index < 0) return false;
        choice->setCurrentIndex(index);
        Q_EMIT choice->activated(index);
    } else if (auto* box = qobject_cast<QCheckBox*>(field)) {
        if (box->isChecked() != (text == "on" || text == "true")) box->click();
    } else if (qobject_cast<QAbstractButton*>(field)) {
        if (clickInForm(*editor, text)) return true;
        form.openSection(ui::sectionOf(path));  // which lists all options
        return enterSetting(form, path, text);
    } else {
        auto* line = editor->findChild<QLineEdit*>();
        line->setFocus();
        line->selectAll();
        text.isEmpty() ? QTest::keyClick(line, Qt::Key_Delete) : QTest::keyClicks(line, text);
        if (editor->slider()) QTest::keyClick(line, Qt::Key_Return);
    }
    QCoreApplication::processEvents();
    return true;
}

}  // namespace rondo::test
