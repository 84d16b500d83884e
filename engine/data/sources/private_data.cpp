#include "engine/data/sources/private_data.h"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <numeric>

#include "engine/base/text.h"
#include "engine/base/user_path.h"
#include "engine/data/arrays/array_files.h"
#include "engine/data/arrays/npy.h"
#include "engine/data/cells/categories.h"
#include "engine/data/data_words.h"
#include "engine/data/file_problem.h"
#include "engine/data/images/cifar.h"
#include "engine/data/images/idx.h"
#include "engine/data/images/image_folder.h"
#include "engine/data/numeric_target.h"
#include "engine/data/tables/client_tables.h"
#include "engine/data/tables/table_samples.h"

namespace rondo {

namespace {

enum class PrivateFormat : std::uint8_t { Idx, Cifar, Arrays, Images, Table };

bool finds(const auto& search) {
    try {
        search();
        return true;
    } catch (const BadInput&) {
        return false;
    }
}

PrivateFormat privateFormatAt(const std::string& path, bool prefersTables) {
    std::error_code unknown;
    const bool isFile = std::filesystem::is_regular_file(path, unknown),
               hasTables = !clientTablesIn(path).empty();
    if (prefersTables && (hasTables || path.ends_with(".csv"))) return PrivateFormat::Table;
    if (bool any = false; finds([&] { any = !findArrays(path).empty(); }) && any && isFile)
        return PrivateFormat::Arrays;
    if (!isFile && finds([&] { findIdxSet(path, false); })) return PrivateFormat::Idx;
    if (!isFile && finds([&] { findCifar({path}); })) return PrivateFormat::Cifar;
    if (finds([&] { findImages(path, {.minClasses = 1}); })) return PrivateFormat::Images;
    if (isFile || hasTables) return PrivateFormat::Table;
    if (hasArrayFiles(path)) return PrivateFormat::Arrays;
    refuseFile(
        path,
        "has no table, no NumPy arrays, no IDX or CIFAR files, and no subfolder of images for each class");
}

[[noreturn]] void refuseClass(const std::string& path, const std::string& name, const DataSchema& host) {
    if (host.target)
        refuseFile(path, "has the label \"" + plainCell(name) + "\", but the run predicts a number");
    refuseFile(
        path, "has the class \"" + plainCell(name) + "\", but the run has only " + classesText(host.classes));
}

/// Far from the host's mean, a column probably has another unit.
void warnOfOtherUnits(const DataSchema& host, Dataset& data) {
    constexpr double kMaxDeviations = 5;
    const std::vector<float>& values = data.train.values;
    const auto features = static_cast<std::size_t>(data.train.shape.features());
    const std::vector<float>& targets = data.train.targets;
    if (std::abs(std::accumulate(targets.begin(), targets.end(), 0.0)) >
        kMaxDeviations * static_cast<double>(targets.size()))
        data.schema.warnings.emplace_back("The labels are far from the host's, so check their unit");
    std::size_t input = 0;
    for (const ColumnSchema& column : host.columns) {
        double sum = 0;
        for (std::size_t i = input; i < values.size() && column.inputs() == 1; i += features)
            sum += values[i];
        if (std::abs(sum) > kMaxDeviations * static_cast<double>(data.train.size()))
            data.schema.warnings.push_back("The values of " + plainCell(column.title()) +
                                           " are far from the host's, so check their unit");
        input += static_cast<std::size_t>(column.inputs());
    }
}

Dataset readPrivateTable(const std::string& path, const DataSchema& host, const SampleShape& shape) {
    const std::vector<std::string> tables = clientTablesIn(path);
    const EncodedRows rows = encodeTable(tables.size() == 1 ? tables.front() : path, host);
    if (rows.labels.empty() && rows.targets.empty())
        refuseFile(path, "has no column " + plainCell(host.label) + ", which is the run's label");
    if (!rows.unknownLabel.empty()) refuseClass(path, rows.unknownLabel, host);
    if (std::ssize(rows.inputs) != rows.rows * shape.features())
        refuseFile(path, "the host's schema does not match its model");
    Dataset data{.train = {shape}, .schema = {.classes = host.classes, .warnings = rows.warnings}};
    for (std::size_t row = 0; row < static_cast<std::size_t>(rows.rows); ++row) {
        if (host.target ? std::isnan(rows.targets[row]) : !rows.labels[row]) continue;
        const auto inputs = rows.inputs.begin() + static_cast<std::int64_t>(row) * shape.features();
        data.train.values.insert(data.train.values.end(), inputs, inputs + shape.features());
        if (host.target)
            appendTarget(data.train, *host.target, rows.targets[row]);
        else
            data.train.labels.push_back(*rows.labels[row]);
    }
    if (shape.isImage())
        for (const float value : data.train.values)
            data.train.pixels.push_back(static_cast<std::uint8_t>(std::lround(255 * value)));
    if (const std::int64_t dropped = rows.rows - data.train.size(); dropped > 0)
        data.schema.warnings.push_back("Skipped " + counted(dropped, "row") + " without a label");
    if (host.standardised) warnOfOtherUnits(host, data);
    return data;
}

void useClassesOf(const DataSchema& host, Dataset& data, const std::string& path) {
    data.schema.target = host.target;
    if (host.target) return;
    const std::vector<std::int32_t> places = categoryIndices(data.schema.classes, host.classes);
    for (Samples* samples : {&data.train, &data.test}) {
        samples->shape.classes = std::ssize(host.classes);
        for (std::uint8_t& label : samples->labels) {
            if (places[label] < 0) refuseClass(path, data.schema.classes[label], host);
            label = static_cast<std::uint8_t>(places[label]);
        }
    }
}

}  // namespace

void checkPrivateData(const std::string& path) {
    const PrivateFormat format = privateFormatAt(resolvedPath(path), false);
    if (format == PrivateFormat::Idx) readOwnSamples(path);
}

DataSchema schemaForPrivateData(const DataSchema& host) {
    DataSchema schema{.label = host.label,
                      .classes = host.classes,
                      .columns = host.columns,
                      .image = host.image,
                      .standardised = host.standardised,
                      .target = host.target,
                      .encoding = host.encoding};
    for (ColumnSchema& column : schema.columns) {
        column.missing = 0;
        if (column.role == ColumnRole::Client) column.role = ColumnRole::Ignored;
        if (column.role == ColumnRole::Ignored) column.categories.clear();
    }
    return schema;
}

Dataset readPrivateData(const std::string& path, const DataSchema& host, const SampleShape& shape) {
    const std::string place = resolvedPath(path);
    const bool hostHasTable = !host.label.empty();
    const PrivateFormat format = privateFormatAt(place, hostHasTable);
    if (host.target && format != PrivateFormat::Table && format != PrivateFormat::Arrays)
        refuseFile(place, "has classes, but the run predicts a number");
    if (format == PrivateFormat::Idx) return {readOwnSamples(place), {}};
    if (host.classes.empty() && !host.target)
        refuseFile(place, "the host has sent no description of its data, so only IDX files can be read");
    const bool fits = format == PrivateFormat::Table ? hostHasTable
                                                     : shape.isImage() || (format == PrivateFormat::Arrays &&
                                                                           shape.isPoint() && !hostHasTable);
    if (!fits)
        refuseFile(place, std::string("has another format than the run's data, which is ") +
                              (hostHasTable      ? "a table"
                               : shape.isImage() ? "images"
                               : shape.isPoint() ? "an array of features"
                                                 : "text"));
    Dataset data = format == PrivateFormat::Table    ? readPrivateTable(place, host, shape)
                   : format == PrivateFormat::Arrays ? readPrivateArrays(place, host, shape)
                   : format == PrivateFormat::Images
                       ? readPrivateImages(place, host, shape)
                       : loadDataset(CifarData{.path = place, .coarse = shape.classes == 20}, 1);
    useClassesOf(host, data, place);
    return data;
}

}  // namespace rondo
