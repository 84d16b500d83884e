// ScheduleView: painting.
#include <QFontMetricsF>
#include <QPainter>
#include <QScrollBar>
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/plot_frame.h"
#include "ui/kit/strokes.h"
#include "ui/kit/swatch_row.h"
#include "ui/views/schedules/schedule_painter.h"
#include "ui/views/schedules/schedule_view.h"
#include "ui/views/schedules/schedule_words.h"
#include "ui/views/timeline/schedule_marks.h"

namespace rondo::ui {

void ScheduleView::paintEvent(QPaintEvent*) {
    QPainter painter(viewport());
    painter.fillRect(viewport()->rect(), theme().panel);
    const ScheduleLayout layout = this->layout();
    const double top = headHeight() - verticalScrollBar()->value(), bottom = viewport()->height();
    if (!takesPixels(painter, *viewport())) {
        paintLanes(painter, layout, top);
    } else {
        if (lanes_.isNull()) {
            const double ratio = viewport()->devicePixelRatioF();
            lanes_ = QPixmap(viewport()->size() * ratio);
            lanes_.setDevicePixelRatio(ratio);
            lanes_.fill(theme().panel);
            QPainter once(&lanes_);
            paintLanes(once, layout, top);
        }
        painter.drawPixmap(0, 0, lanes_);
    }
    paintLive(painter, layout, top, bottom);
    paintAxis(painter, layout);
    if (hasFocus()) paintFocusFrame(painter, viewport()->rect(), theme());
}

void ScheduleView::paintLanes(QPainter& painter, const ScheduleLayout& layout, double top) const {
    SchedulePainter lanes(theme());
    const double height = viewport()->height();
    QFont names = captionFont(theme());
    names.setPixelSize(std::clamp(static_cast<int>(layout.laneHeight()) - 1, 9, names.pixelSize()));
    const int nameStride = layout.laneHeight() < 10 ? 2 : 1;
    for (std::size_t i = 0; i < racers_.size(); ++i) {
        const int racer = static_cast<int>(i);
        const QRectF block = layout.block(racer).translated(0, top);
        if (block.bottom() < 0 || block.top() > height) continue;
        painter.setPen(QPen(theme().grid, 1));
        if (racer > 0)
            painter.drawLine(QPointF(8, block.top() - std::ceil(sizes().gap / 2)),
                             QPointF(viewport()->width() - 8, block.top() - std::ceil(sizes().gap / 2)));
        if (!racers_[i].ok()) continue;
        for (int stage = 0; stage < racers_[i].track.stages(); ++stage) {
            const QRectF lane = layout.lane(racer, stage).translated(0, top);
            if (lane.bottom() < 0 || lane.top() > height) continue;
            lanes.paint(painter, racers_[i].track, stage, window_, lane);
            if (stage % nameStride != 0 || layout.laneHeight() < 7) continue;
            painter.setFont(names);
            painter.setPen(theme().mutedText);
            painter.drawText(layout.name(racer, stage).translated(-6, top).adjusted(0, -5, 0, 5),
                             Qt::AlignRight | Qt::AlignVCenter,
                             longNames() ? tr("Stage %1").arg(stage) : QString::number(stage));
        }
        lanes.paintMarks(painter, racers_[i].schedule, window_);
    }
}

void ScheduleView::paintLive(QPainter& painter, const ScheduleLayout& layout, double top,
                             double bottom) const {
    const double x = std::round(xOf(clock_));
    QColor veil = theme().panel;
    veil.setAlpha(theme().isDark ? 185 : 175);
    for (std::size_t i = 0; i < racers_.size(); ++i) {
        const int racer = static_cast<int>(i);
        const QRectF block = layout.block(racer).translated(0, top);
        if (block.bottom() < 0 || block.top() > bottom) continue;
        paintWords(painter, racer, layout.words(racer).translated(0, top));
        if (!racers_[i].ok()) {
            painter.setFont(bodyFont(theme()));
            painter.setPen(theme().faultText);
            const QRectF sign(layout.left(), block.top() + 3, theme().fontPixels, theme().fontPixels);
            paintFaultMark(painter, sign, theme());
            painter.drawText(block.adjusted(layout.left() + sign.width() + 6, 0, -8, 0),
                             Qt::AlignLeft | Qt::AlignTop | Qt::TextWordWrap, racers_[i].problem);
            continue;
        }
        if (x < layout.right()) {
            const double from = std::max(x, layout.left());
            painter.fillRect(QRectF(from, block.top(), layout.right() - from, block.height()), veil);
        }
        if (!showsStageGauges()) continue;
        const double half = bubbleWidth();
        for (int stage = 0; stage < racers_[i].track.stages(); ++stage) {
            const QRectF bars = layout.bars(racer, stage).translated(0, top);
            if (bars.bottom() < 0 || bars.top() > bottom) continue;
            const StageMoment moment = racers_[i].track.at(stage, clock_);
            paintGauge(painter, QRectF(bars.left() + 10, bars.top(), half - 10, bars.height()), barWidth(),
                       bubbleOf(moment));
            paintGauge(painter, QRectF(bars.left() + half + 10, bars.top(), heldWidth() - 14, bars.height()),
                       barWidth(), memoryOf(moment, mostHeld_, false));
        }
    }
}

void ScheduleView::paintWords(QPainter& painter, int place, const QRectF& room) const {
    const Racer& racer = racers_[static_cast<std::size_t>(place)];
    const double line = lineHeight(), left = room.left() + 10, width = room.width() - kWordsMargin;
    painter.setFont(titleFont(theme()));
    painter.setPen(theme().text);
    const QRectF head(left, room.top(), width, line + 2);
    painter.drawText(head.adjusted(0, -3, 0, 3), Qt::AlignLeft | Qt::AlignVCenter, racer.name);
    if (!racer.ok()) return;

    const bool over = clock_ >= racer.track.end();
    const QString time = durationText(over ? racer.track.end() : clock_);
    painter.setFont(captionFont(theme()));
    const QFontMetricsF metrics(painter.font());
    painter.setPen(over ? theme().text : theme().mutedText);
    painter.drawText(head.adjusted(0, -3, 0, 3), Qt::AlignRight | Qt::AlignVCenter, time);
    if (over && racing_ > 1) {
        const int finished = places_[static_cast<std::size_t>(place)];
        const QString text = placeText(finished);
        const double wide = metrics.horizontalAdvance(text) + 12;
        const QRectF pill(head.right() - metrics.horizontalAdvance(time) - 8 - wide, head.top(), wide,
                          head.height() - 1);
        const QColor ground = finished == 1 ? theme().good : theme().raised;
        painter.setRenderHint(QPainter::Antialiasing, true);
        painter.setPen(QPen(finished == 1 ? theme().good : theme().border, 1));
        painter.setBrush(ground);
        painter.drawRoundedRect(pill.adjusted(0.5, 0.5, -0.5, -0.5), pill.height() / 2, pill.height() / 2);
        painter.setRenderHint(QPainter::Antialiasing, false);
        painter.setPen(finished == 1 ? Theme::inkOn(ground) : theme().text);
        painter.drawText(pill.adjusted(0, -3, 0, 3), Qt::AlignCenter, text);
    }

    const StageMoment total = racer.track.total(clock_);
    const int lines = static_cast<int>((room.height() - head.height()) / line);
    if (lines < 1) return;
    double y = head.bottom() + 1;
    const double label = metrics.horizontalAdvance(tr("Activations")) + 6;
    const auto gauge = [&](const QString& name, double x, double nameWidth, double wide, double bar,
                           const Gauge& value) {
        painter.setFont(captionFont(theme()));
        painter.setPen(theme().mutedText);
        painter.drawText(QRectF(x, y - 3, nameWidth, line + 6), Qt::AlignLeft | Qt::AlignVCenter, name);
        paintGauge(painter, QRectF(x + nameWidth, y, wide - nameWidth, line - 1), bar, value);
    };
    if (lines >= 3) {
        const double bar = width - label - metrics.horizontalAdvance(tr("%1, peak %2").arg("88", "88")) - 12;
        gauge(tr("Bubble"), left, label, width, bar, bubbleOf(total, racer));
        y += line;
        gauge(tr("Activations"), left, label, width, bar, memoryOf(total, mostHeldInAll_, true));
    } else {
        const double held = metrics.horizontalAdvance(tr("Stored")) + 5, half = width / 2;
        const double name = metrics.horizontalAdvance(tr("Bubble")) + 5;
        gauge(tr("Bubble"), left, name, half, half - name - metrics.horizontalAdvance("100.0%") - 10,
              bubbleOf(total, racer));
        gauge(tr("Stored"), left + half + 4, held, half - 4,
              half - 4 - held - metrics.horizontalAdvance("88/88") - 6,
              memoryOf(total, mostHeldInAll_, false));
    }
    y += line;
    if (place >= notes_.size()) return;
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    // Whole formulas only; the tool tip has all of them.
    for (const QString& note : notes_[static_cast<qsizetype>(place)].split('\n')) {
        const double height = noteSize(note, room.width(), metrics).height();
        if (y + height > room.bottom() + 1) break;
        painter.drawText(QRectF(left, y, width, height), Qt::AlignLeft | Qt::AlignTop | Qt::TextWordWrap,
                         note);
        y += height;
    }
}

ScheduleView::Gauge ScheduleView::bubbleOf(const StageMoment& moment, const Racer& racer) const {
    Gauge gauge = bubbleOf(moment);
    if (racer.theory && racer.theory->bubbleOfTotal) gauge.mark = *racer.theory->bubbleOfTotal;
    return gauge;
}

ScheduleView::Gauge ScheduleView::bubbleOf(const StageMoment& moment) const {
    Gauge gauge;
    gauge.share = moment.bubble();
    gauge.hatched = true;
    gauge.text = shortPercentText(moment.bubble());
    return gauge;
}

ScheduleView::Gauge ScheduleView::memoryOf(const StageMoment& moment, double most, bool words) const {
    Gauge gauge;
    if (moment.over) {  // nothing is stored any more, so only the peak says something
        gauge.share = most > 0 ? moment.peak / most : 0;
        gauge.text = (words ? tr("peak %1") : QStringLiteral("%1")).arg(activationsText(moment.peak));
        return gauge;
    }
    gauge.share = most > 0 ? moment.held / most : 0;
    gauge.mark = most > 0 ? moment.peak / most : 0;
    gauge.text = (words ? tr("%1, peak %2") : QStringLiteral("%1/%2"))
                     .arg(activationsText(moment.held), activationsText(moment.peak));
    return gauge;
}

void ScheduleView::paintGauge(QPainter& painter, const QRectF& room, double barWidth,
                              const Gauge& gauge) const {
    if (barWidth < 8) barWidth = 0;
    const double inset = room.height() > 14 ? 3 : room.height() > 9 ? 2 : 1;
    const QRectF bar(std::round(room.left()), std::round(room.top() + inset), std::round(barWidth),
                     std::round(room.height() - 2 * inset));
    if (barWidth > 0) {
        painter.fillRect(bar, theme().raised);
        const QRectF filled(bar.left(), bar.top(),
                            std::round(bar.width() * std::clamp(gauge.share, 0.0, 1.0)), bar.height());
        if (gauge.hatched) {
            painter.fillRect(filled, theme().wait);
            paintHatch(painter, filled, theme().mutedText, 4);
        } else {
            painter.fillRect(filled, theme().line);
        }
        if (gauge.mark >= 0) {
            const double x = std::round(bar.left() + bar.width() * std::clamp(gauge.mark, 0.0, 1.0));
            painter.fillRect(
                QRectF(std::clamp(x - 1, bar.left(), bar.right() - 2), bar.top() - 1, 2, bar.height() + 2),
                theme().text);
        }
    }
    QFont font = captionFont(theme());
    font.setPixelSize(std::min(font.pixelSize(), static_cast<int>(room.height()) + 1));
    if (font.pixelSize() < 10) return;
    painter.setFont(font);
    painter.setPen(theme().text);
    const double x = barWidth > 0 ? bar.right() + 4 : bar.left();
    painter.drawText(QRectF(x, room.top() - 4, room.right() - x + 4, room.height() + 8),
                     Qt::AlignLeft | Qt::AlignVCenter, gauge.text);
}

void ScheduleView::paintLegend(QPainter& painter, const QRectF& room) const {
    // The first passes of a stage already have every kind of pass.
    constexpr std::size_t kMaxPassesRead = 600;
    bool split = false, recomputes = false, pairs = false, path = false;
    for (const Racer& racer : racers_) {
        if (!racer.ok()) continue;
        const std::span spans(racer.track.spans(racer.track.stages() - 1));
        recomputes |= racer.schedule.recompute;
        path |= !racer.schedule.placement.isLoop();
        for (const RaceSpan& span : spans.first(std::min(spans.size(), kMaxPassesRead)))
            split |= span.phase == Phase::BackwardWeight;
        const std::span ops(racer.schedule.stages.back());
        pairs |=
            std::ranges::any_of(ops.first(std::min(ops.size(), kMaxPassesRead)), &PipelineOp::overlapsNext);
        if (!ops.empty()) split |= ops.back().pass == Pass::BackwardWeight;
    }
    const auto legend = [&](bool letters) {
        std::vector<Swatch> swatches;
        const auto add = [&](Phase phase, const QString& name, const QString& letter) {
            swatches.push_back(phaseSwatch(phase, letters ? letter : name, theme()));
        };
        add(Phase::Forward, tr("Forward"), tr("F"));
        add(Phase::BackwardInput, tr("Backward"), tr("B"));
        if (split) add(Phase::BackwardWeight, tr("Weight gradient"), tr("W"));
        if (recomputes) add(Phase::Recompute, tr("Recompute"), tr("R"));
        add(Phase::Wait, tr("Bubble"), tr("Bubble"));
        if (pairs) swatches.push_back(overlappedPairSwatch(theme(), letters));
        if (path) swatches.push_back(chunkPathSwatch(theme(), letters));
        return swatches;
    };
    std::vector<Swatch> swatches = legend(false);
    const auto fits = [&] { return swatchRowWidth(swatches, theme()) <= room.width(); };
    if (!fits()) swatches = legend(true);
    for (int marks = int{pairs} + int{path}; marks > 0 && !fits(); --marks) swatches.pop_back();
    if (fits()) paintSwatchRow(painter, room, swatches, theme());
}

void ScheduleView::paintAxis(QPainter& painter, const ScheduleLayout& layout) const {
    const double height = axisHeight(), width = viewport()->width();
    painter.fillRect(QRectF(0, 0, width, height), theme().panel);
    painter.setFont(captionFont(theme()));
    const QFontMetricsF metrics(painter.font());
    paintLegend(painter, QRectF(10, 0, layout.left() - 16, height));
    painter.setPen(theme().mutedText);
    if (showsStageGauges()) {
        const double half = bubbleWidth();
        painter.drawText(QRectF(layout.right() + 10, 0, half, height), Qt::AlignLeft | Qt::AlignVCenter,
                         tr("Bubble"));
        painter.drawText(QRectF(layout.right() + half + 10, 0, heldWidth(), height),
                         Qt::AlignLeft | Qt::AlignVCenter, tr("Activations"));
    }
    if (end_ <= 0) return;

    const double span = layout.right() - layout.left();
    const double widest = metrics.horizontalAdvance(durationText(end_)) * 2 + 20;
    const double step = tickStep(window_.length(), std::max(1, static_cast<int>(span / widest)));
    const QString now = durationText(clock_);
    const double wide = metrics.horizontalAdvance(now) + 14, x = std::round(xOf(clock_));
    const bool seen = x >= layout.left() - 1 && x <= layout.right() + 1;
    const QRectF handle(std::clamp(x - wide / 2, layout.left() - 4, layout.right() - wide + 4), 1, wide,
                        height - 4);
    for (const double tick : ticksBetween(window_.begin, window_.end, step)) {
        const double at = std::round(xOf(tick));
        const QString text = tick == 0 ? QStringLiteral("0") : timeText(tick, step);
        const double room = metrics.horizontalAdvance(text) + 4;
        const QRectF place(std::clamp(at - room / 2, layout.left(), layout.right() - room), 0, room,
                           height - 3);
        if (seen && place.adjusted(-3, 0, 3, 0).intersects(handle)) continue;
        painter.setPen(theme().mutedText);
        painter.drawText(place, Qt::AlignCenter, text);
        painter.setPen(QPen(theme().border, 1));
        painter.drawLine(QPointF(at + 0.5, height - 4), QPointF(at + 0.5, height - 1));
    }
    if (!seen) return;
    painter.fillRect(QRectF(x - 1, height - 4, 2, headHeight() - height + 4), theme().accent);
    for (std::size_t i = 0; i < racers_.size(); ++i) {
        if (!racers_[i].ok()) continue;  // its reason is shown there
        const QRectF block =
            layout.block(static_cast<int>(i)).translated(0, headHeight() - verticalScrollBar()->value());
        const double top = std::max(block.top(), headHeight());
        const double end = block.bottom() + (i + 1 < racers_.size() ? sizes().gap : 0);
        if (end > top) painter.fillRect(QRectF(x - 1, top, 2, end - top), theme().accent);
    }
    painter.setRenderHint(QPainter::Antialiasing, true);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme().accent);
    painter.drawRoundedRect(handle, 5, 5);
    painter.setRenderHint(QPainter::Antialiasing, false);
    painter.setPen(theme().accentText);
    painter.drawText(handle, Qt::AlignCenter, now);
}

QImage ScheduleView::picture(int width, double scale) const {
    ScheduleView other;
    setTheme(other, theme());
    other.setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    other.mirror(*this);
    other.resize(width, 100);
    other.resize(width, other.comfortableHeight());
    QImage image(other.size() * scale, QImage::Format_RGB32);
    image.setDevicePixelRatio(scale);
    image.fill(theme().panel);
    other.render(&image, {}, {}, QWidget::DrawChildren);
    return image;
}

}  // namespace rondo::ui
