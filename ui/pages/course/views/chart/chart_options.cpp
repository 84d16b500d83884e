#include "ui/pages/course/views/chart/chart_options.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <map>

#include "ui/tr.h"

namespace rondo::ui {

std::vector<LessonView::Option> chartOptions(const LessonView& view, std::string_view key) {
    std::vector<LessonView::Option> found;
    std::ranges::copy_if(view.options, std::back_inserter(found),
                         [&](const auto& one) { return one.key == key; });
    return found;
}

std::string chartOption(const LessonView& view, std::string_view key, const std::string& label) {
    for (const LessonView::Option& option : view.options)
        if (option.key == key && option.argument == label) return option.value;
    return label.empty() ? std::string() : chartOption(view, key);
}

ChartAxis chartAxisOf(const LessonView& view, std::string_view quantityKey, std::string_view scaleKey,
                      const std::string& label) {
    ChartAxis axis{
        .quantity = rondo::quantityNamed(chartOption(view, quantityKey, label)).value_or(Quantity::Number),
        .log = chartOption(view, scaleKey, label) == "log"};
    if (quantityKey == "quantity")
        axis.metric = metricWithKey(view.option("metric"));
    else
        for (const LessonView::Option& name : chartOptions(view, "x_name"))
            axis.names << QString::fromStdString(name.value);
    return axis;
}

std::string chartLabelOf(const LessonNote& note) {
    std::string label;
    for (const std::string& word : note.arguments) label.append(label.empty() ? "" : " ").append(word);
    return label;
}

std::optional<double> chartSetting(const StageScene& scene, const std::string& expression,
                                   const StageRun& run) {
    const auto value = figureOf(expression, scene.reports.at(run.name));
    return value && std::isfinite(*value) ? std::optional(*value) : std::nullopt;
}

std::optional<MetricRange> chartBand(const StageScene& scene, const std::string& label, const StageRun& run) {
    const auto low = scene.value(chartOption(scene.view, "low", label), run),
               high = scene.value(chartOption(scene.view, "high", label), run);
    return low && high && *low < *high ? std::optional(MetricRange{*low, *high}) : std::nullopt;
}

std::vector<ChartLevel> chartLevels(const StageScene& scene, std::string_view key, const ChartAxis& axis) {
    std::vector<ChartLevel> levels;
    for (const LessonView::Option& option : chartOptions(scene.view, key))
        for (const StageRun& run : scene.runs) {
            const auto value = chartSetting(scene, option.value, run);
            if (!value || !axis.canShow(*value)) continue;
            const QString label = scene.text(option.argument), number = axis.valueText(*value);
            const bool complete = label.contains(number);
            levels.push_back({complete          ? label
                              : label.isEmpty() ? number
                                                : tr("%1: %2").arg(label, number),
                              *value});
            break;
        }
    return levels;
}

StageLegendEntry chartSeriesLook(const LessonView& view, const std::string& label, std::size_t index,
                                 const Theme& theme) {
    const std::map<std::string, QColor> named{{"compute", theme.forward},
                                              {"forward", theme.forward},
                                              {"backward", theme.backwardInput},
                                              {"waiting", theme.line},
                                              {"transfer", theme.communication},
                                              {"accent", theme.accent},
                                              {"fault", theme.fault},
                                              {"good", theme.load},
                                              {"muted", chartGrey(theme)}};
    const std::array inTurn{theme.accent,   theme.backwardInput, theme.load,
                            theme.evaluate, theme.recompute,     theme.update};
    const QString text = QString::fromStdString(label);
    std::string name = chartOption(view, "colour", label);
    if (name.empty() && view.kind == "bars") name = text.toLower().toStdString();
    const auto found = named.find(name);
    return {text, found == named.end() ? inTurn[index % inTurn.size()] : found->second,
            name == "waiting" ? StageLegendEntry::Mark::Waiting : StageLegendEntry::Mark::Box};
}

QColor chartGrey(const Theme& theme) {
    return theme.sparse ? theme.border : theme.line;
}

QColor chartInk(const QColor& colour, const Theme& theme) {
    constexpr double kReadable = 4.5;
    QColor ink = colour;
    for (int tenths = 1; tenths <= 10 && Theme::contrast(ink, theme.panel) < kReadable; ++tenths)
        ink = mixed(colour, theme.text, tenths / 10.0);
    return ink;
}

}  // namespace rondo::ui
