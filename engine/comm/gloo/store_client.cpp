#include "engine/comm/gloo/store_client.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <thread>
#include <utility>

#include "engine/base/timeouts.h"
#include "engine/comm/communicator.h"
#include "engine/comm/gloo/sockets.h"
#include "engine/comm/gloo/store_protocol.h"

namespace rondo {

namespace {

constexpr std::size_t kMostRead = std::size_t{16} << 20;

}  // namespace

/// The connection to the store, in the protocol that the store understands.
struct StoreClient::Impl {
    std::string place, prefix;
    int socket = -1;
    StoreDialect dialect = StoreDialect::Legacy;
    std::string received;

    ~Impl() { disconnect(); }
    void disconnect() {
        if (socket >= 0) ::close(std::exchange(socket, -1));
        received.clear();
    }
    [[noreturn]] void lost(const std::string& why) const {
        throw CommError(CommError::Kind::PeerGone,
                        "lost the connection to the Gloo store at " + place + " (" + why + ")");
    }

    std::string request(StoreRequest what) const { return std::string(1, byteOf(what, dialect)); }
    void put(std::string& request, const std::string& key) const {
        putText(request, "/" + prefix + "/" + key);
    }

    void send(std::string_view bytes) {
        while (!bytes.empty()) {
            const ssize_t sent = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
            if (sent < 0 && errno == EAGAIN) await(POLLOUT);
            if (sent < 0 && errno != EAGAIN && errno != EINTR) lost(std::strerror(errno));
            if (sent > 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
        }
    }
    void await(short what) {
        pollfd wait{socket, what, 0};
        if (::poll(&wait, 1, static_cast<int>(std::chrono::milliseconds(timeouts().glooStore).count())) == 0)
            throw CommError(CommError::Kind::Deadline,
                            "the server at " + place + " does not respond like a Gloo store");
    }
    void receive(std::size_t bytes) {
        while (received.size() < bytes) {
            await(POLLIN);
            char some[4096];
            const ssize_t got = ::recv(socket, some, sizeof some, 0);
            if (got == 0) lost("it disconnected");
            if (got < 0 && errno != EAGAIN && errno != EINTR) lost(std::strerror(errno));
            if (got > 0) received.append(some, static_cast<std::size_t>(got));
        }
    }
    std::string take(std::size_t bytes) {
        receive(bytes);
        std::string taken = received.substr(0, bytes);
        received.erase(0, bytes);
        return taken;
    }
    std::uint64_t number() { return StoreReader(take(sizeof(std::uint64_t))).number(); }
    std::string text() {
        const std::uint64_t size = number();
        if (size > kMostRead) lost("its response is too long");
        return take(static_cast<std::size_t>(size));
    }

    /// Tries the older protocol first: an older store answers at once, a newer one disconnects. In the other
    /// order an older store would wait for the rest of a name, and all its clients with it.
    void recogniseStore(const std::function<int()>& connect) {
        for (const bool newer : {false, true}) {
            disconnect();
            socket = connect();
            const int yes = 1;
            ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
            dialect = newer ? StoreDialect::Current : StoreDialect::Legacy;
            try {
                if (newer) send(storeGreeting());
                send(request(StoreRequest::CountKeys));
                number();
                return;
            } catch (const CommError& error) {
                if (newer || error.kind() == CommError::Kind::Deadline)
                    throw CommError(CommError::Kind::PeerGone,
                                    "the server at " + place + " is not a Gloo store");
            }
        }
    }
};

StoreClient::StoreClient(const std::string& host, std::uint16_t port, const WaitLimits& limits,
                         const std::function<void(const std::string&)>& say, std::string prefix)
    : impl_(std::make_unique<Impl>()) {
    impl_->place = host + ":" + std::to_string(port);
    impl_->prefix = std::move(prefix);
    impl_->recogniseStore([&] { return awaitListener(host, port, limits.due, limits.stop, say); });
}

StoreClient::~StoreClient() = default;

void StoreClient::write(const std::string& key, const std::string& text) {
    std::string request = impl_->request(StoreRequest::Set);
    impl_->put(request, key);
    putText(request, text);
    impl_->send(request);
}

std::optional<std::string> StoreClient::read(const std::string& key) {
    std::string request = impl_->request(StoreRequest::Check);
    putNumber(request, 1);  // number of keys
    impl_->put(request, key);
    impl_->send(request);
    if (impl_->take(1)[0] != kStoreHasAll) return std::nullopt;
    request = impl_->request(StoreRequest::Get);
    impl_->put(request, key);
    impl_->send(request);
    return impl_->text();
}

std::string StoreClient::await(const std::string& key, const WaitLimits& limits, const std::string& what) {
    using std::chrono::milliseconds;
    for (milliseconds pause{1};; pause = std::min(2 * pause, milliseconds{20})) {
        if (auto text = read(key)) return *std::move(text);
        if (limits.stop.stop_requested())
            throw CommError(CommError::Kind::Cancelled, "the wait for " + what + " was cancelled");
        if (std::chrono::steady_clock::now() >= limits.due)
            throw CommError(CommError::Kind::Deadline, "timed out waiting for " + what);
        std::this_thread::sleep_for(pause);
    }
}

std::int64_t StoreClient::count(const std::string& key) {
    std::string request = impl_->request(StoreRequest::Add);
    impl_->put(request, key);
    putNumber(request, 1);
    impl_->send(request);
    return static_cast<std::int64_t>(impl_->number());
}

}  // namespace rondo
