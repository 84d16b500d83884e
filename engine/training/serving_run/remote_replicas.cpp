#include "engine/training/serving_run/remote_replicas.h"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <deque>

#include "engine/base/scope_exit.h"
#include "engine/base/text.h"
#include "engine/base/timeouts.h"
#include "engine/comm/lane_recorder.h"
#include "engine/results/time_split.h"
#include "engine/serving/real_time.h"
#include "engine/serving/replica_activity.h"
#include "engine/serving/serving_costs.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/link_sharing.h"
#include "engine/training/coordinator/coordinator_clock.h"
#include "engine/training/serving_ranks/served_model.h"

namespace rondo {

namespace {

using Wall = std::chrono::steady_clock;

/// Protocol overhead per message between machines, in bytes.
constexpr std::int64_t kFrameHeader = 48;
/// How many times in a row a lost member is replaced, or ranks that lost each other reconnect.
constexpr int kMaxRestarts = 3;

/// Appends the selected samples' features in their stored format.
template <class T>
void copyFeatures(const std::vector<T>& features, std::int64_t perSample,
                  std::span<const std::int64_t> indices, std::vector<T>& to) {
    if (features.empty()) return;
    to.reserve(indices.size() * static_cast<std::size_t>(perSample));
    for (const std::int64_t sample : indices)
        to.insert(to.end(), features.begin() + sample * perSample,
                  features.begin() + (sample + 1) * perSample);
}

class RemoteReplicas final : public Replicas {
  public:
    RemoteReplicas(const ServingInputs& run, WorkerPool& pool, WorkerInbox& inbox, std::uint32_t runId);
    ~RemoteReplicas() override;

    int count() const override { return shape().replicas; }
    int batchesAtOnce() const override { return shape().stages + 1; }
    Picoseconds now() const override { return clock_.now(); }
    bool enterStep(Step step) override { return enterInRealTime(run_.control, clock_, step); }
    void submit(int replica, RequestBatch batch) override;
    void drop(int replica) override;
    void stall(Rank worker, Picoseconds until) override;
    std::optional<ReplicaEvent> next(Picoseconds until) override;
    bool mayReturn() const override;
    std::vector<ServingRankFigures> figures() override;

  private:
    /// A batch that was sent to a replica. Its response may still arrive after it is dropped.
    struct PendingBatch {
        InFlightBatch batch;
        Nanoseconds sent{0};
        bool dropped = false;
        std::int64_t number() const { return batch.response.batch; }
    };
    /// Records one rank's activity. Model-parallel ranks publish their own spans and peer messages.
    struct RankLane {
        RankLane(Runtime& clock, std::int32_t rank, EventSink& sink)
            : sequence{0, Rank{rank}}, recorder(clock, sequence, Lane::Compute, sink) {}
        EventSequence sequence;
        LaneRecorder recorder;
        std::map<Rank, LinkTraffic> sentTo;
        std::array<double, kBuiltInPhases> ownSeconds{};  ///< measured by the rank
        double ownTransferSeconds = 0;
        ReplicaActivity activity;  ///< of the dispatcher, or of a rank that is a whole replica
        void recordSend(RankLane& to, std::int64_t bytes, Nanoseconds begin, Nanoseconds end);
        void add(const RankFigures& own);
        ServingRankFigures figures(Picoseconds now);
    };
    /// A rank and the member that holds it. The member idles until its replica has all members, connects to
    /// them, serves, and reports its metrics when it leaves.
    struct Slot {
        enum class State { Idle, Starting, Serving, Leaving } state = State::Idle;
        std::optional<MemberId> member;
        std::deque<std::shared_ptr<PendingBatch>> pending;  ///< awaiting a response
        bool isActive() const { return member && (state == State::Starting || state == State::Serving); }
    };
    using State = Slot::State;
    struct Replica {
        bool down = false;  ///< reported to the dispatcher as failed
        // Counted since its last response.
        int lostMembers = 0;
        int disconnects = 0;  ///< times that its members lost each other
    };

