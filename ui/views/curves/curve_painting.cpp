// CurveCanvas: keeping its graphs up to date, and what is painted over them.
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/kit/regroupings.h"
#include "ui/kit/strokes.h"
#include "ui/kit/text_size.h"
#include "ui/run/store/outside_facts.h"
#include "ui/views/curves/curve_canvas.h"

namespace rondo::ui {

QStringList CurveCanvas::shapeOnlyNote() const {
    return {tr("This model is shape-only: it does not learn, so it has no loss or accuracy."),
            tr("A shape-only model has no loss or accuracy."), tr("A shape-only model has no loss.")};
}

/// Empty if the chart has a curve.
QString CurveCanvas::whyEmpty(const CurveChart& chart) const {
    const auto companion = chart.showsLoss() ? CurveQuantity::Loss : chart.quantity;
    for (const PlottedRun* run : allRuns())
        if (!(*run)[chart.quantity].line.empty() || !(*run)[companion].line.empty()) return {};
    if (!store_.hasRun() && !settings_.isPreparing) return tr("Press Run to see this curve.");
    if (store_.steps().empty())
        return store_.over() ? tr("The run ended before its first step.") : tr("Waiting for the first step");
    if (store_.eventsDropped() > 0) return tr("The run was too fast to record this.");
    return store_.over() ? tr("This run has no such curve.") : tr("Waiting for the first value");
}

std::vector<double> CurveCanvas::geometryOfCharts() const {
    std::vector<double> numbers{scene().current.empty() ? 0.0 : 1.0};
    for (const CurveChart& chart : scene_.charts) {
        const PlotFrame& frame = chart.frame;
        numbers.insert(numbers.end(),
                       {whyEmpty(chart).isEmpty() ? 1.0 : 0.0, frame.xLow, frame.xHigh, frame.yLow,
                        frame.yHigh, frame.area.left(), frame.area.top(), frame.area.right(),
                        frame.area.bottom(), static_cast<double>(chart.quantity)});
    }
    return numbers;
}

bool CurveCanvas::updateGraphs() {
    std::vector<double> geometry = geometryOfCharts();
    const bool resized = geometry != graphsGeometry_;
    if (resized) {
        graphsGeometry_ = std::move(geometry);
        graphs_.clear();
        for (const CurveChart& chart : scene_.charts) {
            if (!whyEmpty(chart).isEmpty()) continue;
            graphs_.push_back(std::make_unique<ChartGraphs>(*this, chart, settings_.options.along, theme()));
            for (const PlottedRun& run : scene_.compared)
                graphs_.back()->addCompared(run, scene_.compared.size() <= 2);
        }
    }
    for (const auto& graphs : graphs_) graphs->setCurrent(scene_.current);
    return resized;
}

void CurveCanvas::updateLayout() {
    layersAreStale_ |= updateGraphs();
    placeBranchButton();
    placeTitleButtons();
    QCustomPlot::updateLayout();
}

void CurveCanvas::redraw() {
    if (!std::exchange(pixelsAreStale_, false)) return;
    if (updateGraphs() || layersAreStale_) {
        replot(rpQueuedRefresh);
        layersAreStale_ = false;
    } else {
        layer(QStringLiteral("main"))->replot();
        layer(QStringLiteral("overlay"))->replot();
    }
    if (!store_.over() && store_.hasRun()) return;
    placeTitleButtons();
    setAccessibleDescription(summary());
}

void CurveCanvas::redrawOverlay() {
    placeBranchButton();
    if (isVisible() && !window()->isMinimized() && !pixelsAreStale_)
        return layer(QStringLiteral("overlay"))->replot();
    pixelsAreStale_ = true;
}

void CurveCanvas::paintEvent(QPaintEvent* event) {
    if (QCPPainter painter(this); !takesPixels(painter, *this)) {
        painter.setMode(QCPPainter::pmVectorized);
        return toPainter(&painter, width(), height());
    }
    redraw();
    QCustomPlot::paintEvent(event);
}

void CurveCanvas::paintOverlay(QPainter& painter) const {
    for (const CurveChart& chart : scene().charts) paintForeground(painter, chart);
    paintFooter(painter);
}

void CurveCanvas::paintForeground(QPainter& painter, const CurveChart& chart) const {
    const auto runs = allRuns();
    const QRectF& area = chart.frame.area;
    ChartHeader header = headerOf(chart);
    const QStringList notes = std::exchange(header.details, {});
    header.paint(painter, chart.header, theme());
    const bool hasFlags =
        chart.showsLoss()
            ? std::ranges::any_of(runs, [](const PlottedRun* run) { return run->flag.has_value(); })
            : chart.quantity == CurveQuantity::StepTime && !pauseFlags().empty();
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    // The left of that row is taken by the highest tick label.
    const QRectF row = chart.noteRow().adjusted(area.left() - chart.header.left(), 0, 0, 0);
    if (const QString note = firstFitting(notes, painter.font(), row.width()); !hasFlags && !note.isEmpty())
        drawCachedText(painter, row, Qt::AlignRight | Qt::AlignTop, note);
    if (const QString reason = whyEmpty(chart); !reason.isEmpty()) {
        const QRectF well(QPointF(chart.header.left(), area.top()),
                          QPointF(chart.header.right(), area.bottom()));
        return paintEmptyPlot(painter, well, reason, theme());
    }
    if (!store_.steps().empty() && !store_.faults().empty()) {
        const auto pixelOf = [&](double seconds) { return chart.frame.xOf(xOfMoment(seconds)); };
        const auto faults = FaultLayout::of(timesOf(store_.faults()), pixelOf, store_.steps().back().seconds,
                                            area.left(), area.right());
        const double aboveNames =
            &chart == &scene_.charts.front() ? 0 : area.height();  // one plot names them
        paintFaults(painter, faults, store_.faults(), RankNames::of(store_), area, theme(), aboveNames);
    }
    if (!store_.steps().empty())
        paintRegroupings(
            painter, store_, [&](double seconds) { return chart.frame.xOf(xOfMoment(seconds)); }, area,
            theme(), &chart == &scene_.charts.back());
    paintForks(painter, chart);
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    chart.paintEnd(painter, scene_.current);
    painter.restore();
    if (chart.showsLoss()) chart.paintFlags(painter, runs, theme());
    if (chart.quantity == CurveQuantity::StepTime) paintPauses(painter, chart);
    if (!showsReadouts_) return;
    if (const auto index = focus_.instant() ? stepIndexAt(store_.steps(), *focus_.instant()) : std::nullopt) {
        const double x = settings_.options.along == Along::Seconds ? *focus_.instant() : xOfStep(*index);
        const double pixel = std::min(std::round(chart.frame.xOf(x)), area.right());
        if (!zoom_ || chart.covers(x))
            painter.fillRect(QRectF(pixel, area.top(), 1, area.height()), theme().accent);
    }
}

std::vector<PlottedRun::Flag> CurveCanvas::pauseFlags() const {
    std::vector<PlottedRun::Flag> flags;
    const OutsideReport* details = outsideReportOf(store_);
    for (const JobPause& pause : details ? details->pauses : std::vector<JobPause>()) {
        const auto index = indexOfStep(store_.steps(), static_cast<int>(pause.step - 1));
        const QString who = pause.rank            ? tr("Rank %1").arg(*pause.rank)
                            : pause.phase.empty() ? tr("Cause unknown")
                                                  : tr("All ranks");
        const QString why =
            pause.phase.empty() ? who : tr("%1: %2").arg(who, QString::fromStdString(pause.phase));
        if (index)
            flags.push_back(
                {xOfStep(*index),
                 {tr("Step %1 takes %2. %3").arg(countText(pause.step), durationText(pause.seconds), why),
                  why, who}});
    }
    return flags;
}

void CurveCanvas::paintPauses(QPainter& painter, const CurveChart& chart) const {
    std::vector<PlottedRun> pauses;
    for (const PlottedRun::Flag& flag : pauseFlags())
        pauses.push_back(
            {.style = scene_.current.style, .flag = PlottedRun::Flag{flag.x, flag.words.mid(1)}});
    std::vector<const PlottedRun*> marked(pauses.size());
    std::ranges::transform(pauses, marked.begin(), [](const PlottedRun& one) { return &one; });
    chart.paintFlags(painter, marked, theme());
}

void CurveCanvas::paintFooter(QPainter& painter) const {
    painter.setRenderHint(QPainter::Antialiasing);
    scene_.legend.paint(painter, scene_.legendAt, theme());
    if (shownSpec().weights.modelled) paintPlaceholder(painter, scene_.note, shapeOnlyNote(), theme());
    if (!settings_.axisTitle.isEmpty())
        paintPlaceholder(painter, scene_.axisTitle, {settings_.axisTitle}, theme());
}

}  // namespace rondo::ui
