#include "engine/serving/dispatcher.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <utility>

#include "engine/base/plain_number.h"
#include "engine/base/random.h"
#include "engine/base/text.h"
#include "engine/serving/elastic_number.h"
#include "engine/serving/replica_table.h"
#include "engine/serving/serving_faults.h"
#include "engine/serving/serving_meter.h"
#include "engine/serving/serving_parts.h"

namespace rondo {

namespace {

class Dispatcher {
  public:
    Dispatcher(const ServingInputs& run, FaultPlan& faults, std::vector<Picoseconds> arrivals,
               Replicas& replicas);
    ServingOutcome serve();

  private:
    using Replica = ReplicaTable::Replica;
    using State = ReplicaTable::State;
    using Batch = ReplicaTable::Batch;
    using Queue = std::deque<std::int32_t>;

    // What time brings.
    void advance();
    void takeArrivals();
    void watchReplicas();
    void watch(int replica);
    void followLoad();
    Picoseconds nextMoment() const;
    // Requests.
    void join(std::int32_t request);
    bool fills(const Queue& queue) const { return std::ssize(queue) >= batching_.maxBatch; }
    Picoseconds leavesAt(const Queue& queue) const { return since_[index(queue.front())] + longestWait_; }
    int nextToAsk() const;
    bool send();
    void submit(int replica);
    Batch batchFrom(Queue& queue);
    void hear(const ReplicaEvent& news);
    void hearAnswer(const ReplicaEvent& news);
    // Replicas.
    void startUp(int replica, Picoseconds takes);
    void makeReady(int replica);
    /// What it was asked is asked again, and what waits for it waits for others.
    void lose(int replica);
    bool strike(int replica);

    bool shared() const { return options_.queues == Queues::Shared; }
    int inUse() const { return elastic_.inUse(waiting(), table_.ready()); }
    std::int64_t waiting() const { return queued_ + table_.waiting(); }
    ServingMeter::State state() const;
    std::string overloadText() const;
    ServingOutcome outcome(RunState state, std::string problem);
    static std::size_t index(std::int32_t request) { return static_cast<std::size_t>(request); }

    const ServingInputs& run_;
    const std::vector<Picoseconds> arrivals_;
    Replicas& replicas_;
    const BatchingSpec& batching_;
    const ReplicaServing options_;  ///< as by default where there is one replica
    const ServingShape shape_;
    const Picoseconds longestWait_;
    Random random_;
    ServingMeter meter_;
    ServingFaults faults_;
    ElasticNumber elastic_;

