#include "engine/data/released_guesses.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "engine/base/typed_input.h"
#include "engine/data/categories.h"
#include "engine/data/column_guess.h"
#include "engine/data/pixel_guess.h"
#include "engine/data/table_rows.h"

namespace rondo {

namespace {

bool releaseReadsAsWords(const Table::Column& column, bool isLabel) {
    const bool mixed = (isLabel || column.words >= 10) && 10 * column.words > column.numbers;
    return column.numbers == 0 || column.words > column.numbers || mixed;
}

bool releaseSeesRowNumbers(const TableColumn& cells, const std::string& name, bool isFirst) {
    if (cells.hasWords() || cells.size() < kFewRows) return false;
    const std::array kNames{"id", "index", "no", "no.", "nr", "nr.", "row", "#", "unnamed: 0", "rownames"};
    const bool isId = name.ends_with("Id") || name.ends_with("ID") || name.ends_with("_id") ||
                      name.ends_with(" id") ||
                      std::ranges::any_of(kNames, [&](const char* usual) { return sameName(name, usual); });
    if (!isId && !(isFirst && name.empty())) return false;
    bool counts = cells.number(0) == 0 || cells.number(0) == 1, unique = true;
    std::set<double> seen;
    for (std::size_t row = 0; row < cells.size(); ++row) {
        const double value = cells.number(row);
        counts = counts && value == cells.number(0) + static_cast<double>(row);
        unique = unique && (std::isnan(value) || seen.insert(value).second);
    }
    return counts || (isId && unique);
}

/// Opens the table without skipping its lines of types, and changes `data` so that it is read that way again.
TableFile openAsReleased(CsvData& data) {
    data.keepTotals = true;
    TableFile file = openTable("data.path", data.path, data.header, SIZE_MAX, {}, {}, true);
    if (file.table.typeLines().empty()) return file;
    data.header = HeaderRow::Yes;
    return openTable("data.path", data.path, data.header, SIZE_MAX, {}, {}, true);
}

}  // namespace

CsvData withReleasedGuesses(CsvData data) {
    data.ignore = data.numeric = data.categorical = {};
    const TableFile file = openAsReleased(data);
    const std::vector<Table::Column>& surveyed = file.table.columns();
    const ColumnChoices choices(data, file);
    DataSchema schema;
    for (std::size_t i = 0; i < surveyed.size(); ++i) {
        const bool words = releaseReadsAsWords(surveyed[i], i == choices.label.value_or(surveyed.size() - 1));
        schema.columns.push_back({surveyed[i].name, static_cast<std::int64_t>(surveyed[i].place),
                                  ColumnRole::Feature, words ? ColumnType::Category : ColumnType::Number});
    }
    TableRows rows(file, schema.columns);
    rows.read(schema, {}, kMaxCategories);
    const std::vector<TableColumn>& cells = rows.cells();
    std::optional<TableRows> test;
    if (!data.testPath.empty()) {
        test.emplace(openTable("data.test_path", data.testPath, data.header, SIZE_MAX, {}, {}, true),
                     schema.columns);
        test->read(schema, {}, kMaxCategories);
    }

    const auto referenceTo = [&](std::size_t i) { return "column " + std::to_string(surveyed[i].place); };
    std::vector<std::size_t> used;
    for (std::size_t i = 0; i < cells.size(); ++i)
        if (i != choices.label && releaseSeesRowNumbers(cells[i], surveyed[i].name, i == 0))
            data.ignore.push_back(referenceTo(i));
        else
            used.push_back(i);
    if (used.size() < 2) return data;
    const std::size_t label = choices.label ? *choices.label : labelByPosition(schema.columns, cells, used);
    if (!choices.label) data.label = referenceTo(label);
    std::size_t features = 0;
    bool bytes = true;
    for (const std::size_t i : used) {
        std::set<std::string> words(cells[i].words.begin(), cells[i].words.end());
        if (test) words.insert(test->cells()[i].words.begin(), test->cells()[i].words.end());
        const bool ignored = i != label && hasFreeText(words.size(), rows.size());
        (ignored               ? data.ignore
         : cells[i].hasWords() ? data.categorical
                               : data.numeric)
            .push_back(referenceTo(i));
        if (ignored || i == label) continue;
        ++features;
        bytes = bytes && !cells[i].bytes.empty() && (!test || !test->cells()[i].bytes.empty());
    }
    data.readAs = bytes && sideOfImage(features) >= kMinGuessedSide ? ReadAs::Image : ReadAs::Table;
    if (data.readAs == ReadAs::Image) data.pixelMax = 255;
    return data;
}

DataSpec withGuessesOf(const DataSchema& schema, DataSpec data) {
    auto* table = std::get_if<CsvData>(&data);
    if (!table) return data;
    const TableFile file = openAsReleased(*table);
    const std::vector<Table::Column>& surveyed = file.table.columns();
    for (const ColumnSchema& saved : schema.columns)
        if (hasMergeableSpellings(saved.role == ColumnRole::Label ? schema.classes : saved.categories) &&
            saved.role != ColumnRole::Client)
            table->categorical.push_back("column " + std::to_string(saved.position));
    const auto label = std::ranges::find(schema.columns, ColumnRole::Label, &ColumnSchema::role);
    if (label == schema.columns.end() || surveyed.size() != schema.columns.size()) return data;
    if (table->label.empty())
        table->label = file.referenceTo(static_cast<std::size_t>(label - schema.columns.begin()));
    // The type that is guessed for a column with both numbers and text depends on which one is the label, and
    // amounts in rupees were text.
    const ColumnChoices choices(*table, file);
    for (std::size_t i = 0; i < surveyed.size(); ++i) {
        const ColumnSchema& saved = schema.columns[i];
        ColumnSchema guessed = saved;
        guessType(guessed, i, surveyed[i], choices, *table, false);
        if (guessed.type == saved.type) continue;
        (saved.role == ColumnRole::Ignored    ? table->ignore
         : saved.type == ColumnType::Category ? table->categorical
                                              : table->numeric)
            .push_back(file.referenceTo(i));
    }
    return data;
}

DataSpec withPooledRows(DataSpec data) {
    if (auto* table = std::get_if<CsvData>(&data)) table->use.pooledRows = true;
    return data;
}

bool usesEarlierReading(const DataSpec& data) {
    return withEarlierReading(data, false) != data;
}

DataSpec withEarlierReading(DataSpec data, bool on) {
    std::visit(
        [on](auto& kind) {
            if constexpr (requires { kind.earlierReading; }) kind.earlierReading = on;
        },
        data);
    return data;
}

std::vector<DataSpec> withEarlierLayouts(DataSpec data) {
    data = withEarlierReading(std::move(data));
    const DataSpec latest = data;
    setEarlierNames(data, true);
    if (const auto* images = std::get_if<ImagesData>(&data)) {
        ImagesData shallow = *images;
        shallow.shallowSearch = true;
        return {latest, data, shallow};
    }
    const auto* table = std::get_if<CsvData>(&data);
    if (!table) return {data};
    CsvData withTotals = *table;
    withTotals.keepTotals = true;
    CsvData withTitle = withTotals;
    withTitle.header = HeaderRow::Yes;
    return {latest, data, withTotals, withTitle};
}

DataSpec withScalingOf(const ImageSchema& image, DataSpec data) {
    if (auto* arrays = std::get_if<NpyData>(&data); arrays && !arrays->keepValues && !image.keepsValues)
        arrays->keepValues = false;
    return data;
}

}  // namespace rondo
