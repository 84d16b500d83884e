#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/base/timeouts.h"
#include "engine/events/event_sink.h"
#include "net/browser/browser_limits.h"
#include "net/control/connection.h"
#include "net/membership/host_place.h"
#include "net/membership/member_registry.h"
#include "net/membership/viewer_flow.h"
#include "net/security/join_code.h"
#include "net/websocket/io_thread.h"
#include "net/wire/control_message.h"
#include "net/wire/frame.h"
#include "net/wire/software.h"

namespace rondo::net {

class PhoneClass;

struct HostOptions {
    std::string address;                       ///< to listen at, or its name; empty: all interfaces
    std::stop_token calledOff;                 ///< ends the wait for a name server
    std::uint16_t port = 0;                    ///< 0: any free one
    bool secure = false;                       ///< TLS for all but browsers, with a certificate of its own
    bool securePage = false;                   ///< with `secure`: TLS for browsers too
    std::shared_ptr<const Identity> identity;  ///< its certificate; null: a new one
    std::optional<JoinCode> code;              ///< none: a random one
    std::string advertise;                     ///< the address in the join line; empty: ownAddresses()
    std::string software = ownSoftware();      ///< a worker must have the same version
    bool browsers = false;                     ///< serve the voting page from the start
    std::size_t mostMembers = 1024, mostViewers = 1024;
    std::size_t memberOutbox = std::size_t{2} << 30;  ///< bytes that may wait for one worker
    ViewerFlow::Limits viewer;
    bool viewersGetSamples = true;  ///< also spans and messages of steps, which cost a run a little time

    // Deadlines; tests make them short.
    std::chrono::steady_clock::duration handshake = timeouts().handshake, heartbeat = std::chrono::seconds(1),
                                        silence = timeouts().silence, firstDelay = std::chrono::seconds(1),
                                        mostDelay = std::chrono::seconds(8);
    std::chrono::steady_clock::duration feedInterval =
        std::chrono::milliseconds(33);  ///< between blocks of events to viewers
    std::size_t mostUntrusted = 256;
    /// Wrong proofs that are checked. A full queue of `mostUntrusted` drains before a browser gives up (15
    /// s).
    TokenBucket::Rate guesses = {.burst = 10, .perSecond = 20};
    BrowserLimits browser;
};

/// A worker's second connection, which carries messages to a rank that it can't reach directly.
struct RelayRequest {
    MemberId member = 0;
    Rank rank;  ///< of the member in the present run
    RelayPart part;
    std::shared_ptr<Connection> connection;  ///< has no handlers yet, and the limits for data messages
};

/// How many connections there are and what they cost; for tests.
struct HostFigures {
    std::size_t untrusted = 0, mostUntrusted = 0;
    std::uint64_t accepted = 0, refused = 0;
    std::size_t members = 0, viewers = 0;
    std::size_t waitingBytes = 0;  ///< in all outboxes
    std::uint64_t logLinesLeftOut = 0;
};

/// They are called on the io thread and must not block it.
struct HostHandlers {
    /// Any value in it has changed.
    std::function<void(const MemberInfo&)> memberChanged;
    /// The member is no longer connected; state and detail say why. Called before it can return.
    std::function<void(const MemberInfo&)> memberGone;
    /// A rank message, or events of the member's rank. The body is valid during the call.
    std::function<void(MemberId, const FrameHeader&, std::span<const std::byte>)> binaryMessage;
    std::function<void(MemberId, const Want&)> wanted;
    /// Everything that waited for the member has been sent: the next part of something long can follow.
    std::function<void(MemberId)> drained;
    std::function<void(RelayRequest)> relay;
    std::function<void(ViewerId)> viewerJoined;
    std::function<void(const std::string&)> log;
    std::function<void(int)> respondentsChanged;              ///< how many there are now, with browsers
    std::function<void(const Vote&)> voted;                   ///< a valid one for the present poll
    std::function<void(const PhonesChanged&)> phonesChanged;  ///< on any thread
    std::function<void(MemberId, const Progress&)> progressed = {};
    std::function<void()> beat = {};                          ///< once per HostOptions::heartbeat
    std::function<void(const HostPlace&)> placeChanged = {};  ///< this computer's addresses have changed
};

/// The host of a room: accepts members and viewers, keeps the roster, and sends and receives messages. Any
/// thread. The io thread must outlive it.
class Host {
  public:
    Host(IoThread& io, HostOptions options, HostHandlers handlers);
    /// Closes all connections. No handler is called afterwards.
    ~Host();
    Host(const Host&) = delete;
    Host& operator=(const Host&) = delete;

    /// The class is over: when this host ends, members are told not to dial again.
    void dismiss();

    /// Begins to listen; to be called once.
    Result<HostPlace> start();

    std::vector<MemberInfo> roster() const;  ///< by number, with those that are gone
    HostFigures figures() const;
    /// Connection::binaryBytes() of the member, or 0 if it is gone. Only on the io thread.
    std::int64_t binaryBytes(MemberId member) const;

    /// Full: the member doesn't read, and its connection ends.
    Connection::Sent send(MemberId member, Outgoing message);
    Connection::Sent send(MemberId member, const FrameHeader& header, std::span<const std::byte> body);
    Connection::Sent send(MemberId member, const ControlMessage& message);

    /// The longest message that a worker may send; one GiB unless set. A longer one ends its connection
    /// before it takes memory.
    void limitMessages(std::size_t bytes);

    /// The member trains as this rank; none: it is ready again. `detail` is for people.
    void setRank(MemberId member, std::optional<Rank> rank, std::string detail = {});
    void setDetail(MemberId member, std::string detail);
    void rename(MemberId member, std::string name);
    void remove(MemberId member, std::string why);  ///< ends its connection; its token becomes invalid

    /// How a rank of this process reaches the relay, once the host has started. `member`: a number that no
    /// worker has. Replaces the access that this number had before.
    RelayAccess relayFor(MemberId member, Rank rank);
    /// Lets these members open relays outside a run, each with its index as its rank.
    void setProbeRanks(std::vector<MemberId> members);
    bool secure() const;
    const std::string& listensAt() const;  ///< HostOptions::address

    /// Replaces the poll that respondents see. It must be valid (whyInvalid).
    void showPoll(Poll poll);

    /// Turns the voting page on or off. Turning it off disconnects all browsers.
    void allowBrowsers(bool allowed);

    /// The browsers as clients of a federated run. Exists as long as the host.
    PhoneClass& phones();

    /// Events published here go to the viewers. Exists as long as the host.
    EventSink& viewers();

  private:
    struct Impl;
    std::shared_ptr<Impl> impl_;
};

}  // namespace rondo::net
