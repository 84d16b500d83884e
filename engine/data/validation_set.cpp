#include "engine/data/validation_set.h"

#include <algorithm>

#include "engine/data/chosen_samples.h"
#include "engine/data/held_back.h"

namespace rondo {

std::optional<Dataset> withValidationSet(const Dataset& data, const DataSpec& spec, std::uint64_t seed) {
    const std::optional<TestSet> origin = data.schema.testSet;
    if (!isFromFiles(spec) || origin == TestSet::Random || origin == TestSet::Groups) return std::nullopt;
    const Samples& all = data.train;
    if (all.size() < 2)
        throw BadInput(Problem{"data.path", "one training sample leaves none for validation"});
    SampleChoice choice = drawSamples(all.size(), std::max<std::int64_t>(1, all.size() / 5), 0, seed);
    if (!data.validation.empty()) {
        std::vector<bool> isHeldOut(static_cast<std::size_t>(all.size()));
        for (const std::uint32_t sample : data.validation) isHeldOut[sample] = true;
        divideAnew(choice, [&](std::uint32_t sample) -> bool { return isHeldOut[sample]; });
    }
    if (!all.writers.empty())
        keepOneRowPerClient(
            choice, static_cast<std::size_t>(std::ranges::max(all.writers)) + 1,
            [&](std::uint32_t sample) { return static_cast<std::size_t>(all.writers[sample]); });
    const auto samplesAt = [&](const SampleNumbers& places, std::vector<std::int32_t>& writers) {
        for (const std::uint32_t place : all.writers.empty() ? SampleNumbers() : places)
            writers.push_back(all.writers[place]);
        return copyOf(all, std::vector<std::int64_t>(places.begin(), places.end()));
    };
    std::vector<std::int32_t> trainWriters, testWriters;
    Dataset parted{samplesAt(choice.train, trainWriters), samplesAt(choice.test, testWriters), data.schema,
                   data.asFirstEdition, data.alphabet};
    parted.train.writers = std::move(trainWriters);
    if (!data.testClients.empty()) parted.testClients = std::move(testWriters);
    parted.schema.train = parted.train.size();
    parted.schema.test = parted.test.size();
    return parted;
}

}  // namespace rondo
