#include "engine/data/arrays/side_arrays.h"

#include <ranges>
#include <unordered_map>
#include <utility>

#include "engine/base/result.h"

namespace rondo {

namespace {

void addSideArray(const NpyPlace& place, LabelledSamples& samples) {
    const NpyArray header = readArrayHeader(place);
    if (header.dims.empty() || header.size() != samples.size ||
        std::cmp_not_equal(header.dims[0], samples.size))
        return;
    const NpyArray array = readArray(place);
    const ColumnSchema about{.name = place.name(), .role = ColumnRole::Ignored};
    std::vector<double> numbers(samples.size);
    if (!array.isText()) {
        array.read(0, numbers);
        return samples.columns.push_back(columnOfNumbers(about, std::move(numbers)));
    }
    std::vector<std::string> names(samples.size);
    std::unordered_map<std::string_view, std::size_t> known;
    for (std::size_t i = 0; i < names.size(); ++i) {
        names[i] = array.text(i);
        numbers[i] = static_cast<double>(known.try_emplace(names[i], known.size()).first->second);
    }
    samples.columns.push_back(columnOfNumbers(about, std::move(numbers)));
    samples.columns.back().about.type = ColumnType::Category;
    samples.addLeadingParts(about, names);
}

}  // namespace

void addArraysBeside(const ArrayPair& pair, LabelledSamples& samples) {
    constexpr std::size_t kMaxArrays = 20;
    for (const NpyPlace& place : findArrays(pair.samples.file) | std::views::take(kMaxArrays)) {
        if (place.text() == pair.samples.text() || place.text() == pair.labels.text()) continue;
        try {
            addSideArray(place, samples);
        } catch (const BadInput&) {
            continue;
        }
    }
}

}  // namespace rondo
