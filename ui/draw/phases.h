#pragma once

#include <QPainter>
#include <QRectF>
#include <QString>

#include "engine/events/event.h"
#include "ui/draw/theme.h"

namespace rondo::ui {

/// The name of a phase. `fused`: a BackwardInput that holds the whole backward pass is named "Backward".
QString phaseName(Phase phase, bool fused = true);
/// One or two letters for a narrow box: "F", "B", "W".
QString phaseInitial(Phase phase, bool fused = true);
/// The name of Synchronise in a run; see RunStore::transferIncludesWaiting().
QString transferName(bool includesWaiting);
/// For the card of a worker: "Forward pass".
QString phaseSentence(Phase phase, bool fused = true);
QString stateName(RunState state);

/// A small mark that shows the phase by its shape, without colour: forward points right, backward left,
/// update is a square, transfer two opposite arrows, wait a hatched box, loading a triangle that points
/// down (pre-processing: on a line; partition: divided), evaluate a tick.
void paintPhaseMark(QPainter& painter, const QRectF& box, Phase phase, const Theme& theme);

/// Fills a box with the flat colour of a phase. Waiting is hatched.
void paintPhaseGround(QPainter& painter, const QRectF& box, Phase phase, const Theme& theme);

}  // namespace rondo::ui
