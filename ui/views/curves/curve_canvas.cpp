#include "ui/views/curves/curve_canvas.h"

#include <QAbstractButton>
#include <QHelpEvent>
#include <QMouseEvent>
#include <QToolTip>
#include <QWheelEvent>
#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "ui/kit/controls.h"

namespace rondo::ui {

namespace {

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
    : Themed(parent),
      store_(store),
      focus_(focus),
      metrics_(store, focus, *this),
      curves_(std::make_unique<RunCurves>()) {
    setAccessibleName(tr("Plots of the run"));
    setAttribute(Qt::WA_NoMousePropagation, false);  // so that a right click reaches the panel's menu
    makeTitleButtons();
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
    connect(&metrics_, &MetricsFeed::changed, this, [this] {
        pixelsAreStale_ = true;
        redraw_.start();
    });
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
    if (settings.options.along != settings_.options.along) zoom_.reset();
    settings_ = settings;
    invalidate(true);
}

void CurveCanvas::setPreview(const ResolvedRun& next) {
    metrics_.setPreview(next);
    if (!store_.hasRun()) invalidate(true);
}

void CurveCanvas::setPlots(std::vector<CurveQuantity> plots) {
    choice_.setPlots(std::move(plots));
    invalidate(false);
}

void CurveCanvas::reveal(CurveQuantity quantity) {
    scene();
    choice_.reveal(quantity, plottedRuns());
    invalidate(false);
}

void CurveCanvas::reset() {
    choice_.forgetReplacements();
    zoom_.reset();
    invalidate(false);
}

void CurveCanvas::mirror(const CurveCanvas& shown) {
    for (QAbstractButton* button : titleButtons_) button->hide();
    metrics_.mirror(shown.metrics_);
    choice_ = shown.choice_;
    zoom_ = shown.zoom_;
    keepsAllPlots_ = shown.isVisible();
    if (keepsAllPlots_) {
        std::vector<CurveQuantity> plots(shown.scene().charts.size());
        std::ranges::transform(shown.scene().charts, plots.begin(), &CurveChart::quantity);
        choice_.forgetReplacements();
        choice_.setPlots(std::move(plots));
    }
    invalidate(true);
}

bool CurveCanvas::isExported() const {
    return titleButtons_.front()->isHidden();
}

void CurveCanvas::showAlone(CurveQuantity quantity) {
    showsReadouts_ = false;
    choice_.forgetReplacements();
    choice_.setPlots({quantity});
    invalidate(true);
}

CurveQuantity CurveCanvas::mainPlot(std::span<const Metric> preferred) const {
    scene();
    const std::vector<CurveQuantity> plots = choice_.plots(plottedRuns());
    std::vector<std::optional<CurveQuantity>> wanted{choice_.latestWanted()};
    for (const Metric metric : preferred) wanted.push_back(quantityWithColumn(infoOf(metric).column));
    wanted.append_range(std::array{CurveQuantity::Accuracy, CurveQuantity::Auc, CurveQuantity::R2});
    const auto found = std::ranges::find_first_of(wanted, plots);
    return found == wanted.end() ? plots.front() : **found;
}

std::vector<CurveQuantity> CurveCanvas::offeredPlots() const {
    scene();
    return PlotChoice::offered(plottedRuns());
}

const RunSpec& CurveCanvas::shownSpec() const {
    return store_.hasRun() || !metrics_.preview() ? store_.spec() : metrics_.preview()->spec();
}

void CurveCanvas::setKept(const KeptRuns& kept) {
    kept_ = &kept;
    connect(&kept, &KeptRuns::changed, this, [this] { invalidate(true); });
    invalidate(true);
}

void CurveCanvas::onChanged(const RunStore::Changes& changes) {
    // The steps before a fork arrive before it is known that they are not the run's own.
    if (changes.reset || changes.has<RunBranched>()) curves_ = std::make_unique<RunCurves>();
    if (changes.reset) zoom_.reset();
    if (!changes.reset && !changes.state &&
        !changes.has<StepCompleted, Evaluated, TrustMeasured, ConsensusMeasured, PredictionsCounted,
                     FaultHappened, Notice, RunBranched, WorldChanged>())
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

const CurveChart* CurveCanvas::chartAt(QPointF point) const {
    for (const CurveChart& chart : scene().charts)
        if (chart.frame.area.contains(point)) return &chart;
    return nullptr;
}

bool CurveCanvas::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QCustomPlot::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QToolTip::showText(help->globalPos(), plainTip(tipAt(help->pos())), this);
    return true;
}

void CurveCanvas::mouseMoveEvent(QMouseEvent* event) {
    const CurveChart* chart = chartAt(event->position());
    if (chart && QToolTip::isVisible())
        QToolTip::showText(event->globalPosition().toPoint(), plainTip(tipAt(event->position())), this);
    if (!chart || store_.steps().empty()) return focus_.setCursor({});
    focus_.setCursor(momentAt(chart->frame.xAt(event->position().x())));
}

void CurveCanvas::wheelEvent(QWheelEvent* event) {
    constexpr double kZoomPerNotch = 1.25, kNotch = 120, kMaxZoom = 50, kPanPerNotch = 0.1;
    const CurveChart* chart = chartAt(event->position());
    if (!chart || (scene_.current.empty() && scene_.compared.empty())) return event->ignore();
    const PlotFrame& frame = chart->frame;
    const double whole = rightEnd(), before = frame.xHigh - frame.xLow, x = frame.xAt(event->position().x());
    const double width =
        std::max(whole / kMaxZoom, before * std::pow(kZoomPerNotch, -event->angleDelta().y() / kNotch));
    zoom_.reset();
    if (width < whole) {
        const double pan = kPanPerNotch * width * event->angleDelta().x() / kNotch;
        const double low = std::clamp(x - (x - frame.xLow) * width / before - pan, 0.0, whole - width);
        zoom_ = {low, low + width};
    }
    invalidate(false);
    event->accept();
}

void CurveCanvas::leaveEvent(QEvent*) {
    focus_.setCursor({});
}

}  // namespace rondo::ui