    /// Throws BadInput if a full batch would exceed the message size limit.
    void requireBatchFitsMessage() const;
    /// Assigns spare members to free slots, and starts the replicas that have all their members.
    void fillSlots();
    void startReplicas();
    void awaitReady();
    void take(const MemberMessage& message);
    void take(std::size_t slot, const RankReport& report);
    void onReady(std::size_t slot);
    void onResponse(std::size_t slot, const InferenceResponse& report);
    void measure(std::size_t slot, PendingBatch& pending, const InferenceResponse& report);
    void onFailure(std::size_t slot, const RankFailed& report);
    void removeMember(std::size_t slot, const std::string& why);
    /// Marks the replica as failed. Its remaining members leave the generation, ready for the next one.
    void stopReplica(int replica, const std::string& why);
    void leave(Slot& slot, const std::string& why);
    void onLeft(std::size_t slot, const StateAtEnd& end);
    void gatherFigures();
    void emitEvent(ReplicaEvent::Kind kind, int replica);
    void requireReplica() const;
    void notice(Notice::Kind kind, std::string text);
    void flushEvents();

    const ServingShape& shape() const { return costs_.shape(); }
    /// True if all workers form a single replica. A generation then starts and ends with that replica.
    bool isModelParallel() const { return shape().workersOfReplica() > 1; }
    int replicaOf(std::size_t slot) const { return static_cast<int>(slot) / shape().workersOfReplica(); }
    bool isInput(std::size_t slot) const { return shape().stageOf(rankAt(slot)) == 0; }
    bool isOutput(std::size_t slot) const {
        return shape().stageOf(rankAt(slot)) == shape().stages - 1 && shape().tensorOf(rankAt(slot)) == 0;
    }
    static Rank rankAt(std::size_t slot) { return Rank{static_cast<std::int32_t>(slot)}; }
    /// True if the predicate holds for every slot of the replica.
    bool all(int replica, FunctionRef<bool(const Slot&)> is) const {
        const auto first = slots_.begin() + shape().firstOf(replica).value;
        return std::all_of(first, first + shape().workersOfReplica(), is);
    }
    bool hasAllMembers(int replica) const {
        return all(replica, [](const Slot& slot) { return slot.member.has_value(); });
    }
    bool isReady(int replica) const {
        return all(replica, [](const Slot& p) { return p.member && p.state == State::Serving; });
    }
    Replica& at(int replica) { return replicas_[static_cast<std::size_t>(replica)]; }
    RankLane& laneOf(std::size_t slot) const { return *lanes_[slot]; }
    RankLane& dispatcher() const { return *lanes_.back(); }

