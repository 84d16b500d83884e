#include "engine/serving/queue_theory.h"

#include <algorithm>
#include <cmath>

#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/comm/virtual_time/network_model.h"
#include "engine/serving/arrivals.h"
#include "engine/serving/serving_costs.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

double waitForOne(double load, double service) {
    return load * service / (2 * (1 - load));
}

namespace {

/// P(N ≥ least) of a Poisson distribution, for `least` above its mean.
double poissonTail(double mean, double least) {
    double term = std::exp(least * std::log(mean) - mean - std::lgamma(least + 1)), sum = 0;
    for (double n = least; term > 1e-18; ++n) {
        sum += term;
        term *= mean / (n + 1);
    }
    return sum;
}

/// The times of a replica and its messages, in seconds.
struct ReplicaTimes {
    double slowestStage = 0, stages = 0, messages = 0;
    double computed = 0;  ///< by all its workers together
    bool firstIsSlowest = true;
};

/// `network`: of the workers, and the dispatcher behind them.
ReplicaTimes replicaTimes(const ServingCosts& costs, const NetworkModel& network, int replica,
                          std::int64_t samples) {
    const ServingShape& shape = costs.shape();
    const Rank dispatcher{shape.replicas * shape.workersOfReplica()};
    const auto message = [&](Rank from, Rank to, std::int64_t bytes) {
        return secondsOf(network.idleTime(from, to, bytes));
    };
    ReplicaTimes times;
    Rank first = shape.firstOf(replica);
    times.messages = message(dispatcher, first, costs.requestBytes(samples));
    for (int stage = 0; stage < shape.stages; ++stage, first.value += shape.tensor) {
        double longest = 0, sums = 0;
        for (int i = 0; i < shape.tensor; ++i) {
            const double own = secondsOf(costs.compute(Rank{first.value + i}, samples));
            longest = std::max(longest, own);
            times.computed += own;
        }
        for (const std::int64_t elements : costs.sums()) {
            const std::int64_t bytes = (elements * samples + shape.tensor - 1) / shape.tensor * 4;
            double slowest = 0;
            for (int i = 0; i < shape.tensor; ++i)
                slowest = std::max(slowest, message(Rank{first.value + i},
                                                    Rank{first.value + (i + 1) % shape.tensor}, bytes));
            sums += 2 * (shape.tensor - 1) * slowest;
        }
        if (stage > 0 && longest + sums > times.slowestStage) times.firstIsSlowest = false;
        times.slowestStage = std::max(times.slowestStage, longest + sums);
        times.stages += longest + sums;
        const bool last = stage + 1 == shape.stages;
        times.messages += last ? message(first, dispatcher, costs.responseBytes(samples))
                               : message(first, Rank{first.value + 1}, costs.passedOnBytes(first, samples));
    }
    return times;
}

void predictWaits(ServingTheory& theory, const RunSpec& spec, const ReplicaTimes& times) {
    const auto* replicas = std::get_if<ReplicaServing>(&spec.serving);
    const int count = replicas ? static_cast<int>(spec.workers) : 1;
    const double load = *theory.load, service = times.slowestStage, rate = spec.requests.perSecond;
    RequestTimes& wait = theory.figures.waitMs;
    const auto exactly = [&](double seconds) { wait.mean = seconds * 1e3; };
    const auto between = [&](std::optional<double> least, std::optional<double> most) {
        if (least) wait.atLeast = *least * 1e3;
        if (most) wait.atMost = *most * 1e3;
    };
    const bool steady = spec.requests.arrivals == Arrivals::Steady;
    if (spec.batching.maxBatch > 1) {
        if (steady || count > 1) return;
        // A batch that isn't full leaves when the answers to the last one are there.
        const double cycle = service + times.messages, come = rate * cycle;
        const bool neverFull = static_cast<double>(spec.batching.maxBatch) > come + 6 * std::sqrt(come) + 1;
        if (neverFull && times.stages == service && spec.batching.maxWaitMs == 0 &&
            spec.cluster.times.isConstantForward())
            exactly(waitForBatches(rate, cycle));
        else
            between(waitForBatches(rate, service), std::nullopt);
    } else if (steady) {
        if (replicas && replicas->queues == Queues::Random && count > 1) return;
        exactly(0);
    } else if (count == 1 || replicas->queues == Queues::Random) {
        if (times.firstIsSlowest)
            exactly(waitForOne(load, service));
        else
            between(std::nullopt, waitForOne(load, service));
    } else {
        const auto mean = waitForMany(load, service, count);
        const WaitBounds bounds = boundsForMany(load, service, count);
        if (replicas->queues == Queues::Shortest)
            between(mean.value_or(bounds.atLeast), waitForOne(load, service));
        else
            between(bounds.atLeast, bounds.atMost);
        if (mean && replicas->queues == Queues::Shared) exactly(*mean);
    }
    const double rest = (times.stages + times.messages) * 1e3;
    RequestTimes& latency = theory.figures.latencyMs;
    if (wait.mean) latency.mean = *wait.mean + rest;
    if (wait.atLeast) latency.atLeast = *wait.atLeast + rest;
    if (wait.atMost && spec.batching.maxBatch == 1) latency.atMost = *wait.atMost + rest;
}

std::string overloadWords(const RunSpec& spec, const ServingTheory& theory, double rate) {
    const double most = *theory.mostPerSecond, limit = static_cast<double>(spec.batching.maxQueue);
    const std::string text = "The load is " + roundedNumber(100 * *theory.load) +
                             "% of capacity: the arrival rate is " + roundedNumber(rate) +
                             " requests/s, and the maximum throughput is " + roundedNumber(most) +
                             " requests/s. ";
    // So many are left when the last request comes.
    if (static_cast<double>(spec.requests.count) * (1 - most / rate) <= limit)
        return text + "The queue will grow for as long as requests arrive.";
    return text + "The run will stop after about " + roundedNumber(limit / (rate - most)) +
           " s, when the queue exceeds " + counted(spec.batching.maxQueue, "request") +
           " (serving.max_queue).";
}

}  // namespace

