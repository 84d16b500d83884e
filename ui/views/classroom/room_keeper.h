#pragma once

#include <QObject>
#include <optional>

#include "engine/training/messages/control_commands.h"
#include "ui/kit/pending_work.h"
#include "ui/run/sources/engine_process.h"
#include "ui/views/classroom/room_store.h"

namespace rondo::ui {

/// Which connections of a class use TLS.
enum class Encryption { Machines, MachinesAndPage, None };

/// Opens and closes the room in the training process. When that process dies, the room is opened again in the
/// next one, with the same port and code, and its members connect again by themselves. Thread: GUI only.
class RoomKeeper final : public QObject {
    Q_OBJECT
  public:
    explicit RoomKeeper(EngineProcess& engine, QObject* parent = nullptr);

    /// `listen`: address:port, or :port on all addresses.
    void open(const QString& listen, Encryption encryption = Encryption::Machines, bool keepsCode = false);
    void close();
    /// As given to open(), but with the port that was opened. Empty if the class is closed.
    QString listen() const { return wanted_ ? QString::fromStdString(wanted_->listen) : QString(); }
    /// Turns the voting page on or off, in the open class and in later ones.
    void allowBrowsers(bool allowed);
    void rename(int row, const QString& name);
    void remove(int row, const QString& why);
    /// What the class is asked from now on, also in a room that opens later.
    void showPoll(const Poll& poll);
    int respondents() const {
        return store_.open() ? respondents_ : 0;
    }  ///< machines and browsers that can vote
    /// Applies to the open class, or to the one that is opening. Closing the class ends the invitation.
    void invitePhones(const PhoneSettings& settings);
    void endInvitation();
    const PhoneSettings& phoneSettings() const { return phoneSettings_; }
    const PhonesChanged& phones() const { return phones_; }
    /// Events of the training process.
    void take(const std::vector<Event>& events);

    RoomStore& store() { return store_; }
    const RoomStore& store() const { return store_; }

  Q_SIGNALS:
    void respondentsChanged();
    void browsersAllowedChanged(bool allowed);
    void phonesChanged();
    void voted(const rondo::Vote& vote);

  private:
    void sendOrder();
    void onStream();
    void onEnded(const QString& why);

    EngineProcess& engine_;
    RoomStore store_;
    PendingWork opening_{"opening the class"};
    Poll poll_;
    PhoneSettings phoneSettings_;
    PhonesChanged phones_;
    int respondents_ = 0;
    std::vector<std::string> sentOrder_;
    std::optional<OpenRoom> wanted_;  ///< the room that should be open, as it was opened first
    bool again_ = false;              ///< the room has to be opened again
};

}  // namespace rondo::ui
