#pragma once

#include <chrono>
#include <map>
#include <string>

namespace rondo::platform {

/// Measures how much this process is held back by other programs or by a CPU quota. Thread: one at a time.
class CoreWaitWatch {
  public:
    CoreWaitWatch() : before_(waitsOfThreads()) {}
    /// The largest fraction of the time since construction for which one thread was ready to run without a
    /// core.
    /// It is 0, which means unknown, only during the first second.
    double fraction() const;

  private:
    static std::map<std::string, double> waitsOfThreads();

    std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
    std::map<std::string, double> before_;
};

}  // namespace rondo::platform
