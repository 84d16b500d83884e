#include "app/room/room.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cstdlib>
#include <stdexcept>

#include "engine/results/memory_need.h"
#include "engine/results/run_end.h"
#include "engine/settings/validate.h"
#include "engine/training/coordinator/coordinated_run.h"
#include "engine/training/serving_run/remote_replicas.h"
#include "engine/training/serving_run/serving_run.h"
#include "net/browser/phone_class.h"

namespace rondo::cli {

namespace {

/// Behind a published or forwarded port, others reach the host at an address that it does not have itself.
std::string advertisedAddress() {
    const char* given = std::getenv("RONDO_ADVERTISE");
    if (!given || *given == '\0') return {};
    std::string address = given;
    const bool isIpv6 = std::ranges::count(address, ':') > 1;
    const auto url = net::readUrl("ws://" + (isIpv6 ? '[' + address + ']' : address));
    if (!url || url->host != address)
        throw std::runtime_error(
            "RONDO_ADVERTISE must be a name or an address without a port, such as 192.168.1.20");
    return address;
}

}  // namespace

Room::Room(Options options, EventSink& events) : options_(std::move(options)) {
    const net::HostHandlers handlers{
        .memberChanged =
            [this](const net::MemberInfo& member) {
                bool isNew = false, hasOtherGpu = false;
                {
                    const std::lock_guard lock(mutex_);
                    net::MemberInfo& known = members_[member.member];
                    isNew =
                        member.state == net::MemberState::Ready && known.state == net::MemberState::Joining;
                    hasOtherGpu = known.situation.gpu != member.situation.gpu;
                    known = member;
                }
                changed_.notify_all();
                events_->publish(eventOf(member));
                if (hasOtherGpu) events_->publish(GpuOffered{{}, member.member, member.situation.gpu});
                if (isNew) pool_->ready(member);
            },
        .memberGone =
            [this](const net::MemberInfo& member) {
                {
                    const std::lock_guard lock(mutex_);
                    members_[member.member].state = net::MemberState::Joining;
                }
                changed_.notify_all();
                events_->publish(eventOf(member));
                pool_->gone(member);
                relay_->memberGone(member.member);
            },
        .binaryMessage = [this](MemberId member, const net::FrameHeader& header,
                                std::span<const std::byte> body) { pool_->received(member, header, body); },
        .wanted = [this](MemberId member, const net::Want& want) { pool_->wanted(member, want); },
        .drained = [this](MemberId member) { pool_->drained(member); },
        .relay = [this](net::RelayRequest request) { relay_->take(std::move(request)); },
        .viewerJoined = {},
        .log =
            [this](const std::string& line) {
                if (options_.log) options_.log(line);
            },
        .respondentsChanged =
            [this](int present) {
                if (options_.votes) options_.votes->publish(RespondentsChanged{{}, present});
            },
        .voted =
            [this](const Vote& vote) {
                if (options_.votes) options_.votes->publish(VoteCast{{}, toLine(vote)});
            },
        .phonesChanged =
            [this](const PhonesChanged& phones) {
                if (options_.votes) options_.votes->publish(phones);
            },
        .progressed = [this](MemberId member,
                             const net::Progress& progress) { pool_->progressed(member, progress); },
        .beat = [this] { pool_->beat(*relay_); },
        .placeChanged = options_.placeChanged,
    };
    net::HostOptions hosting = options_.host;
    if (net::HostAddress{hosting.address}.everywhere()) hosting.advertise = advertisedAddress();
    host_ = std::make_unique<net::Host>(io_, hosting, handlers);
    relay_.emplace(io_, net::Relay::Options{}, [host = host_.get()](Rank rank, const net::Relayed& relayed) {
        for (const net::MemberInfo& member : host->roster())
            if (member.rank == rank && member.present()) host->send(member.member, relayed);
    });
    std::vector<EventSink*> sinks{&events};
    if (options_.viewers) sinks.push_back(&host_->viewers());
    events_.emplace(std::move(sinks));
    pool_ = std::make_unique<HostWorkerPool>(*host_, inbox_, *events_, options_.gloo, options_.returnWithin,
                                             options_.quietReports);
    if (options_.replaceWithin) pool_->setReplacementTimeout(*options_.replaceWithin);
    pool_->countRelayedBytesBy([this] { return relay_->figures().bytes; });
}

Room::~Room() {
    // In this order, since servers use the inbox and the host, and the host's thread calls the pool.
    pool_->endServers();
    host_.reset();
    pool_.reset();
}

const net::HostPlace& Room::open() {
    auto place = host_->start();
    if (!place) throw BadInput(place.problems());
    place_ = *std::move(place);
    return *place_;
}

int Room::readyNow() const {
    return static_cast<int>(std::ranges::count_if(
        members_, [this](const auto& entry) { return entry.second.state == net::MemberState::Ready; }));
}

bool Room::waitFor(const std::function<int()>& workers, const std::stop_token& stop,
                   const std::function<void(int)>& onChange) {
    const std::stop_callback wake(stop, [this] { changed_.notify_all(); });
    std::unique_lock lock(mutex_);
    for (int reported = -1; !stop.stop_requested();) {
        const int ready = readyNow();
        if (onChange && ready != std::exchange(reported, ready)) {
            lock.unlock();
            onChange(ready);
            lock.lock();
            continue;
        }
        if (ready >= workers()) return true;
        changed_.wait_for(lock, std::chrono::milliseconds(100));
    }
    return readyNow() >= workers();
}

bool Room::startLocal(int workers, const std::stop_token& stop) {
    local_.emplace().start(workers, *place_);
    for (int gone = 0; !stop.stop_requested();) {
        if (const auto ended = local_->ended()) {
            if (++gone < workers) continue;
            throw std::runtime_error("the local worker processes exited before they joined: " + *ended);
        }
        std::unique_lock lock(mutex_);
        if (readyNow() + gone >= workers) break;
        changed_.wait_for(lock, std::chrono::milliseconds(50));
    }
    pool_->useLocalWorkers(*local_, *place_);
    return !stop.stop_requested();
}

std::vector<pid_t> Room::localProcesses() const {
    return local_ ? local_->processes() : std::vector<pid_t>();
}

RunSpec Room::withDefaultClients(const RunSpec& spec) {
    std::vector<MemberId> workers = pool_->workers();
    workers.resize(std::min(workers.size(), static_cast<std::size_t>(spec.workers)));
    RunSpec changed = withMachinesAsClients(spec);
    const auto hasOwnData = [this](MemberId member) { return pool_->hasOwnData(member); };
    if (changed == spec || std::ranges::none_of(workers, hasOwnData)) return spec;
    Problems problems = validate(changed);
    for (Problem& problem : problems)
        problem.what += ". Each machine is one client, unless algorithm.clients is set";
    if (!problems.empty()) throw BadInput(std::move(problems));
    return changed;
}

std::vector<std::string> Room::gpus() const {
    std::vector<std::string> names;
    for (const net::MemberInfo& member : host_->roster())
        if (member.present() && !member.situation.gpu.empty()) names.push_back(member.situation.gpu);
    return names;
}

TrainingResult Room::train(const RunSpec& spec, RunControl& control, TrainingOptions options) {
    options.gpusOfMachines = gpus();
    pool_->expect(spec);
    TrainingResult result = [&] {
        const HostWorkerPool::Run scope(*pool_, options.run);
        const auto replicas = [&](const ServingInputs& inputs) {
            return makeRemoteReplicas(inputs, *pool_, inbox_, options.run);
        };
        if (serves(spec)) return runServing(spec, control, *events_, options, replicas);
        return coordinateTraining(spec, control, *events_, *pool_, inbox_, options);
    }();
    for (const net::MemberInfo& member : host_->roster())
        if (member.state == net::MemberState::Training) host_->setRank(member.member, std::nullopt);
    return result;
}

TrainingResult Room::trainWithPhones(const RunSpec& spec, RunControl& control, TrainingOptions options) {
    options.phones = &host_->phones();
    return trainAsSet(spec, control, *events_, options);
}

TrainingResult endBeforeItBegan(const RunSpec& spec, EventSink& sink, std::uint32_t run, RunState state,
                                const std::string& error) {
    TrainingResult result;
    result.report.spec = spec;
    result.report.status = state;
    result.report.error = error;
    publishEnd(sink, {.run = run}, result.report, false, {});
    return result;
}

TrainingResult trainAsSet(const RunSpec& spec, RunControl& control, EventSink& sink,
                          const TrainingOptions& options) {
    const std::uint32_t run = options.run;
    try {
        requireMemory(memoryFor(spec));
        if (auto problem = whyProcessesDoNotFit(spec)) throw BadInput(*std::move(problem));
    } catch (const BadInput& problem) {
        endBeforeItBegan(spec, sink, run, RunState::Failed, problem.what());
        throw;
    }
    if (!ranksAreProcesses(spec))
        return serves(spec) ? runServing(spec, control, sink, options)
                            : runTraining(spec, control, sink, options);
    std::optional<Room> room;
    try {
        requireCheckpoints(spec, options);
        if (spec.runOn == RunOn::Lab)
            throw BadInput(Problem{"run_on",
                                   "class needs other machines to join; start the run with `rondo-cli host`, "
                                   "or choose another value"});
        Room::Options here;
        here.host.address = "127.0.0.1";
        if (spec.runOn == RunOn::Gloo) {
            requireGloo();
            here.host.secure = true;
            here.gloo = std::make_shared<GlooStore>();
        }
        room.emplace(std::move(here), sink);
        room->open();
        room->dismiss();
        if (!room->startLocal(static_cast<int>(spec.workers), control.stopToken()))
            return endBeforeItBegan(spec, sink, run, RunState::Stopped, {});
    } catch (const std::exception& error) {
        endBeforeItBegan(spec, sink, run, RunState::Failed, error.what());
        throw;
    }
    return room->train(spec, control, options);
}

}  // namespace rondo::cli
