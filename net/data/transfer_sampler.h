#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <thread>
#include <variant>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/ids.h"
#include "engine/base/platform/tcp_state.h"
#include "engine/comm/probe/transfer_slice.h"

namespace rondo::net {

/// Turns successive states of one TCP connection into what it has transferred between them.
class TransferCounter {
  public:
    explicit TransferCounter(const platform::TcpState& first) : before_(first) {}
    TransferCounts advance(const platform::TcpState& now, Nanoseconds passed);

  private:
    platform::TcpState before_;
    std::int64_t largestWindow_ = 0;
    double backlogAge_ = 0;
};

/// Measures a connection at its receiver. That is the only way through a tunnel or the relay, whose buffers
/// hide the network from the sender's kernel. Only the time between two parts of one message counts.
class ArrivalCounter {
  public:
    /// `awaited` is what TcpState::received will be at the end of the message that is arriving, or else less.
    ArrivalCounter(const platform::TcpState& first, const std::atomic<std::int64_t>& awaited)
        : awaited_(&awaited), received_(first.received) {}
    TransferCounts advance(const platform::TcpState& now, Nanoseconds passed);

  private:
    const std::atomic<std::int64_t>* awaited_;
    std::int64_t received_;
    std::optional<Nanoseconds> waited_;  ///< since the last bytes of an incomplete message
};

/// Reads the kernel's statistics of a rank's connections to other computers, every 5 ms on a thread of its
/// own. It does not own the sockets, which may be closed at any time. Thread: any.
class TransferSampler {
  public:
    void watch(Rank from, Rank to, int socket, bool relayed);
    /// The same with an ArrivalCounter. `awaited` must outlive the sampler.
    void watchArrivals(Rank own, Rank peer, int socket, const std::atomic<std::int64_t>& awaited);
    /// `clockOffset` is this computer's clock minus the host's. It starts once, when something is watched.
    void start(Nanoseconds clockOffset);
    void stop() { stopped_ = true; }

    /// The slices that have been completed since the last call. Those that nobody takes in time are dropped.
    std::vector<TransferSlice> take(Nanoseconds clockOffset);
    /// Since start(). None unless there is a direct connection to that peer.
    std::optional<TransferCounts> totalTo(Rank peer);

  private:
    struct Watched {
        int socket;
        std::uint64_t identity;
        std::variant<TransferCounter, ArrivalCounter> counter;
        TransferSlice slice;
        TransferCounts total = {};
    };
    void sample(Nanoseconds now, Nanoseconds passed);  // mutex held

    std::mutex mutex_;
    std::vector<Watched> watched_;
    std::vector<TransferSlice> completed_;
    Nanoseconds clockOffset_{0};
    std::atomic<bool> stopped_ = false;
    std::jthread thread_;
};

}  // namespace rondo::net
