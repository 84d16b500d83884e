#include "engine/base/platform/cores.h"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <thread>

namespace rondo::platform {

namespace {

std::atomic<int> assumedCores = 0;

int coresOfAffinity() {
    cpu_set_t allowed;
    if (::sched_getaffinity(0, sizeof allowed, &allowed) == 0) return CPU_COUNT(&allowed);
    return static_cast<int>(std::thread::hardware_concurrency());
}

std::string firstLineOfCgroupFile(const std::string& path) {
    std::ifstream file("/sys/fs/cgroup" + path);
    std::string line;
    std::getline(file, line);
    return line;
}

/// Version 1 of cgroups has the two numbers of `cpu.max` in two files.
std::string cpuMaxOf(const std::string& group, bool isVersion1) {
    if (!isVersion1) return firstLineOfCgroupFile(group + "/cpu.max");
    return firstLineOfCgroupFile("/cpu" + group + "/cpu.cfs_quota_us") + ' ' +
           firstLineOfCgroupFile("/cpu" + group + "/cpu.cfs_period_us");
}

/// The quotas of a cgroup and of all its ancestors apply.
int withinQuotas(int cores) {
    std::ifstream groups("/proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
        const bool isVersion1 =
            line.find(":cpu:/") != std::string::npos || line.find(":cpu,cpuacct:/") != std::string::npos;
        if (!isVersion1 && !line.starts_with("0::/")) continue;
        for (std::filesystem::path group = line.substr(line.find('/'));; group = group.parent_path()) {
            if (const int quota = coresOfQuota(cpuMaxOf(group, isVersion1)); quota > 0)
                cores = std::min(cores, quota);
            if (!group.has_relative_path()) break;
        }
    }
    return cores;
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

int coresOfQuota(std::string_view cpuMax) {
    constexpr double kMaxCores = 65536;
    std::istringstream fields{std::string(cpuMax)};
    double quota = 0, period = 0;
    if (!(fields >> quota >> period) || quota <= 0 || period <= 0) return 0;
    return static_cast<int>(std::min(std::ceil(quota / period), kMaxCores));
}

int usableCores() {
    static const int cores = std::max(1, withinQuotas(coresOfAffinity()));
    const int assumed = assumedCores;
    return assumed > 0 ? assumed : cores;
}

AssumedCores::AssumedCores(int cores) : before_(assumedCores.exchange(cores)) {}

AssumedCores::~AssumedCores() {
    assumedCores = before_;
}

}  // namespace rondo::platform
