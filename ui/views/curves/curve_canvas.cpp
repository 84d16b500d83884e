#include "ui/views/curves/curve_canvas.h"

#include <QHelpEvent>
#include <QMouseEvent>
#include <QToolTip>
#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"

namespace rondo::ui {

namespace {

/// The latest point of a line at or before x.
const CurveXY* pointUpTo(const std::vector<CurveXY>& line, double x) {
    const auto after = std::ranges::upper_bound(line, x, {}, &CurveXY::x);
    return after == line.begin() ? nullptr : &*std::prev(after);
}

/// Paints the titles, the legend and the marks over the curves. The plot owns it.
class CurveOverlay final : public QCPLayerable {
  public:
    CurveOverlay(QCustomPlot* plot, std::function<void(QPainter&)> paint)
        : QCPLayerable(plot, QStringLiteral("overlay")), paint_(std::move(paint)) {}

  protected:
    void applyDefaultAntialiasingHint(QCPPainter* painter) const override { painter->setAntialiasing(false); }
    void draw(QCPPainter* painter) override { paint_(*painter); }

  private:
    std::function<void(QPainter&)> paint_;
};

}  // namespace

CurveCanvas::CurveCanvas(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent), store_(store), focus_(focus), curves_(std::make_unique<RunCurves>()) {
    setAccessibleName(tr("Plots of loss and accuracy"));
    setFocusPolicy(Qt::NoFocus);
    setAutoAddPlottableToLegend(false);
    setPlottingHint(QCP::phFastPolylines);
    plotLayout()->clear();
    layer(QStringLiteral("main"))->setMode(QCPLayer::lmBuffered);
    new CurveOverlay(this, [this](QPainter& painter) { paintOverlay(painter); });
    redraw_.setSingleShot(true);
    connect(&redraw_, &QTimer::timeout, this, [this] {
        if (isVisible() && !window()->isMinimized()) redraw();
    });
    setMouseTracking(true);
    curves_->follow(store_);
    connect(&store_, &RunStore::changed, this, &CurveCanvas::onChanged);
    connect(&focus_, &Focus::cursorChanged, this, &CurveCanvas::redrawOverlay);
    connect(&focus_, &Focus::instantChanged, this, [this, shown = std::optional<std::size_t>()]() mutable {
        const auto step = focus_.instant() ? stepIndexAt(store_.steps(), *focus_.instant()) : std::nullopt;
        if (std::exchange(shown, step) != step || settings_.options.along == Along::Seconds) redrawOverlay();
    });
    connect(&focus_, &Focus::liarsHiddenChanged, this, [this] { invalidate(true); });
}

CurveCanvas::~CurveCanvas() = default;

void CurveCanvas::themeChanged() {
    setBackground(theme().panel);
    invalidate(true);
}

void CurveCanvas::setSettings(const Settings& settings) {
    settings_ = settings;
    invalidate(true);
}

void CurveCanvas::setKept(const KeptRuns& kept) {
    kept_ = &kept;
    for (const auto signal : {&KeptRuns::changed, &KeptRuns::previousForgotten})
        connect(&kept, signal, this, [this] { invalidate(true); });
    invalidate(true);
}

void CurveCanvas::onChanged(const RunStore::Changes& changes) {
    if (changes.reset) curves_ = std::make_unique<RunCurves>();
    if (!changes.reset && !changes.state &&
        !changes.has<StepCompleted, Evaluated, TrustMeasured, FaultHappened, Notice, RunBranched>())
        return;
    curves_->follow(store_);
    invalidate(changes.reset || changes.has<RunBranched>());
}

void CurveCanvas::invalidate(bool compared) {
    currentIsStale_ = true;
    comparedAreStale_ |= compared;
    if (compared) graphsGeometry_.clear();
    pixelsAreStale_ = true;
    redraw_.start();
}

double CurveCanvas::xOfStep(std::size_t index) const {
    const StepPoint& step = store_.steps()[index];
    return curves_->xOf({step.step, step.seconds, 0, static_cast<double>(step.payloadBytes), step.step + 1},
                        settings_.options.along);
}

double CurveCanvas::xOfMoment(double seconds) const {
    const auto index = stepIndexAt(store_.steps(), seconds);
    if (settings_.options.along == Along::Seconds || !index) return seconds;
    const StepPoint& step = store_.steps()[*index];
    const double before = *index == 0 ? 0 : xOfStep(*index - 1);
    const double part = (seconds - step.begin) / std::max(step.seconds - step.begin, 1e-12);
    return std::lerp(before, xOfStep(*index), std::clamp(part, 0.0, 1.0));
}

double CurveCanvas::momentAt(double x) const {
    if (settings_.options.along == Along::Seconds) return x;
    const auto& steps = store_.steps();
    const auto step = std::partition_point(steps.begin(), steps.end() - 1, [&](const StepPoint& one) {
        const auto index = static_cast<std::size_t>(&one - steps.data());
        return (xOfStep(index) + xOfStep(index + 1)) / 2 < x;
    });
    return (step->begin + step->seconds) / 2;
}

ChartHeader CurveCanvas::headerOf(const CurveChart& chart) const {
    ChartHeader header{chart.titles()};
    // Each client measures it on its own data after its own steps, so it is lower with non-IID data.
    if (chart.quantity == CurveQuantity::Loss && store_.hasRun() && traitsOf(store_.spec()).trainsLocally())
        header = {{tr("Clients' local training loss"), tr("Clients' local loss"), tr("Local loss")}};
    const ThinnedCurve& curve = (*curves_)[chart.quantity];
    if (curve.empty()) return header;
    double value = curve.last().value;
    if (const auto index = focus_.cursor() ? stepIndexAt(store_.steps(), *focus_.cursor()) : std::nullopt) {
        const StepPoint& step = store_.steps()[*index];
        const CurveXY* point = pointUpTo(scene().current[chart.quantity].line, xOfStep(*index) * (1 + 1e-9));
        if (!point) return header;
        value = chart.quantity == CurveQuantity::Loss ? step.loss : point->y;
        const QString when =
            (curves_->countsRounds() ? tr("round %1") : tr("step %1")).arg(countText(stepNumber(step.step)));
        if (&chart == &scene_.charts.front())
            header.details = {tr("%1 · %2").arg(when, durationText(step.seconds)), when};
    }
    header.value = chart.valueText(value);
    header.warning = chart.quantity == CurveQuantity::Backdoor ||
                     (chart.quantity == CurveQuantity::Loss && !(value <= curves_->ceiling()));
    return header;
}

QString CurveCanvas::summary() const {
    QStringList lines;
    for (const CurveChart& chart : scene_.charts)
        if (const ChartHeader header = headerOf(chart); !header.value.isEmpty())
            lines << tr("%1: %2").arg(header.titles.first(), header.value);
    if (scene_.current.flag) lines << scene_.current.flag->words.first();
    for (const PlottedRun::Flag& pause : pauseFlags()) lines << pause.words.first();
    if (settings_.shapeOnly) lines << shapeOnlyNote();
    return (lines << scene_.legend.texts()).join(u'\n');
}

QString CurveCanvas::tipAt(QPointF point) const {
    for (const CurveChart& chart : scene().charts)
        for (const PlottedRun::Flag& pause : pauseFlags())
            if (chart.quantity == CurveQuantity::StepTime &&
                chart.frame.area.united(chart.header).contains(point) &&
                std::abs(chart.frame.xOf(pause.x) - point.x()) < theme().space(2))
                return pause.words.first();
    const PlotFrame& frame = scene().charts.front().frame;
    if (store_.steps().empty() || !frame.area.contains(point)) return {};
    const auto pixelOf = [&](double seconds) { return frame.xOf(xOfMoment(seconds)); };
    const auto which = faultsAt(timesOf(store_.faults()), pixelOf, store_.steps().back().seconds, point.x());
    return faultTips(store_.faults(), which, store_.spec(), RankNames::of(store_));
}

bool CurveCanvas::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QCustomPlot::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QToolTip::showText(help->globalPos(), plainTip(tipAt(help->pos())), this);
    return true;
}

void CurveCanvas::mouseMoveEvent(QMouseEvent* event) {
    std::optional<double> moment;
    for (const CurveChart& chart : scene().charts)
        if (chart.frame.area.contains(event->position()) && !store_.steps().empty())
            moment = momentAt(chart.frame.xAt(event->position().x()));
    focus_.setCursor(moment);
}

void CurveCanvas::leaveEvent(QEvent*) {
    focus_.setCursor({});
}

}  // namespace rondo::ui
