#include "engine/base/platform/memory.h"

#include <fcntl.h>
#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <limits>
#include <string>

namespace rondo::platform {

namespace {

constexpr double kUnlimited = std::numeric_limits<double>::infinity();

/// Reads the value of a line such as "MemAvailable:  123 kB" or "inactive_file 123", in the file's own unit.
std::optional<double> valueIn(const std::string& file, const std::string& name) {
    std::ifstream in(file);
    std::string word;
    for (double value = 0; in >> word; in.ignore(std::numeric_limits<std::streamsize>::max(), '\n'))
        if (word == name && in >> value) return value;
    return std::nullopt;
}

std::optional<double> numberIn(const std::filesystem::path& file) {
    std::ifstream in(file);
    double value = 0;
    if (in >> value) return value;
    return std::nullopt;  // The file does not exist, or it says "max".
}

double freeInComputer() {
    const auto kilobytes = valueIn("/proc/meminfo", "MemAvailable:");
    return kilobytes ? 1024 * (*kilobytes + valueIn("/proc/meminfo", "SwapFree:").value_or(0)) : kUnlimited;
}

/// The memory that this process's containers (cgroups) still allow. Cached files count as free.
double freeInContainers() {
    double free = kUnlimited;
    std::string line;  // "0::/system.slice/x" with cgroup v2, "4:memory:/x" with v1
    for (std::ifstream in("/proc/self/cgroup"); std::getline(in, line);) {
        const bool v1 = line.find(":memory:/") != std::string::npos;
        if (!v1 && !line.starts_with("0::/")) continue;
        const std::filesystem::path root = v1 ? "/sys/fs/cgroup/memory" : "/sys/fs/cgroup";
        for (auto group = root / line.substr(line.find('/') + 1);; group = group.parent_path()) {
            const auto limit = numberIn(group / (v1 ? "memory.limit_in_bytes" : "memory.max"));
            const auto used = numberIn(group / (v1 ? "memory.usage_in_bytes" : "memory.current"));
            if (limit && used)
                free = std::min(free,
                                *limit - *used + valueIn(group / "memory.stat", "inactive_file").value_or(0));
            if (group == root || !group.has_relative_path()) break;
        }
    }
    return free;
}

double freeAddresses() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_AS, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return kUnlimited;
    return static_cast<double>(limit.rlim_cur) - addressSpaceBytes();
}

}  // namespace

double availableToProcesses() {
    return std::min(freeInComputer(), freeInContainers());
}

double availableBytes() {
    return std::min(availableToProcesses(), freeAddresses());
}

double addressSpaceBytes() {
    const int statm = ::open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
    if (statm < 0) return 0;
    char pages[32] = {};
    const ssize_t count = ::read(statm, pages, sizeof pages - 1);
    ::close(statm);
    return count > 0 ? std::strtod(pages, nullptr) * static_cast<double>(::sysconf(_SC_PAGESIZE)) : 0;
}

std::optional<double> proportionalBytes(pid_t process) {
    const auto kilobytes = valueIn("/proc/" + std::to_string(process) + "/smaps_rollup", "Pss:");
    return kilobytes ? std::optional(*kilobytes * 1024) : std::nullopt;
}

void keepFreedMemory() {
    ::mallopt(M_TRIM_THRESHOLD, 256 << 20);
    // This is the largest value that glibc accepts; larger blocks are always mapped separately.
    ::mallopt(M_MMAP_THRESHOLD, 32 << 20);
    // A thread's arena consists of heaps of 64 MB. With less padding, glibc unmaps each as soon as it is
    // empty.
    ::mallopt(M_TOP_PAD, 64 << 20);
}

}  // namespace rondo::platform
