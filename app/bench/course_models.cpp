#include "app/bench/course_models.h"

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "app/bench/bench.h"
#include "engine/base/random.h"
#include "engine/base/resources.h"
#include "engine/events/event_sink.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo::cli {

namespace {

Samples noiseImages(std::size_t count) {
    Samples samples{.shape = {{3, 32, 32}, 10}};
    Random random(count);
    samples.values.resize(count * 3 * 32 * 32);
    for (float& value : samples.values) value = static_cast<float>(random.normal());
    for (std::size_t i = 0; i < count; ++i) samples.labels.push_back(static_cast<std::uint8_t>(i % 10));
    return samples;
}

RunSpec courseRun(const char* name, int workers) {
    RunSpec spec = specOf({name, {}, 1}, workers, 1);
    Problems problems;
    readInto(spec, valueOrThrow(loadJson(resourcesFolder() + "/bench/" + name + ".json")).as_object(),
             problems);
    if (!problems.empty()) throw BadInput(std::move(problems));
    spec.data = CifarData{.path = "generated"};
    if (workers == 1) spec.workerThreads.reset();
    return spec;
}

boost::json::object measureCourseModel(const char* name, int workers,
                                       const std::shared_ptr<const Dataset>& data, DdpPeer& peer) {
    RunSpec spec = courseRun(name, workers);
    const auto throughput = [&](std::int64_t steps) {
        // The steps up to the first evaluation are a warm-up, which the peer has too.
        spec.evaluateEvery = std::max<std::int64_t>(2, steps / 4);
        spec.stop.steps = spec.evaluateEvery + steps;
        NullSink sink;
        RunControl control(workers, false);
        const auto source = [&](const RunSpec&, const std::stop_token&) { return data; };
        const Report report = runTraining(spec, control, sink, {.source = source}).report;
        if (report.status != RunState::Finished) throw std::runtime_error(report.error);
        return static_cast<double>(steps * workers * kBenchBatch) /
               (report.seconds - report.history.at(0).seconds);
    };
    constexpr double kSeconds = 1;
    constexpr std::int64_t kMinSteps = 6;
    const auto batch = static_cast<double>(workers * kBenchBatch);
    const std::int64_t steps =
        isBrief() ? 1 : std::max<std::int64_t>(kMinSteps, std::llround(kSeconds * throughput(3) / batch));
    std::vector<double> rates, ratios;
    for (int round = 0; round < (isBrief() ? 1 : 3); ++round) {
        const double theirs = peer.samplesPerSecond({name, {}, steps}, steps);
        rates.push_back(throughput(steps));
        if (theirs > 0) ratios.push_back(rates.back() / theirs);
    }
    boost::json::object result{{"model", name}, {"workers", workers}, {"samples_per_second", median(rates)}};
    if (!ratios.empty()) result["ratio_to_pytorch"] = median(ratios);
    return result;
}

}  // namespace

boost::json::array measureCourseModels(DdpPeer& ddp, FunctionRef<void(const std::string&)> printRow) {
    const auto data = std::make_shared<const Dataset>(Dataset{noiseImages(4096), noiseImages(10)});
    DdpPeer alone(ddpScript(), 1);
    boost::json::array results;
    printRow("\nCIFAR-sized model workers   samples/s   vs PyTorch");
    for (const char* name : {"cifar-lenet", "mlp-adam", "vgg11", "resnet18", "mobilenet"}) {
        for (const int workers : {1, 2}) {
            const boost::json::object row =
                measureCourseModel(name, workers, data, workers == 1 ? alone : ddp);
            printRow(formatText("{:<17} {:7} {:11.0f} ", name, workers, numberAt(row, "samples_per_second")) +
                     (row.contains("ratio_to_pytorch")
                          ? formatText("{:11.2f}×", numberAt(row, "ratio_to_pytorch"))
                          : formatText("{:>12}", "-")));
            results.push_back(row);
        }
        if (isSmallest()) break;
    }
    return results;
}

}  // namespace rondo::cli
