#include "ui/kit/regroupings.h"

#include <QFontMetricsF>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/run/store/run_store.h"
#include "ui/tr.h"

namespace rondo::ui {

std::vector<Regrouping> regroupingsOf(const RunStore& store) {
    std::vector<Regrouping> all;
    const auto& worlds = store.worlds();
    const QString unit = clientsOf(store.spec()) ? tr("round") : tr("step");
    for (std::size_t i = 1; i < worlds.size(); ++i) {
        const WorldChanged& world = worlds[i];
        const int before = worlds[i - 1].workers;
        const QString workers = countedText(world.workers, tr("1 worker"), tr("%1 workers"));
        all.push_back({secondsOf(world.stamp.at),
                       before == world.workers ? tr("recovered") : tr("%1 → %2").arg(before).arg(workers),
                       tr("%1. Training continues with %2 from %3 %4.")
                           .arg(QString::fromStdString(world.why), workers, unit,
                                countText(stepNumber(world.firstStep)))});
    }
    return all;
}

void paintRegroupings(QPainter& painter, const RunStore& store, const std::function<double(double)>& xOf,
                      const QRectF& area, const Theme& theme, bool labelled) {
    if (store.worlds().size() < 2) return;
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing, false);
    painter.setFont(captionFont(theme));
    const QFontMetricsF metrics(painter.font());
    std::vector<std::pair<double, QString>> visible;
    painter.setPen(QPen(theme.text, 1, Qt::DashLine));
    for (const Regrouping& one : regroupingsOf(store)) {
        const double x = std::round(xOf(one.seconds));
        if (x < area.left() || x > area.right()) continue;
        painter.drawLine(QPointF(x, area.top()), QPointF(x, area.bottom()));
        visible.emplace_back(x, one.label);
    }
    double free = area.left();
    for (const auto& [x, label] : visible) {
        const double width = metrics.horizontalAdvance(label) + 6;
        const double left = x + 2 + width <= area.right() ? x + 2 : std::max(area.left(), x - 1 - width);
        if (!labelled || left < free) continue;
        paintPlate(painter, QRectF(left, area.bottom() - metrics.height() - 1, width, metrics.height()),
                   label, theme);
        free = left + width + 2;
    }
    painter.restore();
}

QStringList regroupingTips(const RunStore& store, const std::function<double(double)>& xOf, double x) {
    constexpr double kReach = 4;
    constexpr qsizetype kMaxTips = 4;
    QStringList tips;
    for (const Regrouping& one : regroupingsOf(store))
        if (std::abs(xOf(one.seconds) - x) <= kReach) tips << one.sentence;
    if (tips.size() <= kMaxTips) return tips;
    return tips.first(kMaxTips) << tr("and %1 more").arg(tips.size() - kMaxTips);
}

}  // namespace rondo::ui
