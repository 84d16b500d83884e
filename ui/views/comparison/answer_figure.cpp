#include "ui/views/comparison/answer_figure.h"

#include <algorithm>
#include <array>

#include "engine/base/phrases.h"
#include "engine/lessons/conclusions.h"
#include "engine/settings/form.h"
#include "engine/settings/setting_words.h"
#include "engine/studies/fair_check.h"
#include "engine/studies/learning_curves.h"
#include "ui/run/form/key_editors.h"
#include "ui/tr.h"
#include "ui/views/comparison/outcome.h"
#include "ui/views/comparison/seeds_figure.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

namespace {

using AnswerColumn = std::vector<AnswerChart::Entry>;

bool hasResults(const AnswerColumn& column) {
    return std::ranges::any_of(column,
                               [](const AnswerChart::Entry& entry) { return entry.outcome.has_value(); });
}

/// The control's row in the first run that has this setting.
std::optional<FormRow> rowInAnyRun(const ExampleControl& control, const AnswerColumn& column) {
    for (const AnswerChart::Entry& entry : column)
        for (FormRow& row : entry.outcome ? allFormRows(entry.outcome->spec) : std::vector<FormRow>())
            if (row.path == control.path) return std::move(row);
    return std::nullopt;
}

/// The chart has every value, so the sentence about many runs needs only the lowest, the highest and the
/// flawed.
std::vector<NamedOutcome> extremesOf(const std::vector<NamedOutcome>& runs,
                                     const std::vector<Metric>& measure) {
    constexpr std::size_t kMaxListed = 3;
    // Whether a fair check has a winner depends on the runner-up.
    if (runs.size() <= kMaxListed || runs.front().outcome.tunedFrom) return runs;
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
    if (std::string idle = idleControlAnswer(question, runs); !idle.empty()) wordings = {std::move(idle)};
    if (wordings.empty()) wordings = answerWordings(question.measure, extremesOf(runs, question.measure));
    for (const std::string& wording : wordings) figure.wordings << QString::fromStdString(wording);
    if (runs.size() > 1 && !conclusions.refute(demo.why.toStdString(), outcomes)) figure.why = demo.why;
}

/// A question about learning gets the curves of the alternatives in `chart`.
void addLearningCurves(AnswerFigure& figure, const ExampleControl& control, const AnswerChart& chart) {
    std::vector<NamedOutcome> runs;
    std::vector<LearningFigure::Row> rows;
    for (std::size_t i = 0; i < chart.entries.size(); ++i) {
        const std::optional<RunOutcome>& outcome = chart.entries[i].outcome;
        if (!outcome) continue;
        const std::string phrase = control.phraseOf(control.values.at(i));
        runs.push_back({phrase, *outcome});
        QString name = chart.names.value(static_cast<qsizetype>(i));
        // A bare number would not say what it counts.
        if (control.isSlider() || std::ranges::none_of(name, [](QChar sign) { return sign.isLetter(); }))
            name = phrase.empty() ? tr("%1 %2").arg(QString::fromStdString(control.label), name)
                                  : QString::fromStdString(capitalised(listOfChanges(std::array{phrase})));
        rows.push_back({name, *outcome, {chart.summary(i)}});
    }
    figure.detail = QString::fromStdString(evidenceSentence(chart.measure, runs));
    const auto metric = curveMetricFor(chart.measure, runs);
    if (!metric) return;
    figure.curves = {*metric, std::move(rows)};
    figure.detail = (QString::fromStdString(tradeOffSentence(runs)) + u' ' + figure.detail).trimmed();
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

/// Says which value of the second control the sentence is about.
QString scopeOfSentence(const ExampleControl& control, const boost::json::value& value, const QString& name) {
    std::string phrase = control.phraseOf(value);
    const std::string noun = asCommonNoun(control.label);
    if (phrase.empty() && (value == "none" || value == false)) phrase = "no " + noun;
    if (phrase.empty() && control.isSlider())
        phrase =
            noun.ends_with('s') ? name.toStdString() + ' ' + noun : "a " + noun + " of " + name.toStdString();
    if (phrase.empty()) return tr(" (%1: %2)").arg(QString::fromStdString(control.label), name);
    return tr(" These figures are for %1.").arg(QString::fromStdString(phrase));
}

/// Adds a series for each other value of the second control that has results, to a figure that has the quoted
/// one.
void addOtherColumns(AnswerFigure& figure, const ExampleControl& second, const AnswerGrid& grid) {
    constexpr std::size_t kMaxBarRows = 24;
    const AnswerChart quoted = figure.series.front();
    const auto other = std::ranges::find_if(grid.columns, [&](const AnswerColumn& column) {
        return &column != &grid.columns[grid.column] && hasResults(column);
    });
    if (other == grid.columns.end()) return;
    const bool becomesAxis = !figure.hasLines && second.isSlider();
    if (!figure.hasLines && !becomesAxis && (quoted.entries.size() + 1) * grid.columns.size() > kMaxBarRows)
        return;
    const std::optional<FormRow> row = rowInAnyRun(second, *other);
    if (!row) return;  // the runs so far do not have this setting

    const QStringList names = alternativeLabels(*row, second);
    figure.series.clear();
    figure.seriesTitle = QString::fromStdString(second.label);
    for (std::size_t i = 0; i < grid.columns.size(); ++i) {
        if (i != grid.column && !becomesAxis && !hasResults(grid.columns[i])) continue;
        AnswerChart& chart = figure.series.emplace_back(quoted);
        chart.entries = grid.columns[i];
        if (i != grid.column) chart.chosen.reset();
        figure.seriesNames << names.value(static_cast<qsizetype>(i));
    }
    const QString name = names.value(static_cast<qsizetype>(grid.column)), spaced = name.simplified();
    const QString scope = scopeOfSentence(second, second.values.at(grid.column), name);
    // A bare number in the sentence could be any other.
    for (QString& wording : figure.wordings)
        if (!spaced.contains(' ') || !wording.simplified().contains(' ' + spaced)) wording += scope;
    if (becomesAxis) transpose(figure);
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
    if (const auto row = rowInAnyRun(first, quoted)) chart.names = alternativeLabels(*row, first);

    chart.entries = quoted;
    chart.chosen = grid.chosen;
    figure.series = {chart};
    addLearningCurves(figure, first, chart);
    if (question.controls.size() > 1) addOtherColumns(figure, question.controls[1], grid);
    return figure;
}

AnswerFigure figureOfExplanation(const Explanation& explanation) {
    AnswerFigure figure{.wordings = leadingSentences(QString::fromStdString(explanation.headline())),
                        .detail = QString::fromStdString(explanation.details())};
    const auto listOf = [](const std::vector<std::string>& texts) {
        QStringList list;
        for (const std::string& text : texts) list << QString::fromStdString(text);
        return list;
    };
    const auto table = explanation.table();
    figure.curves.heads = listOf(table.front());
    figure.curves.metric = explanation.score;
    for (std::size_t line = 1;
         const auto& [label, outcome, remedy, hasComparableTime, hasPredictedTime] : explanation.variants)
        figure.curves.rows.push_back({QString::fromStdString(label), outcome, listOf(table[line++]).mid(1),
                                      remedy ? QString::fromStdString(remedy->title) : QString()});
    return figure;
}

AnswerFigure figureOfRuns(const KeptRuns& kept, bool hideAttack) {
    constexpr std::size_t kMaxBars = 16;
    if (std::optional<AnswerFigure> study = figureOfSeeds(kept)) return *std::move(study);
    std::vector<KeptRuns::Entry> ticked;
    std::ranges::copy_if(kept.entries(), std::back_inserter(ticked), &KeptRuns::Entry::shown);
    const std::span listed = std::span(ticked).last(std::min(ticked.size(), kMaxBars));
    std::vector<RunOutcome> runs;
    for (const KeptRuns::Entry& entry : listed) runs.push_back(entry.run->outcome());
    AnswerChart chart{runs.size() < 2 ? std::vector<Metric>() : measureAmong(runs), {}, {}, {}};
    if (chart.measure.empty()) return {};
    for (const Metric metric : chart.measure)
        chart.titles << QString::fromStdString(measureTitle(metric, runs.back().spec));
    for (const KeptRuns::Entry& entry : listed) {
        if (kept.isOnScreen(entry)) chart.chosen = chart.entries.size();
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
    const std::vector<NamedOutcome> extremes{{{}, *highest}, {{}, *lowest}};
    figure.detail = QString::fromStdString(evidenceSentence({&metric, 1}, extremes));
    if (listed.size() < ticked.size()) figure.entriesTitle = tr("The latest %1 runs").arg(kMaxBars);
    return figure;
}

}  // namespace rondo::ui
