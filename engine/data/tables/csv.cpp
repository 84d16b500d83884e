#include <algorithm>
#include <cmath>
#include <filesystem>

#include "engine/base/text.h"
#include "engine/base/user_path.h"
#include "engine/data/cells/leaf.h"
#include "engine/data/data_memory.h"
#include "engine/data/data_words.h"
#include "engine/data/dataset.h"
#include "engine/data/kind_readers.h"
#include "engine/data/numeric_target.h"
#include "engine/data/repeated_samples.h"
#include "engine/data/tables/client_tables.h"
#include "engine/data/tables/table_checks.h"
#include "engine/data/tables/table_reading.h"

namespace rondo {

namespace {

constexpr std::size_t kMostFeatures = 1'000'000'000;  // of all samples together: 4 GB

Samples tableSamples(const TableReading& reading, const TableRows& table, std::span<const std::uint32_t> rows,
                     const LoadWatch& watch) {
    const DataSchema& schema = reading.schema();
    Samples samples;
    samples.shape = reading.shape();
    const std::size_t size = rows.size() * static_cast<std::size_t>(samples.shape.features());
    if (schema.image)
        samples.pixels.reserve(size);
    else
        samples.values.reserve(size);
    samples.labels.reserve(rows.size());
    for (const std::uint32_t row : rows) {
        if (samples.labels.size() % 1024 == 0) watch.at(1);
        if (schema.image)
            table.appendPixels(schema, row, samples.pixels);
        else
            table.appendInputs(schema, row, samples.values);
        if (schema.target)
            appendTarget(samples, *schema.target, table.target(row));
        else
            samples.labels.push_back(table.label(row).value_or(0));
    }
    return samples;
}

/// How many times longer the file is than its first `most` bytes; at least 1.
double timesLonger(const std::string& path, std::size_t most) {
    std::error_code unknown;
    const auto size = std::filesystem::file_size(resolvedPath(path), unknown);
    return unknown || size <= most || isLeafFile(resolvedPath(path))
               ? 1
               : static_cast<double>(size) / static_cast<double>(most);
}

/// The settings for reading just the beginning of a table, which may have fewer rows than are to be held out.
CsvData forBeginning(CsvData data, double times) {
    if (times > 1 && data.test && *data.test >= 1) data.test = std::ceil(*data.test / times);
    return data;
}

/// With two significant digits.
std::int64_t roughly(double count) {
    const double unit = std::pow(10, std::max(0.0, std::floor(std::log10(count)) - 1));
    return std::llround(std::round(count / unit) * unit);
}

/// "4 numeric and 2 categorical features"
std::string featuresText(const TableReading& reading) {
    if (reading.schema().image) {
        const std::string side = std::to_string(reading.shape().dims[1]);
        return "an image of " + side + " × " + side + " pixels each";
    }
    std::size_t numeric = 0, categorical = 0;
    for (const ColumnSchema& column : reading.schema().columns)
        if (column.role == ColumnRole::Feature)
            ++(column.type == ColumnType::Category ? categorical : numeric);
    if (categorical == 0) return counted(numeric, "numeric feature");
    return (numeric > 0 ? std::to_string(numeric) + " numeric and " : "") +
           counted(categorical, "categorical feature");
}

std::string notationText(const Table& table) {
    const char separator = table.separator();
    std::string text = separator == ','    ? ""
                       : separator == ';'  ? ", separated by semicolons"
                       : separator == '\t' ? ", separated by tabs"
                       : separator == ' '  ? ", separated by spaces"
                                           : std::string(", separated by ") + separator;
    if (table.hasDecimalCommas()) text += ", with decimal commas";
    if (!table.hasHeader()) text += ", without a header";
    return text;
}

/// The schema with its summary. `times`: as timesLonger() returns it.
DataSchema summarised(const TableReading& reading, const CsvData& data, double times) {
    DataSchema schema = reading.schema();
    const auto estimate = [&](std::size_t rows) {
        return times > 1 ? roughly(static_cast<double>(rows) * times) : static_cast<std::int64_t>(rows);
    };
    schema.summary = (times > 1 ? "About " : "") + counted(estimate(reading.usableRows()), "row") + " with " +
                     featuresText(reading) + notationText(reading.train().file().table) + ". The label is " +
                     plainCell(schema.label) + (schema.target ? ", " : ", with ") +
                     classesText(schema.classes) + ".";
    if (const auto client = reading.clientColumn();
        client && schema.columns[*client].reason == kFromFileNames)
        schema.summary += " The folder has the tables of " + counted(schema.clients().size(), "client") +
                          " (" + listOfNames(schema.clients()) + ").";
    else if (client)
        schema.summary += " The column " + plainCell(schema.columns[*client].title()) + " defines " +
                          counted(schema.columns[*client].categories.size(), "client") + ".";
    const std::int64_t test = estimate(reading.rows().test.size());
    if (!data.testPath.empty())
        schema.summary +=
            " The test rows come from " + std::filesystem::path(data.testPath).filename().string() + ".";
    else if (!reading.hasTestInFolder())
        schema.summary +=
            " " + counted(test, "row") + (test == 1 ? " is" : " are") + " held out for testing.";
    else
        schema.summary += " Its test files have " + counted(test, "row") + ".";
    return schema;
}

}  // namespace

FileFacts csvFacts(const CsvData& data, std::size_t most, const LoadWatch& watch) {
    const double times = timesLonger(data.path, most);
    const TableReading reading(forBeginning(data, times), most, 1, watch);
    FileFacts facts{reading.shape(), reading.schema().train};
    facts.holdsOutTest = data.testPath.empty() && !reading.hasTestInFolder();
    facts.clientNames = reading.schema().clients();
    facts.clients = std::ssize(facts.clientNames);
    if (facts.clients > 0) facts.classNames = reading.schema().classes;
    if (times == 1) return facts;
    facts.train = std::llround(times * static_cast<double>(reading.usableRows()));
    if (data.testPath.empty()) facts.train -= heldBackOf(facts.train, data.test, data.path, "row");
    if (data.train > 0) facts.train = std::min(data.train, facts.train);
    return facts;
}

DataOverview tableOverview(const CsvData& data, std::size_t most, const LoadWatch& watch) {
    constexpr std::size_t kRows = 5, kImages = 12, kMaxComparedValues = 50'000'000;
    const double times = timesLonger(data.path, most);
    const TableReading reading(forBeginning(data, times), most, 1, watch);
    DataOverview overview{.schema = summarised(reading, data, times),
                          .whole = times == 1,
                          .likelierLabel = reading.likelierLabel(),
                          .testSetText = reading.testSetText(),
                          .hasCopies = reading.hasCopies()};
    const auto values =
        static_cast<std::size_t>((overview.schema.train + overview.schema.test) * reading.shape().features());
    if (overview.schema.testSet == TestSet::Files && values <= kMaxComparedValues) {
        Dataset samples{tableSamples(reading, reading.train(), reading.rows().train, watch),
                        tableSamples(reading, reading.test(), reading.rows().test, watch),
                        std::move(overview.schema)};
        warnOfTestOverlap(samples, data);
        overview.schema = std::move(samples.schema);
    }
    if (!reading.clientColumn()) overview.likelyClient = likelyClientColumn(overview.schema, reading.train());
    if (overview.schema.image) {
        SampleNumbers first = reading.rows().train;
        std::ranges::sort(first);
        first.resize(std::min(first.size(), kImages));
        overview.pictures = tableSamples(reading, reading.train(), first, watch);
    } else {
        overview.rows = reading.train().file().table.beginning(kRows);
    }
    return overview;
}

/// Each row is a sample, in an order drawn by the seed.
Dataset CsvData::load(const LoadOptions& options) const {
    const TableReading reading(*this, SIZE_MAX, options.seed, options.watch);
    if (const auto rival = reading.likelierLabel()) {
        const std::string own = plainCell(reading.schema().label),
                          other = plainCell(reading.schema().columns[*rival].title());
        throw BadInput(
            Problem{"data.label", "is not set, and " + own + " looks like the label of " + path +
                                      ", but the other columns do not predict it. They do predict " + other +
                                      ". Set data.label to " + other + " or to " + own});
    }
    const SampleChoice& rows = reading.rows();
    const std::size_t count = rows.train.size() + rows.test.size();
    const std::int64_t features = reading.shape().features();
    if (static_cast<std::uint64_t>(features) * count > kMostFeatures)
        throw BadInput(Problem{"data.path", path + ": " + counted(count, "row") + " of " +
                                                counted(features, "feature") + " exceed the limit of " +
                                                std::to_string(kMostFeatures) +
                                                " values; remove rows, or columns with many categories"});
    requireMemoryForData(count * static_cast<std::uint64_t>(reading.shape().bytes()),
                         "the " + counted(count, "row") + " of " + path);
    Dataset data{tableSamples(reading, reading.train(), rows.train, options.watch),
                 tableSamples(reading, reading.test(), rows.test, options.watch),
                 summarised(reading, *this, 1)};
    data.validation = reading.validation();
    const auto client = reading.clientColumn();
    if (!client) return data;
    for (const std::uint32_t row : rows.train)
        data.train.writers.push_back(reading.train().category(*client, row));
    if (reading.test().has(*client))
        for (const std::uint32_t row : rows.test)
            data.testClients.push_back(reading.test().category(*client, row));
    return data;
}

}  // namespace rondo
