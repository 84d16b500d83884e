#pragma once

#include <QRect>

class QWidget;

namespace rondo::ui {

/// The geometry of a first window: most of the screen's available area, centred, and at least 1366×768.
QRect firstGeometry(const QRect& available);

/// Gives a window without a stored geometry most of its screen, and maximises a window that is too large for
/// its screen. Call it before the window is shown.
void fitToScreen(QWidget& window, bool hasStoredGeometry);

}  // namespace rondo::ui
