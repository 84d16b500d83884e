#pragma once

#include <memory>

#include "engine/serving/replicas.h"
#include "engine/training/coordinator/worker_pool.h"

namespace rondo {

/// Replicas on the members of a pool: local processes or the machines of a class. Each member receives the
/// settings and weights once, then batches of requests. A lost member is replaced by a spare or a newcomer;
/// one that cannot serve is removed with a notice.
///
/// Under model parallelism all members form one replica: the first stage receives the inputs and the last one
/// responds. If a member is lost, the replica fails with its pending requests, and restarts once another
/// member has taken over that part.
///
/// Returns when all members are ready or lost, which starts the run's clock. Throws CommError, here or from
/// next(), if no replica is left.
std::unique_ptr<Replicas> makeRemoteReplicas(const ServingInputs& run, WorkerPool& pool, WorkerInbox& inbox,
                                             std::uint32_t runId);

}  // namespace rondo
