#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "engine/base/result.h"
#include "engine/data/batches/client_split.h"
#include "engine/data/dataset.h"

namespace rondo {

/// What one machine of a class gets of private data: the samples that it trains on, and no others
/// (net/PROTOCOL.md, "Data sets").
struct SampleShare {
    std::int64_t total = 0;            ///< the number of training samples in the run
    ClientSplit split;                 ///< of all clients, or of all workers
    std::vector<std::int64_t> owners;  ///< those whose samples are here, in ascending order
    Samples samples;                   ///< of one owner after the other

    /// All `total` samples, with zeros for those that are not here. Each keeps its index, on which its
    /// augmentation and dropout depend.
    Samples atTheirIndices() const;
    /// The encoding of everything except `samples`, which follow it as PackedSamples.
    std::vector<std::byte> preamble() const;
};

SampleShare shareOf(const Samples& train, ClientSplit split, std::vector<std::int64_t> owners);

/// Refuses a share whose parts do not fit together.
Result<SampleShare> unpackShare(std::span<const std::byte> bytes);

}  // namespace rondo
