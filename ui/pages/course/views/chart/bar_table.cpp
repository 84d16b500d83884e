#include "ui/pages/course/views/chart/bar_table.h"

#include <algorithm>
#include <cmath>

#include "engine/base/typed_input.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

BarTable::Series barSeriesOf(const StageScene& scene, const LessonView::Option& option, bool first,
                             StageLegendEntry look) {
    BarTable::Series series{.label = option.argument, .look = std::move(look)};
    series.look.text = scene.text(option.argument);
    std::string theory;
    for (const LessonView::Option& one : chartOptions(scene.view, "theory"))
        if (one.argument == option.argument || (first && one.argument.empty())) theory = one.value;
    for (const StageRun& run : scene.runs) {
        series.values.push_back(scene.value(option.value, run));
        series.theories.push_back(theory.empty() ? std::nullopt : scene.value(theory, run));
        series.bands.push_back(chartBand(scene, option.argument, run));
    }
    return series;
}

void fitBarAxis(BarTable::Column& column, bool stacked, const StageScene& scene) {
    std::vector<double> values;
    for (const ChartLevel& reference : column.references) values.push_back(reference.value);
    for (const BarTable::Series& series : column.series)
        for (std::size_t run = 0; run < scene.runs.size(); ++run)
            for (const auto value : {stacked ? column.total(run) : series.values[run], series.theories[run]})
                if (value) values.push_back(*value);
    for (const BarTable::Series& series : column.series)
        for (const std::optional<MetricRange>& band : series.bands)
            if (band) values.insert(values.end(), {band->min, band->max});
    ChartAxis& axis = column.axis;
    axis.fit(values);
    const bool fraction = axis.quantity == Quantity::Percent && axis.high <= 1;
    const bool incomplete = !std::ranges::all_of(scene.runs, &StageRun::hasMetrics);
    if (axis.log) axis.low = std::pow(10, std::floor(std::log10(axis.low / 1.5)));
    // A placeholder spans the axis, and must not look like a bar of the same length as a known one.
    if (fraction && (incomplete || axis.high > 0.5))
        axis.high = 1;
    else if (incomplete)
        axis.high *= axis.log ? 10 : 1.6;
    // Ticks would suggest a range for the missing value.
    if (incomplete && !fraction) axis.known = false;
}

std::vector<bool> mutedBarsOf(const StageScene& scene) {
    const std::vector<std::string> highlighted = typedList(scene.view.option("highlight"));
    std::vector<bool> muted;
    for (const StageRun& run : scene.runs)
        muted.push_back(highlighted.empty()
                            ? scene.runs.size() == 2 && muted.empty() && scene.runs.back().hasMetrics()
                            : std::ranges::count(highlighted, run.name) == 0 && run.changes.isEmpty());
    return muted;
}

}  // namespace

std::optional<double> BarTable::Column::total(std::size_t run) const {
    double sum = 0;
    for (const Series& one : series) {
        if (!one.values[run]) return std::nullopt;
        sum += *one.values[run];
    }
    return sum;
}

bool BarTable::Column::sharesScaleWith(const Column& other) const {
    const bool hasUnit = axis.quantity != Quantity::Number && axis.quantity != Quantity::Count;
    return hasUnit && axis.quantity == other.axis.quantity && !axis.log && !other.axis.log;
}

BarTable BarTable::of(const StageScene& scene, const Theme& theme) {
    const LessonView& view = scene.view;
    const bool sideBySide = view.option("columns") == "yes";
    const bool canStack = !sideBySide && view.option("scale") != "log";  // logarithms do not add up
    BarTable table{.stacked = canStack && view.option("stack") == "yes", .muted = mutedBarsOf(scene)};
    std::size_t index = 0;
    for (const LessonView::Option& option : chartOptions(view, "value")) {
        if (sideBySide || index == 0)
            table.columns.push_back({.heading = sideBySide ? scene.text(option.argument) : QString(),
                                     .axis = chartAxisOf(view, "quantity", "scale", option.argument)});
        const std::size_t colour = sideBySide && index > 0 ? index + 1 : index;  // skips amber
        table.columns.back().series.push_back(
            barSeriesOf(scene, option, index == 0, chartSeriesLook(view, option.argument, colour, theme)));
        ++index;
    }
    table.columns.front().references = chartLevels(scene, "reference", table.columns.front().axis);
    for (Column& column : table.columns) fitBarAxis(column, table.stacked, scene);
    for (Column& column : table.columns)
        for (const Column& other : table.columns) {
            if (!column.sharesScaleWith(other)) continue;
            column.axis.low = std::min(column.axis.low, other.axis.low);
            column.axis.high = std::max(column.axis.high, other.axis.high);
        }
    return table;
}

std::vector<StageLegendEntry> BarTable::legend(const Theme& theme) const {
    std::vector<StageLegendEntry> entries;
    bool theory = false;
    for (const Column& column : columns)
        for (const Series& series : column.series) {
            if (column.series.size() > 1) entries.push_back(series.look);
            theory |= std::ranges::any_of(series.theories, [](const auto& one) { return one.has_value(); });
        }
    if (theory) entries.push_back({tr("Theory"), theme.text, StageLegendEntry::Mark::Diamond});
    return entries;
}

}  // namespace rondo::ui
