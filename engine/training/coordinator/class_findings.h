#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/estimate/predict.h"
#include "engine/training/coordinator/worker_pool.h"

namespace rondo {

/// When the steps of a run were seen to end. It keeps ten marks a second, and fewer of a very long run.
class StepLog {
  public:
    struct Mark {
        std::int64_t stepsDone = 0;
        double runSeconds = 0;
        Nanoseconds at{0};  ///< by the host's clock
    };
    void add(const Mark& mark);
    /// The first mark with at least this many steps, or else the last one. There must be one.
    Mark markOf(std::int64_t stepsDone) const;
    /// The number, from 1, of the step that was running at that time.
    std::int64_t stepAt(Nanoseconds at) const;

  private:
    std::vector<Mark> marks_;
};

/// Adds to the cause of `delay` what the simulation cannot know: since when a link has been slow, and packet
/// loss. `since` has an entry for each of `evidence.findings`, such as "step 4", or an empty one.
void addLinkFindings(Delay& delay, const ClassEvidence& evidence, const std::vector<std::string>& since);

/// The simulation lacks retransmission timeouts, and the time that a machine without a free core needs for
/// its messages. If the measured step is much longer, and one machine shows either, that machine becomes the
/// cause.
void explainLackingTime(Delay& delay, const ClassEvidence& evidence, double simulatedStep,
                        double measuredStep);

}  // namespace rondo
