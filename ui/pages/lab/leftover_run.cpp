#include "ui/pages/lab/leftover_run.h"

#include <utility>

#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

LeftoverRun::LeftoverRun(RunController& controller, MessageBar& messages, QObject* parent)
    : QObject(parent), controller_(controller), messages_(messages) {
    connect(&controller_, &RunController::runEnded, this, &LeftoverRun::onRunEnded);
}

void LeftoverRun::leave(const QString& name) {
    const auto clear = [this] { controller_.clear(); };
    if (controller_.simulating()) return afterSimulation(clear);
    offer_ = tr("\"%1\" is still running. Stop it to see the new settings.").arg(name);
    messages_.offer(offer_, tr("Stop it"), [this, clear] {
        waiting_.emplace_back(clear);
        controller_.stop();
    });
    Q_EMIT changed(name);
}

void LeftoverRun::afterSimulation(std::function<void()> next) {
    if (!controller_.simulating() && waiting_.empty()) return next();
    waiting_.push_back(std::move(next));
    // A second stop would kill the training process.
    if (controller_.simulating() && controller_.state() != RunController::State::Stopping) controller_.stop();
}

void LeftoverRun::onRunEnded() {
    // Queued, because other slots have yet to handle the end of the run.
    if (!waiting_.empty())
        QMetaObject::invokeMethod(
            this,
            [this] {
                for (const auto& next : std::exchange(waiting_, {})) next();
            },
            Qt::QueuedConnection);
    if (offer_.isEmpty()) return;
    messages_.withdraw(std::exchange(offer_, {}));
    Q_EMIT changed({});
}

}  // namespace rondo::ui
