#include "engine/spec/serving_spec.h"

#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr RealLimits kSeconds{.low = 0, .high = RunLimits::seconds, .aboveLow = true};

}  // namespace

void RequestsSpec::describe(SpecVisitor& v) {
    choose(v,
           {"arrivals", "Arrivals",
            "steady sends requests at equal intervals; poisson at random times; burst adds periodic peaks to "
            "poisson; file replays recorded times"},
           arrivals);
    const bool burst = arrivals == Arrivals::Burst, file = arrivals == Arrivals::File;
    v.real({"per_second", "Request rate", "Mean number of requests per second, outside bursts", "1/s", !file},
           perSecond, {.low = 0, .high = 1e9, .aboveLow = true});
    v.integer({"count", "Requests", "Number of requests; the run ends when all are served"}, count,
              {1, RunLimits::samples});
    v.file(
        {"path", "Arrival times", "File with one arrival time per line, in seconds from the start", {}, file},
        path);
    v.real(
        {"burst_factor", "Burst factor", "Factor by which the request rate rises during a burst", "×", burst},
        burstFactor, {.low = 1, .high = 1e6});
    v.real({"burst_seconds", "Burst duration", "How long each burst lasts", "s", burst}, burstSeconds,
           kSeconds);
    v.real({"burst_every_seconds", "Burst period",
            "Time from the start of one burst to the start of the next", "s", burst},
           burstEvery, kSeconds);
}

void AutoscalingSpec::describe(SpecVisitor& v) {
    const bool on = least > 0;
    v.integer({"min_replicas", "Min replicas",
               "Replicas that always run; more start under load, up to the number of workers. 0 turns "
               "autoscaling off and uses all workers"},
              least, {0, RunLimits::workers});
    choose(
        v,
        {"metric", "Scaling metric", "Whether the queue length or the latency triggers scaling up", {}, on},
        by);
    v.real({"target_queue",
            "Target queue length",
            "Scale up when more requests than this are queued per running replica",
            {},
            on && by == ScalingMetric::Queue},
           waiting, {.low = 0, .high = 1e6});
    v.real({"target_ms", "Target latency",
            "Latency goal for 95% of the requests; another replica starts when the expected queueing delay "
            "exceeds half of it",
            "ms", on && by == ScalingMetric::Latency},
           targetMs, {.low = 0, .high = 1e8, .aboveLow = true});
    v.real(
        {"startup_seconds", "Start-up time", "Cold-start delay until a new replica can serve requests", "s"},
        startupSeconds, {.low = 0, .high = RunLimits::seconds});
    v.real(
        {"idle_seconds", "Idle timeout", "A replica shuts down after this long without a request", "s", on},
        idleSeconds, kSeconds);
}

void ReplicaServing::describe(SpecVisitor& v) {
    choose(v,
           {"queues", "Queues",
            "shared uses one queue for all replicas. With random or shortest, each replica has a queue, and "
            "a request joins a random one or the shortest"},
           queues);
    v.group({"autoscaling", "Autoscaling", "Start and stop replicas as the load changes"},
            [&] { elastic.describe(v); });
    v.real({"mtbf_seconds", "Mean time between failures",
            "Mean time that a replica runs before it fails at random; 0 means never", "s"},
           mtbfSeconds, {.low = 0, .high = RunLimits::seconds});
}

void BatchingSpec::describe(SpecVisitor& v) {
    v.integer({"max_batch", "Max batch size", "Largest number of requests in one forward pass"}, maxBatch,
              {1, 65'536});
    v.real({"max_wait_ms", "Max batch wait",
            "Longest time that a request waits for its batch to fill while a worker is idle", "ms"},
           maxWaitMs, {.low = 0, .high = 1e8});
    v.integer({"max_queue", "Max queue length", "The run ends if more requests than this are queued"},
              maxQueue, {1, RunLimits::samples});
}

void DistillSpec::describe(SpecVisitor& v) {
    const bool on = !from.empty();
    v.file({.key = "teacher",
            .label = "Teacher",
            .help = "Weights file of the teacher model; if empty, the model learns from the labels alone",
            .unset = from.empty()},
           from);
    v.real({"temperature",
            "Temperature",
            "Divides the logits of teacher and student; higher values give softer targets",
            {},
            on},
           temperature, {.low = 0, .high = 1000, .aboveLow = true});
    v.real({"weight",
            "Distillation weight",
            "Weight of the distillation loss; the cross-entropy with the labels gets the rest",
            {},
            on},
           weight, {.low = 0, .high = 1});
}

}  // namespace rondo
