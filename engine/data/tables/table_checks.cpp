#include "engine/data/tables/table_checks.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <numeric>
#include <set>

#include "engine/base/text.h"
#include "engine/data/cells/categories.h"
#include "engine/data/cells/column_names.h"
#include "engine/data/class_coverage.h"
#include "engine/data/data_words.h"
#include "engine/data/numeric_target.h"
#include "engine/data/schema_text.h"
#include "engine/data/tables/column_guess.h"
#include "engine/data/tables/rare_values.h"

namespace rondo {

namespace {

using LabelledValue = std::pair<double, std::uint8_t>;

/// How well a lookup table from a column's value to its most frequent label does.
struct LookupFit {
    std::size_t values = 0, errors = 0;
    std::size_t runs = 0;  ///< of equal labels, in order of the values

    explicit LookupFit(std::vector<LabelledValue> pairs) {
        std::ranges::sort(pairs);
        std::size_t best = 0, same = 0;
        for (std::size_t i = 0; i < pairs.size(); ++i) {
            if (i == 0 || pairs[i].first != pairs[i - 1].first) ++values, best = 0;
            if (i == 0 || pairs[i].second != pairs[i - 1].second) ++runs;
            same = i > 0 && pairs[i] == pairs[i - 1] ? same + 1 : 1;
            if (same > best)
                best = same;
            else
                ++errors;
        }
    }
};

/// The squared correlation between a numeric column and the target of a regression.
double explainedVariance(const TableRows& rows, std::size_t column, const SampleNumbers& chosen) {
    double count = 0, meanX = 0, meanY = 0, xx = 0, yy = 0, xy = 0;
    for (const std::uint32_t row : chosen) {
        if (rows.isMissing(column, row)) continue;
        const double x = rows.cells()[column].number(row), y = rows.target(row), dx = x - meanX,
                     dy = y - meanY;
        meanX += dx / ++count;
        meanY += dy / count;
        xx += dx * (x - meanX);
        yy += dy * (y - meanY);
        xy += dx * (y - meanY);
    }
    return count >= kFewRows && xx * yy > 0 ? xy * xy / (xx * yy) : 0;
}

/// The fraction of the column's variance that its `few` most extreme rows have; 0 for a column of codes.
double varianceOfExtremes(const TableColumn& cells, const SampleNumbers& chosen, std::size_t few) {
    std::vector<double> values;
    std::set<double> different;
    for (const std::uint32_t row : chosen) {
        if (std::isnan(cells.number(row))) continue;
        values.push_back(cells.number(row));
        if (different.size() <= kFewClasses) different.insert(values.back());
    }
    if (different.size() <= kFewClasses || values.size() <= few) return 0;
    const double mean =
        std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
    for (double& value : values) value = (value - mean) * (value - mean);
    const auto end = values.begin() + static_cast<std::ptrdiff_t>(few);
    std::ranges::nth_element(values, end, std::greater());
    return std::accumulate(values.begin(), end, 0.0) / std::accumulate(values.begin(), values.end(), 0.0);
}

}  // namespace

void warnOfExtremeValues(DataSchema& schema, const TableRows& rows, const SampleNumbers& chosen) {
    // With normal errors, the most extreme 0.5% of the rows have 5% of the variance. A feature has to be
    // worse than the label, because the model need not rely on it.
    constexpr std::size_t kMinRows = 50, kRowsPerExtreme = 200;
    constexpr double kOfLabel = 0.5, kOfFeature = 0.9;
    if (!schema.target || schema.image || chosen.size() < kMinRows) return;
    const std::size_t few = std::max<std::size_t>(1, chosen.size() / kRowsPerExtreme);
    const std::string some = few == 1 ? "one row has" : std::to_string(few) + " rows have";
    std::vector<std::string> features;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        const bool isLabel = column.role == ColumnRole::Label;
        if (column.type != ColumnType::Number || (!isLabel && column.role != ColumnRole::Feature)) continue;
        const double fraction = varianceOfExtremes(rows.cells()[i], chosen, few);
        if (!isLabel && fraction >= kOfFeature) features.push_back(column.title());
        if (isLabel && fraction >= kOfLabel)
            schema.warnings.push_back(
                "The label " + plainCell(column.title()) + " has extreme values: " + some + ' ' +
                std::to_string(std::lround(100 * fraction)) +
                "% of its variance, so the score depends on which rows are tested. Predict its "
                "logarithm instead, or remove the outliers");
    }
    if (!features.empty())
        schema.warnings.push_back(
            "A few rows have extreme values in " + listOfNames(features, 3) +
            ", so a single prediction can decide the score. Check these rows, or list the "
            "column in data.ignore");
}

