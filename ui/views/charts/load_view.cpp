#include "ui/views/charts/load_view.h"

#include <QMouseEvent>
#include <QPainter>
#include <QPolygonF>
#include <algorithm>
#include <array>
#include <cmath>

#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/run/store/fault_times.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

struct Percentile {
    QString name;
    double ServingPoint::*latency;
    RunStyle style;
};

/// The projector shows only the first.
std::vector<Percentile> percentilesIn(const Theme& theme) {
    std::vector<Percentile> all{
        {QStringLiteral("p95"), &ServingPoint::p95, RunStyle::current(theme)},
        {QStringLiteral("p50"), &ServingPoint::p50, {theme.good, {}, theme.lineWidth * 0.8}},
        {QStringLiteral("p99"), &ServingPoint::p99, {faded(theme.accent, 110), {}, 1}}};
    if (theme.sparse) all.resize(1);
    return all;
}

RunStyle queueTheoryStyle(const Theme& theme) {
    return {theme.text, {5, 3}, theme.lineWidth * 0.7};
}

constexpr double kLeastMs = 1e-6;

double stepHeight(const ServingPoint& point, bool replicas) {
    return replicas ? point.replicas : static_cast<double>(point.waiting);
}

}  // namespace

LoadView::LoadView(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent), store_(store), focus_(focus) {
    setMouseTracking(true);
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Latency and queue length over time"));
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state || changes.has<ServingMeasured, FaultHappened>()) update();
    });
    connect(&focus_, &Focus::cursorChanged, this, [this] {
        setAccessibleDescription(focus_.cursor() ? wordsAt(*focus_.cursor()) : QString());
        update();
    });
}

void LoadView::setPreparing(bool on) {
    if (std::exchange(isPreparing_, on) != on) update();
}

void LoadView::setKept(const KeptRuns& kept) {
    kept_ = &kept;
    connect(&kept, &KeptRuns::changed, this, [this] {
        previousNames_ = kept_->previousNames(store_);
        update();
    });
}

std::span<const ServingPoint> LoadView::previous() const {
    const auto run = kept_ ? kept_->previous(store_) : nullptr;
    return run ? std::span(run->servingPoints) : std::span<const ServingPoint>();
}

std::vector<LoadView::Band> LoadView::bands() const {
    const ServingHistory& serving = store_.serving();
    std::vector<Band> all{Band::Latency, Band::Waiting};
    if (serving.leastReplicas() != serving.mostReplicas()) all.push_back(Band::Replicas);
    return all;
}

std::optional<double> LoadView::theoryOf(Band band) const {
    const auto& theory = store_.prediction().serving;
    if (!theory || band == Band::Replicas) return {};
    const auto value = band == Band::Latency ? theory->latencyMs.mean : theory->meanQueue;
    return value && std::isfinite(*value) && *value > 0 ? value : std::nullopt;
}

RunLegend LoadView::legend() const {
    if (store_.serving().empty()) return {};
    std::vector<RunLegend::Entry> entries;
    for (const Percentile& one : percentilesIn(theme())) entries.push_back({{one.name}, one.style});
    if (!previous().empty()) entries.push_back({previousNames_, RunStyle::previous(theme())});
    if (theoryOf(Band::Latency) || theoryOf(Band::Waiting))
        entries.push_back({{tr("theoretical mean"), tr("theory")}, queueTheoryStyle(theme())});
    return {entries, width() - 2.0 * theme().space(3), 2, theme()};
}

ChartHeader LoadView::headerOf(Band band) const {
    const std::array titles{tr("Latency"), tr("Queue length"), tr("Replicas")};
    ChartHeader header{{titles[static_cast<std::size_t>(band)]}};
    const ServingHistory& serving = store_.serving();
    if (serving.empty()) return header;
    // A percentile of a few requests can lie far from that of the whole run.
    if (band == Band::Latency) header.titles.prepend(tr("Latency per interval"));
    const ServingPoint* chosen = focus_.cursor() ? serving.at(*focus_.cursor()) : nullptr;
    // The last moments of a run, in which the queue drains, say little about it.
    if (const auto whole = servingFigures(store_);
        !chosen && store_.over() && whole && band != Band::Replicas) {
        const auto value = band == Band::Latency ? whole->latencyMs.p95 : whole->meanQueue;
        if (value) header.value = band == Band::Latency ? millisecondsText(*value) : numberText(*value, 0.1);
        header.details = {band == Band::Latency ? tr("p95 of the run") : tr("mean")};
        return header;
    }
    const ServingPoint& point = chosen ? *chosen : serving.points().back();
    header.value = band == Band::Latency ? millisecondsText(point.p95)
                                         : wholeText(stepHeight(point, band == Band::Replicas));
    if (band == Band::Latency) header.details = {tr("p95 at %1").arg(durationText(point.end)), tr("p95")};
    return header;
}

