#pragma once

#include <future>

#include "engine/results/bottleneck.h"
#include "engine/results/simulated_class.h"
#include "engine/training/coordinator/class_findings.h"
#include "engine/training/coordinator/world.h"

namespace rondo {

/// Publishes what is known about the machines of a class, and what a simulation of them predicts. The speeds
/// come from the run's own compute times, so the prediction follows the first steps, and is renewed ever less
/// often, or when a link changes. It does nothing outside a class. Thread: the coordinator's.
class ClassWatch {
  public:
    /// `prediction` and `amounts` are those of the run's settings (predict.h).
    ClassWatch(RunContext& run, Prediction prediction, std::span<const std::int64_t> amounts);

    void beginWorld(const WorldStart& start);
    /// Call it often. It never waits for a simulation.
    void follow(std::int64_t stepsDone);
    /// Before another world begins.
    void endWorld(const FiguresOfRanks& figures);

    struct Conclusion {
        /// For the whole run. It has times only if one world made all of its steps.
        Prediction prediction;
        /// Of the last stable part of the run, if that is not the whole run.
        std::optional<Bottleneck> bottleneck = {};
        std::optional<double> stepRatio = {};  ///< the simulated step divided by the measured one
    };
    /// Adds the machines to the report.
    Conclusion finish(Report& report, const FiguresOfRanks& lastWorld);

  private:
    /// A world up to some step.
    struct Snapshot {
        ResolvedRun run;
        ClassEvidence evidence;
        std::vector<std::string> slowSince = {};  ///< see addLinkFindings()
        std::int64_t steps = 0;
        StepLog::Mark stableFrom = {}, end = {};  ///< its steps since the last link became slower
        bool linkHasChanged = false;
        std::vector<ComputeTally> tallies = {};
        std::vector<std::int64_t> batchSizes = {};

        std::int64_t stableSteps() const { return end.stepsDone - stableFrom.stepsDone; }
        double stableStepSeconds() const;
    };
    struct Update {
        MeasuredClass measured;
        Prediction prediction;
    };
    Snapshot snapshot() const;
    Snapshot finalSnapshot(const FiguresOfRanks& figures) const;
    /// Any thread.
    Update simulate(const Snapshot& snapshot) const;
    static Bottleneck diagnoseStablePart(const Snapshot& snapshot, const Prediction& prediction);
    void publish(const Update& update);

    RunContext& run_;
    Prediction prediction_;
    const std::span<const std::int64_t> amounts_;
    ResolvedRun world_;
    std::vector<MemberId> workers_;
    std::vector<std::string> names_;  ///< of all machines that have trained, by worker number
    std::int64_t firstStep_ = 0, stepsDone_ = 0, dueStep_ = 0;
    StepLog steps_;
    std::optional<Snapshot> earlierWorld_;  ///< the last one that was stable
    MeasuredClass published_;
    bool isWholeRun_ = true;
    Nanoseconds due_{0};
    std::future<Update> pending_;  ///< last, because its destructor waits for simulate()
};

}  // namespace rondo
