#include "engine/serving/virtual_replicas.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <queue>
#include <stdexcept>

#include "engine/base/random.h"
#include "engine/comm/control/pace.h"
#include "engine/comm/virtual_time/network_model.h"
#include "engine/comm/virtual_time/wire_time.h"
#include "engine/serving/replica_activity.h"
#include "engine/serving/serving_costs.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

class VirtualReplicas final : public Replicas {
  public:
    VirtualReplicas(const ServingInputs& run, std::vector<float> right);

    int count() const override { return shape_.replicas; }
    int batchesAtOnce() const override { return shape_.stages + 1; }
    Picoseconds now() const override { return now_; }
    bool enterStep(Step step) override;
    void submit(int replica, RequestBatch batch) override;
    void drop(int replica) override;
    void stall(Rank worker, Picoseconds until) override;
    std::optional<ReplicaEvent> next(Picoseconds until) override;
    std::vector<ServingRankFigures> figures() override;

  private:
    /// A batch on its way; its place in `underWay_` is used again.
    struct UnderWay {
        RequestBatch batch;
        ReplicaEvent news;
        int pending = 0;  ///< happenings that will come to it
        int missing = 0;  ///< messages until all ranks of a stage have it
        bool free = true, dropped = false;
    };
    struct Happening {
        enum class What : std::uint8_t { Reaches, There, Computed, Released } what;
        Picoseconds time;
        std::uint64_t order;
        std::int32_t batch;
        Rank at, from{kNone};
        NetworkModel::Departure departure{};
        std::int64_t bytes = 0;
        bool operator>(const Happening& other) const {
            return time != other.time ? time > other.time : order > other.order;
        }
    };
    /// The ranks that compute the same layers together: one, or all that share them.
    struct Stage {
        std::deque<std::int32_t> waiting;
        std::int32_t computing = kNone;
        Picoseconds heldUntil{0};
    };

    std::size_t stageOf(Rank worker) const {
        return worker.index() / static_cast<std::size_t>(shape_.tensor);
    }
    bool isLast(Rank worker) const { return shape_.stageOf(worker) + 1 == shape_.stages; }
    void push(Happening happening);
    void happen(const Happening& happening);
    void send(Rank from, Rank to, std::int64_t bytes, std::int32_t batch);
    void receive(const Happening& message);
    void arrive(Rank at, std::int32_t batch);
    void begin(std::size_t stage);
    void end(std::size_t stage, std::int32_t batch);
    void answered(std::int32_t batch);
    void vanish(int replica);
    std::int32_t freePlace();
    Picoseconds sumOverRanks(Rank first, std::int64_t samples, Picoseconds from, std::int64_t step);
    bool paceTo(Picoseconds time);
    void tell(Rank rank, Picoseconds at, auto event);
    void tellPart(Rank worker, const ExchangePart& part, std::int64_t step);
    void flush() const;

    const ServingInputs& run_;
    const std::vector<float> right_;
    const ServingCosts costs_;
    const ServingShape shape_;
    const Rank dispatcher_;
    NetworkModel network_;
    Picoseconds now_{0};
    std::priority_queue<Happening, std::vector<Happening>, std::greater<>> happenings_;
    std::uint64_t order_ = 0;
    std::vector<UnderWay> underWay_;
    std::vector<std::int32_t> freePlaces_;
    std::vector<Stage> stages_;
    std::deque<ReplicaEvent> news_;
    std::vector<ServingRankFigures> figures_;
    std::vector<ReplicaActivity> activity_;  ///< by rank
    Pace pace_;
    std::uint64_t commandsSeen_ = ~std::uint64_t{0};
    const bool told_;                    ///< whether spans and messages are wanted
    mutable std::vector<Event> events_;  ///< not yet published
};

VirtualReplicas::VirtualReplicas(const ServingInputs& run, std::vector<float> right)
    : run_(run),
      right_(std::move(right)),
      costs_(run.spec, run.model),
      shape_(costs_.shape()),
      dispatcher_{static_cast<std::int32_t>(run.spec.workers)},
      network_(linksInEffect(run.spec), dispatcher_.value + 1, static_cast<std::uint64_t>(run.spec.seed),
               &run.faults, 1),
      stages_(static_cast<std::size_t>(shape_.replicas * shape_.stages)),
      figures_(static_cast<std::size_t>(dispatcher_.value) + 1),
      activity_(figures_.size()),
      told_(run.sink.wantsSamples()) {}

