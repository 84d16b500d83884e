#include "engine/account/critical_path.h"

#include <algorithm>
#include <numeric>
#include <ranges>
#include <tuple>

#include "engine/comm/slow_start.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

/// Times that were rounded along different ways may differ by this much.
constexpr Nanoseconds kSameInstant{2};
/// A transfer that exceeds its time on an idle path by this factor has shared a link.
constexpr double kSharedFactor = 1.02;

Nanoseconds instantOf(double seconds) {
    return nanosecondsOf(picosecondsOf(seconds));
}

/// What the duration of a transfer consists of, in seconds.
struct TransferParts {
    double latency = 0, slowStart = 0, window = 0, bandwidth = 0;
    LinkTerms path = {};
    bool isShared = false;
    Nanoseconds left{0};  ///< when its sender was free again
};

/// Replays each connection's congestion window, to tell slow start from a link that is shared.
std::vector<TransferParts> partsOfTransfers(const PathTrace& trace, const RunSpec& spec,
                                            const StepNetwork& network) {
    std::vector<std::size_t> order(trace.transfers.size());
    std::ranges::iota(order, std::size_t{0});
    std::ranges::stable_sort(order, {}, [&](std::size_t i) { return trace.transfers[i].begin; });
    const bool hasWindows = sharesFairly(spec.cluster);
    const double jitter = clientsOf(spec) ? 0 : spec.cluster.link.jitterUs * 1e-6;
    std::map<RankPair, CongestionWindow> windows;
    std::vector<TransferParts> all(order.size());
    for (const std::size_t i : order) {
        const auto& [ends, begin, end, bytes, messages] = trace.transfers[i];
        TransferParts& parts = all[i];
        parts.path = network.termsOf(ends);
        const double alone = bytes / parts.path.bytesPerSecond, seconds = secondsOf(end - begin);
        parts.latency = std::clamp(seconds - alone, messages * parts.path.latency,
                                   messages * parts.path.latency + jitter);
        parts.latency = std::min(parts.latency, seconds);
        parts.bandwidth = seconds - parts.latency;
        parts.left = begin + instantOf(parts.bandwidth);
        parts.isShared = parts.bandwidth > kSharedFactor * alone + secondsOf(kSameInstant);
        if (!hasWindows || !startsSlowly(parts.path.latency)) continue;
        // Clients that the workers host use their connections.
        const auto hostOf = [&](int rank) {
            const bool isHosted =
                clientsOf(spec) && spec.cluster.clientsOnWorkers && rank < network.workers();
            return isHosted ? rank % static_cast<int>(spec.workers) : rank;
        };
        CongestionWindow& window = windows[{hostOf(ends.first), hostOf(ends.second)}];
        CongestionWindow::Parts sending;
        const double held = secondsOf(window.send(begin, bytes, parts.path, &sending)) - secondsOf(begin);
        window.keepBusyUntil(parts.left);
        if (clientsOf(spec)) window.endRoundTrip();
        if (!parts.isShared || kSharedFactor * held < parts.bandwidth) continue;
        const double onPath = parts.bandwidth;
        parts.bandwidth = std::min(sending.atBandwidth, onPath);
        parts.window = std::min(sending.atLargestWindow, onPath);
        parts.slowStart = onPath - parts.bandwidth - parts.window;
        parts.left = begin + instantOf(alone);
        parts.isShared = false;
    }
    return all;
}

class PathWalk {
  public:
    PathWalk(const PathTrace& trace, const RunSpec& spec, const StepNetwork& network, PieceLedger& ledger)
        : trace_(trace),
          network_(network),
          ledger_(ledger),
          parts_(partsOfTransfers(trace, spec, network)),
          ringsStartSlowly_(hasLongPaths(spec.cluster)),
          isUsed_(trace.transfers.size()) {
        for (std::size_t i = 0; i < trace.work.size(); ++i)
            if (const PathTrace::Work& work = trace.work[i]; isComputing(work.kind))
                byRank_.push_back({work.rank, work.end, Is::Work, work.begin, i});
        for (std::size_t i = 0; i < trace.transfers.size(); ++i) {
            const PathTrace::Transfer& transfer = trace.transfers[i];
            byRank_.push_back({transfer.ends.second, transfer.end, Is::Arrival, transfer.begin, i});
            byRank_.push_back({transfer.ends.first, parts_[i].left, Is::Departure, transfer.begin, i});
        }
        for (std::size_t i = 0; i < trace.rings.size(); ++i)
            for (std::size_t member = 0; member < trace.rings[i].members.size(); ++member) {
                const ComputedRing& ring = trace.rings[i];
                byRank_.push_back({ring.members[member].value, instantOf(ring.ended[member]), Is::Ring,
                                   instantOf(ring.entered[member]), i, member});
            }
        std::ranges::stable_sort(
            byRank_, {}, [](const Ending& one) { return std::tuple(one.rank, one.at, one.is, one.begin); });
        std::ranges::copy_if(byRank_, std::back_inserter(byTime_),
                             [](const Ending& one) { return one.is != Is::Departure; });
        std::ranges::stable_sort(byTime_, {}, &Ending::at);
    }

