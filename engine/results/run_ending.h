#pragma once

#include <span>

#include "engine/results/report.h"

namespace rondo {

/// How a run ended, as far as that qualifies its metrics.
struct RunEnding {
    RunState state = RunState::Finished;
    bool deadlocked = false, diverged = false, learntNothing = false, exceedsMemory = false;
    bool overloaded = false;  ///< this PC could not keep up with the chosen speeds
    int joined = 0;           ///< see workersThatJoined(); a report does not have it

    static RunEnding of(const Report& report);
};

/// The workers that joined a run after its start, or came back to it.
int workersThatJoined(std::span<const WorldChanged> worlds);

}  // namespace rondo
