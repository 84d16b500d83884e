#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace rondo::net {

class PeerAcceptor;
class IoThread;
struct Relayed;

/// Accepts the data connections of this process. It is open before any world begins, so that its port can be
/// told to the host. A rank that dials must prove in time that it knows the key of a world in which this
/// process takes part; other connections are closed and counted. A rank that dials before connectWorld was
/// called here waits for it.
///
/// Any thread. It has a thread of its own, which only sets connections up; afterwards they belong to their
/// lanes.
class PeerListener {
  public:
    struct Options {
        std::string address;                        ///< empty: every address of this computer
        std::uint16_t port = 0;                     ///< 0: any free one
        bool secure = false;                        ///< TLS, for connections from here too
        std::chrono::milliseconds deadline{5'000};  ///< from the connection to its proof
        std::size_t mostUnproven = 256;             ///< for one more the oldest is dropped
        std::function<void(const std::string&)>
            log;  ///< why a connection was refused; on the listener's thread
    };
    /// Throws std::runtime_error if it can't listen there.
    explicit PeerListener(Options options);
    PeerListener() : PeerListener(Options{}) {}
    ~PeerListener();
    PeerListener(const PeerListener&) = delete;
    PeerListener& operator=(const PeerListener&) = delete;

    std::uint16_t port() const;
    /// The host has said that a peer waits at the relay for the rank of this process.
    void awaitedAtRelay(const Relayed& relayed);
    struct Counts {
        std::uint64_t called = 0;   ///< connections accepted
        std::uint64_t refused = 0;  ///< those without a valid proof in time
        std::size_t unproven = 0;   ///< now
    };
    Counts counts() const;

    // For connectWorld.
    const std::shared_ptr<PeerAcceptor>& acceptor() const { return acceptor_; }
    const std::shared_ptr<IoThread>& thread() const { return thread_; }

  private:
    std::shared_ptr<IoThread> thread_;
    std::shared_ptr<PeerAcceptor> acceptor_;
};

}  // namespace rondo::net
