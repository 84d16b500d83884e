#include "engine/shared_cluster/jobs_spec.h"

#include "engine/settings/described.h"

namespace rondo {

namespace {

constexpr RealLimits kClusterTime{.low = 0, .high = 1e9}, kClusterDuration{.low = 1e-6, .high = 1e9};
constexpr RealLimits kClusterMoment{.low = 0, .high = 4e9};  // allows Unix times
constexpr RealLimits kDeviceSpeed{.low = 1e-6, .high = 1e6}, kUplinkGbitPerS{.low = 1e-6, .high = 1e6};
constexpr RealLimits kDeviceMemoryGb{.low = 0, .high = 1e9, .aboveLow = true},
    kJobSize{.low = 0, .high = 1e9};
constexpr IntegerLimits kClusterIndex{0, JobsLimits::devices - 1};

}  // namespace

void MachineOverride::describe(SpecVisitor& v) {
    v.integer({"machine", "First machine", "The first machine that differs, counted from 0"}, machine,
              kClusterIndex);
    v.integer({"count", "Machines", "How many consecutive machines differ in this way"}, count,
              {1, JobsLimits::devices});
    v.text({.key = "type",
            .label = "Device type",
            .help = "A name for their devices; if empty, the cluster's",
            .unset = type.empty()},
           type);
    v.optionalInteger(
        {"devices", "Devices", "Devices in each of these machines; if empty, the cluster's number"}, devices,
        {1, JobsLimits::devicesPerMachine});
    v.optionalReal({"speed", "Speed", "Relative speed of their devices; if empty, the cluster's"}, speed,
                   kDeviceSpeed);
    v.optionalReal({"memory_gb", "Memory", "Memory of each of their devices; if empty, the cluster's", "GB"},
                   memoryGb, kDeviceMemoryGb);
    v.optionalReal({"gbit_per_s", "Uplink", "Bandwidth of their uplinks; if empty, the cluster's", "Gbit/s"},
                   gbitPerS, kUplinkGbitPerS);
}

void SharedClusterSpec::describe(SpecVisitor& v) {
    v.integer({"machines", "Machines", "The number of machines, which share one switch"}, machines,
              {1, JobsLimits::devices});
    v.integer(
        {"devices_per_machine", "Devices per machine", "The number of GPUs or other devices in each machine"},
        devicesPerMachine, {1, JobsLimits::devicesPerMachine});
    v.text({"type", "Device type", "A name for the devices, such as V100"}, type);
    v.real({"speed", "Speed",
            "Relative speed of the devices: at 2, a job computes twice as fast as its settings say"},
           speed, kDeviceSpeed);
    v.optionalReal({"memory_gb", "Memory", "Memory of each device; unlimited if empty", "GB"}, memoryGb,
                   kDeviceMemoryGb);
    v.real({"gbit_per_s", "Uplink",
            "Bandwidth from a machine to all others in each direction, shared by its jobs", "Gbit/s"},
           gbitPerS, kUplinkGbitPerS);
    v.real({"internal_gbit_per_s", "Internal link", "Bandwidth from a device to the others in its machine",
            "Gbit/s"},
           internalGbitPerS, kUplinkGbitPerS);
    v.real({"latency_us", "Latency", "Latency between machines (α)", "µs"}, latencyUs,
           {.low = 0, .high = 1e9});
    choose(v,
           {"sharing", "Link sharing",
            "fair divides a link's bandwidth max-min fairly among concurrent transfers; fifo sends one at a "
            "time"},
           sharing);
    describeList(
        v,
        {"overrides", "Other machines", "Machines whose devices or uplink differ from the rest", "Override"},
        overrides, JobsLimits::devices);
}

void SchedulerSpec::describe(SpecVisitor& v) {
    choose(v,
           {"kind", "Policy",
            "fifo runs jobs in order of arrival; srtf prefers the shortest remaining time; las prefers the "
            "least "
            "attained service, in device-seconds; gavel shares devices of several types max-min fairly"},
           kind);
    v.optionalReal(
        {"interval_seconds", "Decision interval",
         "The scheduler decides only at multiples of this time. If it is empty or 0, it decides whenever a "
         "job arrives or finishes, and las and gavel also decide in rounds of 1 s. If that would make them "
         "thrash, they preempt only in longer rounds",
         "s"},
        intervalSeconds, kClusterTime);
    v.real({"switch_seconds", "Preemption cost",
            "Time for which a preempted job holds its devices before it continues", "s"},
           switchSeconds, kClusterTime);
    choose(v,
           {"placement", "Placement",
            "packed puts a job on as few machines as possible, and spread on as many as possible"},
           placement);
    v.integer({"jobs_per_device", "Jobs per device",
               "How many runs may share a device, as far as its memory allows"},
              jobsPerDevice, {1, 64});
    choose(v,
           {"multiplexing",
            "Multiplexing",
            "With turns, whole steps alternate and share the memory that a step needs; with overlap, their "
            "passes interleave and each job needs its own",
            {},
            jobsPerDevice > 1},
           multiplexing);
}

void MoveSpec::describe(SpecVisitor& v) {
    v.real({"at_seconds", "At time", "When the worker moves", "s"}, atSeconds, kClusterMoment);
    v.integer({"job", "Job", "The job's position in the list, counted from 0"}, job,
              {0, JobsLimits::jobs - 1});
    v.integer({"worker", "Worker", "The worker that moves, counted from 0"}, worker, kClusterIndex);
    v.integer(
        {"machine", "To machine", "Its new machine; if that is full, it swaps with a worker of another job"},
        machine, kClusterIndex);
}

void MigrationSpec::describe(SpecVisitor& v) {
    choose(v,
           {"policy", "Migration policy",
            "break_even moves a job onto one machine, or onto faster devices, if that saves more time than "
            "it costs"},
           policy);
    v.real({"restart_seconds", "Restart time", "Time to restart a job after its state has been transferred",
            "s"},
           restartSeconds, kClusterTime);
    describeList(v, {"moves", "Moves", "Workers that move to another machine at a given time", "Move"}, moves,
                 10'000);
}

void PlannedFailure::describe(SpecVisitor& v) {
    v.real({"at_seconds", "At time", "When the machine fails", "s"}, atSeconds, kClusterMoment);
    v.integer({"machine", "Machine", "The machine that fails, counted from 0"}, machine, kClusterIndex);
}

void FailuresSpec::describe(SpecVisitor& v) {
    v.optionalReal(
        {"mtbf_seconds", "MTBF", "Mean time between random failures of one machine; none if empty", "s"},
        mtbfSeconds, {.low = 1e-3, .high = 1e12});
    v.real({"restart_seconds", "Restart time",
            "Time until a failed job continues from its last checkpoint (R)", "s"},
           restartSeconds, kClusterTime);
    describeList(v, {"planned", "Planned failures", "Machines that fail at a given time", "Failure"}, planned,
                 100'000);
}

void CheckpointingSpec::describe(SpecVisitor& v) {
    v.optionalReal({"interval_seconds", "Checkpoint interval",
                    "Running time between two checkpoints of a job (τ); none if empty", "s"},
                   intervalSeconds, kClusterDuration);
    v.real({"save_seconds", "Save time", "Time for which a job stops to write a checkpoint (δ)", "s"},
           saveSeconds, kClusterTime);
}

void JobSpeed::describe(SpecVisitor& v) {
    v.text({"type", "Device type", "The name of a device type in the cluster"}, type);
    v.real({"speed", "Speed", "The job's relative speed on this type"}, speed, kDeviceSpeed);
}

void JobSpec::describe(SpecVisitor& v) {
    v.text({.key = "name",
            .label = "Name",
            .help = "The job's name in tables and charts",
            .unset = name.empty()},
           name);
    v.real({"arrival_seconds", "Arrival", "When the job is submitted", "s"}, arrivalSeconds, kClusterMoment);
    v.optionalInteger(
        {"devices", "Devices",
         "The job gets all of these devices or none. If empty, 1, or as many as its run has workers"},
        devices, {1, JobsLimits::devices});
    v.optionalReal({"seconds", "Duration",
                    "The running time of a plain job on devices of speed 1, instead of a run", "s"},
                   seconds, kClusterDuration);
    describeJson(
        v, {"run", "Run", "A preset, a settings file or the settings of a run, whose steps are simulated"},
        run);
    const bool hasRun = !run.is_null();
    v.texts({.key = "set",
             .label = "Changes",
             .help = "Changes to the run's settings, such as stop.steps=100",
             .applies = hasRun,
             .unset = set.empty()},
            set, 100);
    describeList(v,
                 {.key = "speeds",
                  .label = "Speeds",
                  .help = "The job's own speed on some device types, instead of the type's",
                  .unit = "Speed",
                  .unset = speeds.empty()},
                 speeds, JobsLimits::deviceTypes);
    v.optionalReal(
        {"memory_gb", "Resident memory",
         "Memory that the job keeps on each device. If empty, a run's weights and optimiser state", "GB"},
        memoryGb, kJobSize);
    v.optionalReal(
        {"step_memory_gb", "Step memory",
         "Memory that it needs in addition during a step. If empty, a run's gradients and activations", "GB"},
        stepMemoryGb, kJobSize);
    v.optionalReal(
        {"state_mb", "State size",
         "What is transferred when one worker migrates. If empty, a run's weights and optimiser state", "MB"},
        stateMb, kJobSize);
    v.real({.key = "host_ms",
            .label = "Host time",
            .help = "Time off the device after each step, such as for loading data",
            .unit = "ms",
            .applies = hasRun,
            .unset = hostMs == 0},
           hostMs, {.low = 0, .high = 1e8});
    v.optionalReal(
        {"noise_scale", "Gradient noise scale",
         "If set, the run uses the batch size with the best goodput for this noise scale (φ), as in Pollux",
         "samples", hasRun},
        noiseScale, {.low = 0, .high = 1e12});
    v.boolean({.key = "train",
               .label = "Train for real",
               .help = "Also train the run, and resume it from a checkpoint after each preemption, migration "
                       "and failure",
               .applies = hasRun,
               .unset = !train},
              train);
}

void JobsSpec::describe(SpecVisitor& v) {
    v.text({"name", "Name", "The cluster's name in reports"}, name);
    v.integer({"seed", "Seed", "The seed of random failures"}, seed, {.low = 0});
    v.group({"cluster", "Cluster", "The machines, their devices and their links"},
            [&] { cluster.describe(v); });
    v.group({"scheduler", "Scheduler", "Which jobs run, and on which devices"},
            [&] { scheduler.describe(v); });
    v.group({"migration", "Migration", "Moving running jobs to other devices"},
            [&] { migration.describe(v); });
    v.group({"failures", "Failures", "A failure sends every job on the machine back to its last checkpoint"},
            [&] { failures.describe(v); });
    v.group({"checkpoint", "Checkpoints", "How often jobs save their state"},
            [&] { checkpoint.describe(v); });
    describeList(v, {"jobs", "Jobs", "The jobs that are submitted to the cluster", "Job"}, jobs,
                 JobsLimits::jobs);
}

}  // namespace rondo
