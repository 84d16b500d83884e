#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/plot_frame.h"
#include "ui/kit/text_size.h"
#include "ui/tr.h"
#include "ui/views/timeline/timeline_parts.h"

namespace rondo::ui {

namespace {

/// Paints the labels of the ruler from left to right, and leaves out those that would collide.
class RulerLabels {
  public:
    RulerLabels(QPainter& painter, const TimelineScene& scene, const QRect& row)
        : painter_(painter), scene_(scene), area_(row), metrics_(painter.font()) {}

    void paintCursorTime(double seconds) {
        const double x = std::round(scene_.xOf(seconds));
        if (x < area_.left() || x > area_.right()) return;
        const QString text = timeText(seconds, scene_.window.length() / 1000);
        const double width = cachedTextWidth(text, painter_.font()) + 10;
        reserved_ = QRectF(std::min(x, area_.right() - width), area_.top(), width, area_.height());
        painter_.fillRect(reserved_, scene_.theme.accentSoft);
        painter_.setPen(scene_.theme.accent);
        drawCachedText(painter_, reserved_, Qt::AlignCenter, text);
    }

    /// A tick at `from`, and after it the first wording that ends before `to`.
    void paint(double from, double to, const QStringList& wordings, const QColor& colour) {
        const double tick = std::round(scene_.xOf(from));
        const double left = std::max(tick, area_.left()) + 5, right = std::min(scene_.xOf(to), area_.right());
        const QString text = firstFitting(wordings, painter_.font(), right - left - 2);
        const QRectF place(left - 5, area_.top(), cachedTextWidth(text, painter_.font()) + 8, area_.height());
        if (place.intersects(reserved_)) return;
        if (tick >= area_.left() && tick < area_.right())
            painter_.fillRect(QRectF(tick, area_.top() + 1, 1, area_.height() - 3), scene_.theme.line);
        painter_.setPen(colour);
        drawCachedText(painter_, QPointF(left, std::round(area_.center().y() + metrics_.capHeight() / 2)),
                       text);
    }

  private:
    QPainter& painter_;
    const TimelineScene& scene_;
    QRectF area_, reserved_;
    QFontMetricsF metrics_;
};

/// The steps in the window, if there is room to label each and at least one is almost entirely visible.
std::span<const StepPoint> stepsToLabel(const TimelineScene& scene) {
    const std::span steps(scene.store->steps());
    if (steps.empty()) return {};
    const double margin = scene.window.length() / 1000;
    const std::size_t first = *stepIndexAt(steps, scene.window.begin + margin),
                      last = *stepIndexAt(steps, scene.window.end - margin);
    const auto count = last - first + 1;
    if (static_cast<int>(std::min<std::size_t>(count, 1000)) * scene.theme.space(24) > scene.lanes().width())
        return {};
    const StepPoint& middle = steps[(first + last) / 2];
    const double visible =
        std::min(middle.seconds, scene.window.end) - std::max(middle.begin, scene.window.begin);
    return count > 1 || visible > 0.9 * (middle.seconds - middle.begin) ? steps.subspan(first, count)
                                                                        : std::span<const StepPoint>();
}

void labelSteps(RulerLabels& labels, const TimelineScene& scene, std::span<const StepPoint> steps) {
    const QString pattern = traitsOf(scene.store->spec()).hasClients() ? tr("Round %1") : tr("Step %1");
    QString previous;
    for (const StepPoint& step : steps) {
        const QString name = pattern.arg(countText(stepNumber(step.step)));
        const QString duration = durationText(step.seconds - step.begin);
        const bool repeats = std::exchange(previous, duration) == duration;
        labels.paint(step.begin, step.seconds, {repeats ? name : tr("%1 · %2").arg(name, duration), name},
                     scene.focus.step() == step.step ? scene.theme.accent : scene.theme.mutedText);
    }
    const StepPoint& last = scene.store->steps().back();
    if (!scene.store->over() && last.seconds < scene.window.end)
        labels.paint(last.seconds, scene.window.end, {pattern.arg(countText(stepNumber(last.step + 1)))},
                     scene.theme.mutedText);
}

}  // namespace

void paintFooter(QPainter& painter, const TimelineScene& scene, const Remark& remark) {
    if (scene.footerHeight == 0) return;
    const Theme& theme = scene.theme;
    QRectF well(theme.space(2), scene.widget.height() - scene.footerHeight,
                scene.widget.width() - 2 * theme.space(2), scene.footerHeight - theme.space(1));
    QColor ground = theme.raised;
    if (remark.tone == Remark::Tone::Good) ground = mixed(theme.panel, theme.good, 0.2);
    if (remark.tone == Remark::Tone::Bad) ground = theme.faultSoft;
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(ground);
    painter.drawRoundedRect(well, theme.space(1), theme.space(1));
    well.adjust(theme.space(2), 0, -theme.space(2), 0);
    painter.setFont(theme.sparse ? captionFont(theme) : bodyFont(theme));
    painter.setPen(remark.inkIn(theme));
    drawCachedText(painter, well, Qt::AlignVCenter,
                   firstFitting(remark.wordings, painter.font(), well.width()));
    painter.restore();
}

void paintRuler(QPainter& painter, const TimelineScene& scene) {
    if (!scene.hasRuler()) return;
    painter.setFont(captionFont(scene.theme));
    QRect row = scene.ruler();
    row.setHeight(scene.theme.space(4));
    RulerLabels labels(painter, scene, row);
    if (scene.focus.cursor() && !scene.predicted && !scene.grows && !scene.marksBubble)
        labels.paintCursorTime(*scene.focus.cursor());
    if (const auto steps = stepsToLabel(scene); !steps.empty() && !scene.predicted) {
        if (row == scene.ruler()) return labelSteps(labels, scene, steps);
        RulerLabels below(painter, scene, row.translated(0, row.height()));
        labelSteps(below, scene, steps);
    }
    const double distance =
        tickStep(scene.window.length(), std::max(1, scene.lanes().width() / scene.theme.space(24)));
    for (const double tick : ticksBetween(std::max(0.0, scene.window.begin), scene.window.end, distance))
        labels.paint(tick, tick + distance, {timeText(tick, distance)}, scene.theme.mutedText);
}

}  // namespace rondo::ui
