// CurveCanvas: which plots it shows, and where.
#include <QFontMetricsF>
#include <QRegularExpression>
#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/results/class_scores.h"
#include "ui/run/store/data_names.h"
#include "ui/views/curves/curve_canvas.h"

namespace rondo::ui {

namespace {

/// The distances around the plots of a grid, in pixels.
struct PlotSpacing {
    static constexpr double kFullHeight = 120;  ///< of each of more than two plots
    double line, header, note, labels, down, across, minWidth;

    explicit PlotSpacing(const Theme& theme)
        : line(std::ceil(QFontMetricsF(captionFont(theme)).height())),
          header(ChartHeader::heightIn(theme)),
          note(line + 1),
          labels(line + 6),
          down(theme.space(2)),
          across(theme.space(4)),
          minWidth(theme.space(46)) {}

    double heightAroundPlots(int rows) const { return rows * (header + note + down) - down + labels; }
    /// The width of a plot with its labels, and the height of its data area.
    QSizeF cell(QSizeF space, std::size_t plots, int columns) const {
        const int rows = (static_cast<int>(plots) + columns - 1) / columns;
        return {(space.width() + across) / columns - across,
                std::floor((space.height() - heightAroundPlots(rows)) / rows)};
    }
    /// The number of columns that gives these plots the best shape; empty if they would be too small.
    std::optional<int> columnsFor(QSizeF space, std::size_t plots, bool mustFit) const {
        constexpr double kAspect = 1.7;
        std::optional<int> best;
        double largest = -HUGE_VAL;
        for (int columns = 1; std::cmp_less_equal(columns, plots); ++columns) {
            const QSizeF size = cell(space, plots, columns);
            const bool fillsRows = static_cast<int>(plots) % columns == 0;
            const bool fits = fillsRows && size.width() >= minWidth &&
                              size.height() >= (plots > 2 ? kFullHeight : 2 * line);
            const double extent = std::min(size.width() / kAspect, size.height());
            if ((!fits && !mustFit) || extent <= largest) continue;
            largest = extent;
            best = columns;
        }
        return best;
    }
};

/// Adds a last name to each entry: "1F1B pipeline" for "1F1B pipeline, 4 stages", unless another name begins
/// the same way.
std::vector<RunLegend::Entry> withShortNames(std::vector<RunLegend::Entry> entries) {
    static const QRegularExpression separator(QStringLiteral(" · |, "));
    QStringList beginnings;
    for (const RunLegend::Entry& entry : entries) beginnings << entry.names.last().section(separator, 0, 0);
    for (qsizetype i = 0; i < beginnings.size(); ++i)
        if (beginnings.count(beginnings[i]) == 1) entries[static_cast<std::size_t>(i)].names << beginnings[i];
    return entries;
}

}  // namespace

const CurveCanvas::Scene& CurveCanvas::scene() const {
    if (!currentIsStale_ && laidOutFor_ == size()) return scene_;
    if (std::exchange(comparedAreStale_, false)) {
        scene_.current = {{tr("this run")}, RunStyle::current(theme())};
        scene_.compared.clear();
        if (kept_) scene_.compared = comparedRuns(*kept_, store_, settings_.options, theme(), scene_.current);
        std::erase_if(scene_.compared, [this](const PlottedRun& run) {
            return run[CurveQuantity::Progress].line.empty() == shownSpec().weights.modelled;
        });
    }
    currentIsStale_ = false;
    laidOutFor_ = size();
    const PlotChoice::Runs runs = plottedRuns();
    std::vector<CurveQuantity> quantities = choice_.plots(runs);
    PlotOptions options = settings_.options;
    options.quantities.reset();
    for (const CurveQuantity quantity : quantities)
        options.quantities.set(indexOf(quantity)).set(indexOf(infoOf(quantity).companion.value_or(quantity)));
    if (const int row = scene_.current.row; !scene_.current.names.isEmpty()) {
        scene_.current = PlottedRun::of(*curves_, options, scene_.current.names, scene_.current.style);
        scene_.current.row = row;
    }

    const int margin = theme().space(3);
    const QRectF space =
        layOutFooter(QRectF(rect()).adjusted(margin, theme().space(2), -margin, -theme().space(1)));
    const PlotSpacing spacing(theme());
    const auto columnsFor = [&](std::size_t plots) {
        // A legend makes the plots lower, but does not displace any of four.
        const double legend = plots > 2 ? std::min(scene_.legend.height(), space.height() / 5) : 0;
        return spacing.columnsFor(space.size() + QSizeF(0, legend), plots, keepsAllPlots_ || plots == 1);
    };
    std::optional<int> columns;
    while (!(columns = columnsFor(quantities.size())))
        quantities = choice_.plots(runs, quantities.size() - 1);
    layOutCharts(space, quantities, *columns);
    return scene_;
}

std::vector<const PlottedRun*> CurveCanvas::allRuns() const {
    std::vector<const PlottedRun*> runs;
    if (!scene_.current.names.isEmpty()) runs.push_back(&scene_.current);
    for (const PlottedRun& run : scene_.compared) runs.push_back(&run);
    return runs;
}

PlotChoice::Runs CurveCanvas::plottedRuns() const {
    PlotChoice::Runs runs{shownSpec(), {}, curves_->hasRateSchedule()};
    for (std::size_t index = 0; index < kQuantities; ++index) {
        const auto quantity = static_cast<CurveQuantity>(index);
        runs.occurring[index] =
            !(*curves_)[quantity].empty() || std::ranges::any_of(scene_.compared, [&](const PlottedRun& run) {
                return !run.isPrevious && !run[quantity].line.empty();
            });
    }
    runs.hasRateSchedule |= std::ranges::any_of(scene_.compared, &PlottedRun::hasRateSchedule);
    const auto& next = metrics_.preview();
    runs.isRegression =
        store_.hasRun() || !next ? mainScoreOf(store_) == Metric::TestR2 : next->data().shape.isRegression();
    if (const auto& counted = store_.all<PredictionsCounted>();
        !counted.empty() && runs.occurring[indexOf(CurveQuantity::Auc)])
        runs.hasRareClass = hasRareClass(majorityFraction(ConfusionMatrix(counted.back()).byClass()));
    runs.isAboutSpeed = kept_ && !kept_->question().measure.empty() && kept_->question().isAboutSpeed();
    return runs;
}

double CurveCanvas::rightEnd() const {
    const Along along = settings_.options.along;
    double right = scene_.current.right;
    // During a run the axis already reaches the planned end, so that it shows the progress.
    if (store_.hasRun() && !store_.over()) {
        const Prediction& theory = store_.prediction();
        const auto steps = static_cast<double>(store_.started()->plannedSteps);
        const double planned = along == Along::Steps    ? steps
                               : along == Along::Epochs ? steps / curves_->stepsPerEpoch()
                               : along == Along::Seconds
                                   ? theory.seconds.value_or(0)
                                   : steps * static_cast<double>(theory.payloadPerStep());
        const double step = tickStep(right, 5);
        right = planned >= right || step == 0 ? planned : std::ceil(right / step) * step;
    }
    // The previous run was not asked for, so it must not squeeze the current one into a corner.
    constexpr double kMaxStretch = 8;
    const double limit = right > 0 ? kMaxStretch * right : HUGE_VAL;
    for (const PlottedRun& run : scene_.compared)
        right = std::max(right, run.isPrevious ? std::min(run.right, limit) : run.right);
    return right > 0 && std::isfinite(right) ? 1.01 * right : 1;
}

QRectF CurveCanvas::layOutFooter(QRectF space) const {
    const auto take = [&space](double height) {
        space.setBottom(space.bottom() - height);
        return QRectF(space.left(), space.bottom(), space.width(), height);
    };
    const QFont font = captionFont(theme());
    const double line = QFontMetricsF(font).height();
    scene_.note = take(shownSpec().weights.modelled ? line + 2 : 0);
    std::vector<RunLegend::Entry> entries, numbers{{{tr("Rows in Compare:")}, {}}};
    for (const PlottedRun* run : allRuns()) {
        if (run == &scene_.current && (!store_.hasRun() || scene_.compared.empty())) continue;
        QStringList names;
        for (const QString& name : run->names)
            if (run->flag && run->flag->diverged) names << tr("%1, diverged").arg(name);
        entries.push_back({names << run->names, run->style, run->isGroup});
        numbers.push_back(
            {{run->row > 0 ? QString::number(run->row) : tr("this run")}, run->style, run->isGroup});
    }
    const double axisTitle = settings_.axisTitle.isEmpty() ? 0 : line + 2;
    const int rows = std::max(2, static_cast<int>(space.height() / 7 / line));
    scene_.legend = RunLegend(withShortNames(std::move(entries)), space.width(), rows, theme());
    // An exported image has no Compare tab beside it.
    if (scene_.legend.rows() > rows && !isExported())
        scene_.legend = RunLegend(numbers, space.width(), rows, theme());
    scene_.legendAt = take(scene_.legend.height()).topLeft();
    scene_.axisTitle = take(axisTitle);
    return space;
}

void CurveCanvas::layOutCharts(const QRectF& space, const std::vector<CurveQuantity>& quantities,
                               int columns) const {
    const auto runs = allRuns();
    const PlotSpacing spacing(theme());
    const QSizeF cell = spacing.cell(space.size(), quantities.size(), columns);
    const auto [low, high] = zoom_.value_or(std::pair(0.0, rightEnd()));
    const auto stride = static_cast<std::size_t>(columns);
    std::vector<double> gutters(stride);
    scene_.charts.clear();
    for (std::size_t i = 0; i < quantities.size(); ++i) {
        CurveChart& chart = scene_.charts.emplace_back(CurveChart{quantities[i]});
        chart.frame.xLow = low;
        chart.frame.xHigh = high;
        chart.fitY(runs, settings_.logarithmic);
        gutters[i % stride] = std::max(gutters[i % stride], chart.gutter(theme()));
    }
    for (std::size_t i = 0; i < quantities.size(); ++i) {
        CurveChart& chart = scene_.charts[i];
        const std::size_t row = i / stride, column = i % stride;
        const QPointF corner =
            space.topLeft() + QPointF(static_cast<double>(column) * (cell.width() + spacing.across),
                                      static_cast<double>(row) *
                                          (spacing.header + spacing.note + cell.height() + spacing.down));
        chart.header = QRectF(corner, QSizeF(cell.width(), spacing.header));
        chart.labelsX = i + stride >= quantities.size();
        chart.frame.area = QRectF(corner + QPointF(gutters[column], spacing.header + spacing.note),
                                  QSizeF(cell.width() - gutters[column] - theme().space(1), cell.height()))
                               .toRect();
    }
}

}  // namespace rondo::ui
