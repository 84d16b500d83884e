#pragma once

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "engine/base/timeouts.h"
#include "engine/comm/local/local_network.h"
#include "engine/training/coordinator/coordinated_run.h"
#include "engine/training/ranks/remote_rank.h"
#include "tests/support/runs/small_runs.h"

namespace rondo::test {

/// Passes everything on, after `observer` has seen and perhaps changed what is sent.
class ObservedCommunicator final : public Communicator {
  public:
    /// Bytes that it replaces must stay valid as long as the original ones.
    using Observer = std::function<void(Parcel&)>;
    ObservedCommunicator(Communicator& inside, const Observer& observer)
        : inside_(inside), observer_(observer) {}
    Rank rank() const override { return inside_.rank(); }
    int worldSize() const override { return inside_.worldSize(); }
    SendTicket beginSend(Rank to, const Parcel& parcel) override {
        Parcel observed = parcel;
        observer_(observed);
        return inside_.beginSend(to, observed);
    }
    void finishSend(SendTicket ticket) override { inside_.finishSend(ticket); }
    std::int64_t receive(Rank from, Tag tag, FunctionRef<void(ReceivedBytes)> consume) override {
        return inside_.receive(from, tag, consume);
    }
    Rank receiveAny(Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) override {
        return inside_.receiveAny(tag, consume);
    }
    void setDeadline(std::optional<std::chrono::nanoseconds> deadline) override {
        inside_.setDeadline(deadline);
    }

  private:
    Communicator& inside_;
    const Observer& observer_;
};

/// One rank's end of a network of threads.
class RankOfLocalNetwork final : public RankNetwork {
  public:
    RankOfLocalNetwork(std::shared_ptr<LocalNetwork> network, Rank rank, int worldSize,
                       const ObservedCommunicator::Observer& observer)
        : network_(std::move(network)),
          rank_(rank),
          worldSize_(worldSize),
          compute_(network_->communicator(rank, Lane::Compute), observer),
          communication_(network_->communicator(rank, Lane::Communication), observer) {}
    ~RankOfLocalNetwork() override { network_->leave(rank_); }
    Rank rank() const override { return rank_; }
    int worldSize() const override { return worldSize_; }
    Communicator& communicator(Lane lane) override {
        return lane == Lane::Compute ? compute_ : communication_;
    }
    const TrafficMeter& meter(Lane lane) const override { return network_->meter(rank_, lane); }
    void observe(Lane lane, DeliveryObserver* observer) override { network_->observe(rank_, lane, observer); }
    void leave() override { network_->leave(rank_); }
    /// Peers lose a rank that cancels, as they do with sockets.
    void cancel(const std::string&) override {
        network_->cancel(rank_);
        network_->leave(rank_);
    }

  private:
    std::shared_ptr<LocalNetwork> network_;
    Rank rank_;
    int worldSize_;
    ObservedCommunicator compute_, communication_;
};

/// Workers as threads of this process, for a coordinator: machines without a network.
class ThreadWorkerPool final : public WorkerPool {
  public:
    ThreadWorkerPool(WorkerInbox& inbox, EventSink& events) : inbox_(inbox), events_(events) {}
    ~ThreadWorkerPool() override {
        for (auto& [id, member] : members_) member->rank.close("the test is over");
        for (auto& [id, member] : members_) member->thread.join();
    }

    /// Begins another run of the same members: late reports of the last one are dropped.
    void beginRun() {
        const std::lock_guard lock(mutex_);
        numbers_.beginRun();
        world_.reset();
    }
    /// `ownData`: samples of that machine itself, if it has any.
    MemberId add(std::shared_ptr<const Dataset> ownData = nullptr) {
        const bool hasData = ownData != nullptr;
        const MemberId id = start(std::move(ownData));
        const std::lock_guard lock(mutex_);
        if (hasData) withOwnData.insert(id);
        workers_.push_back(id);
        return id;
    }
    /// As if its process had been killed: its reports stop, and its peers lose their connections.
    void kill(MemberId id) {
        members_.at(id)->silent = true;
        members_.at(id)->rank.close("killed");
        {
            const std::lock_guard lock(mutex_);
            std::erase(workers_, id);
        }
        inbox_.post({id, MemberLost{"its connection broke"}});
    }
    /// As if their connections had broken: they stop in the middle of their step and keep their states. They
    /// reconnect once the coordinator considers waiting for them. Any thread.
    void disconnect(const std::vector<MemberId>& ids) {
        std::unique_lock lock(mutex_);
        away_ = ids;
        disconnected_.insert(ids.begin(), ids.end());
        const EndWorld end{*world_, true, "disconnected"};
        for (const MemberId id : ids) members_.at(id)->silent = true;
        lock.unlock();
        for (const MemberId id : ids) members_.at(id)->rank.take(end);
        for (const MemberId id : ids) inbox_.post({id, MemberLost{"nothing received for 5 s"}});
    }
    std::chrono::seconds awaitsKilledFor{0};
    std::chrono::seconds returnTimeout() override {
        const std::lock_guard lock(mutex_);
        if (away_.empty()) return awaitsKilledFor;
        for (const MemberId id : std::exchange(away_, {})) {
            members_.at(id)->silent = false;
            inbox_.post({id, MemberJoined{}});
        }
        return std::chrono::seconds(60);
    }
    std::set<MemberId> withOwnData;
    bool hasOwnData(MemberId member) override {
        const std::lock_guard lock(mutex_);
        return withOwnData.contains(member);
    }

