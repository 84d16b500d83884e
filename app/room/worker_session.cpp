#include "app/room/worker_session.h"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstdlib>
#include <functional>
#include <thread>

#include "app/room/rank_transport.h"
#include "app/room/sample_transfer.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/base/functions.h"
#include "engine/base/platform/core_wait_watch.h"
#include "engine/base/platform/cores.h"
#include "engine/base/platform/freeze_watch.h"
#include "engine/comm/gloo/sockets.h"
#include "engine/events/event.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/ranks/step_reporter.h"
#include "engine/training/tensors/machine.h"
#include "engine/training/tensors/thread_team.h"
#include "net/data/link_monitor.h"
#include "net/membership/host_place.h"

namespace rondo::cli {

namespace {

/// Sends a rank's events to the host. If the host reads too slowly, samples are dropped and counted; the rank
/// never waits.
class RankEvents final : public EventSink {
  public:
    using EventSink::publish;
    void setMember(net::Member* member) {
        const std::lock_guard lock(mutex_);
        member_ = member;
    }
    void setWantsSamples(bool wanted) { wanted_ = wanted; }
    bool wantsSamples() const override { return wanted_; }
    std::uint64_t dropped() const override { return droppedInAll_; }
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex_);
        if (!member_) return;
        const bool slow = member_->waitingBytes() > kMostWaiting;
        std::vector<std::byte> bytes;
        for (const Event& event : batch) {
            if (slow && classOf(event) == EventClass::Sample) {
                ++unreported_;
                ++droppedInAll_;
                continue;
            }
            if (unreported_ > 0) encode(EventsDropped{stampOf(event), std::exchange(unreported_, 0)}, bytes);
            encode(event, bytes);
        }
        if (bytes.empty()) return;
        net::FrameHeader header;
        header.kind = net::FrameHeader::Kind::Events;
        header.payloadBytes = bytes.size();
        member_->send(header, bytes);
    }

  private:
    static constexpr std::size_t kMostWaiting = std::size_t{8} << 20;
    std::mutex mutex_;
    net::Member* member_ = nullptr;
    std::atomic<bool> wanted_ = true;
    std::uint64_t unreported_ = 0;  // dropped since the last EventsDropped
    std::atomic<std::uint64_t> droppedInAll_ = 0;
};

JoinStatus statusOf(JoinStatus::Kind kind) {
    JoinStatus status;
    status.kind = kind;
    return status;
}

JoinStatus trainingStatus(const BeginWorld& world, bool hasOwnData) {
    JoinStatus status = statusOf(JoinStatus::Kind::Training);
    status.rank = world.rank.value;
    if (const auto spec = parseSpecOfHost(world.spec, world.shape)) {
        status.workers = static_cast<std::int32_t>(spec->workers);
        status.run = spec->name;
        if (hasOwnData) status.privacy = privacyOfThisMachine(*spec, world.rank, world.plannedSteps);
    }
    status.workers = std::max(status.workers, status.rank + 1);
    return status;
}

/// Whether the rank has ended its part in a world.
bool isEnd(const RankReport& report) {
    return std::holds_alternative<RankEnded>(report) || std::holds_alternative<RankFailed>(report) ||
           std::holds_alternative<StateAtEnd>(report);
}

/// If the host is on the loopback, all ranks are on this computer, and only the loopback is opened for them.
bool listensOnLoopback(const WorkerSession::Options& options) {
    return options.tunnelledPort == 0 && isLoopback(options.url.host);
}

std::unique_ptr<net::PeerListener> listenForPeers(const WorkerSession::Options& options, std::uint16_t port) {
    const net::Url& host = options.url;
    const std::string address = listensOnLoopback(options) ? ownAddressTowards(host.host, host.port) : "";
    return std::make_unique<net::PeerListener>(
        net::PeerListener::Options{.address = address, .port = port, .secure = host.secure});
}

/// Prefers the class's port, which is the one that an administrator opens in a firewall. On the host's own
/// computer, that would keep the host from restarting.
std::unique_ptr<net::PeerListener> listenOnSuitablePort(const WorkerSession::Options& options) {
    const bool tunnelled = options.tunnelledPort != 0;
    if (options.byRelayOnly || (!tunnelled && isOwnAddress(options.url.host)))
        return listenForPeers(options, 0);
    try {
        return listenForPeers(options, tunnelled ? options.tunnelledPort : options.url.port);
    } catch (const std::runtime_error&) {
        return listenForPeers(options, 0);
    }
}

}  // namespace

