#pragma once

#include <future>

#include "engine/results/simulated_class.h"
#include "engine/training/coordinator/class_findings.h"
#include "engine/training/coordinator/period_cutter.h"
#include "engine/training/coordinator/probe_budget.h"
#include "engine/training/coordinator/step_log.h"
#include "engine/training/coordinator/world.h"

namespace rondo {

/// Publishes what is known about the machines of a class, and what a simulation of them predicts. The speeds
/// come from the run's own compute times, so the prediction follows the first steps, and is renewed ever less
/// often, or when a link changes or a period begins. It does nothing outside a class. Thread: the
/// coordinator's.
class ClassWatch {
  public:
    /// `prediction` and `amounts` are those of the run's settings (predict.h).
    ClassWatch(RunContext& run, Prediction prediction, std::span<const std::int64_t> amounts);

    /// The machines during a period.
    struct Snapshot {
        ResolvedRun run;
        StepPeriod period;
        ClassEvidence evidence;
        std::vector<std::string> slowSince = {};  ///< see wordWithFindings()
        std::vector<ComputeTally> tallies = {};   ///< of the whole world
        bool isWholeWorld = true;
        std::vector<std::int64_t> batchSizes = {};
    };
    struct Update {
        MeasuredClass measured;
        Prediction prediction;
    };
    /// Of the present world, without tallies.
    Snapshot snapshot(const StepPeriod& period) const;
    /// Any thread.
    Update simulate(const Snapshot& snapshot) const;

    void beginWorld(const WorldStart& start);
    /// Call it often. It never waits for a simulation.
    void follow(std::int64_t stepsDone, const PeriodCutter& periods);
    /// True if the traffic has been slower than the links for several steps, and there is time for a probe.
    bool needsProbe() const;
    /// Measures the links again. Call it between two steps.
    void probeAgain();
    void endWorld(const FiguresOfRanks& figures, std::int64_t stepsDone, const StepPeriod& last);
    /// Of the world that has ended last.
    const Snapshot& lastSnapshot() const { return last_; }

    struct Conclusion {
        /// For the whole run. It has times only if one world made all of its steps.
        Prediction prediction;
        std::optional<double> stepRatio = {};  ///< the simulated step divided by the measured one
    };
    /// Adds the machines of the last period to the report.
    Conclusion finish(Report& report, bool hasSeveralPeriods);
    /// Adds what a simulation of these machines finds against `found`, if that is what limits them.
    void addRemedies(Report& report, const Bottleneck& found, const Prediction& prediction) const;

  private:
    void publish(const Update& update);

    RunContext& run_;
    Prediction prediction_;
    const std::span<const std::int64_t> amounts_;
    ResolvedRun world_;
    std::vector<MemberId> workers_;
    std::vector<std::string> names_;  ///< of all machines that have trained, by worker number
    std::int64_t firstStep_ = 0, dueStep_ = 0, periodFrom_ = 0;
    std::optional<std::int64_t> firstPeriodFrom_;  ///< of this world
    StepLog steps_;
    Snapshot last_;
    MeasuredClass published_;
    bool isWholeRun_ = true;
    Nanoseconds due_{0};
    std::optional<Nanoseconds> slowSince_;  ///< as in ClassEvidence
    ProbeBudget probes_;
    const Picoseconds began_ = run_.clock.now();  ///< later than 0 in a resumed run
    std::future<Update> pending_;                 ///< last, because its destructor waits for simulate()
};

}  // namespace rondo
