#include "ui/views/comparison/learning_plots.h"

#include <QGridLayout>
#include <QLabel>
#include <QPushButton>
#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "engine/studies/learning_curves.h"
#include "ui/kit/number_text.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/tr.h"
#include "ui/views/curves/curve_points.h"

namespace rondo::ui {

namespace {

MeanAndRange curveOverSeeds(const RunOutcome& run, Metric metric, CurveAxis axis) {
    std::vector<std::vector<CurveXY>> curves;
    for (const RunOutcome* seed : run.seeds()) {
        std::vector<CurveXY>& curve = curves.emplace_back();
        for (const LearningPoint& point : learningCurve(*seed, metric, axis))
            curve.push_back({point.x, point.y});
    }
    return MeanAndRange::of(curves);
}

/// The values at `wanted`, on straight lines between those at `xs`, and NaN outside of them.
std::vector<double> resampled(const std::vector<double>& xs, const std::vector<double>& values,
                              const std::vector<double>& wanted) {
    std::vector<double> found(wanted.size(), std::numeric_limits<double>::quiet_NaN());
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        const auto next = static_cast<std::size_t>(std::ranges::lower_bound(xs, wanted[i]) - xs.begin());
        if (next < xs.size() && xs[next] == wanted[i])
            found[i] = values[next];
        else if (next > 0 && next < xs.size())
            found[i] = std::lerp(values[next - 1], values[next],
                                 (wanted[i] - xs[next - 1]) / (xs[next] - xs[next - 1]));
    }
    return found;
}

ChartSpec learningChart(const LearningFigure& figure, CurveAxis axis, const QString& xTitle) {
    constexpr int kMinPoints = 32;  // with fewer, the chart would mark each of them
    const Metric metric = figure.metric;
    ChartSpec chart{.x = {xTitle,
                          [axis](double x) {
                              return axis == CurveAxis::Seconds && x > 0 ? durationText(x)
                                                                         : countText(std::llround(x));
                          }},
                    .y = {QString::fromUtf8(infoOf(metric).label),
                          [metric](double y) { return QString::fromStdString(measureText(metric, y)); }},
                    .xs = {},
                    .series = {},
                    .placeholder = tr("These runs have too few evaluations for a curve."),
                    .hasLegend = false};
    std::vector<MeanAndRange> curves;
    double lowestStart = HUGE_VAL;
    for (const LearningFigure::Row& row : figure.rows) {
        MeanAndRange& curve = curves.emplace_back(curveOverSeeds(row.outcome, metric, axis));
        if (figure.showsDeviation) {
            std::ranges::transform(curve.mean, curve.deviation, curve.low.begin(), std::minus());
            std::ranges::transform(curve.mean, curve.deviation, curve.high.begin(), std::plus());
        }
        chart.xs.insert(chart.xs.end(), curve.x.begin(), curve.x.end());
        if (!curve.mean.empty()) lowestStart = std::min(lowestStart, std::ranges::max(curve.mean));
    }
    if (chart.xs.empty()) return chart;
    const double end = std::ranges::max(chart.xs);
    for (int i = 0; i < kMinPoints; ++i) chart.xs.push_back(end * i / kMinPoints);
    std::ranges::sort(chart.xs);
    chart.xs.erase(std::unique(chart.xs.begin(), chart.xs.end()), chart.xs.end());
    for (std::size_t i = 0; i < curves.size(); ++i) {
        const MeanAndRange& curve = curves[i];
        ChartSeries& series = chart.series.emplace_back(
            ChartSeries{figure.rows[i].name, resampled(curve.x, curve.mean, chart.xs)});
        series.slot = figure.rows[i].slot.value_or(static_cast<int>(i));
        // A loss that explodes must not flatten the other curves.
        constexpr double kMaxLossRatio = 5;
        if (!isScore(metric))
            std::ranges::replace_if(
                series.values, [&](double loss) { return loss > kMaxLossRatio * lowestStart; },
                std::numeric_limits<double>::quiet_NaN());
        // Nor must an R² far below 0, which is drawn on the axis.
        for (double& value : series.values) value = std::max(value, 0.0);
        if (figure.rows[i].outcome.repeats.empty()) continue;
        series.low = resampled(curve.x, curve.low, chart.xs);
        series.high = resampled(curve.x, curve.high, chart.xs);
        for (auto* edge : {&series.low, &series.high})
            for (double& value : *edge) value = std::clamp(value, 0.0, isScore(metric) ? 1 : HUGE_VAL);
    }
    if (isScore(metric)) chart.y.end = 1;
    return chart;
}

}  // namespace

LearningPlots::LearningPlots(QWidget* parent)
    : Themed(parent),
      grid_(new QGridLayout(this)),
      axis_(new SegmentedControl(tr("Horizontal axis"), {tr("Samples"), tr("Rounds")}, this)) {
    setAccessibleName(tr("Learning curves"));
    setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    for (std::size_t i = 0; i < charts_.size(); ++i) {
        const int column = static_cast<int>(i);
        auto* head = new QHBoxLayout;
        head->addWidget(titles_[i] = styledLabel({}, TextStyle::Title, this), 1);
        if (i == 0) head->addWidget(axis_);
        grid_->addLayout(head, 0, column);
        grid_->addWidget(charts_[i] = new LineChart(this), 1, column);
        titles_[i]->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
        grid_->setColumnStretch(column, 1);
    }
    grid_->setRowStretch(1, 1);
    axis_->setCurrent(0);
    axis_->hide();
    connect(axis_, &SegmentedControl::chosen, this, &LearningPlots::showCharts);
}

