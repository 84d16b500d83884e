#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <thread>

#include "app/room/admissions.h"
#include "app/room/fork_server.h"
#include "app/room/link_record.h"
#include "app/room/sample_transfer.h"
#include "app/room/stall_detector.h"
#include "engine/base/platform/suspend_watch.h"
#include "engine/base/timeouts.h"
#include "engine/comm/gloo/gloo_network.h"
#include "engine/training/coordinator/worker_pool.h"
#include "engine/training/ranks/remote_rank.h"
#include "net/data/link_monitor.h"
#include "net/membership/host.h"
#include "net/membership/relay.h"
#include "net/rendezvous/peer_listener.h"

namespace rondo::cli {

/// The worker pool of a host: workers are its members, reached over their control connections; servers are
/// threads of this process. Messages of members are validated here. A member that sends an impossible one is
/// removed; messages of a run or a world that is over are dropped.
class HostWorkerPool final : public WorkerPool {
  public:
    /// `gloo`: the store by which ranks connect; null: they connect over WebSockets. The host must outlive
    /// the pool.
    HostWorkerPool(net::Host& host, WorkerInbox& inbox, EventSink& events,
                   std::shared_ptr<const GlooStore> gloo,
                   std::chrono::seconds returnWithin = timeouts().workerReturn,
                   int quietReports = StallDetector::kQuietReports);
    ~HostWorkerPool() override;

    /// Ends the servers' threads.
    void endServers();

    /// Sets the settings of the next run.
    void expect(const RunSpec& spec);

    /// See Room::orderWorkers. Any thread.
    void orderWorkers(const std::vector<std::string>& names);

    /// The scope of a run: while it lives, messages of members are taken to be about this run. One at a time.
    class [[nodiscard]] Run {
      public:
        Run(HostWorkerPool& pool, std::uint32_t run) : pool_(pool) { pool_.runBegins(run); }
        ~Run() { pool_.runEnds(); }
        Run(const Run&) = delete;
        Run& operator=(const Run&) = delete;

      private:
        HostWorkerPool& pool_;
    };

    // Called by the host's handlers, on its thread.
    void received(net::MemberId member, const net::FrameHeader& header, std::span<const std::byte> body);
    void gone(const net::MemberInfo& member);
    void ready(const net::MemberInfo& member);
    void wanted(net::MemberId member, const net::Want& want) { samples_.wanted(member, want); }
    void drained(net::MemberId member) { samples_.drained(member); }
    void progressed(net::MemberId member, const net::Progress& progress);
    void beat(const net::Relay& relay);

    std::vector<MemberId> workers() override;
    std::vector<MemberId> servers(int count) override;
    std::string nameOf(MemberId member) override;
    void arrange(std::span<const MemberId> members, std::span<BeginWorld> world) override;
    std::string offer(std::shared_ptr<const Dataset> data) override;
    void withhold(std::shared_ptr<const Dataset> data) override { samples_.withhold(std::move(data)); }
    std::string offerShare(MemberId member, SampleShare share) override {
        return samples_.offerShare(member, std::move(share));
    }
    void handOut(const RunSpec& spec, const std::string& sha256, std::span<const MemberId> members) override;
    std::vector<MemberId> preparing() override;
    void expectTransfers(std::int64_t modelBytes) override;
    std::string probeLinks(std::span<const MemberId> workers, Nanoseconds validFrom,
                           const std::stop_token& stop) override;
    ClassEvidence describe(std::span<const MemberId> workers, const EvidenceWindow& window) override;
    Nanoseconds silenceOf(MemberId member, Nanoseconds since) override;
    std::vector<ComputeTally> computeTallies(std::span<const MemberId> workers) override;
    /// `total` gives the bytes that the relay has forwarded so far.
    void countRelayedBytesBy(std::function<std::int64_t()> total) { relayedBytes_ = std::move(total); }
    std::int64_t progress() override { return progress_; }
    std::vector<float> weightsOf(MemberId server) override;
    void order(MemberId member, RankCommand order) override;
    bool startsMembers() override { return local_ != nullptr; }
    std::chrono::seconds startMember(std::optional<MemberId> lost) override;
    std::chrono::seconds returnTimeout() override;
    std::chrono::seconds replacementTimeout() override;
    /// By default, it is `returnWithin`.
    void setReplacementTimeout(std::chrono::seconds timeout) { replaceWithin_ = timeout; }
    bool wasSuspended() override;
    bool hasOwnData(MemberId member) override;
    std::vector<WorkerCores> coresOf(std::span<const MemberId> workers) override;
    std::int64_t pulseOf(MemberId member) override;
    std::int32_t processOf(MemberId member) override;
    bool hasExited(MemberId member) override;
    void endProcess(MemberId member) override;
    /// The members are these processes, and startMember() starts another one. Otherwise new members join by
    /// themselves or not at all. Both arguments must outlive the pool's runs.
    void useLocalWorkers(LocalWorkers& workers, const net::HostPlace& place) {
        local_ = &workers;
        place_ = &place;
    }
    Nanoseconds now() const override;

