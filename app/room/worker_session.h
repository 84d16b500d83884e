#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "engine/data/dataset.h"
#include "engine/training/messages/join_status.h"
#include "engine/training/ranks/remote_rank.h"
#include "net/membership/member.h"

namespace rondo::cli {

/// A worker in this process: joins a host and carries out the ranks that it gets, one at a time, until the
/// host ends or removes it.
class WorkerSession {
  public:
    struct Options {
        net::Url url;
        net::JoinCode code;
        std::optional<net::Fingerprint> fingerprint;
        std::string name;
        bool byRelayOnly = false;  ///< has no connections to other workers, only through the host
        bool returns = true;       ///< dials again when the connection breaks
        /// What the clients on this machine train with; it is never sent. Null: the data of the run.
        RemoteRank::OwnData ownData = nullptr;
        /// How long one attempt to join may take.
        std::chrono::steady_clock::duration joinWithin = std::chrono::seconds(20);
        std::function<void(const JoinStatus&)> onStatus;  ///< any thread
        bool awaitsSilentHost = false;  ///< dials a suspended host again even if `returns` is false
        bool waits = false;             ///< for a host that has not started yet, and for the next class
        /// Where other ranks dial it. With 0, it tries the class's port and then any free one.
        std::uint16_t peerPort = 0;
        std::uint16_t tunnelledPort = 0;  ///< the class's port if `url` is a tunnel to it, or else 0
        std::optional<std::chrono::seconds> giveUpAfter = {};  ///< without contact to the host
        std::string gpu = {};  ///< the name of the one that it offers; empty for none
    };
    explicit WorkerSession(Options options) : options_(std::move(options)) {}
    /// Blocks until the worker has left for good. Returns how that came about.
    net::MemberEnd run();
    /// Makes run() leave the host, or stop dialling, and return. Any thread.
    void leave();

  private:
    class Session;
    /// Kept from one connection to the next.
    struct Identity {
        std::string name;  ///< the host may have changed it
        std::optional<net::Bytes16> token;
        std::optional<double> gflops;  ///< of a core, once measured
        /// The state in the world whose connection broke. A host that was suspended continues from it.
        std::optional<RemoteRank::FinalState> interrupted = {};
        /// The host's samples with their hash, so that a broken connection costs no second download.
        std::pair<std::string, std::shared_ptr<const Dataset>> data = {};
        std::pair<std::string, std::shared_ptr<const SampleShare>> share = {};  ///< likewise
        std::optional<Nanoseconds> outOfReachSince = steadyNow();  ///< none while the host answers
    };
    net::MemberEnd runOnce(net::IoThread& io, Identity& identity);
    /// False if the worker is to leave.
    bool pause(std::chrono::seconds duration);

    const Options options_;
    std::mutex mutex_;
    std::condition_variable changed_;
    bool leaving_ = false;
    Session* session_ = nullptr;  ///< the present connection
};

}  // namespace rondo::cli
