#include "engine/data/tables/table_samples.h"

#include <algorithm>

#include "engine/base/plain_number.h"
#include "engine/data/data_words.h"
#include "engine/data/tables/table_checks.h"
#include "engine/data/tables/table_rows.h"

namespace rondo {

EncodedRows encodeTable(const std::string& file, const DataSchema& schema) {
    LayoutRules rules;
    if (!schema.encoding.empty()) rules.encoding = schema.encoding;
    TableRows rows(openTable({}, file, HeaderRow::Auto, SIZE_MAX, {}, schema.columns, false, rules),
                   schema.columns);
    rows.require(schema, ColumnRole::Feature);
    rows.read(schema, {});
    DataSchema features = schema;  // A label that cannot be read must not prevent a prediction.
    for (ColumnSchema& column : features.columns)
        if (column.role != ColumnRole::Feature) column.role = ColumnRole::Ignored;
    rows.refuseCells(features, {.texts = true});
    rows.bind(schema);

    EncodedRows encoded{.rows = static_cast<std::int64_t>(rows.size())};
    DataSchema said{.fromTestRows = schema.fromTestRows};
    rows.file().recoded.describeIn(said, rules.encoding);
    encoded.warnings = std::move(said.warnings);
    if (!rows.file().matchesByName(schema.columns))
        encoded.warnings.emplace_back(
            "Columns are matched by position, because one of the tables has no header");
    bool labelled = false;
    std::vector<std::string> filled;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        labelled = labelled || (column.role == ColumnRole::Label && rows.has(i));
        if (column.role == ColumnRole::Feature && rows.cells()[i].gaps.count > 0)
            filled.push_back(column.title());
    }
    if (!filled.empty())
        encoded.warnings.push_back("Missing values were imputed as in training: " + listOfNames(filled));
    warnOfUnknownCategories(schema, rows, encoded.warnings);

    std::vector<std::uint8_t> pixels;
    for (std::size_t row = 0; row < rows.size(); ++row) {
        if (labelled && schema.target) encoded.targets.push_back(rows.target(row));
        if (labelled && !schema.target) encoded.labels.push_back(rows.label(row));
        if (schema.image)
            rows.appendPixels(schema, row, pixels);
        else
            rows.appendInputs(schema, row, encoded.inputs);
    }
    const auto label = static_cast<std::size_t>(
        std::ranges::find(schema.columns, ColumnRole::Label, &ColumnSchema::role) - schema.columns.begin());
    if (labelled) encoded.unknownLabel = rows.cells()[label].texts.text;
    for (std::size_t row = 0; row < encoded.labels.size() && encoded.unknownLabel.empty(); ++row)
        if (const TableColumn& cells = rows.cells()[label];
            !encoded.labels[row] && !rows.isMissing(label, row))
            encoded.unknownLabel =
                cells.hasWords() ? cells.words[cells.codes[row]] : plainNumber(cells.number(row));
    for (const std::uint8_t pixel : pixels)
        encoded.inputs.push_back(static_cast<float>(pixel) * (1.0F / 255));
    return encoded;
}

}  // namespace rondo
