#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/spec/algorithm_spec.h"
#include "engine/spec/algorithm_traits.h"
#include "engine/spec/cluster_spec.h"
#include "engine/spec/compression_spec.h"
#include "engine/spec/data_spec.h"
#include "engine/spec/model_spec.h"
#include "engine/spec/optimizer_spec.h"
#include "engine/spec/privacy_spec.h"
#include "engine/spec/robustness_spec.h"
#include "engine/spec/serving_spec.h"

namespace rondo {

// The settings of a run, as plain values. A key that is missing in a settings file has the default given
// here. Every alternative of a variant is a `kind` in the file. Each header has the values of one subject. In
// the source beside it, `describe` has each setting's meaning, unit, limits and texts for the screen, in the
// order of the file and the form (spec_visitor.h). Rules between several settings are in engine/settings.

/// Processes: workers started on this computer; Lab: the machines of a class; both over WebSockets.
enum class RunOn { Virtual, Threads, Processes, Lab, Gloo };
constexpr auto namesOf(RunOn) {
    return nameList("simulated", "threads", "processes", "class", "gloo");
}

/// What produced a run. Settings hold no path of a script or trace, so they can never start one.
enum class RunOrigin { BuiltIn, Script, Trace, Live };
constexpr auto namesOf(RunOrigin) {
    return nameList("built_in", "script", "trace", "live");
}

/// How the global batch is divided among data-parallel workers.
enum class BatchSplit { Equal, Speed };
constexpr auto namesOf(BatchSplit) {
    return nameList("equal", "speed");
}

/// Where the passes are computed. The program that starts a run turns Auto into Cuda if a GPU is worth it
/// (model/gpu_use.h), so settings that a run has stored with Auto mean the CPU.
enum class ComputeDevice { Auto, Cpu, Cuda };
constexpr auto namesOf(ComputeDevice /*device*/) {
    return nameList("auto", "cpu", "cuda");
}

/// Any of these ends the run; the first that is reached counts.
struct StopSpec {
    std::optional<std::int64_t> steps, epochs, rounds;
    std::optional<double> accuracy;  ///< the main score to reach, which is R² in regression
    std::optional<double> seconds;
    void describe(SpecVisitor&);
    bool operator==(const StopSpec&) const = default;
};

struct RunSpec {
    std::string name = "Untitled run";
    RunOrigin origin = RunOrigin::BuiltIn;  ///< a script has only workers and a cluster, a real job workers
    Task task = Task::Train;  ///< of serving: data, model, workers, cluster, faults and the next three count
    RequestsSpec requests;
    ServingSpec serving;
    BatchingSpec batching;
    std::int64_t seed = 1;
    RunOn runOn = RunOn::Threads;
    std::int64_t workers = 4;
    std::int64_t batch = 32;
    BatchSplit batchSplit = BatchSplit::Equal;
    std::int64_t accumulation = 1;  ///< micro-batches into which a data-parallel worker splits its batch
    DataSpec data;
    ImageTransforms images;
    bool shareSamples = false;  ///< see sharesSamples()
    SplitSpec split;
    double quantitySkew = 0;  ///< of the amounts of samples: deviation of their logarithm
    /// Where workers have samples of their own: parts of the data that are left out, since their workers have
    /// left. The data is divided into as many parts as there are workers and missing ones.
    std::vector<std::int64_t> missingParts;
    ModelSpec model = MlpModel{};
    WeightsSpec weights;
    DistillSpec distill;
    OptimizerSpec optimizer;
    RateScheduleSpec rateSchedule;
    std::optional<double> clipNorm;  ///< the largest L2 norm of the whole model's gradient
    AlgorithmSpec algorithm = AllReduceAlgorithm{};
    CompressionSpec compression;
    AttackSpec attack;
    AttackersSpec liars;
    DefenceSpec defence;
    AssumedAttackersSpec assumedAttackers;
    PrivacySpec privacy;
    ClusterSpec cluster;
    std::vector<FaultSpec> faults;
    StopSpec stop;
    std::int64_t evaluateEvery = 0;
    std::optional<std::int64_t> workerThreads = 1;  ///< empty for auto (model/worker_threads.h)
    ComputeDevice device = ComputeDevice::Auto;
    void describe(SpecVisitor&);
    bool operator==(const RunSpec&) const = default;
};

/// The run's data with its DataUse filled in. Reading settings stores this in `data`, so only code that
/// builds or changes a RunSpec itself has to call it.
DataSpec dataOf(const RunSpec& spec);

/// True if recordings, viewers, web pages and phones may get single samples of the run's data.
inline bool sharesSamples(const RunSpec& spec) {
    return spec.shareSamples || !isUsersOwn(spec.data);
}

/// True if each machine of a class gets only the samples of its own clients, or its own partition.
bool withholdsOthersSamples(const RunSpec& spec);

/// True if the noise and the client sampling of differential privacy come from OpenSSL instead of the seed.
/// `machinesBringData`: a joined machine trains on its own data.
bool usesSecureNoise(const RunSpec& spec, bool machinesBringData = false);

/// Whether the ranks are processes of their own, on this computer or others.
inline bool ranksAreProcesses(const RunSpec& spec) {
    return spec.runOn == RunOn::Processes || spec.runOn == RunOn::Lab || spec.runOn == RunOn::Gloo;
}

/// True if the workers compute on a GPU. In a class, that holds for the machines that have one.
inline bool usesGpu(const RunSpec& spec) {
    return spec.device == ComputeDevice::Cuda;
}

/// True if computation takes as long as `cluster` says: in a simulation, or on paced processes.
inline bool hasModelledCompute(const RunSpec& spec) {
    return spec.runOn == RunOn::Virtual || spec.cluster.paced;
}
/// True if encoding and decoding take modelled time.
inline bool chargesCompression(const RunSpec& spec) {
    return hasModelledCompute(spec) && spec.cluster.compressionCost > 0 &&
           !std::holds_alternative<NoCompression>(spec.compression);
}
/// True if messages take as long as `cluster` says: in a simulation, or on shaped links.
inline bool hasModelledLinks(const RunSpec& spec) {
    return spec.runOn == RunOn::Virtual || spec.cluster.shaped;
}
/// True if both do, so that the times of a step can be predicted.
inline bool hasModelledTimes(const RunSpec& spec) {
    return hasModelledCompute(spec) && hasModelledLinks(spec);
}
/// True for real workers that are held back on purpose. Their times do not measure the computer.
inline bool isSlowed(const RunSpec& spec) {
    return spec.cluster.paced || spec.cluster.shaped;
}
/// The real seconds that one second of the run's clock lasts. It is 1 unless the run is paced and shaped.
inline double slowMotionOf(const RunSpec& spec) {
    return spec.cluster.paced && spec.cluster.shaped ? spec.cluster.slowMotion : 1;
}
/// The same run on the simulated cluster that its settings describe.
inline RunSpec asSimulation(RunSpec spec) {
    spec.runOn = RunOn::Virtual;
    spec.cluster.paced = spec.cluster.shaped = false;
    spec.cluster.slowMotion = 1;
    return spec;
}

inline bool serves(const RunSpec& spec) {
    return spec.task == Task::Serve;
}

/// The clients' settings, or null in a run without clients. The workers only host the clients, and the result
/// does not depend on their number.
const ClientsSpec* clientsOf(const RunSpec& spec);
ClientsSpec* clientsOf(RunSpec& spec);
/// The pipeline's settings, or null in a run that trains without stages.
const StagesSpec* stagesOf(const RunSpec& spec);
StagesSpec* stagesOf(RunSpec& spec);

/// True if all ranks share one thread and one simulated clock. Simulated runs with clients use several
/// threads instead, and compute the time from the clients' devices.
inline bool ranksAreFibers(const RunSpec& spec) {
    return spec.runOn == RunOn::Virtual && !traitsOf(spec).hasClients();
}

/// True if each worker keeps a partition of the data for the whole run, instead of taking a slice of every
/// batch. False with clients, which always keep their own data.
bool workersOwnSamples(const RunSpec& spec);

// Shorthands for traits.
inline bool sendsUpdates(const RunSpec& spec) {
    return traitsOf(spec).defences != DefenceSupport::None;
}
inline bool isOutside(const RunSpec& spec) {
    return traitsOf(spec).outside;
}
inline int serversOf(const RunSpec& spec) {
    return traitsOf(spec).servers;
}
inline MeshShape meshOf(const RunSpec& spec) {
    return traitsOf(spec).mesh;
}
inline bool cutsModel(const RunSpec& spec) {
    return traitsOf(spec).shardsModel();
}

}  // namespace rondo
