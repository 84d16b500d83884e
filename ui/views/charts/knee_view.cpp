#include "ui/views/charts/knee_view.h"

#include <QBoxLayout>
#include <QHelpEvent>
#include <QPainter>
#include <QPolygonF>
#include <QToolTip>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/run_style.h"

namespace rondo::ui {

namespace {

constexpr double kLeastLatency = 1e-6;  ///< ms
constexpr double kReach = 9;            ///< pixels around a point, for its tool tip

double powerOf(double ms) {
    return std::log10(std::max(ms, kLeastLatency));
}

QString kneeRate(const LoadCurve::Knee& knee) {
    return numberText(knee.answered, knee.answered < 10 ? 0.1 : 1) + QStringLiteral("/s");
}

RunStyle loadCurveStyle(const LoadCurve& curve, const Theme& theme) {
    return curve.name.isEmpty() ? RunStyle::current(theme) : RunStyle::of(curve.slot, theme);
}

QPointF pixelOf(const PlotFrame& frame, const LoadCurve::Point& point) {
    return {frame.xOf(point.answered), frame.yOf(powerOf(point.p95))};
}

}  // namespace

KneeView::KneeView(const RunStore& store, const KeptRuns& kept, QWidget* parent)
    : Themed(parent), store_(store), kept_(kept) {
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Latency against throughput"));
    const auto refresh = [this] {
        curves_ = loadCurves(kept_);
        setAccessibleDescription(words());
        update();
    };
    connect(&kept_, &KeptRuns::changed, this, refresh);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state || changes.has<ServingMeasured>()) update();
    });
    refresh();
}

void KneeView::setButton(QWidget* button) {
    button_ = button;
    auto* corner = new QVBoxLayout(this);
    corner->setContentsMargins(0, 0, 8, 0);
    corner->addWidget(button, 0, Qt::AlignTop | Qt::AlignRight);
}

RunLegend KneeView::legend(double width) const {
    std::vector<RunLegend::Entry> entries;
    bool theory = false;
    for (const LoadCurve& curve : curves_) {
        theory |=
            std::ranges::any_of(curve.points, [](const auto& point) { return point.theory.has_value(); });
        if (curve.name.isEmpty()) continue;
        QStringList names{curve.name};
        if (const auto knee = curve.knee())
            names.prepend(tr("%1: knee at %2").arg(curve.name, kneeRate(*knee)));
        entries.push_back({names, loadCurveStyle(curve, theme())});
    }
    if (theory && !theme().sparse)
        entries.push_back({{tr("theoretical mean"), tr("theory")}, RunStyle::previous(theme())});
    return {entries, width, 3, theme()};
}

std::optional<LoadCurve::Point> KneeView::present() const {
    return loadPoint(store_.spec(), servingFigures(store_));
}

PlotFrame KneeView::frame() const {
    const QFontMetricsF metrics(captionFont(theme()));
    PlotFrame frame;
    const QRectF outer = QRectF(rect()).adjusted(2, ChartHeader::heightIn(theme()) + 2, -4, -2);
    frame.area =
        PlotFrame::areaWithin(outer, theme(), metrics.horizontalAdvance(QStringLiteral("500 ms")) + 10);
    frame.yIsPower = true;
    double most = 0, low = HUGE_VAL, high = -HUGE_VAL;
    const auto cover = [&](const LoadCurve::Point& point) {
        most = std::max(most, point.answered);
        low = std::min({low, powerOf(point.theory.value_or(point.p95)), powerOf(point.p95)});
        high = std::max(high, powerOf(point.p95));
    };
    for (const LoadCurve& curve : curves_) std::for_each(curve.points.begin(), curve.points.end(), cover);
    if (const auto now = present()) cover(*now);
    if (high < low) return frame;
    frame.xHigh = std::max(most * 1.08, 1e-6);
    frame.yLow = low - 0.1;
    frame.yHigh = std::max(high + 0.15, frame.yLow + 1);
    return frame;
}

