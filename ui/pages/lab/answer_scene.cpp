#include "ui/pages/lab/answer_scene.h"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "engine/base/text.h"
#include "engine/lessons/lecture/page_measures.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/trimmed.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

std::string chartSource(const QString& text) {
    return lineSource(text.toStdString());
}

/// Adds the entry's numbers as value, theory, low and high, each followed by `suffix`.
void addNumbers(boost::json::object& numbers, const std::string& suffix, const AnswerChart& chart,
                std::size_t entry, Metric metric) {
    const auto add = [&](const std::string& key, std::optional<double> number) {
        if (number && std::isfinite(*number)) numbers[key + suffix] = *number;
    };
    add("value", chart.value(entry, metric));
    add("theory", chart.theory(entry, metric));
    const std::optional<MetricRange> range = chart.range(entry, metric);
    if (!range) return;
    add("low", range->min);
    add("high", range->max);
}

StageRun& addAnswerRun(StageScene& scene, const AnswerChart::Entry& entry, boost::json::object numbers) {
    const std::string name = "run" + std::to_string(scene.runs.size());
    StageRun run{.name = name, .store = std::make_shared<RunStore>()};
    if (entry.running) run.state = StageRun::State::Running;
    if (numbers.size() > numbers.count("x") || entry.outcome) run.state = StageRun::State::Measured;
    scene.reports.set(name, std::move(numbers));
    scene.view.runs.push_back(name);
    return scene.runs.emplace_back(std::move(run));
}

void addOption(StageScene& scene, std::string key, std::string label, std::string value) {
    scene.view.options.push_back(
        {.key = std::move(key), .argument = std::move(label), .value = std::move(value)});
}

/// A row for each alternative, with a bar for each series.
void addAnswerBars(StageScene& scene, const AnswerFigure& figure, Metric metric) {
    const AnswerChart& first = figure.series.front();
    const bool isGrouped = figure.series.size() > 1;
    for (std::size_t entry = 0; entry < first.entries.size(); ++entry) {
        boost::json::object numbers;
        for (const auto& [series, chart] : std::views::enumerate(figure.series))
            addNumbers(numbers, std::to_string(series), chart, entry, metric);
        StageRun& run = addAnswerRun(scene, first.entries[entry], std::move(numbers));
        run.label = first.names.value(static_cast<qsizetype>(entry));
        if (!figure.entriesTitle.isEmpty() && !run.label.isEmpty() && run.label.front().isDigit())
            run.label = tr("%1: %2").arg(figure.entriesTitle, run.label);
        if (!isGrouped && first.entries[entry].outcome) run.headline = first.note(entry);
    }
    for (qsizetype series = 0; series < std::ssize(figure.series); ++series) {
        const std::string label =
            isGrouped ? chartSource(tr("%1: %2").arg(figure.seriesTitle, figure.seriesNames.value(series)))
                      : "";
        for (const std::string key : {"value", "theory", "low", "high"})
            addOption(scene, key, label, key + std::to_string(series));
    }
    addOption(scene, "highlight", {}, listed(scene.view.runs));
}

/// A line for each series, over the alternatives.
void addAnswerPoints(StageScene& scene, const AnswerFigure& figure, Metric metric) {
    addOption(scene, "x", chartSource(figure.entriesTitle), "x");
    for (const QString& name : figure.series.front().names)
        addOption(scene, "x_name", {}, name.toStdString());
    addOption(scene, "y", {}, "value");
    for (const std::string key : {"low", "high"}) addOption(scene, key, {}, key);
    for (const auto& [series, chart] : std::views::enumerate(figure.series)) {
        bool hasTheory = false;
        for (std::size_t entry = 0; entry < chart.entries.size(); ++entry) {
            boost::json::object numbers{{"x", entry + 1}};
            addNumbers(numbers, {}, chart, entry, metric);
            hasTheory |= numbers.contains("theory");
            StageRun& run = addAnswerRun(scene, chart.entries[entry], std::move(numbers));
            if (chart.hasFlaw(entry))
                run.headline = tr("%1, %2").arg(chart.valueText(entry, metric), chart.note(entry));
        }
        std::string label;
        if (figure.series.size() > 1) {
            label = chartSource(figure.seriesNames.value(series));
            const auto runs = std::span(scene.view.runs).last(chart.entries.size());
            addOption(scene, "series", label, listed(runs));
        }
        if (hasTheory) addOption(scene, "theory", label, "theory");
    }
}

}  // namespace

StageScene sceneOfAnswer(const AnswerFigure& figure, std::size_t measure) {
    const AnswerChart& first = figure.series.front();
    const Metric metric = first.measure.at(measure);
    StageScene scene{.view = {.kind = figure.hasLines ? "points" : "bars"},
                     .title = first.titles.value(static_cast<qsizetype>(measure))};
    addOption(scene, "metric", {}, infoOf(metric).key);
    addOption(scene, "quantity", {}, std::string(nameOf(quantityOfUnit(infoOf(metric).unit))));
    figure.hasLines ? addAnswerPoints(scene, figure, metric) : addAnswerBars(scene, figure, metric);
    return scene;
}

QStringList keyOfAnswer(const AnswerFigure& figure) {
    bool hasTheory = false, hasRange = false, hasSimulated = false, hasMeasured = false;
    QStringList flaws;
    for (const auto& [series, chart] : std::views::enumerate(figure.series))
        for (const auto& [index, entry] : std::views::enumerate(chart.entries)) {
            if (!entry.outcome) continue;
            const auto place = static_cast<std::size_t>(index);
            (entry.outcome->spec.runOn == RunOn::Virtual ? hasSimulated : hasMeasured) = true;
            for (const Metric metric : chart.measure) {
                hasTheory |= chart.theory(place, metric).has_value();
                hasRange |= chart.range(place, metric).has_value();
            }
            QStringList names{figure.seriesNames.value(series), chart.names.value(index)};
            names.removeAll(QString());
            if (chart.hasFlaw(place)) flaws << tr("%1: %2.").arg(names.join(u", "), chart.note(place));
        }
    QStringList sentences;
    if (figure.hasLines && figure.series.size() > 1)
        sentences << tr("The lines differ in “%1”.").arg(figure.seriesTitle);
    if (hasSimulated != hasMeasured)
        sentences << (hasSimulated ? tr("The runs are simulated.") : tr("The runs are real."));
    if (hasTheory && figure.hasLines) sentences << tr("Pale lines show the theory.");
    if (hasRange) sentences << tr("Whiskers show the range over the seeds.");
    QStringList wordings{(sentences + flaws).join(u' ')};
    if (!flaws.isEmpty()) sentences << tr("%1 of the runs failed or missed the target.").arg(flaws.size());
    return wordings << sentences.join(u' ');
}

}  // namespace rondo::ui