  private:
    struct Server;
    void runBegins(std::uint32_t run);
    void runEnds();
    // Messages of members. They return why the member must be removed, if it must.
    std::optional<std::string> takeEvents(MemberId member, std::span<const std::byte> body);
    std::optional<std::string> takeReport(MemberId member, std::uint32_t world,
                                          std::span<const std::byte> body);
    /// Numbers the report's world as the coordinator does; false: it is over.
    bool translate(std::uint32_t world, RankReport& report) const;  // mutex held
    /// Tells each rank how many share its computer, and how it reaches those that it `connects` with.
    void addPeers(std::span<const MemberId> members, std::span<BeginWorld> world,
                  FunctionRef<bool(int, int)> connects);
    using ProbeWork = FunctionRef<void(const ProbeRank& host, std::span<const double> roundTrips)>;
    /// Connects these workers for a probe, and calls `lead`. It waits for another probe to end. Throws
    /// CommError.
    void probe(const std::vector<MemberId>& workers, const std::stop_token& stop, ProbeWork lead);
    // On the thread that proves the candidates' links.
    std::optional<Admissions::Candidate> awaitCandidate(const std::stop_token& stop);
    void prove(Admissions::Candidate candidate, const std::stop_token& stop);

    // With the mutex held.
    void tally(MemberId member, const Event& event);
    /// Announces a member that has the samples, at once or after it has proved its link.
    void admit(const net::MemberInfo& member);
    /// Takes a worker out of the run until it has proved its link again.
    void suspend(const net::MemberInfo& member);
    void showAdmission(MemberId member, const std::string& name);
    /// Tells the machine itself too.
    void showHeldBack(MemberId member, const std::string& why);
    /// True if a worker is gone, and no world has begun without it.
    bool isWaitingForMachine() const;
    /// False if the member needs no samples before it gets a rank.
    bool beginDownload(const net::MemberInfo& member);
    void endDownload(MemberId member);
    void showDownload(MemberId member, std::optional<int> percent);
    void noteProgress(MemberId member);
    void recordTransfers(MemberId own, std::span<const TransferSlice> transfers);
    void findStalls(const net::Relay& relay);
    void orderServer(MemberId server, RankCommand command);

    enum class Verdict { Take, Drop, NotItsOwn };
    Verdict judge(MemberId member, const Event& event);  // mutex held
    /// A fault of a link begins at one of its ranks; this applies it to the other.
    void applyToPeer(MemberId member, const FaultHappened& fault);
    /// Ids of the host's members count from 1, those of servers from here.
    static constexpr MemberId kFirstServer = 1u << 31;
    /// The host's rank in a probe, which may run beside the servers.
    static constexpr MemberId kProber = kFirstServer - 1;

    net::Host& host_;
    WorkerInbox& inbox_;
    EventSink& events_;
    const std::string ownAddress_;  ///< by which this process reaches itself
    net::PeerListener listener_;
    const std::shared_ptr<const GlooStore> store_;
    const std::chrono::seconds returnWithin_;
    std::chrono::seconds replaceWithin_ = returnWithin_;
    const int quietReports_;
    LocalWorkers* local_ = nullptr;
    const net::HostPlace* place_ = nullptr;
    std::function<std::int64_t()> relayedBytes_ = [] { return 0; };
    std::mutex probeMutex_;
    std::uint32_t probeGeneration_ = 0x7FFFFFFF;  ///< counts down, away from those of the worlds
    std::map<MemberId, std::unique_ptr<Server>> servers_;
    SampleSender samples_;
    std::size_t mostBytes_;  ///< of one message; as the largest run until now needs
    platform::SuspendWatch suspensions_;

    std::mutex mutex_;
    WorldNumbers numbers_;
    RunSpec expected_;
    std::map<std::string, std::size_t> positions_;  ///< in the list of machines, by a member's name
    struct MemberTraffic {
        std::int64_t seen = 0, reported = 0;  ///< bytes, as the host and the member count them
        std::optional<int> shownPercent;
        std::optional<Nanoseconds> lastBeat;
        Nanoseconds silentFrom{0}, silentUntil{0};  ///< the last gap between its heartbeats
    };
    std::map<MemberId, MemberTraffic> traffic_;
    std::atomic<std::int64_t> progress_ = 0;
    std::int64_t announcedProgress_ = 0;
    /// The present run and its present world.
    struct Present {
        explicit Present(std::uint32_t number) : run(number) {}
        std::uint32_t run = 0, world = 0;
        Nanoseconds began{0};
        Step first{0};
        int ranks = 0, mostRanks = 0;  ///< in this world; in the largest world of the run
        std::map<MemberId, Rank> rankOf;
        std::map<MemberId, std::set<Rank>> ranksInRun;  ///< with earlier worlds, whose events may come late
        std::map<MemberId, std::size_t> transitions;    ///< events of that class, which are kept
        std::optional<BeginWorld> download;             ///< makes a member fetch the samples
        std::map<MemberId, int> downloads;              ///< with the heartbeats since their last progress
        std::int64_t modelBytes = 0;
        Admissions admissions;
        std::set<MemberId> absent;            ///< the members of this world that are gone, or have been
        std::optional<StallDetector> stalls;  ///< none once it has found a dead link in this world
        std::map<Rank, std::shared_ptr<net::LinkMonitor>> serverLinks;
        std::set<std::pair<MemberId, MemberId>> relayed;  ///< pairs whose link has died

        LinkRecord links;  ///< the host is its first server
        std::map<MemberId, double> coreWaits, standstills;
        std::map<MemberId, std::int64_t> pulses;
        std::map<MemberId, double> roundTrips;
        std::map<MemberId, ComputeTally> tallies;
        std::set<std::pair<MemberId, MemberId>> relayedRoutes;  ///< between workers, for whatever reason
        OverheadBytes overhead;
        std::int64_t relayedBefore = 0;
    };
    std::optional<Present> present_;
    std::condition_variable_any candidatesChanged_;
    std::jthread prover_;  ///< during a training run in a class
};

}  // namespace rondo::cli
