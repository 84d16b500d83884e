#include "engine/data/hold_out/labelled_samples.h"

#include <algorithm>
#include <cctype>
#include <unordered_set>
#include <utility>

#include "engine/data/cells/categories.h"

namespace rondo {

namespace {

/// The usual range has nine tenths of the values, and a spike is cut where it exceeds that by as much again.
void measureRange(SampleColumn& column, const SampleNumbers& some) {
    constexpr std::size_t kTail = 20;
    if (column.cells->hasWords()) return;
    std::vector<double> values;
    for (const std::uint32_t sample : some)
        if (std::isfinite(column.cells->number(sample))) values.push_back(column.cells->number(sample));
    if (values.empty()) return;
    std::ranges::sort(values);
    const double low = values[values.size() / kTail],
                 high = values[values.size() - 1 - values.size() / kTail];
    if (values.back() > values.front()) column.range = values.back() - values.front();
    if (high == low) return;
    column.range = high - low;
    column.low = low - column.range;
    column.high = high + column.range;
}

/// True if the names repeat, so that they can be subjects themselves, and these keys hardly join any of them.
bool addsNothingToNames(const std::vector<double>& keys, std::span<const std::string> names,
                        const SampleNumbers& some) {
    std::unordered_set<double> parts;
    std::unordered_set<std::string_view> wholes;
    for (const std::uint32_t sample : some) {
        if (std::isnan(keys[sample])) continue;
        parts.insert(keys[sample]);
        wholes.insert(names[sample]);
    }
    return 2 * wholes.size() <= some.size() && 4 * parts.size() > 3 * wholes.size();
}

bool isDigitOfName(char sign) {
    return sign >= '0' && sign <= '9';
}

bool separatesParts(char sign) {
    const auto byte = static_cast<unsigned char>(sign);
    return byte < 0x80 && std::isalnum(byte) == 0;
}

}  // namespace

double SampleColumn::number(std::uint32_t sample) const {
    return std::clamp(cells->number(sample), low, high);
}

double SampleColumn::distance(std::uint32_t a, std::uint32_t b) const {
    if (cells->hasWords()) return cells->key(a) == cells->key(b) ? 0 : 1;
    return std::abs(number(a) - number(b));
}

LabelledSamples::LabelledSamples(Parts parts)
    : columns(std::move(parts.columns)),
      numbers(std::move(parts.numbers)),
      classes(std::move(parts.classes)),
      areImages(parts.areImages),
      noun(std::move(parts.noun)),
      clients(std::move(parts.clients)),
      bins(std::move(parts.labels)) {
    constexpr std::size_t kMaxRanged = 2000;
    std::vector<std::size_t> features;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (columns[i].about.role == ColumnRole::Label) labelColumn = i;
        if (columns[i].about.role == ColumnRole::Client) clientColumn = i;
        if (columns[i].about.role == ColumnRole::Feature) features.push_back(i);
    }
    size = cells(labelColumn).size();
    clients.resize(size);
    clientCount = std::ranges::max(clients) + std::size_t{1};
    measured.resize(std::min(kMaxMeasuredFeatures, features.size()));
    const SampleNumbers some = someOf(numbers, kMaxRanged);
    for (std::size_t i = 0; i < measured.size(); ++i) {
        measured[i] = features[i * features.size() / measured.size()];
        if (!areImages) measureRange(columns[measured[i]], some);
    }
    if (!isRegression()) return;
    measureRange(columns[labelColumn], some);
    binTargets();
}

void LabelledSamples::binTargets() {
    constexpr std::size_t kMaxSorted = 5000, kDeciles = kTargetQuantiles;
    const TableColumn& label = cells(labelColumn);
    std::vector<double> targets, bounds;
    for (const std::uint32_t sample : someOf(numbers, kMaxSorted)) targets.push_back(label.number(sample));
    std::ranges::sort(targets);
    for (std::size_t decile = 1; decile < kDeciles; ++decile)
        bounds.push_back(targets[decile * targets.size() / kDeciles]);
    bins.assign(size, 0);
    for (const std::uint32_t sample : numbers)
        bins[sample] = static_cast<std::uint8_t>(std::ranges::lower_bound(bounds, label.number(sample)) -
                                                 bounds.begin());
}

void LabelledSamples::addLeadingParts(const ColumnSchema& about, std::span<const std::string> names) {
    constexpr std::size_t kMaxCompared = 20'000;
    const SampleNumbers some = someOf(numbers, kMaxCompared);
    const std::size_t first = columns.size();
    for (const int parts : {1, 2, 3, 4, 5, -1}) {
        constexpr int kDroppedBits = 12;  // so that a double holds the others
        std::vector<double> keys(size, std::nan(""));
        std::size_t named = 0;
        for (const std::uint32_t sample : numbers) {
            const std::string_view part = leadingPartOf(names[sample], parts);
            if (part.empty()) continue;
            keys[sample] = static_cast<double>(std::hash<std::string_view>()(part) >> kDroppedBits);
            ++named;
        }
        const auto isKnown = [&](const SampleColumn& other) { return other.cells->numbers == keys; };
        if (2 * named < numbers.size() || std::ranges::any_of(std::span(columns).subspan(first), isKnown) ||
            addsNothingToNames(keys, names, some))
            continue;
        columns.push_back(columnOfNumbers(
            {about.name, about.position, ColumnRole::Ignored, ColumnType::Category}, std::move(keys)));
        columns.back().nameParts = parts;
    }
}

