#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>

#include "engine/data/held_back.h"
#include "engine/data/schema.h"

// Samples that occur more than once. A model can memorise them, so a test sample must have no copy in
// training.

namespace rondo {

std::size_t hashOfBytes(std::span<const std::byte> bytes);

/// Samples of any kind, by their numbers.
struct SampleView {
    SampleNumbers numbers;                             ///< in ascending order
    std::function<std::size_t(std::uint32_t)> hashOf;  ///< of the features
    std::function<double(std::uint32_t)> labelOf = {};
    std::size_t columns = 0;  ///< 0 for images, which never repeat by chance
    std::function<double(std::uint32_t, std::size_t)> valueOf = {};
};

struct Copies {
    SampleNumbers originals = {};  ///< by sample: the first one with the same features
    std::size_t count = 0;         ///< samples that are not their own original
    /// False if the features have so few combinations that different samples share them. Holding out whole
    /// combinations would then make the test too hard.
    bool areReal = false;
    bool stayTogether = false;  ///< `areReal`, unless `data.group_copies` or a saved run decides otherwise
    /// Draws a set of copies as often as it has members, as some saved runs did.
    bool favoursLargeSets = false;
    std::size_t nearSets = 0;  ///< if joinNearCopies() has found any; `originals` then has one sample of each

    /// If they stay together, draws the test samples again so that none has a copy among the training
    /// samples. There may then be fewer. Throws BadInput if all samples are equal.
    void keepTogether(SampleChoice& choice) const;
    /// Records the decision in the schema, with a note.
    void describeIn(DataSchema& schema) const;
};
/// Under differential privacy it looks at no sample, and calls requireUngroupedCopies().
Copies findCopies(const SampleView& samples, std::optional<bool> groupCopies, const DataUse& use);
/// Throws BadInput if `data.group_copies` is true, which differential privacy does not allow.
void requireUngroupedCopies(std::optional<bool> groupCopies);

}  // namespace rondo
