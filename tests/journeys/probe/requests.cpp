#include "tests/journeys/probe/requests.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <QApplication>
#include <QFile>
#include <QFileDialog>
#include <QJsonDocument>
#include <QLineEdit>
#include <QSocketNotifier>
#include <algorithm>
#include <utility>

#include "tests/journeys/probe/widget_list.h"

namespace rondo::probe {

namespace {

/// Returns -1 if the path is too long for a socket. The probe then only writes its file.
int listenAt(const QByteArray& path) {
    sockaddr_un address{.sun_family = AF_UNIX};
    if (std::cmp_greater_equal(path.size(), sizeof address.sun_path)) return -1;
    std::ranges::copy(path, address.sun_path);
    ::unlink(path.constData());
    const int listener = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (::bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
        ::listen(listener, 1) != 0)
        qFatal("The probe cannot listen at %s", path.constData());
    return listener;
}

/// The text that an X server with a US layout gives to a key.
QString textOf(QKeyCombination key) {
    if (key.keyboardModifiers().testFlag(Qt::ControlModifier)) return {};
    if (key.key() == Qt::Key_Return) return QStringLiteral("\r");
    if (key.key() == Qt::Key_Tab) return QStringLiteral("\t");
    return key.key() < Qt::Key_Escape ? QString(QChar(key.key()).toLower()) : QString();
}

QKeyCombination keyOf(QChar letter) {
    if (letter == u'\r' || letter == u'\n') return Qt::Key_Return;
    if (letter == u'\t') return Qt::Key_Tab;
    const auto key = static_cast<Qt::Key>(letter.toUpper().unicode());
    return letter.isUpper() ? Qt::ShiftModifier | key : key;
}

void setProperties(const QJsonObject& action) {
    for (const QWidget* window : QApplication::topLevelWidgets())
        for (QObject* part : window->findChildren<QObject*>())
            if (part->inherits(qPrintable(action[u"of"].toString())))
                part->setProperty(qPrintable(action[u"set"].toString()), action[u"to"].toVariant());
}

}  // namespace

bool isPlacingWindow() {
    return std::ranges::any_of(QApplication::topLevelWidgets(), [](const QWidget* window) {
        if (!window->isVisible() || window->isMinimized() || window->testAttribute(Qt::WA_DontShowOnScreen))
            return false;
        return !window->windowHandle()->isExposed();
    });
}

Requests::Requests(const QString& socketPath, std::function<void()> beforeReply)
    : beforeReply_(std::move(beforeReply)) {
    const int listener = listenAt(QFile::encodeName(socketPath));
    if (listener < 0) return;
    qApp->installNativeEventFilter(&xEvents_);
    connect(new QSocketNotifier(listener, QSocketNotifier::Read, this), &QSocketNotifier::activated, this,
            [this, listener] { accept(listener); });
    // Each turn comes after pending layouts and repaints, which have low priority.
    poll_.setInterval(5);
    poll_.setSingleShot(true);
    connect(&poll_, &QTimer::timeout, this, [this] {
        QCoreApplication::postEvent(this, new QEvent(QEvent::User), Qt::LowEventPriority - 1);
    });
}

void Requests::accept(int listener) {
    const int client = ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC);
    if (client < 0) return;
    if (client_ >= 0) qFatal("The probe got a request before it had replied to the previous one");
    client_ = client;
    frames_.startPostponing();
    QFile request;
    if (!request.open(client_, QIODevice::ReadOnly)) qFatal("The probe cannot read a request");
    for (const auto action : QJsonDocument::fromJson(request.readAll()).array()) plan(action.toObject());
    quietTurns_ = 0;
    poll_.start();
}

