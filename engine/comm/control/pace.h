#pragma once

#include <chrono>

#include "engine/base/clock.h"

namespace rondo {

/// Lets virtual time go no faster than a speed: says when on the wall a moment is due. One thread.
class Pace {
  public:
    using Wall = std::chrono::steady_clock;

    /// Virtual seconds per wall second from `now` on; 0: no limit. The speed it has already changes nothing.
    void set(double speed, Picoseconds now) {
        if (speed == speed_) return;
        speed_ = speed;
        restart(now);
    }
    /// `now` is now, whatever was due before.
    void restart(Picoseconds now) {
        from_ = now;
        start_ = Wall::now();
    }
    /// For the time that the run has been paused.
    void postpone(Wall::duration by) { start_ += by; }
    double speed() const { return speed_; }
    bool limits() const { return speed_ > 0; }
    /// Long ago where there is no limit.
    Wall::time_point due(Picoseconds time) const {
        if (!limits()) return {};
        const std::chrono::duration<double> wait(secondsOf(time - from_) / speed_);
        return start_ + std::chrono::duration_cast<Wall::duration>(wait);
    }

  private:
    double speed_ = 0;
    Picoseconds from_{0};
    Wall::time_point start_;
};

}  // namespace rondo
