#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "net/control/connection.h"
#include "net/control/rate_limited_log.h"
#include "net/membership/event_feed.h"
#include "net/membership/viewer_flow.h"
#include "net/websocket/io_thread.h"
#include "net/wire/control_message.h"

namespace rondo::net {

/// The viewers of a host. Each gets the events that are published, as fast as its credit allows; a new one
/// first gets what is known so far. On the io thread, except `sink`. `log` must exist until this is closed.
class ViewerSessions : public std::enable_shared_from_this<ViewerSessions> {
  public:
    struct Options {
        std::size_t most = 1024;
        ViewerFlow::Limits flow;
        bool getsSamples = true;
        std::chrono::steady_clock::duration heartbeat{}, silence{}, feedInterval{};
        std::string software;
        std::function<void(const Event&)> observe;  ///< gets every event on the io thread; may be empty
    };
    static std::shared_ptr<ViewerSessions> make(IoThread& io, Options options, RateLimitedLog& log);

    bool full() const { return viewers_.size() >= options_.most; }
    /// Takes in a viewer that has proved that it knows the code. `proof`: the host's own, for the welcome.
    ViewerId enter(const std::shared_ptr<Connection>& connection, const Hello& hello, const Bytes32& proof);
    /// Sends the last events, then closes all connections.
    void close(CloseCode code, const std::string& why);

    std::size_t size() const { return viewers_.size(); }
    std::size_t waitingBytes() const;
    /// Events published here go to the viewers. Any thread; exists as long as this object.
    EventSink& sink() { return *feed_; }

  private:
    struct Viewer {
        std::shared_ptr<Connection> connection;
        std::string name;
        ViewerFlow flow;
    };
    ViewerSessions(IoThread& io, Options options, RateLimitedLog& log);
    ViewerFlow flowTo(ViewerId id, const std::shared_ptr<Connection>& connection);
    void received(ViewerId id, std::string_view text);
    void tooSlow(ViewerId id);
    void armFeed();
    void feed();

    IoThread& io_;
    const Options options_;
    RateLimitedLog& log_;
    std::unique_ptr<EventFeed> feed_;
    Timer feedTimer_;
    bool feedArmed_ = false, over_ = false;
    std::map<ViewerId, Viewer> viewers_;
    ViewerId next_ = 1;
};

}  // namespace rondo::net