void VirtualReplicas::tell(Rank rank, Picoseconds at, auto event) {
    if (!told_) return;
    event.stamp.rank = rank;
    event.stamp.at = nanosecondsOf(at);
    events_.emplace_back(std::move(event));
    constexpr std::size_t kAtOnce = 256;
    if (events_.size() >= kAtOnce || pace_.limits()) flush();
}

void VirtualReplicas::tellPart(Rank worker, const ExchangePart& part, std::int64_t step) {
    if (!told_ || nanosecondsOf(part.begin) == nanosecondsOf(part.end)) return;
    tell(worker, part.end,
         Span{.phase = part.transfer ? Phase::Synchronise : Phase::Wait,
              .step = static_cast<std::int32_t>(step),
              .begin = nanosecondsOf(part.begin),
              .peer = part.transfer ? Rank{kNone} : part.peer,
              .transferOnly = part.transfer});
}

void VirtualReplicas::flush() const {
    if (!events_.empty()) run_.sink.publish(std::span<Event>(events_));
    events_.clear();
}

void VirtualReplicas::push(Happening happening) {
    if (happening.time > kLongestRun)
        throw std::runtime_error(
            "the run would exceed the limit of 50 days of simulated time; use fewer requests or a faster "
            "device");
    happening.order = order_++;
    if (happening.batch != kNone) ++underWay_[static_cast<std::size_t>(happening.batch)].pending;
    happenings_.push(happening);
}

std::int32_t VirtualReplicas::freePlace() {
    if (freePlaces_.empty()) {
        underWay_.emplace_back();
        return static_cast<std::int32_t>(underWay_.size()) - 1;
    }
    const std::int32_t place = freePlaces_.back();
    freePlaces_.pop_back();
    return place;
}

void VirtualReplicas::submit(int replica, RequestBatch batch) {
    const std::int32_t place = freePlace();
    UnderWay& asked = underWay_[static_cast<std::size_t>(place)];
    asked = {.batch = std::move(batch), .missing = shape_.tensor, .free = false};
    asked.news.replica = replica;
    asked.news.batch = asked.batch.number;
    const std::int64_t bytes = costs_.requestBytes(std::ssize(asked.batch.requests));
    const Rank first = shape_.firstOf(replica);
    for (int i = 0; i < shape_.tensor; ++i) send(dispatcher_, Rank{first.value + i}, bytes, place);
}

void VirtualReplicas::send(Rank from, Rank to, std::int64_t bytes, std::int32_t batch) {
    UnderWay& sent = underWay_[static_cast<std::size_t>(batch)];
    if (sent.free || sent.dropped) return;  // the link to another rank of its replica is cut for good
    const NetworkModel::Departure departure = network_.depart(from, to, bytes, now_);
    if (departure.lost()) return vanish(sent.news.replica);
    figures_[from.index()].sentTo[to] += {bytes, bytes, 1};
    activity_[from.index()].transfers(departure.begin, departure.begin + wireTimeOf(departure), to);
    push({Happening::What::Reaches, departure.arrival, 0, batch, to, from, departure, bytes});
}

/// No message reaches it any more.
void VirtualReplicas::vanish(int replica) {
    drop(replica);
    ReplicaEvent news;
    news.kind = ReplicaEvent::Kind::Failed;
    news.replica = replica;
    news_.push_back(news);
}

void VirtualReplicas::drop(int replica) {
    const auto first = static_cast<std::size_t>(replica) * static_cast<std::size_t>(shape_.stages);
    for (std::size_t i = first; i < first + static_cast<std::size_t>(shape_.stages); ++i) {
        stages_[i].waiting.clear();
        stages_[i].computing = kNone;
    }
    for (std::size_t place = 0; place < underWay_.size(); ++place) {
        UnderWay& batch = underWay_[place];
        if (batch.free || batch.dropped || batch.news.replica != replica) continue;
        batch.dropped = true;
        if (batch.pending > 0) continue;
        batch.free = true;
        freePlaces_.push_back(static_cast<std::int32_t>(place));
    }
}

void VirtualReplicas::stall(Rank worker, Picoseconds until) {
    Stage& stage = stages_[stageOf(worker)];
    stage.heldUntil = std::max(stage.heldUntil, until);
    push({Happening::What::Released, std::max(now_, until), 0, kNone, worker});
}