PlotFrame LoadView::frameOf(Band band) const {
    const auto all = bands();
    const auto place = static_cast<double>(std::find(all.begin(), all.end(), band) - all.begin());
    const QFontMetricsF metrics(captionFont(theme()));
    const double title = ChartHeader::heightIn(theme()) + metrics.height() / 2 + 1, top = theme().space(2);
    const double left = theme().space(3) + metrics.horizontalAdvance(QStringLiteral("500 ms")) + 7;
    const double below = metrics.height() + legend().height() + theme().space(1);
    const double each = (height() - top - below) / static_cast<double>(all.size());
    PlotFrame frame;
    frame.area = QRectF(left, top + place * each + title, std::max(1.0, width() - left - theme().space(4)),
                        std::max(1.0, each - title - theme().space(3)))
                     .toRect();
    const auto& points = store_.serving().points();
    if (points.empty()) return frame;
    frame.xHigh = std::max(points.back().end, 1e-9);
    if (band != Band::Latency) {
        double most = 1;
        for (const ServingPoint& point : points)
            most = std::max(most, stepHeight(point, band == Band::Replicas));
        frame.yHigh = most * 1.1;
        return frame;
    }
    double least = HUGE_VAL, most = 0;
    for (const ServingPoint& point : points) {
        if (std::isfinite(point.p50)) least = std::min(least, std::max(point.p50, kLeastMs));
        if (std::isfinite(point.p99)) most = std::max(most, point.p99);
    }
    for (const ServingPoint& point : previous()) {
        if (!std::isfinite(point.p95) || point.end > frame.xHigh) continue;
        least = std::min(least, std::max(point.p95, kLeastMs));
        most = std::max(most, point.p95);
    }
    if (most <= 0) return frame;
    frame.yIsPower = true;
    frame.yLow = std::log10(std::min(least, most)) - 0.1;
    frame.yHigh = std::max(std::log10(most) + 0.1, frame.yLow + 0.5);
    return frame;
}

void LoadView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    const auto all = bands();
    for (const Band band : all) paintBand(painter, band, frameOf(band));
    if (store_.serving().empty()) return;
    const RunLegend key = legend();
    key.paint(painter, QPointF(theme().space(3), height() - theme().space(2) - key.height()), theme());
}

void LoadView::paintBand(QPainter& painter, Band band, const PlotFrame& frame) const {
    const bool last = band == bands().back();
    const double header = ChartHeader::heightIn(theme()), margin = theme().space(3);
    const QRectF row(margin, frame.area.top() - header - QFontMetricsF(captionFont(theme())).height() / 2 - 1,
                     width() - 2 * margin, header);
    headerOf(band).paint(painter, row, theme());
    if (store_.serving().empty())
        return paintEmptyPlot(painter, QRectF(margin, frame.area.top(), row.width(), frame.area.height()),
                              store_.hasRun() || isPreparing_ ? tr("Waiting for the first response")
                                                              : tr("Press Run to see this curve."),
                              theme());
    frame.paintAxes(
        painter, theme(),
        [last](double seconds, double step) {
            return !last ? QString() : seconds == 0 ? QStringLiteral("0") : timeText(seconds, step);
        },
        [&](double value, double step) {
            if (frame.yIsPower) return millisecondsText(std::pow(10, value));
            return step < 1 && value != std::floor(value) ? QString() : countText(std::llround(value));
        });
    band == Band::Latency ? paintLatencies(painter, frame) : paintSteps(painter, frame, band);
    paintTheory(painter, frame, band);
    const QRectF& area = frame.area;
    if (band == Band::Latency) {
        const auto xOf = [&](double seconds) { return frame.xOf(seconds); };
        paintFaults(painter,
                    FaultLayout::of(timesOf(store_.faults()), xOf, frame.xHigh, area.left(), area.right()),
                    store_.faults(), RankNames::of(store_), area, theme());
    }
    if (focus_.cursor() && *focus_.cursor() <= frame.xHigh)
        painter.fillRect(QRectF(std::round(frame.xOf(*focus_.cursor())), area.top(), 1, area.height()),
                         theme().accent);
}

