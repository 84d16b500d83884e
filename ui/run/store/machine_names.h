#pragma once

#include <QMap>
#include <QString>
#include <optional>
#include <vector>

#include "engine/events/event.h"

namespace rondo::ui {

class RunStore;

/// Which machines of a class have held which place (RankPlaces) during a run, in the order in which they took
/// it. A name stays after its machine has left. `RunStore::all<MemberChanged>()` is such a list.
using MachineLog = std::vector<MemberChanged>;

/// Notes a machine's new rank, name or state. `place` is its rank on the screen, and `now` is in run seconds.
void logMachine(MachineLog& log, const MemberChanged& event, Rank place, double now);
/// The entries that also apply to a run that starts now: ranks may be announced before their run.
MachineLog machinesStillTraining(const MachineLog& log);

/// The name of the machine at `place`, or an empty string. Another machine may take over a lost one's place.
/// Without `seconds`, the result names both ("Ada / Cy"), and is empty if there were more than two.
QString machineAt(const MachineLog& log, int place, std::optional<double> seconds = {});
/// The machine that took each rank last.
QMap<int, QString> latestMachines(const RunStore& store);

}  // namespace rondo::ui
