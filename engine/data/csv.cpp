#include <algorithm>
#include <cmath>
#include <filesystem>
#include <limits>
#include <numeric>
#include <optional>

#include "engine/core/text.h"
#include "engine/core/user_path.h"
#include "engine/data/csv_rows.h"
#include "engine/data/data_files.h"
#include "engine/data/dataset.h"
#include "engine/data/held_back.h"
#include "engine/data/overview.h"

namespace rondo {

namespace {

constexpr std::size_t kMostFeatures = 1'000'000'000;  // of all samples together: 4 GB

/// A feature of a sample: a column of numbers, or one category of a column.
struct Feature {
    const TableColumn& column;
    std::optional<std::size_t> word = {};
    double mean = 0;  ///< also stands for missing cells
    double origin = 0, deviation = 1;

    float of(std::size_t row) const {
        constexpr double kLargest = 1e30;  // still a float
        if (word) return column.bytes[row] == *word ? 1.0f : 0.0f;
        const double value = column.number(row);
        return static_cast<float>(
            std::clamp(((std::isnan(value) ? mean : value) - origin) / deviation, -kLargest, kLargest));
    }
    /// Finds the mean of these rows; `standardise`: gives them mean 0 and variance 1. A column with one value
    /// only becomes 0.
    void measure(const SampleNumbers& rows, bool standardise) {
        double sum = 0, squares = 0, count = 0, least = std::numeric_limits<double>::infinity(),
               most = -least;
        for (const std::uint32_t row : rows) {
            const double value = column.number(row);
            if (std::isnan(value)) continue;
            ++count;
            sum += value;
            least = std::min(least, value), most = std::max(most, value);
        }
        if (count == 0) return;
        mean = least == most ? least : sum / count;
        if (!standardise) return;
        origin = mean;
        for (const std::uint32_t row : rows) {
            const double apart = column.number(row) - mean;
            if (!std::isnan(apart)) squares += apart * apart;
        }
        if (squares > 0) deviation = std::sqrt(squares / count);
    }
};

Samples tableSamples(const LabelledRows& all, const std::vector<Feature>& features, const SampleNumbers& rows,
                     const LoadWatch& watch) {
    Samples samples;
    samples.shape = all.shape();
    const bool pictures = all.side() > 0;
    if (pictures)
        samples.pixels.reserve(rows.size() * all.features.size());
    else
        samples.values.reserve(rows.size() * features.size());
    samples.labels.reserve(rows.size());
    for (const std::uint32_t row : rows) {
        if (samples.labels.size() % 1024 == 0) watch.at(1);
        if (pictures)
            for (const TableColumn& column : all.features) samples.pixels.push_back(column.bytes[row]);
        else
            for (const Feature& feature : features) samples.values.push_back(feature.of(row));
        samples.labels.push_back(all.labels[row]);
    }
    return samples;
}

}  // namespace

static std::int64_t testRowsOf(const CsvData& data, std::int64_t rows) {
    return heldBackOf(rows, data.test, data.path, "row");
}

FileFacts csvFacts(const CsvData& data, std::size_t most, const LoadWatch& watch) {
    const LabelledRows rows = readTable(data, most, watch).rows;
    std::error_code unknown;
    const auto size = std::filesystem::file_size(resolvedPath(data.path), unknown);
    const double times = unknown || size <= most ? 1 : static_cast<double>(size) / static_cast<double>(most);
    std::int64_t train = std::llround(times * static_cast<double>(rows.own));
    if (data.testPath.empty()) train -= testRowsOf(data, train);
    return {rows.shape(), data.train > 0 ? std::min(data.train, train) : train};
}

DataOverview tableOverview(const CsvData& data, std::size_t most, const LoadWatch& watch) {
    const auto [table, rows] = readTable(data, most, watch);
    return {.schema = {.classes = rows.classes, .notes = rows.notes}, .rows = table.beginning(5)};
}

/// Each row is a sample, in an order drawn by the seed. Numbers are features as they are or standardised by
/// the training rows; a column of text has a feature for each category, 0 or 1. A table whose features are
/// n·n whole numbers up to 255 holds pictures.
Dataset CsvData::load(const LoadOptions& options) const {
    LabelledRows all = readTable(*this, std::numeric_limits<std::size_t>::max(), options.watch).rows;
    const std::int64_t count = all.shape().features();
    if (static_cast<std::uint64_t>(count) * all.labels.size() > kMostFeatures)
        throw BadInput(Problem{"data.path", path + ": its " + counted(all.labels.size(), "row") + " have " +
                                                counted(count, "feature") + " each, expected at most " +
                                                std::to_string(kMostFeatures) +
                                                " in all: leave out rows, or columns with many categories"});
    const auto own = static_cast<std::int64_t>(all.own);
    auto [trainRows, testRows] =
        drawSamples(own, testPath.empty() ? testRowsOf(*this, own) : 0, train, options.seed);
    if (!testPath.empty()) {
        testRows.resize(all.labels.size() - all.own);
        std::iota(testRows.begin(), testRows.end(), static_cast<std::uint32_t>(all.own));
    }

    std::vector<Feature> features;
    for (const TableColumn& column : all.features) {
        for (std::size_t word = 0; word < column.words.size(); ++word) features.push_back({column, word});
        if (!column.words.empty()) continue;
        features.push_back({column});
        if (all.side() == 0) features.back().measure(trainRows, standardise);
    }
    return {tableSamples(all, features, trainRows, options.watch),
            tableSamples(all, features, testRows, options.watch),
            {.classes = all.classes, .notes = all.notes}};
}

}  // namespace rondo
