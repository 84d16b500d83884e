#include "engine/results/runs_at_once.h"

#include <algorithm>

#include "engine/base/platform/cores.h"
#include "engine/results/memory_need.h"

namespace rondo {

int runsAtOnce(std::span<const RunSpec> specs) {
    constexpr double kLeastBytes = 1e8;  // a run may have a process of its own
    double largest = kLeastBytes;
    for (const RunSpec& spec : specs) {
        if (spec.runOn != RunOn::Virtual || isFromFiles(spec.data)) return 1;
        double bytes = 0;
        for (const MemoryNeed& need : memoryFor(spec)) bytes += need.bytes;
        largest = std::max(largest, bytes);
    }
    constexpr double kMargin = 4;  // memoryFor() is a lower bound
    return static_cast<int>(
        std::clamp<double>(freeMemory() / (kMargin * largest), 1, platform::usableCores()));
}

}  // namespace rondo
