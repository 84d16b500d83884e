#include "engine/data/hold_out/test_choice.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <ranges>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/cells/categories.h"
#include "engine/data/cells/column_names.h"
#include "engine/data/data_words.h"
#include "engine/data/hold_out/near_copies.h"
#include "engine/data/hold_out/series.h"
#include "engine/data/hold_out/subjects.h"

namespace rondo {

namespace {

LabelledSamples withoutCopies(const LabelledSamples& rows, const Copies& copies) {
    return rows.only([&](std::uint32_t row) { return copies.originals[row] == row; });
}

/// Copies would look like the rows of one subject, and like neighbours in a series.
LabelledSamples distinctSamples(const LabelledSamples& rows, const Copies& copies) {
    return copies.areReal ? withoutCopies(rows, copies) : rows;
}

/// The part of `count` test rows that falls to `some` of `all` rows.
std::size_t scaledCount(std::size_t count, const LabelledSamples& some, const LabelledSamples& all) {
    return std::max<std::size_t>(1, count * some.numbers.size() / all.numbers.size());
}

/// A class that most of the latest rows have, but hardly any earlier row.
struct LateClass {
    std::string name;
    double ofTest = 0, ofTraining = 0;
};
std::optional<LateClass> lateClassOf(const LabelledSamples& rows, const SampleNumbers& latest) {
    if (rows.isRegression() || latest.empty()) return std::nullopt;
    std::vector<double> inTest(rows.classes.size());
    for (const std::uint32_t row : latest) ++inTest[rows.bins[row]];
    const auto label = static_cast<std::size_t>(std::ranges::max_element(inTest) - inTest.begin());
    const auto all =
        std::ranges::count_if(rows.numbers, [&](std::uint32_t row) { return rows.bins[row] == label; });
    const LateClass late{'"' + plainCell(rows.classes[label]) + '"',
                         inTest[label] / static_cast<double>(latest.size()),
                         (static_cast<double>(all) - inTest[label]) /
                             static_cast<double>(rows.numbers.size() - latest.size())};
    constexpr double kHardlySeen = 0.1;
    const bool isRareInTraining =
        late.ofTraining < std::min(kHardlySeen, 0.5 / static_cast<double>(inTest.size()));
    return late.ofTest > 0.5 && isRareInTraining ? std::optional(late) : std::nullopt;
}

/// A column by which whole groups can be held out, even if their rows are not alike. If groups are wanted
/// by a setting, a name need not suggest them.
std::optional<std::size_t> anyGroupColumn(const LabelledSamples& rows, const SampleSeries& series,
                                          bool isWanted) {
    constexpr std::size_t kMinGroups = 3;
    for (std::size_t column = 0; column < rows.columns.size(); ++column) {
        const ColumnSchema& own = rows.columns[column].about;
        const bool isBeside =
            own.position == 0 && own.role == ColumnRole::Ignored && !isNamedLikeTime(own.name);
        const bool mayName = isBeside || rows.columns[column].nameParts != 0 || isNamedLikeSubject(own.name);
        if (column == rows.labelColumn || column == rows.clientColumn ||
            !(isWanted ? mayName : isNamedLikeSubject(own.name)))
            continue;
        std::vector<double> keys = keysOf(rows.cells(column), rows.numbers);
        std::erase_if(keys, [](double key) { return std::isnan(key); });
        std::ranges::sort(keys);
        keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
        // A leading part may only repeat the class.
        const std::size_t needed =
            std::max(kMinGroups, rows.columns[column].nameParts != 0 ? rows.classes.size() + 1 : 0);
        if (keys.size() >= needed && 2 * keys.size() <= rows.numbers.size()) return column;
    }
    if (rows.clientCount >= kMinGroups && rows.clientColumn) return rows.clientColumn;
    return columnOfSeparateSeries(rows, series, kMinGroups);
}

/// The first order in which neighbouring rows are alike: that of the dates, of the file, or of a counter.
std::optional<SampleSeries> leakingSeriesOf(const LabelledSamples& rows) {
    std::vector<std::optional<std::size_t>> orders{timeColumnOf(rows, false)};
    if (orders.front()) orders.emplace_back();
    for (std::size_t column = 0; column < rows.columns.size(); ++column) {
        if (rows.columns[column].about.reason != kRowNumbers) continue;
        orders.emplace_back(column);
        break;
    }
    for (const std::optional<std::size_t>& order : orders) {
        SampleSeries series(rows, order);
        // The rows of several stations or shops may take turns.
        if (neighboursLeak(rows, series) ||
            (order == orders.front() && columnOfSeparateSeries(rows, series, 2)))
            return series;
    }
    return std::nullopt;
}

/// The latest rows in this order, with a warning if they make a poor test set.
TestChoice latestRowsOf(const LabelledSamples& rows, const SampleSeries& series, std::size_t count,
                        bool isGuess) {
    TestChoice choice{TestSet::Latest, series.timeColumn};
    const std::optional<LateClass> late = lateClassOf(rows, series.latest(count));
    const bool hasTimes = series.timeColumn && rows.columns[*series.timeColumn].about.reason != kRowNumbers;
    choice.isByClass = !hasTimes && ((late && isGuess) || listsClassByClass(rows, series));
    if (late && !choice.isByClass)
        choice.warnings.push_back(formatPercent(late->ofTest) + " of the test " + rows.noun +
                                  "s have the class " + late->name + ", but only " +
                                  formatPercent(late->ofTraining) + " of the training " + rows.noun +
                                  "s do. The score therefore says little about the model");
    const auto isUnread = [](const ColumnSchema& column) {
        return column.type == ColumnType::Category &&
               (isNamedLikeDate(column.name) || column.reason == kAmbiguousDates);
    };
    if (const auto unread = std::ranges::find_if(rows.columns, isUnread, &SampleColumn::about);
        !series.timeColumn && unread != rows.columns.end())
        choice.warnings.push_back("Rondo cannot read the dates in " + plainCell(unread->about.title()) +
                                  ", so it takes the last rows of the file for the latest. Write them as "
                                  "2024-01-31 13:45, or set data.date_order");
    return choice;
}

TestChoice guessTestSet(const LabelledSamples& rows, std::size_t count) {
    const std::optional<std::size_t> subjects = subjectColumnOf(rows);
    const std::optional<SampleSeries> series = leakingSeriesOf(rows);
    if (subjects && !(series && continuesAcross(rows, *series, *subjects)))
        return {TestSet::Groups, subjects,
                "the " + rows.noun + "s of one group are much more alike than others"};
    if (!series) return {TestSet::Random, {}, "Rondo finds neither repeated subjects nor a time series"};
    if (const auto late = lateClassOf(rows, series->latest(count)))
        if (const auto column = subjects ? subjects : anyGroupColumn(rows, *series, false))
            return {TestSet::Groups, column,
                    "the " + rows.noun + "s form time series whose ends are mostly " + late->name +
                        ", which training would hardly see"};
    TestChoice choice = latestRowsOf(rows, *series, count, true);
    choice.reason = "neighbouring " + rows.noun + "s are much alike, as in a time series";
    return choice;
}

/// By row. A row without a value is a group of its own.
SampleNumbers groupNumbersOf(const LabelledSamples& rows, std::size_t column) {
    const std::vector<double> keys = keysOf(rows.cells(column), rows.numbers);
    std::unordered_map<double, std::uint32_t> known;
    SampleNumbers groups(rows.size);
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
void joinGroupsOfCopies(SampleNumbers& groups, const LabelledSamples& rows, const Copies& copies) {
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

void drawWholeGroups(SampleChoice& division, std::size_t column, const LabelledSamples& rows,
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
                             rows.isRegression() ? std::uint8_t{0} : rows.bins[row]};
    };
    // A run's settings count its clients, so the seed must not change them.
    if (holdOutGroups(division, about, areClients ? 0 : seed)) return;
    throw BadInput(
        Problem{"data.group",
                "no group of " + groupsTitle(rows.columns[column]) +
                    " can be held out, because each has all rows of a class or of a client; choose another "
                    "column, or set data.hold_out to random"});
}

TestChoice recordedChoice(const LabelledSamples& rows, const DataSchema& recorded) {
    TestChoice choice{.set = recorded.testSet.value_or(TestSet::Random),
                      .isByClass = recorded.testsEachClass};
    const auto isRecorded = [&](const SampleColumn& column) {
        if (column.about.position != recorded.testColumn || column.nameParts != recorded.testNameParts)
            return false;
        return recorded.testColumn > 0 ||
               (!recorded.testArray.empty() && column.about.name == recorded.testArray);
    };
    if (const auto found = std::ranges::find_if(rows.columns, isRecorded); found != rows.columns.end())
        choice.column = static_cast<std::size_t>(found - rows.columns.begin());
    return choice;
}

/// Names that hardly repeat would make each row a group of its own, so their leading part is meant.
std::size_t groupsNamedBy(std::size_t column, const LabelledSamples& rows, const Copies& copies) {
    const ColumnSchema& named = rows.columns[column].about;
    const bool repeats =
        2 * (std::ranges::max(groupNumbersOf(rows, column)) + std::size_t{1}) <= rows.numbers.size();
    const std::optional<std::size_t> found = repeats ? std::nullopt : subjectsAmong(rows, copies);
    const bool isPart = found && rows.columns[*found].about.position == named.position &&
                        rows.columns[*found].about.name == named.name;
    return isPart ? *found : column;
}

TestChoice choiceBySettings(const LabelledSamples& rows, const Copies& copies, const HoldOutRules& rules,
                            std::size_t count) {
    if (rules.holdOut == HoldOut::Latest) {
        // A saved run whose schema names no test set knew neither seconds nor classes.
        const bool isEarly = rules.use.recorded != nullptr;
        TestChoice choice =
            latestRowsOf(rows, SampleSeries(rows, timeColumnOf(rows, isEarly), isEarly), count, false);
        choice.isByMinute = isEarly;
        choice.isByClass &= !isEarly;
        return choice;
    }
    if (rules.holdOut == HoldOut::Random) return {};
    if (rules.group) return {TestSet::Groups, groupsNamedBy(*rules.group, rows, copies)};
    const LabelledSamples distinct = distinctSamples(rows, copies);
    if (rules.holdOut == HoldOut::Auto) return guessTestSet(distinct, scaledCount(count, distinct, rows));
    std::optional<std::size_t> column = subjectColumnOf(distinct);
    if (!column)
        column = anyGroupColumn(distinct, SampleSeries(distinct, timeColumnOf(distinct, false)), true);
    if (column) return {TestSet::Groups, column};
    if (rows.noun == "image")
        throw BadInput(Problem{"data.hold_out",
                               "begin the name of each file with its group, as in patient12_slice3.png"});
    throw BadInput(Problem{
        "data.group", rows.noun == "row"
                          ? "name the column that says which group a row belongs to, such as a patient"
                          : "name the array that says which group a sample belongs to, such as a patient"});
}

}  // namespace

std::string groupsTitle(const SampleColumn& column) {
    return (column.nameParts != 0 ? "the leading part of " : "") + plainCell(column.about.title());
}

std::string TestChoice::sentence(const LabelledSamples& samples) const {
    const std::string name = column ? groupsTitle(samples.columns[*column]) : "", plural = samples.noun + 's';
    const std::string whose = samples.clientCount > 1 ? "each client's " : "the ";
    std::string rows = "random " + plural;
    if (set == TestSet::Groups) rows = "whole groups by " + name;
    if (set == TestSet::Latest)
        rows = whose + (column ? "latest " + plural + " by " + name : "last " + plural);
    if (isByClass) rows += " of each class";
    return "The test set has " + rows + (reason.empty() ? "" : ", because " + reason);
}

void TestChoice::describeIn(DataSchema& schema, const LabelledSamples& samples) const {
    schema.testSet = set;
    schema.testsEachClass = isByClass;
    if (column) {
        const SampleColumn& own = samples.columns[*column];
        schema.testColumn = own.about.position;
        schema.testNameParts = own.nameParts;
        if (own.about.position == 0) schema.testArray = own.about.name;
    }
    if (set != TestSet::Random) schema.notes.push_back(sentence(samples));
    schema.warnings.append_range(warnings);
    copies.describeIn(schema);
    addLeak(schema, leak);
}

void addLeak(DataSchema& schema, const std::string& leak) {
    if (leak.empty()) return;
    schema.leaks.push_back(leak);
    schema.warnings.push_back("Possible leakage: " + leak +
                              ", so the score may be too optimistic for new subjects");
}

std::string sharedSubjectsText(const LabelledSamples& samples, std::size_t subjects,
                               std::span<const std::string> training, std::span<const std::string> test) {
    const SampleColumn& column = samples.columns[subjects];
    const auto subjectOf = [&](const std::string& name) {
        return column.nameParts != 0 ? leadingPartOf(name, column.nameParts) : std::string_view(name);
    };
    std::unordered_set<std::string_view> known(std::from_range, training | std::views::transform(subjectOf));
    std::erase_if(known, [](std::string_view name) { return meansMissing(std::string(name)); });
    const auto shared =
        std::ranges::count_if(test, [&](const std::string& name) { return known.contains(subjectOf(name)); });
    if (shared == 0) return {};
    return "by " + groupsTitle(column) + ", " + std::to_string(shared) + " of the " +
           counted(test.size(), "test " + samples.noun) + (shared == 1 ? " belongs" : " belong") +
           " to subjects of the training set";
}

std::optional<std::size_t> subjectsAmong(const LabelledSamples& samples, const Copies& copies) {
    return subjectColumnOf(distinctSamples(samples, copies));
}

TestChoice chooseTestSet(const LabelledSamples& samples, Copies copies, const HoldOutRules& rules,
                         std::size_t count) {
    const DataSchema* const recorded = rules.use.recorded.get();
    TestChoice choice = recorded && recorded->testSet ? recordedChoice(samples, *recorded)
                                                      : choiceBySettings(samples, copies, rules, count);
    if (rules.holdOut == HoldOut::Random)
        if (const auto subjects = subjectsAmong(samples, copies))
            choice.leak = "the random test " + samples.noun +
                          "s share their subjects with the training set, by " +
                          groupsTitle(samples.columns[*subjects]);
    const bool joinsNearCopies =
        recorded ? recorded->nearCopiesTogether : rules.groupCopies.value_or(rules.holdOut == HoldOut::Auto);
    if (choice.set == TestSet::Random && joinsNearCopies) joinNearCopies(copies, samples);
    choice.copies = std::move(copies);
    return choice;
}

SampleNumbers validationAmong(const SampleNumbers& training, TestChoice choice,
                              const LabelledSamples& samples, const HoldOutRules& rules, std::uint64_t seed) {
    constexpr std::size_t kPart = 5;
    if ((choice.set != TestSet::Latest && choice.set != TestSet::Files) || training.size() < 2) return {};
    std::vector<std::int64_t> places(samples.size, -1);
    for (const auto& [place, sample] : std::views::enumerate(training)) places[sample] = place;
    const LabelledSamples own = samples.only([&](std::uint32_t sample) { return places[sample] >= 0; });
    const std::size_t count = std::max<std::size_t>(1, training.size() / kPart);
    SampleChoice division = drawSamples(std::ssize(training), static_cast<std::int64_t>(count), 0, seed);
    for (SampleNumbers* side : {&division.train, &division.test})
        for (std::uint32_t& sample : *side) sample = training[sample];
    try {
        const DataUse afresh;
        if (choice.set == TestSet::Files)
            choice = chooseTestSet(own, std::move(choice.copies),
                                   {HoldOut::Auto, rules.groupCopies, afresh, rules.group}, count);
        drawTestSet(division, choice, own, seed);
    } catch (const BadInput&) {
        return {};  // no group can be spared
    }
    for (std::uint32_t& sample : division.test) sample = static_cast<std::uint32_t>(places[sample]);
    return division.test;
}

void drawTestSet(SampleChoice& division, const TestChoice& choice, const LabelledSamples& samples,
                 std::uint64_t seed) {
    const Copies& copies = choice.copies;
    if (choice.set == TestSet::Groups && choice.column)
        return drawWholeGroups(division, *choice.column, samples, copies, seed);
    if (choice.set != TestSet::Latest) return copies.keepTogether(division);
    // A copy goes where its original goes.
    const LabelledSamples ordered = copies.stayTogether ? withoutCopies(samples, copies) : samples;
    SampleSeries series(ordered, choice.column, choice.isByMinute);
    if (choice.isByClass) series = series.byClass(ordered);
    SampleNumbers latest = series.latest(scaledCount(division.test.size(), ordered, samples));
    if (latest.empty()) return;  // every client has a single row, which is refused next
    std::vector<bool> isLatest(samples.size);
    for (const std::uint32_t row : latest) isLatest[row] = true;
    for (const std::uint32_t row : samples.numbers) {
        if (!copies.stayTogether || isLatest[row] || !isLatest[copies.originals[row]]) continue;
        isLatest[row] = true;
        latest.push_back(row);
    }
    division.train.insert(division.train.end(), division.test.begin(), division.test.end());
    std::erase_if(division.train, [&](std::uint32_t row) { return isLatest[row]; });
    division.test = std::move(latest);
}

void requireRandomTestSet(HoldOut holdOut, const std::string& group) {
    const bool hasGroups = holdOut == HoldOut::Groups || (holdOut == HoldOut::Auto && !group.empty());
    if (hasGroups || holdOut == HoldOut::Latest)
        throw BadInput(Problem{
            "data.hold_out",
            std::string("under differential privacy, the test rows must not depend on the other rows' ") +
                (hasGroups ? "groups; use random, or put some groups"
                           : "dates; use random, or put the latest rows") +
                " into a test file"});
}

}  // namespace rondo
