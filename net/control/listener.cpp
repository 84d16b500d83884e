#include "net/control/listener.h"

#include <sys/resource.h>

#include <algorithm>
#include <boost/asio/error.hpp>
#include <deque>
#include <optional>
#include <utility>

#include "engine/base/timeouts.h"
#include "net/control/ws_connection.h"
#include "net/websocket/upgrade.h"

namespace rondo::net {

using boost::system::error_code;

namespace {

/// The usual soft limit of 1,024 open files is less than a lecture hall needs. If it can't be raised, further
/// connections wait in the kernel.
void raiseOpenFileLimit() {
    constexpr rlim_t kWanted = 8192;
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur >= kWanted) return;
    files.rlim_cur = std::min(kWanted, files.rlim_max);
    ::setrlimit(RLIMIT_NOFILE, &files);
}

Problem cantListen(const ListenOptions& options, const error_code& error) {
    const std::string where = (options.address.empty() ? std::string() : options.address + " ") + "port " +
                              std::to_string(options.port);
    if (error == asio::error::address_in_use)
        return {"listen", where + " is already in use; choose another port, or 0 for any free port"};
    if (error == asio::error::access_denied)
        return {"listen", where + " needs administrator privileges; choose a port above 1023"};
    if (error == asio::error::fault || error.value() == EADDRNOTAVAIL)
        return {"listen", options.address + " is not an address of this machine"};
    return {"listen", where + ": " + error.message()};
}

}  // namespace

struct Listener::Impl : std::enable_shared_from_this<Impl> {
    Impl(IoThread& thread, RateLimitedLog& quiet)
        : io(thread), log(quiet), acceptor(std::make_shared<Acceptor>(thread.context())) {}

    void start() {
        acceptor->start(
            [self = shared_from_this()](StreamSocket::Socket socket) { self->take(std::move(socket)); },
            [self = shared_from_this()](const error_code& error) {
                self->log.say("accept", "can't accept connections: " + error.message());
            });
    }

    void take(StreamSocket::Socket socket) {
        ++accepted;
        forgetEnded();
        if (untrusted.size() >= options.mostUntrusted) {
            if (const auto oldest = untrusted.front().lock()) {
                log.say("untrusted", oldest->remoteAddress() + ": dropped, because " +
                                         std::to_string(untrusted.size()) +
                                         " connections are waiting to join");
                oldest->abort("too many unauthenticated connections");
            }
            untrusted.pop_front();
        }
        const auto connection = std::make_shared<WsConnection>(io, std::move(socket), false);
        connection->accept(tls,
                           [self = shared_from_this(), raw = connection.get()](const HttpRequest& request) {
                               if (self->closed || !self->options.route) return HttpRoute(kEndpoint);
                               return self->options.route(request, raw->remoteAddress());
                           });
        connection->setDeadline(options.handshake, CloseCode::TooSlow, "the handshake timed out");
        untrusted.push_back(connection);
        most = std::max(most, untrusted.size());
        accept(connection);
    }

    void forgetEnded() {
        std::erase_if(untrusted, [](const auto& weak) { return weak.expired(); });
    }

    IoThread& io;
    RateLimitedLog& log;
    const std::shared_ptr<Acceptor> acceptor;
    ListenOptions options;
    TlsContext tls;
    Accept accept;
    std::deque<std::weak_ptr<Connection>> untrusted;  ///< not trusted yet, oldest first
    std::size_t most = 0;
    std::uint64_t accepted = 0;
    bool closed = false;
};

Listener::Listener(IoThread& io, RateLimitedLog& log) : impl_(std::make_shared<Impl>(io, log)) {}

Listener::~Listener() {
    try {
        close();
    } catch (...) {
        // Nobody can connect any more; those that haven't joined are dropped at their deadline.
    }
}

Result<std::uint16_t> Listener::open(const ListenOptions& options, Accept accept) {
    Impl& in = *impl_;
    in.options = options;
    in.accept = std::move(accept);
    std::optional<asio::ip::address> address;
    if (!options.address.empty()) {
        NameLookup lookup(options.address, options.port);
        if (!lookup.await(options.calledOff, std::chrono::steady_clock::now() + timeouts().nameLookup))
            return Problem{"listen", "the DNS lookup of " + options.address + " timed out"};
        error_code error;
        const auto found = endpointsOf(lookup.answer(), error);
        if (error) return Problem{"listen", options.address + " is not an address of this machine"};
        address = found.front().address();
    }
    if (const error_code error = in.acceptor->listen(address, options.port))
        return cantListen(options, error);
    if (options.identity) in.tls = serverContext(*options.identity);
    raiseOpenFileLimit();
    in.start();
    return in.acceptor->port();
}

void Listener::close() {
    if (std::exchange(impl_->closed, true)) return;
    impl_->acceptor->close();
    for (const auto& weak : impl_->untrusted)
        if (const auto connection = weak.lock())
            connection->close(CloseCode::GoingAway, "the host has shut down");
    impl_->untrusted.clear();
    impl_->accept = {};
}

void Listener::trust(const std::shared_ptr<Connection>& connection) {
    connection->clearDeadline();
    std::erase_if(impl_->untrusted, [&](const auto& weak) {
        const auto locked = weak.lock();
        return !locked || locked == connection;
    });
}

std::size_t Listener::untrusted() const {
    impl_->forgetEnded();
    return impl_->untrusted.size();
}

std::size_t Listener::mostUntrusted() const {
    return impl_->most;
}

std::uint64_t Listener::accepted() const {
    return impl_->accepted;
}

}  // namespace rondo::net