    /// Called before a command goes out, so that a test can act at some point of the run.
    std::function<void(MemberId, const RankCommand&)> onCommand = [](MemberId, const RankCommand&) {};

    /// False drops the command.
    std::function<bool(MemberId, const RankCommand&)> delivers = [](MemberId, const RankCommand&) {
        return true;
    };

    /// Sees what ranks send each other, on their threads.
    ObservedCommunicator::Observer onSent = [](Parcel&) {};
    std::string toldOwners;  ///< what the machines showed about their own data

    /// Sees a member's report before the coordinator does and may change it; false drops it. On the member's
    /// threads.
    std::function<bool(MemberId, RankReport&)> onReport = [](MemberId, RankReport&) { return true; };

    /// Replaces a lost member, or not; returns how long the coordinator waits for the new one.
    std::function<std::chrono::seconds()> onReplace = [] { return std::chrono::seconds(0); };
    std::chrono::seconds startMember(std::optional<MemberId>) override { return onReplace(); }
    /// Whether a kill fault ends its member, as on local processes. In a class, the member stays connected.
    bool endsProcesses = false;
    void endProcess(MemberId member) override {
        if (endsProcesses) kill(member);
    }

    /// What a class's traffic shows, and what happens in the place of a probe.
    std::optional<Nanoseconds> slowSince;
    std::function<void()> onProbe = [] {};
    ClassEvidence describe(std::span<const MemberId>, const EvidenceWindow&) override {
        return {.slowSince = slowSince};
    }
    std::string probeLinks(std::span<const MemberId>, Nanoseconds, const std::stop_token&) override {
        onProbe();
        return {};
    }

    std::vector<MemberId> workers() override {
        const std::lock_guard lock(mutex_);
        return workers_;
    }
    std::vector<MemberId> servers(int count) override {
        std::vector<MemberId> ids;
        for (int i = 0; i < count; ++i) ids.push_back(start());
        return ids;
    }
    std::vector<float> weightsOf(MemberId server) override {
        return members_.at(server)->rank.serverWeights();
    }
    std::string nameOf(MemberId member) override { return "member " + std::to_string(member); }
    void arrange(std::span<const MemberId>, std::span<BeginWorld> world) override {
        const std::lock_guard lock(mutex_);
        const int size = static_cast<int>(world.size());
        world_ = numbers_.numberOf(world.front().generation);
        networks_[*world_] = {std::make_shared<LocalNetwork>(size, false, [this] { return now(); }), size};
        for (BeginWorld& order : world) {
            order.ranksHere = size;
            order.generation = *world_;
        }
    }
    std::string offer(std::shared_ptr<const Dataset> data) override {
        const std::lock_guard lock(mutex_);
        offered_ = std::move(data);
        return "offer";
    }
    void order(MemberId member, RankCommand order) override {
        onCommand(member, order);
        if (!delivers(member, order)) return;
        if (auto* end = std::get_if<EndWorld>(&order)) {
            const std::lock_guard lock(mutex_);
            end->generation = numbers_.numberOf(end->generation);
            // Like a WorkerSession, since this answer may be taken for that to a later request.
            end->wantsFloats = end->wantsFloats || disconnected_.contains(member);
        }
        members_.at(member)->rank.take(std::move(order));
    }
    Nanoseconds now() const override {
        return std::chrono::steady_clock::now().time_since_epoch() + skippedTime.load();
    }
    std::atomic<Nanoseconds> skippedTime{};
    std::atomic<bool> bytesMove = false;
    std::int64_t progress() override { return bytesMove ? now().count() : 0; }
    std::chrono::seconds patience = timeouts().noProgress;
    std::chrono::seconds maxWaitWithoutProgress() override { return patience; }

  private:
    struct Member {
        explicit Member(RemoteRank::Environment environment) : rank(std::move(environment)) {}
        std::atomic<bool> silent = false;
        RemoteRank rank;
        std::thread thread;
    };
    MemberId start(std::shared_ptr<const Dataset> ownData = nullptr) {
        const MemberId id = ++latest_;
        auto silent = std::make_shared<std::atomic<Member*>>(nullptr);
        auto member = std::make_unique<Member>(RemoteRank::Environment{
            .tell =
                [this, id, silent](std::uint32_t world, RankReport report) {
                    const Member* self = silent->load();
                    if (self && self->silent) return;
                    if (!onReport(id, report)) return;
                    const std::lock_guard lock(mutex_);
                    if (world != world_) return;
                    if (auto* state = std::get_if<StateAtEnd>(&report))
                        state->generation = numbers_.generationOf(state->generation).value_or(-1u);
                    inbox_.post({id, std::move(report)});
                },
            .events = events_,
            .hostNow = [this] { return now(); },
            .connect = [this](const BeginWorld& world, std::function<Nanoseconds()>,
                              std::stop_token) -> std::unique_ptr<RankNetwork> {
                const std::lock_guard lock(mutex_);
                const auto& [network, size] = networks_.at(world.generation);
                return std::make_unique<RankOfLocalNetwork>(network, world.rank, size, onSent);
            },
            .data =
                [this](const RunSpec& spec, const std::stop_token& stop) {
                    const std::lock_guard lock(mutex_);
                    return offered_ ? offered_ : loadData(spec, stop);
                },
            .ownData = ownData ? RemoteRank::OwnData([ownData](const auto&...) { return ownData; }) : nullptr,
            .tellOwner =
                [this](const std::string& text) {
                    const std::lock_guard lock(mutex_);
                    toldOwners += text;
                }});
        *silent = member.get();
        member->thread = std::thread([&rank = member->rank] { rank.run(); });
        members_.emplace(id, std::move(member));
        return id;
    }