/// One connection to a host, with the rank that it carries out. The member's handlers run on the io thread.
class WorkerSession::Session {
  public:
    Session(net::IoThread& io, const WorkerSession::Options& options, WorkerSession::Identity& identity)
        : options_(options),
          identity_(identity),
          listener_(options.peerPort != 0 ? listenForPeers(options, options.peerPort) : nullptr),
          rank_({.tell =
                     [this](std::uint32_t generation, RankReport report) {
                         sendReport(report, generation);
                         if (!isEnd(report) || !training_.exchange(false)) return;
                         const auto* failed = std::get_if<RankFailed>(&report);
                         showWaiting(failed ? failed->why : whyEnded());
                     },
                 .events = events_,
                 .hostNow = [this] { return hostNow(); },
                 .connect =
                     [this](const BeginWorld& world, std::function<Nanoseconds()> now, std::stop_token stop) {
                         return connect(world, std::move(now), std::move(stop));
                     },
                 .data = [this](const RunSpec& spec,
                                const std::stop_token& stop) { return dataFor(spec, stop); },
                 .share = [this](const RunSpec& spec, Rank rank,
                                 const std::stop_token& stop) { return shareFor(spec, rank, stop); },
                 .ownData = options.ownData,
                 .tellOwner = [this](const std::string& sentence) { showOwnDataNote(sentence); },
                 .ownsProcess = true,
                 .pulse = &pulse_}),
          member_(io, memberOptions(), memberHandlers()) {
        events_.setMember(&member_);
    }
    ~Session() { events_.setMember(nullptr); }

    net::MemberEnd run() {
        std::thread preparation([this] {
            try {
                becomeReady();
            } catch (const std::exception& error) {
                member_.leave(error.what());
            }
        });
        rank_.run();
        preparation.join();
        if (auto state = end_->mayRetry ? rank_.finalState() : std::nullopt) {
            const std::lock_guard lock(mutex_);
            identity_.interrupted = std::move(state);
        }
        return *end_;
    }
    void leave() { member_.leave("left"); }

