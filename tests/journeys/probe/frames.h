#pragma once

#include <QCoreApplication>
#include <QList>
#include <QPointer>
#include <utility>

namespace rondo::probe {

/// Postpones repaints until the probe looks at the screen or delivers input, as a slow display would. Sixty
/// frames a second in software would otherwise take as much time as the run that they show.
class Frames final : public QObject {
  public:
    void startPostponing() { qApp->installEventFilter(this); }

    void paint() {
        isPainting_ = true;
        QEvent update(QEvent::UpdateRequest);
        for (const QPointer<QObject>& window : std::exchange(postponed_, {}))
            if (window) QCoreApplication::sendEvent(window, &update);
        isPainting_ = false;
    }

  private:
    bool eventFilter(QObject* watched, QEvent* event) override {
        if (event->type() != QEvent::UpdateRequest || !watched->isWidgetType() || isPainting_) return false;
        postponed_.append(watched);
        return true;
    }

    QList<QPointer<QObject>> postponed_;
    bool isPainting_ = false;
};

}  // namespace rondo::probe
