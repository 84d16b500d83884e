#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "engine/events/event.h"

namespace rondo::profiler {

using NameId = std::int32_t;

enum class CommKind : std::uint8_t {
    Unknown,
    AllReduce,
    AllGather,
    ReduceScatter,
    AllToAll,
    Barrier,
    Broadcast,
    Reduce,
    Gather,
    Scatter,
    Send,
    Receive,
    SendReceive
};
constexpr auto namesOf(CommKind) {
    return nameList("communication", "all_reduce", "all_gather", "reduce_scatter", "all_to_all", "barrier",
                    "broadcast", "reduce", "gather", "scatter", "send", "recv", "send_recv");
}
inline bool isPointToPoint(CommKind kind) {
    return kind >= CommKind::Send;
}
/// True if no member can finish before all have entered.
inline bool synchronises(CommKind kind) {
    return kind >= CommKind::AllReduce && kind <= CommKind::Barrier;
}
inline bool isRooted(CommKind kind) {
    return kind >= CommKind::Broadcast && kind <= CommKind::Scatter;
}
/// From any of PyTorch's and NCCL's spellings: "_allgather_base", "ncclKernel_AllGather_RING".
CommKind commKindIn(std::string_view name);
/// 0 for an unknown dtype.
int elementBytesOf(std::string_view dtype);

enum class Category : std::uint8_t { Ignored, Host, Runtime, Kernel, Copy };
/// For the names of Kineto's ActivityType, and those of 2021.
Category categoryNamed(std::string_view name);

/// What the name of an event says about it.
struct EventName {
    enum class Role {
        Scope,     ///< anything that encloses operators
        Operator,  ///< of ATen
        Step,      ///< ProfilerStep#N
        Enqueue,   ///< the CPU's side of an NCCL call
        GlooCall,
        MessageCall,  ///< c10d::send or recv_, which names the peer of a Gloo call
    };
    enum class Runtime : std::uint8_t { Other, Launch, Copy, Sync, Query };
    std::string text;
    Role role = Role::Scope;
    Phase phase = Phase::Other;      ///< if PyTorch wrote the name
    Phase userPhase = Phase::Other;  ///< if a user's record_function() did
    CommKind kind = CommKind::Unknown;
    std::optional<CommKind> asKernel;  ///< empty if a kernel of this name computes
    Runtime runtime = Runtime::Other;  ///< if it is a call to a device's runtime
};

/// Stores and classifies each different name once.
class EventNames {
  public:
    EventNames() = default;
    EventNames(EventNames&&) = default;
    EventNames& operator=(EventNames&&) = default;

    NameId idOf(std::string_view text);
    const EventName& operator[](NameId id) const { return names_[static_cast<std::size_t>(id)]; }
    bool anyStartsWith(std::string_view prefix) const;
    /// Printable, and without a kernel's return type and very long template arguments.
    std::string shown(NameId id) const;

  private:
    std::deque<EventName> names_;
    std::unordered_map<std::string_view, NameId> ids_;  ///< the keys point into names_
};

}  // namespace rondo::profiler
