#include "engine/algorithms/zero.h"

#include "engine/algorithms/shard_label.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/sub_communicator.h"

namespace rondo {

namespace {

CollectiveTraits shardTraitsOf(ShardWork work, int layer) {
    const Bucket bucket = ShardLabel{work, layer}.bucket();
    return {.tag = static_cast<Tag>(bucket.value), .bucket = bucket.value};
}

}  // namespace

Zero::Zero(const ZeroAlgorithm& algorithm, const RunSpec& run, const ModelPlan& model)
    : plan_(model, algorithm, static_cast<int>(run.workers)),
      microBatches_(static_cast<int>(run.accumulation)),
      clips_(run.clipNorm.has_value()) {}

void Zero::train(ShardedWorker& worker) const {
    while (worker.beginStep()) {
        for (int microBatch = 0; microBatch < microBatches_; ++microBatch)
            for (const ShardAction& action :
                 microBatch + 1 < microBatches_ ? plan_.accumulating : plan_.finishing)
                perform(action, microBatch, worker);
        worker.endStep();
    }
}

void Zero::perform(const ShardAction& action, int microBatch, ShardedWorker& worker) const {
    using enum ShardAction::Kind;
    switch (action.kind) {
        case AllGather:
            return allGather(action.layer, worker);
        case ReduceScatter:
            return reduceScatter(action.layer, worker);
        case AllReduce:
            return allReduce(action.layer, worker);
        case Await:
            return worker.finishCommunication();
        case Forward:
            return worker.forward(action.layer, microBatch);
        case BackwardInput:
            return worker.backwardInput(action.layer, microBatch);
        case BackwardWeight:
            return worker.backwardWeight(action.layer, microBatch);
        case FreeParameters:
            return worker.freeParameters(action.layer);
        case FreeGradients:
            return worker.freeGradients(action.layer);
        case Update:
            return update(worker);
    }
}

void Zero::allGather(int layer, ShardedWorker& worker) const {
    const CollectiveTraits traits = shardTraitsOf(ShardWork::AllGather, layer);
    worker.communicate(Bucket{traits.bucket}, [this, &worker, layer, traits](Communicator& comm) {
        SubCommunicator group(comm, layout().ring(layer, comm.rank()));
        ringAllGather(group, worker.parametersToGather(layer), traits);
    });
}

void Zero::reduceScatter(int layer, ShardedWorker& worker) const {
    const CollectiveTraits traits = shardTraitsOf(ShardWork::ReduceScatter, layer);
    worker.communicate(Bucket{traits.bucket}, [this, &worker, layer, traits](Communicator& comm) {
        SubCommunicator group(comm, layout().ring(layer, comm.rank()));
        ringReduceScatter(group, worker.wholeGradients(layer), traits);
        worker.keepOwnGradients(layer);
    });
}

void Zero::allReduce(int layer, ShardedWorker& worker) const {
    const CollectiveTraits traits = shardTraitsOf(ShardWork::AllReduce, layer);
    worker.communicate(Bucket{traits.bucket}, [this, &worker, layer, traits](Communicator& comm) {
        const int size = layout().groupSize();
        if (size == 1) return ringAllReduce(comm, worker.ownGradients(layer), traits);
        auto replicas = SubCommunicator::range(comm, comm.rank().value % size, layout().groups(), size);
        ringAllReduce(replicas, worker.ownGradients(layer), traits);
    });
}

void Zero::update(ShardedWorker& worker) const {
    if (clips_) {
        const Values squaredNorm = worker.squaredGradientNorm();
        if (const int size = layout().groupSize(); size > 1)
            worker.synchronise([&](Communicator& comm) {
                auto group = SubCommunicator::range(comm, comm.rank().value / size * size, size, 1);
                treeAllReduce(group, squaredNorm);
            });
    }
    worker.update();
}

}  // namespace rondo
