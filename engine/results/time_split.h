#pragma once

#include <span>
#include <vector>

#include "engine/model/model_plan.h"
#include "engine/results/measured.h"

namespace rondo {

/// A rank's transfer time. Stored figures may have only the time of synchronisation, which
/// includes waiting; it stands in for the transfers.
double transferSecondsOf(const RankFigures& figures);

/// The report's `time_split` for a run of `seconds`. Whatever is neither compute nor transfer is waiting,
/// including the time before a rank's first step and after its last.
std::vector<TimeSplit> splitTime(const FiguresOfRanks& ranks, double seconds);

/// The same for a simulated federated run, whose ranks are its clients and then its server. It replays the
/// clients' timeline. `samples` are those of each client; the report must have its clients, rounds and
/// seconds.
std::vector<TimeSplit> splitClientTime(const Report& report, const ModelPlan& model,
                                       std::span<const std::int64_t> samples);

}  // namespace rondo
