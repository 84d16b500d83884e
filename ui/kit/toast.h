#pragma once

#include <QCoreApplication>
#include <QStatusTipEvent>

namespace rondo::ui {

/// Shows a short confirmation in the main window among the ancestors of `sender`.
inline void showToast(QObject& sender, const QString& text) {
    QObject* window = &sender;
    while (window->parent()) window = window->parent();
    QStatusTipEvent event(text);
    QCoreApplication::sendEvent(window, &event);
}

}  // namespace rondo::ui