void VirtualReplicas::happen(const Happening& happening) {
    if (happening.batch != kNone) {
        UnderWay& batch = underWay_[static_cast<std::size_t>(happening.batch)];
        --batch.pending;
        if (batch.dropped) {
            if (batch.pending > 0) return;
            batch.free = true;
            freePlaces_.push_back(happening.batch);
            return;
        }
    }
    switch (happening.what) {
        case Happening::What::Reaches:
            receive(happening);
            break;
        case Happening::What::There:
            arrive(happening.at, happening.batch);
            break;
        case Happening::What::Computed:
            end(stageOf(happening.at), happening.batch);
            break;
        case Happening::What::Released:
            begin(stageOf(happening.at));
            break;
    }
}

/// Its first byte is at the card.
void VirtualReplicas::receive(const Happening& message) {
    const Picoseconds there = network_.arrive(message.at, message.departure);
    activity_[message.at.index()].transfers(there - wireTimeOf(message.departure), there, message.from);
    push({Happening::What::There, there, 0, message.batch, message.at});
    Message told;
    told.from = message.from;
    told.to = message.at;
    told.payloadBytes = told.wireBytes = message.bytes;
    told.step = static_cast<std::int32_t>(underWay_[static_cast<std::size_t>(message.batch)].batch.number);
    told.begin = nanosecondsOf(message.departure.begin);
    told.carries = Carries::Activations;
    tell(message.at, there, told);
}

void VirtualReplicas::arrive(Rank at, std::int32_t place) {
    if (at == dispatcher_) return answered(place);
    UnderWay& batch = underWay_[static_cast<std::size_t>(place)];
    if (--batch.missing > 0) return;
    if (shape_.stageOf(at) == 0) batch.news.arrived = now_;
    stages_[stageOf(at)].waiting.push_back(place);
    begin(stageOf(at));
}

void VirtualReplicas::begin(std::size_t index) {
    Stage& stage = stages_[index];
    if (stage.computing != kNone || stage.waiting.empty() || now_ < stage.heldUntil) return;
    stage.computing = stage.waiting.front();
    stage.waiting.pop_front();
    UnderWay& batch = underWay_[static_cast<std::size_t>(stage.computing)];
    const Rank first{static_cast<std::int32_t>(index) * shape_.tensor};
    if (shape_.stageOf(first) == 0) batch.news.began = now_;
    const auto samples = std::ssize(batch.batch.requests);
    Picoseconds longest{0};
    for (int i = 0; i < shape_.tensor; ++i) {
        const Rank worker{first.value + i};
        const double slowness = run_.faults.slowness(worker, now_);
        Picoseconds time = costs_.compute(worker, samples);
        if (slowness != 1) time = picosecondsOf(secondsOf(time) * slowness);
        longest = std::max(longest, time);
        batch.news.computed += time;
        figures_[worker.index()].phaseSeconds[static_cast<std::size_t>(Phase::Forward)] += secondsOf(time);
        activity_[worker.index()].computes(
            now_, now_ + time, [&](const ExchangePart& part) { tellPart(worker, part, batch.batch.number); });
        Span span;
        span.step = static_cast<std::int32_t>(batch.batch.number);
        span.begin = nanosecondsOf(now_);
        tell(worker, now_ + time, span);
    }
    const Picoseconds done = sumOverRanks(first, samples, now_ + longest, batch.batch.number);
    push({Happening::What::Computed, done, 0, stage.computing, first});
}

/// When the ranks from `first` on have summed all outputs that they hold slices of: a ring all-reduce of
/// each, 2(T − 1) messages of a T-th from rank to rank.
Picoseconds VirtualReplicas::sumOverRanks(Rank first, std::int64_t samples, Picoseconds from,
                                          std::int64_t step) {
    const int ranks = shape_.tensor;
    if (ranks == 1) return from;
    Picoseconds end = from;
    const std::int64_t rounds = 2 * (std::int64_t{ranks} - 1);
    for (const std::int64_t elements : costs_.sums()) {
        const std::int64_t bytes = (elements * samples + ranks - 1) / ranks * 4;
        Picoseconds slowest{0};
        for (int i = 0; i < ranks; ++i) {
            const Rank rank{first.value + i}, next{first.value + (i + 1) % ranks};
            const double slowness = run_.faults.slowness(rank, next, end);
            slowest =
                std::max(slowest, picosecondsOf(secondsOf(network_.idleTime(rank, next, bytes)) * slowness));
            figures_[rank.index()].sentTo[next] += {rounds * bytes, rounds * bytes, rounds};
        }
        const Picoseconds began = end;
        end += rounds * slowest;
        for (int i = 0; i < ranks; ++i) {
            Message message;
            message.from = Rank{first.value + i};
            message.to = Rank{first.value + (i + 1) % ranks};
            message.payloadBytes = message.wireBytes = rounds * bytes;
            message.step = static_cast<std::int32_t>(step);
            message.begin = nanosecondsOf(began);
            message.carries = Carries::PartialSums;
            activity_[message.to.index()].transfers(began, end, message.from);
            tell(message.to, end, message);
        }
    }
    return end;
}

