#include "ui/pages/course/views/chart/points_view.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "engine/base/typed_input.h"

namespace rondo::ui {

std::vector<PointsView::Group> PointsView::groups() const {
    std::vector<Group> groups;
    std::set<std::string> grouped;
    for (const LessonView::Option& option : chartOptions(scene().view, "series")) {
        Group& group = groups.emplace_back(Group{option.argument, {}});
        for (const std::string& name : typedList(option.value)) {
            if (const StageRun* run = scene().run(name)) group.runs.push_back(run);
            grouped.insert(name);
        }
    }
    Group rest;
    for (const StageRun& run : scene().runs)
        if (!grouped.contains(run.name)) rest.runs.push_back(&run);
    // The student's own run may differ in more than its x, so no line passes through it.
    const bool own = scene().runs.size() > scene().view.runs.size();
    if (own) rest.runs.pop_back();
    if (!rest.runs.empty()) groups.push_back(std::move(rest));
    if (own) groups.push_back({scene().runs.back().label.toStdString(), {&scene().runs.back()}});
    return groups;
}

std::vector<PointsView::Dot> PointsView::dotsOf(const Group& group, const LessonView::Option& y,
                                                const QColor& colour) const {
    std::vector<Dot> dots;
    for (const StageRun* run : group.runs) {
        const auto across = scene().value(scene().view.option("x"), *run), up = scene().value(y.value, *run);
        if (across && up)
            dots.push_back({run, y.argument, {*across, *up}, colour, chartBand(scene(), y.argument, *run)});
    }
    std::ranges::stable_sort(dots, {}, [](const Dot& dot) { return dot.value.x(); });
    return dots;
}

std::vector<PointsView::Line> PointsView::collectLines() {
    const LessonView& view = scene().view;
    const std::vector<LessonView::Option> ys = chartOptions(view, "y"),
                                          theories = chartOptions(view, "theory");
    const std::vector<Group> all = groups();
    const auto valuesOf = [](const std::vector<Dot>& dots) {
        std::vector<QPointF> values(dots.size());
        std::ranges::transform(dots, values.begin(), &Dot::value);
        return values;
    };
    std::vector<Line> lines;
    dots_.clear();
    for (const Group& group : all)
        for (const LessonView::Option& y : ys) {
            const std::string& key = group.label.empty() ? y.argument : group.label;
            const QColor colour = chartSeriesLook(view, key, lines.size(), stageTheme()).colour;
            const std::vector<Dot> dots = dotsOf(group, y, colour);
            dots_.insert(dots_.end(), dots.begin(), dots.end());
            QString label = scene().text(group.label.empty() && ys.size() == 1 ? std::string() : key);
            if (label.isEmpty() && !theories.empty() && !dots.empty()) label = tr("Results");
            const bool both = !group.label.empty() && ys.size() > 1;
            lines.push_back({label, both ? scene().text(y.argument) : QString(), colour, valuesOf(dots)});
        }
    for (const LessonView::Option& theory : theories) {
        // A theory with the label of a series belongs to that series.
        const auto own = std::ranges::find(all, theory.argument, &Group::label);
        if (!theory.argument.empty() && own != all.end()) {
            const QColor colour = lines[static_cast<std::size_t>(own - all.begin()) * ys.size()].colour;
            lines.push_back({{}, {}, colour, valuesOf(dotsOf(*own, theory, {})), true});
            continue;
        }
        const QString label = theory.argument.empty() ? tr("Theory") : scene().text(theory.argument);
        if (const auto points = valuesOf(dotsOf(all.front(), theory, {})); points.size() > 1)
            lines.push_back({label, {}, stageTheme().backwardInput, points, true});
    }
    return lines;
}

PointsView::Axes PointsView::axesFor(const std::vector<Line>& lines) const {
    const LessonView& view = scene().view;
    const std::vector<LessonView::Option> ys = chartOptions(view, "y");
    Axes axes{.x = chartAxisOf(view, "x_quantity", "x_scale"),
              .y = chartAxisOf(view, "quantity", "scale"),
              .xName = scene().text(chartOptions(view, "x").front().argument),
              .yName = scene().text(view.option("axis", ys.size() == 1 ? ys.front().argument : ""))};
    std::set<double> xs;
    for (const StageRun& run : scene().runs)
        if (const auto x = chartSetting(scene(), view.option("x"), run)) xs.insert(*x);
    std::vector<double> values;
    for (const Line& line : lines)
        for (const QPointF point : line.points) values.push_back(point.y());
    for (const Dot& dot : dots_)
        if (dot.band) values.insert(values.end(), {dot.band->min, dot.band->max});
    fitYAxis(axes.y, values);
    axes.xTicks.assign(xs.begin(), xs.end());
    axes.x.fit(axes.xTicks);
    // A margin keeps the outer points and their values off the edges.
    constexpr double kMargin = 0.05;
    if (axes.x.log) {
        const double factor = std::pow(axes.x.high / axes.x.low, kMargin);
        axes.x.low /= factor;
        axes.x.high *= factor;
    } else if (axes.x.quantity == Quantity::Percent && axes.x.high > 0.8 && axes.x.high < 1) {
        axes.x.high = 1;
    } else {
        axes.x.high += kMargin * (axes.x.high - axes.x.low);
    }
    if (view.option("join") == "no") axes.xTicks.clear();
    return axes;
}

void PointsView::layOut() {
    const bool joined = scene().view.option("join") != "no";
    const std::vector<Line> lines = collectLines();
    const Axes axes = axesFor(lines);
    addPlot(axes, lines, joined);
    std::erase_if(dots_, [this](const Dot& dot) { return !canShow(dot.value); });
    addMissingRuns();
    for (const Dot& dot : dots_)
        addDot(pixelOf(dot.value), dot.colour, dot.run->state == StageRun::State::Predicted);
    for (const Dot& dot : dots_)
        if (dot.band)
            addBand({pixelOf({dot.value.x(), dot.band->min}), pixelOf({dot.value.x(), dot.band->max})});
    for (const StageNote& note : scene().notes) reserve(anchorOf(note.note));
    // From the right, where the values usually differ most.
    for (auto dot = dots_.rbegin(); dot != dots_.rend(); ++dot) {
        const QString value =
            dot->run->headline.isEmpty() ? axes.y.valueText(dot->value.y(), dot->band) : dot->run->headline;
        const bool named = !joined || scene().view.option("labels") == "runs";
        if (!named || !addDotText(*dot, tr("%1: %2").arg(dot->run->label, value)))
            addDotText(*dot, named ? dot->run->label : value);
    }
}

void PointsView::addMissingRuns() {
    const double half = stageTheme().fontPixels * 0.8;
    double taken = 0;
    std::set<double> columns;
    for (const StageRun& run : scene().runs)
        if (const auto x = chartSetting(scene(), scene().view.option("x"), run); x && !run.hasMetrics())
            columns.insert(pixelOf({*x, 0}).x());
    for (const double x : columns) {
        if (x - half < taken) continue;
        const QRectF box(x - half, plot().top(), 2 * half, plot().height());
        addShape([=, this](QPainter& painter) { paintStagePlaceholder(painter, box, stageTheme(), {}); });
        const QString mark = QStringLiteral("?");
        if (const QRectF place = boxAt(box.center(), Qt::AlignCenter, mark, StageText::Heading);
            isFree(place))
            addText(place, Qt::AlignCenter, mark, StageText::Heading, stageTheme().mutedText);
        taken = box.right();
    }
    if (columns.empty() && dots_.empty())
        addShape([this](QPainter& painter) { paintStagePlaceholder(painter, plot(), stageTheme()); });
}

bool PointsView::addDotText(const Dot& dot, const QString& text) {
    using Place = std::pair<QPointF, Qt::Alignment>;
    const double reach = stageTheme().fontPixels * 0.8;
    for (const auto& [offset, alignment] :
         {Place{{0, -1}, Qt::AlignBottom}, Place{{-0.3, -0.9}, Qt::AlignBottom | Qt::AlignRight},
          Place{{0, 1}, Qt::AlignTop}, Place{{0.3, 0.9}, Qt::AlignTop | Qt::AlignLeft},
          Place{{-1.2, 0}, Qt::AlignRight}, Place{{1.2, 0}, Qt::AlignLeft},
          Place{{0.3, -0.9}, Qt::AlignBottom | Qt::AlignLeft},
          Place{{-0.3, 0.9}, Qt::AlignTop | Qt::AlignRight}}) {
        const QRectF box = boxAt(pixelOf(dot.value) + reach * offset, alignment, text, StageText::Strong);
        if (box.bottom() > plot().bottom() || !isFree(box)) continue;
        const QRectF ground = box.adjusted(0, 3, 0, -3);  // hides the grid
        addShape([=, this](QPainter& painter) { painter.fillRect(ground, stageTheme().panel); });
        addText(box, Qt::AlignCenter, text, StageText::Strong, chartInk(dot.colour, stageTheme()));
        return true;
    }
    return false;
}

QRectF PointsView::anchorOf(const LessonNote& note) const {
    const std::string label = chartLabelOf(note);
    const auto found = std::ranges::find_if(dots_, [&](const Dot& dot) {
        return dot.run->name == note.run && (label.empty() || dot.label == label);
    });
    return found == dots_.end() ? QRectF() : ringAround(found->value);
}

}  // namespace rondo::ui
