// CurveCanvas: keeping its graphs up to date, and what is painted over them.
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/run/store/outside_facts.h"
#include "ui/views/curves/curve_canvas.h"

namespace rondo::ui {

QStringList CurveCanvas::shapeOnlyNote() const {
    if (theme().sparse) return {tr("A shape-only model has no loss or accuracy.")};
    return {tr(
        "This model is shape-only: its time and traffic are simulated, but it does not learn, so it has no "
        "loss or accuracy.")};
}

std::vector<double> CurveCanvas::geometryOfCharts() const {
    std::vector<double> numbers{scene().current.empty() ? 0.0 : 1.0};
    for (const CurveChart& chart : scene_.charts) {
        const PlotFrame& frame = chart.frame;
        numbers.insert(numbers.end(),
                       {frame.xHigh, frame.yLow, frame.yHigh, frame.area.left(), frame.area.top(),
                        frame.area.right(), frame.area.bottom(), static_cast<double>(chart.quantity)});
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
            if (scene_.current.empty() && scene_.compared.empty()) break;
            graphs_.push_back(std::make_unique<ChartGraphs>(*this, chart, settings_.options.along, theme()));
            for (const PlottedRun& run : scene_.compared) graphs_.back()->addCompared(run);
        }
    }
    for (const auto& graphs : graphs_) graphs->setCurrent(scene_.current);
    return resized;
}

void CurveCanvas::updateLayout() {
    layersAreStale_ |= updateGraphs();
    placeBranchButton();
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
    if (store_.over() || !store_.hasRun()) setAccessibleDescription(summary());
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
    headerOf(chart).paint(painter, chart.header, theme());
    if (scene_.current.empty() && scene_.compared.empty()) {
        const QRectF well(QPointF(chart.header.left(), area.top()),
                          QPointF(chart.header.right(), area.bottom()));
        QString reason = tr("Press Run to see this curve.");
        if (store_.hasRun() || settings_.isPreparing) reason = tr("Waiting for the first step");
        if (store_.over()) reason = tr("The run ended before its first step.");
        paintEmptyPlot(painter, well, reason, theme());
    }
    if (!store_.steps().empty() && &chart == &scene_.charts.front()) {
        const auto pixelOf = [&](double seconds) { return chart.frame.xOf(xOfMoment(seconds)); };
        const auto faults = FaultLayout::of(timesOf(store_.faults()), pixelOf, store_.steps().back().seconds,
                                            area.left(), area.right());
        paintFaults(painter, faults, store_.faults(), RankNames::of(store_), area, theme());
    }
    paintForks(painter, chart);
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    chart.paintEnd(painter, scene_.current);
    painter.restore();
    if (chart.quantity == CurveQuantity::Loss) chart.paintFlags(painter, runs, theme());
    if (chart.quantity == CurveQuantity::StepTime) paintPauses(painter, chart);
    if (const auto index = focus_.instant() ? stepIndexAt(store_.steps(), *focus_.instant()) : std::nullopt) {
        const double x = settings_.options.along == Along::Seconds ? *focus_.instant() : xOfStep(*index);
        const double pixel = std::min(std::round(chart.frame.xOf(x)), area.right());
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
    if (settings_.shapeOnly) paintPlaceholder(painter, scene_.note, shapeOnlyNote(), theme());
    if (!settings_.axisTitle.isEmpty())
        paintPlaceholder(painter, scene_.axisTitle, {settings_.axisTitle}, theme());
}

}  // namespace rondo::ui
