#include "engine/algorithms/all_reduce.h"

#include "engine/algorithms/compression/compressor.h"
#include "engine/comm/collectives/collectives.h"

namespace rondo {

void AllReduce::train(DataParallelWorker& worker) const {
    while (worker.beginStep()) {
        // Encoding needs the device, so it delays the backward pass even if the transfers overlap with it.
        double decoding = 0;
        const auto encode = [&](Bucket bucket) {
            if (!worker.compressor()) return;
            const CodecFlops flops = worker.compressor()->flopsOf(bucket, workers_);
            worker.compress(flops.encode);
            decoding += flops.decode;
        };
        worker.forward();
        if (spec_.overlap) {
            worker.backward([&](Bucket bucket) {
                encode(bucket);
                worker.communicate(bucket, [&worker, bucket, this](Communicator& comm) {
                    sum(worker, comm, worker.gradients(bucket), bucket);
                });
            });
            worker.finishCommunication();
        } else {
            worker.backward();
            if (!spec_.average) worker.scaleForMean();
            encode(Bucket{0});
            worker.synchronise([&](Communicator& comm) { sum(worker, comm, worker.gradients(), Bucket{0}); });
        }
        worker.compress(decoding);
        if (const Values statistics = worker.runningStatistics();
            worker.compressor() && statistics.size() > 0)
            worker.synchronise([&](Communicator& comm) { ringAllReduce(comm, statistics); });
        worker.update();
        worker.endStep();
    }
}

void AllReduce::sum(DataParallelWorker& worker, Communicator& comm, Values values, Bucket bucket) const {
    const CollectiveTraits traits{.tag = static_cast<Tag>(bucket.value), .bucket = bucket.value};
    if (Compressor* compressor = worker.compressor())
        return compressor->allReduce(comm, values, bucket, traits);
    const Collective collective = plan_.collectiveFor(static_cast<double>(values.size()) * 4);
    // The backend's built-in all-reduce is a ring, so it can only stand in for that collective.
    if (collective == Collective::Ring && comm.sumOverAll(values, bucket.value)) return;
    plan_.allReduce(collective, comm, values, traits);
}

}  // namespace rondo
