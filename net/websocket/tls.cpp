#include "net/websocket/tls.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <sys/socket.h>

#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <cerrno>
#include <utility>

#include "engine/base/name_lookup.h"

namespace rondo::net {

namespace {

TlsContext contextOf(const SSL_METHOD* method, int oldestVersion) {
    TlsContext context(SSL_CTX_new(method), SSL_CTX_free);
    requireOpenSsl(context && SSL_CTX_set_min_proto_version(context.get(), oldestVersion) == 1,
                   "set a TLS version");
    return context;
}

TlsContext serverWith(const Identity& identity, int oldestVersion) {
    TlsContext context = contextOf(TLS_server_method(), oldestVersion);
    requireOpenSsl(SSL_CTX_use_certificate(context.get(), identity.certificate()) == 1 &&
                       SSL_CTX_use_PrivateKey(context.get(), identity.key()) == 1,
                   "use a certificate");
    return context;
}

/// Each connection between ranks is made once: resuming it later would only cost messages.
TlsContext withoutResumption(TlsContext context) {
    SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
    requireOpenSsl(SSL_CTX_set_num_tickets(context.get(), 0) == 1, "disable session tickets");
    return context;
}

}  // namespace

TlsContext serverContext(const Identity& identity) {
    return serverWith(identity, TLS1_2_VERSION);
}
TlsContext clientContext() {
    return contextOf(TLS_client_method(), TLS1_2_VERSION);
}
TlsContext peerServerContext(const Identity& identity) {
    return withoutResumption(serverWith(identity, TLS1_3_VERSION));
}
TlsContext peerClientContext() {
    return withoutResumption(contextOf(TLS_client_method(), TLS1_3_VERSION));
}

TlsSession::TlsSession(SSL_CTX& context, Side side, const std::string& host)
    : ssl_(SSL_new(&context)), staging_(kRecord) {
    requireOpenSsl(ssl_ != nullptr, "start a connection");
    BIO* const wire = BIO_new(wireMethod());
    requireOpenSsl(wire != nullptr, "start a connection");
    BIO_set_data(wire, &wire_);
    BIO_set_init(wire, 1);
    SSL_set_bio(ssl_.get(), wire, wire);
    // So that a silent connection holds no buffers.
    SSL_set_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);
    // Otherwise each record of 16 KB would take two system calls.
    SSL_set_read_ahead(ssl_.get(), 1);
    SSL_set_default_read_buffer_len(ssl_.get(), 4 * (kRecord + 256));
    if (side == Side::Server) {
        SSL_set_accept_state(ssl_.get());
        return;
    }
    SSL_set_connect_state(ssl_.get());
    if (host.empty() || isNumericAddress(host)) return;
    const std::string name = host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
    requireOpenSsl(SSL_set_tlsext_host_name(ssl_.get(), name.c_str()) == 1, "set the server name");
}

TlsSession::~TlsSession() = default;

