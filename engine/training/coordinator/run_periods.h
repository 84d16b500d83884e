#pragma once

#include <optional>
#include <vector>

#include "engine/diagnosis/costliest_cause.h"
#include "engine/training/coordinator/class_watch.h"
#include "engine/training/coordinator/period_cutter.h"
#include "engine/training/coordinator/world.h"

namespace rondo {

/// Cuts a run on processes or on a class into periods, and diagnoses the longest ones, each as a cluster of
/// its own. A period ends when the workers change, when one of them is frozen, and in a class when the step
/// time changes. The time between two periods is an interruption. Thread: the coordinator's.
class RunPeriods {
  public:
    /// The arguments are those of ClassWatch.
    RunPeriods(RunContext& run, const Prediction& prediction, std::span<const std::int64_t> amounts);

    void beginWorld(const WorldStart& start);
    /// Call it often.
    void follow(World& world);
    void endWorld(const World& world);

    /// After the last world has ended. Adds the machines of a class to the report.
    ClassWatch::Conclusion concludeClass(Report& report);
    /// For the finished report, and after concludeClass(). Empty if the run is one period, which the report
    /// describes by itself.
    std::optional<Bottleneck> diagnose(Report& report, const Prediction& prediction);

  private:
    struct Period {
        StepPeriod steps;
        std::uint32_t generation = 0;
        ResolvedRun run;                    ///< by the ranks of its world
        std::vector<std::int32_t> numbers;  ///< by rank
        std::int64_t firstStep = 0;         ///< from 1, with the step that connects the workers
        std::vector<FaultHappened> faults = {};
        std::optional<ClassWatch::Snapshot> machines = {};
    };
    /// The time from the end of one period to the beginning of the next, without its steps.
    struct Gap {
        StepMark from;
        std::string why;
        bool grew = false;
    };

    StepMark markOf(const World& world) const;
    void close(const StepPeriod& steps);
    /// True if the block up to `mark` has waited for a worker that sent no heartbeat.
    bool takeFreeze(const StepMark& mark);
    void takeRecovery(const Gap& gap, const StepPeriod& next);
    PeriodCause diagnosePeriod(const Period& period, const Report& report, bool isLast) const;
    std::string stepNoun() const { return traits_.hasClients() ? "round" : "step"; }

    RunContext& run_;
    const AlgorithmTraits traits_;
    const std::span<const std::int64_t> amounts_;
    ClassWatch class_;
    Period world_;  ///< the present one, without steps
    std::vector<MemberId> workers_;
    std::optional<PeriodCutter> cutter_;  ///< from the end of the world's first step
    std::optional<Gap> gap_;
    std::vector<Period> periods_;  ///< the longest ones and the last
    std::vector<PeriodCause> interruptions_;
    bool isCut_ = false;
};

/// The number of cores that all ranks share; empty if they are simulated or on several machines.
std::optional<std::int64_t> sharedCores(const RunSpec& spec);

}  // namespace rondo
