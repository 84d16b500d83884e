#pragma once

#include <mutex>
#include <vector>

#include "engine/results/bottleneck.h"
#include "engine/training/serving_run/serving_run.h"
#include "tests/support/runs/small_runs.h"

namespace rondo::test {

template <class Kind>
std::vector<Kind> eventsOfKind(const std::vector<Event>& events) {
    std::vector<Kind> found;
    for (const Event& event : events)
        if (const auto* one = std::get_if<Kind>(&event)) found.push_back(*one);
    return found;
}

/// The sums of each rank's spans on its compute lane.
inline std::vector<TimeSplit> splitOfSpans(const std::vector<Event>& events) {
    std::vector<TimeSplit> split;
    for (const Span& span : eventsOfKind<Span>(events)) {
        if (span.lane != Lane::Compute || span.phase == Phase::Preprocess) continue;
        split.resize(std::max(split.size(), span.stamp.rank.index() + 1));
        TimeSplit& rank = split[span.stamp.rank.index()];
        double& sum = span.phase == Phase::Wait          ? rank.waiting
                      : span.phase == Phase::Synchronise ? rank.transfer
                                                         : rank.compute;
        sum += secondsOf(span.stamp.at - span.begin);
    }
    return split;
}

/// A training or serving run in this process, with all its events.
struct TracedRun final : EventSink {
    explicit TracedRun(const RunSpec& spec) {
        RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
        const TrainingOptions options{.source = dataOnce};
        report = (serves(spec) ? runServing(spec, control, *this, options)
                               : runTraining(spec, control, *this, options))
                     .report;
    }
    using EventSink::publish;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex);
        events.insert(events.end(), batch.begin(), batch.end());
    }

    std::mutex mutex;
    std::vector<Event> events;
    Report report;
};

/// Six workers, a synchronous server, and a 10 Mbit/s link for worker 0.
inline RunSpec serverWithSlowLink() {
    RunSpec spec = smallSpec(RunOn::Virtual, 6, 5);
    spec.algorithm = ParameterServerAlgorithm{};
    spec.cluster.overrides = {{.worker = 0, .gbitPerS = 0.01}};
    spec.stop = {.steps = 10};
    return spec;
}

}  // namespace rondo::test
