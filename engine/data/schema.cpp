#include "engine/data/schema.h"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "engine/base/json/json_fields.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

void columnFields(auto& io, auto& column) {
    io("name", column.name);
    io("position", column.position, 1);
    io("role", column.role);
    io("type", column.type);
    io.optional("reason", column.reason);
    io.defaulted("missing", column.missing, 0);
    if (column.role == ColumnRole::Feature &&
        (column.type == ColumnType::Number || column.type == ColumnType::Date)) {
        io("mean", column.mean);
        io("std", column.std, std::numeric_limits<double>::denorm_min());
    }
    io.optional("categories", column.categories);
    io.optional("category_count", column.withheldCategories, 0);
    io.optional("pools_rare_values", column.poolsRareValues);
    io.optional("date_order", column.dateOrder);
    io.optional("first_year", column.firstYear, 0, 9900);
}

void imageFields(auto& io, auto& image) {
    io("black", image.black);
    io("white", image.white);
    io("background", image.background);
    io.optional("keeps_values", image.keepsValues);
    io.optional("mean", image.normalisation.mean);
    io.optional("std", image.normalisation.std);
}

void majorityFields(auto& io, auto& majority) {
    io("label", majority.label, 0);
    io("accuracy", majority.accuracy, 0, 1);
}

void targetFields(auto& io, auto& target) {
    io("mean", target.mean);
    io("std", target.std, std::numeric_limits<double>::denorm_min());
    io("deciles", target.deciles);
}

std::string decileName(const std::vector<double>& bounds, std::size_t decile) {
    if (decile == 0) return "up to " + roundedNumber(bounds.front());
    if (decile >= bounds.size()) return "from " + roundedNumber(bounds.back());
    const std::string low = roundedNumber(bounds[decile - 1]), high = roundedNumber(bounds[decile]);
    return low == high ? low : low + " to " + high;
}

void fileFields(auto& io, auto& file) {
    io("name", file.name);
    io("role", file.role);
    io.optional("client", file.client);
    io.optional("labels", file.labels);
    auto& format = file.format;
    if (!io.has("separator", !format.separator.empty())) return;
    io("separator", format.separator, 1);
    io("width", format.width, 0);
    io("header_line", format.headerLine, 0);
    io("first_line", format.firstLine, 1);
    io.optional("names", format.names);
    io.optional("skipped_lines", format.skippedLines);
    io.optional("decimal_mark", format.decimalMark);
    io.optional("amount_columns", format.amountColumns);
}

void schemaFields(auto& io, auto& schema) {
    io.optional("summary", schema.summary);
    io("classes", schema.classes);
    io.optional("client_folders", schema.clientFolders);
    io.defaulted("standardised", schema.standardised);
    io.optional("from_test_rows", schema.fromTestRows);
    io.optional("rows_by_client", schema.rowsByClient);
    io.optional("train", schema.train, 0);
    io.optional("test", schema.test, 0);
    io.optional("fingerprint", schema.fingerprint);
    io.defaulted("notes", schema.notes);
    io.defaulted("warnings", schema.warnings);
    io.optional("leaks", schema.leaks);
    io.optional("test_set", schema.testSet);
    io.optional("test_column", schema.testColumn, 0);
    io.optional("test_array", schema.testArray);
    io.optional("test_name_parts", schema.testNameParts, -1);
    io.optional("tests_each_class", schema.testsEachClass);
    io.optional("copies_together", schema.copiesTogether);
    io.optional("near_copies_together", schema.nearCopiesTogether);
    io.optional("encoding", schema.encoding);
    const auto eachFile = [](auto& item, auto& file) { fileFields(item, file); };
    if (io.has("files", !schema.files.empty())) io.objects("files", schema.files, eachFile);
    if (io.has("test_files", !schema.testFiles.empty())) io.objects("test_files", schema.testFiles, eachFile);
}

}  // namespace

std::string ColumnSchema::title() const {
    return name.empty() ? "column " + std::to_string(position) : name;
}

std::int64_t ColumnSchema::inputs() const {
    if (role != ColumnRole::Feature) return 0;
    return type == ColumnType::Category ? std::ssize(categories) + withheldCategories : 1;
}

