#include "ui/draw/phases.h"

#include <QPolygonF>
#include <algorithm>
#include <cmath>

#include "ui/draw/strokes.h"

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
        case Phase::Wait:
            return QStringLiteral("Waiting");
    }
    return {};
}

QString stateName(RunState state) {
    switch (state) {
        case RunState::Preparing:
            return QStringLiteral("Preparing");
        case RunState::Running:
            return QStringLiteral("Running");
        case RunState::Paused:
            return QStringLiteral("Paused");
        case RunState::Stopping:
            return QStringLiteral("Stopping");
        case RunState::Finished:
            return QStringLiteral("Finished");
        case RunState::Stopped:
            return QStringLiteral("Stopped");
        case RunState::Failed:
            return QStringLiteral("Failed");
    }
    return {};
}

namespace {

QPolygonF arrow(const QRectF& box, bool toRight) {
    const double tip = toRight ? box.right() : box.left(), back = toRight ? box.left() : box.right();
    return QPolygonF({{back, box.top()}, {tip, box.center().y()}, {back, box.bottom()}});
}

}  // namespace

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

void paintPhaseMark(QPainter& painter, const QRectF& box, Phase phase, const Theme& theme) {
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing, true);
    const QColor colour = theme.colourOf(phase);
    painter.setPen(QPen(theme.isDark ? colour.lighter(115) : theme.phaseOutline, 1));
    painter.setBrush(colour);
    const QRectF inner = box.adjusted(1, 1, -1, -1);
    switch (phase) {
        case Phase::Forward:
            painter.drawPolygon(arrow(inner, true));
            break;
        case Phase::Recompute:
            painter.drawPolygon(arrow(inner.adjusted(0, 0, -inner.width() / 3, 0), true));
            painter.drawPolygon(arrow(inner.adjusted(inner.width() / 3, 0, 0, 0), true));
            break;
        case Phase::BackwardInput:
            painter.drawPolygon(arrow(inner, false));
            break;
        case Phase::BackwardWeight:
            painter.drawPolygon(arrow(inner.adjusted(inner.width() / 3, 0, 0, 0), false));
            painter.drawPolygon(arrow(inner.adjusted(0, 0, -inner.width() / 3, 0), false));
            break;
        case Phase::Update:
            painter.drawRect(inner.adjusted(1, 1, -1, -1));
            break;
        case Phase::Synchronise: {
            const double middle = inner.center().y();
            painter.setPen(QPen(colour, 1.6));
            const double up = middle - inner.height() / 4, down = middle + inner.height() / 4,
                         head = inner.height() / 4;
            painter.drawLine(QPointF(inner.left(), up), QPointF(inner.right(), up));
            painter.drawLine(QPointF(inner.right() - head, up - head), QPointF(inner.right(), up));
            painter.drawLine(QPointF(inner.left(), down), QPointF(inner.right(), down));
            painter.drawLine(QPointF(inner.left() + head, down + head), QPointF(inner.left(), down));
            break;
        }
        case Phase::Wait:
            painter.setPen(QPen(theme.waitHatch, 1));
            painter.drawRect(inner);
            paintHatch(painter, inner, theme.waitHatch, 4);
            break;
        case Phase::Preprocess:
        case Phase::Partition:
        case Phase::Load: {
            const double tip = inner.bottom() - (phase == Phase::Preprocess ? 3 : 0);
            painter.drawPolygon(QPolygonF({inner.topLeft(), inner.topRight(), {inner.center().x(), tip}}));
            if (phase == Phase::Preprocess) painter.drawLine(inner.bottomLeft(), inner.bottomRight());
            if (phase == Phase::Partition)
                painter.drawLine(QPointF(inner.center().x(), inner.top()), QPointF(inner.center().x(), tip));
            break;
        }
        case Phase::Evaluate:
            painter.setPen(QPen(colour, 2.2));
            painter.drawPolyline(QPolygonF({{inner.left(), inner.center().y()},
                                            {inner.left() + inner.width() * 0.38, inner.bottom() - 1},
                                            {inner.right(), inner.top()}}));
            break;
    }
    painter.restore();
}

}  // namespace rondo::ui
