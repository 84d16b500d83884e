#include "engine/data/tables/rare_values.h"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <set>

#include "engine/data/cells/categories.h"
#include "engine/data/cells/column_names.h"
#include "engine/data/data_words.h"
#include "engine/data/hold_out/labelled_samples.h"
#include "engine/data/schema_text.h"

namespace rondo {

namespace {

constexpr std::size_t kMinRowsOfShortValue = 3, kMaxValuesOfWholeColumn = 12;
constexpr std::size_t kMinNamedSubjects = 6;  // "student" may also be yes or no

struct CategoryUse {
    std::size_t rows = 0;
    double subject = 0;  ///< of its first row; NaN if that is unknown
    bool hasOneSubject = true;
};

std::vector<CategoryUse> usesOfCategories(const ColumnSchema& column, std::size_t index,
                                          const CategoryEvidence& evidence) {
    std::vector<double> subjects;
    if (evidence.subjects) subjects = keysOf(evidence.table.cells()[*evidence.subjects], evidence.counted);
    std::vector<CategoryUse> uses(column.categories.size());
    for (std::size_t i = 0; i < evidence.counted.size(); ++i) {
        const std::int32_t category = evidence.table.category(index, evidence.counted[i]);
        if (category < 0) continue;
        CategoryUse& use = uses[static_cast<std::size_t>(category)];
        const double subject = subjects.empty() ? std::nan("") : subjects[i];
        if (use.rows++ == 0) use.subject = subject;
        use.hasOneSubject = use.hasOneSubject && use.subject == subject;
    }
    return uses;
}

struct CommonValues {
    std::vector<std::string> names;
    bool coverMostRows = true;  ///< of the rows that have a value
};

CommonValues commonValuesOf(const ColumnSchema& column, std::size_t index, const CategoryEvidence& evidence) {
    const bool namesPeople = isNamedLikePerson(column.name);
    const auto isHarmless = [&](const std::string& value) { return !namesPeople && isShortValue(value); };
    if (column.categories.size() <= kMaxValuesOfWholeColumn &&
        std::ranges::all_of(column.categories, isHarmless))
        return {column.categories};
    CommonValues common;
    std::size_t commonRows = 0, rareRows = 0;
    const std::vector<CategoryUse> uses = usesOfCategories(column, index, evidence);
    for (const auto& [value, use] : std::views::zip(column.categories, uses)) {
        // A remark does not become common by standing in all rows of one patient, and an e-mail address
        // never.
        const bool isCommon =
            isHarmless(value) ? use.rows >= kMinRowsOfShortValue
                              : use.rows >= kMinRowsOfCategory && !use.hasOneSubject && !value.contains('@');
        if (isCommon) common.names.push_back(value);
        (isCommon ? commonRows : rareRows) += use.rows;
    }
    common.coverMostRows = commonRows > 0 && commonRows >= rareRows;
    return common;
}

bool namesSubjectsByItsName(const ColumnSchema& column) {
    return isNamedLikeDataSubject(column.name) && column.categories.size() >= kMinNamedSubjects;
}

/// True if nearly all rows have a value that only their subject has, such as a name beside a number.
bool identifiesSubjects(const ColumnSchema& column, std::size_t index, const CategoryEvidence& evidence) {
    constexpr double kNearlyAll = 0.8;
    if (!evidence.subjects || column.categories.size() < kMinNamedSubjects) return false;
    double rows = 0, identified = 0;
    for (const CategoryUse& use : usesOfCategories(column, index, evidence)) {
        rows += static_cast<double>(use.rows);
        identified += use.hasOneSubject ? static_cast<double>(use.rows) : 0;
    }
    return identified > kNearlyAll * rows;
}

/// The model's column of the same name, or else in the same place.
const ColumnSchema* counterpartIn(const DataSchema* model, const ColumnSchema& column) {
    if (!model) return nullptr;
    const auto isSame = [&](const ColumnSchema& saved) {
        const bool hasNames = !saved.name.empty() && !column.name.empty();
        return hasNames ? saved.name == column.name : saved.position == column.position;
    };
    auto found = std::ranges::find_if(model->columns, [&](const ColumnSchema& saved) {
        return isSame(saved) && saved.position == column.position;
    });
    if (found == model->columns.end()) found = std::ranges::find_if(model->columns, isSame);
    return found != model->columns.end() && found->type == column.type ? &*found : nullptr;
}

void ignoreColumn(ColumnSchema& column, std::string reason) {
    column.role = ColumnRole::Ignored;
    column.reason = std::move(reason);
    column.categories.clear();
}

void keepCategories(ColumnSchema& column, std::vector<std::string> kept) {
    const std::set<std::string_view> known(kept.begin(), kept.end());
    column.poolsRareValues = !std::ranges::all_of(
        column.categories, [&](const std::string& name) { return known.contains(name); });
    column.categories = std::move(kept);
}

/// A model that has kept every value does not fit a table with other common ones. That table then has its own
/// categories, so that the difference is reported.
void followModel(ColumnSchema& column, const ColumnSchema& saved, CommonValues common) {
    if (saved.withheldCategories > 0) {
        if (saved.poolsRareValues) keepCategories(column, std::move(common.names));
        return;
    }
    const auto isKnown = [&](const std::string& name) {
        return std::ranges::contains(saved.categories, name);
    };
    const bool fits = saved.poolsRareValues || std::ranges::all_of(common.names, isKnown);
    if (fits) common.names = saved.categories;
    keepCategories(column, std::move(common.names));
    column.poolsRareValues = column.poolsRareValues || saved.poolsRareValues;
}

void decideOnColumn(ColumnSchema& column, std::size_t index, const CategoryEvidence& evidence) {
    const ColumnSchema* const saved = counterpartIn(evidence.model, column);
    if (saved && (saved->reason == kRareValues || saved->reason == kNamesSubjects))
        return ignoreColumn(column, saved->reason);
    const bool isText = column.type == ColumnType::Category;
    if (saved && saved->role == ColumnRole::Feature) {
        if (isText) followModel(column, *saved, commonValuesOf(column, index, evidence));
        return;
    }
    const bool mayName = isText || isNamedLikeSubject(column.name) || isNamedLikeId(column.name);
    if ((index == evidence.subjects && mayName) || namesSubjectsByItsName(column))
        return ignoreColumn(column, kNamesSubjects);
    if (!isText) return;
    CommonValues common = commonValuesOf(column, index, evidence);
    if (!common.coverMostRows) return ignoreColumn(column, kRareValues);
    if (identifiesSubjects(column, index, evidence)) return ignoreColumn(column, kNamesSubjects);
    keepCategories(column, std::move(common.names));
}

}  // namespace

void dropRareValues(DataSchema& schema, const CategoryEvidence& evidence) {
    std::vector<std::string> pooled, ignored;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        ColumnSchema& column = schema.columns[i];
        if (column.role != ColumnRole::Feature || evidence.listed[i]) continue;
        decideOnColumn(column, i, evidence);
        if (column.poolsRareValues) pooled.push_back(column.title());
        if (column.role == ColumnRole::Ignored)
            ignored.push_back(column.title() + " (" + column.reason + ')');
    }
    if (!ignored.empty())
        schema.notes.push_back("Ignored: " + listOfNames(ignored) +
                               ". To use such a column and store its values with the model, list it in "
                               "data.categorical");
    if (!pooled.empty())
        schema.notes.push_back(
            "In " + listOfNames(pooled) +
            ", rare values share one unnamed category, so they are not stored with the model");
}

}  // namespace rondo