    void walkBack() {
        now_ = std::max(trace_.end, byTime_.empty() ? trace_.end : byTime_.back().at);
        while (now_ > trace_.begin) {
            // Control messages take no time and are not traced, so another rank may have ended the wait.
            const Ending* cause = endingAmong(endingsOfRank());
            if (!cause) cause = endingAmong(byTime_);
            if (!cause) cause = transferUnderWay(endingsOfRank(), Is::Departure);
            if (cause)
                follow(*cause);
            else
                skipGap();
        }
    }

    void bookRank(int rank) {
        rank_ = rank;
        std::vector<Ending> sent;  // until they arrive
        for (std::size_t i = 0; i < trace_.transfers.size(); ++i)
            if (const PathTrace::Transfer& transfer = trace_.transfers[i]; transfer.ends.first == rank)
                sent.push_back({rank, transfer.end, Is::Departure, transfer.begin, i});
        std::ranges::stable_sort(sent, {}, &Ending::at);
        double idle = secondsOf(trace_.end - trace_.begin);
        for (const PathTrace::Work& work : trace_.work) {
            const double seconds = work.rank == rank ? secondsWithin(work.begin, work.end) : 0;
            idle -= seconds;
            if (isComputing(work.kind))
                ledger_.addWork(work.kind, rank, work.flopsPerSecond, seconds);
            else if (seconds > 0)
                bookBlocked(work, sent);
        }
        if (idle > secondsOf(kSameInstant)) ledger_.addWork(StepResource::Bubble, rank, 0, idle);
    }

  private:
    /// Of several at one instant, the first explains what follows.
    enum class Is : std::uint8_t { Work, Arrival, Ring, Departure };
    struct Ending {
        int rank;
        Nanoseconds at;
        Is is;
        Nanoseconds begin;
        std::size_t index, member = 0;
    };

    std::span<const Ending> endingsOfRank() const {
        return std::ranges::equal_range(byRank_, rank_, {}, &Ending::rank);
    }
    static std::span<const Ending> endingsFrom(std::span<const Ending> sorted, Nanoseconds time) {
        return {std::ranges::lower_bound(sorted, time, {}, &Ending::at), sorted.end()};
    }
    const Ending* endingAmong(std::span<const Ending> sorted) const {
        const Ending* found = nullptr;
        for (const Ending& one : endingsFrom(sorted, now_ - kSameInstant)) {
            if (one.at > now_ + kSameInstant || (found && found->is == Is::Work)) break;
            // A message may take no time, and then leads only to its sender.
            const bool leadsBack =
                one.is == Is::Arrival ? one.begin <= now_ && !isUsed_[one.index] : one.begin < now_;
            if (leadsBack && (!found || one.is < found->is)) found = &one;
        }
        return found;
    }
    /// The transfer that ends next, if it has begun before now.
    const Ending* transferUnderWay(std::span<const Ending> sorted, Is is) const {
        constexpr std::size_t kMaxSearched = 256;
        for (const Ending& one : endingsFrom(sorted, now_ - kSameInstant) | std::views::take(kMaxSearched))
            if (one.is == is && one.begin < now_) return &one;
        return nullptr;
    }

    double secondsWithin(Nanoseconds begin, Nanoseconds end) const {
        return std::max(0.0, secondsOf(std::min(end, trace_.end) - std::max(begin, trace_.begin)));
    }

    void follow(const Ending& cause) {
        rank_ = cause.rank;
        if (cause.is == Is::Ring) return followRing(trace_.rings[cause.index], cause.member);
        const double seconds = secondsWithin(cause.begin, now_);
        now_ = cause.begin;
        if (cause.is == Is::Work) {
            const PathTrace::Work& work = trace_.work[cause.index];
            return ledger_.addWork(work.kind, work.rank, work.flopsPerSecond, seconds);
        }
        const PathTrace::Transfer& transfer = trace_.transfers[cause.index];
        rank_ = transfer.ends.first;
        if (cause.is == Is::Arrival) {
            isUsed_[cause.index] = true;
            return bookTransfer(cause.index, seconds);
        }
        const double fraction = seconds / std::max(seconds, secondsOf(cause.at - cause.begin));
        ledger_.addBandwidth(network_.limitOf(transfer.ends, parts_[cause.index].isShared),
                             {seconds, fraction, fraction * transfer.bytes});
    }

    void skipGap() {
        const auto later = std::ranges::lower_bound(byTime_, now_ - kSameInstant, {}, &Ending::at);
        const Nanoseconds begin = later == byTime_.begin() ? trace_.begin : std::prev(later)->at;
        ledger_.addWork(trace_.gaps, kNone, 0, secondsWithin(begin, now_));
        now_ = begin;
    }

