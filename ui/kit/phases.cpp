#include "ui/kit/phases.h"

#include <algorithm>
#include <cmath>

#include "ui/kit/strokes.h"

namespace rondo::ui {

QString phaseName(Phase phase, bool fused) {
    switch (phase) {
        case Phase::Preprocess:
            return QStringLiteral("Preprocess");
        case Phase::Partition:
            return QStringLiteral("Partition");
        case Phase::Load:
            return QStringLiteral("Load");
        case Phase::Forward:
            return QStringLiteral("Forward");
        case Phase::BackwardInput:
            return fused ? QStringLiteral("Backward") : QStringLiteral("Backward (input)");
        case Phase::BackwardWeight:
            return QStringLiteral("Backward (weight)");
        case Phase::Synchronise:
            return QStringLiteral("Transfer");
        case Phase::Update:
            return QStringLiteral("Update");
        case Phase::Recompute:
            return QStringLiteral("Recompute");
        case Phase::Evaluate:
            return QStringLiteral("Evaluate");
        case Phase::Other:
            return QStringLiteral("Other compute");
        case Phase::Compress:
            return QStringLiteral("Compression");
        case Phase::Wait:
            return QStringLiteral("Waiting");
    }
    return {};
}

QString phaseInitial(Phase phase, bool fused) {
    if (phase == Phase::Partition) return QStringLiteral("Pa");
    return phase == Phase::BackwardWeight ? QStringLiteral("W") : phaseName(phase, fused).left(1);
}

QString transferName(bool includesWaiting) {
    return includesWaiting ? QStringLiteral("Transfer and waiting") : phaseName(Phase::Synchronise);
}

QString phaseSentence(Phase phase, bool fused) {
    switch (phase) {
        case Phase::Preprocess:
            return QStringLiteral("Preprocessing data");
        case Phase::Partition:
            return QStringLiteral("Partitioning data");
        case Phase::Load:
            return QStringLiteral("Loading a batch");
        case Phase::Forward:
            return QStringLiteral("Forward pass");
        case Phase::BackwardInput:
            return fused ? QStringLiteral("Backward pass") : QStringLiteral("Backward (input)");
        case Phase::BackwardWeight:
            return QStringLiteral("Backward (weight)");
        case Phase::Synchronise:
            return QStringLiteral("Transferring");
        case Phase::Update:
            return QStringLiteral("Updating");
        case Phase::Recompute:
            return QStringLiteral("Recomputing");
        case Phase::Evaluate:
            return QStringLiteral("Evaluating");
        case Phase::Other:
            return QStringLiteral("Computing");
        case Phase::Compress:
            return QStringLiteral("Encoding or decoding");
        case Phase::Wait:
            return QStringLiteral("Waiting");
    }
    return {};
}

void paintPhaseGround(QPainter& painter, const QRectF& box, Phase phase, const Theme& theme) {
    const QColor colour = theme.colourOf(phase);
    painter.fillRect(box, colour);
    if (phase == Phase::Wait) paintHatch(painter, box, theme.waitHatch);
    if (phase != Phase::Preprocess && phase != Phase::Partition) return;
    // These two share the colour of Load, and differ from it by bars that even a narrow box can show.
    const double bar = std::clamp(std::round(box.height() / 6), 1.0, 3.0);
    const QColor ink = mixed(colour, theme.panel, 0.6);
    painter.fillRect(QRectF(box.left(), box.bottom() - bar, box.width(), bar), ink);
    if (phase == Phase::Partition) painter.fillRect(QRectF(box.left(), box.top(), box.width(), bar), ink);
}

}  // namespace rondo::ui
