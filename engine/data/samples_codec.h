#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/data/dataset.h"

namespace rondo {

/// The encoding of samples for a machine that can't make them itself (net/PROTOCOL.md, "Data sets"). Equal
/// samples give equal bytes, so their SHA-256 identifies them. It reads from `samples` without a second copy:
/// these must outlive it unchanged. Thread: any, once constructed.
class PackedSamples {
  public:
    /// `preamble` comes before the samples.
    explicit PackedSamples(const Samples& samples, std::vector<std::byte> preamble = {});
    PackedSamples(const PackedSamples&) = delete;
    PackedSamples& operator=(const PackedSamples&) = delete;

    std::size_t size() const { return size_; }
    /// Copies the bytes from `offset` on; at least out.size() must be left.
    void read(std::size_t offset, std::span<std::byte> out) const;
    std::string sha256() const;

  private:
    struct Part {
        std::span<const std::byte> bytes;
        std::size_t begin = 0;
    };
    std::vector<std::vector<std::byte>> between_;  ///< what isn't in memory as it is sent
    std::vector<Part> parts_;
    std::size_t size_ = 0;
};

/// All bytes in one vector.
std::vector<std::byte> packed(const Samples& samples);

/// Refuses inconsistent samples: sizes that don't match, labels beyond the classes, values that aren't
/// numbers, pixels and values that differ in number. Lengths are compared with the bytes that are left before
/// memory is allocated.
Result<Samples> unpackSamples(std::span<const std::byte> bytes);

}  // namespace rondo
