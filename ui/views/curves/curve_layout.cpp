// CurveCanvas: which plots it shows, and where.
#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/run/store/outside_facts.h"
#include "ui/views/curves/curve_canvas.h"

namespace rondo::ui {

const CurveCanvas::Scene& CurveCanvas::scene() const {
    if (!currentIsStale_ && laidOutFor_ == size()) return scene_;
    if (std::exchange(comparedAreStale_, false)) {
        scene_.current = {{tr("this run")}, RunStyle::current(theme())};
        scene_.compared.clear();
        if (kept_)
            scene_.compared = comparedRuns(*kept_, store_, settings_.options, theme(), focus_.liarsHidden(),
                                           scene_.current);
        std::erase_if(scene_.compared, [this](const PlottedRun& run) {
            return run[CurveQuantity::Progress].line.empty() == settings_.shapeOnly;
        });
    }
    scene_.current = PlottedRun::of(*curves_, settings_.options, scene_.current.names, scene_.current.style);
    currentIsStale_ = false;
    laidOutFor_ = size();
    layOut();
    return scene_;
}

std::vector<const PlottedRun*> CurveCanvas::allRuns() const {
    std::vector<const PlottedRun*> runs{&scene_.current};
    for (const PlottedRun& run : scene_.compared) runs.push_back(&run);
    return runs;
}

/// The most important first.
std::vector<CurveQuantity> CurveCanvas::wantedQuantities() const {
    using enum CurveQuantity;
    if (settings_.shapeOnly) return {Progress};
    if (hasStepTimeCurve(store_))
        return (*curves_)[Loss].empty() ? std::vector{StepTime} : std::vector{StepTime, Loss};
    if (isOutside(store_.spec())) return {Loss};
    const auto runs = allRuns();
    const auto occurs = [&](CurveQuantity quantity) {
        return std::ranges::any_of(
            runs, [&](const PlottedRun* run) { return !run->isPrevious && !(*run)[quantity].line.empty(); });
    };
    std::vector wanted =
        occurs(Backdoor) ? std::vector{Backdoor, Accuracy, Loss} : std::vector{Accuracy, Loss};
    if (occurs(Epsilon)) wanted.insert(settings_.fewPlots ? wanted.end() - 1 : wanted.end(), Epsilon);
    if (std::ranges::any_of(runs, &PlottedRun::hasRateSchedule)) wanted.push_back(Rate);
    return wanted;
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
    return right > 0 && std::isfinite(right) ? right : 1;
}

void CurveCanvas::layOut() const {
    const int margin = theme().space(3);
    layOutCharts(layOutFooter(QRectF(rect()).adjusted(margin, theme().space(2), -margin, -theme().space(1))));
}

/// Places the legend and the notes at the bottom of `space`, and returns what is left.
QRectF CurveCanvas::layOutFooter(QRectF space) const {
    const auto take = [&space](double height) {
        space.setBottom(space.bottom() - height);
        return QRectF(space.left(), space.bottom(), space.width(), height);
    };
    const QFont font = captionFont(theme());
    const double line = QFontMetricsF(font).height();
    scene_.note =
        take(settings_.shapeOnly ? wrappedHeight(shapeOnlyNote().first(), font, space.width()) + line : 0);
    std::vector<RunLegend::Entry> entries;
    for (const PlottedRun* run : allRuns()) {
        if (run == &scene_.current && (!store_.hasRun() || scene_.compared.empty())) continue;
        QStringList names;
        for (const QString& name : run->names)
            if (run->flag && run->flag->diverged) names << tr("%1, diverged").arg(name);
        entries.push_back({names << run->names, run->style, run->isGroup});
    }
    const int rows = std::max(2, static_cast<int>(space.height() / 5 / line));
    scene_.legend = RunLegend(entries, space.width(), rows, theme());
    scene_.legendAt = take(scene_.legend.height()).topLeft();
    scene_.axisTitle = take(settings_.axisTitle.isEmpty() ? 0 : line + 2);
    return space;
}

void CurveCanvas::layOutCharts(const QRectF& space) const {
    const auto runs = allRuns();
    const double line = std::ceil(QFontMetricsF(captionFont(theme())).height());
    const double header = ChartHeader::heightIn(theme()), labels = line + 6, gap = theme().space(2);
    const bool flags = std::ranges::any_of(runs, [](const PlottedRun* run) { return run->flag.has_value(); });

    std::vector<CurveQuantity> quantities = wantedQuantities();
    const bool sideBySide = space.width() >= theme().space(120) && space.width() > 1.7 * space.height();
    // Beside the other plots the learning rate would take too much room, so it is a strip below the loss.
    const double stripHeight = std::max(header + labels + 3 * line, space.height() / 3);
    const bool rateStrip =
        sideBySide && space.height() >= 2 * stripHeight && std::erase(quantities, CurveQuantity::Rate) > 0;
    const double fit = sideBySide ? space.width() / theme().space(58)
                                  : (space.height() - labels) / (header + 2 * line + gap);
    quantities.resize(std::clamp<std::size_t>(static_cast<std::size_t>(std::max(0.0, fit)), 1,
                                              theme().sparse || settings_.fewPlots
                                                  ? std::min<std::size_t>(2, quantities.size())
                                                  : quantities.size()));
    std::ranges::sort(quantities);

    const auto count = static_cast<double>(quantities.size());
    if (rateStrip) quantities.push_back(CurveQuantity::Rate);

    scene_.charts.clear();
    double gutter = 0;
    for (const CurveQuantity quantity : quantities) {
        CurveChart& chart = scene_.charts.emplace_back(CurveChart{quantity});
        chart.fitY(runs, settings_.logarithmic);
        chart.frame.xHigh = 1.01 * rightEnd();
        gutter = std::max(gutter, chart.gutter(theme()));
    }
    const bool labelEach = sideBySide || space.height() / count >= (settings_.fewPlots ? 16 : 8) * line;
    const double across = sideBySide ? (space.width() + 3 * gap) / count : 0;
    const double down = sideBySide ? 0 : (space.height() + gap - (labelEach ? 0 : labels - gap)) / count;
    QRectF box(space.topLeft(),
               sideBySide ? QSizeF(across - 3 * gap, space.height()) : QSizeF(space.width(), down - gap));
    for (CurveChart& chart : scene_.charts) {
        const bool isStrip = rateStrip && chart.quantity == CurveQuantity::Rate;
        if (isStrip) box = QRectF(space.left(), space.bottom() - stripHeight, box.width(), stripHeight);
        chart.header = QRectF(box.topLeft(), QSizeF(box.width(), header));
        chart.labelsX = labelEach || &chart == &scene_.charts.back();
        const bool hasMarks =
            chart.quantity == CurveQuantity::StepTime || (flags && chart.quantity == CurveQuantity::Loss);
        const double above = header + (hasMarks ? line + 1 : line / 2 + 1);
        chart.frame.area =
            box.adjusted(gutter, above, -theme().space(2), labelEach ? -labels : -gap).toRect();
        box.translate(across, down);
    }
    if (!rateStrip) return;
    CurveChart& aboveStrip = scene_.charts.front();
    aboveStrip.labelsX = false;
    aboveStrip.frame.area.setBottom(std::floor(space.bottom() - stripHeight - gap));
}

}  // namespace rondo::ui
