#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "net/control/connection.h"
#include "net/control/rate_limited_log.h"
#include "net/membership/member_clock.h"
#include "net/membership/member_registry.h"
#include "net/wire/control_message.h"
#include "net/wire/frame.h"

namespace rondo::net {

/// The connections of a host's workers: handles their messages, notices when they are gone, and sends all of
/// them the roster. On the io thread. `directory`, `log` and `handlers` must exist until this is closed.
class WorkerSessions : public std::enable_shared_from_this<WorkerSessions> {
  public:
    struct Options {
        std::size_t most = 1024;
        std::size_t outbox = 0;  ///< bytes that may wait for one worker
        std::chrono::steady_clock::duration heartbeat{}, silence{};
        std::string software;
    };
    struct Handlers {
        std::function<void(const MemberInfo&)> changed;
        /// Called before the member can return.
        std::function<void(const MemberInfo&)> gone;
        std::function<void(MemberId, const FrameHeader&, std::span<const std::byte>)> binary;
        std::function<void(MemberId, const Want&)> wanted;
        std::function<void(MemberId)> drained;
        std::function<void(MemberId, const Progress&)> progressed;
    };
    static constexpr std::size_t kMostBody = std::size_t{1} << 30;  ///< of a message, in bytes

    WorkerSessions(Options options, Handlers handlers, MemberDirectory& directory, RateLimitedLog& log)
        : options_(std::move(options)), handlers_(std::move(handlers)), directory_(directory), log_(log) {}

    bool full() const { return sessions_.size() >= options_.most; }
    /// Takes in a worker that has proved that it knows the code. `proof`: the host's own, for the welcome.
    void enter(const std::shared_ptr<Connection>& connection, const Hello& hello, const Bytes32& proof);
    void close(CloseCode code, const std::string& why);

    void limitMessages(std::size_t bytes);
    void change(MemberId member, const std::function<void(MemberInfo&)>& how);
    void rename(MemberId member, const std::string& name);
    /// Ends a member's connection from this side; the close frame tells it why.
    void lose(MemberId member, MemberState state, CloseCode code, const std::string& why);
    /// To be called once per heartbeat: compares the clocks and sends the roster if it has changed.
    void beat();

    std::size_t size() const { return sessions_.size(); }
    std::size_t waitingBytes() const;

  private:
    /// What is known of a member as long as it is connected.
    struct Session {
        std::shared_ptr<Connection> connection;
        MemberClock clock;
    };
    Connection::Limits limits() const;
    Connection::Handlers handlersOf(MemberId member, const Connection* connection);
    void receivedText(MemberId member, std::string_view text);
    void receivedBinary(MemberId member, std::span<const std::byte> bytes);
    void readied(MemberId member, const Ready& ready);
    void ended(MemberId member, const Connection* which, const Connection::Closed& closed);
    void forget(MemberId member, MemberState state, const std::string& why);
    void tell(const MemberInfo& info);
    void tellClock(MemberId member, const ClockEstimate& clock);
    void tellRoster();

    const Options options_;
    const Handlers handlers_;
    MemberDirectory& directory_;
    RateLimitedLog& log_;
    std::map<MemberId, Session> sessions_;
    std::size_t mostMessage_ = kMostBody;
    Roster lastRoster_;
    bool rosterChanged_ = false, over_ = false;
};

}  // namespace rondo::net
