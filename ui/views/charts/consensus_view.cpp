#include "ui/views/charts/consensus_view.h"

#include <QFontMetricsF>
#include <QMouseEvent>
#include <QPainter>
#include <QPolygonF>
#include <algorithm>
#include <array>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/run_legend.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/topology/drift_plot.h"

namespace rondo::ui {

namespace {

// More markers would overlap.
constexpr std::size_t kMostMarked = 60;
constexpr double kConnected = 1 - 1e-9;  ///< with a larger second eigenvalue the graph is not connected

/// Evaluations of local SGD usually follow a synchronisation, where the distance is 0. Its drift says more.
std::optional<DriftPlot> driftOf(const RunStore& store, std::optional<double> cursor) {
    const DriftPlot drift{store, traitsOf(store.spec()).stepsPerRound, store.workers(), 100, cursor};
    return drift.period > 1 && drift.isMeasured() ? std::optional(drift) : std::nullopt;
}

}  // namespace

ConsensusView::ConsensusView(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent), store_(store), focus_(focus) {
    setMouseTracking(true);
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Consensus distance"));
    setToolTip(tr("Root mean square distance of the workers' weights from their mean"));
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state || changes.has<ConsensusMeasured, WeightsProjected>()) update();
    });
    connect(&focus_, &Focus::cursorChanged, this, [this] { update(); });
}

void ConsensusView::setKept(const KeptRuns& kept) {
    kept_ = &kept;
    connect(&kept, &KeptRuns::changed, this, [this] {
        previousNames_ = kept_->previousNames(store_);
        update();
    });
}

std::span<const ConsensusMeasured> ConsensusView::previous() const {
    const auto run = kept_ ? kept_->previous(store_) : nullptr;
    return run ? std::span(run->excerpt->all<ConsensusMeasured>()) : std::span<const ConsensusMeasured>();
}

bool ConsensusView::concerns(const RunSpec& spec) {
    return !traitsOf(spec).replicasAgree;
}

QString ConsensusView::words(std::optional<double> secondEigenvalue) {
    if (!secondEigenvalue || !std::isfinite(*secondEigenvalue)) return {};
    if (*secondEigenvalue >= kConnected) return tr("The graph is not connected, so there is no consensus");
    if (*secondEigenvalue < 5e-4) return tr("λ₂ = 0: consensus after one round");
    return tr("Averaging alone multiplies it by λ₂ = %1 per round").arg(*secondEigenvalue, 0, 'f', 3);
}

std::optional<double> ConsensusView::secondEigenvalue() const {
    return store_.hasRun() ? store_.prediction().secondEigenvalue : std::nullopt;
}

PlotFrame ConsensusView::frame() const {
    const QFontMetricsF metrics(captionFont(theme()));
    QRectF outer = rect();
    outer.setTop(theme().fontPixels + 11);
    PlotFrame frame;
    frame.area =
        PlotFrame::areaWithin(outer, theme(), metrics.horizontalAdvance(QStringLiteral("0.00e-00")) + 12);
    double low = 0, high = 0;
    frame.xHigh = 1;
    for (const auto run : {std::span(store_.all<ConsensusMeasured>()), previous()})
        for (const ConsensusMeasured& one : run) {
            frame.xHigh = std::max(frame.xHigh, one.step * 1.02);
            if (!std::isfinite(one.distance) || one.distance <= 0) continue;
            low = low > 0 ? std::min(low, one.distance) : one.distance;
            high = std::max(high, one.distance);
        }
    frame.yIsPower = true;
    frame.yLow = low > 0 ? std::log10(low) : -1;
    frame.yHigh = high > 0 ? std::log10(high) : 0;
    // At least a factor of ten, so that noise doesn't fill the chart.
    const double spare = std::max(0.1, (1 - (frame.yHigh - frame.yLow)) / 2);
    frame.yLow -= spare;
    frame.yHigh += spare;
    return frame;
}

double ConsensusView::yOf(const PlotFrame& frame, double distance) const {
    // Zero has no logarithm and is drawn at the bottom.
    return distance > 0 ? frame.yOf(std::log10(distance)) : frame.area.bottom();
}

void ConsensusView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    painter.setRenderHint(QPainter::Antialiasing);
    if (const auto drift = driftOf(store_, focus_.cursor()))
        return drift->paint(
            painter, rect().adjusted(theme().space(2), theme().space(1), -theme().space(2), 0), theme());
    paintHead(painter);
    const PlotFrame frame = this->frame();
    if (store_.all<ConsensusMeasured>().empty()) return paintEmpty(painter);
    if (frame.area.width() < 20 || frame.area.height() < 20) return;
    frame.paintAxes(
        painter, theme(),
        [](double step, double apart) {
            return apart < 1 && step != std::floor(step) ? QString() : countText(std::llround(step));
        },
        [](double power, double) { return significantText(std::pow(10.0, power)); });
    paintPrevious(painter, frame);
    paintCurve(painter, frame);
    paintCursor(painter, frame);
}

void ConsensusView::paintHead(QPainter& painter) const {
    QRectF top(theme().space(2), 0, width() - theme().space(4), theme().fontPixels + 11);
    painter.setFont(titleFont(theme()));
    painter.setPen(theme().text);
    const QString title = firstFitting({tr("Consensus distance by step"), tr("Consensus distance")},
                                       painter.font(), top.width());
    painter.drawText(top, Qt::AlignVCenter, title);
    top.setLeft(top.left() + QFontMetricsF(painter.font()).horizontalAdvance(title) + theme().space(4));
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    const QString sentence = words(secondEigenvalue());
    if (sentence.isEmpty()) return;
    const QString value = tr("λ₂ = %1").arg(*secondEigenvalue(), 0, 'f', 3);
    painter.drawText(top, Qt::AlignVCenter | Qt::AlignRight,
                     firstFitting({sentence, value}, painter.font(), top.width()));
}

