#include "engine/data/tables/test_choice.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "engine/base/quantity.h"
#include "engine/data/data_words.h"
#include "engine/data/tables/column_guess.h"
#include "engine/data/tables/column_names.h"
#include "engine/data/tables/subjects.h"
#include "engine/data/tables/table_series.h"

namespace rondo {

namespace {

/// A saved run whose schema names no test set ignored seconds and time zones.
bool ordersByMinute(const CsvData& data) {
    return data.use.recorded && !data.use.recorded->testSet;
}

std::string columnTitle(const LabelledRows& rows, std::size_t column) {
    return plainCell(rows.schema.columns[column].title());
}

LabelledRows withoutCopies(LabelledRows rows, const Copies& copies) {
    std::erase_if(rows.numbers, [&](std::uint32_t row) { return copies.originals[row] != row; });
    return rows;
}

/// The part of `count` test rows that falls to `some` of `all` rows.
std::size_t scaledCount(std::size_t count, const LabelledRows& some, const LabelledRows& all) {
    return std::max<std::size_t>(1, count * some.numbers.size() / all.numbers.size());
}

/// A class that most of the latest rows have, but hardly any earlier row.
struct LateClass {
    std::string name;
    double ofTest = 0, ofTraining = 0;
};
std::optional<LateClass> lateClassOf(const LabelledRows& rows, const SampleNumbers& latest) {
    if (rows.schema.target || latest.empty()) return std::nullopt;
    std::vector<double> inTest(rows.schema.classes.size());
    for (const std::uint32_t row : latest) ++inTest[rows.bins[row]];
    const auto label = static_cast<std::size_t>(std::ranges::max_element(inTest) - inTest.begin());
    const auto all =
        std::ranges::count_if(rows.numbers, [&](std::uint32_t row) { return rows.bins[row] == label; });
    const LateClass late{'"' + plainCell(rows.schema.classes[label]) + '"',
                         inTest[label] / static_cast<double>(latest.size()),
                         (static_cast<double>(all) - inTest[label]) /
                             static_cast<double>(rows.numbers.size() - latest.size())};
    constexpr double kHardlySeen = 0.1;
    const bool isRareInTraining =
        late.ofTraining < std::min(kHardlySeen, 0.5 / static_cast<double>(inTest.size()));
    return late.ofTest > 0.5 && isRareInTraining ? std::optional(late) : std::nullopt;
}

/// A column by which whole groups can be held out, even if their rows are not alike.
std::optional<std::size_t> anyGroupColumn(const LabelledRows& rows, const TableSeries& series) {
    constexpr std::size_t kMinGroups = 3;
    for (std::size_t column = 0; column < rows.schema.columns.size(); ++column) {
        const ColumnSchema& own = rows.schema.columns[column];
        if (column == rows.labelColumn || column == rows.clientColumn || !isNamedLikeSubject(own.name))
            continue;
        std::vector<double> keys = keysOf(rows.cells(column), rows.numbers);
        std::erase_if(keys, [](double key) { return std::isnan(key); });
        std::ranges::sort(keys);
        keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
        if (keys.size() >= kMinGroups && 2 * keys.size() <= rows.numbers.size()) return column;
    }
    if (rows.clientCount >= kMinGroups) return rows.clientColumn;
    return columnOfSeparateSeries(rows, series, kMinGroups);
}

/// The first order in which neighbouring rows are alike: that of the dates, of the file, or of a counter.
std::optional<TableSeries> leakingSeriesOf(const LabelledRows& rows) {
    std::vector<std::optional<std::size_t>> orders{timeColumnOf(rows, false)};
    if (orders.front()) orders.emplace_back();
    const std::vector<ColumnSchema>& columns = rows.schema.columns;
    if (const auto counter = std::ranges::find(columns, kRowNumbers, &ColumnSchema::reason);
        counter != columns.end())
        orders.emplace_back(static_cast<std::size_t>(counter - columns.begin()));
    for (const std::optional<std::size_t>& order : orders) {
        TableSeries series(rows, order);
        // The rows of several stations or shops may take turns.
        if (neighboursLeak(rows, series) ||
            (order == orders.front() && columnOfSeparateSeries(rows, series, 2)))
            return series;
    }
    return std::nullopt;
}

/// The latest rows in this order, with a warning if they make a poor test set.
TestChoice latestRowsOf(const LabelledRows& rows, const TableSeries& series, std::size_t count) {
    TestChoice choice{TestSet::Latest, series.timeColumn};
    if (const auto late = lateClassOf(rows, series.latest(count)))
        choice.warnings.push_back(
            formatPercent(late->ofTest) + " of the test rows have the class " + late->name + ", but only " +
            formatPercent(late->ofTraining) +
            " of the training rows do. The score therefore says little about the model");
    const auto isUnread = [](const ColumnSchema& column) {
        return column.type == ColumnType::Category &&
               (isNamedLikeDate(column.name) || column.reason == kAmbiguousDates);
    };
    if (const auto unread = std::ranges::find_if(rows.schema.columns, isUnread);
        !series.timeColumn && unread != rows.schema.columns.end())
        choice.warnings.push_back("Rondo cannot read the dates in " + plainCell(unread->title()) +
                                  ", so it takes the last rows of the file for the latest. Write them as "
                                  "2024-01-31 13:45, or set data.date_order");
    return choice;
}

TestChoice guessTestSet(const LabelledRows& rows, std::size_t count) {
    const std::optional<std::size_t> subjects = subjectColumnOf(rows);
    const std::optional<TableSeries> series = leakingSeriesOf(rows);
    if (subjects && !(series && continuesAcross(rows, *series, *subjects)))
        return {TestSet::Groups, subjects, "the rows of one group are much more alike than others"};
    if (!series) return {TestSet::Random, {}, "Rondo finds neither repeated subjects nor a time series"};
    if (const auto late = lateClassOf(rows, series->latest(count)))
        if (const auto column = subjects ? subjects : anyGroupColumn(rows, *series))
            return {TestSet::Groups, column,
                    "the rows form time series whose ends are mostly " + late->name +
                        ", which training would hardly see"};
    TestChoice choice = latestRowsOf(rows, *series, count);
    choice.reason = "neighbouring rows are much alike, as in a time series";
    return choice;
}

/// By row. A row without a value is a group of its own.
SampleNumbers groupNumbersOf(const LabelledRows& rows, std::size_t column) {
    const std::vector<double> keys = keysOf(rows.cells(column), rows.numbers);
    std::unordered_map<double, std::uint32_t> known;
    SampleNumbers groups(rows.table.size());
    std::uint32_t count = 0;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        const std::uint32_t group =
            std::isnan(keys[i]) ? count : known.try_emplace(keys[i], count).first->second;
        groups[rows.numbers[i]] = group;
        if (group == count) ++count;
    }
    return groups;
}

/// Joins the groups that share a copy, unless that would make one group of half the table.
void joinGroupsOfCopies(SampleNumbers& groups, const LabelledRows& rows, const Copies& copies) {
    SampleNumbers parents(groups.size());
    std::iota(parents.begin(), parents.end(), 0U);
    const auto rootOf = [&parents](std::uint32_t group) {
        while (parents[group] != group) group = parents[group] = parents[parents[group]];
        return group;
    };
    for (const std::uint32_t row : rows.numbers) {
        const std::uint32_t root = rootOf(groups[copies.originals[row]]);
        parents[rootOf(groups[row])] = root;
    }
    std::vector<std::size_t> sizes(groups.size());
    for (const std::uint32_t row : rows.numbers) ++sizes[rootOf(groups[row])];
    if (2 * std::ranges::max(sizes) > rows.numbers.size()) return;
    for (const std::uint32_t row : rows.numbers) groups[row] = rootOf(groups[row]);
}

void drawWholeGroups(SampleChoice& division, std::size_t column, const LabelledRows& rows,
                     const Copies& copies, std::uint64_t seed) {
    SampleNumbers groups = groupNumbersOf(rows, column);
    std::vector<std::optional<std::uint32_t>> groupOfClient(rows.clientCount);
    bool areClients = rows.clientColumn.has_value();
    for (const std::uint32_t row : rows.numbers)
        areClients &=
            std::exchange(groupOfClient[rows.clients[row]], groups[row]).value_or(groups[row]) == groups[row];
    if (copies.stayTogether) joinGroupsOfCopies(groups, rows, copies);
    const auto about = [&](std::uint32_t row) {
        return GroupedSample{groups[row], areClients ? 0 : rows.clients[row],
                             rows.schema.target ? std::uint8_t{0} : rows.bins[row]};
    };
    // A run's settings count its clients, so the seed must not change them.
    if (holdOutGroups(division, about, areClients ? 0 : seed)) return;
    throw BadInput(
        Problem{"data.group",
                "no group of " + columnTitle(rows, column) +
                    " can be held out, because each has all rows of a class or of a client; choose another "
                    "column, or set data.hold_out to random"});
}

}  // namespace

