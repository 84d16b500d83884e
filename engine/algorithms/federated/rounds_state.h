#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/ports/clients.h"

namespace rondo {

/// A client's update after the server has received it, until its turn to be aggregated.
struct ClientAnswer {
    ClientWork done;
    bool refused = false;   ///< it doesn't count
    bool diverged = false;  ///< an honest client's training ended in NaN or infinity
    DecodedUpdate update;
    std::vector<float> control;  ///< the change of SCAFFOLD's control variate
    double norm = 0;             ///< of the update; NaN if the device is broken
    std::int64_t bytesUp = 0;
    /// Measured, for runs in real time.
    Picoseconds begin{0}, received{0}, trained{0}, returned{0};
};

/// Numbers the tasks of a run.
using ClientTaskId = std::int64_t;
inline constexpr std::int64_t kTaskIdsPerRound = 100'000;
inline ClientTaskId idOf(const ClientTask& task) {
    return task.round * kTaskIdsPerRound + task.client;
}

/// What the rounds of a federated run carry from one round to the next.
struct RoundsState {
    TimelineState timeline;
    /// A client is trained in the round in which it starts, so these are the updates of the tasks in
    /// progress.
    std::map<ClientTaskId, ClientAnswer> inFlight;
};

}  // namespace rondo
