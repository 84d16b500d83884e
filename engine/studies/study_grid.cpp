#include "engine/studies/study_grid.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>
#include <set>

#include "engine/base/mean_and_deviation.h"
#include "engine/base/phrases.h"
#include "engine/base/text_columns.h"
#include "engine/model/learning_rates.h"
#include "engine/results/run_names.h"
#include "engine/studies/fair_check.h"
#include "engine/studies/paired_race.h"
#include "engine/studies/rate_search.h"

namespace rondo {

namespace {

using GridTexts = std::vector<std::string>;
constexpr std::size_t kMaxGridName = 64;

bool wasRaced(const Study& study) {
    return study.plan.isFair || !study.answer.empty();
}

/// The places of the plan's axes that the table has. A race's tuned rate follows from the others.
std::vector<std::size_t> axesOfGrid(const Study& study) {
    std::vector<std::size_t> shown;
    for (std::size_t axis = 0; axis < study.plan.axes.size(); ++axis)
        if (const std::string& key = study.plan.axes[axis].key;
            key != "seed" && !(wasRaced(study) && key == "optimizer.learning_rate"))
            shown.push_back(axis);
    return shown;
}

/// Shortens the names, and numbers them if some are then equal.
GridTexts madeDistinct(GridTexts names) {
    for (std::string& name : names) name = shortened(name, kMaxGridName);
    if (std::set(names.begin(), names.end()).size() == names.size()) return names;
    for (std::size_t i = 0; i < names.size(); ++i)
        names[i] = '(' + std::to_string(i + 1) + ") " + shortened(names[i], kMaxGridName - 4);
    return names;
}

/// By canonical value: the words of the form if they tell the values apart, and otherwise "key = value".
std::map<std::string, std::string> namesAlong(const Study& study, const std::vector<GridTexts>& planned,
                                              std::size_t axis) {
    const Sweep::Axis& own = study.plan.axes[axis];
    std::map<std::string_view, const GridTexts*> firstWith;
    for (const GridTexts& values : planned) firstWith.emplace(values[axis], &values);
    std::vector<RunSpec> specs;
    for (const std::string& value : own.values) {
        RunSpec& spec = specs.emplace_back(study.plan.uncheckedSpecOf(*firstWith.at(value)));
        spec.seed = specs.front().seed;
        spec.name = RunSpec().name;
        if (wasRaced(study)) spec = withTunedRate(spec, configuredRate(specs.front()));
    }
    GridTexts words = namesOfRuns(specs);
    if (words.size() == 1 && own.key == "algorithm.kind") words = {strategyTitle(specs.front())};
    const std::set<std::string> different(words.begin(), words.end());
    const bool areClear = different.size() == words.size() && !different.contains({});
    std::map<std::string, std::string> names;
    for (const auto& [value, word] : std::views::zip(own.values, words))
        names.emplace(canonicalValue(value), areClear ? word : own.key + " = " + value);
    return names;
}

/// Where the values of the table's axes put a run.
class GridPlaces {
  public:
    /// Adds a row or a column if need be.
    std::pair<std::size_t, std::size_t> add(const GridTexts& values) {
        const auto placeIn = [](auto& places, GridTexts key) {
            return places.try_emplace(std::move(key), places.size()).first->second;
        };
        return {placeIn(rows, rowOf(values)), placeIn(columns, columnOf(values))};
    }
    std::optional<std::size_t> cellOf(const GridTexts& values) const {
        const auto row = rows.find(rowOf(values)), column = columns.find(columnOf(values));
        if (row == rows.end() || column == columns.end()) return std::nullopt;
        return row->second * columns.size() + column->second;
    }
    std::map<GridTexts, std::size_t> rows, columns;

