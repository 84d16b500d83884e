#include "engine/model/large/gpu_group.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace rondo {

namespace {

/// The latency of one step of a collective. An all-reduce of 1 MiB on eight A100s takes 93 µs for its 14
/// steps.
constexpr double kHopSeconds = 6e-6;

double nicBandwidth(const Gpu& gpu) {
    return gpu.machineBandwidth / static_cast<double>(gpu.perMachine) * gpu.efficiency.network;
}

/// How many members of a group can rely on sharing a machine.
std::int64_t localMembers(const LargeRun& run, std::int64_t size, std::int64_t stride) {
    const std::int64_t machine = run.gpu.perMachine;
    if (run.plan.gpus() <= machine) return size;
    return machine % stride == 0 ? std::gcd(size, machine / stride) : 1;
}

}  // namespace

GpuGroup::GpuGroup(const LargeRun& run, std::int64_t size, std::int64_t stride)
    : size_(static_cast<double>(size)),
      local_(static_cast<double>(localMembers(run, size, stride))),
      nvlink_(run.gpu.nvlinkBandwidth),
      nic_(nicBandwidth(run.gpu)) {}

double GpuGroup::gatherSeconds(double bytes) const {
    if (bytes == 0) return 0;
    const double machines = size_ / local_;
    return bytes * (local_ - 1) / local_ / nvlink_ + bytes * (machines - 1) / machines / (local_ * nic_) +
           (local_ - 1 + std::log2(machines)) * kHopSeconds;
}

double GpuGroup::shiftSeconds(double bytes) const {
    return kHopSeconds + bytes / (spansMachines() ? nic_ : nvlink_);
}

double GpuGroup::dispatchSeconds(double bytes, const ExpertParts& experts) const {
    if (size_ == 1) return 0;
    const double machines = size_ / local_;
    const auto copies = static_cast<double>(experts.perToken);
    const double machinesPerGroup = std::max(1.0, machines / static_cast<double>(experts.groups));
    const double reachable = std::min(machines, static_cast<double>(experts.chosenGroups) * machinesPerGroup);
    const double reached = reachable * (1 - std::pow(1 - 1 / reachable, copies));
    return kHopSeconds + std::max(bytes * copies * (local_ - 1) / local_ / nvlink_,
                                  bytes * reached * (machines - 1) / machines / nic_);
}

double stageMessageSeconds(const LargeRun& run, std::int64_t fromStage, std::int64_t toStage, double bytes) {
    const std::int64_t stageGpus = run.plan.stageGpus();
    const std::int64_t first = std::min(fromStage, toStage) * stageGpus,
                       last = (std::max(fromStage, toStage) + 1) * stageGpus - 1;
    const bool sameMachine = first / run.gpu.perMachine == last / run.gpu.perMachine;
    return kHopSeconds + bytes / (sameMachine ? run.gpu.nvlinkBandwidth : nicBandwidth(run.gpu));
}

}  // namespace rondo