std::string ImageSchema::inputsText() const {
    const auto list = [](const std::vector<double>& values) {
        std::string text;
        for (const double value : values) text += (text.empty() ? "" : ", ") + roundedNumber(value, 4);
        return values.size() > 1 ? "(" + text + ")" : text;
    };
    if (normalisation.empty())
        return keepsValues ? "Pixels keep their stored values" : "Pixels range from 0 to 1";
    return (keepsValues ? "The stored pixels" : "Pixels from 0 to 1") +
           (" are normalised with mean " + list(normalisation.mean)) + " and standard deviation " +
           list(normalisation.std);
}

std::string DataSchema::className(std::int64_t index) const {
    if (target && !target->deciles.empty())
        return decileName(target->deciles, static_cast<std::size_t>(index));
    return index >= 0 && index < std::ssize(classes) ? classes[static_cast<std::size_t>(index)]
                                                     : std::to_string(index);
}

const std::vector<std::string>& DataSchema::clients() const {
    const auto column = std::ranges::find(columns, ColumnRole::Client, &ColumnSchema::role);
    return column == columns.end() ? clientFolders : column->categories;
}

bool DataSchema::poolsPrivateRows() const {
    return fromTestRows && !rowsByClient &&
           std::ranges::count(columns, ColumnRole::Client, &ColumnSchema::role) > 0;
}

DataSchema DataSchema::shareable() const {
    DataSchema shared = *this;
    if (!fromTestRows) return shared;
    shared.summary.clear();
    shared.train = 0;
    shared.fingerprint.clear();
    shared.clientFolders.clear();
    shared.files.clear();
    shared.testFiles.clear();
    shared.notes.clear();
    shared.warnings.clear();
    shared.leaks.clear();
    for (ColumnSchema& column : shared.columns) {
        column.missing = 0;
        if (column.role == ColumnRole::Client) column.categories.clear();
    }
    return shared;
}

DataSchema DataSchema::withoutCells() const {
    DataSchema shown = *this;
    for (ColumnSchema& column : shown.columns) {
        if (column.role != ColumnRole::Feature || column.type != ColumnType::Category) continue;
        column.withheldCategories = column.inputs();
        column.categories.clear();
    }
    for (auto* sentences : {&shown.notes, &shown.warnings})
        for (std::string& sentence : *sentences) sentence = withoutCells(std::move(sentence));
    return shown;
}

std::string DataSchema::withoutCells(std::string sentence) const {
    const std::size_t first = sentence.find('"'), last = sentence.rfind('"');
    if (first == last || columns.empty()) return sentence;
    const auto isName = [this](std::string_view quote) {
        const auto is = [quote](const std::string& name) { return plainCell(name) == quote; };
        return std::ranges::any_of(classes, is) || std::ranges::any_of(columns, is, &ColumnSchema::title) ||
               quote.starts_with(plainCell(label) + " in ");
    };
    auto quotes = std::string_view(sentence).substr(first + 1, last - first - 1) | std::views::split('"') |
                  std::views::stride(2);
    if (std::ranges::all_of(quotes, [&](const auto& quote) { return isName(std::string_view(quote)); }))
        return sentence;
    // A cell may itself contain quotes, so everything between the outermost ones goes.
    return sentence.replace(first + 1, last - first - 1, "…");
}

boost::json::object toJson(const DataSchema& schema) {
    boost::json::object json{{"label", nullptr}};
    if (!schema.label.empty()) json["label"] = schema.label;
    JsonFieldWriter writer(json);
    schemaFields(writer, schema);
    boost::json::array columns;
    for (const ColumnSchema& column : schema.columns) {
        JsonFieldWriter inner(columns.emplace_back(boost::json::object()).as_object());
        columnFields(inner, column);
    }
    json["columns"] = std::move(columns);
    if (schema.image) {
        JsonFieldWriter inner(json["image"].emplace_object());
        imageFields(inner, *schema.image);
    }
    if (schema.target) {
        JsonFieldWriter inner(json["target"].emplace_object());
        targetFields(inner, *schema.target);
    }
    if (schema.majority) {
        JsonFieldWriter inner(json["majority"].emplace_object());
        majorityFields(inner, *schema.majority);
    }
    return json;
}