    WorkerInbox& inbox_;
    EventSink& events_;
    std::mutex mutex_;
    std::vector<MemberId> workers_, away_;
    std::set<MemberId> disconnected_;
    WorldNumbers numbers_;
    std::optional<std::uint32_t> world_;                                               ///< the present one
    std::map<std::uint32_t, std::pair<std::shared_ptr<LocalNetwork>, int>> networks_;  ///< with their sizes
    MemberId latest_ = 0;
    std::map<MemberId, std::unique_ptr<Member>> members_;
    std::shared_ptr<const Dataset> offered_;
};

/// Keeps the worlds, steps, clients and notices of a run.
struct RunLog final : EventSink {
    using EventSink::publish;
    std::mutex mutex;
    std::condition_variable changed;
    std::vector<WorldChanged> worlds;
    std::vector<std::int32_t> steps;  ///< completed
    std::vector<Notice> notices;
    std::vector<ClientsDescribed> clients;
    std::vector<ClientReturned> returned;
    std::function<void(std::int32_t)> onStep = [](std::int32_t) {};
    void publish(std::span<Event> batch) override {
        std::vector<std::int32_t> completed;
        std::unique_lock lock(mutex);
        for (const Event& event : batch) {
            if (const auto* world = std::get_if<WorldChanged>(&event)) worlds.push_back(*world);
            if (const auto* described = std::get_if<ClientsDescribed>(&event)) clients.push_back(*described);
            if (const auto* one = std::get_if<ClientReturned>(&event)) returned.push_back(*one);
            if (const auto* notice = std::get_if<Notice>(&event)) notices.push_back(*notice);
            if (const auto* step = std::get_if<StepCompleted>(&event)) {
                steps.push_back(step->step);
                completed.push_back(step->step);
            }
        }
        lock.unlock();
        changed.notify_all();
        for (const std::int32_t step : completed) onStep(step);  // may publish further events
    }
    /// Waits until so many steps are done; false after a minute.
    bool untilDone(std::size_t count) {
        std::unique_lock lock(mutex);
        return changed.wait_for(lock, std::chrono::seconds(60), [&] { return steps.size() >= count; });
    }
    bool hasNotice(const std::string& words) {
        const std::lock_guard lock(mutex);
        return std::any_of(notices.begin(), notices.end(), [&](const Notice& notice) {
            return notice.text.find(words) != std::string::npos;
        });
    }
    std::vector<WorkersFrom> workers() const {
        std::vector<WorkersFrom> all;
        for (const WorldChanged& world : worlds) all.push_back({world.firstStep, world.workers});
        return all;
    }
};

/// A run and the worker threads that carry it out.
struct Coordinated {
    RunSpec spec;
    RunControl control;
    RunLog sink;
    WorkerInbox inbox;
    ThreadWorkerPool pool{inbox, sink};
    /// `ownData`: of the first machines.
    explicit Coordinated(const RunSpec& s, std::vector<std::shared_ptr<const Dataset>> ownData = {})
        : spec(s), control(static_cast<int>(s.workers), false) {
        ownData.resize(static_cast<std::size_t>(s.workers));
        for (auto& data : ownData) pool.add(std::move(data));
    }
    TrainingResult train(const TrainingOptions& options = {}) {
        return coordinateTraining(spec, control, sink, pool, inbox, options);
    }
};

/// Calls `work` once, when the first evaluation is over. Servers also get that command to start their clocks.
inline void afterFirstEvaluation(Coordinated& run, std::function<void()> work) {
    run.pool.onCommand = [done = std::make_shared<std::atomic<bool>>(false), work = std::move(work),
                          workers = run.pool.workers()](MemberId member, const RankCommand& order) {
        if (std::ranges::count(workers, member) == 0) return;
        if (std::holds_alternative<EvaluationOver>(order) && !done->exchange(true)) work();
    };
}

inline RunSpec runOf(AlgorithmSpec algorithm, std::int64_t workers = 4) {
    RunSpec spec = smooth(smallSpec(RunOn::Processes, workers, 8));
    spec.data = DigitsData{330, 100};
    spec.algorithm = std::move(algorithm);
    spec.stop = {.steps = 24};
    spec.evaluateEvery = 8;
    return spec;
}

}  // namespace rondo::test
