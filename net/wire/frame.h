#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "engine/base/result.h"

namespace rondo::net {

/// A value of `carries`: this is no message, but says that the rank `from` has ended and sends nothing more.
inline constexpr std::uint8_t kRankHasEnded = 255;
/// A value of `carries` on fairly shaped links: the sender's NIC is shared, so that its data message number
/// `tag` on this connection leaves completely only at `begin`.
inline constexpr std::uint8_t kMessagePostponed = 254;
/// A value of `carries` on fairly shaped links: the latest data messages of the rank `to` were on their way
/// to `from` for `tag` microseconds, until `begin`.
inline constexpr std::uint8_t kMessagesArrived = 253;

/// The header of the protocol's binary messages (net/PROTOCOL.md): 48 bytes, little-endian.
struct FrameHeader {
    enum class Kind : std::uint8_t { Data = 1, RankMessage = 2, Events = 3, Blob = 4 } kind = Kind::Data;
    bool communicationLane = false, control = false, counted = false;
    std::uint8_t carries = 0;
    std::uint32_t generation = 0;
    std::int32_t from = 0, to = 0;
    std::uint32_t tag = 0;
    std::int32_t bucket = -1, chunk = -1, microBatch = -1;
    std::uint64_t payloadBytes = 0;
    std::int64_t begin = 0;  ///< ns of run time

    static constexpr std::size_t kBytes = 48;
    bool operator==(const FrameHeader&) const = default;
};

std::array<std::byte, FrameHeader::kBytes> encode(const FrameHeader& header);
/// Refuses headers that are too short, of an unknown kind or with unknown flags, ranks below −1, and lengths
/// of 2⁶³ or more. The receiver must check the length before it takes memory for the body.
Result<FrameHeader> decodeFrameHeader(std::span<const std::byte> bytes);

/// A whole binary message; `body` is part of it.
struct Frame {
    FrameHeader header;
    std::span<const std::byte> body;
};
/// Also refuses a message that isn't as long as its header says.
Result<Frame> readFrame(std::span<const std::byte> message);

}  // namespace rondo::net
