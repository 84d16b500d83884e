#pragma once

#include <QObject>
#include <functional>
#include <vector>

#include "ui/run/sources/run_controller.h"

namespace rondo::ui {

class MessageBar;

/// Handles a live run whose settings were replaced, for example by choosing an example. A simulated run is
/// stopped and cleared. Any other continues, and a message offers to stop it. Thread: GUI only.
class LeftoverRun final : public QObject {
    Q_OBJECT
  public:
    LeftoverRun(RunController& controller, MessageBar& messages, QObject* parent);
    /// Call it when the settings were replaced during the live run with this name.
    void leave(const QString& name);
    /// Calls `next` once no simulated run is under way, and stops the one that is.
    void afterSimulation(std::function<void()> next);

  Q_SIGNALS:
    /// The name of the run that is left over; empty once it has ended.
    void changed(const QString& name);

  private:
    void onRunEnded();

    RunController& controller_;
    MessageBar& messages_;
    QString offer_;                               ///< the message, while the run continues
    std::vector<std::function<void()>> waiting_;  ///< for the end of the run
};

}  // namespace rondo::ui
