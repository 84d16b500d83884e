#pragma once

#include <chrono>
#include <cstdint>

namespace rondo {

/// Machines measure their transfers in slices of the host's clock, so that concurrent ones can be added up.
inline constexpr std::chrono::milliseconds kTransferSlice{100};

/// What one TCP connection has delivered, by its sender's kernel. A busy CPU therefore does not look like a
/// slow link.
struct TransferCounts {
    std::int64_t bytes = 0, activeUs = 0;
    /// The part during which data was waiting for the network, and neither end held it up.
    std::int64_t backlogBytes = 0, backlogUs = 0;
    /// `lost` leaves out what an overflowing queue has dropped, which is how TCP finds any link's limit.
    std::int64_t segments = 0, lost = 0;
    std::int64_t minRoundTripUs = 0;  ///< of the connection so far; 0 if it is unknown

    TransferCounts& operator+=(const TransferCounts& more) {
        bytes += more.bytes;
        activeUs += more.activeUs;
        backlogBytes += more.backlogBytes;
        backlogUs += more.backlogUs;
        segments += more.segments;
        lost += more.lost;
        if (more.minRoundTripUs > 0) minRoundTripUs = more.minRoundTripUs;
        return *this;
    }
    bool operator==(const TransferCounts&) const = default;
};

struct TransferSlice {
    std::int64_t slice = 0;  ///< the host's clock, divided by kTransferSlice
    std::int32_t from = 0, to = 0;
    bool relayed = false;
    TransferCounts counts;
    bool received = false;  ///< `from` has measured the bytes that arrived from `to`
    bool operator==(const TransferSlice&) const = default;
};

}  // namespace rondo
