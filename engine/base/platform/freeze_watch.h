#pragma once

#include <atomic>
#include <thread>

namespace rondo::platform {

/// The recent fraction of the time that a thread has overslept, for sleeps of `kTick`.
class FreezeMeter {
  public:
    static constexpr double kTick = 0.025;
    /// A sleep has lasted so many seconds.
    void add(double seconds);
    /// Above 0 from the first sleep on.
    double fraction() const;

  private:
    double frozen_ = 0, all_ = 0;
};

/// Measures how much of the time this process does not run at all, as when a virtual machine is paused or a
/// PC is swapping. A busy CPU does not count, because it still wakes a sleeping thread in time.
class FreezeWatch {
  public:
    FreezeWatch();
    /// Any thread.
    double fraction() const { return fraction_; }

  private:
    std::atomic<double> fraction_ = 0;
    std::jthread thread_;
};

}  // namespace rondo::platform
