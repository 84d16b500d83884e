#include "engine/base/platform/cores.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>

#include "engine/base/platform/processor.h"

namespace rondo::platform {

namespace {

std::atomic<int> assumedCores = 0;

int cpusWithinQuota() {
    const auto cpus = static_cast<int>(allowedCpus().size());
    const int quota = cpuQuota();
    return quota > 0 ? std::min(cpus, quota) : cpus;
}

/// The scheduler's counters of the thread that creates it. The file stays open, because each step reads it.
struct SchedulerCounters {
    const int descriptor = ::open("/proc/thread-self/schedstat", O_RDONLY | O_CLOEXEC);
    SchedulerCounters() = default;
    SchedulerCounters(const SchedulerCounters&) = delete;
    SchedulerCounters& operator=(const SchedulerCounters&) = delete;
    ~SchedulerCounters() {
        if (descriptor >= 0) ::close(descriptor);
    }
};

}  // namespace

std::optional<double> coreWaitOfThread() {
    static thread_local const SchedulerCounters counters;
    char text[96] = {};  // nanoseconds on a core, nanoseconds in the run queue, and time slices
    if (::pread(counters.descriptor, text, sizeof text - 1, 0) <= 0) return std::nullopt;
    char* rest = nullptr;
    std::strtoull(text, &rest, 10);
    const auto waiting = std::strtoull(rest, &rest, 10);
    if (std::strtoull(rest, nullptr, 10) == 0) return std::nullopt;  // the counters are turned off
    return static_cast<double>(waiting) * 1e-9;
}

int usableCores() {
    static const int cores = std::max(1, cpusWithinQuota());
    const int assumed = assumedCores;
    return assumed > 0 ? assumed : cores;
}

AssumedCores::AssumedCores(int cores) : before_(assumedCores.exchange(cores)) {}

AssumedCores::~AssumedCores() {
    assumedCores = before_;
}

}  // namespace rondo::platform