    /// Divides `seconds` as the whole transfer is divided.
    void bookTransfer(std::size_t index, double seconds) {
        const PathTrace::Transfer& transfer = trace_.transfers[index];
        const TransferParts& parts = parts_[index];
        if (!(seconds > 0)) return;
        const double fraction = seconds / std::max(secondsOf(transfer.end - transfer.begin), 1e-9);
        const double latency = parts.path.latency;
        if (transfer.end == transfer.begin)
            return ledger_.addDelay(StepResource::Latency, latency, 0, seconds);
        ledger_.addDelay(StepResource::Latency, latency, fraction * transfer.messages,
                         fraction * parts.latency);
        bookRoundTrips(StepResource::SlowStart, latency, fraction * parts.slowStart);
        bookRoundTrips(StepResource::Window, latency, fraction * parts.window);
        ledger_.addBandwidth(network_.limitOf(transfer.ends, parts.isShared),
                             {fraction * parts.bandwidth, fraction, fraction * transfer.bytes});
    }
    void bookRoundTrips(StepResource kind, double latency, double seconds) {
        ledger_.addDelay(kind, latency, seconds / (2 * latency), seconds);
    }

    void bookBlocked(const PathTrace::Work& blocked, std::span<const Ending> sent) {
        for (now_ = blocked.end; now_ > blocked.begin;) {
            const Ending* cause = transferUnderWay(endingsOfRank(), Is::Arrival);
            if (!cause) cause = transferUnderWay(sent, Is::Departure);
            const Nanoseconds begin = cause ? std::max(cause->begin, blocked.begin) : blocked.begin;
            if (cause)
                bookTransfer(cause->index, secondsWithin(begin, now_));
            else
                ledger_.addBandwidth(std::nullopt, {secondsWithin(begin, now_)});
            now_ = begin;
        }
    }

    /// In each of its N−1 steps, a path through the ring either moves on to the next member, or waits for the
    /// same member's link. The longest one comes from some member, and waits at the slowest link on its way.
    void followRing(const ComputedRing& ring, std::size_t last) {
        struct Way {
            std::size_t hops = 0, slowest = 0;
            double seconds = 0;
        };
        const std::size_t n = ring.members.size();
        const auto memberAt = [&](std::size_t hops) { return (last + n - hops) % n; };
        const auto sendingOf = [&](std::size_t member) {
            return ring.bytes / ring.links[member].bytesPerSecond;
        };
        const auto endOf = [&](const Way& way) {
            return ring.entered[memberAt(way.hops)] + way.seconds +
                   static_cast<double>(n - 1 - way.hops) * sendingOf(way.slowest);
        };
        Way longest{.slowest = last};
        for (Way way = longest; ++way.hops < n;) {
            const std::size_t member = memberAt(way.hops);
            way.seconds += ring.links[member].seconds(ring.bytes);
            if (sendingOf(member) > sendingOf(way.slowest)) way.slowest = member;
            if (endOf(way) >= endOf(longest) && instantOf(ring.entered[member]) < now_) longest = way;
        }

        const std::size_t first = memberAt(longest.hops);
        const Nanoseconds begin = instantOf(ring.entered[first]);
        const double explained = endOf(longest) - ring.entered[first],
                     whole = std::max(explained, secondsOf(now_ - begin));
        const double fraction = secondsWithin(begin, now_) / whole;
        const auto bookMessages = [&](std::size_t member, double count) {
            const RankPair ends{ring.members[member].value, ring.members[(member + 1) % n].value};
            const bool isShared =
                kSharedFactor * ring.links[member].bytesPerSecond < network_.termsOf(ends).bytesPerSecond;
            ledger_.addBandwidth(network_.limitOf(ends, isShared),
                                 {count * sendingOf(member), count, count * ring.bytes});
        };
        for (std::size_t hops = 1; hops <= longest.hops && fraction > 0; ++hops) {
            const double latency = ring.links[memberAt(hops)].latency;
            ledger_.addDelay(StepResource::Latency, latency, fraction, fraction * latency);
            bookMessages(memberAt(hops), fraction);
        }
        bookMessages(longest.slowest, fraction * static_cast<double>(n - 1 - longest.hops));
        const double farthest = std::ranges::max(ring.links, {}, &LinkTerms::latency).latency;
        const double rest = fraction * (whole - explained);
        if (ringsStartSlowly_ && startsSlowly(farthest))
            bookRoundTrips(StepResource::SlowStart, farthest, rest);
        else
            ledger_.addDelay(StepResource::Latency, farthest, 0, rest);  // jitter
        now_ = begin;
        rank_ = ring.members[first].value;
    }

    const PathTrace& trace_;
    const StepNetwork& network_;
    PieceLedger& ledger_;
    const std::vector<TransferParts> parts_;
    const bool ringsStartSlowly_;
    std::vector<bool> isUsed_;  ///< by transfer
    std::vector<Ending> byRank_, byTime_;
    int rank_ = kNone;
    Nanoseconds now_{0};
};

}  // namespace

void bookCriticalPath(const PathTrace& trace, const RunSpec& spec, const StepNetwork& network,
                      PieceLedger& ledger) {
    PathWalk(trace, spec, network, ledger).walkBack();
}

void bookStage(int rank, const PathTrace& trace, const RunSpec& spec, const StepNetwork& network,
               PieceLedger& ledger) {
    PathWalk(trace, spec, network, ledger).bookRank(rank);
}

}  // namespace rondo
