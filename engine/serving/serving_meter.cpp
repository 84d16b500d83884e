#include "engine/serving/serving_meter.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace rondo {

namespace {

double millisecondsOf(Picoseconds time) {
    return secondsOf(time) * 1e3;
}

/// The value that a share of all keeps to. Reorders `times`.
double quantile(std::vector<Picoseconds>& times, double share) {
    const auto count = static_cast<double>(times.size());
    const auto rank = static_cast<std::ptrdiff_t>(std::max(0.0, std::ceil(share * count) - 1));
    std::nth_element(times.begin(), times.begin() + rank, times.end());
    return millisecondsOf(times[static_cast<std::size_t>(rank)]);
}

double sumOfSeconds(const std::vector<Picoseconds>& times) {
    double sum = 0;
    for (const Picoseconds time : times) sum += secondsOf(time);
    return sum;
}

RequestTimes requestTimes(std::vector<Picoseconds> times) {
    RequestTimes of;
    if (times.empty()) return of;
    of.mean = sumOfSeconds(times) * 1e3 / static_cast<double>(times.size());
    of.p50 = quantile(times, 0.5);
    of.p95 = quantile(times, 0.95);
    of.p99 = quantile(times, 0.99);
    return of;
}

std::size_t binOf(Picoseconds latency) {
    const double microseconds = secondsOf(latency) * 1e6;
    return microseconds <= 1 ? 0 : static_cast<std::size_t>(20 * std::log10(microseconds));
}

void countAt(std::vector<std::int32_t>& counts, std::size_t bin) {
    if (counts.size() <= bin) counts.resize(bin + 1);
    ++counts[bin];
}

}  // namespace

ServingMeter::ServingMeter(EventSink& sink, Picoseconds expected, bool virtualTime)
    : sink_(sink),
      every_(std::max<Picoseconds>(expected / 300, std::chrono::microseconds(virtualTime ? 100 : 5000))),
      nextAt_(every_) {}

void ServingMeter::answered(const Batch& batch) {
    ++batches_;
    computed_ += secondsOf(batch.computed);
    countAt(sizes_, static_cast<std::size_t>(batch.requests - 1));
}

void ServingMeter::answered(Picoseconds latency, Picoseconds waited) {
    latencies_.push_back(latency);
    waits_.push_back(waited);
}

void ServingMeter::publish(const State& state) {
    // A run that takes much longer than expected is measured less and less often.
    if (++published_ % 500 == 0) every_ *= 2;
    nextAt_ = state.now + every_;
    ServingMeasured event;
    event.stamp.at = nanosecondsOf(state.now);
    event.asked = state.asked;
    event.answered = std::ssize(latencies_);
    event.askedAgain = state.askedAgain;
    event.waiting = state.waiting;
    event.replicas = state.replicas;
    event.startingUp = state.startingUp;
    event.machineSeconds = state.machineSeconds;
    const double ready = state.readySeconds - readyBefore_;
    event.busy = ready > 0 ? std::min(1.0, (computed_ - computedBefore_) / ready) : 0;
    std::vector<Picoseconds> latest(latencies_.begin() + static_cast<std::ptrdiff_t>(from_),
                                    latencies_.end());
    for (const Picoseconds latency : latest) countAt(event.latencies, binOf(latency));
    if (!latest.empty()) {
        event.p50 = quantile(latest, 0.5);
        event.p95 = quantile(latest, 0.95);
        event.p99 = quantile(latest, 0.99);
    }
    event.batches = std::exchange(sizes_, {});
    from_ = latencies_.size();
    computedBefore_ = computed_;
    readyBefore_ = state.readySeconds;
    sink_.publish(std::move(event));
}

ServingFigures ServingMeter::figures(const State& end, double stillWaited) const {
    ServingFigures figures;
    const double seconds = secondsOf(end.now);
    figures.answered = std::ssize(latencies_);
    figures.askedAgain = end.askedAgain;
    figures.machineSeconds = end.machineSeconds;
    figures.latencyMs = requestTimes(latencies_);
    figures.waitMs = requestTimes(waits_);
    if (batches_ > 0)
        figures.meanBatch = static_cast<double>(latencies_.size()) / static_cast<double>(batches_);
    if (end.readySeconds > 0) figures.utilisation = std::min(1.0, computed_ / end.readySeconds);
    if (seconds <= 0) return figures;
    figures.answersPerSecond = static_cast<double>(latencies_.size()) / seconds;
    // The area under the queue's length is the sum of all waits.
    figures.meanQueue = (sumOfSeconds(waits_) + stillWaited) / seconds;
    return figures;
}

}  // namespace rondo
