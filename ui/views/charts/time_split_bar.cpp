#include "ui/views/charts/time_split_bar.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

void labelSplitPart(QPainter& painter, const QRectF& box, double fraction, const QColor& ground) {
    const QFontMetricsF metrics(painter.font());
    const QString text = shortPercentText(fraction);
    const double width = metrics.horizontalAdvance(text) + 8;
    if (width > box.width() || metrics.capHeight() + 3 > box.height()) return;
    // The plate keeps a hatch out of the digits.
    painter.fillRect(
        QRectF(std::round(box.center().x() - width / 2), box.top(), std::floor(width), box.height()), ground);
    painter.setPen(Theme::inkOn(ground));
    painter.drawText(
        QPointF(box.center().x() - width / 2 + 4, std::round(box.center().y() + metrics.capHeight() / 2)),
        text);
}

}  // namespace

TimeSplit& operator+=(TimeSplit& sum, const TimeSplit& split) {
    sum.compute += split.compute;
    sum.transfer += split.transfer;
    sum.waiting += split.waiting;
    return sum;
}

std::vector<Swatch> timeSplitLegend(const TimeSplit& shown, const RunStore& store, const Theme& theme) {
    const double roundingError = totalOf(shown) * 1e-5;
    std::vector<Swatch> legend;
    if (shown.compute > roundingError) legend.push_back({tr("Compute"), theme.forward});
    if (shown.transfer > roundingError)
        legend.push_back({transferName(store.transferIncludesWaiting()), theme.communication});
    if (shown.waiting > roundingError)
        legend.push_back(phaseSwatch(Phase::Wait, phaseName(Phase::Wait), theme));
    return legend;
}

QString timeSplitText(const TimeSplit& split) {
    const double total = totalOf(split);
    if (total <= 0) return {};
    return tr("%1 compute, %2 transfer, %3 waiting")
        .arg(shortPercentText(split.compute / total), shortPercentText(split.transfer / total),
             shortPercentText(split.waiting / total));
}

void paintTimeSplit(QPainter& painter, const QRectF& bar, const TimeSplit& split, const Theme& theme) {
    const double total = totalOf(split);
    if (total <= 0) return painter.fillRect(bar, theme.line);
    double sum = 0, filled = 0;
    for (const auto& [seconds, phase] :
         {std::pair(split.compute, Phase::Forward), std::pair(split.transfer, Phase::Synchronise),
          std::pair(split.waiting, Phase::Wait)}) {
        sum += seconds;
        const double reached = std::round(sum / total * bar.width()), size = reached - filled;
        if (size <= 0) continue;
        const QRectF box(bar.left() + filled, bar.top(), size, bar.height());
        filled = reached;
        paintPhaseGround(painter, box, phase, theme);
        labelSplitPart(painter, box, seconds / total, theme.colourOf(phase));
    }
}

}  // namespace rondo::ui
