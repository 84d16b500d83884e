#pragma once

#include <cstdint>
#include <optional>

namespace rondo {

/// Milliseconds of requests. A prediction may have bounds instead of a mean.
struct RequestTimes {
    std::optional<double> mean, p50, p95, p99;
    std::optional<double> atLeast, atMost;  ///< of the mean
    static void fields(auto& io, auto& t) {
        io.optional("mean", t.mean);
        io.optional("p50", t.p50);
        io.optional("p95", t.p95);
        io.optional("p99", t.p99);
        io.optional("at_least", t.atLeast);
        io.optional("at_most", t.atMost);
    }
    bool operator==(const RequestTimes&) const = default;
};

/// What a model that serves has achieved, or should by theory: the same names in the report and under
/// `predicted` in it.
struct ServingFigures {
    RequestTimes latencyMs;  ///< from the arrival of a request to that of its answer
    RequestTimes waitMs;     ///< in queues and for other requests of its batch, without time on the network
    std::optional<double> answersPerSecond;
    std::optional<double> utilisation;  ///< share of the running workers' time in which they compute
    std::optional<double> meanBatch;
    std::optional<double> meanQueue;  ///< waiting requests, mean over time
    std::optional<double> machineSeconds;
    std::optional<std::int64_t> answered, askedAgain;
    static void fields(auto& io, auto& f) {
        io.optional("latency_ms", f.latencyMs);
        io.optional("wait_ms", f.waitMs);
        io.optional("answers_per_second", f.answersPerSecond);
        io.optional("utilisation", f.utilisation);
        io.optional("mean_batch", f.meanBatch);
        io.optional("mean_queue", f.meanQueue);
        io.optional("machine_seconds", f.machineSeconds);
        io.optional("answered", f.answered);
        io.optional("asked_again", f.askedAgain);
    }
    bool operator==(const ServingFigures&) const = default;
};

}  // namespace rondo
