#include "net/data/transfer_sampler.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace rondo::net {

TransferCounts TransferCounter::advance(const platform::TcpState& now, Nanoseconds passed) {
    constexpr double kQueueSeconds = 0.025, kSlowStartRoundTrips = 4;
    const platform::TcpState before = std::exchange(before_, now);
    TransferCounts counts;
    counts.bytes = std::max<std::int64_t>(0, now.delivered - before.delivered);
    counts.segments = std::max<std::int64_t>(0, now.segments - before.segments);
    constexpr double kMaxRoundTrip = 10;  // the kernel reports over an hour until it has measured one
    if (now.minRoundTrip < kMaxRoundTrip) counts.minRoundTripUs = std::llround(now.minRoundTrip * 1e6);
    if (now.roundTrip - now.minRoundTrip < kQueueSeconds)
        counts.lost = now.retransmitted - before.retransmitted;

    // The peer may delay its acknowledgement of the last two segments.
    const std::int64_t undelivered = before.outstanding - counts.bytes;
    const bool isBacklogged = undelivered > (before.recoversLoss ? 0 : 2 * now.segmentBytes);
    backlogAge_ = isBacklogged ? backlogAge_ + std::chrono::duration<double>(passed).count() : 0;
    largestWindow_ = std::max(largestWindow_, now.peerWindow);
    const bool peerKeepsUp =
        now.windowLimitedSeconds == before.windowLimitedSeconds && 2 * now.peerWindow > largestWindow_;
    const std::int64_t microseconds = std::chrono::duration_cast<std::chrono::microseconds>(passed).count();
    if (isBacklogged || counts.bytes > 0) counts.activeUs = microseconds;
    if (isBacklogged && peerKeepsUp && backlogAge_ > kSlowStartRoundTrips * now.minRoundTrip) {
        counts.backlogBytes = counts.bytes;
        counts.backlogUs = microseconds;
    }
    return counts;
}

TransferCounts ArrivalCounter::advance(const platform::TcpState& now, Nanoseconds passed) {
    const std::int64_t arrived = now.received - std::exchange(received_, now.received);
    TransferCounts counts;
    if (waited_) *waited_ += passed;
    if (waited_ && arrived > 0) {
        counts.bytes = counts.backlogBytes = arrived;
        counts.activeUs = counts.backlogUs =
            std::chrono::duration_cast<std::chrono::microseconds>(*waited_).count();
    }
    if (*awaited_ <= now.received)
        waited_.reset();
    else if (arrived > 0 || !waited_)
        waited_.emplace(0);
    return counts;
}

void TransferSampler::watchArrivals(Rank own, Rank peer, int socket,
                                    const std::atomic<std::int64_t>& awaited) {
    const std::lock_guard lock(mutex_);
    if (const auto state = platform::tcpStateOf(socket))
        watched_.push_back(
            {socket, platform::socketIdentity(socket), ArrivalCounter(*state, awaited),
             TransferSlice{.from = own.value, .to = peer.value, .counts = {}, .received = true}});
}

void TransferSampler::watch(Rank from, Rank to, int socket, bool relayed) {
    const std::lock_guard lock(mutex_);
    if (const auto state = platform::tcpStateOf(socket))
        watched_.push_back({socket, platform::socketIdentity(socket), TransferCounter(*state),
                            TransferSlice{.from = from.value, .to = to.value, .relayed = relayed}});
}

void TransferSampler::start(Nanoseconds clockOffset) {
    static constexpr std::chrono::milliseconds kMinTick{5};
    const std::lock_guard lock(mutex_);
    if (watched_.empty() || thread_.joinable()) return;
    clockOffset_ = clockOffset;
    thread_ = std::jthread([this](const std::stop_token& stop) {
        Nanoseconds tick = kMinTick;
        for (Nanoseconds before = steadyNow(); !stop.stop_requested() && !stopped_;) {
            std::this_thread::sleep_for(tick);
            const Nanoseconds now = steadyNow();
            const std::lock_guard sampling(mutex_);
            sample(now, now - std::exchange(before, now));
            tick = std::max<Nanoseconds>(kMinTick, std::chrono::microseconds(50) * std::ssize(watched_));
        }
    });
}

void TransferSampler::sample(Nanoseconds now, Nanoseconds passed) {
    constexpr std::size_t kMaxCompleted = 4000;
    if (completed_.size() > kMaxCompleted) completed_.clear();
    const std::int64_t slice = (now - clockOffset_) / kTransferSlice;
    for (Watched& one : watched_) {
        if (one.slice.slice != slice) {
            if (one.slice.counts.activeUs > 0) completed_.push_back(one.slice);
            one.slice.slice = slice;
            one.slice.counts = {};
        }
        const auto state = platform::tcpStateOf(one.socket);
        if (!state || platform::socketIdentity(one.socket) != one.identity) continue;
        const TransferCounts counts =
            std::visit([&](auto& counter) { return counter.advance(*state, passed); }, one.counter);
        one.slice.counts += counts;
        one.total += counts;
    }
}

std::vector<TransferSlice> TransferSampler::take(Nanoseconds clockOffset) {
    const std::lock_guard lock(mutex_);
    clockOffset_ = clockOffset;
    return std::exchange(completed_, {});
}

std::optional<TransferCounts> TransferSampler::totalTo(Rank peer) {
    const std::lock_guard lock(mutex_);
    const auto one =
        std::ranges::find(watched_, peer.value, [](const Watched& other) { return other.slice.to; });
    return one == watched_.end() || one->slice.relayed ? std::nullopt : std::optional(one->total);
}

}  // namespace rondo::net
