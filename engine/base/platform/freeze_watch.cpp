#include "engine/base/platform/freeze_watch.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

namespace rondo::platform {

void FreezeMeter::add(double seconds) {
    constexpr double kMinFreeze = 0.15, kMemorySeconds = 4;
    // The host notices a longer freeze by the missing heartbeats.
    constexpr double kMaxFreeze = 2.5;
    if (seconds > kMaxFreeze) return;
    const double kept = std::exp(-seconds / kMemorySeconds);
    frozen_ = kept * frozen_ + (seconds >= kMinFreeze ? seconds - kTick : 0);
    all_ = kept * all_ + seconds;
}

double FreezeMeter::fraction() const {
    constexpr double kNearlyNone = 1e-4;
    return all_ > 0 ? std::max(kNearlyNone, frozen_ / all_) : 0;
}

FreezeWatch::FreezeWatch()
    : thread_([this](const std::stop_token& stop) {
          using Seconds = std::chrono::duration<double>;
          FreezeMeter meter;
          for (auto before = std::chrono::steady_clock::now(); !stop.stop_requested();) {
              std::this_thread::sleep_for(Seconds(FreezeMeter::kTick));
              const auto now = std::chrono::steady_clock::now();
              meter.add(Seconds(now - std::exchange(before, now)).count());
              fraction_ = meter.fraction();
          }
      }) {}

}  // namespace rondo::platform