void LoadView::paintLatencies(QPainter& painter, const PlotFrame& frame) const {
    if (!frame.yIsPower) return;
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    const auto draw = [&](std::span<const ServingPoint> points, const Percentile& percentile) {
        QPolygonF line;
        for (const ServingPoint& point : points) {
            const double ms = point.*percentile.latency;
            if (!std::isfinite(ms) || point.end > frame.xHigh) continue;
            const QPointF at(frame.xOf((point.begin + point.end) / 2),
                             frame.yOf(std::log10(std::max(ms, kLeastMs))));
            // Points that are too close to tell apart are joined into their worst latency.
            if (line.isEmpty() || at.x() - line.last().x() >= theme().space(1))
                line << at;
            else
                line.last().setY(std::min(line.last().y(), at.y()));
        }
        painter.setPen(percentile.style.pen());
        if (line.size() > 1) painter.drawPolyline(line);
        if (line.size() == 1) painter.drawEllipse(line.first(), 1, 1);
    };
    draw(previous(), {{}, &ServingPoint::p95, RunStyle::previous(theme())});
    for (const Percentile& percentile : percentilesIn(theme())) draw(store_.serving().points(), percentile);
    painter.restore();
}

void LoadView::paintSteps(QPainter& painter, const PlotFrame& frame, Band band) const {
    const bool replicas = band == Band::Replicas;
    const QColor colour = replicas ? theme().load : theme().accent;
    QPolygonF line;
    for (const ServingPoint& point : store_.serving().points()) {
        const double y = frame.yOf(stepHeight(point, replicas));
        line << QPointF(frame.xOf(point.begin), y) << QPointF(frame.xOf(point.end), y);
    }
    QPolygonF under = line;
    under << QPointF(line.last().x(), frame.area.bottom()) << QPointF(line.first().x(), frame.area.bottom());
    painter.setPen(Qt::NoPen);
    painter.setBrush(faded(colour, 50));
    painter.drawPolygon(under);
    const bool dense = static_cast<double>(line.size()) > frame.area.width();
    painter.setPen(QPen(colour, dense ? 1 : theme().lineWidth));
    painter.setBrush(Qt::NoBrush);
    painter.drawPolyline(line);
}

void LoadView::paintTheory(QPainter& painter, const PlotFrame& frame, Band band) const {
    const auto value = theoryOf(band);
    if (!value) return;
    const double at = frame.yIsPower ? std::log10(*value) : *value;
    if (at < frame.yLow || at > frame.yHigh) return;
    const double y = std::round(frame.yOf(at)) + 0.5;
    painter.setPen(queueTheoryStyle(theme()).pen());
    painter.drawLine(QPointF(frame.area.left(), y), QPointF(frame.area.right(), y));
}

QString LoadView::wordsAt(double seconds) const {
    const ServingPoint* point = store_.serving().at(seconds);
    if (!point) return {};
    QString words =
        tr("At %1: %2 waiting")
            .arg(timeText(seconds, std::max(store_.duration(), 1e-6) / 1000), countText(point->waiting));
    if (std::isfinite(point->p95)) words += tr(", p95 latency %1").arg(millisecondsText(point->p95));
    if (bands().size() > 2)
        words += QStringLiteral(", ") + countedText(point->replicas, tr("1 replica"), tr("%1 replicas"));
    return words;
}

void LoadView::mouseMoveEvent(QMouseEvent* event) {
    const PlotFrame frame = frameOf(Band::Latency);
    const double x = event->position().x();
    const bool inside = !store_.serving().empty() && x >= frame.area.left() && x <= frame.area.right();
    focus_.setCursor(inside ? std::optional(frame.xAt(x)) : std::nullopt);
}

void LoadView::leaveEvent(QEvent*) {
    focus_.setCursor({});
}

Sheet LoadView::sheet() const {
    Sheet sheet{
        {QStringLiteral("from_seconds"), QStringLiteral("to_seconds"), QStringLiteral("asked"),
         QStringLiteral("answered"), QStringLiteral("waiting"), QStringLiteral("replicas"),
         QStringLiteral("starting_up"), QStringLiteral("utilisation"), QStringLiteral("latency_p50_ms"),
         QStringLiteral("latency_p95_ms"), QStringLiteral("latency_p99_ms")},
        {}};
    const auto known = [](double ms) { return std::isfinite(ms) ? cellOf(ms) : QString(); };
    for (const ServingPoint& point : store_.serving().points())
        sheet.rows.push_back({cellOf(point.begin), cellOf(point.end), cellOf(point.asked),
                              cellOf(point.answered), cellOf(point.waiting), cellOf(point.replicas),
                              cellOf(point.startingUp), cellOf(point.busy), known(point.p50),
                              known(point.p95), known(point.p99)});
    return sheet;
}

}  // namespace rondo::ui