void LearningPlots::setCountsRounds(bool on, bool isOffered) {
    axis_->setCurrent(on ? 1 : 0);
    offersAxis_ = isOffered;
}

bool LearningPlots::countsRounds() const {
    return axis_->current() == 1;
}

void LearningPlots::present(LearningFigure figure) {
    // Each seed trains on other numbers of samples, so only rounds show a study's curves to their ends.
    if (offersAxis_ && figure.showsDeviation != figure_.showsDeviation)
        axis_->setCurrent(figure.showsDeviation ? 1 : 0);
    figure_ = std::move(figure);
    showCharts();
    themeChanged();
}

void LearningPlots::showCharts() {
    const bool areFederated = std::ranges::all_of(
        figure_.rows, [](const LearningFigure::Row& row) { return traitsOf(row.outcome.spec).hasClients(); });
    axis_->setVisible(areFederated && offersAxis_);
    const bool byRounds = areFederated && countsRounds();
    const bool isSimulated = std::ranges::all_of(figure_.rows, [](const LearningFigure::Row& row) {
        return row.outcome.spec.runOn == RunOn::Virtual;
    });
    const QString quantity = QString::fromUtf8(infoOf(figure_.metric).label);
    titles_[0]->setText((byRounds ? tr("%1 by rounds") : tr("%1 by samples")).arg(quantity));
    titles_[1]->setText(tr("%1 by time").arg(quantity));
    charts_[0]->present(byRounds ? learningChart(figure_, CurveAxis::Steps, tr("Rounds"))
                                 : learningChart(figure_, CurveAxis::Samples, tr("Training samples")));
    charts_[1]->present(
        learningChart(figure_, CurveAxis::Seconds, isSimulated ? tr("Simulated time") : tr("Time")));
}

void LearningPlots::themeChanged() {
    grid_->setHorizontalSpacing(theme().space(4));
    grid_->setVerticalSpacing(theme().space(1));
    fillTable();
    fitLegend();
}

void LearningPlots::fillTable() {
    if (table_) {
        grid_->removeWidget(table_);
        table_->hide();
        std::exchange(table_, nullptr)->deleteLater();  // one of its buttons may be the caller
    }
    if (figure_.heads.isEmpty()) return;
    table_ = new QWidget(this);
    auto* cells = new QGridLayout(table_);
    cells->setContentsMargins(0, 0, 0, 0);
    cells->setHorizontalSpacing(theme().space(4));
    cells->setVerticalSpacing(theme().sparse ? 0 : theme().space(1));
    cells->setColumnStretch(1, 1);
    const auto addLine = [&](int line, const QStringList& texts, TextStyle style) {
        for (int i = 0; i < texts.size(); ++i) {
            QLabel* cell = styledLabel(texts[i], style);
            cell->setWordWrap(i == 0);
            if (i > 0) cell->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
            cells->addWidget(cell, line, i + 1);
        }
    };
    addLine(0, figure_.heads, TextStyle::Caption);
    for (std::size_t i = 0; i < figure_.rows.size(); ++i) {
        const LearningFigure::Row& row = figure_.rows[i];
        const int line = static_cast<int>(i) + 1;
        auto* swatch = new QLabel;
        swatch->setPixmap(RunStyle::of(line - 1, theme())
                              .swatch(theme(), devicePixelRatioF(), !row.outcome.repeats.empty()));
        cells->addWidget(swatch, line, 0);
        addLine(line, QStringList{row.name} + row.cells, TextStyle::Body);
        if (row.use.isEmpty()) continue;
        QPushButton* use = styledButton(tr("Use this"), ButtonStyle::Link);
        use->setToolTip(tr("%1, and run again").arg(row.use));
        use->setAccessibleName(row.use);
        connect(use, &QPushButton::clicked, this, [this, i] { Q_EMIT rowUsed(i); });
        cells->addWidget(use, line, static_cast<int>(figure_.heads.size()) + 1);
    }
    grid_->addWidget(table_, 2, 0, 1, 2);
    table_->show();
}

void LearningPlots::fitLegend() {
    std::vector<RunLegend::Entry> entries;
    for (std::size_t i = 0; i < figure_.rows.size() && figure_.heads.isEmpty(); ++i) {
        const LearningFigure::Row& row = figure_.rows[i];
        entries.push_back({{tr("%1: %2").arg(row.name, row.cells.join(QStringLiteral(", "))), row.name},
                           RunStyle::of(row.slot.value_or(static_cast<int>(i)), theme()),
                           !row.outcome.repeats.empty()});
    }
    if (std::ranges::any_of(entries, &RunLegend::Entry::band))
        entries.push_back({{figure_.showsDeviation ? tr("Bands show ± one standard deviation")
                                                   : tr("Bands show the range over the seeds")},
                           {}});
    legend_ = RunLegend(entries, width(), 4, theme());
    grid_->setContentsMargins(0, qRound(legend_.height()) + theme().space(1), 0, 0);
    update();
}

void LearningPlots::resizeEvent(QResizeEvent* /*event*/) {
    fitLegend();
}

void LearningPlots::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    legend_.paint(painter, {}, theme());
}

}  // namespace rondo::ui
