#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/spec/cluster_spec.h"

namespace rondo {

// The settings of a shared cluster and its jobs, as plain values. A key that is missing in a file has the
// default given here. Machines, jobs and workers are counted from 0, and GB is 10⁹ bytes.

struct JobsLimits {
    static constexpr std::size_t jobs = 250'000;
    static constexpr std::size_t runs = 1000;  ///< that differ from each other
    static constexpr std::int64_t devices = 65'536, devicesPerMachine = 4096;
    static constexpr std::size_t deviceTypes = 64;
};

/// What sets `count` machines, from `machine` on, apart from the others.
struct MachineOverride {
    std::int64_t machine = 0, count = 1;
    std::string type;  ///< a name for their devices, such as "V100"; if empty, the cluster's
    std::optional<std::int64_t> devices;
    std::optional<double> speed, memoryGb, gbitPerS;
    void describe(SpecVisitor&);
    bool operator==(const MachineOverride&) const = default;
};

/// Machines on one switch. All traffic of a machine to other machines passes through its full-duplex uplink.
struct SharedClusterSpec {
    std::int64_t machines = 2, devicesPerMachine = 4;
    std::string type = "GPU";
    double speed = 1;                ///< at speed 1, a job computes as fast as its own settings say
    std::optional<double> memoryGb;  ///< of each device; unlimited if empty
    double gbitPerS = 10;            ///< of a machine's uplink, in each direction
    double internalGbitPerS = 100;   ///< of each device to the others in its machine
    double latencyUs = 0;            ///< between machines
    LinkSharing sharing = LinkSharing::Fair;
    std::vector<MachineOverride> overrides;
    void describe(SpecVisitor&);
    bool operator==(const SharedClusterSpec&) const = default;
};

enum class PolicyKind {
    Fifo,  ///< in order of arrival, without overtaking or preemption
    Srtf,  ///< shortest remaining time first
    Las,   ///< least attained service: the fewest device-seconds so far (Tiresias)
    Gavel  ///< max-min fair throughput on devices of several types
};
constexpr auto namesOf(PolicyKind) {
    return nameList("fifo", "srtf", "las", "gavel");
}
enum class PlacementKind { Packed, Spread };
constexpr auto namesOf(PlacementKind) {
    return nameList("packed", "spread");
}
/// Turns: only one job at a time is inside a step, so the jobs share the memory that a step needs. Overlap:
/// their passes interleave, so each needs its own.
enum class Multiplexing { Turns, Overlap };
constexpr auto namesOf(Multiplexing) {
    return nameList("turns", "overlap");
}

struct SchedulerSpec {
    PolicyKind kind = PolicyKind::Fifo;
    /// Decisions are made at multiples of it. If it is empty, they are made whenever a job arrives or
    /// finishes, and las and gavel also decide in rounds (decision_rounds.h).
    std::optional<double> intervalSeconds;
    double switchSeconds = 0;  ///< that a preempted job holds its devices before it continues
    PlacementKind placement = PlacementKind::Packed;
    std::int64_t jobsPerDevice = 1;
    Multiplexing multiplexing = Multiplexing::Turns;
    void describe(SpecVisitor&);
    bool operator==(const SchedulerSpec&) const = default;
};

/// Moves one worker of a running job. If the machine is full, the worker swaps with one of another job.
struct MoveSpec {
    double atSeconds = 0;
    std::int64_t job = 0, worker = 0, machine = 0;
    void describe(SpecVisitor&);
    bool operator==(const MoveSpec&) const = default;
};
/// BreakEven: bring a job onto one machine, or onto faster devices, if that saves more time than it costs.
enum class MigrationPolicy { None, BreakEven };
constexpr auto namesOf(MigrationPolicy) {
    return nameList("none", "break_even");
}
struct MigrationSpec {
    MigrationPolicy policy = MigrationPolicy::None;
    double restartSeconds = 1;  ///< after the state has been transferred
    std::vector<MoveSpec> moves;
    void describe(SpecVisitor&);
    bool operator==(const MigrationSpec&) const = default;
};

struct PlannedFailure {
    double atSeconds = 0;
    std::int64_t machine = 0;
    void describe(SpecVisitor&);
    bool operator==(const PlannedFailure&) const = default;
};
/// A failure sends every job on the machine back to its last checkpoint. A spare replaces the machine.
struct FailuresSpec {
    std::optional<double> mtbfSeconds;  ///< mean time between failures of one machine; exponential
    double restartSeconds = 0;
    std::vector<PlannedFailure> planned;
    void describe(SpecVisitor&);
    bool operator==(const FailuresSpec&) const = default;
};
/// Preemption and migration also save a job's state.
struct CheckpointingSpec {
    std::optional<double> intervalSeconds;  ///< of work between two checkpoints; none if empty
    double saveSeconds = 0;
    void describe(SpecVisitor&);
    bool operator==(const CheckpointingSpec&) const = default;
};

/// A job's speed on one type of device, instead of the device's own.
struct JobSpeed {
    std::string type;
    double speed = 1;
    void describe(SpecVisitor&);
    bool operator==(const JobSpeed&) const = default;
};

/// A job has either `seconds` (a plain job) or `run`.
struct JobSpec {
    std::string name;  ///< may be empty
    double arrivalSeconds = 0;
    std::optional<std::int64_t> devices;  ///< if empty: 1, or the run's workers
    std::optional<double> seconds;        ///< on devices of speed 1
    boost::json::value run;               ///< null, the name of a preset or file, or settings
    std::vector<std::string> set;         ///< changes to the run, as for --set
    std::vector<JobSpeed> speeds;
    // Memory on each device: what the job keeps, and what it needs in addition during a step. For a run, the
    // defaults follow from its model.
    std::optional<double> memoryGb, stepMemoryGb;
    std::optional<double> stateMb;  ///< that migrating one worker transfers; by default the run's state
    // The rest applies to runs only.
    double hostMs = 0;                 ///< spent off the device after each step, such as loading data
    std::optional<double> noiseScale;  ///< if set, the batch size with the best goodput is used (Pollux)
    bool train = false;                ///< also train it with LibTorch, through the same interruptions
    void describe(SpecVisitor&);
    bool operator==(const JobSpec&) const = default;
};

struct JobsSpec {
    std::string name = "Untitled cluster";
    std::int64_t seed = 1;  ///< of random failures
    SharedClusterSpec cluster;
    SchedulerSpec scheduler;
    MigrationSpec migration;
    FailuresSpec failures;
    CheckpointingSpec checkpoint;
    std::vector<JobSpec> jobs;
    void describe(SpecVisitor&);
    bool operator==(const JobsSpec&) const = default;
};

}  // namespace rondo
