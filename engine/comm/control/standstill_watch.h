#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "engine/events/event.h"

namespace rondo {

/// Names the real workers that neither wait nor make progress. It counts checks instead of time, so a
/// suspended machine is no standstill. Thread: one.
class StandstillWatch {
  public:
    static constexpr int kQuietSeconds = 15;

    /// `nameOf` gets a rank, and returns words such as "worker 2".
    StandstillWatch(std::size_t workers, std::function<std::string(std::size_t)> nameOf);

    /// Call it once a second, with each worker's Pulse::read(). Returns the notices to publish, without
    /// stamps.
    std::vector<Notice> check(std::span<const std::int64_t> pulses);
    /// True if a notice has named the worker, and it has not continued since.
    bool standsStill(std::size_t worker) const { return workers_[worker].isNamed; }

  private:
    struct Worker {
        std::int64_t pulse = 0;
        int quietSeconds = 0;
        int patience = kQuietSeconds;  ///< grows if the worker turns out to be merely slow
        bool isNamed = false;
    };
    std::vector<Worker> workers_;
    const std::function<std::string(std::size_t)> nameOf_;
};

}  // namespace rondo
