#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "engine/base/names.h"

namespace rondo {

class SpecVisitor;

/// Train: the model learns. Serve: it answers requests, on the same cluster.
enum class Task { Train, Serve };
constexpr auto namesOf(Task) {
    return nameList("train", "serve");
}

/// When requests come. Steady: at equal intervals; Poisson: independently of each other; Burst: the same,
/// with times in which more come; File: at the times that a file lists.
enum class Arrivals { Steady, Poisson, Burst, File };
constexpr auto namesOf(Arrivals) {
    return nameList("steady", "poisson", "burst", "file");
}
struct RequestsSpec {
    Arrivals arrivals = Arrivals::Poisson;
    double perSecond = 100;
    std::int64_t count = 10'000;  ///< of a file: at most so many
    std::string path;             ///< of File: seconds from the start of the run, one a line
    // Of Burst: every `burstEvery` seconds, for `burstSeconds`, `burstFactor` times as many come.
    double burstFactor = 5, burstSeconds = 2, burstEvery = 20;
    void describe(SpecVisitor&);
    bool operator==(const RequestsSpec&) const = default;
};

/// Where requests wait. Shared: in one queue for all replicas. Else each replica has its own, and a request
/// joins one as it comes: one drawn by seed, or the shortest.
enum class Queues { Shared, Random, Shortest };
constexpr auto namesOf(Queues) {
    return nameList("shared", "random", "shortest");
}
/// What makes another replica start.
enum class ScalingMetric { Queue, Latency };
constexpr auto namesOf(ScalingMetric) {
    return nameList("queue", "latency");
}
/// A number of replicas between `least` and the workers that follows the load.
struct AutoscalingSpec {
    std::int64_t least = 0;  ///< always run; 0: all workers do, and nothing follows the load
    ScalingMetric by = ScalingMetric::Queue;
    double waiting = 4;         ///< requests for each running replica that may wait
    double targetMs = 100;      ///< that the latency of 95 % of the answers should keep to
    double startupSeconds = 2;  ///< from the decision until a replica answers
    double idleSeconds = 5;     ///< a replica without a request for so long ends
    void describe(SpecVisitor&);
    bool operator==(const AutoscalingSpec&) const = default;
};

// How the workers share the work. Each worker has the whole model, or a part.
struct ReplicaServing {
    static constexpr std::string_view kind = "replicas";
    Queues queues = Queues::Shared;
    AutoscalingSpec elastic;
    /// Mean time after which a machine vanishes with its requests, as cheap ones of data centres do; another
    /// one takes its place after the start-up time. 0: never.
    double mtbfSeconds = 0;
    void describe(SpecVisitor&);
    bool operator==(const ReplicaServing&) const = default;
};
struct PipelineServing {
    static constexpr std::string_view kind = "pipeline";
    bool operator==(const PipelineServing&) const = default;
};
struct TensorServing {
    static constexpr std::string_view kind = "tensor";
    bool operator==(const TensorServing&) const = default;
};
using ServingSpec = std::variant<ReplicaServing, PipelineServing, TensorServing>;

/// How requests become batches. Keys of "serving", whatever its kind.
struct BatchingSpec {
    std::int64_t maxBatch = 1;       ///< requests that are answered together, at most
    double maxWaitMs = 0;            ///< that a request waits for others while a worker is free
    std::int64_t maxQueue = 20'000;  ///< the run ends once more requests wait
    void describe(SpecVisitor&);
    bool operator==(const BatchingSpec&) const = default;
};

/// A small model learns from the answers of a trained one (Hinton, Vinyals and Dean 2015).
struct DistillSpec {
    std::string from;        ///< the weights file of the trained one; empty: no distillation
    double temperature = 2;  ///< that softens the answers of both
    double weight = 0.5;     ///< share of the loss that compares answers; the rest compares with the labels
    void describe(SpecVisitor&);
    bool operator==(const DistillSpec&) const = default;
};

}  // namespace rondo
