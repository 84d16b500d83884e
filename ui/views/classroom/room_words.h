#pragma once

#include <QString>
#include <optional>

#include "engine/spec/run_spec.h"
#include "ui/views/classroom/room_store.h"

namespace rondo::ui {

// The room and its members in words. Pure functions, tested without a window.

QString stateWords(const RoomStore::Member& member);
QString roundTripWords(const MemberChanged& member);
QString speedWords(const MemberChanged& member);  ///< of one core

/// "3 machines: 2 ready, 1 trains".
QString rosterWords(const RoomStore& room);
/// Why a run with so many workers can't start on the machines of the room; empty: it can.
QString whyNoLab(const RoomStore& room, int workers);
/// Whether such a run can start, in a line: "2 of the 4 machines it needs are ready".
QString labWords(const RoomStore& room, int workers);
/// The address in the text of Listen on; empty if it only has a port.
QString listenedAddress(const QString& listen);
/// Where the class listens, or where it will once workers are started.
QString listenWords(const QString& listen, bool isOpen);
/// The address can only be reached from this computer.
bool onlyHere(const RoomChanged& place);

/// An offer to train on the machines of the room although the settings say otherwise.
struct LabOffer {
    std::optional<RunSpec> settings;  ///< changed to run there, with at most as many workers as are ready
    QString words;                    ///< the question; without settings the reason why it is not possible
};

/// `ready`: the number of machines, at least 1. Settings for virtual time are never changed, because they are
/// about their modelled cluster.
LabOffer labOfferOf(const RunSpec& spec, int ready);

/// Where a run with these settings trains although machines of the room are ready: "Trains on this computer,
/// not on …".
QString elsewhereWords(const RunSpec& spec, int ready);

}  // namespace rondo::ui
