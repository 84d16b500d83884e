#include "ui/views/comparison/answer_figure.h"

#include <algorithm>

#include "engine/lessons/conclusions.h"
#include "engine/settings/form.h"
#include "engine/settings/setting_words.h"
#include "ui/kit/run_style.h"
#include "ui/run/settings/key_editors.h"
#include "ui/tr.h"
#include "ui/views/comparison/outcome.h"

namespace rondo::ui {

namespace {

using AnswerColumn = std::vector<AnswerChart::Entry>;

bool hasResults(const AnswerColumn& column) {
    return std::ranges::any_of(column,
                               [](const AnswerChart::Entry& entry) { return entry.outcome.has_value(); });
}

/// The control's row in the first run that has this setting, with that run.
std::pair<FormRow, const RunSpec*> rowInAnyRun(const ExampleControl& control, const AnswerColumn& column) {
    for (const AnswerChart::Entry& entry : column)
        for (FormRow& row : entry.outcome ? allFormRows(entry.outcome->spec) : std::vector<FormRow>())
            if (row.path == control.path) return {std::move(row), &entry.outcome->spec};
    return {};
}

/// The chart has every value, so the sentence about many runs needs only the lowest, the highest and the
/// flawed.
std::vector<NamedOutcome> extremesOf(const std::vector<NamedOutcome>& runs,
                                     const std::vector<Metric>& measure) {
    constexpr std::size_t kMaxListed = 3;
    if (runs.size() <= kMaxListed) return runs;
    const auto [lowest, highest] = std::ranges::minmax_element(
        runs, {}, [&](const NamedOutcome& run) { return run.outcome[measure.front()]; });
    std::vector<NamedOutcome> kept;
    std::ranges::copy_if(runs, std::back_inserter(kept),
                         [low = &*lowest, high = &*highest, &measure](const NamedOutcome& run) {
                             return &run == low || &run == high ||
                                    run.outcome.flawFor(measure) != RunOutcome::Flaw::None;
                         });
    return kept.size() == 2 && kept.front().outcome[measure.front()] && kept.back().outcome[measure.front()]
               ? kept
               : runs;
}

void wordDemoAnswer(AnswerFigure& figure, const Preset& demo, const AnswerColumn& column) {
    const ExampleQuestion& question = demo.question;
    const ExampleControl& control = question.controls.front();
    std::vector<NamedOutcome> runs;
    std::vector<std::optional<RunOutcome>> outcomes;
    for (const AnswerChart::Entry& entry : column) {
        if (entry.outcome)
            runs.push_back({control.phraseOf(control.values.at(outcomes.size())), *entry.outcome});
        outcomes.push_back(entry.outcome);
    }
    const Conclusions& conclusions = Conclusions::of(question);
    std::vector<std::string> wordings = conclusions.wordings(runs);
    if (wordings.empty()) wordings = answerWordings(question.measure, extremesOf(runs, question.measure));
    for (const std::string& wording : wordings) figure.wordings << QString::fromStdString(wording);
    if (runs.size() > 1 && !conclusions.refute(demo.why.toStdString(), outcomes)) figure.why = demo.why;
}

/// Makes the second control the horizontal axis, with a line for each alternative of the first.
void transpose(AnswerFigure& figure) {
    const AnswerChart first = figure.series.front();
    std::vector<AnswerChart> lines(first.entries.size(),
                                   {first.measure, first.titles, {}, {}, figure.seriesNames});
    for (const AnswerChart& column : figure.series)
        for (std::size_t i = 0; i < lines.size(); ++i) {
            if (column.chosen == i) lines[i].chosen = lines[i].entries.size();
            lines[i].entries.push_back(column.entries[i]);
        }
    figure.series = std::move(lines);
    figure.seriesNames = first.names;
    std::swap(figure.entriesTitle, figure.seriesTitle);
    figure.hasLines = true;
}

/// The metrics in which the latest run differs most from the others, as far as they mean the same in all.
std::vector<Metric> measureAmong(const std::vector<RunOutcome>& runs) {
    std::vector<Metric> measure;
    for (auto other = runs.rbegin() + 1; other != runs.rend(); ++other)
        for (const Metric metric : measureBetween(runs.back(), *other))
            if (std::ranges::count(measure, metric) == 0) measure.push_back(metric);
    if (std::ranges::any_of(runs, [&](const RunOutcome& run) { return differInBatch(run, runs.back()); })) {
        std::erase(measure, Metric::StepsToTarget);
        if (std::ranges::count(measure, Metric::SamplesPerSecond) > 0)
            std::erase(measure, Metric::StepSeconds);
        std::ranges::replace(measure, Metric::StepSeconds, Metric::SamplesPerSecond);
    }
    std::ranges::stable_partition(measure, [&](Metric metric) {
        return std::ranges::all_of(runs, [metric](const RunOutcome& run) { return run[metric].has_value(); });
    });
    measure.resize(std::min<std::size_t>(measure.size(), 2));
    return measure;
}

}  // namespace

AnswerFigure figureOfDemo(const Preset& demo, const AnswerGrid& grid) {
    const ExampleQuestion& question = demo.question;
    if (grid.columns.empty() || question.controls.empty() || question.measure.empty()) return {};
    const ExampleControl& first = question.controls.front();
    const AnswerColumn& quoted = grid.columns[grid.column];
    if (quoted.size() != first.values.size()) return {};  // the demo is being edited
    AnswerFigure figure{.entriesTitle = QString::fromStdString(first.label), .hasLines = first.isSlider()};
    wordDemoAnswer(figure, demo, quoted);
    AnswerChart chart = chartOfAlternatives(question);
    if (const auto [row, spec] = rowInAnyRun(first, quoted); spec)
        chart.names = alternativeLabels(row, first);

    const auto withResults = std::ranges::find_if(grid.columns, hasResults);
    const bool showsSecond = std::ranges::any_of(
        grid.columns, [&](const AnswerColumn& one) { return &one != &quoted && hasResults(one); });
    const auto [row, spec] =
        showsSecond ? rowInAnyRun(question.controls[1], *withResults) : std::pair<FormRow, const RunSpec*>();
    const bool isSweep = spec && (first.isSlider() || question.controls[1].isSlider());
    const QStringList columnNames = spec ? alternativeLabels(row, question.controls[1]) : QStringList();
    for (std::size_t i = 0; i < grid.columns.size(); ++i) {
        const bool isAxis = isSweep && !first.isSlider();
        if (i != grid.column && (!spec || (!isAxis && !hasResults(grid.columns[i])))) continue;
        chart.entries = grid.columns[i];
        chart.chosen = i == grid.column ? grid.chosen : std::nullopt;
        figure.series.push_back(chart);
        figure.seriesNames << columnNames.value(static_cast<qsizetype>(i));
    }
    if (!spec) return figure;
    const ExampleControl& second = question.controls[1];
    figure.seriesTitle = QString::fromStdString(second.label);
    const boost::json::value& value = second.values.at(grid.column);
    std::string phrase = second.phraseOf(value);
    const QString name = columnNames.value(static_cast<qsizetype>(grid.column));
    if (phrase.empty() && second.isSlider()) phrase = asCommonNoun(second.label) + ' ' + name.toStdString();
    if (phrase.empty() && (value == "none" || value == false)) phrase = "no " + asCommonNoun(second.label);
    const QString scope = phrase.empty()
                              ? tr(" (%1: %2)").arg(figure.seriesTitle, name)
                              : tr(" These figures are for %1.").arg(QString::fromStdString(phrase));
    for (QString& wording : figure.wordings) wording += scope;
    if (isSweep && !first.isSlider()) transpose(figure);
    return figure;
}

AnswerFigure figureOfRuns(const KeptRuns& kept, bool hideAttack) {
    constexpr std::size_t kMaxBars = 16;
    const std::span listed = std::span(kept.listed()).last(std::min(kept.listed().size(), kMaxBars));
    std::vector<RunOutcome> runs;
    for (const KeptRuns::Entry& entry : listed) runs.push_back(entry.run->outcome());
    AnswerChart chart{runs.size() < 2 ? std::vector<Metric>() : measureAmong(runs), {}, {}, {}};
    if (chart.measure.empty()) return {};
    for (const Metric metric : chart.measure)
        chart.titles << QString::fromStdString(measureTitle(metric, runs.back().spec));
    for (const KeptRuns::Entry& entry : listed) {
        if (entry.slot == RunStyle::kCurrentSlot) chart.chosen = chart.entries.size();
        chart.entries.push_back({runs[chart.entries.size()]});
        chart.names << entry.name;
    }

    // The sentence compares the two extremes.
    const Metric metric = chart.measure.front();
    std::erase_if(runs, [metric](const RunOutcome& run) { return !run[metric]; });
    AnswerFigure figure{.series = {chart}};
    if (runs.size() < 2) return figure;
    const auto [lowest, highest] =
        std::ranges::minmax_element(runs, {}, [metric](const RunOutcome& run) { return *run[metric]; });
    figure.wordings = ChangeOutcome::of(*highest, *lowest, {.measure = {metric}}, hideAttack).wordings;
    if (listed.size() < kept.listed().size()) figure.entriesTitle = tr("The latest %1 runs").arg(kMaxBars);
    return figure;
}

}  // namespace rondo::ui
