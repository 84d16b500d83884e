#pragma once

#include <QMap>
#include <QObject>
#include <QString>
#include <QStringList>
#include <span>
#include <vector>

#include "engine/events/event.h"
#include "engine/training/messages/launch_status.h"

namespace rondo::ui {

/// The room of this computer and its members, built from events of the training process. It lasts from run to
/// run; recordings and the classes of other computers don't affect it. Thread: GUI only.
class RoomStore final : public QObject {
    Q_OBJECT
  public:
    enum class State {
        Closed,
        Opening,
        Open,
        Lost  ///< its process died; it will be opened again
    };
    struct Member {
        MemberChanged known;  ///< the latest
        /// The host was started again, and no member of this name has returned yet. Its number is not valid.
        bool awaited = false;
        QStringList relayedTo = {};     ///< the peers that it reached through the host in the latest run
        QString bandwidth = {};         ///< as the latest run with this machine measured it
        bool connectsDirectly = false;  ///< to at least one peer in the latest run
        QString gpu = {};               ///< empty if it offers none
        std::string joinedAs = {};      ///< its name before any renaming
        int serial = 0;                 ///< stays the same when the host is started again
        bool present() const;
        bool ready() const;  ///< ready to train
    };
    /// A machine on which workers are started over SSH.
    struct Listed {
        ListedHost host;
        LaunchStatus status;
    };
    /// When there are more, those that left first are forgotten.
    static constexpr std::size_t kMostMembers = 2048;

    using QObject::QObject;

    void apply(std::span<const Event> events);
    /// Changes that no event reports: the room is being opened; its process died; a member is no longer
    /// expected.
    void setOpening();
    void setLost(const QString& why);
    void forget(int row);
    void setBrowsersAllowed(bool allowed);
    /// Makes one of addresses() the one in place(), also after the class has reopened.
    void chooseAddress(const QString& url);

    /// Closing the class empties this list.
    void setListed(std::vector<Listed> listed);
    void setLaunchStatus(const LaunchStatus& status);
    const std::vector<Listed>& listed() const { return listed_; }

    State state() const { return state_; }
    bool open() const { return state_ == State::Open; }
    const RoomChanged& place() const { return place_; }  ///< how to join, while the room is open or lost
    /// The URLs at which the class listens, in the host's order of preference.
    const QStringList& addresses() const { return addresses_; }
    QString problem() const { return problem_; }  ///< why it isn't open or reachable; may be empty
    /// True if this computer no longer has the address at which the class was opened.
    bool hasMoved() const { return open() && !addresses_.contains(firstAddress_); }
    /// The room was opened again with a new certificate, so the old code is no longer valid.
    bool codeIsNew() const { return codeIsNew_; }
    /// The teacher's choice, which also applies to classes that open later.
    bool browsersAllowed() const { return browsersAllowed_; }

    const std::vector<Member>& members() const { return members_; }  ///< in the order in which they joined
    int present() const;
    int ready() const;
    int phones() const { return phones_; }  ///< that have accepted the invitation to train

  Q_SIGNALS:
    void roomChanged();
    /// The room, its members or the listed machines.
    void changed();

  private:
    void take(const RoomChanged& event);
    void take(const MemberChanged& event);
    void take(const GpuOffered& event);
    void take(const RouteChosen& event);
    void take(const ClassMeasured& event);
    void forgetRoutes();
    void showChosenAddress();
    void removeRow(std::size_t row);
    std::size_t rowOf(const MemberChanged& event) const;  ///< size() for a new one

    State state_ = State::Closed;
    RoomChanged place_;
    QStringList addresses_;
    QString chosenAddress_, firstAddress_;
    QString problem_;
    bool codeIsNew_ = false;
    bool browsersAllowed_ = true;
    std::vector<Member> members_;
    std::vector<Listed> listed_;
    int phones_ = 0, lastSerial_ = 0;
};

}  // namespace rondo::ui
