#pragma once

#include <QObject>
#include <functional>

#include "ui/run/settings/settings_document.h"
#include "ui/views/classroom/room_store.h"

class QWidget;

namespace rondo::ui {

class MessageBar;

/// Where the next run trains while a class is open here: on its machines or on this computer. The user is
/// asked once for a class; the answer holds for its later settings too, but simulated ones move to the class
/// only after another question. Thread: GUI only.
class TrainingPlace final : public QObject {
    Q_OBJECT
  public:
    TrainingPlace(const RoomStore& room, SettingsDocument& document, MessageBar& messages, QWidget& window);
    /// Shows in the form that a run has made each machine one client.
    void follow(const RunSpec& started);
    /// False if the settings need machines of a class that aren't ready, or more processes than the memory
    /// holds. A message says what is missing.
    bool ready();
    /// Calls `begin` once it is clear where to train: at once, or when the user has answered, never if they
    /// cancel. The answer changes the settings.
    void choose(const std::function<void()>& begin);
    /// Other settings were loaded: the answer for the class has yet to be applied to them.
    void forgetSettings() { settledFor_.clear(); }

  Q_SIGNALS:
    /// Machines are missing; the Class panel shows how they join.
    void classWanted();
    /// The user has chosen to train on the machines that are there.
    void runWanted();

  private:
    void ask(const QString& question, const QString& code, const std::function<void()>& begin);
    void apply(const std::function<void()>& begin);
    void withdrawOutdated();

    const RoomStore& room_;
    SettingsDocument& document_;
    MessageBar& messages_;
    QWidget& window_;
    QString missing_;       ///< the message that says what is missing, while it is shown
    QString answeredFor_;   ///< code of the class for which the user has answered
    bool onClass_ = false;  ///< the answer
    /// The code of the class for which these settings have been given a place. A later change is deliberate.
    QString settledFor_;
};

}  // namespace rondo::ui
