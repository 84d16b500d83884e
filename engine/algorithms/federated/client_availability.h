#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "engine/core/clock.h"
#include "engine/core/random.h"

namespace rondo {

/// When a client's device is online. It is online and offline in turn, for exponentially distributed times
/// that follow from the run's seed alone.
class ClientAvailability {
  public:
    /// `fraction`: of the time in which the device is online.
    ClientAvailability(std::uint64_t seed, std::uint64_t client, double fraction)
        : fraction_(fraction),
          changes_(seedFor(seed, "client comes and goes", client)),
          online_(changes_.uniform() < fraction) {}

    /// `now` must not decrease from call to call.
    bool isOnlineAt(Picoseconds now) {
        if (fraction_ >= 1) return true;
        while (until_ <= now) {
            if (until_.count() > 0) online_ = !online_;
            const double mean = kMeanCycleSeconds * (online_ ? fraction_ : 1 - fraction_);
            until_ += std::max(Picoseconds{1}, picosecondsOf(-mean * std::log(1 - changes_.uniform())));
        }
        return online_;
    }
    /// When the state that isOnlineAt() last returned ends.
    Picoseconds until() const { return until_; }

  private:
    static constexpr double kMeanCycleSeconds = 600;  ///< from coming online to coming online again

    double fraction_;
    Random changes_;
    bool online_;
    Picoseconds until_{0};
};

}  // namespace rondo
