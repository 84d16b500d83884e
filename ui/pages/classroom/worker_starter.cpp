#include "ui/pages/classroom/worker_starter.h"

#include <QBoxLayout>
#include <QDialogButtonBox>
#include <QLineEdit>
#include <QPlainTextEdit>
#include <QPushButton>
#include <algorithm>

#include "engine/base/json/json_line.h"
#include "ui/kit/widgets.h"
#include "ui/run/sources/engine_process.h"

namespace rondo::ui {

namespace {

constexpr std::chrono::milliseconds kTimeForWorkersToLeave{2500};

QLabel* wrappingLabel(const QString& text, TextStyle style) {
    QLabel* label = styledLabel(text, style);
    label->setWordWrap(true);
    return label;
}

/// The one that the user has chosen comes first.
QStringList addressesOf(const RoomStore& room) {
    return QString::fromStdString(room.place().url + '\n' + room.place().others)
        .split('\n', Qt::SkipEmptyParts);
}

LaunchStatus connectingTo(const ListedHost& host) {
    return {LaunchStatus::Kind::Connecting, host.label(), {}};
}

}  // namespace

WorkerStarter::WorkerStarter(RoomStore& room, QWidget& window)
    : room_(room), window_(window), launcher_(this, kTimeForWorkersToLeave) {
    connect(&room, &RoomStore::roomChanged, this, &WorkerStarter::onRoomChanged);
    connect(&launcher_, &ChildProcess::outputReceived, this, &WorkerStarter::readStatus);
    connect(&launcher_, &ChildProcess::finished, this, &WorkerStarter::onLauncherExited);
}

void WorkerStarter::start(std::vector<ListedHost> hosts) {
    std::vector<RoomStore::Listed> running, listed;
    std::vector<ListedHost> named;
    for (const RoomStore::Listed& machine : room_.listed()) {
        if (machine.status.isOver()) {
            stop(machine.host);
            continue;
        }
        running.push_back(machine);
        named.push_back(machine.host);
    }
    for (ListedHost& host : hosts) {
        LaunchStatus status = connectingTo(host);
        const auto same =
            std::ranges::find(running, host.label(), [](const auto& other) { return other.host.label(); });
        if (same == running.end()) {
            nameApartFrom(host, named);
            named.push_back(host);
        } else {
            host.name = same->host.name;
            if (host == same->host) status = same->status;
            running.erase(same);
        }
        listed.push_back({host, status});
        pending_.push_back(host);
    }
    listed.insert(listed.end(), running.begin(), running.end());
    room_.setListed(std::move(listed));
    if (room_.state() == RoomStore::State::Closed) Q_EMIT classWanted();
    launchPending();
}

void WorkerStarter::retry(const ListedHost& host) {
    std::vector<ListedHost> hosts{host};
    // One question serves all machines that wait for an answer.
    const std::vector<RoomStore::Listed>& listed = room_.listed();
    const auto own = std::ranges::find(listed, host, &RoomStore::Listed::host);
    for (const RoomStore::Listed& other : listed)
        if (own != listed.end() && own->status.awaitsUser && other.status.awaitsUser && other.host != host)
            hosts.push_back(other.host);
    for (const ListedHost& one : hosts) {
        room_.setLaunchStatus(connectingTo(one));
        pending_.push_back(one);
    }
    launchPending();
}

void WorkerStarter::stop(const ListedHost& host) {
    std::erase(pending_, host);
    send({LaunchRequest::Kind::Stop, {}, host});
}

void WorkerStarter::onRoomChanged() {
    const bool hasNewCode = room_.open() && launcher_.running() && room_.place().code != launchedCode_;
    if (room_.state() == RoomStore::State::Closed || hasNewCode) {
        launcher_.release(kTimeForWorkersToLeave);
        withdrawQuestion();
        pending_.clear();
        for (const RoomStore::Listed& machine : room_.listed()) retry(machine.host);
    }
    if (room_.open()) send({LaunchRequest::Kind::Addresses, addressesOf(room_).join('\n').toStdString()});
    launchPending();
}

void WorkerStarter::launchPending() {
    if (pending_.empty() || !room_.open()) return;
    if (!launcher_.running()) {
        QStringList arguments{QStringLiteral("start-workers")};
        for (const QString& url : addressesOf(room_)) arguments << QStringLiteral("--join") << url;
        launchedCode_ = room_.place().code;
        unread_.clear();
        launcher_.start(EngineProcess::besideThisProgram().file, arguments);
        launcher_.write(QByteArray::fromStdString(launchedCode_ + '\n'));
    }
    for (const ListedHost& host : std::exchange(pending_, {}))
        send({LaunchRequest::Kind::Start, ssh_.toStdString(), host});
}

void WorkerStarter::send(const LaunchRequest& request) {
    launcher_.write(QByteArray::fromStdString(jsonLineOf(request) + '\n'));
}

void WorkerStarter::readStatus(const QByteArray& bytes) {
    QByteArrayList lines = (unread_ + bytes).split('\n');
    unread_ = lines.takeLast();
    for (const QByteArray& line : lines) {
        const auto status = parseJsonLine<LaunchStatus>(line.toStdString(), "status");
        if (status && status->machine.empty())
            ask(*status);
        else if (status)
            room_.setLaunchStatus(*status);
    }
}

void WorkerStarter::ask(const LaunchStatus& question) {
    withdrawQuestion();
    question_ = new QDialog(&window_);
    question_->setAttribute(Qt::WA_DeleteOnClose);
    question_->setObjectName(QStringLiteral("sshQuestion"));
    question_->setWindowTitle(tr("SSH login"));
    auto* column = new QVBoxLayout(question_);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Cancel, question_);
    QStringList lines = QString::fromStdString(question.text).split('\n');
    column->addWidget(wrappingLabel(lines.takeFirst(), TextStyle::Body));
    QLineEdit* secret = nullptr;
    if (question.kind == LaunchStatus::Kind::AsksSecret) {
        secret = new QLineEdit;
        secret->setEchoMode(QLineEdit::Password);
        secret->setMaxLength(512);
        secret->setAccessibleName(tr("Password"));
        column->addWidget(secret);
        column->addWidget(
            wrappingLabel(tr("Rondo tries a machine's password on the other machines too. It keeps passwords "
                             "in memory to restart workers, and forgets them when the class closes."),
                          TextStyle::Caption));
    } else if (!lines.isEmpty()) {
        column->addWidget(wrappingLabel(lines.takeLast(), TextStyle::Body));
        auto* keys = new QPlainTextEdit(lines.join('\n'));
        keys->setReadOnly(true);
        keys->setAccessibleName(tr("Fingerprints"));
        column->insertWidget(1, keys);
    }
    QPushButton* accept =
        buttons->addButton(secret ? tr("Log in") : tr("Trust and connect"), QDialogButtonBox::AcceptRole);
    QPushButton* cancel = buttons->button(QDialogButtonBox::Cancel);
    column->addWidget(buttons);
    // Enter never trusts a key, and never sends an empty password.
    (secret ? cancel : accept)->setAutoDefault(false);
    (secret ? accept : cancel)->setDefault(true);
    (secret ? static_cast<QWidget*>(secret) : cancel)->setFocus();
    if (secret && !takesEmptyAnswer(question.text)) {
        accept->setEnabled(false);
        connect(secret, &QLineEdit::textChanged, accept,
                [accept](const QString& text) { accept->setEnabled(!text.isEmpty()); });
    }
    connect(buttons, &QDialogButtonBox::accepted, question_, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, question_, &QDialog::reject);
    connect(question_, &QDialog::accepted, this, [this, secret] {
        send({LaunchRequest::Kind::Answer, secret ? secret->text().toStdString() : "yes"});
    });
    connect(question_, &QDialog::rejected, this, [this] { send({LaunchRequest::Kind::Decline, {}}); });
    question_->setMinimumWidth(secret ? 480 : 780);
    question_->open();
}

void WorkerStarter::withdrawQuestion() {
    if (!question_) return;
    question_->disconnect(this);
    question_->close();
}

void WorkerStarter::onLauncherExited(const ChildProcess::Exit& exit) {
    withdrawQuestion();
    const std::string reason = tr("the launcher has exited (%1)").arg(exit.description).toStdString();
    for (const RoomStore::Listed& machine : room_.listed())
        room_.setLaunchStatus({LaunchStatus::Kind::Failed, machine.host.label(), reason,
                               launcher_.lastErrorLine().toStdString()});
}

}  // namespace rondo::ui
