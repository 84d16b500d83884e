#include "ui/window/window_geometry.h"

#include <QScreen>
#include <QWidget>

namespace rondo::ui {

QRect firstGeometry(const QRect& available) {
    constexpr double kScreenFraction = 0.9;
    QRect geometry({}, (available.size() * kScreenFraction).expandedTo({1366, 768}));
    geometry.moveCenter(available.center());
    return geometry;
}

void fitToScreen(QWidget& window, bool hasStoredGeometry) {
    constexpr QSize kDecoration{8, 36};  // the window frame on most desktops
    const QRect available = window.screen()->availableGeometry();
    if (!hasStoredGeometry) window.setGeometry(firstGeometry(available));
    const QSize needed = window.size() + kDecoration;
    if (window.isMaximized() || window.isFullScreen() || needed.boundedTo(available.size()) == needed) return;
    window.setGeometry({available.topLeft(), window.size().boundedTo(available.size())});
    window.setWindowState(window.windowState() | Qt::WindowMaximized);
}

}  // namespace rondo::ui
