#pragma once

#include <QPainter>
#include <QStringList>
#include <functional>
#include <vector>

#include "ui/kit/theme.h"

namespace rondo::ui {

class RunStore;

/// The moment at which training went on after workers had left, joined or been replaced.
struct Regrouping {
    double seconds = 0;
    QString label;     ///< "4 → 3 workers"
    QString sentence;  ///< why, and from which step
};
std::vector<Regrouping> regroupingsOf(const RunStore& store);

/// A dashed line for each, with its label at the bottom of `area` if it is `labelled` and there is room.
/// `xOf` maps run seconds to pixels.
void paintRegroupings(QPainter& painter, const RunStore& store, const std::function<double(double)>& xOf,
                      const QRectF& area, const Theme& theme, bool labelled);
/// The sentences of those at pixel `x`.
QStringList regroupingTips(const RunStore& store, const std::function<double(double)>& xOf, double x);

}  // namespace rondo::ui
