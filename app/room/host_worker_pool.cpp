#include "app/room/host_worker_pool.h"

#include <openssl/rand.h>

#include <algorithm>
#include <cmath>
#include <csignal>

#include "app/room/rank_endpoint.h"
#include "app/room/rank_transport.h"
#include "engine/base/timeouts.h"
#include "engine/comm/gloo/sockets.h"
#include "engine/events/event.h"
#include "engine/training/messages/control_commands.h"
#include "engine/training/messages/message_validation.h"

namespace rondo::cli {

namespace {

constexpr std::size_t kMostEvents = (std::size_t{4} << 20) + 12;  ///< bytes in a message
/// Events such as faults are kept in memory as long as the run lasts. No member of a run has more than this.
constexpr std::size_t kMostTransitions = 50'000;

std::string megabytes(std::size_t bytes) {
    return std::to_string(bytes / 1'000'000) + " MB";
}

std::string freshKey() {
    std::string key(32, '\0');
    if (RAND_bytes(reinterpret_cast<unsigned char*>(key.data()), static_cast<int>(key.size())) != 1)
        throw std::runtime_error("the system's secure random number generator failed");
    return key;
}

/// Where servers of this process listen: on the loopback if the host does; else empty, all addresses.
std::string serverAddress(const net::Host& host) {
    return isLoopback(host.listensAt()) ? host.listensAt() : std::string();
}

bool isReady(const net::MemberInfo& member) {
    return member.state == net::MemberState::Ready || member.state == net::MemberState::Training;
}

}  // namespace

/// A parameter server of the run, on a thread of its own.
struct HostWorkerPool::Server {
    RemoteRank rank;
    std::thread thread;
    explicit Server(RemoteRank::Environment environment) : rank(std::move(environment)) {
        thread = std::thread([this] { rank.run(); });
    }
    ~Server() {
        rank.close("the run is over");
        thread.join();
    }
};

HostWorkerPool::HostWorkerPool(net::Host& host, WorkerInbox& inbox, EventSink& events,
                               std::shared_ptr<const GlooStore> gloo, std::chrono::seconds returnWithin,
                               int quietReports)
    : host_(host),
      inbox_(inbox),
      events_(events),
      ownAddress_(serverAddress(host).empty() ? "127.0.0.1" : serverAddress(host)),
      listener_(net::PeerListener::Options{.address = serverAddress(host), .secure = host.secure()}),
      store_(std::move(gloo)),
      returnWithin_(returnWithin),
      quietReports_(quietReports),
      samples_(host),
      mostBytes_(inbox.mostBytes()) {
    host_.limitMessages(mostBytes_);
}

HostWorkerPool::~HostWorkerPool() {
    endServers();
}

void HostWorkerPool::endServers() {
    // Destroyed without the lock, which their threads need for their last messages.
    const auto ending = [&] {
        const std::lock_guard lock(mutex_);
        return std::exchange(servers_, {});
    }();
}

void HostWorkerPool::runBegins(std::uint32_t run) {
    const std::int64_t relayed = relayedBytes_();
    {
        const std::lock_guard lock(mutex_);
        numbers_.beginRun();
        present_.emplace(run).relayedBefore = relayed;
    }
    inbox_.clear();
}

void HostWorkerPool::runEnds() {
    std::jthread prover = [this] {
        const std::lock_guard lock(mutex_);
        return std::move(prover_);
    }();
    prover = {};
    {
        const std::lock_guard lock(mutex_);
        for (const Admissions::Candidate& candidate : present_->admissions.candidates())
            host_.setDetail(candidate.member, {});
        while (!present_->downloads.empty()) endDownload(present_->downloads.begin()->first);
        traffic_.clear();
        present_.reset();
    }
    samples_.withdraw();
    inbox_.clear();
}

HostWorkerPool::Verdict HostWorkerPool::judge(MemberId member, const Event& event) {
    const Stamp& stamp = stampOf(event);
    const auto ranks = present_->ranksInRun.find(member);
    if (stamp.run != present_->run || ranks == present_->ranksInRun.end()) return Verdict::Drop;
    if (!factsOf(event).ranksSendIt || !ranks->second.count(stamp.rank)) return Verdict::NotItsOwn;
    const Nanoseconds latest =
        runTimeOf(steadyNow() - present_->began, std::min(1.0, slowMotionOf(expected_)));
    if (!isPlausible(event, present_->mostRanks, latest)) return Verdict::Drop;
    if (classOf(event) == EventClass::Transition && ++present_->transitions[member] > kMostTransitions)
        return Verdict::Drop;
    return Verdict::Take;
}

std::optional<std::string> HostWorkerPool::takeEvents(MemberId member, std::span<const std::byte> body) {
    if (body.size() > kMostEvents) return "sent more than " + megabytes(kMostEvents) + " of events at once";
    std::vector<Event> events;
    {
        const std::lock_guard lock(mutex_);
        if (!present_) return {};
        present_->overhead.events += std::ssize(body);
        while (!body.empty()) {
            auto event = decode(body);
            if (!event) return "sent malformed events: " + event.error();
            switch (judge(member, *event)) {
                case Verdict::NotItsOwn:
                    return "sent an event that it is not allowed to send";
                case Verdict::Drop:
                    continue;
                case Verdict::Take:
                    tally(member, *event);
                    events.push_back(*std::move(event));
            }
        }
    }
    for (const Event& event : events)
        if (const auto* fault = std::get_if<FaultHappened>(&event)) applyToPeer(member, *fault);
    events_.publish(std::span<Event>(events));
    return {};
}

void HostWorkerPool::applyToPeer(MemberId member, const FaultHappened& fault) {
    if (fault.peer.value == kNone) return;
    FaultSpec begun;
    begun.kind = fault.kind;
    begun.worker = fault.stamp.rank.value;
    begun.peer = fault.peer.value;
    begun.atStep = std::max(fault.step, 0);
    begun.atSecond = secondsOf(std::max(fault.stamp.at, Nanoseconds{0}));
    if (std::isfinite(fault.seconds)) begun.forSeconds = fault.seconds;
    begun.factor = fault.factor;
    const ApplyFault apply{toLine(InjectFault{begun})};
    const std::lock_guard lock(mutex_);
    if (!present_) return;
    const auto own = present_->rankOf.find(member);
    if (own == present_->rankOf.end() || own->second != fault.stamp.rank)
        return;  // an event of an earlier world
    for (const auto& [other, rank] : present_->rankOf) {
        if (rank != fault.peer) continue;
        if (servers_.contains(other))
            orderServer(other, apply);
        else
            host_.send(other, rankFrame(RankCommand(apply), present_->world));
    }
}

bool HostWorkerPool::translate(std::uint32_t world, RankReport& report) const {
    if (!present_ || world != present_->world) return false;
    auto* state = std::get_if<StateAtEnd>(&report);
    if (!state) return true;
    const auto generation = numbers_.generationOf(state->generation);
    if (generation) state->generation = *generation;
    return generation.has_value();
}

std::optional<std::string> HostWorkerPool::takeReport(MemberId member, std::uint32_t world,
                                                      std::span<const std::byte> body) {
    MessageBounds bounds;
    {
        const std::lock_guard lock(mutex_);
        if (world == kDownloadWorld) {
            // A StateAtEnd answers the end of an earlier download.
            const auto report = decodeRankReport(body);
            if (!report || !std::holds_alternative<StateAtEnd>(*report)) endDownload(member);
        }
        if (!present_ || world != present_->world) return {};
        const auto rank = present_->rankOf.find(member);
        if (rank == present_->rankOf.end()) return {};
        bounds = {rank->second, present_->ranks, present_->first};
    }
    const std::size_t most = inbox_.mostBytes();
    if (body.size() > most) return "sent a message above this run's limit of " + megabytes(most);
    auto report = decodeRankReport(body);
    if (!report) return "sent a malformed message: " + report.error();
    if (const auto wrong = whyImpossible(*report, bounds)) return "reported " + *wrong;
    {
        const std::lock_guard lock(mutex_);
        if (!translate(world, *report)) return {};
        OverheadBytes& bytes = present_->overhead;
        const bool hasWeights =
            std::holds_alternative<ReadyForEvaluation>(*report) || std::holds_alternative<RankEnded>(*report);
        const bool hasState =
            std::holds_alternative<StateSaved>(*report) || std::holds_alternative<StateAtEnd>(*report);
        (hasWeights ? bytes.evaluations : hasState ? bytes.states : bytes.events) += std::ssize(body);
    }
    if (!inbox_.post({member, *std::move(report)}, body.size()))
        return "exceeded the limit of " + megabytes(most) + " of queued messages per machine";
    return {};
}

void HostWorkerPool::received(net::MemberId member, const net::FrameHeader& header,
                              std::span<const std::byte> body) {
    const auto refused = header.kind == net::FrameHeader::Kind::Events
                             ? takeEvents(member, body)
                             : takeReport(member, header.generation, body);
    if (refused) host_.remove(member, *refused);
}

void HostWorkerPool::gone(const net::MemberInfo& member) {
    samples_.gone(member.member);
    const std::lock_guard lock(mutex_);
    using How = MemberLost::How;
    const How how = member.state == net::MemberState::Removed ? How::Removed
                    : member.state == net::MemberState::Left  ? How::Left
                                                              : How::Lost;
    traffic_.erase(member.member);
    if (!present_) return;
    present_->downloads.erase(member.member);
    present_->admissions.remove(member.member);
    if (how == How::Left) present_->admissions.noteGoodbye(member.member, member.name, now());
    if (present_->rankOf.contains(member.member) && present_->absent.insert(member.member).second &&
        how == How::Lost && !wasSuspended())
        present_->admissions.noteFailure(member.name, "it was lost during a step", now());
    inbox_.post({member.member, MemberLost{member.detail.empty() ? "disconnected" : member.detail, how}});
}

void HostWorkerPool::expect(const RunSpec& spec) {
    const std::lock_guard lock(mutex_);
    expected_ = spec;
}

void HostWorkerPool::ready(const net::MemberInfo& member) {
    const std::lock_guard lock(mutex_);
    if (present_ && !beginDownload(member)) admit(member);
}

void HostWorkerPool::orderWorkers(const std::vector<std::string>& names) {
    const std::lock_guard lock(mutex_);
    positions_.clear();
    for (const std::string& name : names) positions_.emplace(name, positions_.size());
}

std::vector<MemberId> HostWorkerPool::workers() {
    std::vector<MemberId> ids;
    auto roster = host_.roster();
    // Local processes join in any order, but worker-1 should be worker 1.
    if (local_)
        std::ranges::sort(roster, {}, [](const auto& one) { return std::pair(one.name.size(), one.name); });
    {
        const std::lock_guard lock(mutex_);
        std::ranges::stable_sort(roster, {}, [this](const net::MemberInfo& member) {
            const auto listed = positions_.find(member.name);
            return listed == positions_.end() ? positions_.size() : listed->second;
        });
    }
    for (const net::MemberInfo& member : roster)
        if (isReady(member)) ids.push_back(member.member);
    const std::lock_guard lock(mutex_);
    std::erase_if(ids, [this](MemberId member) {
        return present_ && (present_->downloads.contains(member) || present_->admissions.holds(member));
    });
    return ids;
}

std::vector<MemberId> HostWorkerPool::servers(int count) {
    std::vector<MemberId> ids;
    for (int i = 0; i < count; ++i) {
        const MemberId id = kFirstServer + static_cast<MemberId>(i);
        ids.push_back(id);
        if (servers_.count(id)) continue;
        auto server = std::make_unique<Server>(RemoteRank::Environment{
            .tell =
                [this, id](std::uint32_t world, RankReport report) {
                    const std::lock_guard lock(mutex_);
                    if (translate(world, report)) inbox_.post({id, std::move(report)});
                },
            .events = events_,
            .hostNow = steadyNow,
            .connect =
                [this, id](const BeginWorld& world, std::function<Nanoseconds()> now, std::stop_token stop) {
                    const auto connected = [&](std::shared_ptr<net::LinkMonitor> links) {
                        const std::lock_guard lock(mutex_);
                        if (present_ && present_->world == world.generation)
                            present_->serverLinks[world.rank] = std::move(links);
                    };
                    return connectRank({listener_, ownAddress_, host_.relayFor(id, world.rank), false,
                                        events_, [this] { return progress(); }, connected},
                                       world, std::move(now), std::move(stop));
                },
            .data =
                [this](const RunSpec& spec, const std::stop_token& stopped) {
                    auto offered = samples_.offered();
                    return offered ? offered : loadData(spec, stopped);
                }});
        const std::lock_guard lock(mutex_);
        servers_.emplace(id, std::move(server));
    }
    return ids;
}

std::vector<float> HostWorkerPool::weightsOf(MemberId server) {
    return servers_.at(server)->rank.serverWeights();
}

void HostWorkerPool::orderServer(MemberId server, RankCommand command) {
    servers_.at(server)->rank.take(std::move(command));
}

std::string HostWorkerPool::nameOf(MemberId member) {
    if (member >= kFirstServer) return "server " + std::to_string(member - kFirstServer);
    for (const net::MemberInfo& info : host_.roster())
        if (info.member == member) return info.name;
    return "a worker";
}

void HostWorkerPool::addPeers(std::span<const MemberId> members, std::span<BeginWorld> world,
                              FunctionRef<bool(int, int)> connects) {
    const auto roster = host_.roster();
    const RankEndpoint here{.address = ownAddress_, .offered = net::ownAddresses(), .port = listener_.port()};
    std::vector<RankEndpoint> places;
    for (const MemberId member : members) {
        const auto info = std::ranges::find(roster, member, &net::MemberInfo::member);
        places.push_back(info == roster.end() ? here : RankEndpoint::of(*info));
    }
    for (std::size_t i = 0; i < world.size(); ++i) {
        world[i].ranksHere = static_cast<std::int32_t>(std::ranges::count_if(
            places, [&](const RankEndpoint& other) { return other.sharesComputerWith(places[i]); }));
        if (store_) world[i].glooStore = ":" + std::to_string(store_->port());
    }
    const auto relayed = [this] {
        const std::lock_guard lock(mutex_);
        return present_->relayed;
    }();
    for (std::size_t a = 0; a < world.size(); ++a)
        for (std::size_t b = a + 1; b < world.size(); ++b) {
            if (!connects(static_cast<int>(a), static_cast<int>(b))) continue;
            const std::string key = freshKey();
            const bool direct = !relayed.contains(std::minmax(members[a], members[b]));
            const auto addPeer = [&](std::size_t to, std::size_t of, bool dials) {
                world[to].peers.push_back({world[of].rank, direct ? places[of].addressesFor(places[to]) : "",
                                           places[of].port, key, dials});
            };
            addPeer(a, b, false);
            addPeer(b, a, true);
        }
}

void HostWorkerPool::arrange(std::span<const MemberId> members, std::span<BeginWorld> world) {
    {
        const std::lock_guard lock(mutex_);
        if (!present_ || world.empty()) throw std::logic_error("arrange() without a run");
        Present& present = *present_;
        present.world = numbers_.numberOf(world.front().generation);
        present.began = world.front().runBegan;
        present.first = world.front().firstStep;
        present.ranks = static_cast<int>(world.size());
        present.mostRanks = std::max(present.mostRanks, present.ranks);
        present.rankOf.clear();
        present.absent.clear();
        present.serverLinks.clear();
        present.stalls.emplace(quietReports_);
        present.tallies.clear();
        present.coreWaits.clear();
        present.standstills.clear();
        present.pulses.clear();
        for (std::size_t i = 0; i < world.size(); ++i) {
            world[i].generation = present.world;
            present.rankOf[members[i]] = world[i].rank;
            present.ranksInRun[members[i]].insert(world[i].rank);
        }
    }
    // Never less than before: late messages of an earlier, larger run are no reason to remove a member.
    mostBytes_ = std::max(mostBytes_, inbox_.mostBytes());
    host_.limitMessages(mostBytes_);
    addPeers(members, world, [this](int, int) { return !store_; });
}

std::string HostWorkerPool::offer(std::shared_ptr<const Dataset> data) {
    return samples_.offer(std::move(data));
}

void HostWorkerPool::order(MemberId member, RankCommand order) {
    std::uint32_t world = 0;
    {
        const std::lock_guard lock(mutex_);
        if (!present_) return;
        world = present_->world;
        if (auto* end = std::get_if<EndWorld>(&order)) end->generation = numbers_.numberOf(end->generation);
    }
    if (const auto server = servers_.find(member); server != servers_.end())
        return server->second->rank.take(std::move(order));
    if (const auto* begin = std::get_if<BeginWorld>(&order)) host_.setRank(member, begin->rank);
    net::Outgoing frame = rankFrame(order, world);
    if (std::holds_alternative<BeginWorld>(order)) {
        const std::lock_guard lock(mutex_);
        present_->overhead.states += std::ssize(frame.bytes());
    }
    host_.send(member, std::move(frame));
}

std::chrono::seconds HostWorkerPool::startMember(std::optional<MemberId> lost) {
    if (!local_) return replaceWithin_;
    if (lost && processOf(*lost) > 0) {
        endProcess(*lost);  // it may only be frozen
        local_->restart(nameOf(*lost));
    } else {
        local_->start(static_cast<int>(local_->processes().size()) + 1, *place_);
    }
    return returnWithin_;
}

std::int32_t HostWorkerPool::processOf(MemberId member) {
    return local_ ? local_->processNamed(nameOf(member)) : 0;
}

bool HostWorkerPool::hasExited(MemberId member) {
    const pid_t process = processOf(member);
    return process > 0 && local_->awaitEnd(process, std::chrono::seconds(1));
}

void HostWorkerPool::endProcess(MemberId member) {
    // The id of a process that has ended may belong to another one.
    const pid_t process = processOf(member);
    if (process <= 0) return;
    if (!local_->awaitEnd(process, {})) ::kill(process, SIGKILL);
    // The host gives a name to another process only after it has noticed that the first one is gone.
    const auto isConnected = [member](const net::MemberInfo& info) {
        return info.member == member && info.present();
    };
    const Nanoseconds due = steadyNow() + timeouts().workerReturn;
    while (std::ranges::any_of(host_.roster(), isConnected) && steadyNow() < due)
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

std::chrono::seconds HostWorkerPool::returnTimeout() {
    // Local workers and Gloo ranks dial again only if the host was suspended.
    return (!local_ && !store_) || wasSuspended() ? returnWithin_ : std::chrono::seconds(0);
}

std::chrono::seconds HostWorkerPool::replacementTimeout() {
    return local_ || store_ ? returnTimeout() : replaceWithin_;
}

bool HostWorkerPool::wasSuspended() {
    return suspensions_.resumedWithin(timeouts().workerReturn);
}

bool HostWorkerPool::hasOwnData(MemberId member) {
    return std::ranges::any_of(host_.roster(), [member](const net::MemberInfo& info) {
        return info.member == member && info.situation.hasLocalData;
    });
}

std::vector<WorkerCores> HostWorkerPool::coresOf(std::span<const MemberId> workers) {
    const auto roster = host_.roster();
    std::vector<RankEndpoint> machines;
    std::vector<WorkerCores> all;
    for (const MemberId member : workers) {
        const auto found = std::ranges::find(roster, member, &net::MemberInfo::member);
        const net::MemberInfo info = found == roster.end() ? net::MemberInfo{} : *found;
        const RankEndpoint place = RankEndpoint::of(info);
        const auto isHere = [&](const RankEndpoint& other) { return other.sharesComputerWith(place); };
        const auto machine = std::ranges::find_if(machines, isHere) - machines.begin();
        if (machine == std::ssize(machines)) machines.push_back(place);
        all.push_back({.processor = info.processor,
                       .logicalCpus = static_cast<int>(info.cores),
                       .machine = static_cast<int>(machine),
                       .leavesACore = info.situation.leavesACore});
    }
    return all;
}

Nanoseconds HostWorkerPool::now() const {
    return steadyNow();
}

}  // namespace rondo::cli