LabelledSamples LabelledSamples::only(FunctionRef<bool(std::uint32_t)> keeps) const {
    LabelledSamples some = *this;
    std::erase_if(some.numbers, [&](std::uint32_t sample) { return !keeps(sample); });
    return some;
}

double LabelledSamples::labelDistance(std::uint32_t a, std::uint32_t b) const {
    if (isRegression()) return columns[labelColumn].distance(a, b);
    return bins[a] == bins[b] ? 0 : 1;
}

double LabelledSamples::squaredDistance(std::uint32_t a, std::uint32_t b) const {
    double sum = 0;
    for (const std::size_t feature : measured) {
        const double apart = columns[feature].distance(a, b) / columns[feature].range;
        if (!cells(feature).hasWords() && !std::isnan(apart)) sum += apart * apart;
    }
    return sum;
}

/// A part ends before a separator and after a number. The last one may also be the 12 of anna12.
std::string_view leadingPartOf(std::string_view name, int parts) {
    while (!name.empty() && separatesParts(name.back())) name.remove_suffix(1);
    if (parts < 0) {
        const bool isNumber = !name.empty() && isDigitOfName(name.back());
        while (!name.empty() && !separatesParts(name.back()) && isDigitOfName(name.back()) == isNumber)
            name.remove_suffix(1);
        while (!name.empty() && separatesParts(name.back())) name.remove_suffix(1);
        return name;
    }
    for (std::size_t end = 1; end < name.size(); ++end) {
        const char last = name[end - 1], next = name[end];
        const bool ends =
            !separatesParts(last) && (separatesParts(next) || (isDigitOfName(last) && !isDigitOfName(next)));
        if (ends && --parts == 0) return name.substr(0, end);
    }
    return {};
}

SampleColumn columnOfNumbers(ColumnSchema about, std::vector<double> numbers) {
    return {std::move(about),
            std::make_shared<const TableColumn>(TableColumn{.numbers = std::move(numbers)})};
}

std::vector<SampleColumn> featureColumnsOf(
    std::size_t samples, const SampleShape& shape, bool hasChannelsLast,
    FunctionRef<void(std::size_t sample, std::span<double> values)> read) {
    constexpr std::size_t kMaxValues = 10'000'000, kMinColumns = 16;
    const std::size_t room = std::clamp(kMaxValues / samples, kMinColumns, kMaxMeasuredFeatures);
    std::vector<double> values(static_cast<std::size_t>(shape.features()));
    std::vector<std::vector<std::size_t>> places;  // by column: the values that it averages
    if (shape.isImage()) {
        const auto channels = static_cast<std::size_t>(shape.dims[0]),
                   height = static_cast<std::size_t>(shape.dims[1]),
                   width = static_cast<std::size_t>(shape.dims[2]);
        const std::size_t rows = std::min(height, static_cast<std::size_t>(std::sqrt(room))),
                          across = std::min(width, room / rows);
        places.resize(rows * across);
        for (std::size_t i = 0; i < values.size(); ++i) {
            const std::size_t pixel = hasChannelsLast ? i / channels : i % (height * width);
            places[pixel / width * rows / height * across + pixel % width * across / width].push_back(i);
        }
    } else {
        places.resize(std::min(room, values.size()));
        for (std::size_t i = 0; i < places.size(); ++i) places[i] = {i * values.size() / places.size()};
    }
    std::vector<std::vector<double>> numbers(places.size(), std::vector<double>(samples));
    for (std::size_t sample = 0; sample < samples; ++sample) {
        read(sample, values);
        for (std::size_t i = 0; i < places.size(); ++i) {
            double sum = 0;
            for (const std::size_t place : places[i]) sum += values[place];
            numbers[i][sample] = sum / static_cast<double>(places[i].size());
        }
    }
    std::vector<SampleColumn> columns;
    columns.reserve(places.size());
    for (std::size_t i = 0; i < places.size(); ++i) {
        ColumnSchema about{.position = static_cast<std::int64_t>(places[i].front() + 1)};
        if (shape.isImage()) about = {.type = ColumnType::Pixel};
        columns.push_back(columnOfNumbers(std::move(about), std::move(numbers[i])));
    }
    return columns;
}

std::vector<double> keysOf(const TableColumn& cells, const SampleNumbers& rows) {
    std::vector<bool> isMissing;
    isMissing.reserve(cells.words.size());
    for (const std::string& word : cells.words) isMissing.push_back(meansMissing(word));
    std::vector<double> keys;
    keys.reserve(rows.size());
    for (const std::uint32_t row : rows) {
        const double key = cells.key(row);
        const bool isKeptWord = cells.hasWords() && key < static_cast<double>(isMissing.size());
        keys.push_back(isKeptWord && isMissing[cells.codes[row]] ? std::nan("") : key);
    }
    return keys;
}

}  // namespace rondo
