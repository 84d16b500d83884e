#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/functions.h"

namespace rondo {

// Data sets of people's own often have no test samples. Then the run's seed chooses some that are held back.

/// How many of `samples` are held back if `test`, the setting, is a share below 1 or from 1 on a number.
/// Throws BadInput that names data.test if none would be left to learn from; `path` and `noun` ("row") are
/// for its words.
std::int64_t heldBackOf(std::int64_t samples, double test, const std::string& path, const std::string& noun);

/// Places of samples in their set.
using SampleNumbers = std::vector<std::uint32_t>;
struct SampleChoice {
    SampleNumbers train, test;
};
/// Draws `heldBack` samples for the test, and of the others at most `train`; 0 = all. All are in random
/// order, since people's sets are often sorted by label.
SampleChoice drawSamples(std::int64_t samples, std::int64_t heldBack, std::int64_t train, std::uint64_t seed);

/// Draws the test samples again in groups with the same `hashOf`, so that none has a copy among the training
/// samples. There may then be fewer test samples. Throws BadInput if no group fits.
void keepCopiesTogether(SampleChoice& choice, FunctionRef<std::size_t(std::uint32_t)> hashOf);

/// Exchanges rows so that every client keeps a training row, even a user with a single row. `clientOf` maps a
/// row to a number below `clients`.
void keepOneRowPerClient(SampleChoice& choice, std::size_t clients,
                         FunctionRef<std::size_t(std::uint32_t)> clientOf);

/// Holds out a `fraction` of `samples`, one from each block of about 1 / fraction, and never all of them.
/// Appending samples does not change which of the earlier ones are held out.
SampleNumbers drawFromBlocks(std::size_t samples, double fraction, std::uint64_t seed);

}  // namespace rondo