  private:
    /// A worker that is still waiting for its host holds no port, unless the user has named one.
    net::PeerListener& listener() {
        std::call_once(listening_, [this] {
            if (!listener_) listener_ = listenOnSuitablePort(options_);
        });
        return *listener_;
    }
    net::MemberOptions memberOptions() const {
        net::MemberOptions member;
        member.url = options_.url;
        member.code = options_.code;
        member.fingerprint = options_.fingerprint;
        member.name = identity_.name;
        member.token = identity_.token;
        member.joinWithin = options_.joinWithin;
        if (options_.giveUpAfter)
            member.maxSuspension = std::min<Nanoseconds>(member.maxSuspension, *options_.giveUpAfter);
        return member;
    }
    net::MemberHandlers memberHandlers() {
        return {
            .joined = [this](const net::Welcome& welcome) { joined(welcome); },
            .binaryMessage = [this](const net::FrameHeader& header,
                                    std::span<const std::byte> body) { received(header, body); },
            .controlMessage =
                [this](const net::ControlMessage& message) {
                    if (const auto* rename = std::get_if<net::Rename>(&message)) return renamed(rename->name);
                    if (const auto* relayed = std::get_if<net::Relayed>(&message))
                        return listener().awaitedAtRelay(*relayed);
                    if (std::holds_alternative<net::KeepWaiting>(message)) ++hostProgress_;
                    samples_.received(message);
                    confirmDownload();
                },
            .closed = [this](const net::MemberEnd& end) { closed(end); },
            .awaitsSilentHost = [this](const std::string& why) { return awaitsSilentHost(why); },
            .hostIsBack = [this] { showHostIsBack(); },
            .beat = [this](std::int64_t bytes) { sendProgress(bytes); },
        };
    }
    std::unique_ptr<RankNetwork> connect(const BeginWorld& world, std::function<Nanoseconds()> now,
                                         std::stop_token stop) {
        const auto spec = parseSpecOfHost(world.spec, world.shape);
        sendsWeights_ = !(spec && evaluatesServerCopy(*spec));
        const auto connected = [&](std::shared_ptr<net::LinkMonitor> links) {
            const std::lock_guard lock(mutex_);
            links_ = std::move(links);
            linksGeneration_ = world.generation;
            coreWait_.emplace();
            if (!freezes_ && spec && spec->runOn == RunOn::Lab) freezes_.emplace();
        };
        return connectRank({listener(), options_.url.host, relay(), options_.byRelayOnly, events_,
                            [this] { return hostProgress_.load(); }, connected, clockOffset(), isIsolated_},
                           world, std::move(now), std::move(stop));
    }
    void sendProgress(std::int64_t controlBytes) {
        const std::lock_guard lock(mutex_);
        net::Progress progress{controlBytes, samples_.percent(), linksGeneration_, {}};
        if (links_) progress.links = links_->sample();
        for (const net::LinkProgress& link : progress.links) progress.bytes += link.bytes;
        if (steadyNow() - lastStepEnded_.load() < std::chrono::milliseconds(500)) progress.links.clear();
        if (links_) {
            progress.transfers = links_->transfers().take(clockOffset());
            // A part of them would understate the link's load.
            if (progress.transfers.size() > net::Progress::kMaxTransfers) progress.transfers.clear();
            if (training_) progress.coreWait = coreWait_->fraction();
        }
        if (freezes_ && training_) progress.standstill = freezes_->fraction();
        if (!training_) freezes_.reset();
        progress.pulse = pulse_.read();
        member_.send(progress);
    }
    /// Leaves out weights that the host has itself.
    void sendReport(RankReport& report, std::uint32_t generation) {
        if (std::holds_alternative<StepEnded>(report)) lastStepEnded_ = steadyNow();
        std::visit(
            [&](auto& message) {
                if constexpr (requires { message.weights; })
                    if (!sendsWeights_) message.weights.clear();
            },
            report);
        member_.send(rankFrame(report, generation));
    }
    void showOwnDataNote(const std::string& sentence) {
        JoinStatus status = statusOf(JoinStatus::Kind::OwnData);
        status.why = sentence;
        options_.onStatus(status);
    }
    std::string whyEnded() {
        const std::lock_guard lock(mutex_);
        return whyEnded_;
    }
    void showWaiting(const std::string& why) {
        JoinStatus status = statusOf(JoinStatus::Kind::Waiting);
        status.why = why;
        {
            const std::lock_guard lock(mutex_);
            whyShown_ = why;
        }
        options_.onStatus(status);
    }
    /// The host has ended a world, of which this machine may or may not have been a part.
    void worldEnded(const std::string& why) {
        {
            const std::lock_guard lock(mutex_);
            whyEnded_ = why;
            // If this machine's own failure ended the world, it is part of the host's reason and has been
            // shown already.
            if (training_ || why.empty() || (!whyShown_.empty() && why.find(whyShown_) != std::string::npos))
                return;
        }
        showWaiting(why);
    }
    void showName(const std::string& name) {
        JoinStatus status = statusOf(JoinStatus::Kind::Joined);
        status.name = name;
        options_.onStatus(status);
    }
    /// A rank that keeps its connections continues exactly where it was once a suspended host wakes.
    bool awaitsSilentHost(const std::string& why) {
        identity_.outOfReachSince = steadyNow() - net::MemberOptions().silence;
        if (!lastRank_ || !(options_.returns || options_.awaitsSilentHost)) return false;
        JoinStatus status = statusOf(JoinStatus::Kind::Lost);
        status.why = why;
        options_.onStatus(status);
        return true;
    }
    void showHostIsBack() {
        identity_.outOfReachSince.reset();
        showName(identity_.name);
        if (training_) options_.onStatus(*lastRank_);
    }
    void renamed(const std::string& name) {
        {
            const std::lock_guard lock(mutex_);
            identity_.name = name;
        }
        showName(name);
    }
    void joined(const net::Welcome& welcome) {
        identity_.outOfReachSince.reset();
        {
            const std::lock_guard lock(mutex_);
            identity_.name = welcome.name;
            if (welcome.token) identity_.token = welcome.token;
        }
        showName(welcome.name);
        {
            const std::lock_guard lock(mutex_);
            joined_ = true;
        }
        changed_.notify_all();
    }
    void closed(const net::MemberEnd& end) {
        {
            const std::lock_guard lock(mutex_);
            end_ = end;
        }
        changed_.notify_all();
        rank_.close(end.why);
    }
    /// Tells the host that this worker can train, once its speed is measured and, for a host on another
    /// computer, the two clocks have been compared.
    void becomeReady() {
        if (!identity_.gflops) identity_.gflops = coreGflops();
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [&] { return joined_ || end_; });
        // With a relay, a loopback address may be a tunnel to another computer.
        const bool sameComputer = !options_.byRelayOnly && options_.tunnelledPort == 0 &&
                                  (options_.url.host == "localhost" || options_.url.host.starts_with("127."));
        while (!end_ && !sameComputer && !member_.clock())
            changed_.wait_for(lock, std::chrono::milliseconds(50), [&] { return end_.has_value(); });
        if (end_) return;
        lock.unlock();
        net::Ready ready;
        ready.cores = static_cast<unsigned>(std::min(platform::usableCores(), 65535));
        ready.processor = ownProcessor();
        ready.gflops = *identity_.gflops;
        ready.peerPort = options_.byRelayOnly ? 0 : listener().port();
        if (!options_.byRelayOnly && !listensOnLoopback(options_)) {
            ready.addresses = net::ownAddresses();
            ready.addresses.resize(std::min(ready.addresses.size(), net::Ready::kMaxAddresses));
        }
        ready.software = net::ownSoftware();
        ready.situation = {.hasLocalData = options_.ownData != nullptr,
                           .tunnelled = options_.tunnelledPort != 0,
                           .leavesACore = std::getenv("RONDO_LAUNCH") != nullptr,
                           .gpu = options_.gpu};
        member_.send(ready);
    }

    void received(const net::FrameHeader& header, std::span<const std::byte> body) {
        if (header.kind == net::FrameHeader::Kind::Blob) {
            samples_.received(header, body);
            return confirmDownload();
        }
        if (header.kind != net::FrameHeader::Kind::RankMessage) return;
        auto command = decodeRankCommand(body);
        if (!command) return member_.leave("the host sent a malformed command: " + command.error());
        if (header.generation == kDownloadWorld) return download(*command);
        if (header.generation == kProbeWorld) return probe(*command);
        if (answerForInterruptedWorld(*command)) return;
        if (const auto* world = std::get_if<BeginWorld>(&*command)) {
            events_.setWantsSamples(world->wantsSamples);
            {
                const std::lock_guard lock(mutex_);
                dataSha256_ = world->dataSha256;
                whyEnded_.clear();
                whyShown_.clear();
            }
            training_ = true;
            lastRank_ = trainingStatus(*world, options_.ownData != nullptr);
            options_.onStatus(*lastRank_);
        }
        if (const auto* end = std::get_if<EndWorld>(&*command)) worldEnded(end->why);
        rank_.take(*std::move(command));
    }
    /// Any command ends the previous probe. An end with a reason says why the host holds this machine back.
    void probe(RankCommand& command) {
        probe_ = {};
        if (const auto* end = std::get_if<EndWorld>(&command); end && !end->why.empty())
            showWaiting(end->why);
        auto* world = std::get_if<BeginWorld>(&command);
        if (!world) return;
        if (options_.byRelayOnly)
            for (PeerPlace& peer : world->peers) peer.host.clear();
        probe_ = std::jthread([this, world = std::move(*world)](const std::stop_token& stop) {
            try {
                connectProbe(listener(), relay(), world, stop, [this](const ProbeRank& own) {
                    isIsolated_ = own.reachesWorkersByRelayOnly;
                    followProbe(own);
                });
            } catch (
                const std::exception&) {  // NOLINT(bugprone-empty-catch): the host notices and reports it
            }
        });
    }
    /// Fetches the samples without the rank, which keeps its state.
    void download(const RankCommand& command) {
        const auto* world = std::get_if<BeginWorld>(&command);
        downloading_ = world != nullptr;
        if (world && !keptData(world->dataSha256) && samples_.expect(world->dataSha256))
            member_.send(net::Want{world->dataSha256});
        confirmDownload();
    }
    void confirmDownload() {
        if (!downloading_ || samples_.percent()) return;
        downloading_ = false;
        member_.send(rankFrame(RankReport(WaitingForStep{Step{0}}), kDownloadWorld));
    }
    /// Null unless the samples with this hash are here. Frees any others.
    std::shared_ptr<const Dataset> keptData(const std::string& sha256) {
        const std::lock_guard lock(mutex_);
        if (identity_.data.first != sha256) identity_.data = {};
        return identity_.data.second;
    }
    /// Stands in for the rank of the previous connection. True if the command needs nothing more.
    bool answerForInterruptedWorld(RankCommand& command) {
        const std::lock_guard lock(mutex_);
        std::optional<RemoteRank::FinalState>& interrupted = identity_.interrupted;
        if (!interrupted) return false;
        if (auto* world = std::get_if<BeginWorld>(&command)) {
            if (std::exchange(world->keepsState, false)) world->state = std::move(interrupted->kept);
            interrupted.reset();
            return false;
        }
        const auto* end = std::get_if<EndWorld>(&command);
        if (!end || end->generation != interrupted->answer.generation) return false;
        // Always with the weights: the host may take this for the answer to a later request that needs them.
        RankReport report(interrupted->answer);
        sendReport(report, end->generation);
        return true;
    }
    /// Generated here as the settings say, or, if the data are files of the host, its samples.
    std::shared_ptr<const Dataset> dataFor(const RunSpec& spec, const std::stop_token& stop) {
        const std::string sha256 = wantedSha256();
        if (auto kept = keptData(sha256)) return kept;
        if (sha256.empty()) return loadData(spec, stop);
        if (samples_.expect(sha256)) member_.send(net::Want{sha256});
        std::optional<Samples> samples = samples_.await(stop);
        if (!samples) return readOwnCopy(spec, sha256, stop);
        const std::lock_guard lock(mutex_);
        identity_.data = {sha256, std::make_shared<const Dataset>(Dataset{*std::move(samples), {}})};
        return identity_.data.second;
    }
    std::shared_ptr<const SampleShare> shareFor(const RunSpec& spec, Rank rank, const std::stop_token& stop) {
        const std::string sha256 = wantedSha256();
        if (identity_.share.second && identity_.share.first == sha256) return identity_.share.second;
        identity_.share = {};
        if (samples_.expect(sha256)) member_.send(net::Want{sha256});
        std::optional<SampleShare> share = samples_.awaitShare(stop);
        if (!share) share = readOwnShare(spec, rank, sha256, stop);
        identity_.share = {sha256, std::make_shared<const SampleShare>(*std::move(share))};
        return identity_.share.second;
    }
    std::string wantedSha256() {
        const std::lock_guard lock(mutex_);
        return dataSha256_;
    }
    /// For peers that can't be connected to directly. None before the host has given a token.
    std::optional<net::RelayAccess> relay() {
        const std::lock_guard lock(mutex_);
        if (!identity_.token) return std::nullopt;
        return net::RelayAccess{options_.url,
                                options_.code.secret,
                                *identity_.token,
                                {options_.fingerprint, options_.code.fingerprint}};
    }
    Nanoseconds clockOffset() const {
        const auto clock = member_.clock();
        return clock ? clock->offset : Nanoseconds{0};
    }
    Nanoseconds hostNow() const { return steadyNow() - clockOffset(); }

    const WorkerSession::Options& options_;
    WorkerSession::Identity& identity_;
    std::mutex mutex_;
    std::condition_variable changed_;
    bool joined_ = false;
    std::atomic<bool> training_ = false;
    std::atomic<bool> isIsolated_ = false;  ///< from the other workers, in the latest probe
    std::atomic<bool> sendsWeights_ = true;
    bool downloading_ = false;  ///< the io thread's
    std::atomic<std::int64_t> hostProgress_ = 0;
    std::atomic<Nanoseconds> lastStepEnded_{};
    std::shared_ptr<net::LinkMonitor> links_;  ///< of the last world that was connected
    std::uint32_t linksGeneration_ = 0;
    std::optional<platform::CoreWaitWatch> coreWait_;  ///< since that world was connected
    std::optional<platform::FreezeWatch> freezes_;     ///< while it trains in a class
    std::optional<JoinStatus> lastRank_;               ///< none before the first world; the io thread's
    std::optional<net::MemberEnd> end_;
    std::string dataSha256_;           ///< of the last world
    std::string whyEnded_, whyShown_;  ///< the last world: the host's reason; the reason that was shown
    SampleReceiver samples_;
    RankEvents events_;
    Pulse pulse_;
    std::once_flag listening_;
    std::unique_ptr<net::PeerListener> listener_;
    RemoteRank rank_;
    std::jthread probe_;
    /// Its handlers use all of the above, and itself, from its construction until its destructor returns.
    net::Member member_;
};

