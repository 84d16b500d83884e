#include "ui/pages/course/views/chart/curves_view.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>

#include "engine/base/typed_input.h"
#include "ui/pages/course/views/chart/chart_history.h"

namespace rondo::ui {

namespace {

struct HistoryColumn {
    QString name;
    Quantity quantity;
};

HistoryColumn historyColumnOf(const std::string& key, bool simulated) {
    const std::map<std::string, HistoryColumn> columns{
        {"step", {CurvesView::tr("Step"), Quantity::Count}},
        {"round", {CurvesView::tr("Communication round"), Quantity::Count}},
        {"epoch", {CurvesView::tr("Epoch"), Quantity::Number}},
        {"busiest_link_bit_per_s", {CurvesView::tr("Busiest link in Mbit/s"), Quantity::Number}},
        {"seconds", {simulated ? CurvesView::tr("Simulated time") : CurvesView::tr("Time"), Quantity::Time}},
        {"payload_bytes", {CurvesView::tr("Total bytes sent"), Quantity::Bytes}},
        {"test_accuracy", {CurvesView::tr("Test accuracy"), Quantity::Percent}},
        {"backdoor_accuracy", {CurvesView::tr("Attack success rate"), Quantity::Percent}},
        {"worst_client_accuracy", {CurvesView::tr("Lowest client accuracy"), Quantity::Percent}},
        {"train_loss", {CurvesView::tr("Training loss"), Quantity::Number}},
        {"test_loss", {CurvesView::tr("Test loss"), Quantity::Number}},
        {"consensus_distance", {CurvesView::tr("Consensus distance"), Quantity::Number}},
        {"epsilon", {CurvesView::tr("Privacy loss ε"), Quantity::Number}}};
    if (const auto own = columns.find(key); own != columns.end()) return own->second;
    const std::map<CurveUnit, Quantity> quantities{{CurveUnit::Fraction, Quantity::Percent},
                                                   {CurveUnit::Count, Quantity::Count},
                                                   {CurveUnit::Seconds, Quantity::Time},
                                                   {CurveUnit::Bytes, Quantity::Bytes}};
    const QuantityInfo& info = infoOf(quantityWithColumn(key).value());
    return {info.titles.front(),
            quantities.contains(info.unit) ? quantities.at(info.unit) : Quantity::Number};
}

/// The point of a curve at `x`; empty if the curve doesn't extend that far.
std::optional<QPointF> curvePointAtX(const std::vector<QPointF>& points, double x) {
    const auto next = std::ranges::lower_bound(points, x, {}, &QPointF::x);
    if (next == points.end() || (next == points.begin() && next->x() > x)) return std::nullopt;
    if (next->x() == x) return *next;
    const QPointF before = *std::prev(next);
    return QLineF(before, *next).pointAt((x - before.x()) / (next->x() - before.x()));
}

bool curvesCoincide(const std::vector<QPointF>& one, const std::vector<QPointF>& other, const ChartAxis& y) {
    constexpr double kIndistinct = 0.005;  // of the axis
    return std::ranges::equal(one, other, [&](QPointF a, QPointF b) {
        return a.x() == b.x() && std::abs(y.fractionOf(a.y()) - y.fractionOf(b.y())) < kIndistinct;
    });
}

}  // namespace

std::string CurvesView::xKey() const {
    return scene().view.option("x", clientsOf(scene().runs.front().settings.spec()) ? "round" : "step");
}

CurvesView::Line CurvesView::lineOf(std::size_t index, const ChartAxis& y) const {
    const StageRun& run = scene().runs[index];
    // The first of two runs is "before". The student's own run doesn't change the colours of the others.
    const bool pair = scene().view.runs.size() == 2;
    Line line{
        .label = run.label,
        .detail = run.headline,
        .colour = chartSeriesLook(scene().view, run.name, pair && index > 0 ? index - 1 : index, stageTheme())
                      .colour,
        .points = chartHistoryOf(scene(), run, xKey(), yKey())};
    if (pair && index == 0 && chartOption(scene().view, "colour", run.name).empty())
        line.colour = chartGrey(stageTheme());
    const bool finite = !line.points.empty() && std::isfinite(line.points.back().y());
    // A federated round without any update has no training loss either.
    const bool mayBeGap =
        yKey() == "train_loss" && clientsOf(run.settings.spec()) && !run.store->signs().diverged;
    const QString missingText =
        yKey().ends_with("loss") && !mayBeGap && !line.points.empty() ? tr("Diverged") : tr("No value");
    if (run.state == StageRun::State::Running)
        line.detail = finite ? tr("Running · %1").arg(y.valueText(line.points.back().y())) : tr("Running");
    else if (line.detail.isEmpty())
        line.detail = finite ? y.valueText(line.points.back().y()) : missingText;
    return line;
}

void CurvesView::fitAxes(Axes& axes) const {
    std::vector<double> xs, ys;
    double start = 1;
    for (const Line& line : lines_)
        for (const QPointF point : line.points) {
            xs.push_back(point.x());
            ys.push_back(point.y());
        }
    for (const StageRun& run : scene().runs) {
        const StopSpec& stop = run.settings.spec().stop;
        const auto planned = stop.steps ? stop.steps : stop.rounds;
        if (!run.hasMetrics() && planned && axes.x.quantity == Quantity::Count)
            xs.push_back(static_cast<double>(*planned));
    }
    if (axes.y.quantity == Quantity::Percent) ys.push_back(1);
    if (yKey().ends_with("loss") && !axes.y.log) {
        // A loss that blows up would flatten all other curves, so it runs along the top instead.
        constexpr double kUntrainedLoss = 3, kMaxGrowth = 3;
        for (const Line& line : lines_)
            if (!line.points.empty())
                start = std::max(start, std::min(kUntrainedLoss, line.points.front().y()));
        for (double& y : ys) y = std::min(y, kMaxGrowth * start);
    }
    axes.x.fit(xs);
    fitYAxis(axes.y, ys);
}

void CurvesView::layOut() {
    const bool simulated = scene().runs.front().settings.spec().runOn == RunOn::Virtual;
    const HistoryColumn x = historyColumnOf(xKey(), simulated), y = historyColumnOf(yKey(), simulated);
    Axes axes{.x = {x.quantity, scene().view.option("x_scale") == "log"},
              .y = {y.quantity, scene().view.option("scale") == "log"},
              .xName = x.name,
              .yName = y.name};
    lines_.clear();
    for (std::size_t i = 0; i < scene().runs.size(); ++i) lines_.push_back(lineOf(i, axes.y));
    fitAxes(axes);
    for (auto line = lines_.begin(); line != lines_.end(); ++line)
        line->band = std::any_of(line + 1, lines_.end(), [&](const Line& later) {
            return curvesCoincide(line->points, later.points, axes.y);
        });
    addPlot(axes, lines_);
    for (std::size_t i = 0; i < lines_.size(); ++i)
        if (const auto points = shownPoints(scene().runs[i].name); !points.empty())
            addDot(pixelOf(points.back()), lines_[i].colour, !scene().runs[i].hasMetrics());
    if (!isBlank()) return;
    const double inset = stageTheme().space(6);
    addShape([=, this](QPainter& painter) {
        paintStagePlaceholder(painter, plot().adjusted(inset, inset, -inset, -inset), stageTheme());
    });
}

bool CurvesView::isBlank() const {
    return std::ranges::all_of(scene().runs,
                               [this](const StageRun& run) { return shownPoints(run.name).empty(); });
}

std::vector<QPointF> CurvesView::shownPoints(const std::string& run) const {
    std::vector<QPointF> points;
    if (const StageRun* found = scene().run(run))
        std::ranges::copy_if(lines_.at(static_cast<std::size_t>(found - scene().runs.data())).points,
                             std::back_inserter(points), [this](QPointF point) { return canShow(point); });
    return points;
}

QRectF CurvesView::gapBetween(const std::vector<QPointF>& one, const std::vector<QPointF>& other) const {
    if (other.empty()) return {};
    const double x = std::min(one.back().x(), other.back().x());
    const auto from = curvePointAtX(one, x), to = curvePointAtX(other, x);
    if (!from || !to) return {};
    const QRectF gap = QRectF(pixelOf(*from), pixelOf(*to)).normalized();
    const double dot = std::min(stageTheme().fontPixels / 2.0, gap.height() / 4);
    return gap.adjusted(-0.5, dot, 0.5, -dot);
}

QRectF CurvesView::anchorOf(const LessonNote& note) const {
    const std::vector<QPointF> points = shownPoints(note.run);
    if (points.empty()) return {};
    if (note.target == "end") return ringAround(points.back());
    if (note.arguments.empty()) return {};
    if (note.target == "gap") return gapBetween(points, shownPoints(note.arguments.front()));
    const double value = typedNumber(note.arguments.front(), false).value();
    if (note.target == "at") {
        const auto point = curvePointAtX(points, value);
        return point ? ringAround(*point) : QRectF();
    }
    const bool rises = yKey().ends_with("accuracy") || yKey() == "epsilon";
    const auto first = std::ranges::find_if(
        points, [&](QPointF point) { return rises ? point.y() >= value : point.y() <= value; });
    return first == points.end() ? QRectF() : ringAround(*first);
}

NoteMark CurvesView::markOf(const LessonNote& note) const {
    return note.target == "gap" ? NoteMark::Distance : NoteMark::Ring;
}

}  // namespace rondo::ui
