#include "engine/data/copies.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "engine/base/quantity.h"
#include "engine/base/random.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

/// How many of these samples would repeat another one if each column were shuffled separately.
double repeatsByChance(const SampleView& samples, SampleNumbers some) {
    std::vector<std::uint64_t> hashes(some.size());
    Random random(seedFor(0, "independent columns"));
    for (std::size_t column = 0; column < samples.columns; ++column) {
        random.shuffle(std::span(some));
        for (std::size_t i = 0; i < some.size(); ++i)
            hashes[i] =
                Random(hashes[i] ^ std::bit_cast<std::uint64_t>(samples.valueOf(some[i], column))).bits();
    }
    std::ranges::sort(hashes);
    return static_cast<double>(hashes.end() - std::unique(hashes.begin(), hashes.end()));
}

bool areRealCopies(const SampleView& samples, const Copies& copies) {
    constexpr std::size_t kMinOriginals = 10, kMaxCells = 2'000'000, kMinRows = 200, kMaxRows = 50'000;
    if (copies.count == 0 || samples.numbers.size() - copies.count < kMinOriginals) return false;
    if (samples.columns == 0) return true;
    const SampleNumbers some =
        someOf(samples.numbers, std::clamp(kMaxCells / samples.columns, kMinRows, kMaxRows));
    std::unordered_map<std::uint32_t, double> labels;
    double repeats = 0, disagreeing = 0, disagreeingStrangers = 0;
    for (std::size_t i = 0; i < some.size(); ++i) {
        const double label = samples.labelOf(some[i]);
        const auto [first, isNew] = labels.try_emplace(copies.originals[some[i]], label);
        if (isNew) continue;
        ++repeats;
        disagreeing += label == first->second ? 0 : 1;
        disagreeingStrangers += label == samples.labelOf(some[i - 1]) ? 0 : 1;
    }
    const double expected = repeatsByChance(samples, some);
    constexpr double kFarMore = 20, kMore = 1.5, kDeviations = 3;
    if (repeats >= kFarMore * expected) return true;
    // Dependent columns also repeat more often than shuffled ones, but such samples differ in their labels.
    return repeats > kMore * expected + kDeviations * std::sqrt(expected) &&
           2 * disagreeing < disagreeingStrangers;
}

}  // namespace

std::size_t hashOfBytes(std::span<const std::byte> bytes) {
    return std::hash<std::string_view>()({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

void Copies::keepTogether(SampleChoice& choice) const {
    if (!stayTogether) return;
    SampleNumbers all = choice.test;
    all.insert(all.end(), choice.train.begin(), choice.train.end());
    // One member decides for its set, or the test set would fill up with the samples that have most copies.
    std::vector<std::size_t> sizes(originals.size());
    SampleNumbers deciders(originals.size());
    for (const std::uint32_t sample : all) {
        std::uint32_t& decider = deciders[originals[sample]];
        if (++sizes[originals[sample]] == 1 ||
            (!favoursLargeSets && Random(sample).bits() < Random(decider).bits()))
            decider = sample;
    }
    std::size_t smallest = all.size();
    for (const std::uint32_t sample : all) smallest = std::min(smallest, sizes[originals[sample]]);
    if (smallest == all.size())
        throw BadInput(Problem{"data.group_copies", "all samples have the same features; turn this off"});
    std::size_t room = std::max(choice.test.size(), smallest);
    std::vector<bool> isTest(originals.size());
    for (const std::uint32_t sample : all) {
        const std::uint32_t original = originals[sample];
        if (deciders[original] != sample || sizes[original] > room) continue;
        isTest[original] = true;
        room -= sizes[original];
    }
    divideAnew(choice, [&](std::uint32_t sample) -> bool { return isTest[originals[sample]]; });
}

void Copies::describeIn(DataSchema& schema) const {
    schema.copiesTogether = stayTogether;
    schema.nearCopiesTogether = nearSets > 0;
    if (nearSets > 0)
        schema.notes.push_back("There are " + groupedDigits(static_cast<std::int64_t>(nearSets)) +
                               " groups of nearly equal samples, and each stays on one side of the split. To "
                               "split them, set data.group_copies to false");
    else if (stayTogether)
        schema.notes.push_back(counted(count, "sample") +
                               (count == 1 ? " is a copy of another" : " are copies of others") +
                               ", and all copies of a sample stay on one side of the split");
}

void requireUngroupedCopies(std::optional<bool> groupCopies) {
    if (groupCopies.value_or(false))
        throw BadInput(
            Problem{"data.group_copies",
                    "under differential privacy, one sample must not decide which others are held out; "
                    "turn this off, and remove the copies from the data"});
}

Copies findCopies(const SampleView& samples, std::optional<bool> groupCopies, const DataUse& use) {
    if (use.privateRows) requireUngroupedCopies(groupCopies);
    if (use.privateRows || samples.numbers.empty()) return {};
    std::vector<std::pair<std::size_t, std::uint32_t>> hashes;
    hashes.reserve(samples.numbers.size());
    for (const std::uint32_t sample : samples.numbers) hashes.emplace_back(samples.hashOf(sample), sample);
    std::ranges::sort(hashes);
    Copies copies{SampleNumbers(samples.numbers.back() + std::size_t{1})};
    for (std::size_t i = 0, first = 0; i < hashes.size(); ++i) {
        if (hashes[i].first != hashes[first].first) first = i;
        copies.originals[hashes[i].second] = hashes[first].second;
        copies.count += i == first ? 0 : 1;
    }
    copies.areReal = areRealCopies(samples, copies);
    if (use.recorded && use.recorded->testSet) groupCopies = use.recorded->copiesTogether;
    copies.stayTogether = copies.count > 0 && groupCopies.value_or(copies.areReal);
    copies.favoursLargeSets = use.recorded && !use.recorded->testSet;
    return copies;
}

}  // namespace rondo
