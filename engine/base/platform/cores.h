#pragma once

#include <string_view>

namespace rondo::platform {

/// The number of cores that this process may use: those of its affinity mask, or fewer if its container has a
/// CPU quota. It is read once. Thread: any.
int usableCores();

/// The cores that a cgroup's `cpu.max` allows, rounded up; 0 if it sets no quota.
int coresOfQuota(std::string_view cpuMax);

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