BIO_METHOD* TlsSession::wireMethod() {
    struct Free {
        void operator()(BIO_METHOD* method) const { BIO_meth_free(method); }
    };
    static const std::unique_ptr<BIO_METHOD, Free> method = [] {
        std::unique_ptr<BIO_METHOD, Free> made(
            BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket"));
        requireOpenSsl(made && BIO_meth_set_write(made.get(), wireWrite) == 1 &&
                           BIO_meth_set_read(made.get(), wireRead) == 1 &&
                           BIO_meth_set_ctrl(made.get(), wireControl) == 1,
                       "use a socket");
        return made;
    }();
    return method.get();
}

int TlsSession::wireWrite(BIO* bio, const char* bytes, int size) {
    auto& wire = *static_cast<Wire*>(BIO_get_data(bio));
    BIO_clear_retry_flags(bio);
    const auto sent = ::send(wire.socket, bytes, static_cast<std::size_t>(size), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent >= 0) return static_cast<int>(sent);
    if (errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR)
        BIO_set_retry_write(bio);
    else
        wire.error = errno;
    return -1;
}

int TlsSession::wireRead(BIO* bio, char* room, int size) {
    auto& wire = *static_cast<Wire*>(BIO_get_data(bio));
    BIO_clear_retry_flags(bio);
    const auto got = ::recv(wire.socket, room, static_cast<std::size_t>(size), MSG_DONTWAIT);
    if (got >= 0) return static_cast<int>(got);
    if (errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR)
        BIO_set_retry_read(bio);
    else
        wire.error = errno;
    return -1;
}

long TlsSession::wireControl(BIO*, int command, long, void*) {
    return command == BIO_CTRL_FLUSH ? 1 : 0;
}

void TlsSession::prepare(int socket) {
    wire_ = {socket, 0};
    ERR_clear_error();  // OpenSSL keeps errors by thread: this one may be another connection's
}

SocketOutcome TlsSession::outcomeOf(int result, std::size_t bytes) {
    if (result == 1) return {SocketOutcome::Wants::Nothing, bytes, {}};
    const auto failed = [](boost::system::error_code error) {
        return SocketOutcome{SocketOutcome::Wants::Nothing, 0, error};
    };
    if (wire_.error != 0) return failed({wire_.error, boost::system::system_category()});
    switch (SSL_get_error(ssl_.get(), result)) {
        case SSL_ERROR_WANT_READ:
            return {SocketOutcome::Wants::ToRead, 0, {}};
        case SSL_ERROR_WANT_WRITE:
            return {SocketOutcome::Wants::ToWrite, 0, {}};
        case SSL_ERROR_ZERO_RETURN:
        case SSL_ERROR_SYSCALL:
            // With or without TLS's own end: the messages in it say whether the connection was complete.
            return failed(asio::error::make_error_code(asio::error::eof));
        default:
            const unsigned long reason = ERR_get_error();
            if (ERR_GET_REASON(reason) == SSL_R_UNEXPECTED_EOF_WHILE_READING)
                return failed(asio::error::make_error_code(asio::error::eof));
            return failed({static_cast<int>(reason), asio::error::get_ssl_category()});
    }
}

SocketOutcome TlsSession::handshake(int socket) {
    prepare(socket);
    const SocketOutcome outcome = outcomeOf(SSL_do_handshake(ssl_.get()), 0);
    if (outcome.error || outcome.waits()) return outcome;
    const X509* const seen =
        SSL_is_server(ssl_.get()) ? SSL_get_certificate(ssl_.get()) : SSL_get0_peer_certificate(ssl_.get());
    requireOpenSsl(seen != nullptr, "get the certificate");
    fingerprint_ = fingerprintOf(seen);
    return outcome;
}

SocketOutcome TlsSession::read(int socket, std::span<std::byte> room) {
    prepare(socket);
    std::size_t bytes = 0;
    const int result = SSL_read_ex(ssl_.get(), room.data(), room.size(), &bytes);
    return outcomeOf(result, bytes);
}

SocketOutcome TlsSession::writeStaged(int socket, std::size_t bytes) {
    prepare(socket);
    std::size_t written = 0;
    const int result = SSL_write_ex(ssl_.get(), staging_.data(), bytes, &written);
    return outcomeOf(result, written);
}

void TlsSession::endSending(int socket) {
    prepare(socket);
    (void)SSL_shutdown(ssl_.get());
}

asio::awaitable<bool> beginsWithTls(StreamSocket& socket) {
    for (;;) {
        unsigned char first = 0;
        const auto got = ::recv(socket.socket().native_handle(), &first, 1, MSG_PEEK | MSG_DONTWAIT);
        // The next read reports an error or the end of the connection.
        if (got >= 0 || (errno != EAGAIN && errno != EINTR)) co_return first == SSL3_RT_HANDSHAKE;
        co_await socket.until(SocketOutcome::Wants::ToRead);
    }
}

asio::awaitable<void> encrypt(StreamSocket& socket, SSL_CTX& context, TlsSession::Side side,
                              const std::string& host) {
    auto tls = std::make_unique<TlsSession>(context, side, host);
    for (;;) {
        const auto outcome = tls->handshake(socket.socket().native_handle());
        if (outcome.error) throw boost::system::system_error(outcome.error);
        if (!outcome.waits()) break;
        co_await socket.until(outcome.wants);
    }
    socket.encryptBy(std::move(tls));
}

}  // namespace rondo::net