std::optional<double> waitForMany(double load, double service, int replicas) {
    if (replicas == 1) return waitForOne(load, service);
    if (load > 0.95) return std::nullopt;
    if (load <= 0) return 0;
    double sum = 0;
    for (double come = replicas;; come += replicas) {
        const double mean = come * load, reached = poissonTail(mean, come),
                     passed = poissonTail(mean, come + 1), term = reached - passed / load;
        sum += term;
        if (reached < 1e-12 || term < 1e-9 * sum) return service * sum;
    }
}

WaitBounds boundsForMany(double load, double service, int replicas) {
    const double c = replicas;
    return {std::max(0.0, service / 2 * (1 / (c * (1 - load)) - 1)),
            std::min(waitForOne(load, service), service / (2 * c * load * (1 - load)))};
}

double waitForBatches(double perSecond, double service) {
    const double come = perSecond * service;
    return come * service / 2 / (come + std::exp(-come));
}

ServingTheory predictServing(const RunSpec& spec, const ModelPlan& model) {
    ServingTheory theory;
    const ServingCosts costs(spec, model);  // refuses what can't be shared so
    if (spec.runOn != RunOn::Virtual) return theory;
    const std::int64_t batch = spec.batching.maxBatch;
    const NetworkModel network(linksInEffect(spec), static_cast<int>(spec.workers) + 1, 0, nullptr, 1);
    double most = 0, computed = 0;
    bool alike = true, messagesLimit = false;
    const ReplicaTimes first = replicaTimes(costs, network, 0, batch);
    for (int replica = 0; replica < costs.shape().replicas; ++replica) {
        const ReplicaTimes times = replicaTimes(costs, network, replica, batch);
        alike = alike && times.slowestStage == first.slowestStage;
        if (times.slowestStage <= 0) return theory;
        // A replica has one batch more than stages (Replicas::batchesAtOnce): while their messages travel
        // longer than it computes, it waits for the next.
        const double cycle = (times.stages + times.messages) / (costs.shape().stages + 1);
        messagesLimit = messagesLimit || cycle > 1.1 * times.slowestStage;  // less hardly adds to the waits
        most += static_cast<double>(batch) / std::max(times.slowestStage, cycle);
        computed = std::max(computed, times.computed);
    }
    theory.mostPerSecond = most;
    const double rate = meanRate(spec.requests);
    if (rate == 0) return theory;
    const auto* replicas = std::get_if<ReplicaServing>(&spec.serving);
    const double load = rate / most, count = static_cast<double>(spec.requests.count);
    theory.load = load;
    theory.figures.answersPerSecond = std::min(rate, most);
    // How many of the replicas that come and go are there isn't known, but under full load.
    const bool comeAndGo = replicas && (replicas->elastic.least > 0 || replicas->mtbfSeconds > 0);
    if (alike && ((batch == 1 && !comeAndGo) || load >= 1))
        theory.figures.utilisation =
            *theory.figures.answersPerSecond * computed / static_cast<double>(batch * spec.workers);
    // At equal intervals a full load is no overload: each request comes as the one before is answered.
    const double fullLoad = spec.requests.arrivals == Arrivals::Steady ? 1 + 1e-9 : 1;
    if (load >= fullLoad) {
        theory.overload = overloadWords(spec, theory, rate);
        return theory;
    }
    theory.seconds = count / rate;
    if (comeAndGo) return theory;
    // What comes while a batch is computed is the next one, if its size doesn't change the time.
    const std::int64_t usual =
        spec.cluster.times.isConstantForward()
            ? std::clamp<std::int64_t>(std::llround(rate * first.slowestStage), 1, batch)
            : 1;
    theory.figures.machineSeconds = *theory.seconds * static_cast<double>(spec.workers);
    if (alike && !messagesLimit && spec.requests.arrivals != Arrivals::Burst)
        predictWaits(theory, spec, replicaTimes(costs, network, 0, usual));
    if (theory.figures.waitMs.mean) theory.figures.meanQueue = *theory.figures.waitMs.mean * 1e-3 * rate;
    return theory;
}

}  // namespace rondo