    const ServingInputs& run_;
    WorkerPool& pool_;
    WorkerInbox& inbox_;
    const ScopeExit stopWaking_;  ///< commands may outlive the inbox, even if the constructor throws
    const std::uint32_t runId_;
    const std::string spec_;
    const ServingCosts costs_;
    CoordinatorClock clock_;
    std::vector<std::unique_ptr<RankLane>> lanes_;  ///< by rank; the dispatcher's is the last
    std::vector<Slot> slots_;                       ///< by rank
    std::vector<Replica> replicas_;
    std::uint32_t generation_ = 0;  ///< the current one, or the next while the replica is down
    std::vector<MemberId> spares_;  ///< members without a slot
    std::deque<ReplicaEvent> events_;
    std::string losses_;  ///< describes the members that were lost
    Wall::time_point replacementDeadline_{}, lastFlush_{};
};

RemoteReplicas::RemoteReplicas(const ServingInputs& run, WorkerPool& pool, WorkerInbox& inbox,
                               std::uint32_t runId)
    : run_(run),
      pool_(pool),
      inbox_(inbox),
      stopWaking_([this] { run_.control.wakeOnCommand({}); }),
      runId_(runId),
      spec_(boost::json::serialize(toJson(settingsForWorkers(run.spec)))),
      costs_(run.spec, run.model),
      clock_(pool, Nanoseconds{0}, 1),
      slots_(static_cast<std::size_t>(run.spec.workers)),
      replicas_(static_cast<std::size_t>(shape().replicas)) {
    run.control.wakeOnCommand([&inbox] { inbox.wake(); });
    for (std::int32_t rank = 0; rank <= run.spec.workers; ++rank)
        lanes_.push_back(std::make_unique<RankLane>(clock_, rank, run.sink));
    inbox_.clear();  // drops messages about earlier runs
    const std::int64_t responseBytes = batchesAtOnce() * costs_.responseBytes(run.spec.batching.maxBatch);
    inbox_.allow(mostBytesOfRank(run.model.parameters()) + static_cast<std::size_t>(responseBytes));
    requireBatchFitsMessage();
    spares_ = pool.workers();
    // A member may have left just now, and its part of the model needs a replacement.
    for (std::size_t present = spares_.size(); isModelParallel() && present < slots_.size(); ++present)
        replacementDeadline_ = Wall::now() + pool_.startMember({});
    fillSlots();
    for (const MemberId member : spares_)
        pool_.order(member,
                    EndWorld{0, false, "this run already has " + counted(run.spec.workers, "worker")});
    awaitReady();
    events_.clear();  // the dispatcher assumes that all replicas start ready
    for (int replica = 0; replica < count(); ++replica)
        if (at(replica).down) emitEvent(ReplicaEvent::Kind::Failed, replica);
    clock_.resume();
}

RemoteReplicas::~RemoteReplicas() {
    for (Slot& slot : slots_) leave(slot, "the run is over");
}

void RemoteReplicas::requireBatchFitsMessage() const {
    constexpr std::int64_t kMaxBytes = 1'000'000'000;  // a little less than the protocol's 2^30
    const std::int64_t limit = kMaxBytes / costs_.requestBytes(1), wanted = run_.spec.batching.maxBatch;
    if (std::min(wanted, run_.spec.requests.count) > limit)
        throw BadInput(Problem{"serving.max_batch", std::to_string(wanted) + ", expected at most " +
                                                        std::to_string(limit) +
                                                        " for samples of this size when run_on is " +
                                                        std::string(nameOf(run_.spec.runOn))});
}

void RemoteReplicas::awaitReady() {
    const auto anyStarting = [&] {
        for (int replica = 0; replica < count(); ++replica)
            if (hasAllMembers(replica) && !isReady(replica)) return true;
        return false;
    };
    while (anyStarting() && !run_.control.stopToken().stop_requested())
        if (const auto message = inbox_.take(std::chrono::milliseconds(200))) take(*message);
    requireReplica();
}

void RemoteReplicas::fillSlots() {
    for (Slot& slot : slots_) {
        if (slot.member || spares_.empty()) continue;
        slot.member = spares_.front();
        slot.state = State::Idle;
        spares_.erase(spares_.begin());
    }
    startReplicas();
}

void RemoteReplicas::startReplicas() {
    const auto isIdle = [](const Slot& slot) { return slot.member && slot.state == State::Idle; };
    std::vector<bool> starts(slots_.size());
    for (std::size_t rank = 0; rank < slots_.size(); ++rank) starts[rank] = all(replicaOf(rank), isIdle);
    if (std::ranges::find(starts, true) == starts.end()) return;
    // The pool needs the full assignment of ranks, but running replicas are unaffected.
    std::vector<MemberId> members;
    std::vector<BeginWorld> world;
    for (std::size_t rank = 0; rank < slots_.size(); ++rank) {
        if (!slots_[rank].member) continue;
        members.push_back(*slots_[rank].member);
        BeginWorld& order = world.emplace_back();
        order.run = runId_;
        order.generation = generation_;
        order.rank = rankAt(rank);
        order.runBegan = clock_.began();
        order.stoodStill = clock_.stoodStill();
        order.shape = run_.model.input;
        order.normalisation = run_.model.normalisation();
        order.wantsSamples = isModelParallel() && run_.sink.wantsSamples();
    }
    pool_.arrange(members, world);
    for (std::size_t i = 0; i < world.size(); ++i) {
        const std::size_t rank = world[i].rank.index();
        if (!starts[rank]) continue;
        world[i].spec = spec_;
        if (!isModelParallel()) world[i].peers.clear();  // replicas are independent
        world[i].state = stateOfInitial(run_.weights);
        slots_[rank].state = State::Starting;
        pool_.order(members[i], std::move(world[i]));
    }
}

void RemoteReplicas::submit(int replica, RequestBatch batch) {
    if (at(replica).down) return;  // the dispatcher will see the failure
    const Samples& samples = run_.data.test;
    const Picoseconds now = clock_.now();
    const int workers = shape().workersOfReplica();
    const auto pending = std::make_shared<PendingBatch>(
        PendingBatch{{replica, batch, samples.size(), workers, now}, nanosecondsOf(now)});
    const std::vector<std::int64_t>& indices = pending->batch.samples;
    const std::size_t first = shape().firstOf(replica).index();
    for (std::size_t rank = first; rank < first + static_cast<std::size_t>(workers); ++rank) {
        InferenceRequest order;
        order.batch = batch.number;
        order.samples = std::ssize(indices);
        order.slowness = run_.faults.slowness(rankAt(rank), now);
        order.stoodStill = clock_.stoodStill();
        if (isInput(rank)) {
            if (samples.values.empty())
                copyFeatures(samples.pixels, samples.shape.features(), indices, order.pixels);
            copyFeatures(samples.values, samples.shape.features(), indices, order.values);
        }
        slots_[rank].pending.push_back(pending);
        pool_.order(*slots_[rank].member, std::move(order));
    }
}

void RemoteReplicas::drop(int replica) {
    for (std::size_t rank = 0; rank < slots_.size(); ++rank) {
        Slot& slot = slots_[rank];
        if (replicaOf(rank) != replica) continue;
        for (const auto& pending : slot.pending) pending->dropped = true;
        // Model-parallel ranks finish their batches, because their peers wait for the outputs.
        if (slot.member && !isModelParallel())
            pool_.order(*slot.member, StallInference{Nanoseconds{0}, true});
    }
}

void RemoteReplicas::stall(Rank worker, Picoseconds until) {
    const Slot& slot = slots_[worker.index()];
    if (slot.member)
        pool_.order(*slot.member, StallInference{nanosecondsOf(std::min(until, kLongestRun)), false});
}

std::optional<ReplicaEvent> RemoteReplicas::next(Picoseconds until) {
    constexpr Picoseconds kMaxWait = std::chrono::milliseconds(200);
    while (events_.empty() && !run_.control.stopToken().stop_requested()) {
        flushEvents();
        const Picoseconds remaining = std::clamp(until - clock_.now(), Picoseconds{0}, kMaxWait);
        if (const auto message = inbox_.take(nanosecondsOf(remaining)))
            take(*message);
        else if (clock_.now() >= until)
            return std::nullopt;
        if (events_.empty()) requireReplica();
    }
    if (events_.empty()) return std::nullopt;
    ReplicaEvent first = std::move(events_.front());
    events_.pop_front();
    return first;
}

bool RemoteReplicas::mayReturn() const {
    for (int replica = 0; replica < count(); ++replica)
        if (replicas_[static_cast<std::size_t>(replica)].down &&
            (hasAllMembers(replica) || Wall::now() < replacementDeadline_))
            return true;
    return false;
}

void RemoteReplicas::take(const MemberMessage& message) {
    const auto holds = [&](const Slot& slot) { return slot.member == message.member; };
    const auto found = std::ranges::find_if(slots_, holds);
    const auto slot = static_cast<std::size_t>(found - slots_.begin());
    if (std::holds_alternative<MemberJoined>(message.news)) {
        if (found == slots_.end() && std::ranges::find(spares_, message.member) == spares_.end())
            spares_.push_back(message.member);
        fillSlots();
    } else if (found == slots_.end()) {
        if (std::holds_alternative<MemberLost>(message.news)) std::erase(spares_, message.member);
    } else if (const auto* lost = std::get_if<MemberLost>(&message.news)) {
        removeMember(slot, "was lost: " + lost->why);
        if (++at(replicaOf(slot)).lostMembers <= kMaxRestarts)
            replacementDeadline_ = Wall::now() + pool_.startMember({});
        fillSlots();
    } else if (const auto* stall = std::get_if<LinkStalled>(&message.news)) {
        take(slot, RankFailed{CommError::Kind::PeerGone,
                              "the link between " + pool_.nameOf(message.member) + " and " +
                                  pool_.nameOf(stall->peer) + " stalled",
                              {}});
    } else {
        take(slot, std::get<RankReport>(message.news));
    }
}

void RemoteReplicas::take(std::size_t index, const RankReport& report) {
    if (const auto* end = std::get_if<StateAtEnd>(&report)) {
        onLeft(index, *end);
        startReplicas();
    } else if (!slots_[index].isActive()) {
        return;  // the report is from an earlier generation
    } else if (std::holds_alternative<WaitingForStep>(report)) {
        onReady(index);
    } else if (const auto* response = std::get_if<InferenceResponse>(&report)) {
        onResponse(index, *response);
    } else if (const auto* failure = std::get_if<RankFailed>(&report)) {
        onFailure(index, *failure);
    }
}

void RemoteReplicas::onReady(std::size_t index) {
    slots_[index].state = State::Serving;
    const int replica = replicaOf(index);
    if (!isReady(replica) || !std::exchange(at(replica).down, false)) return;
    notice(Notice::Kind::Information,
           (isModelParallel() ? "The model is complete again and" : pool_.nameOf(*slots_[index].member)) +
               " is now serving requests.");
    emitEvent(ReplicaEvent::Kind::Ready, replica);
}

void RemoteReplicas::onFailure(std::size_t index, const RankFailed& report) {
    const int replica = replicaOf(index);
    if (report.lost) {  // it lost a peer; the pool reports a lost member separately
        if (++at(replica).disconnects > kMaxRestarts)
            throw CommError(*report.lost, pool_.nameOf(*slots_[index].member) + ": " + report.why);
        return stopReplica(replica, report.why);
    }
    removeMember(index, "cannot serve: " + report.why);
    fillSlots();
}

void RemoteReplicas::onResponse(std::size_t index, const InferenceResponse& report) {
    Slot& slot = slots_[index];
    const auto isStale = [&](const PendingBatch& pending) {
        return pending.dropped && pending.number() != report.batch;
    };
    while (!slot.pending.empty() && isStale(*slot.pending.front())) slot.pending.pop_front();
    const std::int64_t positions = isOutput(index) ? run_.data.test.shape.positions : 0;
    if (slot.pending.empty() || slot.pending.front()->number() != report.batch ||
        std::ssize(report.answers) != std::ssize(slot.pending.front()->batch.samples) * positions) {
        leave(slot, "this worker sent a response that matches no request");
        removeMember(index, "sent a response that matches no request");
        return fillSlots();
    }
    const std::shared_ptr<PendingBatch> pending = std::move(slot.pending.front());
    slot.pending.pop_front();
    measure(index, *pending, report);
}

void RemoteReplicas::measure(std::size_t index, PendingBatch& pending, const InferenceResponse& report) {
    // Clamps the times, because the clocks of two machines never agree exactly.
    const Nanoseconds now = nanosecondsOf(clock_.now());
    const Nanoseconds arrived = std::clamp(report.arrived, pending.sent, now);
    const Nanoseconds began = std::clamp(report.began, arrived, now);
    const Nanoseconds ended = std::clamp(report.ended, began, now);
    RankLane& lane = laneOf(index);
    for (RankLane* each : {&lane, &dispatcher()}) each->recorder.at(static_cast<std::int32_t>(report.batch));
    const auto count = std::ssize(pending.batch.samples);
    ReplicaEvent& response = pending.batch.response;
    InFlightBatch::Work work{began, ended, std::min(report.computed, ended - began), {}};
    if (isInput(index)) {
        dispatcher().recordSend(lane, costs_.requestBytes(count), pending.sent, arrived);
        response.arrived = arrived;
    }
    if (isInput(index)) dispatcher().activity.transfers(pending.sent, arrived, lane.sequence.rank);
    if (isOutput(index)) dispatcher().activity.transfers(ended, now, lane.sequence.rank);
    if (!isModelParallel()) {
        lane.activity.transfers(pending.sent, arrived, dispatcher().sequence.rank);
        lane.activity.computes(began, ended, [&](const ExchangePart& part) { lane.recorder.publish(part); });
        lane.recorder.record(Phase::Forward, began, ended);
        lane.activity.transfers(ended, now, dispatcher().sequence.rank);
    }
    if (isOutput(index)) {
        lane.recordSend(dispatcher(), costs_.responseBytes(count), ended, now);
        work.accuracy = accuracyPerSample(run_.data.test, pending.batch.samples, report.answers);
    }
    if (!pending.batch.add(std::move(work))) return;
    Replica& replica = at(replicaOf(index));
    replica.lostMembers = replica.disconnects = 0;
    if (pending.dropped) return;
    response.arrived = std::min(response.arrived, response.began);  // tensor ranks receive the inputs in turn
    events_.push_back(std::move(response));
}

void RemoteReplicas::RankLane::recordSend(RankLane& to, std::int64_t bytes, Nanoseconds begin,
                                          Nanoseconds end) {
    const std::int64_t wire = bytes + kFrameHeader;
    sentTo[to.sequence.rank] += {bytes, wire, 1};
    to.recorder.delivered({.from = sequence.rank,
                           .to = to.sequence.rank,
                           .payloadBytes = bytes,
                           .wireBytes = wire,
                           .begin = begin,
                           .end = end});
}

void RemoteReplicas::RankLane::add(const RankFigures& own) {
    for (std::size_t phase = 0; phase < kBuiltInPhases; ++phase) ownSeconds[phase] += own.phaseSeconds[phase];
    ownTransferSeconds += transferSecondsOf(own);
    for (const auto& [to, traffic] : own.sentTo) sentTo[to] += traffic;
}

ServingRankFigures RemoteReplicas::RankLane::figures(Picoseconds now) {
    recorder.flush();
    ServingRankFigures figures{recorder.seconds(), sentTo,
                               ownTransferSeconds + activity.finish(now, [](const ExchangePart&) {})};
    for (std::size_t phase = 0; phase < kBuiltInPhases; ++phase)
        figures.phaseSeconds[phase] += ownSeconds[phase];
    return figures;
}

void RemoteReplicas::removeMember(std::size_t index, const std::string& why) {
    Slot& slot = slots_[index];
    const std::string text = pool_.nameOf(*slot.member) + " " + why;
    losses_ += (losses_.empty() ? "" : ", ") + text;
    notice(Notice::Kind::Warning,
           text + (isModelParallel()      ? ". The other workers are waiting for a replacement."
                   : slot.pending.empty() ? "."
                                          : ". Its requests are retried on other replicas."));
    slot.member.reset();
    stopReplica(replicaOf(index), text);
}

void RemoteReplicas::stopReplica(int replica, const std::string& why) {
    for (std::size_t rank = 0; rank < slots_.size(); ++rank) {
        if (replicaOf(rank) != replica) continue;
        slots_[rank].pending.clear();
        leave(slots_[rank], why);
    }
    if (isModelParallel()) ++generation_;
    if (!std::exchange(at(replica).down, true)) emitEvent(ReplicaEvent::Kind::Failed, replica);
}

void RemoteReplicas::leave(Slot& slot, const std::string& why) {
    if (!slot.isActive()) return;
    slot.state = State::Leaving;
    pool_.order(*slot.member, EndWorld{generation_, false, why});
}

void RemoteReplicas::onLeft(std::size_t index, const StateAtEnd& end) {
    if (slots_[index].state != State::Leaving) return;
    slots_[index].state = State::Idle;
    laneOf(index).add(end.figures);
}

void RemoteReplicas::emitEvent(ReplicaEvent::Kind kind, int replica) {
    ReplicaEvent& event = events_.emplace_back();
    event.kind = kind;
    event.replica = replica;
}

void RemoteReplicas::requireReplica() const {
    if (Wall::now() < replacementDeadline_) return;
    for (int replica = 0; replica < count(); ++replica)
        if (hasAllMembers(replica)) return;
    throw CommError(
        CommError::Kind::PeerGone,
        (losses_.empty() ? std::string("all workers have disconnected") : losses_) +
            (isModelParallel() ? ", and the other workers cannot serve without its part of the model"
                               : ", and no workers are left"));
}

void RemoteReplicas::notice(Notice::Kind kind, std::string text) {
    Notice event{.stamp = {}, .kind = kind, .text = std::move(text)};
    event.stamp.at = nanosecondsOf(clock_.now());
    run_.sink.publish(event);
}

/// Publishes the recorded events, at most ten times a second.
void RemoteReplicas::flushEvents() {
    if (Wall::now() - lastFlush_ < std::chrono::milliseconds(100)) return;
    lastFlush_ = Wall::now();
    for (const auto& lane : lanes_) lane->recorder.flush();
}

/// Model-parallel ranks report their metrics when they leave.
void RemoteReplicas::gatherFigures() {
    for (Slot& slot : slots_) leave(slot, "the run is over");
    const auto due = Wall::now() + timeouts().lastMetrics;
    const auto isLeaving = [](const Slot& slot) { return slot.member && slot.state == State::Leaving; };
    while (std::ranges::any_of(slots_, isLeaving) && Wall::now() < due) {
        const auto message = inbox_.take(std::chrono::milliseconds(100));
        if (!message) continue;
        const auto slot = std::ranges::find(slots_, std::optional(message->member), &Slot::member);
        if (slot == slots_.end()) continue;
        if (std::holds_alternative<MemberLost>(message->news)) slot->member.reset();
        const auto* report = std::get_if<RankReport>(&message->news);
        const auto* end = report ? std::get_if<StateAtEnd>(report) : nullptr;
        if (end) onLeft(static_cast<std::size_t>(slot - slots_.begin()), *end);
    }
}

std::vector<ServingRankFigures> RemoteReplicas::figures() {
    if (isModelParallel()) gatherFigures();
    std::vector<ServingRankFigures> figures;
    for (const auto& lane : lanes_) figures.push_back(lane->figures(clock_.now()));
    return figures;
}

}  // namespace

std::unique_ptr<Replicas> makeRemoteReplicas(const ServingInputs& run, WorkerPool& pool, WorkerInbox& inbox,
                                             std::uint32_t runId) {
    return std::make_unique<RemoteReplicas>(run, pool, inbox, runId);
}

}  // namespace rondo
