#pragma once

#include <QAbstractButton>
#include <QAbstractSlider>
#include <QLabel>
#include <QTest>

#include "ui/kit/pending_layouts.h"

namespace rondo::test {

/// Handles the events that are due and those that they post, and finishes nested layouts.
inline void settleLayouts() {
    for (int pass = 0; pass < 8; ++pass) QCoreApplication::processEvents();
    ui::finishPendingLayouts();
}

/// The texts of all visible labels, a line each.
inline QString labelsOf(const QWidget& widget) {
    QStringList all;
    for (const QLabel* label : widget.findChildren<QLabel*>())
        if (label->isVisible()) all << label->text();
    return all.join('\n');
}

/// Waits for a label with these words, and logs what there is if none comes.
inline bool comesToShow(const QWidget& widget, const QString& words) {
    if (QTest::qWaitFor([&] { return labelsOf(widget).contains(words); }, 60'000)) return true;
    qWarning("%s", qPrintable(labelsOf(widget)));
    return false;
}

/// Clicks the button with this text or accessible name, once it can be clicked. False if it never can.
inline bool clickOn(const QWidget& widget, const QString& name) {
    QAbstractButton* found = nullptr;
    const auto isThere = [&] {
        for (QAbstractButton* one : widget.findChildren<QAbstractButton*>())
            if ((one->text() == name || one->accessibleName() == name) && one->isVisible() &&
                one->isEnabled())
                found = one;
        return found != nullptr;
    };
    if (!QTest::qWaitFor(isThere, 60'000)) return false;
    ui::finishPendingLayouts();  // a new text may change the size of the button
    QTest::mouseClick(found, Qt::LeftButton);
    return true;
}

/// Focuses the slider of a setting, which shows its button for a sweep, and clicks that.
inline bool clickSweepOf(const QWidget& widget, const QString& label) {
    const QString name = "Sweep " + label;
    for (QAbstractButton* one : widget.findChildren<QAbstractButton*>())
        if (one->accessibleName() == name && one->parentWidget()->isVisible())
            if (auto* slider = one->parentWidget()->findChild<QAbstractSlider*>()) slider->setFocus();
    return clickOn(widget, name);
}

}  // namespace rondo::test