net::MemberEnd WorkerSession::runOnce(net::IoThread& io, Identity& identity) {
    Session session(io, options_, identity);
    {
        const std::lock_guard lock(mutex_);
        session_ = &session;
        if (leaving_) session.leave();
    }
    const net::MemberEnd end = session.run();
    const std::lock_guard lock(mutex_);
    session_ = nullptr;
    return end;
}

void WorkerSession::leave() {
    {
        const std::lock_guard lock(mutex_);
        leaving_ = true;
        if (session_) session_->leave();
    }
    changed_.notify_all();
}

bool WorkerSession::pause(std::chrono::seconds duration) {
    std::unique_lock lock(mutex_);
    return !changed_.wait_for(lock, duration, [this] { return leaving_; });
}

net::MemberEnd WorkerSession::run() {
    const auto left = [] { return net::MemberEnd{net::CloseCode::Normal, "left", true, false}; };
    net::IoThread io;
    Identity identity{.name = options_.name, .token = {}, .gflops = {}};
    bool everJoined = false, hostFellSilent = false;
    std::string waitsBecause;  // shown once, since a wait may last for weeks
    for (int tries = 0;;) {
        if (waitsBecause.empty()) options_.onStatus(statusOf(JoinStatus::Kind::Dialling));
        net::MemberEnd end = runOnce(io, identity);
        if (!pause({})) return left();
        if (!identity.outOfReachSince) identity.outOfReachSince = steadyNow();
        if (options_.giveUpAfter && steadyNow() - *identity.outOfReachSince >= *options_.giveUpAfter)
            return {
                end.code,
                "the host has been out of reach for " + std::to_string(options_.giveUpAfter->count()) + " s",
                false, true};
        JoinStatus lost = statusOf(JoinStatus::Kind::Lost);
        if (options_.waits && end.code != net::CloseCode::Removed) {
            lost.why = end.why;
            if (std::exchange(waitsBecause, end.why) != end.why || end.joined) options_.onStatus(lost);
            if (!end.mayRetry)
                identity = {.name = identity.name,
                            .token = {},
                            .gflops = identity.gflops,
                            .outOfReachSince = identity.outOfReachSince};
            // The host of another class takes each attempt for a guess at its code.
            const bool isOtherClass =
                end.code == net::CloseCode::WrongProof || end.code == net::CloseCode::Version;
            if (!pause(std::chrono::seconds(isOtherClass ? 15 : 2))) return left();
            continue;
        }
        if (everJoined && !end.joined && end.code == net::CloseCode::WrongProof)
            end.why = "the host has restarted and now shows a different join code (" + end.why + ")";
        if (end.joined) tries = 0;
        if (end.joined) hostFellSilent = end.code == net::CloseCode::TooSlow;
        everJoined = everJoined || end.joined;
        // Before the first success only a host that answers too slowly is worth another attempt.
        const bool slow = !everJoined && end.code == net::CloseCode::TooSlow;
        // A silent host may be asleep. At one attempt in 8 s, the worker waits 12 hours or more for it.
        const int mostTries = hostFellSilent ? 5400 : everJoined ? 20 : 5;
        const bool returns = options_.returns || (hostFellSilent && options_.awaitsSilentHost);
        const bool again = end.mayRetry && (slow || (everJoined && returns)) && ++tries <= mostTries;
        if (!again) return end;
        lost.why = end.why;
        lost.againIn = std::min(1 << std::min(std::max(tries - 1, 0), 3), 8);
        options_.onStatus(lost);
        if (!pause(std::chrono::seconds(lost.againIn))) return left();
    }
}

}  // namespace rondo::cli
