#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "engine/base/clock.h"
#include "engine/base/timeouts.h"
#include "net/control/connection.h"
#include "net/security/join_code.h"
#include "net/websocket/io_thread.h"
#include "net/websocket/url.h"
#include "net/wire/control_message.h"
#include "net/wire/frame.h"
#include "net/wire/software.h"

namespace rondo::net {

struct MemberOptions {
    Url url;
    JoinCode code;
    std::optional<Fingerprint> fingerprint;  ///< of a wss host's certificate, unless the code contains it
    Role role = Role::Worker;                ///< or Viewer, Respondent
    std::string name;
    std::optional<Bytes16> token;  ///< of the last welcome, to return as the same member
    std::string software = ownSoftware();
    std::size_t outbox = std::size_t{2} << 30;  ///< bytes that may wait for the host
    /// A viewer's: bytes of events that may be on their way to it. 0: the caller sends Credit messages
    /// itself.
    std::int64_t credit = 1 << 20;

    std::chrono::steady_clock::duration joinWithin = timeouts().join;
    std::chrono::steady_clock::duration heartbeat = std::chrono::seconds(1), silence = timeouts().silence;
    /// How long a silent host may be waited for on the same connection (see
    /// MemberHandlers::awaitsSilentHost).
    std::chrono::steady_clock::duration maxSuspension = std::chrono::minutes(10);
};

/// How a member's connection ended.
struct MemberEnd {
    CloseCode code = CloseCode::Normal;
    std::string why;        ///< for people
    bool joined = false;    ///< false: refused, or not connected
    bool mayRetry = false;  ///< dialling again with the token may succeed
};

/// They are called on the io thread and must not block it.
struct MemberHandlers {
    std::function<void(const Welcome&)> joined;
    /// Rank messages, events and blobs. The body is valid during the call.
    std::function<void(const FrameHeader&, std::span<const std::byte>)> binaryMessage;
    /// Roster, Rename, Relayed, BlobComes, NoBlob, KeepWaiting; for a respondent Poll and Vote.
    std::function<void(const ControlMessage&)> controlMessage;
    std::function<void(const MemberEnd&)> closed;  ///< once; no other handler after it
    /// The host has fallen silent. Returning true keeps the connection, in case the host is only suspended.
    /// It still ends if the host answers on a new connection but not on this one.
    std::function<bool(const std::string& why)> awaitsSilentHost;
    std::function<void()> hostIsBack;  ///< after such a wait
    /// Once per heartbeat while the member has joined, with Connection::binaryBytes().
    std::function<void(std::int64_t)> beat = {};
};

/// A worker's or viewer's connection to its host. To return after it has ended, make another with the token.
/// Any thread.
class Member {
  public:
    /// Begins to dial.
    Member(IoThread& io, MemberOptions options, MemberHandlers handlers);
    ~Member();  ///< leaves; no handler is called any more
    Member(const Member&) = delete;
    Member& operator=(const Member&) = delete;

    /// Full: the host doesn't read, and the connection ends.
    Connection::Sent send(Outgoing message);
    Connection::Sent send(const FrameHeader& header, std::span<const std::byte> body);
    Connection::Sent send(const ControlMessage& message);
    void leave(std::string why);
    std::size_t waitingBytes() const;  ///< not sent yet

    /// This machine's steady clock minus the host's; none until the host has sent it. Cheap.
    struct HostClock {
        Nanoseconds offset{0}, uncertainty{0};
    };
    std::optional<HostClock> clock() const;

    /// The address of this machine that the host sees; empty before the connection stands.
    std::string localAddress() const;

  private:
    struct Impl;
    std::shared_ptr<Impl> impl_;
};

}  // namespace rondo::net
