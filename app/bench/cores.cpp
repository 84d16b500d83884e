#include "engine/base/platform/cores.h"

#include <stdexcept>

#include "app/bench/bench.h"
#include "engine/base/platform/affinity.h"
#include "engine/events/event_sink.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo::cli::cores_bench {

namespace {

struct Workload {
    const char* name;
    RunSpec spec;
};

RunSpec simulated(std::int64_t workers, AlgorithmSpec algorithm, ModelSpec model, std::int64_t batch,
                  std::int64_t steps) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = workers;
    spec.batch = batch;
    spec.data = DigitsData{2000, 1000};
    spec.model = std::move(model);
    spec.algorithm = std::move(algorithm);
    if (isBrief()) steps = 1;
    spec.stop = clientsOf(spec) ? StopSpec{.rounds = steps} : StopSpec{.steps = steps};
    spec.evaluateEvery = 0;
    return spec;
}

std::vector<Workload> workloads() {
    const MlpModel deep{{512, 512, 512}};
    PipelineAlgorithm pipeline;
    pipeline.stages.schedule = ScheduleChoice::OneFOneB;
    pipeline.stages.microBatches = 8;
    RunSpec stages = simulated(4, pipeline, deep, 256, 20);
    // As in the pipeline examples. Passes that do not overlap in simulated time cannot share the cores.
    stages.cluster.times = {.forwardMs = 1, .backwardInputMs = 1, .backwardWeightMs = 1, .messageMs = 0};
    const FederatedAlgorithm fedAvg{.clients = {.clients = 20, .fraction = 0.5}, .localEpochs = 5};
    return {{"lenet", simulated(4, AllReduceAlgorithm{}, LenetModel{}, 32, 80)},
            {"fedavg", simulated(1, fedAvg, MlpModel{}, 10, 5)},
            {"pipeline", stages},
            {"zero-3", simulated(4, ZeroAlgorithm{.stage = 3}, deep, 64, 20)},
            {"tensor", simulated(2, TensorAlgorithm{}, deep, 256, 20)}};
}

Report trainOnCores(int cores, const RunSpec& spec, const std::shared_ptr<const Dataset>& data) {
    const platform::AssumedCores assumed(cores);
    RunControl control(static_cast<int>(spec.workers), ranksAreFibers(spec));
    NullSink sink;
    const auto source = [&](const RunSpec&, const std::stop_token&) { return data; };
    Report report;
    platform::confineToCores(cores,
                             [&] { report = runTraining(spec, control, sink, {.source = source}).report; });
    if (report.status != RunState::Finished) throw std::runtime_error(report.error);
    return report;
}

}  // namespace

static boost::json::object run() {
    if (platform::usableCores() < 2 && !isBrief()) throw std::runtime_error("this benchmark needs two cores");
    const int rounds = isBrief() ? 1 : 5;
    boost::json::array results;
    for (const auto& [name, spec] : workloads()) {
        const auto data = loadData(spec, {});
        std::vector<double> one, two, ratios;
        bool identical = true;
        for (int round = 0; round < rounds; ++round) {
            const Report alone = trainOnCores(1, spec, data), together = trainOnCores(2, spec, data);
            one.push_back(alone.wallSeconds);
            two.push_back(together.wallSeconds);
            ratios.push_back(alone.wallSeconds / together.wallSeconds);
            identical = identical && alone.weightsSha256 == together.weightsSha256;
        }
        results.push_back({{"run", name},
                           {"one_core_seconds", median(one)},
                           {"two_cores_seconds", median(two)},
                           {"speed_up", median(ratios)},
                           {"identical_weights", identical}});
    }
    return {{"rounds", rounds}, {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text = "run         one core   two cores   speed-up   weights\n";
    for (const auto& row : r.at("results").as_array())
        text += formatText("{:<10} {:7.2f} s {:9.2f} s {:9.2f}×   {}\n", row.at("run").as_string().c_str(),
                           numberAt(row, "one_core_seconds"), numberAt(row, "two_cores_seconds"),
                           numberAt(row, "speed_up"),
                           row.at("identical_weights").as_bool() ? "identical" : "differ");
    return text +
           formatText("Medians of {:.0f} alternating rounds of simulated runs, without making their data.",
                      numberAt(r, "rounds"));
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::cores_bench
