#include "engine/serving/replica_table.h"

#include <algorithm>

namespace rondo {

namespace {

constexpr Tournament::Key kNow = -1;  // before every time
/// So many batches are sent ahead at most, however short they are.
constexpr std::size_t kMostAhead = 16;

}  // namespace

ReplicaTable::ReplicaTable(int count, const Rules& rules, const std::vector<Picoseconds>& since)
    : rules_(rules),
      since_(since),
      all_(static_cast<std::size_t>(count)),
      lengths_(count),
      free_(count),
      sends_(count),
      changes_(count),
      ends_(count) {
    for (int replica = 0; replica < count; ++replica) off_.push_back(replica);
}

void ReplicaTable::change(int replica, FunctionRef<void(Replica&)> act) {
    Replica& changed = all_[static_cast<std::size_t>(replica)];
    const State before = changed.state;
    waiting_ -= waitingAt(changed);
    act(changed);
    waiting_ += waitingAt(changed);
    if (changed.state != before) {
        enlist(replica, before, false);
        enlist(replica, changed.state, true);
    }
    rank(replica);
}

void ReplicaTable::enlist(int replica, State state, bool in) {
    if (state == State::Starting) starting_ += in ? 1 : -1;
    if (state != State::Ready && state != State::Off) return;
    std::vector<int>& of = state == State::Ready ? ready_ : off_;
    const auto place = std::lower_bound(of.begin(), of.end(), replica);
    if (in)
        of.insert(place, replica);
    else
        of.erase(place);
}

std::int64_t ReplicaTable::waitingAt(const Replica& replica) const {
    std::int64_t waiting = 0;
    for (std::size_t i = rules_.atOnce - 1; i < replica.asked.size(); ++i)
        waiting += std::ssize(replica.asked[i].requests);
    return waiting;
}

bool ReplicaTable::takesMore(const Replica& replica) const {
    const std::size_t asked = replica.asked.size();
    if (asked < rules_.atOnce) return true;
    const std::size_t ahead = asked + 1 - rules_.atOnce;
    return replica.lasts.count() > 0 && ahead < kMostAhead &&
           static_cast<std::int64_t>(ahead) * replica.lasts < rules_.ahead;
}

/// Gives it the keys by which it is found.
void ReplicaTable::rank(int number) {
    const Replica& replica = (*this)[number];
    const bool ready = replica.state == State::Ready;
    const auto set = [&](Tournament& in, bool takesPart, Tournament::Key key) {
        in.set(number, takesPart ? key : Tournament::kOut);
    };
    auto length = std::ssize(replica.queue);
    for (const Batch& batch : replica.asked) length += std::ssize(batch.requests);
    set(lengths_, ready, length);

    const bool takes = ready && takesMore(replica), isIdle = idle(number);
    const auto batches = std::ssize(replica.asked) + 2 - static_cast<std::int64_t>(rules_.atOnce);
    set(free_, takes, isIdle ? kNow : (replica.began + batches * replica.lasts).count());

    const bool fills = std::ssize(replica.queue) >= rules_.maxBatch;
    const bool sends = takes && !replica.queue.empty() && (fills || isIdle);
    set(sends_, sends,
        fills || !sends
            ? 0
            : (since_[static_cast<std::size_t>(replica.queue.front())] + rules_.longestWait).count());

    set(changes_, ready || replica.state == State::Starting,
        (ready ? replica.vanishesAt : replica.readyAt).count());
    set(ends_, ready && length == 0, (replica.idleSince + rules_.idleTime).count());
}

int ReplicaTable::shortest(int used) const {
    const Tournament::Key fewest = lengths_.least(endOf(used));
    return fewest == Tournament::kOut ? kNone : lengths_.first(fewest);
}

int ReplicaTable::soonestFree(int used) const {
    const Tournament::Key soonest = free_.least(endOf(used));
    return soonest == Tournament::kOut ? kNone : free_.first(soonest);
}

int ReplicaTable::firstDue(Picoseconds now, int from, bool mayEnd) const {
    const int changes = changes_.first(now.count(), from);
    const int ends = mayEnd ? ends_.first(now.count(), from) : kNone;
    return changes == kNone || (ends != kNone && ends < changes) ? ends : changes;
}

Picoseconds ReplicaTable::nextDue(bool mayEnd) const {
    return Picoseconds{mayEnd ? std::min(changes_.least(), ends_.least()) : changes_.least()};
}

}  // namespace rondo