std::string TestChoice::sentence(const DataSchema& schema) const {
    const std::string name = column ? plainCell(schema.columns[*column].title()) : "";
    const std::string whose = schema.clients().empty() ? "the " : "each client's ";
    std::string rows = "random rows";
    if (set == TestSet::Groups) rows = "whole groups by " + name;
    if (set == TestSet::Latest) rows = whose + (column ? "latest rows by " + name : "last rows");
    return "The test set has " + rows + (reason.empty() ? "" : ", because " + reason);
}

Copies copiesAmong(const LabelledRows& rows, const CsvData& data) {
    const std::vector<std::size_t> features = rows.features(SIZE_MAX);
    std::vector<float> inputs;
    return findCopies(
        {.numbers = rows.numbers,
         .hashOf =
             [&](std::uint32_t row) {
                 inputs.clear();
                 rows.table.appendInputs(rows.schema, row, inputs);
                 return hashOfBytes(std::as_bytes(std::span(inputs)));
             },
         .labelOf = [&](std::uint32_t row) { return rows.cells(rows.labelColumn).value(row); },
         .columns = features.size(),
         .valueOf = [&](std::uint32_t row, std::size_t i) { return rows.cells(features[i]).value(row); }},
        data.groupCopies, data.use);
}

std::optional<std::size_t> subjectsAmong(const LabelledRows& rows, const Copies& copies) {
    return subjectColumnOf(copies.areReal ? withoutCopies(rows, copies) : rows);
}

