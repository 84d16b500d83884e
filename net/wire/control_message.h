#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/base/names.h"
#include "engine/base/platform/processor.h"
#include "engine/base/result.h"
#include "engine/comm/probe/transfer_slice.h"
#include "engine/events/event.h"
#include "engine/lessons/poll.h"
#include "net/wire/websocket_frame.h"

namespace rondo::net {

// The text messages of the protocol as plain values; net/PROTOCOL.md says which side sends which of them
// when. Reading checks the form of a message; whether it is allowed at that moment is checked by its
// receiver.

inline constexpr int kProtocolVersion = 1;
inline constexpr std::size_t kMostTextBytesBefore = 4096;     ///< of one message, before a valid proof
inline constexpr std::size_t kMostTextBytesAfter = 1u << 20;  ///< after it
inline constexpr std::size_t kMostNameBytes = 64;             ///< of a member's name, UTF-8
inline constexpr std::size_t kMostWordsBytes = 1000;          ///< of a reason in words
inline constexpr int kMostIterations = 1'000'000;  ///< a false host could ask for more, to keep a client busy

using Bytes16 = std::array<std::uint8_t, 16>;
using Bytes32 = std::array<std::uint8_t, 32>;

enum class Role : std::uint8_t { Worker, Viewer, Relay, Respondent, Browser };
constexpr auto namesOf(Role) {  // in messages and in proofs
    return nameList("worker", "viewer", "relay", "respondent", "browser");
}
using rondo::nameOf;

// Joining.

struct Challenge {
    int version = kProtocolVersion;
    Bytes16 salt{};
    int iterations = 20000;
    Bytes32 nonce{};
    bool operator==(const Challenge&) const = default;
};
/// What a relay connection is for: messages to and from this peer.
struct RelayPart {
    std::uint32_t generation = 0;
    Rank peer;
    Lane lane = Lane::Compute;
    bool operator==(const RelayPart&) const = default;
};
struct Hello {
    int version = kProtocolVersion;
    Role role = Role::Worker;
    std::string name;
    Bytes32 nonce{};
    Bytes32 proof{};
    std::optional<Bytes16> token;    ///< of a worker that returns, and of every relay
    std::optional<RelayPart> relay;  ///< of a relay only
    bool operator==(const Hello&) const = default;
};
struct Welcome {
    Bytes32 proof{};
    std::uint32_t member = 0;  ///< 0: a viewer or respondent
    std::string name;          ///< the member's name from now on
    std::optional<Bytes16> token;
    std::string software;
    bool operator==(const Welcome&) const = default;
};
/// Followed by a close frame with the same code.
struct Refused {
    CloseCode code = CloseCode::WrongProof;
    std::string why;
    bool operator==(const Refused&) const = default;
};

// Members.

struct WorkerSituation {
    bool hasLocalData = false;  ///< its federated clients train on its machine's own data
    bool tunnelled = false;     ///< it reaches the host through a tunnel, which hides its address
    bool leavesACore = false;   ///< with `worker_threads: auto`, for the person at that PC
    std::string gpu = {};       ///< the name of the GPU on which it trains; empty without one
    bool operator==(const WorkerSituation&) const = default;
};
/// The worker can train from now on. May be sent again with new values.
struct Ready {
    std::uint32_t cores = 1;
    double gflops = 0;           ///< of one core; 0: not measured
    std::uint16_t peerPort = 0;  ///< where other ranks can dial it; 0: they can't
    std::string software;
    std::vector<std::string> addresses = {};  ///< its own numeric addresses, the most promising first
    platform::Processor processor = {};
    WorkerSituation situation = {};
    static constexpr std::size_t kMaxAddresses = 6, kMaxCores = 4096;
    bool operator==(const Ready&) const = default;
};
/// To the host: the name that the member wants. From the host: the name that it has now.
struct Rename {
    std::string name;
    bool operator==(const Rename&) const = default;
};
struct Leave {
    std::string why;
    bool operator==(const Leave&) const = default;
};
/// The host has removed the member; a close frame follows.
struct Removed {
    std::string why;
    bool operator==(const Removed&) const = default;
};
struct RosterEntry {
    std::uint32_t member = 0;
    std::string name;
    MemberChanged::State state = MemberChanged::State::Joining;
    Rank rank{kNone};
    std::uint32_t cores = 0;
    double gflops = 0;
    bool operator==(const RosterEntry&) const = default;
};
/// All members; sent whenever one of these values has changed.
struct Roster {
    std::vector<RosterEntry> members;
    bool operator==(const Roster&) const = default;
};

// Clocks. Nanoseconds of steady clocks; PROTOCOL.md says of which side.

struct ClockTold {
    std::int64_t offset = 0;  ///< the member's clock minus the host's
    std::int64_t uncertainty = 0;
    bool operator==(const ClockTold&) const = default;
};
struct ClockAsked {
    std::uint32_t id = 0;
    std::int64_t t0 = 0;
    std::optional<ClockTold> told;  ///< the host's present estimate, once it has one
    bool operator==(const ClockAsked&) const = default;
};
struct ClockAnswered {
    std::uint32_t id = 0;
    std::int64_t t0 = 0, t1 = 0, t2 = 0;
    bool operator==(const ClockAnswered&) const = default;
};

// Other messages.

/// A viewer can take this many more bytes of events.
struct Credit {
    std::int64_t bytes = 0;
    bool operator==(const Credit&) const = default;
};
/// A worker needs the samples with this hash.
struct Want {
    std::string sha256;
    bool operator==(const Want&) const = default;
};
/// The samples follow, in binary messages whose tag is `id`.
struct BlobComes {
    std::string sha256;
    std::uint32_t id = 0;
    std::int64_t bytes = 0;
    bool operator==(const BlobComes&) const = default;
};
struct NoBlob {
    std::string sha256, why;
    bool operator==(const NoBlob&) const = default;
};

/// To a worker: the peer has opened a relay connection and waits for this worker's.
struct Relayed {
    std::uint32_t generation = 0;
    Rank peer;
    Lane lane = Lane::Compute;
    bool operator==(const Relayed&) const = default;
};

/// From a browser that has accepted the invitation to train; again whenever a value changes.
struct PhoneState {
    std::int64_t id = 1;  ///< random, and the same after a reload
    bool needsDigits = false, ready = false, volunteers = false;
    std::vector<std::int64_t> digits = {};  ///< that it has begun to draw, possibly in an earlier class
    bool operator==(const PhoneState&) const = default;
};

// Progress.

/// One end of a connection between two ranks.
struct LinkProgress {
    Rank peer;
    Lane lane = Lane::Compute;
    std::int64_t sent = 0, received = 0;  ///< messages
    std::int64_t bytes = 0;               ///< received
    enum class State : std::uint8_t { Idle, Reading, Broken, Closed } state = State::Idle;
    friend constexpr auto namesOf(State) { return nameList("idle", "reading", "broken", "closed"); }
    bool operator==(const LinkProgress&) const = default;
};
/// From a worker, once a second.
struct Progress {
    std::int64_t bytes = 0;          ///< of binary messages; only a change matters
    std::optional<int> dataPercent;  ///< while it downloads the samples
    std::uint32_t generation = 0;
    std::vector<LinkProgress> links;            ///< left out while its steps end in quick succession
    std::vector<TransferSlice> transfers = {};  ///< `from` is not sent
    double coreWait = 0;                        ///< see platform::CoreWaitWatch
    std::int64_t pulse = 0;                     ///< Pulse::read()
    double standstill = 0;                      ///< platform::FreezeWatch::fraction()
    static constexpr std::size_t kMaxTransfers = 200;
    bool operator==(const Progress&) const = default;
};
/// To a worker: bytes are still moving to or from a rank of its world.
struct KeepWaiting {
    bool operator==(const KeepWaiting&) const = default;
};

using ControlMessage = std::variant<Challenge, Hello, Welcome, Refused, Ready, Rename, Leave, Removed, Roster,
                                    ClockAsked, ClockAnswered, Credit, Want, BlobComes, NoBlob, Relayed, Poll,
                                    Vote, PhoneState, Progress, KeepWaiting>;

/// The value of "type", such as "clock_answer".
std::string_view nameOf(const ControlMessage& message);

/// One line of JSON. The caller must keep to the limits: the reader refuses, for example, a name that is too
/// long.
std::string toText(const ControlMessage& message);

/// Refuses text that is longer than `mostBytes`, not JSON or nested deeper than 8, a repeated key, an unknown
/// type, and fields that are missing, unknown, of a wrong type or out of range; the problem names the field.
Result<ControlMessage> readControlMessage(std::string_view text, std::size_t mostBytes = kMostTextBytesAfter);

/// A valid name made of `typed`: without control characters and blanks at the ends, cut to kMostNameBytes
/// between characters; "worker" if nothing is left.
std::string tidyName(std::string_view typed);

}  // namespace rondo::net
