#pragma once

#include <span>
#include <string>

#include "engine/estimate/predict.h"
#include "engine/results/bottleneck.h"
#include "engine/training/coordinator/worker_pool.h"

namespace rondo {

/// The simulation lacks retransmission timeouts, and the time that a machine without a free core needs for
/// its messages. If the measured step is much longer, and one machine shows either, that machine becomes the
/// cause.
void explainLackingTime(Delay& delay, const ClassEvidence& evidence, double simulatedStep,
                        double measuredStep);

/// Words the cause again, with what the simulation cannot know: since when a link has been slow, with which
/// peers, and packet loss. `since` has an entry for each of `evidence.findings`, such as "step 4", or an
/// empty one.
void wordWithFindings(Delay& delay, const RunSpec& real, const ClassEvidence& evidence,
                      std::span<const std::string> since);

/// Says that other people's traffic would look the same, if the cause includes an uplink or a link that was
/// faster in the probe.
void addCaveat(Bottleneck& found, const Prediction& prediction, const ClassEvidence& evidence);

}  // namespace rondo