void Requests::plan(const QJsonObject& action) {
    if (action.contains(u"sync")) return steps_.push_back({[this] { xEvents_.sendMarker(); }});
    if (action.contains(u"set")) return steps_.push_back({[action] { setProperties(action); }});
    if (action.contains(u"file"))
        return steps_.push_back({[this, path = action[u"file"].toString()] { setFileName(path); }});
    managesFocus_ = true;
    xEvents_.ignoreRealPointer();
    if (const QJsonArray place = action[u"move"].toArray(); !place.isEmpty()) {
        steps_.push_back({[this, place] { input_.moveTo({place[0].toInt(), place[1].toInt()}); }});
    } else if (action.contains(u"aim")) {
        // A click gives its window the focus first. That takes time, so the pointer then aims again.
        const auto move = [this, action] { aim(action[u"aim"].toObject(), action[u"across"].toDouble()); };
        steps_.insert(steps_.end(), {{move}, {[this] { input_.raiseWindowUnderPointer(); }, true}, {move}});
    } else if (const auto down = Qt::MouseButton(action[u"press"].toInt())) {
        steps_.push_back({[this, down] {
                              input_.raiseWindowUnderPointer();
                              input_.setButton(down, true);
                          },
                          true});
    } else if (const auto up = Qt::MouseButton(action[u"release"].toInt())) {
        steps_.push_back({[this, up] { input_.setButton(up, false); }, true});
    } else if (const int notches = action[u"wheel"].toInt()) {
        steps_.push_back({[this, notches] { input_.turnWheel(notches); }});
    } else if (action.contains(u"type")) {
        bool followsLetter = false;
        for (const QChar letter : action[u"type"].toString()) {
            planKey(keyOf(letter), letter, followsLetter);
            followsLetter = letter.isPrint();
        }
    } else {
        const QKeySequence keys(action[u"key"].toString(), QKeySequence::PortableText);
        if (keys.isEmpty() || keys[0].key() == Qt::Key_unknown)
            qFatal("The probe does not know %s", QJsonDocument(action).toJson().constData());
        planKey(keys[0], textOf(keys[0]), false);
    }
}

void Requests::planKey(QKeyCombination key, const QString& text, bool followsAtOnce) {
    steps_.push_back({[this, key, text] { input_.setKey(key, text, true); }, followsAtOnce});
    steps_.push_back({[this, key, text] { input_.setKey(key, text, false); }, true});
}

void Requests::aim(const QJsonObject& target, double across) {
    for (const auto listed : visibleWidgets()) {
        const QJsonObject entry = listed.toObject();
        if (entry[u"id"] != target[u"id"] || entry[u"text"] != target[u"text"]) continue;
        const QJsonArray box = entry[u"box"].toArray();
        const int width = box[2].toInt(), height = box[3].toInt();
        if (width * height == 0 || !entry[u"enabled"].toBool()) break;
        return input_.moveTo({box[0].toInt() + qRound(across * width), box[1].toInt() + height / 2});
    }
    miss();
}

void Requests::setFileName(const QString& path) {
    const auto* dialog = qobject_cast<QFileDialog*>(QApplication::activeModalWidget());
    if (!dialog) return miss();
    auto* name = dialog->findChild<QLineEdit*>("fileNameEdit");
    name->setFocus();
    name->setText(path);
}

void Requests::miss() {
    hasMissed_ = true;
    steps_.clear();
}

/// A step may open a dialog and run its event loop. The next turn is therefore scheduled before each step.
void Requests::customEvent(QEvent* /*event*/) {
    if (client_ < 0) return;
    poll_.start();
    const auto isBusy = [] { return !qApp->property("pendingWork").toStringList().isEmpty(); };
    if (steps_.empty() && isBusy()) {
        quietTurns_ = 0;
        return;
    }
    frames_.paint();
    const bool isReady =
        !xEvents_.awaitsMarker() && !isPlacingWindow() && (!managesFocus_ || input_.hasFocusArrived());
    quietTurns_ = isReady && steps_.empty() && !isBusy() ? quietTurns_ + 1 : 0;
    if (quietTurns_ == 2) return reply();  // Between two turns, the timers without a delay have fired.
    if (!isReady || steps_.empty()) return;
    const int served = requestsServed_;
    do {
        const Step step = std::move(steps_.front());
        steps_.pop_front();
        step.perform();
    } while (served == requestsServed_ && !steps_.empty() && steps_.front().followsAtOnce);
}

void Requests::reply() {
    beforeReply_();
    const std::string_view outcome = std::exchange(hasMissed_, false) ? "missed" : "settled";
    ::send(client_, outcome.data(), outcome.size(), MSG_NOSIGNAL);
    ::close(std::exchange(client_, -1));
    ++requestsServed_;
}

}  // namespace rondo::probe
