#include "ui/run/sources/join_process.h"

#include <algorithm>

namespace rondo::ui {

namespace {

constexpr int kMostErrorWords = 4096, kLongestLine = 1 << 16;
constexpr std::chrono::milliseconds kTimeToLeave{3000};  ///< time to leave the class before it is killed
/// Shorter when the program ends: its window is hidden already.
constexpr std::chrono::milliseconds kTimeToLeaveAtExit{1500};

QString textOf(const std::string& text) {
    return QString::fromStdString(text);
}

}  // namespace

JoinProcess::JoinProcess(Role role, QString program, QObject* parent)
    : QObject(parent), role_(role), program_(std::move(program)), process_(this, kTimeToLeaveAtExit) {
    again_.setSingleShot(true);
    connect(&again_, &QTimer::timeout, this, &JoinProcess::start);
    connect(&process_, &ChildProcess::outputReceived, this, &JoinProcess::received);
    connect(&process_, &ChildProcess::errorOutputReceived, this, &JoinProcess::readStatus);
    connect(&process_, &ChildProcess::finished, this, &JoinProcess::onExit);
}

void JoinProcess::join(const JoinPlace& place) {
    ownDataNotes_.clear();
    letGo();
    place_ = place;
    everJoined_ = false;
    tries_ = 0;
    start();
}

void JoinProcess::leave() {
    letGo();
    endUp({}, true);
}

void JoinProcess::giveUp(const QString& why) {
    process_.cancel();
    letGo();
    endUp(why, false);
}

void JoinProcess::writeLine(const std::string& line) {
    process_.write(QByteArray::fromStdString(line + '\n'));
}

void JoinProcess::dialNow() {
    if (state_ == State::Lost && again_.isActive()) start();
}

void JoinProcess::letGo() {
    again_.stop();
    ++departures_;
    process_.release(kTimeToLeave);
}

void JoinProcess::start() {
    again_.stop();
    unread_.clear();
    errorOutput_.clear();
    lastStatus_.reset();
    part_.reset();
    const char* command = role_ == Role::Worker ? "worker" : role_ == Role::Viewer ? "watch" : "answer";
    QStringList arguments{QLatin1String(command),          QStringLiteral("--join"), place_.address,
                          QStringLiteral("--code"),        QStringLiteral("-"),      QStringLiteral("--json"),
                          QStringLiteral("--leave-on-eof")};
    if (role_ == Role::Viewer) arguments << QStringLiteral("--stream") << QStringLiteral("--quiet");
    if (!place_.name.isEmpty()) arguments << QStringLiteral("--name") << place_.name;
    if (role_ == Role::Worker && !place_.data.isEmpty()) arguments << QStringLiteral("--data") << place_.data;
    if (role_ == Role::Worker && place_.gpu) arguments << QStringLiteral("--gpu");
    if (!place_.fingerprint.isEmpty()) arguments << QStringLiteral("--fingerprint") << place_.fingerprint;
    if (place_.plain) arguments << QStringLiteral("--plain");
    const int departures = departures_;
    Q_EMIT streamBegins();
    become(State::Dialling);
    if (departures_ != departures) return;  // a slot has left, or joined another class
    process_.start(program_, arguments);
    if (departures_ != departures) return;  // the same, after a failure to start
    process_.write(place_.code.trimmed().toUtf8() + '\n');
}

void JoinProcess::readStatus(const QByteArray& bytes) {
    unread_ += bytes;
    for (qsizetype end; (end = unread_.indexOf('\n')) >= 0;) {
        const QByteArray line = unread_.left(end);
        unread_.remove(0, end + 1);
        const auto status = parseJoinStatus({line.constData(), static_cast<std::size_t>(line.size())});
        if (status)
            onStatus(*status);
        else
            errorOutput_ = (errorOutput_ + line + '\n').right(kMostErrorWords);
        if (!process_.running()) return;  // a slot has ended it
    }
    if (unread_.size() > kLongestLine) unread_.clear();
}

void JoinProcess::onStatus(const JoinStatus& status) {
    switch (status.kind) {
        case JoinStatus::Kind::Dialling:
            return become(State::Dialling);
        case JoinStatus::Kind::Joined:
            name_ = textOf(status.name);
            why_.clear();
            everJoined_ = true;
            tries_ = 0;
            return become(State::Joined);
        case JoinStatus::Kind::OwnData:
            ownDataNotes_ << textOf(status.why);
            Q_EMIT changed();
            return;
        case JoinStatus::Kind::Training:
            ownDataNotes_.clear();
            part_ = Part{status.rank, status.workers, textOf(status.run), textOf(status.privacy)};
            why_.clear();
            return become(State::Joined);
        case JoinStatus::Kind::Waiting:
            part_.reset();
            why_ = textOf(status.why);
            return become(State::Joined);
        case JoinStatus::Kind::Lost:
            part_.reset();
            why_ = textOf(status.why);
            againIn_ = status.againIn;
            return become(State::Lost);
        case JoinStatus::Kind::Over:
            lastStatus_ = status;
            return;
    }
}

QString JoinProcess::failureText(const ChildProcess::Exit& exit) const {
    constexpr int kBadInput = 2;
    const QString last = QString::fromUtf8(errorOutput_ + unread_).trimmed().section('\n', -1).left(300);
    if (exit.kind == ChildProcess::Exit::Kind::Exited && exit.code == kBadInput) {
        // For invalid input the child's own words are the best explanation.
        const QString own = QStringLiteral("rondo-cli: ");
        return last.startsWith(own) ? last.mid(own.size()) : last;
    }
    const QString words = role_ == Role::Worker ? tr("The worker process exited (%1).").arg(exit.description)
                                                : tr("The viewer process exited (%1).").arg(exit.description);
    return last.isEmpty() ? words : words + QLatin1Char(' ') + tr("Its last output: %1").arg(last);
}

void JoinProcess::onExit(const ChildProcess::Exit& exit) {
    part_.reset();
    if (!lastStatus_) return endUp(failureText(exit), false);

    why_ = textOf(lastStatus_->why);
    const bool again =
        role_ == Role::Viewer && everJoined_ && lastStatus_->mayRetry && ++tries_ <= kMostTries;
    if (!again) return endUp(why_, lastStatus_->well);
    againIn_ = std::min(1 << std::min(tries_ - 1, 3), 8);
    again_.start(againIn_ * 1000);
    become(State::Lost);
}

void JoinProcess::become(State state) {
    state_ = state;
    Q_EMIT changed();
}

void JoinProcess::endUp(const QString& why, bool well) {
    why_ = why;
    well_ = well;
    part_.reset();
    become(State::Away);
}

}  // namespace rondo::ui
