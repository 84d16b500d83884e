#include "engine/algorithms/local_sgd.h"

#include "engine/algorithms/outer_optimizer.h"
#include "engine/comm/collectives/collectives.h"

namespace rondo {

void LocalSgd::train(DataParallelWorker& worker) const {
    auto* keeper = dynamic_cast<KeepsOuterOptimizer*>(&worker);
    OuterOptimizer* outer = keeper ? keeper->outerOptimizer() : nullptr;
    if (outer) outer->begin(worker.weights(), Step{worker.step().value + 1});
    while (worker.beginStep()) {
        worker.forward();
        worker.backward();
        worker.scaleForMean();
        // If the all-reduce of this step has failed before, the weights already include its update.
        if (!outer || !outer->awaitsSum()) worker.update();
        if ((std::int64_t{worker.step().value} + 1) % period_ == 0)
            worker.synchronise([&](Communicator& comm) {
                const Values delta = outer ? outer->delta(worker.weights()) : worker.weights();
                if (!comm.sumOverAll(delta, 0)) ringAllReduce(comm, delta, {.bucket = 0});
                if (outer) outer->update(comm.worldSize(), worker.weights());
            });
        worker.endStep();
    }
}

}  // namespace rondo
