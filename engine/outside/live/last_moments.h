#pragma once

#include "engine/outside/live/job_history.h"

// Explains what no call can: a rank's death, ranks that never join, and stacks that differ inside a library.
namespace rondo::live {

RankRequest requestAt(Site site);
std::string wholeSecondsText(Micros duration);

/// The rank whose death began the failure. Null if none has died, or if all were ended alike.
const RankProcess* firstToDie(const Attempt& attempt);
/// True if the rank has exited without an exception, and no call of it is known to have failed.
bool leftByItself(const RankProcess& process);
/// "killed by SIGKILL"
std::string mannerOfDeath(const RankDeath& death);
/// The call in which a dead rank waited, or else where it was last seen.
Site placeOfDeath(const RankProcess& process);
ScriptMistake explainDeath(const RankProcess& victim);

/// Empty unless ranks have waited in init_process_group() for long, or until their job failed.
std::optional<ScriptMistake> explainArrivals(const JobHistory& history);

/// A sentence about the first frame in which the ranks' stacks differ. It is empty if the ranks' own lines
/// say as much, and they share a host.
std::string differingFrames(const Attempt& attempt);

}  // namespace rondo::live
