#include "engine/results/run_ending.h"

#include <algorithm>

#include "engine/results/learning_checks.h"

namespace rondo {

RunEnding RunEnding::of(const Report& report) {
    return {.state = report.status,
            .deadlocked = report.deadlocked,
            .diverged = report.signs.diverged,
            .learntNothing = !noLearningSentences(report).empty() && !isTooShortToLearn(report),
            .exceedsMemory = report.memory && !report.memory->fits,
            .overloaded = isSlowed(report.spec) && report.bottleneck.kind == BottleneckKind::Cpu};
}

int workersThatJoined(std::span<const WorldChanged> worlds) {
    int joined = 0;
    for (std::size_t i = 1; i < worlds.size(); ++i)
        joined += std::max(0, worlds[i].workers - worlds[i - 1].workers);
    return joined;
}

}  // namespace rondo
