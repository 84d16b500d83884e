#include "engine/comm/control/standstill_watch.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "engine/base/invariant.h"
#include "engine/base/phrases.h"

namespace rondo {

StandstillWatch::StandstillWatch(std::size_t workers, std::function<std::string(std::size_t)> nameOf)
    : workers_(workers), nameOf_(std::move(nameOf)) {}

std::vector<Notice> StandstillWatch::check(std::span<const std::int64_t> pulses) {
    checkInvariant(pulses.size() == workers_.size(), "each worker has a pulse");
    std::vector<std::string> stopped, continued;
    int seconds = std::numeric_limits<int>::max();
    for (std::size_t rank = 0; rank < workers_.size(); ++rank) {
        Worker& worker = workers_[rank];
        const bool hasMoved = std::exchange(worker.pulse, pulses[rank]) != pulses[rank];
        if (hasMoved || worker.pulse == 0) {
            if (std::exchange(worker.isNamed, false)) continued.push_back(nameOf_(rank));
            worker.patience = std::max(worker.patience, 2 * std::exchange(worker.quietSeconds, 0));
        } else if (++worker.quietSeconds == worker.patience) {
            worker.isNamed = true;
            stopped.push_back(nameOf_(rank));
            seconds = std::min(seconds, worker.quietSeconds);
        }
    }
    std::vector<Notice> notices;
    if (!continued.empty())
        notices.push_back({.stamp = {},
                           .kind = Notice::Kind::Information,
                           .text = capitalised(joinedWithAnd(continued)) +
                                   (continued.size() == 1 ? " is" : " are") + " making progress again."});
    if (stopped.empty()) return notices;
    const bool isOne = stopped.size() == 1;
    notices.push_back(
        {.stamp = {},
         .kind = Notice::Kind::Warning,
         .text = capitalised(joinedWithAnd(stopped)) + (isOne ? " has" : " have") +
                 " shown no progress for " + std::to_string(seconds) + " s, and " +
                 (isOne ? "is not waiting for others. It" : "are not waiting for others. They") +
                 " may be stuck or very slow."});
    return notices;
}

}  // namespace rondo
