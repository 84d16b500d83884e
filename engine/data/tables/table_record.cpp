#include "engine/data/tables/table_record.h"

#include <algorithm>

#include "engine/data/schema_text.h"
#include "engine/data/tables/column_guess.h"

namespace rondo {

void recordFiles(DataSchema& schema, const TableFile& train, const TableFile* test) {
    schema.files = train.files;
    schema.testSet = test ? TestSet::Files : TestSet::Random;
    const bool isOneFolder = test && test->path == train.path;
    if (test && !isOneFolder) schema.testFiles = test->files;
    for (std::size_t i = 0; i < schema.files.size(); ++i) {
        if (schema.files[i].role != FileRole::Test) continue;
        if (isOneFolder)
            schema.files[i].format = test->files.at(i).format;
        else
            schema.files[i].role = FileRole::Unused;
    }
}

void takeRecordedTypes(DataSchema& schema, const DataSchema& recorded, const TableFile& file) {
    if (recorded.columns.size() != schema.columns.size() ||
        std::ranges::count(recorded.columns, ColumnRole::Label, &ColumnSchema::role) != 1)
        file.refuse("has other columns than when the model was trained");
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        const ColumnSchema& was = recorded.columns[i];
        schema.columns[i].type = was.type == ColumnType::Pixel ? ColumnType::Number : was.type;
        schema.columns[i].dateOrder = was.dateOrder;
        schema.columns[i].firstYear = was.firstYear;
    }
}

void takeRecordedRoles(DataSchema& schema, const DataSchema& recorded, const TableFile& file) {
    std::size_t features = 0, pixels = 0;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        ColumnSchema& column = schema.columns[i];
        const ColumnSchema& was = recorded.columns[i];
        // The settings decide which columns are read at all, and which one names the clients.
        const bool isChosen = column.role != ColumnRole::Feature || was.role == ColumnRole::Client;
        if (isChosen && column.role != was.role) file.refuse("is read with other settings than before");
        column.type = was.type;
        // These columns were still features while the test set was drawn.
        if (was.reason == kRareValues || was.reason == kNamesSubjects || was.reason == kLateDates) continue;
        column.role = was.role, column.reason = was.reason;
        features += column.role == ColumnRole::Feature ? 1 : 0;
        pixels += column.role == ColumnRole::Feature && column.type == ColumnType::Pixel ? 1 : 0;
    }
    if (recorded.image ? pixels != features || sideOfImage(pixels) == 0 : pixels > 0)
        file.refuse("does not have the pixels that the model was trained on");
    schema.image = recorded.image;
    if (schema.image) schema.image->normalisation = {};
}

}  // namespace rondo