std::optional<std::size_t> likelyClientColumn(const DataSchema& schema, const TableRows& rows) {
    constexpr std::size_t kMinRowsPerClient = 10;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        if (column.role == ColumnRole::Label || column.reason == kNamesGroups ||
            !isNamedLikeClient(column.name))
            continue;
        const TableColumn& cells = rows.cells()[i];
        std::set<double> owners;
        for (std::size_t row = 0; row < cells.size(); ++row)
            if (!std::isnan(cells.key(row))) owners.insert(cells.key(row));
        if (owners.size() > 1 && kMinRowsPerClient * owners.size() <= cells.size()) return i;
    }
    return std::nullopt;
}

void warnOfLabelsByClient(DataSchema& schema, const TableRows& rows, const SampleNumbers& chosen) {
    const auto placeOf = [&](ColumnRole role) {
        return static_cast<std::size_t>(std::ranges::find(schema.columns, role, &ColumnSchema::role) -
                                        schema.columns.begin());
    };
    const std::size_t client = placeOf(ColumnRole::Client), clients = schema.clients().size();
    constexpr std::size_t kMinClientsPerClass = 3;
    if (schema.testSet == TestSet::Groups ||
        clients < kMinClientsPerClass * std::max<std::size_t>(2, schema.classes.size()) ||
        chosen.size() < 2 * clients || !rows.has(client))
        return;
    const TableColumn& labels = rows.cells()[placeOf(ColumnRole::Label)];
    std::map<std::int32_t, double> labelOf;
    for (const std::uint32_t row : chosen)
        if (labelOf.try_emplace(rows.category(client, row), labels.value(row)).first->second !=
            labels.value(row))
            return;
    schema.leaks.emplace_back("each client has a single label");
    schema.warnings.push_back(
        "Possible label leakage: " + schema.leaks.back() +
        ", and the test rows come from the same clients. To test on new clients, set data.group to " +
        plainCell(schema.columns[client].title()));
}

void warnOfIdentifiers(DataSchema& schema, const TableRows& rows, const std::vector<bool>& confirmed) {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        if (column.role != ColumnRole::Feature || column.type != ColumnType::Number || confirmed[i] ||
            !isNamedLikeId(column.name))
            continue;
        const TableColumn& cells = rows.cells()[i];
        std::set<double> values;
        for (std::size_t row = 0; row < cells.size() && values.size() < kMinIdentifiers; ++row)
            if (!std::isnan(cells.number(row))) values.insert(cells.number(row));
        if (values.size() >= kMinIdentifiers || 2 * values.size() > cells.size())
            names.push_back(column.name);
    }
    if (!names.empty())
        schema.warnings.push_back(
            "These numeric features look like identifiers: " + listOfNames(names) +
            ". List them in data.ignore or data.categorical, or confirm them in data.numeric");
}

void warnOfLeaks(DataSchema& schema, const TableRows& rows, const SampleNumbers& chosen) {
    constexpr std::size_t kMaxRows = 5000, kMaxCells = 1'000'000, kMinRows = 40;
    const std::size_t limit = std::clamp(kMaxCells / schema.columns.size(), kMinRows, kMaxRows);
    if (schema.image || chosen.size() < kMinRows) return;
    SampleNumbers some;  // in the order of the file
    for (std::size_t i = 0; i < std::min(limit, chosen.size()); ++i) some.push_back(chosen[i]);
    std::ranges::sort(some);
    std::vector<LabelledValue> pairs;
    for (const std::uint32_t row : some) pairs.emplace_back(0, rows.label(row).value_or(0));
    const LookupFit baseline(pairs);
    if (!schema.target && baseline.errors < 10) return;

    std::vector<std::string> copies, separating, subjects;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        // The features of a subject give it away too, unless the test rows have other subjects.
        const bool namesSubjects =
            column.reason == kNamesSubjects && rows.has(i) && !schema.target &&
            (schema.testSet != TestSet::Groups || schema.testColumn != column.position);
        if (column.role != ColumnRole::Feature && !namesSubjects) continue;
        const TableColumn& cells = rows.cells()[i];
        if (schema.target) {
            constexpr double kNearlyAll = 0.999;
            const bool hasOtherColumns = schema.columns.size() > 2;
            if (hasOtherColumns && !cells.hasWords() && explainedVariance(rows, i, some) > kNearlyAll)
                copies.push_back(column.title());
            continue;
        }
        const auto valueIn = [&](std::uint32_t row) -> double {
            if (rows.isMissing(i, row)) return -std::numeric_limits<double>::infinity();
            if (namesSubjects) return cells.key(row);
            return cells.hasWords() ? rows.category(i, row) : cells.number(row);
        };
        for (std::size_t k = 0; k < some.size(); ++k) pairs[k].first = valueIn(some[k]);
        const LookupFit fit(pairs);
        const bool separates = !cells.hasWords() && fit.errors == 0 && fit.runs == baseline.runs;
        if (5 * fit.values <= some.size() && 20 * fit.errors <= baseline.errors)
            (namesSubjects ? subjects : copies).push_back(column.title());
        else if (separates && !namesSubjects)
            separating.push_back(column.title());
    }
    if (!copies.empty()) {
        schema.leaks.push_back(listOfNames(copies) +
                               (copies.size() == 1 ? " alone predicts" : " each predict") +
                               " the label in nearly every row");
        schema.warnings.push_back("Possible label leakage: " + schema.leaks.back() +
                                  ". List columns that are unknown at prediction time in data.ignore");
    }
    if (!subjects.empty()) {
        schema.leaks.push_back(
            plainCell(subjects.front()) +
            " alone predicts the label in nearly every row, and the test rows may have the same subjects");
        schema.warnings.push_back("Possible label leakage: " + schema.leaks.back() +
                                  ". To test on new ones, hold out whole groups by that column");
    }
    if (separating.empty()) return;
    schema.leaks.push_back("the classes are separated perfectly by " + listOfNames(separating));
    schema.notes.push_back("The classes are separated perfectly by " + listOfNames(separating) +
                           ". If the label was computed from a column, list that column in data.ignore");
}