void ConsensusView::paintEmpty(QPainter& painter) const {
    painter.setFont(bodyFont(theme()));
    painter.setPen(theme().mutedText);
    painter.drawText(
        rect().adjusted(10, theme().fontPixels + 11, -10, 0), Qt::AlignCenter | Qt::TextWordWrap,
        store_.hasRun() && !concerns(store_.spec())
            ? tr("All workers have the same weights after every step.")
            : tr("At every evaluation, this view plots how far the workers' weights are from their mean."));
}

void ConsensusView::paintPrevious(QPainter& painter, const PlotFrame& frame) const {
    QPolygonF line;
    for (const ConsensusMeasured& one : previous())
        if (std::isfinite(one.distance)) line << QPointF(frame.xOf(one.step), yOf(frame, one.distance));
    if (line.isEmpty()) return;
    painter.setPen(RunStyle::previous(theme()).pen());
    painter.drawPolyline(line);
    const std::array entries{RunLegend::Entry{previousNames_, RunStyle::previous(theme())}};
    const RunLegend legend(entries, frame.area.width() / 2, 1, theme());
    legend.paint(painter, {frame.area.center().x(), frame.area.center().y() - legend.height() / 2}, theme());
}

void ConsensusView::paintCurve(QPainter& painter, const PlotFrame& frame) const {
    const auto& measured = store_.all<ConsensusMeasured>();
    QPolygonF line;
    painter.setBrush(Qt::NoBrush);
    const auto draw = [&] {
        painter.setPen(QPen(theme().forward, theme().lineWidth + 0.5));
        if (line.size() > 1) painter.drawPolyline(line);
        line.clear();
    };
    const ConsensusMeasured* lost = nullptr;
    for (const ConsensusMeasured& one : measured) {
        if (std::isfinite(one.distance)) {
            line << QPointF(frame.xOf(one.step), yOf(frame, one.distance));
            continue;
        }
        draw();  // a gap, with a flag at the first
        if (!lost) lost = &one;
    }
    draw();
    const double side = theme().fontPixels * 0.42;
    const std::size_t every = measured.size() / kMostMarked + 1;
    painter.setPen(QPen(theme().forward, 1.2));
    painter.setBrush(theme().panel);
    for (std::size_t i = 0; i < measured.size(); i += every) {
        if (!std::isfinite(measured[i].distance)) continue;
        painter.drawEllipse(QPointF(frame.xOf(measured[i].step), yOf(frame, measured[i].distance)), side / 2,
                            side / 2);
    }
    if (!lost) return;
    const double x = frame.xOf(lost->step);
    painter.setPen(QPen(theme().fault, theme().lineWidth, Qt::DashLine));
    painter.drawLine(QPointF(x, frame.area.top()), QPointF(x, frame.area.bottom()));
    painter.setFont(captionFont(theme()));
    const QString text = tr("⚑ Diverged at step %1").arg(lost->step);
    const double wide = QFontMetricsF(painter.font()).horizontalAdvance(text);
    painter.setPen(theme().faultText);
    painter.drawText(QPointF(std::max(frame.area.left(), std::min(x + 4, frame.area.right() - wide)),
                             frame.area.bottom() - theme().space(1)),
                     text);
}

void ConsensusView::paintCursor(QPainter& painter, const PlotFrame& frame) const {
    if (!focus_.cursor()) return;
    const auto& measured = store_.all<ConsensusMeasured>();
    const auto after = std::partition_point(
        measured.begin(), measured.end(),
        [&](const ConsensusMeasured& one) { return secondsOf(one.stamp.at) <= *focus_.cursor(); });
    if (after == measured.begin()) return;  // nothing had been measured by then
    const ConsensusMeasured& one = *std::prev(after);
    const double x = std::round(frame.xOf(one.step));
    painter.fillRect(QRectF(x, frame.area.top(), 1, frame.area.height()), theme().accent);
    painter.setFont(captionFont(theme()));
    const QFontMetricsF metrics(painter.font());
    const QString text = tr("Step %1: %2").arg(one.step).arg(significantText(one.distance));
    const double wide = metrics.horizontalAdvance(text) + 10;
    const double left =
        std::clamp(x + 4, frame.area.left(), std::max(frame.area.left(), frame.area.right() - wide));
    const QRectF plate(left, frame.area.top(), wide, metrics.height() + 2);
    painter.fillRect(plate, theme().raised);
    painter.setPen(theme().text);
    painter.drawText(plate, Qt::AlignCenter, text);
}

void ConsensusView::mouseMoveEvent(QMouseEvent* event) {
    const PlotFrame frame = this->frame();
    const auto& measured = store_.all<ConsensusMeasured>();
    if (measured.empty() || driftOf(store_, {}) || !frame.area.contains(event->position()))
        return focus_.setCursor({});
    const double step = frame.xAt(event->position().x());
    const auto nearest = std::min_element(
        measured.begin(), measured.end(),
        [step](const auto& a, const auto& b) { return std::abs(a.step - step) < std::abs(b.step - step); });
    focus_.setCursor(secondsOf(nearest->stamp.at));
}

void ConsensusView::leaveEvent(QEvent*) {
    focus_.setCursor({});
}

}  // namespace rondo::ui
