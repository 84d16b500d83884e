#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <memory>
#include <thread>
#include <utility>

#include "app/bench/bench.h"
#include "app/bench/course_models.h"
#include "app/bench/python_peer.h"
#include "app/command_line/event_stream.h"
#include "engine/base/platform/cores.h"
#include "engine/base/resources.h"
#include "engine/events/event_sink.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/coordinator/training_run.h"
#include "engine/training/tensors/machine.h"

namespace rondo::cli::training_bench {

namespace {

int rounds() {
    return isBrief() ? 1 : 5;
}

/// The steps that take a fixed time at this throughput, so that the benchmark takes about equally long on
/// every processor. Two workers, the case that the documentation quotes, get the longest runs.
std::int64_t stepsFor(double samplesPerSecond, int workers) {
    const double seconds = isBrief() ? 0 : workers == 2 ? 0.8 : 0.15;
    const double steps = seconds * samplesPerSecond / static_cast<double>(workers * kBenchBatch);
    return std::max<std::int64_t>(3, std::llround(steps));
}

double rateOf(const RunSpec& spec, const std::shared_ptr<const Dataset>& data, EventSink& sink) {
    RunControl control(static_cast<int>(spec.workers), false);
    const auto source = [&](const RunSpec&, const std::stop_token&) { return data; };
    return runTraining(spec, control, sink, {.source = source}).report.samplesPerSecond;
}

/// The upper limit: as many workers at the same time that never synchronise.
double independentRate(const BenchModel& model, int workers, std::int64_t steps,
                       const std::shared_ptr<const Dataset>& data) {
    std::vector<double> rates(static_cast<std::size_t>(workers));
    std::vector<std::thread> threads;
    for (auto& rate : rates)
        threads.emplace_back([&] {
            NullSink nullSink;
            rate = rateOf(specOf(model, 1, steps), data, nullSink);
        });
    for (auto& thread : threads) thread.join();
    double sum = 0;
    for (const double rate : rates) sum += rate;
    return sum;
}

/// The same run while its events are encoded and written, as for a window.
double watchedRate(const RunSpec& spec, const std::shared_ptr<const Dataset>& data) {
    const int null = open("/dev/null", O_WRONLY | O_CLOEXEC);
    double rate = 0;
    {
        EventStream stream(null);
        rate = rateOf(spec, data, stream);
    }
    close(null);
    return rate;
}

boost::json::object measure(const BenchModel& model, int workers, const std::shared_ptr<const Dataset>& data,
                            DdpPeer& ddp) {
    NullSink nullSink;
    const std::int64_t warmUp = std::max<std::int64_t>(3, model.steps / 10);
    const std::int64_t steps = stepsFor(rateOf(specOf(model, workers, warmUp), data, nullSink), workers);
    const double firstPeer = ddp.samplesPerSecond(model, std::max<std::int64_t>(3, warmUp / 4));
    const RunSpec spec = specOf(model, workers, steps);
    std::vector<double> rates, ratios, watchedRatios, peers, peerRatios;
    double before = rateOf(spec, data, nullSink);
    for (int round = 0; round < rounds(); ++round) {
        // The comparisons run between two plain runs, so a computer that slows down affects both sides.
        const double ceiling = independentRate(model, workers, steps, data);
        const double watched = watchedRate(spec, data);
        const double peer = firstPeer > 0 ? ddp.samplesPerSecond(model, stepsFor(firstPeer, workers)) : 0;
        const double after = rateOf(spec, data, nullSink);
        const double rate = (std::exchange(before, after) + after) / 2;
        rates.push_back(rate);
        ratios.push_back(rate / ceiling);
        watchedRatios.push_back(watched / rate);
        if (peer <= 0) continue;
        peers.push_back(peer);
        peerRatios.push_back(rate / peer);
    }
    boost::json::object result{{"model", model.name},
                               {"workers", workers},
                               {"batch", kBenchBatch},
                               {"samples_per_second", median(rates)},
                               {"ratio_to_independent", median(ratios)},
                               {"watched_ratio", median(watchedRatios)}};
    if (!peers.empty()) {
        result["ddp_gloo_samples_per_second"] = median(peers);
        result["ratio_to_ddp_gloo"] = median(peerRatios);
    }
    return result;
}

/// The layers that rondo.models.convert makes of the peer's ResNet.
BenchModel convertedResnet() {
    return {"resnet", valueOrThrow(loadRunSpec(resourcesFolder() + "/bench/resnet.json")).model, 30};
}

std::string rowOf(const boost::json::value& result) {
    const bool hasPeer = result.as_object().contains("ratio_to_ddp_gloo");
    return formatText("{:<6} {:6.0f} {:11.0f} {:15.3f}× {:13.3f}× ", result.at("model").as_string().c_str(),
                      numberAt(result, "workers"), numberAt(result, "samples_per_second"),
                      numberAt(result, "ratio_to_independent"), numberAt(result, "watched_ratio")) +
           (hasPeer ? formatText("{:7.2f}×", numberAt(result, "ratio_to_ddp_gloo"))
                    : formatText("{:>8}", "-"));
}

boost::json::object runByRows(FunctionRef<void(const std::string&)> printRow) {
    useOneTorchThread();
    const auto data = std::make_shared<const Dataset>(loadDataset(DigitsData{4096, 32}, 1, 2));
    const std::string script = ddpScript();
    DdpPeer alone("", 1), two(script, 2), four(isSmallest() ? "" : script, 4);
    boost::json::array results;
    printRow("model workers   samples/s   vs independent    with events   vs DDP");
    const auto addRow = [&](const BenchModel& model, int workers, DdpPeer& peer) {
        results.push_back(measure(model, workers, data, peer));
        printRow(rowOf(results.back()));
    };
    if (isSmallest()) {
        addRow(benchModels().front(), 2, two);
    } else {
        // Both peers load PyTorch now, not during a measurement.
        for (DdpPeer* peer : {&two, &four}) peer->samplesPerSecond(benchModels().front(), 1);
        for (const BenchModel& model : benchModels())
            for (const auto& [workers, peer] : {std::pair{1, &alone}, {2, &two}, {4, &four}})
                addRow(model, workers, *peer);
        addRow(convertedResnet(), 2, two);
    }
    return {{"cores", platform::usableCores()},
            {"openblas", blasInfo().openblas},
            {"rounds", rounds()},
            {"peer", ddpWords(script)},
            {"results", std::move(results)},
            {"course_models", measureCourseModels(two, printRow)}};
}

std::string describe(const boost::json::value& result) {
    return formatText(
        "Independent workers never synchronise. \"With events\" is the throughput while streaming events to "
        "a window,\nrelative to none. Medians of {} alternating trials, or of up to 3 for the CIFAR-sized "
        "models, where one worker\nmay use all cores on both sides. DDP baseline: {}",
        rounds(), result.at("peer").as_string().c_str());
}

}  // namespace

const Measurement measurement{.describe = describe, .runByRows = runByRows};

}  // namespace rondo::cli::training_bench
