#pragma once

#include <QPainter>
#include <QString>
#include <vector>

#include "engine/model/large/plan_estimate.h"
#include "ui/kit/theme.h"

namespace rondo::ui {

/// One of the things that the time of a planned step goes to.
struct StepPart {
    QString name;
    double seconds = 0;
    QColor colour;
    bool waiting = false;

    void paint(QPainter& painter, const QRectF& box, const Theme& theme) const;
};
/// Always in the same order. Only those of expert and context parallelism are left out if they take no time.
std::vector<StepPart> stepPartsOf(const StepBreakdown& time, const Theme& theme);
/// A line for each part that takes time.
QString stepPartsText(const StepBreakdown& time);
/// A stacked bar that fills `box`.
void paintStepBar(QPainter& painter, const QRectF& box, const StepBreakdown& time, const Theme& theme);

}  // namespace rondo::ui
