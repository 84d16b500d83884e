#pragma once

#include <cstdint>
#include <vector>

#include "engine/base/clock.h"
#include "engine/events/event_sink.h"
#include "engine/serving/serving_figures.h"

namespace rondo {

/// Measures a run that serves, and publishes ServingMeasured a few hundred times in it. Memory: 16 bytes an
/// answer.
class ServingMeter {
  public:
    /// `expected`: about how long the run takes. In real time nothing is shown more often than it can be
    /// seen.
    ServingMeter(EventSink& sink, Picoseconds expected, bool virtualTime);

    struct Batch {
        std::int64_t requests = 0;
        Picoseconds computed{0};  ///< by all workers together
    };
    void answered(const Batch& batch);
    /// For each request of it. `waited`: in all queues.
    void answered(Picoseconds latency, Picoseconds waited);

    /// What the dispatcher knows besides. Seconds are those of all workers together, so far.
    struct State {
        Picoseconds now{0};
        std::int64_t asked = 0, askedAgain = 0, waiting = 0;
        int replicas = 0, startingUp = 0;
        double machineSeconds = 0, readySeconds = 0;
    };
    Picoseconds nextAt() const { return nextAt_; }
    void publish(const State& state);
    /// `stillWaited`: of requests without an answer.
    ServingFigures figures(const State& end, double stillWaited) const;
    std::int64_t batches() const { return batches_; }

  private:
    EventSink& sink_;
    Picoseconds every_, nextAt_;
    int published_ = 0;
    std::vector<Picoseconds> latencies_, waits_;
    std::int64_t batches_ = 0;
    double computed_ = 0;  // seconds
    // Since the last event.
    std::size_t from_ = 0;
    double computedBefore_ = 0, readyBefore_ = 0;
    std::vector<std::int32_t> sizes_;
};

}  // namespace rondo
