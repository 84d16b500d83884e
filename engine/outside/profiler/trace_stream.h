#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/ids.h"

namespace rondo::profiler {

using Time = std::int64_t;  ///< nanoseconds

/// What an event's arguments say about a collective or message.
struct CommArguments {
    std::string_view name, group, groupRanks, dtype;
    std::int64_t elements = kNone;       ///< of the larger of input and output
    std::int64_t inputElements = kNone;  ///< from record_shapes
    std::int64_t groupSize = kNone, sequence = kNone, peerInGroup = kNone;
    std::int64_t source = kNone, destination = kNone;  ///< global ranks
};

/// A complete event ("ph": "X"). It and its texts are valid only during the call that receives it.
class TraceEvent {
  public:
    std::string_view name, category;
    Time begin = 0, end = 0;
    std::uint64_t thread = 0;  ///< or stream
    std::uint64_t process = 0;
    std::string_view processLabel;  ///< "[TP01]" in a process id such as "[TP01] 4321"

    /// A non-negative integer argument; kNone if there is none.
    virtual std::int64_t argument(std::string_view key) const = 0;
    virtual bool hasArgument(std::string_view key) const = 0;
    virtual CommArguments commArguments() const = 0;
    virtual ~TraceEvent() = default;
};

/// What a file has besides its events.
struct TraceHeader {
    std::int64_t rank = kNone, worldSize = kNone;
    std::optional<Time>
        origin;  ///< Unix time of the events' zero; empty if the process counted from its own start
    std::string device, host;
    std::map<std::string, std::vector<std::int64_t>> groups;  ///< ranks by name
    bool truncated = false;
    std::int64_t skippedEvents = 0;  ///< that were damaged beyond repair
};

/// Fills a buffer and returns the number of bytes; 0 at the end.
using ByteSource = FunctionRef<std::size_t(std::span<char>)>;

/// Reads a Chrome trace in pieces, in linear time and a few MB of memory. Empty if the text has no list of
/// events.
std::optional<TraceHeader> streamTrace(ByteSource read, FunctionRef<void(const TraceEvent&)> take);

}  // namespace rondo::profiler
