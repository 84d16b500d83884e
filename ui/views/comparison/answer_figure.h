#pragma once

#include "engine/explanation/explanation.h"
#include "ui/run/form/answer_chart.h"
#include "ui/run/settings/presets.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

/// The learning curves of some runs, with a legend or a table.
struct LearningFigure {
    struct Row {
        QString name;
        RunOutcome outcome;
        QStringList cells;             ///< its results
        QString use = {};              ///< what its button does; empty for none
        std::optional<int> slot = {};  ///< of its style, unless that follows from its place
    };
    Metric metric = Metric::TestAccuracy;
    std::vector<Row> rows = {};
    QStringList heads = {};       ///< of the names and cells; without any, a legend has them
    bool showsDeviation = false;  ///< bands span one standard deviation instead of the range
};

/// What the large chart of an answer shows: a sentence, and a line or a group of bars for each series.
struct AnswerFigure {
    QStringList wordings;  ///< of the sentence, longest first
    QString why = {};      ///< empty unless the results bear it out
    QString entriesTitle = {}, seriesTitle = {};
    bool hasLines = false;
    /// All have the same measure and names. The run on the screen is the chosen entry of one of them.
    std::vector<AnswerChart> series = {};
    QStringList seriesNames = {};
    LearningFigure curves = {};  ///< shown first, if it has rows
    QString detail = {};         ///< follows the sentence
    QString placeholder = {};    ///< instead of the usual one, while there is nothing to draw
};

/// The results of a demo: a column for each value of its second control, or a single one, with an entry for
/// each alternative of the first.
struct AnswerGrid {
    std::vector<std::vector<AnswerChart::Entry>> columns;
    std::size_t column = 0;                  ///< the one that the sentence is about
    std::optional<std::size_t> chosen = {};  ///< in that column
};

AnswerFigure figureOfDemo(const Preset& demo, const AnswerGrid& grid);

AnswerFigure figureOfExplanation(const Explanation& explanation);

/// A bar for each ticked run of the Compare tab, or curves with bands if they are the seeds of a sweep.
AnswerFigure figureOfRuns(const KeptRuns& kept, bool hideAttack);

}  // namespace rondo::ui
