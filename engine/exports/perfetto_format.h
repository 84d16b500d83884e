#pragma once

#include <cstdint>
#include <optional>
#include <protozero/pbf_builder.hpp>
#include <string>

/// The format is described in Perfetto's own protos/perfetto/trace. A file is one sequence of packets, in
/// which later packets refer to the names of earlier ones by number.
namespace rondo::perfetto {

using protozero::pbf_builder;
using protozero::pbf_tag_type;

enum class Trace : pbf_tag_type { packet = 1 };
enum class Packet : pbf_tag_type {
    timestamp = 8,
    sequence = 10,
    event = 11,
    newNames = 12,
    sequenceFlags = 13,
    track = 60
};
enum class NewNames : pbf_tag_type { events = 2, annotations = 3 };
enum class NewName : pbf_tag_type { number = 1, name = 2 };
enum class Track : pbf_tag_type {
    uuid = 1,
    name = 2,
    parent = 5,
    counter = 8,
    childOrdering = 11,
    place = 12
};
enum class CounterTrack : pbf_tag_type { unit = 3 };
enum class TrackEvent : pbf_tag_type {
    annotation = 4,
    type = 9,
    nameNumber = 10,
    track = 11,
    name = 23,
    value = 44,
    flow = 47
};
enum class Annotation : pbf_tag_type { nameNumber = 1, whole = 4, real = 5 };

inline constexpr std::uint32_t kSequence = 1, kNamesBegin = 1, kNamesNeeded = 2;  // flags
inline constexpr int kSliceBegins = 1, kSliceEnds = 2, kInstant = 3, kValue = 4;  // types of events
inline constexpr int kExplicitOrder = 3, kUnitBytes = 3;

/// Appends the packet that declares a track. `parent` is 0 at the top, and `place` orders its children.
inline void describeTrack(std::string& bytes, std::uint64_t uuid, std::uint64_t parent,
                          const std::string& name, std::int32_t place,
                          const std::optional<std::string>& counter = {}) {
    pbf_builder<Trace> trace(bytes);
    pbf_builder<Packet> packet(trace, Trace::packet);
    packet.add_uint32(Packet::sequence, kSequence);
    pbf_builder<Track> track(packet, Packet::track);
    track.add_uint64(Track::uuid, uuid);
    track.add_string(Track::name, name);
    if (parent > 0) track.add_uint64(Track::parent, parent);
    track.add_enum(Track::childOrdering, kExplicitOrder);
    track.add_int32(Track::place, place);
    if (counter) track.add_message(Track::counter, *counter);
}

}  // namespace rondo::perfetto
