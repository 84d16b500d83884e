#include "ui/views/curves/chart_graphs.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace rondo::ui {

namespace {

const QString kCurrentLayer = QStringLiteral("main"), kComparedLayer = QStringLiteral("grid");

/// Round ticks, at most `most` of them, with the chart's labels.
class ChartTicker final : public QCPAxisTicker {
  public:
    ChartTicker(int most, bool logarithmic, PlotFrame::Words words)
        : most_(std::max(1, most)), logarithmic_(logarithmic), words_(std::move(words)) {}

  protected:
    double getTickStep(const QCPRange& range) override { return step_ = tickStep(range.size(), most_); }
    int getSubTickCount(double) override { return 0; }
    QVector<double> createTickVector(double step, const QCPRange& range) override {
        const auto ticks = logarithmic_ ? logTicks(range.lower, range.upper, most_ + 1)
                                        : ticksBetween(range.lower, range.upper, step);
        return {ticks.begin(), ticks.end()};
    }
    QString getTickLabel(double tick, const QLocale&, QChar, int) override { return words_(tick, step_); }

  private:
    int most_;
    bool logarithmic_;
    PlotFrame::Words words_;
    double step_ = 1;
};

QPen thinPenOf(const RunStyle& style, int alpha) {
    return {faded(style.colour, alpha), 1};
}

}  // namespace

ChartGraphs::ChartGraphs(QCustomPlot& plot, const CurveChart& chart, Along along, const Theme& theme)
    : plot_(plot),
      quantity_(chart.quantity),
      showsRaw_(!theme.sparse),
      rect_(new QCPAxisRect(&plot, false)),
      referenceColour_(theme.text) {
    const PlotFrame& frame = chart.frame;
    rect_->setLayer(QStringLiteral("background"));
    rect_->setAutoMargins(QCP::msNone);
    rect_->setMargins({});
    rect_->setOuterRect(frame.area.toRect());
    if (quantity_ == CurveQuantity::Backdoor) rect_->setBackground(theme.faultSoft);

    QCPAxis &x = *rect_->addAxis(QCPAxis::atBottom), &y = *rect_->addAxis(QCPAxis::atLeft);
    styleAxis(x, theme);
    styleAxis(y, theme);
    x.setRange(frame.xLow, frame.xHigh);
    x.setBasePen(QPen(theme.border, 1));
    x.setTickPen(QPen(theme.border, 1));
    x.setTickLabels(chart.labelsX);
    const int across = static_cast<int>(frame.area.width() / theme.space(along == Along::Steps ? 11 : 14));
    x.setTicker(QSharedPointer<ChartTicker>::create(
        std::clamp(across, 3, 10), false,
        [along](double value, double step) { return CurveChart::xTickText(value, step, along); }));
    y.grid()->setVisible(true);
    y.setScaleType(frame.yIsPower ? QCPAxis::stLogarithmic : QCPAxis::stLinear);
    y.setRange(frame.yIsPower ? QCPRange(std::pow(10, frame.yLow), std::pow(10, frame.yHigh))
                              : QCPRange(frame.yLow, frame.yHigh));
    const int down = std::clamp(static_cast<int>(frame.area.height() / theme.space(6)), 1, 6);
    y.setTicker(QSharedPointer<ChartTicker>::create(
        down, frame.yIsPower, [chart](double value, double step) { return chart.yTickText(value, step); }));
    rect_->update(QCPLayoutElement::upPreparation);  // CurveCanvas places it, so no layout computes its ticks
}

ChartGraphs::~ChartGraphs() {
    for (QCPGraph* graph : graphs_) plot_.removeGraph(graph);
    delete rect_;
}

void ChartGraphs::styleAxis(QCPAxis& axis, const Theme& theme) const {
    axis.setLayer(kComparedLayer);
    axis.setBasePen(Qt::NoPen);
    axis.setTickPen(Qt::NoPen);
    axis.setTickLength(0, 3);
    axis.setTickLabelPadding(2);
    axis.setTickLabelFont(captionFont(theme));
    axis.setTickLabelColor(theme.mutedText);
    axis.grid()->setLayer(kComparedLayer);
    axis.grid()->setPen(QPen(quantity_ == CurveQuantity::Backdoor ? faded(theme.fault, 50) : theme.grid, 1));
    axis.grid()->setZeroLinePen(Qt::NoPen);
}

QCPGraph* ChartGraphs::addGraph(const QString& layer) {
    QCPGraph* graph = plot_.addGraph(rect_->axis(QCPAxis::atBottom), rect_->axis(QCPAxis::atLeft));
    graph->setLayer(layer);
    graph->setAdaptiveSampling(false);  // the curves are thinned already
    return graphs_.emplace_back(graph);
}

void ChartGraphs::fill(QCPGraph& graph, const std::vector<CurveXY>& line, const QPen& pen) const {
    // A dashed line to a loss of 10¹⁴ would take minutes to draw.
    const double far = 20 * graph.valueAxis()->range().upper;
    const bool logarithmic = graph.valueAxis()->scaleType() == QCPAxis::stLogarithmic;
    QVector<QCPGraphData> data;
    for (const CurveXY& point : line) {
        const bool drawable = std::isfinite(point.y) && (point.y > 0 || !logarithmic);
        data.append({point.x, drawable ? std::clamp(point.y, -far, far) : qQNaN()});
    }
    graph.data()->set(data, true);
    graph.setPen(pen);
    graph.setScatterStyle(line.size() == 1 ? QCPScatterStyle(QCPScatterStyle::ssCircle, QPen(pen.color()),
                                                             pen.brush(), 3 * pen.widthF())
                                           : QCPScatterStyle());
}

void ChartGraphs::addCompared(const PlottedRun& run, bool isDetailed) {
    const PlottedRun::Series& series = run[quantity_];
    if (!series.low.empty()) {
        QCPGraph *low = addGraph(kComparedLayer), *high = addGraph(kComparedLayer);
        fill(*low, series.low, Qt::NoPen);
        fill(*high, series.high, Qt::NoPen);
        high->setBrush(faded(run.style.colour, 50));
        high->setChannelFillGraph(low);
    }
    if (quantity_ == CurveQuantity::TestLoss && (isDetailed || series.line.empty()))
        fill(*addGraph(kComparedLayer), run[CurveQuantity::Loss].line, thinPenOf(run.style, 120));
    if (!series.line.empty()) fill(*addGraph(kComparedLayer), series.line, run.style.pen());
}

void ChartGraphs::setCurrent(const PlottedRun& run) {
    std::size_t used = 0;
    const auto fillThin = [&](const std::vector<CurveXY>& line, const QPen& pen) {
        if (used == thin_.size()) thin_.push_back(addGraph(kCurrentLayer));
        fill(*thin_[used++], line, pen);
    };
    const auto companion = infoOf(quantity_).companion;
    if (quantity_ == CurveQuantity::Loss && showsRaw_) fillThin(run[quantity_].raw, thinPenOf(run.style, 70));
    if (quantity_ == CurveQuantity::TestLoss) {
        fillThin(run[CurveQuantity::Loss].line, thinPenOf(run.style, 170));
    } else if (companion) {
        fillThin(run[*companion].line, QPen(referenceColour_, 1, Qt::DotLine));
    } else if (quantity_ == CurveQuantity::ClientAccuracy) {
        for (const std::vector<CurveXY>& client : run.clients) fillThin(client, thinPenOf(run.style, 110));
    }
    if (!line_) line_ = addGraph(kCurrentLayer);
    fill(*line_, run[quantity_].line, run.style.pen());
}

}  // namespace rondo::ui