void VirtualReplicas::end(std::size_t index, std::int32_t place) {
    stages_[index].computing = kNone;
    UnderWay& batch = underWay_[static_cast<std::size_t>(place)];
    const auto samples = std::ssize(batch.batch.requests);
    const Rank worker{static_cast<std::int32_t>(index) * shape_.tensor};
    batch.missing = 1;
    if (isLast(worker)) {
        batch.news.ended = now_;
        send(worker, dispatcher_, costs_.responseBytes(samples), place);
    } else {
        send(worker, Rank{worker.value + 1}, costs_.passedOnBytes(worker, samples), place);
    }
    begin(index);
}

void VirtualReplicas::answered(std::int32_t place) {
    UnderWay& batch = underWay_[static_cast<std::size_t>(place)];
    if (!right_.empty())
        for (const std::int32_t request : batch.batch.requests)
            batch.news.accuracy.push_back(right_[static_cast<std::size_t>(request) % right_.size()]);
    news_.push_back(std::move(batch.news));
    batch.free = true;
    freePlaces_.push_back(place);
}

bool VirtualReplicas::enterStep(Step step) {
    bool stood = false;
    for (;;) {
        const std::uint64_t seen = run_.control.commands();
        const RunControl::Gate gate = run_.control.tryEnter(Rank{0}, step);
        if (gate == RunControl::Gate::End) return false;
        if (gate == RunControl::Gate::Open) break;
        flush();
        stood = true;
        run_.control.waitForCommand(seen);
    }
    if (stood) pace_.restart(now_);
    return true;
}

/// Waits until the wall clock allows this time. False: the run is to stop.
bool VirtualReplicas::paceTo(Picoseconds time) {
    for (bool frozen = false;;) {
        const std::uint64_t seen = run_.control.commands();
        if (seen != commandsSeen_) pace_.set(run_.control.speed(), now_);
        commandsSeen_ = seen;
        if (run_.control.stopToken().stop_requested()) return false;
        if (run_.control.frozen()) {
            flush();
            frozen = true;
            run_.control.waitForCommand(seen);
            continue;
        }
        if (frozen) pace_.restart(now_);
        frozen = false;
        if (!pace_.limits() || pace_.due(time) <= Pace::Wall::now()) return true;
        if (!run_.control.waitForCommandUntil(seen, pace_.due(time))) return true;
    }
}

std::optional<ReplicaEvent> VirtualReplicas::next(Picoseconds until) {
    while (news_.empty()) {
        const bool happens = !happenings_.empty() && happenings_.top().time <= until;
        const Picoseconds time = std::max(now_, happens ? happenings_.top().time : until);
        if (!paceTo(time)) return std::nullopt;
        now_ = time;
        if (!happens) return std::nullopt;
        const Happening happening = happenings_.top();
        happenings_.pop();
        happen(happening);
    }
    ReplicaEvent news = std::move(news_.front());
    news_.pop_front();
    return news;
}

std::vector<ServingRankFigures> VirtualReplicas::figures() {
    for (Rank rank{0}; rank <= dispatcher_; ++rank.value)
        figures_[rank.index()].transferSeconds =
            activity_[rank.index()].finish(now_, [&](const ExchangePart& part) {
                if (rank != dispatcher_) tellPart(rank, part, kNone);
            });
    flush();
    return figures_;
}

}  // namespace

std::unique_ptr<Replicas> makeVirtualReplicas(const ServingInputs& run, std::vector<float> right) {
    return std::make_unique<VirtualReplicas>(run, std::move(right));
}

}  // namespace rondo
