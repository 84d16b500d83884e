#include "engine/training/coordinator/worker_pool.h"

#include <limits>

namespace rondo {

std::size_t mostBytesOfRank(std::int64_t parameters) {
    // The largest state, of Adam in a pipeline with weight versions, has six floats for each parameter.
    constexpr std::uint64_t kTimes = 8 * sizeof(float), kFigures = std::uint64_t{16} << 20;
    const auto count = static_cast<std::uint64_t>(std::max<std::int64_t>(parameters, 0));
    constexpr std::uint64_t kMost = std::numeric_limits<std::size_t>::max();
    if (count > (kMost - kFigures) / kTimes) return kMost;
    return static_cast<std::size_t>(kFigures + kTimes * count);
}

void WorkerInbox::post(MemberMessage news) {
    {
        const std::lock_guard lock(mutex_);
        news_.push_back({std::move(news), 0});
    }
    changed_.notify_all();
}

bool WorkerInbox::post(MemberMessage news, std::size_t bytes) {
    {
        const std::lock_guard lock(mutex_);
        // Counts the object, too: for a short message it is larger than the bytes.
        const std::size_t held = bytes + sizeof(Waiting);
        std::size_t& waiting = bytes_[news.member];
        if (held > most_ || waiting > most_ - held) return false;
        waiting += held;
        news_.push_back({std::move(news), held});
    }
    changed_.notify_all();
    return true;
}

void WorkerInbox::allow(std::size_t bytesOfMember) {
    const std::lock_guard lock(mutex_);
    most_ = bytesOfMember;
}

std::size_t WorkerInbox::mostBytes() const {
    const std::lock_guard lock(mutex_);
    return most_;
}

void WorkerInbox::wake() {
    {
        const std::lock_guard lock(mutex_);
        woken_ = true;
    }
    changed_.notify_all();
}

std::optional<MemberMessage> WorkerInbox::take(Nanoseconds most) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, most, [&] { return woken_ || !news_.empty(); });
    woken_ = false;
    if (news_.empty()) return std::nullopt;
    Waiting first = std::move(news_.front());
    news_.pop_front();
    if (first.bytes > 0) {
        const auto waiting = bytes_.find(first.news.member);
        waiting->second -= first.bytes;
        if (waiting->second == 0) bytes_.erase(waiting);
    }
    return std::move(first.news);
}

void WorkerInbox::clear() {
    const std::lock_guard lock(mutex_);
    news_.clear();
    bytes_.clear();
}

}  // namespace rondo
