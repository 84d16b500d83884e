#include <cstdio>
#include <stdexcept>

#include "app/bench/bench.h"
#include "app/room/room.h"
#include "engine/events/event_sink.h"

namespace rondo::cli::compression_bench {

namespace {

constexpr int kWorkers = 2;

struct CompressionCase {
    const char* name;
    CompressionSpec compression;
};

struct StepParts {
    double whole = 0, passes = 0;  ///< seconds of a step, and of its forward and backward pass
};

RunSpec uncompressedRun(std::int64_t batch) {
    RunSpec spec;
    spec.runOn = RunOn::Threads;
    spec.workers = kWorkers;
    spec.batch = batch;
    spec.data = DigitsData{2048, 64};
    spec.model = MlpModel{.hidden = {200, 200}};
    spec.algorithm = AllReduceAlgorithm{.collective = Collective::Ring, .overlap = false};
    spec.stop = {.steps = isBrief() ? 2 : 100};
    spec.evaluateEvery = 0;
    return spec;
}

/// Threads share their memory, so the simulated links are free.
RunSpec simulationOf(RunSpec spec) {
    spec.runOn = RunOn::Virtual;
    spec.cluster.link = {.latencyUs = 0, .gbitPerS = 1e6};
    return spec;
}

StepParts stepOf(RunSpec spec, const CompressionSpec& compression) {
    spec.compression = compression;
    NullSink sink;
    RunControl control(kWorkers, spec.runOn == RunOn::Virtual);
    const Report report = trainAsSet(spec, control, sink).report;
    if (report.status != RunState::Finished) throw std::runtime_error(report.error);
    double passes = 0;
    for (const auto& [phase, seconds] : report.phases.front())
        if (phase == Phase::Forward || phase == Phase::BackwardInput || phase == Phase::BackwardWeight)
            passes += seconds;
    const auto steps = static_cast<double>(report.steps);
    return {report.seconds / steps, passes / steps};
}

/// What compression adds to a step, in units of an uncompressed step's passes.
double addedTime(const RunSpec& spec, const CompressionSpec& compression, int rounds) {
    std::vector<double> ratios;
    for (int round = 0; round < rounds; ++round) {
        const StepParts plain = stepOf(spec, NoCompression{});
        ratios.push_back((stepOf(spec, compression).whole - plain.whole) / plain.passes);
    }
    return median(ratios);
}

}  // namespace

static boost::json::object run() {
    std::vector<CompressionCase> cases{{"fp16", Fp16Compression{}},
                                       {"top-k, 1%", TopKCompression{}},
                                       {"DGC, 0.1%", DgcCompression{}},
                                       {"random mask, 10%", RandomMaskCompression{}},
                                       {"8 bits", QuantizeCompression{}},
                                       {"sign", SignCompression{}},
                                       {"PowerSGD, rank 2", PowerSgdCompression{}},
                                       {"PowerSGD, rank 8", PowerSgdCompression{.rank = 8}}};
    if (isSmallest()) cases.resize(2);
    boost::json::array results;
    for (const auto& [name, compression] : cases) {
        std::fprintf(stderr, "%s …\n", name);
        for (const std::int64_t batch : {32, 128}) {
            const RunSpec spec = uncompressedRun(batch);
            RunSpec simulated = simulationOf(spec);
            simulated.stop = {.steps = 2};
            results.push_back({{"name", name},
                               {"batch", batch},
                               {"real", addedTime(spec, compression, isBrief() ? 1 : 7)},
                               {"simulated", addedTime(simulated, compression, 1)}});
        }
    }
    return {{"workers", kWorkers}, {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& result) {
    std::string text = "                   batch    real simulated  simulated / real\n";
    for (const auto& row : result.at("results").as_array())
        text += formatText("{:<18} {:5.0f} {:7.2f} {:9.2f} {:17.2f}\n", row.at("name").as_string().c_str(),
                           numberAt(row, "batch"), numberAt(row, "real"), numberAt(row, "simulated"),
                           numberAt(row, "simulated") / numberAt(row, "real"));
    return text +
           "The time that compression adds to a step, divided by that of the forward and backward pass.";
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::compression_bench
