#include "ui/run/sources/runner_process.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <utility>

#include "ui/run/sources/recordings.h"

namespace rondo::ui {

namespace {

void removeFilesOf(const RunOrder& order) {
    RecordingsFolder::remove(QString::fromStdString(order.recording));
}

}  // namespace

std::shared_ptr<RunnerProcess> RunnerProcess::of(const QString& program) {
    static std::map<QString, std::weak_ptr<RunnerProcess>> all;
    std::shared_ptr<RunnerProcess> runner = all[program].lock();
    if (!runner) all[program] = runner = std::make_shared<RunnerProcess>(program);
    return runner;
}

RunnerProcess::RunnerProcess(QString program) : program_(std::move(program)) {
    constexpr int kPatienceMs = 2000;
    sendSoon_.setSingleShot(true);
    patience_.setSingleShot(true);
    patience_.setInterval(kPatienceMs);
    connect(&sendSoon_, &QTimer::timeout, this, &RunnerProcess::send);
    connect(&patience_, &QTimer::timeout, this, &RunnerProcess::endIfStuck);
    connect(process_.get(), &ChildProcess::outputReceived, this, &RunnerProcess::read);
    connect(process_.get(), &ChildProcess::finished, this, &RunnerProcess::onExit);
}

RunnerProcess::~RunnerProcess() {
    process_.reset();  // so that it can write no more files
    for (const auto& [id, one] : orders_) removeFilesOf(one.order);
}

std::int64_t RunnerProcess::start(RunOrder order, std::function<void(const RunnerReply&)> onReply) {
    orders_[nextId_] = {std::move(order), std::move(onReply)};
    sendSoon_.start();
    return nextId_++;
}

void RunnerProcess::send() {
    if (orders_.empty()) return;
    if (!process_->running()) process_->start(program_, {QStringLiteral("runner")});
    for (auto& [id, one] : orders_)
        if (process_->running() && !std::exchange(one.isSent, true))
            process_->write(
                QByteArray::fromStdString(RunnerRequest{RunnerRequest::Kind::Start, id, one.order}.line()));
}

void RunnerProcess::cancel(std::int64_t id) {
    const auto found = orders_.find(id);
    if (found == orders_.end()) return;
    if (!found->second.isSent) return removeFilesOf(orders_.extract(found).mapped().order);
    found->second.onReply = {};
    process_->write(QByteArray::fromStdString(RunnerRequest{RunnerRequest::Kind::Cancel, id}.line()));
    if (!patience_.isActive()) patience_.start();
}

/// A run stops only between its steps, and one step can take minutes.
void RunnerProcess::endIfStuck() {
    const auto isStuck = [](const auto& one) { return one.second.hasBegun && !one.second.onReply; };
    const auto isWanted = [](const auto& one) { return one.second.hasBegun && one.second.onReply; };
    if (std::ranges::none_of(orders_, isStuck)) return;
    if (std::ranges::any_of(orders_, isWanted)) return patience_.start();
    for (auto& [id, one] : orders_) one.hasBegun |= !one.onReply;
    process_->kill();
}

void RunnerProcess::read(const QByteArray& bytes) {
    qsizetype searched = unread_.size();
    unread_ += bytes;
    for (qsizetype end = 0; (end = unread_.indexOf('\n', std::exchange(searched, 0))) >= 0;) {
        const auto reply = RunnerReply::read({unread_.constData(), static_cast<std::size_t>(end)});
        unread_.remove(0, end + 1);
        if (reply) take(*reply);
    }
}

void RunnerProcess::take(const RunnerReply& reply) {
    const auto found = orders_.find(reply.id);
    if (found == orders_.end()) return;
    const auto onReply = found->second.onReply;
    if (reply.kind == RunnerReply::Kind::Began) {
        found->second.hasBegun = true;
    } else {
        if (!onReply || reply.kind == RunnerReply::Kind::Refused) removeFilesOf(found->second.order);
        orders_.erase(found);
    }
    if (onReply) onReply(reply);
}

void RunnerProcess::onExit(const ChildProcess::Exit& exit) {
    unread_.clear();
    // If none had begun, the process itself does not work, and another one would fail in the same way.
    const bool hadBegun = std::ranges::any_of(orders_, [](const auto& one) { return one.second.hasBegun; });
    std::vector<std::int64_t> lost;
    for (auto& [id, one] : orders_) {
        if (!hadBegun || one.hasBegun || !one.onReply) lost.push_back(id);
        one.isSent = false;
    }
    const QString said = process_->lastErrorLine();
    const QString why = exit.kind == ChildProcess::Exit::Kind::Exited && !said.isEmpty()
                            ? said
                            : tr("The training process has ended (%1).").arg(exit.description);
    sendSoon_.start();
    for (const std::int64_t id : lost)
        take({RunnerReply::Kind::Refused, id, boost::json::serialize(boost::json::value(why.toStdString()))});
}

}  // namespace rondo::ui
