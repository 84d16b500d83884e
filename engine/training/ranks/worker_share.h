#pragma once

#include "engine/algorithms/updates/client_choice.h"
#include "engine/data/batches/sample_share.h"

namespace rondo {

/// The samples of a worker's clients, or of its own partition. Only if withholdsOthersSamples(spec).
inline SampleShare shareOfWorker(const RunSpec& spec, const Samples& train, const ClientSplit& split,
                                 Rank worker) {
    return shareOf(train, split,
                   clientsOf(spec) ? clientsAt(worker, spec) : std::vector<std::int64_t>{worker.value});
}

/// The split from which those shares are taken.
inline ClientSplit splitForShares(const RunSpec& spec, const Samples& train) {
    return clientsOf(spec) ? splitAmongClients(spec, train) : splitAmongWorkers(spec, train);
}

}  // namespace rondo
