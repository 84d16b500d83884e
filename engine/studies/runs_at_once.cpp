#include "engine/studies/runs_at_once.h"

#include <algorithm>

#include "engine/base/platform/cores.h"
#include "engine/data/sources/data_files.h"
#include "engine/results/memory_need.h"

namespace rondo {

bool takesTurns(const RunSpec& spec) {
    return spec.runOn != RunOn::Virtual;
}

double memoryToReserve(const RunSpec& spec) {
    constexpr double kMinBytes = 1e8;  // a run may have a process of its own
    constexpr double kMargin = 4;      // memoryFor() is a lower bound
    double bytes = 0;
    try {
        for (const MemoryNeed& need : memoryFor(spec)) bytes += need.bytes;
        if (const auto files = factsOfFiles(dataOf(spec))) {
            bytes += static_cast<double>(files->train) * static_cast<double>(files->shape.bytes());
            const ModelPlan model = planModel(spec, files->shape);
            for (const MemoryNeed& need :
                 memoryFor(spec, model, files->train, static_cast<int>(spec.workers)))
                bytes += need.bytes;
            for (const MemoryNeed& need : memoryForUpdates(spec, model)) bytes += need.bytes;
        }
    } catch (const BadInput&) {
        bytes = 0;  // the run will refuse its data
    }
    return kMargin * std::max(bytes, kMinBytes);
}

int runsAtOnce(std::span<const RunSpec> specs) {
    double largest = 1;
    for (const RunSpec& spec : specs) {
        if (takesTurns(spec)) return 1;
        largest = std::max(largest, memoryToReserve(spec));
    }
    return static_cast<int>(std::clamp<double>(freeMemory() / largest, 1, platform::usableCores()));
}

}  // namespace rondo
