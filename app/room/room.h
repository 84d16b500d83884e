#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <stop_token>

#include "app/room/fork_server.h"
#include "app/room/host_worker_pool.h"
#include "engine/base/timeouts.h"
#include "engine/training/coordinator/training_run.h"
#include "net/membership/relay.h"
#include "net/websocket/io_thread.h"

namespace rondo::cli {

/// A host, the members that have joined it, and the runs that they carry out, one after the other. Thread:
/// one.
class Room {
  public:
    struct Options {
        net::HostOptions host;
        std::shared_ptr<const GlooStore> gloo;        ///< ranks connect by this store; null: over WebSockets
        bool viewers = false;                         ///< viewers may join with the same code
        std::function<void(const std::string&)> log;  ///< any thread
        std::function<void(const net::HostPlace&)> placeChanged;  ///< on the host's thread; may be null
        /// Gets RespondentsChanged, VoteCast and PhonesChanged, which neither viewers nor recordings may
        /// have. May be null.
        EventSink* votes = nullptr;
        std::chrono::seconds returnWithin = timeouts().workerReturn;  ///< if no worker is left
        /// For a machine that the remaining workers cannot continue without. By default, it is the same.
        std::optional<std::chrono::seconds> replaceWithin = {};
        int quietReports = StallDetector::kQuietReports;  ///< until a link counts as stalled
    };
    /// `events` gets the events of members and runs; it must outlive the room.
    Room(Options options, EventSink& events);
    ~Room();

    /// Begins to listen. Throws BadInput if that address can't be used.
    const net::HostPlace& open();
    /// Blocks until `workers` members are ready; false if `stop` was requested first. `onChange` gets the
    /// number of ready members, at once and whenever it changes.
    bool waitFor(int workers, const std::stop_token& stop, const std::function<void(int)>& onChange = {}) {
        return waitFor([workers] { return workers; }, stop, onChange);
    }
    /// The same for a number that may change meanwhile.
    bool waitFor(const std::function<int()>& workers, const std::stop_token& stop,
                 const std::function<void(int)>& onChange);
    /// Starts workers on this computer and waits until they have joined; false if `stop` was requested first.
    /// The run treats one that ends before it has joined like one that is lost later. Throws if all of them
    /// end.
    bool startLocal(int workers, const std::stop_token& stop);
    /// The workers that startLocal() has started.
    std::vector<pid_t> localProcesses() const;

    /// Members with these names get the first ranks, in this order. The others follow as they have joined.
    void orderWorkers(const std::vector<std::string>& names) { pool_->orderWorkers(names); }
    /// For a new run: withMachinesAsClients(spec) if one of its machines has its own data, and otherwise
    /// `spec`. Throws BadInput if the changed settings are invalid.
    RunSpec withDefaultClients(const RunSpec& spec);
    /// The GPUs that the present members offer.
    std::vector<std::string> gpus() const;
    /// Carries out a run with the first members.
    TrainingResult train(const RunSpec& spec, RunControl& control, TrainingOptions options = {});
    /// Trains in this process, with the invited phones as its clients. `spec` comes from withPhones().
    TrainingResult trainWithPhones(const RunSpec& spec, RunControl& control, TrainingOptions options);
    /// Members won't dial again when the room closes.
    void dismiss() { host_->dismiss(); }
    net::Host& host() { return *host_; }

  private:
    int readyNow() const;  // mutex held
    const Options options_;
    net::IoThread io_;
    WorkerInbox inbox_;
    std::optional<net::HostPlace> place_;
    std::optional<net::Relay> relay_;
    std::unique_ptr<net::Host> host_;
    std::optional<FanOut> events_;  ///< to the caller's sink and the viewers
    std::unique_ptr<HostWorkerPool> pool_;
    std::optional<LocalWorkers> local_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::map<MemberId, net::MemberInfo> members_;  ///< one that is gone is in the state Joining
};

/// Publishes RunEnded for a run that could not begin, and returns its report.
TrainingResult endBeforeItBegan(const RunSpec& spec, EventSink& sink, std::uint32_t run, RunState state,
                                const std::string& error);

/// Carries out a run as its settings say: in this process, or by workers that it starts on this computer.
/// Throws BadInput for `lab`, which needs an open room, and for checkpoints that this run can't write or
/// resume from.
TrainingResult trainAsSet(const RunSpec& spec, RunControl& control, EventSink& sink,
                          const TrainingOptions& options = {});

}  // namespace rondo::cli