void warnOfUnseenValues(DataSchema& schema, const TableRows& train, const SampleNumbers& trainRows,
                        const TableRows& test, const SampleNumbers& testRows) {
    const auto labelsOf = [](const TableRows& table, const SampleNumbers& rows) {
        std::vector<std::uint8_t> labels;
        for (const std::uint32_t row : rows) labels.push_back(table.label(row).value_or(0));
        return labels;
    };
    warnOfUnseenClasses(schema, labelsOf(train, trainRows), labelsOf(test, testRows));

    std::vector<std::string> shifted;
    for (std::size_t i = 0; i < schema.columns.size() && &train != &test; ++i) {
        const ColumnSchema& column = schema.columns[i];
        if (column.role != ColumnRole::Feature || column.type != ColumnType::Category) continue;
        std::vector<bool> seen(column.categories.size());
        for (const std::uint32_t row : trainRows)
            if (const std::int32_t index = train.category(i, row); index >= 0)
                seen[static_cast<std::size_t>(index)] = true;
        const auto isNew = [&](std::uint32_t row) {
            const std::int32_t index = test.category(i, row);
            return index >= 0 && !seen[static_cast<std::size_t>(index)];
        };
        const auto fractionOfRare = [i](const TableRows& table, const SampleNumbers& rows) {
            const auto isRare = [&](std::uint32_t row) { return table.category(i, row) == kUnknownCategory; };
            return static_cast<double>(std::ranges::count_if(rows, isRare)) /
                   static_cast<double>(rows.size());
        };
        constexpr double kMany = 0.2;
        const bool hasManyRare = column.poolsRareValues &&
                                 fractionOfRare(test, testRows) > fractionOfRare(train, trainRows) + kMany;
        if (hasManyRare || 5 * std::ranges::count_if(testRows, isNew) > std::ssize(testRows))
            shifted.push_back(column.title());
    }
    if (!shifted.empty())
        schema.warnings.push_back("In " + listOfNames(shifted) +
                                  ", many test rows have categories that never occur in training. Check that "
                                  "both files spell them the same way");
}

void warnOfUnknownCategories(const DataSchema& schema, const TableRows& rows,
                             std::vector<std::string>& warnings) {
    std::vector<std::string> examples;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        if (column.role != ColumnRole::Feature || column.type != ColumnType::Category) continue;
        const TableColumn& cells = rows.cells()[i];
        std::vector<std::size_t> counts(cells.words.size());
        for (std::size_t row = 0; row < rows.size(); ++row)
            if (rows.category(i, row) == kUnknownCategory) ++counts[cells.codes[row]];
        const auto commonest = std::ranges::max_element(counts);
        if (commonest == counts.end() || *commonest == 0) continue;
        const std::string& value = cells.words[static_cast<std::size_t>(commonest - counts.begin())];
        // The warnings about a run's own files are stored with the model.
        const bool isStored = !rows.file().setting.empty(), isRare = *commonest < kMinRowsOfCategory;
        if (isStored && isRare && column.poolsRareValues) continue;
        const bool isPersonal = isRare && (!isShortValue(value) || isNamedLikePerson(column.name));
        const bool secret =
            (isStored && isPersonal) || (schema.fromTestRows && rows.file().setting == "data.path");
        examples.push_back((secret ? "" : '"' + plainCell(value, 20) + "\" in ") + column.title());
    }
    if (!examples.empty())
        warnings.push_back("Values that are not among the model's categories are encoded as all zeros: " +
                           listOfNames(examples));
}

}  // namespace rondo
