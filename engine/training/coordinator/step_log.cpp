#include "engine/training/coordinator/step_log.h"

#include <algorithm>

namespace rondo {

void StepLog::add(std::int64_t stepsDone, Nanoseconds at) {
    constexpr std::size_t kMaxMarks = 100'000;
    constexpr std::chrono::milliseconds kMinGap{100};
    if (!marks_.empty() && marks_.back().stepsDone == stepsDone) return;
    while (!marks_.empty() && marks_.back().stepsDone >= stepsDone) marks_.pop_back();  // after a rollback
    if (marks_.size() >= 3 && marks_.back().at - marks_[marks_.size() - 2].at < kMinGap) marks_.pop_back();
    if (marks_.size() == kMaxMarks) {
        for (std::size_t i = 0; i < kMaxMarks / 2; ++i) marks_[i] = marks_[2 * i];
        marks_.resize(kMaxMarks / 2);
    }
    marks_.push_back({stepsDone, at});
}

Nanoseconds StepLog::timeOf(std::int64_t stepsDone) const {
    const auto mark = std::ranges::lower_bound(marks_, stepsDone, {}, &Mark::stepsDone);
    return mark == marks_.end() ? marks_.back().at : mark->at;
}

std::int64_t StepLog::stepAt(Nanoseconds at) const {
    const auto next = std::ranges::upper_bound(marks_, at, {}, &Mark::at);
    return next == marks_.begin() ? 1 : std::prev(next)->stepsDone + 1;
}

}  // namespace rondo
