#include <cstdio>
#include <format>
#include <string>
#include <vector>

#include "app/bench/bench.h"
#include "app/bench/local_processes.h"
#include "app/bench/python_peer.h"

namespace rondo::cli::pipeline_bench {

namespace {

constexpr int kStages = 2, kLayers = 8, kBatch = 128, kMicroBatches = 8;
const int kTrials = isBrief() ? 1 : 5;

struct Size {
    std::int64_t width, steps;
};

RunSpec pipelineOf(Size size) {
    RunSpec spec;
    spec.name = "bench";
    spec.workers = kStages;
    spec.batch = kBatch;
    spec.data = DigitsData{4096, 32};
    spec.model = MlpModel{std::vector<std::int64_t>(kLayers - 1, size.width)};
    spec.optimizer = AdamOptimizer{};
    PipelineAlgorithm algorithm;
    algorithm.stages.schedule = ScheduleChoice::OneFOneB;
    algorithm.stages.microBatches = kMicroBatches;
    algorithm.stages.cut = CutBy::Layers;
    spec.algorithm = algorithm;
    spec.stop.steps = size.steps;
    return spec;
}

boost::json::object compare(LocalProcesses& processes, Size size) {
    const std::string script = pythonPeer("pipeline.py");
    const std::string arguments =
        std::format("{} {} {} {} {} {}", kStages, kLayers, size.width, kBatch, kMicroBatches, size.steps);
    processes.samplesPerSecond(pipelineOf({size.width, 5}));
    std::vector<double> rates, ratios;
    for (int trial = 1; trial <= kTrials; ++trial) {
        std::fprintf(stderr, "%s\n",
                     std::format("Width {}, trial {} of {} …", size.width, trial, kTrials).c_str());
        rates.push_back(processes.samplesPerSecond(pipelineOf(size)));
        if (const double peer = pythonFigure(script, arguments); peer > 0)
            ratios.push_back(rates.back() / peer);
    }
    boost::json::object result{{"width", size.width}, {"samples_per_second", median(rates)}};
    if (!ratios.empty()) result["ratio_to_pytorch"] = median(ratios);
    return result;
}

boost::json::object run() {
    LocalProcesses processes(kStages);
    boost::json::array results;
    for (const Size size :
         isBrief() ? std::vector<Size>{{128, 5}} : std::vector<Size>{{128, 200}, {1024, 20}})
        results.push_back(compare(processes, size));
    return {{"stages", kStages}, {"trials", kTrials}, {"results", std::move(results)}};
}

std::string describe(const boost::json::value& result) {
    std::string text = "width   samples/s   vs PyTorch\n";
    for (const auto& row : result.at("results").as_array())
        text += std::format("{:5.0f} {:11.0f} {:>12}\n", numberAt(row, "width"),
                            numberAt(row, "samples_per_second"),
                            row.as_object().contains("ratio_to_pytorch")
                                ? std::format("{:.2f}×", numberAt(row, "ratio_to_pytorch"))
                                : "-");
    return text +
           std::format(
               "1F1B on {} processes, for an MLP of {} layers with Adam. Medians of {} alternating trials.\n"
               "The baseline, torch.distributed.pipelining, needs PyTorch 2.6 or later in RONDO_PYTHON.",
               kStages, kLayers, kTrials);
}

}  // namespace

const Measurement measurement{run, describe};

}  // namespace rondo::cli::pipeline_bench