    Picoseconds now_{0};
    std::size_t arrived_ = 0;
    std::int64_t answered_ = 0, askedAgain_ = 0, queued_ = 0, batches_ = 0;
    Queue queue_;  ///< the shared one; else of requests that came while no replica was ready
    std::vector<Picoseconds> since_;                    ///< that each request waits
    std::map<std::int32_t, Picoseconds> waitedBefore_;  ///< they were asked again
    std::vector<float> right_;
    ReplicaTable table_;
    double machineSeconds_ = 0, readySeconds_ = 0;
};

Dispatcher::Dispatcher(const ServingInputs& run, FaultPlan& faults, std::vector<Picoseconds> arrivals,
                       Replicas& replicas)
    : run_(run),
      arrivals_(std::move(arrivals)),
      replicas_(replicas),
      batching_(run.spec.batching),
      options_(std::holds_alternative<ReplicaServing>(run.spec.serving)
                   ? std::get<ReplicaServing>(run.spec.serving)
                   : ReplicaServing{}),
      shape_(servingShape(run.spec)),
      longestWait_(picosecondsOf(batching_.maxWaitMs * 1e-3)),
      random_(seedFor(static_cast<std::uint64_t>(run.spec.seed), "dispatcher")),
      meter_(run.sink, arrivals_.back(), run.spec.runOn == RunOn::Virtual),
      faults_(run, faults),
      elastic_(options_.elastic),
      since_(arrivals_),
      table_(replicas.count(),
             {.atOnce = static_cast<std::size_t>(replicas.batchesAtOnce()),
              .ahead = replicas.ahead(),
              .maxBatch = batching_.maxBatch,
              .longestWait = longestWait_,
              .idleTime = picosecondsOf(options_.elastic.idleSeconds)},
             since_) {
    if (!run.weights.empty()) right_.resize(arrivals_.size());
    const int first = elastic_.follows() ? static_cast<int>(options_.elastic.least) : table_.count();
    for (int replica = 0; replica < first; ++replica) makeReady(replica);
}

ServingOutcome Dispatcher::serve() {
    while (answered_ < std::ssize(arrivals_)) {
        advance();
        takeArrivals();
        if (queued_ > batching_.maxQueue) return outcome(RunState::Stopped, overloadText());
        watchReplicas();
        if (table_.running() == 0 && !replicas_.mayReturn())
            return outcome(RunState::Failed, "no workers are left to serve requests");
        if (!send()) return outcome(RunState::Stopped, {});
        if (now_ >= meter_.nextAt()) meter_.publish(state());
        const std::optional<ReplicaEvent> news = replicas_.next(nextMoment());
        if (run_.control.stopToken().stop_requested()) return outcome(RunState::Stopped, {});
        if (news) hear(*news);
    }
    return outcome(RunState::Finished, {});
}

void Dispatcher::advance() {
    const Picoseconds now = replicas_.now();
    const double passed = secondsOf(now - now_) * shape_.workersOfReplica();
    machineSeconds_ += passed * table_.running();
    readySeconds_ += passed * table_.ready();
    now_ = now;
}

void Dispatcher::takeArrivals() {
    while (arrived_ < arrivals_.size() && arrivals_[arrived_] <= now_) {
        ++queued_;
        join(static_cast<std::int32_t>(arrived_++));
    }
}

void Dispatcher::join(std::int32_t request) {
    if (shared() || table_.ready() == 0) return queue_.push_back(request);
    const int used = inUse();
    const int chosen = options_.queues == Queues::Random
                           ? table_.ready(random_.below(static_cast<std::uint64_t>(used)))
                           : table_.shortest(used);
    table_.change(chosen, [&](Replica& replica) { replica.queue.push_back(request); });
}

void Dispatcher::startUp(int number, Picoseconds takes) {
    table_.change(number, [&](Replica& replica) {
        replica.state = State::Starting;
        replica.readyAt = now_ + takes;
    });
}

void Dispatcher::makeReady(int number) {
    table_.change(number, [&](Replica& replica) {
        replica.state = State::Ready;
        replica.idleSince = now_;
        if (options_.mtbfSeconds > 0)
            replica.vanishesAt =
                now_ + picosecondsOf(-std::log(1 - random_.uniform()) * options_.mtbfSeconds);
    });
    // Requests that came while there was none.
    if (shared()) return;
    for (const std::int32_t request : std::exchange(queue_, {})) join(request);
}

void Dispatcher::watchReplicas() {
    if (faults_.due(now_)) {
        for (int replica = 0; replica < table_.count(); ++replica) {
            if (table_[replica].state == State::Ready) strike(replica);
            watch(replica);
        }
    } else {
        const auto due = [&](int from) {
            return table_.firstDue(now_, from, elastic_.mayEnd(table_.running()));
        };
        for (int replica = due(0); replica != kNone; replica = due(replica + 1)) watch(replica);
    }
    if (elastic_.follows()) followLoad();
}

/// Changes it if its time has come.
void Dispatcher::watch(int number) {
    const Replica& replica = table_[number];
    if (replica.state == State::Starting && replica.readyAt <= now_) makeReady(number);
    if (replica.state == State::Ready && replica.vanishesAt <= now_) {
        replicas_.drop(number);
        lose(number);
        startUp(number, picosecondsOf(options_.elastic.startupSeconds));
    }
    if (elastic_.mayEnd(table_.running()) && table_.endsBy(number, now_))
        table_.change(number, [](Replica& ending) { ending.state = State::Off; });
}

/// Starts as many as the queue needs now; those that start up already count.
void Dispatcher::followLoad() {
    const std::int64_t waits = waiting();
    while (table_.firstOff() != kNone && elastic_.needsAnother(waits, table_.running()))
        startUp(table_.firstOff(), picosecondsOf(options_.elastic.startupSeconds));
}

Picoseconds Dispatcher::nextMoment() const {
    Picoseconds next = std::min(kLongestRun, meter_.nextAt());
    // Looks again soon whether a machine may still return.
    if (table_.running() == 0) next = std::min<Picoseconds>(next, now_ + std::chrono::milliseconds(100));
    if (arrived_ < arrivals_.size()) next = std::min(next, arrivals_[arrived_]);
    next = std::min({next, faults_.nextAt(), table_.nextDue(elastic_.mayEnd(table_.running()))});
    if (!shared()) {
        next = std::min(next, table_.nextToSend());
    } else if (!queue_.empty()) {
        const int free = table_.soonestFree(inUse());
        if (free != kNone && table_.idle(free)) next = std::min(next, leavesAt(queue_));
    }
    return std::max(next, now_);
}

int Dispatcher::nextToAsk() const {
    if (!shared()) return table_.firstToSend(now_);
    if (queue_.empty()) return kNone;
    const int free = table_.soonestFree(inUse());
    if (free == kNone || fills(queue_)) return free;
    return table_.idle(free) && leavesAt(queue_) <= now_ ? free : kNone;
}

bool Dispatcher::send() {
    for (int replica = nextToAsk(); replica != kNone; replica = nextToAsk()) {
        if (!replicas_.enterStep(Step{static_cast<std::int32_t>(batches_)})) return false;
        if (strike(replica)) submit(replica);
    }
    return true;
}

void Dispatcher::submit(int number) {
    table_.change(number, [&](Replica& replica) {
        Batch batch = batchFrom(shared() ? queue_ : replica.queue);
        if (replica.asked.empty()) replica.began = now_;
        ++replica.step;
        replicas_.submit(number, {batch.number, batch.requests});
        replica.asked.push_back(std::move(batch));
    });
}

ReplicaTable::Batch Dispatcher::batchFrom(Queue& queue) {
    const auto count = std::min<std::ptrdiff_t>(std::ssize(queue), batching_.maxBatch);
    Batch batch{batches_++, {queue.begin(), queue.begin() + count}, now_};
    queue.erase(queue.begin(), queue.begin() + count);
    queued_ -= count;
    return batch;
}

void Dispatcher::hear(const ReplicaEvent& news) {
    advance();
    switch (news.kind) {
        case ReplicaEvent::Kind::Completed:
            return hearAnswer(news);
        case ReplicaEvent::Kind::Failed:
            return lose(news.replica);
        case ReplicaEvent::Kind::Ready:
            if (table_[news.replica].state == State::Lost) makeReady(news.replica);
    }
}

void Dispatcher::hearAnswer(const ReplicaEvent& news) {
    const auto& asked = table_[news.replica].asked;
    if (asked.empty() || asked.front().number != news.batch) return;  // it was dropped
    Batch batch;
    table_.change(news.replica, [&](Replica& replica) {
        batch = std::move(replica.asked.front());
        replica.asked.pop_front();
        replica.lasts = news.ended - news.began;
        replica.began = news.ended;
        if (replica.asked.empty()) replica.idleSince = now_;
    });
    const auto count = std::ssize(batch.requests);
    const Picoseconds back = news.back.value_or(now_);
    meter_.answered({count, news.computed});
    for (std::size_t i = 0; i < batch.requests.size(); ++i) {
        const std::int32_t request = batch.requests[i];
        Picoseconds waited = batch.asked - since_[index(request)] + news.began - news.arrived;
        if (const auto before = waitedBefore_.find(request); before != waitedBefore_.end())
            waited += before->second;
        meter_.answered(back - arrivals_[index(request)], waited);
        if (i < news.accuracy.size() && !right_.empty()) right_[index(request)] = news.accuracy[i];
    }
    answered_ += count;
    elastic_.answered(secondsOf(news.ended - news.began) / static_cast<double>(count));
}

void Dispatcher::lose(int number) {
    Queue again, waiting;
    table_.change(number, [&](Replica& replica) {
        replica.state = State::Lost;
        for (const Batch& batch : std::exchange(replica.asked, {}))
            for (const std::int32_t request : batch.requests) {
                waitedBefore_[request] += batch.asked - since_[index(request)];
                since_[index(request)] = now_;
                again.push_back(request);
            }
        waiting = std::exchange(replica.queue, {});
    });
    askedAgain_ += std::ssize(again);
    queued_ += std::ssize(again);
    if (shared()) {
        queue_.insert(queue_.begin(), again.begin(), again.end());
        return;
    }
    again.insert(again.end(), waiting.begin(), waiting.end());
    for (const std::int32_t request : again) join(request);
}

/// Lets the faults strike that are due where it takes a batch. False: it takes none now.
bool Dispatcher::strike(int number) {
    const Rank first = shape_.firstOf(number);
    for (int w = 0; w < shape_.workersOfReplica(); ++w) {
        const Rank worker{first.value + w};
        for (const FaultSpec& fault : faults_.strike(worker, Step{table_[number].step}, now_)) {
            const Picoseconds away = picosecondsOf(fault.forSeconds.value_or(0));
            if (fault.kind == FaultKind::Pause) replicas_.stall(worker, now_ + away);
            if (fault.kind != FaultKind::Kill && fault.kind != FaultKind::Restart) continue;
            replicas_.drop(number);
            lose(number);
            if (fault.kind == FaultKind::Restart) startUp(number, away);
        }
    }
    return table_[number].state == State::Ready;
}

ServingMeter::State Dispatcher::state() const {
    return {.now = now_,
            .asked = static_cast<std::int64_t>(arrived_),
            .askedAgain = askedAgain_,
            .waiting = waiting(),
            .replicas = table_.ready(),
            .startingUp = table_.starting(),
            .machineSeconds = machineSeconds_,
            .readySeconds = readySeconds_};
}

std::string Dispatcher::overloadText() const {
    const double seconds = std::max(secondsOf(now_), 1e-9);
    const auto rate = [&](auto requests) { return roundedNumber(static_cast<double>(requests) / seconds); };
    return "the queue exceeded " + counted(batching_.maxQueue, "request") +
           " (serving.max_queue): the arrival rate was " + rate(arrived_) +
           " requests/s and the throughput " + rate(answered_) + " requests/s";
}

ServingOutcome Dispatcher::outcome(RunState end, std::string problem) {
    advance();
    double stillWaited = 0;
    const auto add = [&](const Queue& queue) {
        for (const std::int32_t request : queue) stillWaited += secondsOf(now_ - since_[index(request)]);
    };
    add(queue_);
    for (int replica = 0; replica < table_.count(); ++replica) add(table_[replica].queue);
    meter_.publish(state());
    ServingOutcome outcome;
    outcome.figures = meter_.figures(state(), stillWaited);
    outcome.batches = meter_.batches();
    outcome.ended = now_;
    outcome.state = end;
    outcome.problem = std::move(problem);
    outcome.faults = faults_.happened();
    // In the order of the requests, so that the sum is the same wherever they were answered.
    double right = 0;
    for (const float each : right_) right += each;
    if (!right_.empty() && answered_ > 0) outcome.right = right / static_cast<double>(answered_);
    return outcome;
}

}  // namespace

ServingOutcome dispatch(const ServingInputs& run, FaultPlan& faults, std::vector<Picoseconds> arrivals,
                        Replicas& replicas) {
    return Dispatcher(run, faults, std::move(arrivals), replicas).serve();
}

}  // namespace rondo
