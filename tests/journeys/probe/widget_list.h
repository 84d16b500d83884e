#pragma once

#include <QJsonArray>
#include <QString>

class QWidget;

namespace rondo::probe {

/// The widget's class without its namespace.
QString classOf(const QWidget& widget);

/// An object for each visible widget, menu entry, tab and table cell. Each has an "id" that lasts as long as
/// its widget, its "path" of classes and object names, its "text", and its visible "box" on the screen.
QJsonArray visibleWidgets();

}  // namespace rondo::probe