void KneeView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    const double right = button_ && button_->isVisible() ? button_->x() : width();
    ChartHeader{{tr("p95 latency against throughput"), tr("p95 latency by load"), tr("p95 latency")}}.paint(
        painter, QRectF(8, -theme().space(1) / 2.0, right - 12, 0), theme());
    const PlotFrame frame = this->frame();
    if (frame.area.width() < 20 || frame.area.height() < 20) return;
    const auto now = present();
    if (curves_.empty())
        return paintEmptyPlot(painter,
                              QRectF(QPointF(8, frame.area.top()), QPointF(width() - 8, height() - 4)),
                              tr("“Find the knee” sweeps the load from 10% to 110% of capacity."), theme());
    frame.paintAxes(
        painter, theme(),
        [](double perSecond, double step) {
            return numberText(perSecond, step) + (perSecond == 0 ? QString() : QStringLiteral("/s"));
        },
        [](double power, double) { return millisecondsText(std::pow(10, power)); });
    painter.setRenderHint(QPainter::Antialiasing);
    for (const LoadCurve& curve : curves_) paintCurve(painter, frame, curve);
    const RunLegend key = legend(frame.area.width() * 0.75);
    key.paint(painter, frame.area.topLeft() + QPointF(theme().space(1), 0), theme());
    for (const LoadCurve& curve : curves_) paintKnee(painter, frame, curve, frame.area.top() + key.height());
    if (!now) return;
    painter.setPen(QPen(theme().accent, 2));
    painter.setBrush(Qt::NoBrush);
    painter.drawEllipse(pixelOf(frame, *now), 6, 6);
}

void KneeView::paintCurve(QPainter& painter, const PlotFrame& frame, const LoadCurve& curve) const {
    const RunStyle style = loadCurveStyle(curve, theme());
    QPolygonF measured, theory;
    for (const LoadCurve::Point& point : curve.points) {
        measured << pixelOf(frame, point);
        if (point.theory && powerOf(*point.theory) <= frame.yHigh)
            theory << QPointF(measured.last().x(), frame.yOf(powerOf(*point.theory)));
    }
    painter.setPen(RunStyle::previous(theme()).pen());
    if (!theme().sparse) painter.drawPolyline(theory);
    painter.setPen(style.pen());
    painter.drawPolyline(measured);
    painter.setPen(Qt::NoPen);
    painter.setBrush(style.colour);
    for (const QPointF& at : measured) painter.drawEllipse(at, style.width + 0.6, style.width + 0.6);
}

/// `top`: where the legend ends.
void KneeView::paintKnee(QPainter& painter, const PlotFrame& frame, const LoadCurve& curve,
                         double top) const {
    const auto knee = curve.knee();
    if (!knee) return;
    const QPointF at(frame.xOf(knee->answered), frame.yOf(powerOf(knee->p95)));
    painter.setPen(QPen(theme().fault, 1, Qt::DashLine));
    painter.drawLine(at, {at.x(), frame.area.bottom()});
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme().fault);
    painter.drawEllipse(at, theme().lineWidth + 3, theme().lineWidth + 3);
    if (curves_.size() > 1) return;  // the legend names their knees
    // The space above the curve is free to the left of its knee.
    painter.setFont(titleFont(theme()));
    const QFontMetricsF metrics(painter.font());
    const double right = at.x() - theme().space(2);
    const QString words = firstFitting({tr("Knee at %1").arg(kneeRate(*knee)), tr("Knee")}, painter.font(),
                                       right - frame.area.left());
    painter.setPen(theme().faultText);
    painter.drawText(QPointF(right - metrics.horizontalAdvance(words),
                             std::max(at.y() - theme().space(2), top + metrics.ascent())),
                     words);
}

QString KneeView::words() const {
    QStringList lines;
    for (const LoadCurve& curve : curves_)
        if (const auto knee = curve.knee())
            lines
                << (curve.name.isEmpty() ? QString() : curve.name + tr(": ")) +
                       tr("Knee at %1. Beyond this throughput, latency rises steeply.").arg(kneeRate(*knee));
    return lines.join('\n');
}

QString KneeView::tipAt(QPointF place) const {
    const PlotFrame frame = this->frame();
    for (const LoadCurve& curve : curves_)
        for (const LoadCurve::Point& point : curve.points) {
            const QPointF apart = pixelOf(frame, point) - place;
            if (std::hypot(apart.x(), apart.y()) > kReach) continue;
            QString words = tr("Load: %1 requests/s. Throughput: %2/s.\nLatency: p95 %3, p50 %4.")
                                .arg(numberText(point.asked, 0.1), numberText(point.answered, 0.1),
                                     millisecondsText(point.p95), millisecondsText(point.p50));
            if (point.theory)
                words += tr("\nMean latency in theory: %1.").arg(millisecondsText(*point.theory));
            return curve.name.isEmpty() ? words : curve.name + QLatin1Char('\n') + words;
        }
    return {};
}

bool KneeView::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QToolTip::showText(help->globalPos(), plainTip(tipAt(help->pos())), this);
    return true;
}

}  // namespace rondo::ui
