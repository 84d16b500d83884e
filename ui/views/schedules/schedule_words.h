#pragma once

#include <QString>
#include <vector>

#include "ui/views/schedules/race.h"

namespace rondo::ui {

/// "1st", "2nd", …
QString placeText(int place);
/// "2.5" activations as text: whole ones without decimals.
QString activationsText(double micro);
/// What a stage computes at a moment, or what it waits for in its bubble. Empty outside of its time.
QString stageTip(const Racer& racer, int stage, double seconds);
/// The order at the end with the differences, and the racers that can't run.
QString finishWords(const std::vector<Racer>& racers);
/// The published formulas of a schedule beside their values here: bubble, cost, activations, versions of the
/// weights.
QString theoryWords(const Racer& racer);
/// Which schedules end with the same weights in theory, and which don't; empty for a single one that does.
QString weightsWords(const std::vector<Racer>& racers);
QString weightsReason();
/// "GPipe, 1F1B and ZB-H1".
QString listText(const QStringList& names);

}  // namespace rondo::ui
