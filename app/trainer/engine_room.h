#pragma once

#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>

#include "app/room/room.h"
#include "app/trainer/engine_events.h"
#include "app/trainer/kept_room.h"
#include "engine/training/messages/control_commands.h"

namespace rondo::cli {

/// The room that a window hosts: opened and closed by its commands, open from run to run. The window hears of
/// it as RoomChanged and MemberChanged. Thread: one, except for `train`.
class EngineRoom {
  public:
    EngineRoom(EventSink& window, Viewers& viewers);
    /// Without a call of close() before, members dial again, since the host may be restarted.
    ~EngineRoom();

    /// Returns at once: looking up the name to listen at may take seconds. Closes the room that was open; its
    /// members join the new one by themselves if the code is the same.
    void open(const OpenRoom& command);
    /// Tells the members that the class is over, so that they don't dial again. Not during a run.
    void close();
    void rename(const RenameMember& command);
    void remove(const RemoveMember& command);
    void order(const OrderWorkers& command);
    void showPoll(const Poll& poll);  ///< a valid one
    void allowBrowsers(bool allowed);
    /// Null if no room is open.
    net::PhoneClass* phones();

    /// The number of members that can train; none if no room is open.
    std::optional<int> ready();
    /// Throws BadInput unless a room is open that has a member for each worker of the settings.
    void require(const RunSpec& spec);
    /// Trains with the members; `events` gets the events of the run. On another thread; the room must stay
    /// open.
    /// See Room::withDefaultClients. Only after require().
    RunSpec withDefaultClients(const RunSpec& spec) { return room_->withDefaultClients(spec); }
    /// Only after require().
    std::vector<std::string> gpus() const { return room_->gpus(); }
    TrainingResult train(const RunSpec& spec, RunControl& control, EventSink& events,
                         const TrainingOptions& options);

  private:
    void openNow(const OpenRoom& command);
    void end(bool classIsOver);
    Room* room();  ///< waits while it is being opened; null: none
    void report(RoomChanged change) { window_.publish(std::move(change)); }

    EventSink& window_;
    Viewers& viewers_;
    RoomEvents events_;
    std::thread opening_;
    std::stop_source calledOff_;          ///< the look-up of a name to listen at
    std::unique_ptr<Room> room_;          // used by the thread that opens it until it has ended
    std::string code_;                    // of the last room, as typed
    std::optional<KeptRoom> forRestart_;  ///< of the open room
};

}  // namespace rondo::cli
