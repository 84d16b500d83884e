#include "app/desktop/display.h"

#include <QByteArray>
#include <QString>
#include <cstdlib>
#include <iostream>
#include <string>

namespace rondo::desktop {

namespace {

constexpr int kNoDisplay = 1;

bool isSet(const char* variable) {
    return !qEnvironmentVariableIsEmpty(variable);
}

/// `why`: Qt's message, which ends with the kinds of displays that it can open.
std::string explanation(const QString& why) {
    const QString kinds = why.section(QStringLiteral("plugins are:"), 1);
    const std::string wayland = qgetenv("WAYLAND_DISPLAY").toStdString(),
                      x11 = qgetenv("DISPLAY").toStdString();
    std::string reason;
    if (isSet("QT_QPA_PLATFORM"))
        reason =
            "Cannot open a window with QT_QPA_PLATFORM=" + qgetenv("QT_QPA_PLATFORM").toStdString() + ".";
    else if (!wayland.empty() && !kinds.contains(QStringLiteral("wayland")))
        reason = "Qt's Wayland plugin is missing. Install it with: sudo apt install qt6-wayland";
    else if (!wayland.empty() || !x11.empty())
        reason = "Cannot open the " + (x11.empty() ? "Wayland display " + wayland : "display " + x11) +
                 ": it is not running, or you do not have permission to use it.";
    else
        reason = "There is no display to open a window on.";
    return reason +
           "\nTo see the window in a browser tab, use: rondo --browser"
           "\nTo train in the terminal instead, use: rondo-cli run FILE.json"
           "\nTo take screenshots without a display, use: rondo FILE.json --screenshot FOLDER";
}

void explain(QtMsgType type, const QMessageLogContext& context, const QString& text) {
    if (type == QtFatalMsg) {
        std::cerr << explanation(text) << std::endl;
        std::_Exit(kNoDisplay);
    }
    // Qt's messages about each display that it has tried are left out: the explanation covers them.
    if (!QByteArrayView(context.category).startsWith("qt.qpa")) std::cerr << text.toStdString() << '\n';
}

}  // namespace

void needNoDisplay() {
    if (!isSet("DISPLAY") && !isSet("WAYLAND_DISPLAY") && !isSet("QT_QPA_PLATFORM"))
        qputenv("QT_QPA_PLATFORM", "offscreen");
}

void explainMissingDisplay(bool on) {
    qInstallMessageHandler(on ? explain : nullptr);
}

}  // namespace rondo::desktop
