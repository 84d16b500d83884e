#include "engine/base/platform/processor.h"

#include <sched.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <numeric>
#include <set>
#include <sstream>
#include <string>
#include <thread>

namespace rondo::platform {

namespace {

namespace fs = std::filesystem;

std::string firstLineIn(const fs::path& path) {
    std::ifstream file(path);
    std::string line;
    std::getline(file, line);
    return line;
}

/// `cpuMax` is the quota and its period, as in "150000 100000". Returns 0 if it sets no quota.
std::int32_t coresOfQuota(const std::string& cpuMax) {
    constexpr double kMaxCores = 65535;
    std::istringstream fields(cpuMax);
    double quota = 0, period = 0;
    if (!(fields >> quota >> period) || quota <= 0 || period <= 0) return 0;
    return static_cast<std::int32_t>(std::min(std::ceil(quota / period), kMaxCores));
}

/// `controllers` is the second field of a line in /proc/self/cgroup. It is empty in version 2 of cgroups.
std::int32_t quotaOfGroup(const fs::path& mounts, const std::string& controllers, const fs::path& group) {
    if (controllers.empty()) return coresOfQuota(firstLineIn(mounts / group / "cpu.max"));
    // The folder's name need not list the controllers in the kernel's order.
    for (const char* name : {controllers.c_str(), "cpu", "cpu,cpuacct", "cpuacct,cpu"}) {
        const fs::path folder = mounts / name / group;
        if (const std::string quota = firstLineIn(folder / "cpu.cfs_quota_us"); !quota.empty())
            return coresOfQuota(quota + ' ' + firstLineIn(folder / "cpu.cfs_period_us"));
    }
    return 0;
}

}  // namespace

std::vector<std::int32_t> allowedCpus() {
    std::vector<std::int32_t> cpus;
    cpu_set_t allowed;
    if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) {
        cpus.resize(std::max(1U, std::thread::hardware_concurrency()));
        std::iota(cpus.begin(), cpus.end(), 0);
        return cpus;
    }
    for (int cpu = 0; cpu < CPU_SETSIZE; ++cpu)
        if (CPU_ISSET(cpu, &allowed)) cpus.push_back(cpu);
    return cpus;
}

std::vector<std::int32_t> physicalCoresOf(std::span<const std::int32_t> cpus, const fs::path& root) {
    std::set<std::int32_t> cores;
    for (const std::int32_t cpu : cpus) {
        const fs::path topology =
            root / "sys/devices/system/cpu" / ("cpu" + std::to_string(cpu)) / "topology";
        std::istringstream siblings(firstLineIn(topology / "thread_siblings_list"));  // "2,10" or "2-3"
        std::int32_t lowest = 0;
        const bool isKnown = siblings >> lowest && lowest >= 0 && lowest <= cpu;
        cores.insert(isKnown ? lowest : cpu);
    }
    return {cores.begin(), cores.end()};
}

std::int32_t cpuQuota(const fs::path& root) {
    std::int32_t lowest = 0;
    std::ifstream groups(root / "proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
        std::istringstream fields(line);
        std::string number, controllers, path;
        if (!std::getline(fields, number, ':') || !std::getline(fields, controllers, ':') ||
            !std::getline(fields, path))
            continue;
        if (!controllers.empty() && (',' + controllers + ',').find(",cpu,") == std::string::npos) continue;
        // The quotas of all ancestors apply too.
        for (fs::path group = fs::path(path).relative_path();; group = group.parent_path()) {
            const std::int32_t quota = quotaOfGroup(root / "sys/fs/cgroup", controllers, group);
            if (quota > 0 && (lowest == 0 || quota < lowest)) lowest = quota;
            if (group.empty()) break;
        }
    }
    return lowest;
}

}  // namespace rondo::platform
