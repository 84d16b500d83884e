#include "app/desktop/browser_display.h"

#include <QCoreApplication>
#include <QJsonDocument>
#include <QJsonObject>
#include <iostream>
#include <stdexcept>

namespace rondo::desktop {

namespace {

/// The system's own Python has websockify, whichever environment the user has activated.
std::vector<std::string> serverCommand(const QString& resources, std::optional<int> port) {
    std::vector<std::string> command{"/usr/bin/python3", "-BEs",
                                     resources.toStdString() + "/browser/serve.py"};
    if (port) command.push_back(std::to_string(*port));
    return command;
}

}  // namespace

BrowserDisplay::BrowserDisplay(const QString& resources, std::optional<int> port)
    : server_(serverCommand(resources, port)) {
    // Python's warnings may come before the line of JSON.
    QByteArray output;
    QJsonObject ready;
    while (ready.isEmpty()) {
        const std::optional<std::string> more = server_.read();
        if (!more) throw std::runtime_error(output.trimmed().toStdString());
        output += QByteArray::fromStdString(*more);
        ready = QJsonDocument::fromJson(output.trimmed().split('\n').last()).object();
    }
    address_ = ready.value("address").toString();
    tunnel_ = ready.value("tunnel").toString();
    const QJsonObject variables = ready.value("variables").toObject();
    for (const QString& name : variables.keys())
        qputenv(qPrintable(name), variables.value(name).toString().toUtf8());
    // Nothing may appear on the computer's own desktop, or follow its settings.
    qputenv("QT_QPA_PLATFORM", "xcb");
    for (const char* name : {"WAYLAND_DISPLAY", "SESSION_MANAGER", "XDG_CURRENT_DESKTOP",
                             "QT_QPA_PLATFORMTHEME", "QT_IM_MODULE", "QT_SCREEN_SCALE_FACTORS"})
        qunsetenv(name);
    QCoreApplication::setAttribute(Qt::AA_DontUseNativeDialogs);
    QCoreApplication::setAttribute(Qt::AA_DontUseNativeMenuBar);
}

BrowserDisplay::~BrowserDisplay() {
    server_.readAll({});
}

void BrowserDisplay::printAddress() const {
    if (!tunnel_.isEmpty())
        std::cerr
            << "You are logged in over SSH. First run this on your own computer, and leave it running:\n    "
            << tunnel_.toStdString() << '\n';
    std::cerr
        << "Open this address in a browser. Whoever has it can act as you, so keep it private. Ctrl-C ends "
           "Rondo.\n";
    std::cout << address_.toStdString() << std::endl;
}

}  // namespace rondo::desktop
