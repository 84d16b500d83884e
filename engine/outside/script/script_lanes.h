#pragma once

#include <optional>

#include "engine/comm/transfer_log.h"
#include "engine/outside/outside_run.h"

namespace rondo {

/// Records the two lanes of one rank of a script. The communication lane appears once a transfer has
/// overlapped with computation.
class ScriptLanes {
  public:
    ScriptLanes(OutsideRun& run, Rank rank) : run_(run), rank_(rank) {}

    void beginComputing(Picoseconds now, Phase phase, std::int32_t label);
    void beginWaiting(Picoseconds now, std::int32_t label);
    /// Ends the computation or the wait, if there is one. `awaited` is the rank that held up a wait.
    void end(Picoseconds now, Rank awaited = Rank{kNone});
    /// A message from or to this rank is on the wire from now until `end`.
    void transfer(Picoseconds now, Picoseconds end, std::int32_t label);
    /// Ends the run, and returns the fraction of the rank's transfers that computation hid.
    std::optional<double> finish(Picoseconds now);

  private:
    struct Burst {
        Picoseconds begin{0}, end{0};
        std::int32_t label = kNone;
    };
    void flushBurst();

    OutsideRun& run_;
    const Rank rank_;
    std::optional<Activity> current_;
    TransferLog log_;
    Burst burst_;  ///< consecutive messages of one call
    Picoseconds transferring_{0}, exposed_{0};
    bool overlaps_ = false;
};

}  // namespace rondo
