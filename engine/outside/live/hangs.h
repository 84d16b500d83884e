#pragma once

#include "engine/outside/live/job_history.h"

namespace rondo::live {

struct Trouble {
    ScriptMistake problem;
    bool isPermanent = false;  ///< the job cannot continue, and its launcher is not about to restart it
};

/// Why the latest attempt stands still or has failed. It rests on the calls that the ranks have posted, and
/// only a mismatch or a cycle of waiting ranks counts as a deadlock. A pause is reported once it is long
/// beside `stepSeconds`, which is 0 if that is unknown.
std::optional<Trouble> findTrouble(const JobHistory& history, double stepSeconds);

}  // namespace rondo::live
