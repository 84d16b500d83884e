#pragma once

#include <cstdint>
#include <filesystem>
#include <span>
#include <vector>

namespace rondo::platform {

/// The part of a machine's processor that a process may use.
struct Processor {
    /// Its physical cores, in ascending order. Each has the lowest number among its hyperthreads.
    std::vector<std::int32_t> cores = {};
    std::int32_t quota = 0;        ///< the cores that its cgroups allow, rounded up; 0 without a quota
    std::int32_t threadLimit = 0;  ///< the largest team that OpenMP grants; 0 without a limit
    bool dynamicTeams = false;     ///< its environment lets OpenMP shrink teams
    bool operator==(const Processor&) const = default;
};

/// The logical CPUs of this process's affinity mask.
std::vector<std::int32_t> allowedCpus();

/// The physical cores of these logical CPUs. `root` is the folder that contains `sys`.
std::vector<std::int32_t> physicalCoresOf(std::span<const std::int32_t> cpus,
                                          const std::filesystem::path& root = "/");

/// The lowest CPU quota of this process's cgroups, as in Processor. `root` contains `proc` and `sys`.
std::int32_t cpuQuota(const std::filesystem::path& root = "/");

}  // namespace rondo::platform
