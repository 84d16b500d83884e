#pragma once

#include <optional>

namespace rondo::platform {

/// The number of logical CPUs that this process may use: those of its affinity mask, or fewer if its
/// container has a CPU quota. It is read once. Thread: any.
int usableCores();

/// The seconds for which the calling thread has so far been ready to run without having a core. Empty if the
/// kernel does not count them.
std::optional<double> coreWaitOfThread();

/// While it lives, usableCores() returns `cores`. For benchmarks and tests, between runs.
class AssumedCores {
  public:
    explicit AssumedCores(int cores);
    ~AssumedCores();
    AssumedCores(const AssumedCores&) = delete;
    AssumedCores& operator=(const AssumedCores&) = delete;

  private:
    const int before_;
};

}  // namespace rondo::platform
