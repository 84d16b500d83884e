#include "engine/comm/transfer_log.h"

#include <algorithm>

namespace rondo {

bool TransferLog::Burst::absorb(const Burst& next) {
    if (next.begin > end || (next.begin == end && next.receives && !receives)) return false;
    if (next.end > end) idle += std::min(next.idle, next.end - end);
    end = std::max(end, next.end);
    receives = receives || next.receives;
    return true;
}

void TransferLog::open(Picoseconds now, Unreported unreported) {
    open_ = separable_ = true;
    begin_ = now;
    activeSince_ = unreported == Unreported::Transfer ? std::optional(now) : std::nullopt;
    activePeer_ = Rank{kNone};
    bursts_.clear();
}

void TransferLog::waited(Picoseconds begin, Picoseconds end, Rank peer) {
    constexpr Picoseconds kNoise = std::chrono::microseconds(5);
    if (!activeSince_ || end - begin < kNoise) return;
    received(*activeSince_, begin, activePeer_);
    activeSince_ = end;
    activePeer_ = peer;
}

void TransferLog::add(Burst burst) {
    burst.begin = std::max(burst.begin, begin_);
    if (!open_ || burst.end <= burst.begin) return;
    if (!bursts_.empty() && burst.begin >= bursts_.back().begin && bursts_.back().absorb(burst)) return;
    bursts_.push_back(burst);
    if (bursts_.size() < 4 * kMaxTransfers) return;
    mergeOverlapping();
    // The latest bursts stay as they are, because messages that overlap them may still be reported.
    if (bursts_.size() > 2 * kMaxTransfers) combine(bursts_.size() - kMaxTransfers);
}

void TransferLog::mergeOverlapping() {
    if (bursts_.size() < 2) return;
    std::ranges::sort(bursts_, {}, &Burst::begin);
    auto last = bursts_.begin();
    for (auto next = last + 1; next != bursts_.end(); ++next)
        if (!last->absorb(*next)) *++last = *next;
    bursts_.erase(last + 1, bursts_.end());
}

void TransferLog::combine(std::size_t count) {
    const auto end = bursts_.begin() + static_cast<std::ptrdiff_t>(count);
    // Any two neighbouring groups together are longer than this, which bounds their number.
    const Picoseconds longest = ((end - 1)->end - bursts_.front().begin) / std::int64_t{kMaxTransfers / 2};
    auto last = bursts_.begin();
    for (auto next = last + 1; next != end; ++next) {
        if (next->end - last->begin > longest) {
            *++last = *next;
            continue;
        }
        last->idle += next->begin - last->end + next->idle;
        last->end = next->end;
    }
    bursts_.erase(last + 1, end);
}

std::span<const ExchangePart> TransferLog::close(Picoseconds now) {
    if (activeSince_) received(*activeSince_, now, activePeer_);
    open_ = false;
    std::erase_if(bursts_, [&](const Burst& burst) { return burst.begin >= now; });
    for (Burst& burst : bursts_) burst.end = std::min(burst.end, now);
    mergeOverlapping();
    if (bursts_.size() > kMaxTransfers) combine(bursts_.size());

    parts_.clear();
    Picoseconds covered = begin_;
    const auto extend = [&](Picoseconds to, bool transfer, Rank peer) {
        if (to <= covered) return;
        parts_.push_back({covered, to, transfer, peer});
        covered = to;
    };
    for (const Burst& burst : bursts_) {
        extend(std::min(burst.end, burst.begin + burst.idle), false, burst.peer);
        extend(burst.end, true, burst.peer);
    }
    extend(now, false, Rank{kNone});
    return parts_;
}

}  // namespace rondo
