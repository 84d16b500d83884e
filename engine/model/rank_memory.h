#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rondo {

/// One rank's entry in the memory ledger, in bytes.
struct RankMemory {
    /// What the rank owns for the whole run. Of sharded state, this is its shard.
    std::int64_t parameters = 0, gradients = 0, optimizer = 0;
    /// The most that it keeps for backward passes at one time.
    std::int64_t activations = 0;
    /// The most that it holds besides, such as gathered layers, unsharded gradients and stashed weights.
    std::int64_t buffers = 0;
    /// The most that it holds in total. This is less than the sum if activations and buffers peak at
    /// different times.
    std::int64_t peak = 0;
    std::optional<std::int64_t> capacity = {};  ///< of its device
    /// The peak resident set size of its process, if it has one to itself. It includes LibTorch and the data.
    std::optional<std::int64_t> resident = {};

    std::int64_t owned() const { return parameters + gradients + optimizer; }
    bool fits() const { return !capacity || peak <= *capacity; }
    bool operator==(const RankMemory&) const = default;

    static void fields(auto& io, auto& m) {
        io("parameters", m.parameters);
        io("gradients", m.gradients);
        io("optimizer", m.optimizer);
        io("activations", m.activations);
        io("buffers", m.buffers);
        io("peak", m.peak);
        io.optional("capacity", m.capacity);
        io.optional("resident", m.resident);
    }
};

/// The memory of a run's ranks: workers, then servers.
struct MemoryReport {
    std::vector<RankMemory> perRank;
    bool fits = true;
    std::string shortfall = {};  ///< if it does not fit: a sentence that says which rank, and by how much
    std::vector<std::string> remedies = {};  ///< a sentence for each change that would help
    bool operator==(const MemoryReport&) const = default;

    static void fields(auto& io, auto& m) {
        io("per_rank", m.perRank);
        io("fits", m.fits);
        io.optional("shortfall", m.shortfall);
        io.defaulted("remedies", m.remedies);
    }
};

}  // namespace rondo
