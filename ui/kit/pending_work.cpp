#include "ui/kit/pending_work.h"

#include <QCoreApplication>
#include <QStringList>
#include <QVariant>
#include <utility>

namespace rondo::ui {

void PendingWork::set(bool isPending) {
    QCoreApplication* const application = QCoreApplication::instance();
    if (std::exchange(isPending_, isPending) == isPending || !application) return;
    QStringList kinds = application->property("pendingWork").toStringList();
    if (isPending)
        kinds.append(QLatin1String(kind_));
    else
        kinds.removeOne(QLatin1String(kind_));
    application->setProperty("pendingWork", kinds);
}

void DebounceTimer::start() {
    timer_.start(static_cast<int>(delay_.count()), this);
    pending_.set(true);
}

void DebounceTimer::stop() {
    timer_.stop();
    pending_.set(false);
}

void DebounceTimer::timerEvent(QTimerEvent* /*event*/) {
    stop();
    action_();
}

}  // namespace rondo::ui
