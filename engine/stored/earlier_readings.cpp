#include "engine/stored/earlier_readings.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "engine/base/typed_input.h"
#include "engine/data/arrays/npy.h"
#include "engine/data/cells/categories.h"
#include "engine/data/same_data.h"
#include "engine/data/tables/column_guess.h"
#include "engine/data/tables/pixel_guess.h"
#include "engine/data/tables/table_rows.h"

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

/// Earlier releases took only rows of 784 numbers for images, and divided pixels above 1 by at least 255.
void setReleasedArrayGuesses(NpyData& data) {
    constexpr std::int64_t kFlatImage = 784;
    data.keepValues = false;
    const bool images = std::ranges::any_of(findArrays(data.path), [&](const NpyPlace& place) {
        try {
            const auto shape = readArrayHeader(place).dims;
            return shape.size() > 2 || (shape.size() == 2 && shape[1] == kFlatImage);
        } catch (const BadInput&) {
            return false;  // an array that the data does not use
        }
    });
    if (!images && data.readAs == ReadAs::Auto) data.readAs = ReadAs::Table;
    if (!images || data.pixelMax) return;
    const std::optional<ImageSchema> guessed = loadDataset(data, 1).schema.image;
    if (guessed && guessed->black == 0 && guessed->white > 1 && guessed->white < 255) data.pixelMax = 255;
}

/// Earlier releases took some held-out files for clients, more rows of totals for samples, some titles for
/// headers, some wrapping folders for classes, and derived tables for clients. This returns `data` once with
/// each of these readings.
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

/// A record cannot express all of an earlier reading, so the next checkpoint is searched for again.
DataSpec withoutRecord(DataSpec data) {
    DataUse use = useOf(data);
    use.recordsDecisions = false;
    setUse(data, use);
    return data;
}

/// Up to 0.9, a UTF-8 file with a stray byte was read with the guessed encoding.
DataSpec withFormerEncoding(DataSpec data) {
    std::visit(
        [](auto& kind) {
            if constexpr (requires { kind.encoding; })
                if (kind.encoding == kDefaultEncoding) kind.encoding = kGuessedEncoding;
        },
        data);
    return data;
}

/// Up to 0.8, test samples were drawn at random unless a setting said otherwise, and `latest` parted copies.
DataSpec withFormerSplit(DataSpec data) {
    data = withRandomTestSet(std::move(data), false);
    auto* table = std::get_if<CsvData>(&data);
    if (table && table->holdOut == HoldOut::Latest) table->groupCopies = false;
    return data;
}

}  // namespace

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

DataSpec withEarlierReading(DataSpec data, bool on) {
    std::visit(
        [on](auto& kind) {
            if constexpr (requires { kind.earlierReading; }) kind.earlierReading = on;
        },
        data);
    return data;
}

DataSpec withReadingOf(const DataSpec& saved, const std::optional<DataSchema>& schema, DataSpec data) {
    // Earlier releases kept a row of totals without this setting. The fingerprint shows whether they did.
    // A schema with a record decides by itself, so there the setting would have no effect.
    const bool hasRecord = schema && schema->testSet;
    const auto* savedTable = std::get_if<CsvData>(&saved);
    if (auto* table = std::get_if<CsvData>(&data);
        table && savedTable && !savedTable->keepTotals && !hasRecord)
        table->keepTotals = false;
    setEarlierNames(data, readsEarlierNames(saved));
    return withEarlierReading(std::move(data), usesEarlierReading(saved));
}

DataSpec asReleased(DataSpec data) {
    data = withTarget(std::move(data), TargetKind::Class);
    if (auto* table = std::get_if<CsvData>(&data)) *table = withReleasedGuesses(*table);
    if (auto* images = std::get_if<ImagesData>(&data); images && !images->pixelMax) images->pixelMax = 65535;
    if (auto* arrays = std::get_if<NpyData>(&data)) setReleasedArrayGuesses(*arrays);
    return withoutRecord(std::move(data));
}

std::optional<Dataset> readAsFirstEdition(const DataSpec& data, std::uint64_t seed) {
    std::optional<Dataset> read;
    if (const auto* images = std::get_if<IdxData>(&data)) read = readLabelsAsWritten(*images);
    if (const auto* text = std::get_if<TextData>(&data)) read = readBytesOfText(*text, seed);
    if (read) read->asFirstEdition = true;
    return read;
}

std::shared_ptr<const Dataset> readAsTrained(
    DataSpec data, const std::optional<DataSchema>& schema,
    FunctionRef<std::shared_ptr<const Dataset>(const DataSpec&)> read) {
    if (!schema) return read(asReleased(withFormerSplit(data)));
    data = withCategoriesOf(*schema, withTarget(std::move(data), schema->targetKind()));
    if (schema->image) data = withScalingOf(*schema->image, std::move(data));
    // Releases up to 0.3 shuffled the private rows of all clients together.
    if (auto* table = std::get_if<CsvData>(&data); table && schema->poolsPrivateRows())
        table->use.pooledRows = true;
    bool wasRefused = false;
    const auto readIfSame = [&](const auto& settings) -> std::shared_ptr<const Dataset> {
        try {
            const auto found = read(settings());
            return dataChanges(*schema, found->schema).empty() ? found : nullptr;
        } catch (const BadInput&) {
            wasRefused = true;
            return nullptr;  // the caller hears about the present reading instead
        }
    };
    if (schema->testSet) {
        auto followed = readIfSame([&] { return asRecorded(data, *schema); });
        if (wasRefused) followed = readIfSame([&] { return asRecorded(withFormerEncoding(data), *schema); });
        return followed ? followed : read(data);
    }
    if (!isFromFiles(data)) return read(data);
    const DataSpec asToday = data;
    data = withFormerSplit(std::move(data));
    if (auto present = readIfSame([&] { return data; })) return present;
    if (auto earlier = readIfSame([&] { return asReleased(data); })) return earlier;
    if (auto earlier = readIfSame([&] { return withoutRecord(withGuessesOf(*schema, data)); }))
        return earlier;
    // Up to 0.8, counters were features, fewer dates were read, their seconds and zones did not order the
    // rows, samples with many copies were held out more often, and a settings file took time series in arrays
    // for images.
    if (auto earlier = readIfSame([&] { return withoutRecord(asRecorded(data, *schema)); })) return earlier;
    if (auto earlier =
            readIfSame([&] { return withoutRecord(asRecorded(withFormerEncoding(data), *schema)); }))
        return earlier;
    for (const DataSpec& layout : withEarlierLayouts(data))
        if (auto earlier = readIfSame([&] { return withoutRecord(layout); })) return earlier;
    return read(asToday);
}

}  // namespace rondo
