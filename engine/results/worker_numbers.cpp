#include "engine/results/worker_numbers.h"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/ids.h"

namespace rondo {

bool WorkerNumbers::areValid(std::span<const std::int32_t> numbers) {
    const std::set<std::int32_t> distinct(numbers.begin(), numbers.end());
    return numbers.empty() ||
           (distinct.size() == numbers.size() && *distinct.begin() >= 0 && *distinct.rbegin() <= kMaxNumber);
}

WorkerNumbers::WorkerNumbers(std::vector<std::int32_t> first) {
    if (first.empty() || (std::ranges::is_sorted(first) && first.back() + 1 == std::ssize(first))) return;
    first_ = std::move(first);
    firstUnused_ = std::ranges::max(first_) + 1;
}

std::int32_t WorkerNumbers::numberOf(std::int32_t index) const {
    const auto count = static_cast<std::int32_t>(first_.size());
    if (index < 0) return index;
    return index < count ? first_[static_cast<std::size_t>(index)] : index - count + firstUnused_;
}

std::int32_t WorkerNumbers::indexOf(std::int32_t number) const {
    if (number >= firstUnused_) return number - firstUnused_ + static_cast<std::int32_t>(first_.size());
    const auto found = std::ranges::find(first_, number);
    return found == first_.end() ? kNone : static_cast<std::int32_t>(found - first_.begin());
}

}  // namespace rondo
