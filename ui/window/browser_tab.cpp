#include "ui/window/browser_tab.h"

#include <QAbstractSpinBox>
#include <QApplication>
#include <QBuffer>
#include <QClipboard>
#include <QComboBox>
#include <QDesktopServices>
#include <QDir>
#include <QDropEvent>
#include <QFileInfo>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QLineEdit>
#include <QMenu>
#include <QMessageBox>
#include <QMimeData>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QScreen>
#include <QSysInfo>
#include <QTextEdit>
#include <QTimer>
#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "engine/base/platform/subprocess.h"
#include "ui/kit/save_file.h"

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
        return {BrowserTab::tr("You can find it on the computer %1, where Rondo runs:")
                    .arg(QSysInfo::machineHostName()),
                path};
    if (path.startsWith(home))
        return {BrowserTab::tr("You can find it in the shared folder on your computer:"),
                shared + u'/' + path.mid(home.size())};
    return {BrowserTab::tr(
                "Your computer can only open what is in the shared folder. This is inside the container:"),
            path};
}

/// A field would take a dropped file's address as its text.
QWidget* targetOfDrop(QWidget& window, QPoint place) {
    QWidget* target = window.childAt(place);
    for (QWidget* part = target; part; part = part->parentWidget())
        if (qobject_cast<QLineEdit*>(part) || qobject_cast<QTextEdit*>(part) ||
            qobject_cast<QPlainTextEdit*>(part) || qobject_cast<QAbstractSpinBox*>(part) ||
            qobject_cast<QComboBox*>(part))
            target = part->parentWidget();
    return target ? target : &window;
}

void keepInTab(QWidget& dialog) {
    const bool isDialog = dialog.windowType() == Qt::Dialog || dialog.windowType() == Qt::Tool ||
                          dialog.windowType() == Qt::Window;
    if (!isDialog || !dialog.isVisible() || dialog.isMaximized() || dialog.isFullScreen()) return;
    const QSize tab = dialog.screen()->size(), border = dialog.frameSize() - dialog.size();
    if (QRect({}, tab).contains(dialog.frameGeometry())) return;
    dialog.resize(dialog.size().boundedTo(tab - border));
    const QSize room = (tab - border - dialog.size()).expandedTo({0, 0});
    dialog.move(std::clamp(dialog.x(), 0, room.width()), std::clamp(dialog.y(), 0, room.height()));
}

}  // namespace

BrowserTab::BrowserTab(QWidget& window, platform::Subprocess& server)
    : QObject(&window), window_(window), server_(server) {
    constexpr int kReceiveEveryMs = 100;
    // Without a task bar, the glossary could not be brought back from behind this window.
    window.setWindowFlags(window.windowFlags() | Qt::FramelessWindowHint | Qt::WindowStaysOnBottomHint);
    window.setWindowState(Qt::WindowMaximized);
    qApp->installEventFilter(this);
    for (const char* scheme : kOpenedSchemes) QDesktopServices::setUrlHandler(scheme, this, "openPlace");
    connect(QApplication::clipboard(), &QClipboard::dataChanged, this, &BrowserTab::sendCopiedImage);
    connect(window.screen(), &QScreen::geometryChanged, this, [this] {
        for (QWidget* other : QApplication::topLevelWidgets())
            if (other != &window_) keepInTab(*other);
    });
    auto* poll = new QTimer(this);
    connect(poll, &QTimer::timeout, this, &BrowserTab::receive);
    poll->start(kReceiveEveryMs);
}

BrowserTab::~BrowserTab() {
    for (const char* scheme : kOpenedSchemes) QDesktopServices::unsetUrlHandler(scheme);
}

