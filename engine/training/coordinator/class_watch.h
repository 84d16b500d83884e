#pragma once

#include <future>

#include "engine/results/simulated_class.h"
#include "engine/training/coordinator/world.h"

namespace rondo {

/// Publishes what is known about the machines of a class, and what a simulation of them predicts. The speeds
/// come from the run's own compute times, so the prediction follows the first steps, and is renewed ever less
/// often. It does nothing outside a class. Thread: the coordinator's.
class ClassWatch {
  public:
    /// `prediction` and `amounts` are those of the run's settings (predict.h).
    ClassWatch(RunContext& run, Prediction prediction, std::span<const std::int64_t> amounts);

    void beginWorld(const WorldStart& start);
    /// Call it often. It never waits for a simulation.
    void follow(std::int64_t stepsDone);
    /// Adds the machines to the report. Returns the prediction for the whole run, which has times only if one
    /// world made all of its steps.
    Prediction finish(Report& report, const FiguresOfRanks& lastWorld);

  private:
    struct Update {
        MeasuredClass measured;
        Prediction prediction;
    };
    MeasuredClass machines() const;
    /// Any thread, until the next world begins.
    Update simulate(MeasuredClass measured, std::span<const ComputeTally> tallies,
                    std::span<const std::int64_t> batchSizes) const;
    void publish(const Update& update);

    RunContext& run_;
    Prediction prediction_;
    const std::span<const std::int64_t> amounts_;
    ResolvedRun world_;
    std::vector<MemberId> workers_;
    std::vector<std::string> names_;  ///< of all machines that have trained, by worker number
    std::int64_t firstStep_ = 0, dueStep_ = 0;
    bool isWholeRun_ = true;
    Nanoseconds due_{0};
    std::future<Update> pending_;  ///< last, because its destructor waits for simulate()
};

}  // namespace rondo
