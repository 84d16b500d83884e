#include "engine/algorithms/make_algorithm.h"

#include "engine/algorithms/all_reduce.h"
#include "engine/algorithms/gossip.h"
#include "engine/algorithms/local_sgd.h"
#include "engine/algorithms/map_reduce.h"
#include "engine/algorithms/parameter_server.h"
#include "engine/algorithms/single.h"
#include "engine/base/functions.h"

namespace rondo {

Algorithm makeAlgorithm(const RunSpec& spec, const ModelPlan& model) {
    return std::visit(
        Overloaded{
            [](const SingleAlgorithm&) -> Algorithm { return std::make_unique<Single>(); },
            [&](const AllReduceAlgorithm& a) -> Algorithm { return std::make_unique<AllReduce>(a, spec); },
            [&](const ParameterServerAlgorithm& a) -> Algorithm {
                return std::make_unique<ParameterServer>(a, spec, model);
            },
            [&](const GossipAlgorithm& a) -> Algorithm { return std::make_unique<Gossip>(a, spec, model); },
            [](const LocalSgdAlgorithm& a) -> Algorithm { return std::make_unique<LocalSgd>(a.period); },
            [](const MapReduceAlgorithm& a) -> Algorithm { return std::make_unique<MapReduce>(a); },
            [&](const ZeroAlgorithm& a) -> Algorithm { return Zero(a, spec, model); },
            [&](const PipelineAlgorithm&) -> Algorithm { return ModelParallel(spec, model); },
            [&](const TensorAlgorithm&) -> Algorithm { return ModelParallel(spec, model); },
            [&](const HybridAlgorithm&) -> Algorithm { return ModelParallel(spec, model); },
            [&](const LargeModelAlgorithm&) -> Algorithm { return ModelParallel(spec, model); },
            [&](const FederatedAlgorithm&) -> Algorithm { return Federated(spec, model); },
            [&](const LargeBatchAlgorithm&) -> Algorithm { return Federated(spec, model); },
        },
        spec.algorithm);
}

}  // namespace rondo
