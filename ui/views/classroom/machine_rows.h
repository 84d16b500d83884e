#pragma once

#include <QString>
#include <string>
#include <vector>

#include "ui/views/classroom/room_store.h"

namespace rondo::ui {

/// One machine of the class, with what its SSH connection and its workers report. It points into a RoomStore,
/// and is valid until that changes.
struct MachineRow {
    enum class Stage { Ready, Training, Joining, Reconnecting, Failed, Disconnected };

    const RoomStore::Listed* listed = nullptr;      ///< null if it has joined by itself
    std::vector<const RoomStore::Member*> workers;  ///< the present ones first, in the order of their slots

    /// Stays the same as long as the machine is in the table.
    QString key() const;
    int present() const;
    Stage stage() const;
    QString name() const;
    /// The state, and perhaps a second line with the details.
    QString stateText() const;
    /// How its messages reached the other ranks in the latest run; empty if that is unknown.
    QString pathText() const;
};

/// The listed machines in their order, and then the others as they have joined.
std::vector<MachineRow> machineRows(const RoomStore& room);

/// The names of the listed machines' workers, in the order of their ranks.
std::vector<std::string> listedWorkerNames(const RoomStore& room);

}  // namespace rondo::ui
