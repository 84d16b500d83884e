#include "engine/results/critical_path.h"

#include <algorithm>
#include <map>
#include <utility>

#include "engine/events/pass_messages.h"

namespace rondo {

namespace {

constexpr Nanoseconds kRounding{2};  ///< times are rounded to whole nanoseconds

bool isWork(const Span& span) {
    return span.lane == Lane::Compute && span.phase != Phase::Wait && span.phase != Phase::Synchronise;
}

/// What happened on one rank, each kind by its end.
struct OfRank {
    std::vector<const Span*> work;
    std::vector<const Message*> came, left;
};

template <class Event>
Nanoseconds endOf(const Event* event) {
    return event->stamp.at;
}
/// The last of the `wanted` events that had ended by then.
template <class Event, class Wanted>
const Event* lastBy(const std::vector<const Event*>& events, Nanoseconds moment, Wanted wanted) {
    auto after = std::upper_bound(events.begin(), events.end(), moment + kRounding,
                                  [](Nanoseconds time, const Event* event) { return time < endOf(event); });
    while (after != events.begin() && !wanted(**(after - 1))) --after;
    return after == events.begin() ? nullptr : *(after - 1);
}

/// Follows the path from its end to its beginning.
class Tracer {
  public:
    Tracer(std::span<const Span> spans, std::span<const Message> messages, Nanoseconds begin,
           Nanoseconds latency)
        : begin_(begin), latency_(latency) {
        for (const Span& span : spans)
            if (isWork(span) && span.begin < span.stamp.at) ranks_[span.stamp.rank].work.push_back(&span);
        for (const Message& message : messages) {
            ranks_[message.to].came.push_back(&message);
            ranks_[message.from].left.push_back(&message);
        }
        const auto byEnd = [](const auto* a, const auto* b) { return endOf(a) < endOf(b); };
        for (auto& [rank, events] : ranks_) {
            std::ranges::sort(events.work, byEnd);
            std::ranges::sort(events.came, byEnd);
            std::ranges::sort(events.left, byEnd);
        }
    }

    std::vector<PathPart> from(Nanoseconds end, std::optional<Rank> last) {
        now_ = end;
        startAtLast();
        rank_ = last.value_or(rank_);
        // Each turn goes back in time, or else to another event, of which there are so many.
        for (std::size_t turns = 0; now_ > begin_ && turns < kMostParts; ++turns) stepBack();
        if (now_ > begin_) add({.kind = PathPart::Kind::Idle, .rank = rank_}, begin_);
        std::ranges::reverse(path_);
        return std::move(path_);
    }

  private:
    static constexpr std::size_t kMostParts = 20'000;

    const Span* lastWork(const OfRank& events) const {
        return lastBy(events.work, now_, [this](const Span& span) { return span.begin < now_; });
    }

    /// A pipeline's pass waits only for its own input, whose message may take no time.
    const Message* lastMessage(const OfRank& events) const {
        return lastBy(events.came, now_, [this](const Message& message) {
            if (!next_ || next_->microBatch == kNone || !isOfPass(message)) return message.begin < now_;
            return message.begin <= now_ && isPassOf(message, next_->phase, next_->step, next_->microBatch);
        });
    }

    /// The rank whose work or message ended last.
    void startAtLast() {
        Nanoseconds latest{-1};
        for (const auto& [rank, events] : ranks_) {
            const Span* work = lastWork(events);
            const Message* came = lastMessage(events);
            for (const Nanoseconds end : {work ? endOf(work) : latest, came ? endOf(came) : latest})
                if (end > latest) latest = end, rank_ = rank;
        }
    }

    void stepBack() {
        const OfRank& events = ranks_[rank_];
        const Span* work = lastWork(events);
        const Message* came = lastMessage(events);
        const Nanoseconds worked = work ? endOf(work) : begin_, received = came ? endOf(came) : begin_;
        // A message that came while the rank computed didn't hold it up.
        const Nanoseconds cause = std::clamp(std::max(worked, received), begin_, now_);
        if (std::exchange(sends_, false) && now_ - cause > kRounding)
            if (const Message* earlier = sentBefore(events)) {
                sends_ = true;  // the card was busy with it, and maybe with others before
                return add({.kind = PathPart::Kind::Sends, .rank = rank_, .peer = earlier->to},
                           std::max(cause, earlier->begin));
            }
        if (now_ - cause > kRounding || cause == begin_)
            return add({.kind = PathPart::Kind::Idle, .rank = rank_}, cause);
        if (received > worked) return follow(*came);
        if (work->phase != Phase::Load) next_ = work;
        add({.kind = PathPart::Kind::Computes, .rank = rank_, .phase = work->phase}, work->begin);
    }

    /// The message with which this rank's card was busy until now.
    const Message* sentBefore(const OfRank& events) const {
        const Message* sent = nullptr;
        for (const Message* one : events.left)
            if (one->begin < now_ && endOf(one) + kRounding >= now_ && (!sent || one->begin > sent->begin))
                sent = one;
        return sent;
    }

    /// Back along a message: to its sender, or to the one that kept the receiver's card busy before.
    void follow(const Message& message) {
        PathPart part{.kind = PathPart::Kind::Sends, .rank = message.from, .peer = message.to};
        const OfRank& receiver = ranks_[message.to];
        const auto place = std::ranges::find(receiver.came, &message);
        const Message* before = place == receiver.came.begin() ? nullptr : *(place - 1);
        if (before && endOf(before) > message.begin + latency_ + kRounding && endOf(before) < now_)
            return add(part, endOf(before));
        part.latency = std::min(latency_, message.stamp.at - message.begin);
        rank_ = message.from;
        next_ = nullptr;
        sends_ = true;
        add(part, message.begin);
    }

    /// The part ends now and begins then, or at the beginning of the step.
    void add(PathPart part, Nanoseconds begin) {
        part.begin = std::max(begin, begin_);
        part.end = now_;
        now_ = std::min(now_, part.begin);
        if (part.lasts().count() > 0) path_.push_back(part);
    }

    const Nanoseconds begin_, latency_;
    std::map<Rank, OfRank> ranks_;
    Nanoseconds now_{0};
    Rank rank_{0};
    const Span* next_ = nullptr;  ///< its work that follows on the path
    bool sends_ = false;          ///< it begins to send now
    std::vector<PathPart> path_;
};

}  // namespace

std::vector<PathPart> criticalPath(std::span<const Span> spans, std::span<const Message> messages,
                                   Nanoseconds begin, Nanoseconds end, Nanoseconds latency,
                                   std::optional<Rank> last) {
    if (end <= begin) return {};
    return Tracer(spans, messages, begin, latency).from(end, last);
}

std::vector<Blame> blameIn(std::span<const PathPart> path) {
    std::map<std::pair<Rank, Rank>, double> seconds;
    double all = 0;
    for (const PathPart& part : path) {
        seconds[{part.rank, part.peer}] += secondsOf(part.lasts());
        all += secondsOf(part.lasts());
    }
    std::vector<Blame> blame;
    blame.reserve(seconds.size());
    for (const auto& [who, time] : seconds) blame.push_back({who.first, who.second, time / all});
    std::ranges::stable_sort(blame, std::ranges::greater{}, &Blame::share);
    return blame;
}

}  // namespace rondo