TestChoice chooseTestSet(const LabelledRows& rows, const Copies& copies, const CsvData& data,
                         std::optional<std::size_t> group, std::size_t count) {
    if (const DataSchema* recorded = data.use.recorded.get(); recorded && recorded->testSet) {
        const std::vector<ColumnSchema>& columns = rows.schema.columns;
        TestChoice choice{*recorded->testSet};
        if (const auto found = std::ranges::find(columns, recorded->testColumn, &ColumnSchema::position);
            found != columns.end())
            choice.column = static_cast<std::size_t>(found - columns.begin());
        return choice;
    }
    if (data.holdOut == HoldOut::Random) return {};
    if (data.holdOut == HoldOut::Latest) {
        const bool byMinute = ordersByMinute(data);
        return latestRowsOf(rows, TableSeries(rows, timeColumnOf(rows, byMinute), byMinute), count);
    }
    if (group) return {TestSet::Groups, group};
    // Copies would look like the rows of one subject, and like neighbours in a series.
    const LabelledRows distinct = copies.areReal ? withoutCopies(rows, copies) : rows;
    if (data.holdOut == HoldOut::Auto) return guessTestSet(distinct, scaledCount(count, distinct, rows));
    std::optional<std::size_t> column = subjectColumnOf(distinct);
    if (!column) column = anyGroupColumn(distinct, TableSeries(distinct, timeColumnOf(distinct, false)));
    if (!column)
        throw BadInput(Problem{"data.group",
                               "name the column that says which group a row belongs to, such as a patient"});
    return {TestSet::Groups, column};
}

void drawTestSet(SampleChoice& division, const TestChoice& choice, const LabelledRows& rows,
                 const Copies& copies, const CsvData& data, std::uint64_t seed) {
    if (choice.set == TestSet::Groups && choice.column)
        return drawWholeGroups(division, *choice.column, rows, copies, seed);
    if (choice.set != TestSet::Latest) return copies.keepTogether(division);
    // A copy goes where its original goes.
    const LabelledRows ordered = copies.stayTogether ? withoutCopies(rows, copies) : rows;
    SampleNumbers latest = TableSeries(ordered, choice.column, ordersByMinute(data))
                               .latest(scaledCount(division.test.size(), ordered, rows));
    if (latest.empty()) return;  // every client has a single row, which is refused next
    std::vector<bool> isLatest(rows.table.size());
    for (const std::uint32_t row : latest) isLatest[row] = true;
    for (const std::uint32_t row : rows.numbers) {
        if (!copies.stayTogether || isLatest[row] || !isLatest[copies.originals[row]]) continue;
        isLatest[row] = true;
        latest.push_back(row);
    }
    division.train.insert(division.train.end(), division.test.begin(), division.test.end());
    std::erase_if(division.train, [&](std::uint32_t row) { return isLatest[row]; });
    division.test = std::move(latest);
}

void requireRandomTestSet(const CsvData& data) {
    const bool hasGroups =
        data.holdOut == HoldOut::Groups || (data.holdOut == HoldOut::Auto && !data.group.empty());
    if (hasGroups || data.holdOut == HoldOut::Latest)
        throw BadInput(Problem{
            "data.hold_out",
            std::string("under differential privacy, the test rows must not depend on the other rows' ") +
                (hasGroups ? "groups; use random, or put some groups"
                           : "dates; use random, or put the latest rows") +
                " into a test file"});
}

}  // namespace rondo
