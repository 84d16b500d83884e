#pragma once

#include <vector>

#include "tests/support/runs/small_runs.h"

namespace rondo::test {

/// An algorithm of each kind, for small runs.
struct Choice {
    const char* name;
    AlgorithmSpec algorithm;
    std::int64_t workers = 4;
};

inline const std::vector<Choice>& choices() {
    static const std::vector<Choice> all{
        {"single", SingleAlgorithm{}, 1},
        {"ring", AllReduceAlgorithm{}},
        {"two servers", ParameterServerAlgorithm{.servers = 2}},
        {"gossip", GossipAlgorithm{}},
        {"map and reduce", MapReduceAlgorithm{}},
        {"pipeline", pipeline(ScheduleChoice::OneFOneB)},
        {"zero bubble", pipeline(ScheduleChoice::ZbH1)},
        {"tensor", TensorAlgorithm{}, 2},
        {"hybrid", hybridOf(2, 2, 1, ScheduleChoice::GPipe)},
        {"federated", FederatedAlgorithm{.clients = kTen}, 2},
        {"large batch", LargeBatchAlgorithm{.clients = kTen}, 2},
        {"zero", ZeroAlgorithm{.stage = 2}},
    };
    return all;
}

}  // namespace rondo::test
