#pragma once

#include <openssl/ssl.h>

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "net/security/certificate.h"
#include "net/websocket/socket.h"

namespace rondo::net {

/// What the TLS sessions of one side have in common: certificate and versions.
using TlsContext = std::shared_ptr<SSL_CTX>;

/// TLS 1.2 or later, between hosts and their members and viewers.
TlsContext serverContext(const Identity& identity);
/// Accepts any certificate: the caller compares its fingerprint before it sends anything.
TlsContext clientContext();
/// TLS 1.3 only, for connections between ranks.
TlsContext peerServerContext(const Identity& identity);
TlsContext peerClientContext();

/// TLS of one connection, by OpenSSL. Unlike Asio's it doesn't belong to an io_context and never blocks: the
/// caller tries again once the socket can do what the session wants. Thread: the connection's.
class TlsSession {
  public:
    enum class Side { Client, Server };
    /// `host`: that a client has dialled; the server is told if that is a name (RFC 6066, 3).
    TlsSession(SSL_CTX& context, Side side, const std::string& host = {});
    ~TlsSession();
    TlsSession(const TlsSession&) = delete;
    TlsSession& operator=(const TlsSession&) = delete;

    SocketOutcome handshake(int socket);
    SocketOutcome read(int socket, std::span<std::byte> room);
    /// What is to be written is put here, at most kRecord bytes, and stays until the socket has taken all of
    /// it.
    std::span<std::byte> staging() { return staging_; }
    SocketOutcome writeStaged(int socket, std::size_t bytes);
    /// Tells the other side that nothing more will be sent, if the socket takes that at once.
    void endSending(int socket);
    static constexpr std::size_t kRecord = std::size_t{16} * 1024;

    /// Of the server's certificate, which both sides have seen. After the handshake.
    const Fingerprint& fingerprint() const { return fingerprint_; }

  private:
    struct FreeSsl {
        void operator()(SSL* ssl) const { SSL_free(ssl); }
    };
    struct Wire {
        int socket = -1, error = 0;
    };
    SocketOutcome outcomeOf(int result, std::size_t bytes);
    void prepare(int socket);

    static BIO_METHOD* wireMethod();
    static int wireWrite(BIO* bio, const char* bytes, int size);
    static int wireRead(BIO* bio, char* room, int size);
    static long wireControl(BIO* bio, int command, long, void*);

    Wire wire_;
    std::unique_ptr<SSL, FreeSsl> ssl_;
    std::vector<std::byte> staging_;
    Fingerprint fingerprint_{};
};

/// Waits for the first byte, and leaves it unread. True if it begins a TLS handshake, and no HTTP request.
/// Throws boost::system::system_error.
asio::awaitable<bool> beginsWithTls(StreamSocket& socket);

/// Does the handshake; afterwards everything on the socket goes through TLS. Throws
/// boost::system::system_error. Certificates are self-made and prove nothing: the peers must prove themselves
/// in what follows, fingerprint included.
asio::awaitable<void> encrypt(StreamSocket& socket, SSL_CTX& context, TlsSession::Side side,
                              const std::string& host = {});

}  // namespace rondo::net