bool BrowserTab::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == ExportEvent::kType) {
        exported_.clear();
        for (const QString& file : static_cast<ExportEvent*>(event)->files)
            exported_ << QFileInfo(file).absoluteFilePath();
        send({{"exported", QJsonArray::fromStringList(exported_)}});
        return true;
    }
    if (event->type() == QEvent::WindowStateChange && watched == &window_)
        QMetaObject::invokeMethod(this, &BrowserTab::followWindowState, Qt::QueuedConnection);
    if (event->type() != QEvent::Show || !watched->isWidgetType() || watched == &window_) return false;
    if (const auto* menu = qobject_cast<QMenu*>(watched))
        preparePaste(*menu);
    else if (auto* shown = static_cast<QWidget*>(watched); shown->isWindow())
        QTimer::singleShot(0, shown, [shown] { keepInTab(*shown); });
    return false;
}

void BrowserTab::followWindowState() {
    if (!window_.isMaximized() && !window_.isFullScreen()) window_.showMaximized();
    if (std::exchange(isFullScreen_, window_.isFullScreen()) != window_.isFullScreen())
        send({{"fullScreen", isFullScreen_}});
}

void BrowserTab::send(const QJsonObject& message) {
    const QByteArray line = QJsonDocument(message).toJson(QJsonDocument::Compact) + '\n';
    for (std::string_view rest(line.begin(), line.end()); !rest.empty();)
        rest.remove_prefix(server_.write(rest).value_or(rest.size()));
}

void BrowserTab::receive() {
    while (const auto more = server_.read({})) {
        if (more->empty()) break;
        unread_ += QByteArray::fromStdString(*more);
    }
    while (const qsizetype size = unread_.indexOf('\n') + 1) {
        const QJsonObject upload = QJsonDocument::fromJson(unread_.left(size)).object();
        unread_.remove(0, size);
        if (upload.contains(u"dropped")) drop(upload);
    }
}

/// As if the files had been dropped on that point of a window on a desktop.
void BrowserTab::drop(const QJsonObject& upload) {
    const QDir folder(upload[u"folder"].toString());
    QList<QUrl> files;
    for (const auto name : upload[u"dropped"].toArray())
        files << QUrl::fromLocalFile(folder.filePath(name.toString()));
    QMimeData content;
    content.setUrls(files);
    const QPoint place(upload[u"x"].toInt(), upload[u"y"].toInt());
    QWidget* target = targetOfDrop(window_, place);
    QDragEnterEvent enter(target->mapFrom(&window_, place), Qt::CopyAction, &content, Qt::LeftButton, {});
    if (!QApplication::activeModalWidget()) QApplication::sendEvent(target, &enter);
    if (!enter.isAccepted()) {
        const QString why = QApplication::activeModalWidget()
                                ? tr("Your files are in a new folder, but a dialog keeps them from opening.")
                                : tr("Your files are in a new folder. Choose one with File → Open.");
        return showWhereItIs(QUrl::fromLocalFile(folder.path()), why + "\n\n");
    }
    QDropEvent dropped(enter.position(), Qt::CopyAction, &content, Qt::LeftButton, {});
    QApplication::sendEvent(target, &dropped);
}

void BrowserTab::sendCopiedImage() {
    const QClipboard& clipboard = *QApplication::clipboard();
    if (!clipboard.ownsClipboard() || !clipboard.mimeData()->hasImage()) return;
    QBuffer png;
    if (clipboard.image().save(&png, "PNG")) send({{"image", QString::fromLatin1(png.data().toBase64())}});
}

/// The display's clipboard has older text, or none, until the tab has read the browser's.
void BrowserTab::preparePaste(const QMenu& menu) {
    for (QAction* entry : menu.actions()) {
        if (entry->text().section(u'\t', 0, 0) != u"&Paste") continue;
        entry->setEnabled(true);
        send({{"mayPaste", true}});
    }
}

void BrowserTab::openPlace(const QUrl& place) {
    if (!place.isLocalFile() || !exported_.contains(QFileInfo(place.toLocalFile()).absoluteFilePath()))
        return showWhereItIs(place);
    send({{"download", true}});
}

void BrowserTab::showWhereItIs(const QUrl& place, const QString& lead) {
    const auto [sentence, where] = whereItIs(place);
    QWidget* active = QApplication::activeWindow();
    auto* box = new QMessageBox(QMessageBox::NoIcon, tr("Where to find it"), lead + sentence + "\n\n" + where,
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