Result<DataSchema> schemaFrom(const boost::json::value& json, const std::string& where) {
    const boost::json::object* object = json.if_object();
    const boost::json::value* columns = object ? object->if_contains("columns") : nullptr;
    if (!columns || !columns->is_array())
        return Problem{where, "the data schema has no list of columns, so the file is probably damaged"};
    DataSchema schema;
    Problems problems;
    JsonFieldReader reader(*object, where + ": data schema", problems);
    schemaFields(reader, schema);
    std::optional<std::string> label;
    reader.optional("label", label);
    schema.label = label.value_or("");
    const auto readPart = [&](const boost::json::value& part, const std::string& name, const auto& fields) {
        if (!part.is_object()) return problems.push_back({where, "the schema's " + name + " is malformed"});
        JsonFieldReader inner(part.get_object(), where + ": data schema, " + name, problems);
        fields(inner);
    };
    for (const boost::json::value& column : columns->get_array()) {
        if (!problems.empty()) break;
        readPart(column, "column " + std::to_string(schema.columns.size() + 1),
                 [&](JsonFieldReader& io) { columnFields(io, schema.columns.emplace_back()); });
    }
    if (const boost::json::value* image = object->if_contains("image"))
        readPart(*image, "image", [&](JsonFieldReader& io) { imageFields(io, schema.image.emplace()); });
    if (const boost::json::value* majority = object->if_contains("majority"))
        readPart(*majority, "majority",
                 [&](JsonFieldReader& io) { majorityFields(io, schema.majority.emplace()); });
    if (const boost::json::value* target = object->if_contains("target"))
        readPart(*target, "target", [&](JsonFieldReader& io) { targetFields(io, schema.target.emplace()); });
    if (schema.target && (std::ssize(schema.target->deciles) != kTargetQuantiles - 1 ||
                          !std::ranges::is_sorted(schema.target->deciles)))
        problems.push_back({where, "the schema's target needs nine deciles in ascending order"});
    if (problems.empty() && schema.image && !(schema.image->white > schema.image->black))
        problems.push_back({where, "the schema's white level is not above its black level"});
    if (const Normalisation scaling = schema.image.value_or(ImageSchema{}).normalisation;
        scaling.mean.size() != scaling.std.size() ||
        !std::ranges::all_of(scaling.std, [](double value) { return value > 0; }))
        problems.push_back({where, "the schema needs a positive standard deviation for each mean"});
    if (!problems.empty()) return problems;
    return schema;
}

std::string classesText(const std::vector<std::string>& classes) {
    constexpr std::size_t kMaxNamed = 6, kFewNamed = 4;
    if (classes.empty()) return "a number to predict (regression)";
    std::string text = std::to_string(classes.size()) + " classes (";
    const std::size_t named = classes.size() > kMaxNamed ? kFewNamed : classes.size();
    for (std::size_t i = 0; i < named; ++i) text += (i > 0 ? ", " : "") + plainCell(classes[i]);
    return text + (named < classes.size() ? ", …)" : ")");
}

bool hasRareClass(double majority) {
    constexpr double kMinMajority = 0.8;
    return majority >= kMinMajority;
}

double marginOver(double baseline) {
    // Three points, but less where the baseline is near 0 or 1. The limits are 13% for ten classes, and 91.5%
    // for a baseline of 90%.
    return std::min({0.03, 0.3 * baseline, 0.15 * (1 - baseline)});
}

std::string majorityText(const DataSchema& schema) {
    return "always predicting the most frequent class, \"" +
           plainCell(schema.className(schema.majority->label)) + "\", gives " +
           formatPercent(schema.majority->accuracy);
}

DataSpec asDescribed(DataSpec data, const DataSchema& schema) {
    DataUse use{.privateRows = schema.fromTestRows};
    for (const ColumnSchema& column : schema.columns)
        if (column.role == ColumnRole::Client) use.clientColumn = "column " + std::to_string(column.position);
    setUse(data, use);
    return data;
}

}  // namespace rondo
