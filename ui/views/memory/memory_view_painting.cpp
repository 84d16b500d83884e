// The layout and painting of MemoryView.
#include <QFontMetricsF>
#include <algorithm>
#include <array>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/memory/memory_verdict.h"
#include "ui/views/memory/memory_view.h"

namespace rondo::ui {

namespace {

double memoryTitleHeight(const Theme& theme) {
    return std::ceil(QFontMetricsF(fontOf(theme, TextStyle::Title)).height()) + 2;
}

/// Writes the first wording that fits at one side of `row`, and returns the rest of the row.
QRectF writeInMemoryRow(QPainter& painter, QRectF row, const QStringList& wordings, Qt::Alignment side,
                        double gap) {
    const QString text = firstFitting(wordings, painter.font(), row.width());
    painter.drawText(row, static_cast<int>(side | Qt::AlignVCenter), text);
    const double used = QFontMetricsF(painter.font()).horizontalAdvance(text) + gap;
    return side == Qt::AlignLeft ? row.adjusted(used, 0, 0, 0) : row.adjusted(0, 0, -used, 0);
}

}  // namespace

QRectF MemoryView::layOutVerdict(QRectF area, bool wide) {
    const bool fits = std::ranges::all_of(ranks_, &RankMemory::fits);
    verdict_->setVisible(!fits);
    if (fits) return area;
    verdict_->setShortfall(ledger_->run().spec(), ranks_);
    if (shown_.preview() && !exported_) verdict_->offerRemediesFor(*shown_.preview());
    const int needed = verdict_->arrange(static_cast<int>(area.width()), wide ? 0 : theme().sparse ? 1 : 2);
    verdict_->setGeometry(QRectF(area.topLeft(), QSizeF(area.width(), needed)).toRect());
    return area.adjusted(0, needed + theme().space(wide ? 1 : 2), 0, 0);
}

/// The title, the bars and the legend, from the top of `area`. Low areas leave out the title.
void MemoryView::layOutBars(const QRectF& area) {
    const double legendHeight = MemoryLegend{kinds_}.heightFor(area.width(), theme());
    const double titleHeight =
        area.height() - legendHeight > 8 * theme().fontPixels ? memoryTitleHeight(theme()) : 0;
    barsTitle_ = {area.topLeft(), QSizeF(area.width(), titleHeight)};
    const QRectF rest = area.adjusted(0, titleHeight, 0, -legendHeight - theme().space(1));
    bars_ = {memoryRows(ledger_->run().spec(), ranks_, MemoryBars::rowsWithin(rest.height(), theme())), rest,
             theme(), static_cast<double>(theme().space(8))};
    legend_ = {area.left(), bars_.bounds().bottom() + theme().space(1), area.width(), legendHeight};
}

/// The chart is beside the bars in a wide view, and below them in a high one.
void MemoryView::layOut() {
    const double unit = theme().fontPixels;
    const bool wide = height() < 24 * unit && width() > 1.8 * height();
    const int margin = theme().space(wide ? 1 : 3);
    const QRectF area =
        layOutVerdict(QRectF(rect()).adjusted(theme().space(3), margin, -theme().space(3), -margin), wide);
    bars_ = {};
    chart_.reset();
    if (!ledger_) return;
    const bool hasChart =
        wide ? area.width() > 40 * unit && area.height() > 4.5 * unit : area.height() > 15 * unit;
    layOutBars(!hasChart ? area
               : wide    ? area.adjusted(0, 0, -0.58 * area.width(), 0)
                         : area.adjusted(0, 0, 0, -0.58 * area.height()));
    if (hasChart) {
        const QRectF rest(wide ? QPointF(legend_.right() + theme().space(6), area.top())
                               : QPointF(area.left(), legend_.bottom() + theme().space(3)),
                          area.bottomRight());
        chartTitle_ = {rest.topLeft(), QSizeF(rest.width(), memoryTitleHeight(theme()))};
        const auto previous = kept_ && !wide && !shown_.showsPreview() ? kept_->previous(store_) : nullptr;
        previousPeak_ = previous ? previous->metrics[Metric::PeakMemory].value_or(0) : 0;
        previousLegend_ = {};
        if (previousPeak_ > 0) {
            QStringList names = kept_->previousNames(store_);
            for (QString& name : names) name = tr("%1: peak %2").arg(name, bytesText(previousPeak_));
            previousLegend_ = {std::array{RunLegend::Entry{names, RunStyle::previous(theme())}}, rest.width(),
                               1, theme()};
        }
        chart_.emplace(curve_->curve, ledger_->run(), ranks_[selectedRank().index()].capacity,
                       rest.adjusted(0, chartTitle_.height() + previousLegend_.height(), 0, 0), theme(),
                       std::llround(previousPeak_));
    }
    const Rank rank = selectedRank();
    setAccessibleDescription((verdict_->isHidden() ? QString() : verdict_->text() + u'\n') +
                             memoryRankName(ledger_->run().spec(), rank) + u'\n' +
                             memoryTip(ranks_[rank.index()]));
}

QString MemoryView::reading() const {
    if (!chart_) return {};
    const Reading now = readingNow();
    return tr("%1: %2").arg(now.isPeak ? tr("Peak") : memoryPassText(now.pass, ledger_->run()),
                            bytesText(static_cast<double>(now.level.total())));
}

QStringList MemoryView::chartTitles() const {
    const RunSpec& spec = ledger_->run().spec();
    const QString name = memoryRankName(spec, selectedRank());
    if (curve_->step) {
        const QString title = tr("%1 over step %2").arg(name, countText(stepNumber(*curve_->step)));
        return {title, name};
    }
    if (!curve_->curve.isSchematic())
        return {tr("%1 over one step (predicted)").arg(name), tr("%1 (predicted)").arg(name), name};
    const QString title = (serves(spec) ? tr("%1 over one batch") : tr("%1 over one step")).arg(name);
    return {tr("%1 (not to scale in time)").arg(title), title, name};
}

void MemoryView::paintPrevious(QPainter& painter) const {
    const PlotFrame& frame = chart_->frame();
    QPen pen = RunStyle::previous(theme()).pen();
    pen.setColor(theme().text);  // it crosses the coloured areas
    painter.setPen(pen);
    const double y = frame.yOf(previousPeak_);
    painter.drawLine(QLineF(frame.area.left(), y, frame.area.right(), y));
    previousLegend_.paint(painter, chartTitle_.bottomLeft(), theme());
}

void MemoryView::paintChart(QPainter& painter) const {
    const Reading now = readingNow();
    const std::optional<std::int64_t> capacity = ranks_[selectedRank().index()].capacity;
    painter.setFont(fontOf(theme(), TextStyle::Title));
    painter.setPen(theme().text);
    const QRectF half = chartTitle_.adjusted(0, 0, -0.36 * chartTitle_.width(), 0);
    const double left =
        writeInMemoryRow(painter, half, chartTitles(), Qt::AlignLeft, theme().space(3)).left();
    painter.setPen(capacity && now.level.total() > *capacity ? theme().faultText : theme().accent);
    writeInMemoryRow(painter, {QPointF(left, chartTitle_.top()), chartTitle_.bottomRight()},
                     {reading(), bytesText(static_cast<double>(now.level.total()))}, Qt::AlignRight, 0);
    chart_->paint(painter);
    if (previousPeak_ > 0) paintPrevious(painter);
    chart_->paintMarker(painter, now.seconds, now.level, !now.isPeak);
}

void MemoryView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    if (!ledger_) {
        if (!predictor_.pending())
            paintPlaceholder(painter, rect(), {tr("The memory of this run is not known.")}, theme());
        return;
    }
    if (!barsTitle_.isEmpty()) {
        painter.setFont(fontOf(theme(), TextStyle::Title));
        painter.setPen(theme().text);
        const bool gpus = traitsOf(ledger_->run().spec()).represented.has_value();
        writeInMemoryRow(painter, barsTitle_,
                         {gpus ? tr("Peak memory of each GPU (estimate)") : tr("Peak memory of each rank"),
                          tr("Peak memory")},
                         Qt::AlignLeft, 0);
    }
    bars_.paint(painter, bars_.rows().size() > 1 && chart_ ? selectedRow() : std::nullopt);
    MemoryLegend{kinds_}.paint(painter, legend_, theme());
    if (chart_) paintChart(painter);
    predictor_.paintFade(painter);
    if (hasFocus() && window()->testAttribute(Qt::WA_KeyboardFocusChange))
        paintFocusFrame(painter, rect(), theme());
}

}  // namespace rondo::ui
