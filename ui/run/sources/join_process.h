#pragma once

#include <QByteArray>
#include <QElapsedTimer>
#include <QObject>
#include <QString>
#include <QTimer>

#include "engine/training/messages/join_status.h"
#include "ui/kit/child_process.h"

namespace rondo::ui {

/// The address of a class, and what this computer tells its host.
struct JoinPlace {
    QString address;      ///< ws://HOST:PORT or wss://HOST:PORT
    QString code;         ///< in any spelling
    QString fingerprint;  ///< of a wss host's certificate, where the code doesn't hold it; may be empty
    QString name;         ///< the name that the host shows for this computer; may be empty
    QString data = {};    ///< folder with this computer's own samples; may be empty
    bool plain = false;   ///< without encryption, whatever the address begins with
    bool gpu = false;     ///< a worker offers this computer's GPU
};

/// The child process that has joined the class of another computer: `rondo-cli worker`, which trains there,
/// `rondo-cli watch`, which passes on the events, or `rondo-cli answer`, which passes on polls and votes. The
/// code travels on its standard input, where `ps` doesn't show it. The child leaves the class when this input
/// closes, also when this program dies. A worker or respondent connects again by itself when its connection
/// breaks; a viewer is started again, because its output is a new stream then. No call here waits for the
/// child. Thread: GUI only.
class JoinProcess final : public QObject {
    Q_OBJECT
  public:
    enum class Role { Worker, Viewer, Respondent };
    enum class State {
        Away,      ///< not in a class; whyAway() gives the reason if it was or tried to join
        Dialling,  ///< the host has not accepted it yet
        Joined,
        Lost  ///< the connection broke; it connects again in againIn() seconds
    };
    struct Part {
        int rank = 0, workers = 1;
        QString run;           ///< its name; may be empty
        QString privacy = {};  ///< what holds for this machine's own data; may be empty
    };
    static constexpr int kMostTries = 20;  ///< how often a viewer tries to connect again before it gives up

    /// `program`: rondo-cli. The destructor asks the child to leave, and kills it when it doesn't.
    JoinProcess(Role role, QString program, QObject* parent = nullptr);

    /// Leaves the class it was in, if any.
    void join(const JoinPlace& place);
    void leave();
    /// While it is Lost: connects now.
    void dialNow();
    /// Ends the process because of its output, for instance when that can't be decoded.
    void giveUp(const QString& why);
    /// To its standard input.
    void writeLine(const std::string& line);

    Role role() const { return role_; }
    State state() const { return state_; }
    bool away() const { return state_ == State::Away; }
    const JoinPlace& place() const { return place_; }
    QString name() const { return name_; }                     ///< as the host shows it
    const std::optional<Part>& part() const { return part_; }  ///< while it trains
    QString whyLost() const { return why_; }
    QString whyWithoutPart() const {
        return why_;
    }  ///< joined, but left out of the current run; empty: it has a part
    QString ownDataNote() const { return ownDataNotes_.join(u' '); }  ///< about the latest run; may be empty
    int againIn() const { return againIn_; }
    QString whyAway() const { return why_; }  ///< empty after leave(), and before join()
    bool endedWell() const { return well_; }  ///< the class is over
    qint64 pid() const { return process_.pid(); }

  Q_SIGNALS:
    void changed();
    /// A new stream of bytes begins.
    void streamBegins();
    void received(const QByteArray& bytes);

  private:
    void start();
    void letGo();
    void readStatus(const QByteArray& bytes);
    void onStatus(const JoinStatus& status);
    void onExit(const ChildProcess::Exit& exit);
    void become(State state);
    void endUp(const QString& why, bool well);
    QString failureText(const ChildProcess::Exit& exit) const;

    const Role role_;
    const QString program_;
    JoinPlace place_;
    ChildProcess process_;
    int departures_ = 0;  ///< counts letGo(), so that start() notices when a slot has left the class
    State state_ = State::Away;
    QStringList ownDataNotes_;
    QString name_, why_;
    std::optional<Part> part_;
    int againIn_ = 0, tries_ = 0;
    bool well_ = false, everJoined_ = false;
    QByteArray unread_;                     ///< the beginning of a line that is not complete
    QByteArray errorOutput_;                ///< the end of its standard error, without status lines
    std::optional<JoinStatus> lastStatus_;  ///< the status with which the class ended
    QTimer again_;
};

}  // namespace rondo::ui