  private:
    static GridTexts rowOf(const GridTexts& values) {
        return {std::from_range, values | std::views::drop(1)};
    }
    static GridTexts columnOf(const GridTexts& values) {
        return {std::from_range, values | std::views::take(1)};
    }
};

GridTexts canonicalAt(const GridTexts& values, std::span<const std::size_t> places) {
    GridTexts chosen;
    chosen.reserve(places.size());
    for (const std::size_t place : places) chosen.push_back(canonicalValue(values[place]));
    return chosen;
}

/// Gives the grid its rows, its columns, and the runs of each cell.
void layOutGrid(const Study& study, StudyGrid& grid, const std::string& onlyName) {
    const std::vector<std::size_t> axes = axesOfGrid(study);
    const std::vector<GridTexts> planned = study.plan.values();
    GridPlaces places;
    std::vector<std::pair<std::size_t, std::size_t>> placesOfRuns;
    placesOfRuns.reserve(planned.size());
    for (const GridTexts& values : planned) placesOfRuns.push_back(places.add(canonicalAt(values, axes)));
    if (places.rows.size() * places.columns.size() > kMostSweepRuns)
        throw BadInput(Problem{"", "the runs of this study do not form a table"});
    grid.cells.resize(places.rows.size() * places.columns.size());
    for (const auto& [row, column] : placesOfRuns) ++grid.cells[row * places.columns.size() + column].planned;

    std::vector<std::map<std::string, std::string>> names;
    std::vector<std::size_t> inTable;
    for (const std::size_t axis : axes) {
        names.push_back(namesAlong(study, planned, axis));
        inTable.push_back(static_cast<std::size_t>(std::ranges::find(study.keys, study.plan.axes[axis].key) -
                                                   study.keys.begin()));
    }
    grid.columns.resize(places.columns.size());
    grid.rows.resize(places.rows.size());
    for (const auto& [values, column] : places.columns)
        grid.columns[column] = values.empty() ? onlyName : names.front().at(values.front());
    for (const auto& [values, row] : places.rows)
        for (std::size_t i = 0; i < values.size(); ++i)
            grid.rows[row] += (i > 0 ? ", " : "") + names[i + 1].at(values[i]);
    grid.columns = madeDistinct(std::move(grid.columns));
    grid.rows = madeDistinct(std::move(grid.rows));

    for (std::size_t run = 0; run < study.runs.size(); ++run)
        if (const auto cell = places.cellOf(canonicalAt(study.runs[run].values, inTable)))
            grid.cells[*cell].runs.push_back(run);
}

/// The deviation of a percentage is in points, so it has no unit.
void summariseCell(StudyCell& cell, Metric metric, const SweepTable& table) {
    std::vector<double> values;
    values.reserve(cell.finished.size());
    for (const std::size_t run : cell.finished)
        values.push_back(table.rows()[run].metrics[metric].value_or(std::nan("")));
    const auto [mean, deviation] = MeanAndDeviation::of(values);
    if (!std::isfinite(mean)) return;
    const MetricUnit unit = infoOf(metric).unit;
    const auto textOfValue = [&](double value, const char* percent) {
        if (unit == MetricUnit::Fraction) return formatText("{:.1f}", 100 * value) + percent;
        if ((unit == MetricUnit::R2 || unit == MetricUnit::Loss) && std::abs(mean) < 1000 &&
            std::abs(mean) >= 0.01)
            return formatText("{:.3f}", value);
        return unit == MetricUnit::Loss ? formatText("{:.3g}", value) : measureText(metric, value);
    };
    cell.mean = textOfValue(mean, "%");
    if (values.size() > 1) cell.deviation = textOfValue(deviation, "");
}

/// The rows share the chance of a false winner. A race that has looked at its results after some seeds has
/// spent a part of it.
double significanceOfRow(const Study& study, std::size_t seeds, std::size_t rows) {
    const bool hasLooks = wasRaced(study) && !study.plan.seeds &&
                          (!study.plan.isFair || !std::ranges::contains(study.plan.keys(), "seed"));
    const auto look = std::ranges::find(kFairLooks, static_cast<int>(seeds), &FairLook::seeds);
    return (hasLooks && look != kFairLooks.end() ? look->significance : RunOutcome().significance) /
           static_cast<double>(rows);
}

void markBestOf(std::span<StudyCell> row, const Study& study, const SweepTable& table,
                const StudyGrid& grid) {
    const auto seedOf = [&](std::size_t run) { return study.runs[run].report.spec.seed; };
    const auto canRace = [&](const StudyCell& cell) {
        return cell.isComplete() && !cell.deviation.empty() &&
               std::ranges::equal(cell.finished, row.front().finished, {}, seedOf, seedOf);
    };
    if (row.size() < 2 || infoOf(grid.metric).better == MetricInfo::Better::Neither ||
        !std::ranges::all_of(row, canRace))
        return;
    const auto outcomeOf = [&](std::size_t run) {
        return RunOutcome{.spec = study.runs[run].report.spec,
                          .metrics = table.rows()[run].metrics,
                          .jackknife = study.runs[run].report.jackknife};
    };
    std::vector<RunOutcome> outcomes;
    std::vector<const RunOutcome*> raced;
    outcomes.reserve(row.size());
    for (const StudyCell& cell : row) {
        raced.push_back(&outcomes.emplace_back(outcomeOf(cell.finished.front())));
        outcomes.back().repeats.assign_range(cell.finished | std::views::drop(1) |
                                             std::views::transform(outcomeOf));
    }
    const std::vector<std::size_t> leaders =
        PairedRace(grid.metric, raced)
            .leaders(significanceOfRow(study, row.front().finished.size(), grid.rows.size()));
    if (leaders.size() == 1) row[leaders.front()].isBest = true;
}

std::string legendOfGrid(const Study& study, const std::vector<StudyCell>& cells) {
    const auto [fewest, most] = std::ranges::minmax(cells | std::views::transform(&StudyCell::planned));
    const std::string seeds = (fewest == most ? "" : std::to_string(fewest) + " to ") + counted(most, "seed");
    std::string legend = most > 1 ? "Mean ± standard deviation over " + seeds : "One seed each";
    legend += wasRaced(study) ? ", at tuned learning rates." : ".";
    if (std::ranges::any_of(cells, &StudyCell::isBest))
        legend += " Bold: the best of its row by a paired t-test.";
    return legend;
}

}  // namespace

StudyGrid::StudyGrid(const Study& study, std::optional<Metric> chosen)
    : first_(study.runs.empty() ? study.plan.uncheckedSpecOf(study.plan.values().front())
                                : study.runs.front().report.spec) {
    layOutGrid(study, *this, strategyTitle(first_));
    const SweepTable table = study.table();
    metrics = table.summarised();
    std::erase_if(metrics, [&](Metric one) {
        return std::ranges::none_of(table.rows(), [one](const SweepRow& row) {
            return row.status == RunState::Finished && row.metrics[one];
        });
    });
    std::ranges::sort(metrics);
    const auto judged = std::ranges::find(table.rows(), RunState::Finished, &SweepRow::status);
    metric = judged == table.rows().end() ? mainScoreOf(first_) : judged->metrics.judgedScore();
    if (!metrics.empty() && !std::ranges::contains(metrics, metric)) metric = Metric::Seconds;
    metric = chosen.value_or(metric);

    std::set<std::int64_t> lengths;
    const bool choosesSeeds = study.plan.isFair && !std::ranges::contains(study.plan.keys(), "seed");
    for (StudyCell& cell : cells) {
        std::ranges::stable_sort(cell.runs, {},
                                 [&](std::size_t run) { return study.runs[run].report.spec.seed; });
        for (const std::size_t run : cell.runs) {
            const Report& report = study.runs[run].report;
            cell.failed += report.status == RunState::Failed && isSettled(report) ? 1 : 0;
            if (report.status != RunState::Finished) continue;
            cell.finished.push_back(run);
            cell.diverged += report.signs.diverged ? 1 : 0;
            lengths.insert(serves(report.spec) ? 0 : report.steps);
        }
        if (choosesSeeds)
            cell.planned = std::max<std::size_t>(
                cell.runs.size(),
                study.missing == 0 ? 1 : study.plan.seeds.value_or(kFairLooks.front().seeds));
        summariseCell(cell, metric, table);
    }
    if (lengths.size() == 1 && *lengths.begin() > 0)
        ending_ = " after " + counted(*lengths.begin(), study.countsRounds() ? "round" : "step");
    for (std::size_t row = 0; row < rows.size() && !(study.plan.isFair && study.missing > 0); ++row)
        markBestOf(std::span(cells).subspan(row * columns.size(), columns.size()), study, table, *this);
    legend = legendOfGrid(study, cells);
}

std::string StudyGrid::titleOf(Metric one) const {
    const bool isFinal =
        isScore(one) || infoOf(one).unit == MetricUnit::Loss || infoOf(one).unit == MetricUnit::Target;
    return measureTitle(one, first_) + (isFinal ? ending_ : "");
}

}  // namespace rondo
