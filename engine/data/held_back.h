#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/functions.h"

namespace rondo {

// Data sets of people's own often have no test samples. Then the run's seed chooses some that are held back.

/// How many of `samples` are held back if `test`, the setting, is a share below 1 or from 1 on a number.
/// Throws BadInput that names data.test if none would be left to learn from; `path` and `noun` ("row") are
/// for its words.
std::int64_t heldBackOf(std::int64_t samples, std::optional<double> given, const std::string& path,
                        const std::string& noun);

/// Places of samples in their set.
using SampleNumbers = std::vector<std::uint32_t>;
struct SampleChoice {
    SampleNumbers train, test;
};
/// Draws `heldBack` samples for the test, and of the others at most `train`; 0 = all. All are in random
/// order, since people's sets are often sorted by label.
SampleChoice drawSamples(std::int64_t samples, std::int64_t heldBack, std::int64_t train, std::uint64_t seed);

/// At most `count` of `samples`, in a random order that is the same for every seed.
SampleNumbers someOf(SampleNumbers samples, std::size_t count);

struct GroupedSample {
    std::uint32_t group = 0, client = 0;
    std::uint8_t label = 0;
};
/// Draws whole groups as the test set, of about the same size and with the labels in proportion. Every client
/// and every label keeps a training sample. Returns false, and changes nothing, if no group can be spared.
bool holdOutGroups(SampleChoice& choice, FunctionRef<GroupedSample(std::uint32_t)> about, std::uint64_t seed);

/// Makes the samples that `isTest` marks the test set, and keeps the order of all.
void divideAnew(SampleChoice& choice, FunctionRef<bool(std::uint32_t)> isTest);

/// Exchanges rows so that every client keeps a training row, even a user with a single row. `clientOf` maps a
/// row to a number below `clients`.
void keepOneRowPerClient(SampleChoice& choice, std::size_t clients,
                         FunctionRef<std::size_t(std::uint32_t)> clientOf);

/// Holds out a `fraction` of `samples`, one from each block of about 1 / fraction, and never all of them.
/// Appending samples does not change which of the earlier ones are held out.
SampleNumbers drawFromBlocks(std::size_t samples, double fraction, std::uint64_t seed);

}  // namespace rondo
