#pragma once

#include <QWidget>
#include <vector>

namespace rondo::ui {

/// Appends `widget` and its descendants to `stops` if they take the keyboard focus themselves. Ordering a
/// container has no effect on the Tab key.
inline void addTabStops(QWidget* widget, std::vector<QWidget*>& stops) {
    if (widget->focusPolicy() & Qt::TabFocus && !widget->focusProxy()) stops.push_back(widget);
    for (QObject* child : widget->children()) {
        auto* inner = qobject_cast<QWidget*>(child);
        if (inner && !inner->isWindow()) addTabStops(inner, stops);
    }
}

}  // namespace rondo::ui
