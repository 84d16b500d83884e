#include "ui/window/browser_tab.h"

#include <QApplication>
#include <QClipboard>
#include <QDesktopServices>
#include <QDir>
#include <QEvent>
#include <QFileInfo>
#include <QMessageBox>
#include <QPushButton>
#include <QSysInfo>
#include <array>

namespace rondo::ui {

namespace {

constexpr std::array kOpenedSchemes{"file", "http", "https"};

/// A sentence, and the path or address that follows it.
std::pair<QString, QString> whereItIs(const QUrl& place) {
    if (!place.isLocalFile()) return {BrowserTab::tr("Open this address in another tab:"), place.toString()};
    const QString path = QFileInfo(place.toLocalFile()).absoluteFilePath(), home = QDir::homePath() + u'/';
    // In the container, the home folder is a folder of the user's computer.
    const QString shared = qEnvironmentVariable("RONDO_SHARED_FOLDER");
    if (shared.isEmpty())
        return {BrowserTab::tr("This tab cannot open files or folders. You can find this one on the computer "
                               "%1, where Rondo runs:")
                    .arg(QSysInfo::machineHostName()),
                path};
    if (path.startsWith(home))
        return {BrowserTab::tr("You can find it in the shared folder on your computer:"),
                shared + u'/' + path.mid(home.size())};
    return {BrowserTab::tr(
                "Your computer can only open what is in the shared folder. This is inside the container:"),
            path};
}

}  // namespace

BrowserTab::BrowserTab(QWidget& window) : QObject(&window), window_(window) {
    // Without a task bar, the manual could not be brought back from behind this window.
    window.setWindowFlags(window.windowFlags() | Qt::FramelessWindowHint | Qt::WindowStaysOnBottomHint);
    window.setWindowState(Qt::WindowMaximized);
    window.installEventFilter(this);
    for (const char* scheme : kOpenedSchemes) QDesktopServices::setUrlHandler(scheme, this, "showWhereItIs");
}

BrowserTab::~BrowserTab() {
    for (const char* scheme : kOpenedSchemes) QDesktopServices::unsetUrlHandler(scheme);
}

bool BrowserTab::eventFilter(QObject* /*watched*/, QEvent* event) {
    if (event->type() != QEvent::WindowStateChange) return false;
    const auto fillTab = [this] {
        if (!window_.isMaximized() && !window_.isFullScreen()) window_.showMaximized();
    };
    QMetaObject::invokeMethod(this, fillTab, Qt::QueuedConnection);
    return false;
}

void BrowserTab::showWhereItIs(const QUrl& place) {
    const auto [sentence, where] = whereItIs(place);
    QWidget* active = QApplication::activeWindow();
    auto* box = new QMessageBox(QMessageBox::NoIcon, tr("Where to find it"), sentence + "\n\n" + where,
                                QMessageBox::Close, active ? active : &window_);
    box->setTextFormat(Qt::PlainText);
    box->setAttribute(Qt::WA_DeleteOnClose);
    QPushButton* copy = box->addButton(place.isLocalFile() ? tr("&Copy the path") : tr("&Copy the address"),
                                       QMessageBox::AcceptRole);
    box->setDefaultButton(copy);
    connect(copy, &QPushButton::clicked, this, [text = where] { QApplication::clipboard()->setText(text); });
    box->open();
}

}  // namespace rondo::ui
