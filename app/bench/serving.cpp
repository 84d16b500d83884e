#include <time.h>
#include <torch/nn/functional/pooling.h>
#include <torch/nn/modules/conv.h>
#include <torch/nn/modules/linear.h>

#include <chrono>
#include <cstdio>
#include <numeric>
#include <stdexcept>
#include <thread>

#include "app/bench/bench.h"
#include "app/bench/python_peer.h"
#include "engine/base/platform/cores.h"
#include "engine/base/platform/memory.h"
#include "engine/events/event_sink.h"
#include "engine/training/serving_run/serving_run.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/machine.h"

namespace rondo::cli::serving_bench {

namespace {

constexpr std::int64_t kSamples = 4096;
const int kRounds = isBrief() ? 1 : 7;

/// A model written with LibTorch's own modules.
struct PlainModel {
    torch::nn::Linear first{784, 200}, second{200, 200}, third{200, 10};
    torch::nn::Conv2d conv1{torch::nn::Conv2dOptions(1, 32, 5).padding(2)};
    torch::nn::Conv2d conv2{torch::nn::Conv2dOptions(32, 64, 5).padding(2)};
    torch::nn::Linear wide{3136, 512}, last{512, 10};

    torch::Tensor mlp(const torch::Tensor& x) { return third(second(first(x.flatten(1)).relu()).relu()); }
    torch::Tensor cnn(const torch::Tensor& x) {
        const torch::Tensor half = torch::max_pool2d(conv1(x), 2).relu();
        return last(wide(torch::max_pool2d(conv2(half), 2).relu().flatten(1)).relu());
    }
};

struct Subject {
    const char* name;
    ModelSpec model;
    torch::Tensor (PlainModel::*forward)(const torch::Tensor&);
    std::int64_t batches;  ///< of each worker; take about half a second
};

/// Seconds by the clock, and of processor time, which other load on the computer doesn't change.
struct Took {
    double clock = 0, processor = 0;
    Took operator+(const Took& other) const { return {clock + other.clock, processor + other.processor}; }
};

double processorSeconds() {
    timespec time{};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) * 1e-9;
}

/// Plain loops, one a thread, that share nothing.
Took plainLoops(const Subject& subject, int threads, std::int64_t batches, const Samples& samples) {
    std::vector<PlainModel> models(static_cast<std::size_t>(threads));
    std::vector<std::thread> loops;
    const auto begin = std::chrono::steady_clock::now();
    const double before = processorSeconds();
    for (PlainModel& model : models)
        loops.emplace_back([&] {
            useOneTorchThread();
            const torch::NoGradGuard noGrad;
            std::vector<std::int64_t> chosen(kBenchBatch);
            for (std::int64_t batch = 0; batch < batches; ++batch) {
                std::iota(chosen.begin(), chosen.end(), batch * kBenchBatch % kSamples);
                (model.*subject.forward)(inputsOf(samples, chosen)).argmax(1);
            }
        });
    for (std::thread& loop : loops) loop.join();
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
    return {took.count(), processorSeconds() - before};
}

/// A whole run that serves, with all requests there from the start.
Took servingRun(const Subject& subject, int workers, std::int64_t batches,
                const std::shared_ptr<const Dataset>& data) {
    RunSpec spec;
    spec.name = "bench";
    spec.task = Task::Serve;
    spec.workers = workers;
    spec.model = subject.model;
    spec.data = DigitsData{32, kSamples};
    spec.requests.arrivals = Arrivals::Steady;
    spec.requests.perSecond = 1e9;
    spec.requests.count = workers * batches * kBenchBatch;
    spec.batching.maxBatch = kBenchBatch;
    spec.batching.maxQueue = spec.requests.count;
    RunControl control(workers, false);
    NullSink nullSink;
    const auto source = [&](const RunSpec&, const std::stop_token&) { return data; };
    const double before = processorSeconds();
    const Report report = runServing(spec, control, nullSink, {.source = source}).report;
    if (report.status != RunState::Finished)
        throw std::runtime_error("the serving run failed: " + report.error);
    return {report.seconds, processorSeconds() - before};
}

boost::json::object measure(const Subject& subject, int workers, const std::shared_ptr<const Dataset>& data) {
    const std::int64_t batches = isBrief() ? 8 : subject.batches, few = batches / 4;
    std::vector<double> rates, plainRates, ratios, processorRatios;
    // Plain, ours, ours, plain: if the computer becomes slower meanwhile, both lose the same.
    const auto inTurns = [&](std::int64_t count) {
        const auto plain = [&] { return plainLoops(subject, workers, count, data->test); };
        const auto ours = [&] { return servingRun(subject, workers, count, data); };
        const Took first = plain(), own = ours() + ours();
        return std::pair(first + plain(), own);
    };
    inTurns(few);
    for (int round = 0; round < kRounds; ++round) {
        const auto [plain, own] = inTurns(batches);
        const auto [plainStart, ownStart] = inTurns(few);
        const double samples = 2.0 * static_cast<double>(workers * batches * kBenchBatch);
        rates.push_back(samples / own.clock);
        plainRates.push_back(samples / plain.clock);
        ratios.push_back(plain.clock / own.clock);
        // Without what every run and every loop does once.
        processorRatios.push_back((plain.processor - plainStart.processor) /
                                  (own.processor - ownStart.processor));
    }
    return {{"model", subject.name},
            {"workers", workers},
            {"batch", kBenchBatch},
            {"answers_per_second", median(rates)},
            {"plain_answers_per_second", median(plainRates)},
            {"ratio_to_plain_libtorch", median(ratios)},
            {"ratio_of_processor_time", median(processorRatios)}};
}

}  // namespace

static boost::json::object run() {
    useOneTorchThread();
    platform::keepFreedMemory();
    const auto data = std::make_shared<const Dataset>(loadDataset(DigitsData{32, kSamples}, 1, 2));
    const int cores = platform::usableCores();
    boost::json::array results;
    for (const Subject& subject : {Subject{"mlp", MlpModel{{200, 200}}, &PlainModel::mlp, 2000},
                                   Subject{"cnn", CnnModel{}, &PlainModel::cnn, 50}})
        for (int workers = 1; workers <= cores; workers = workers < cores ? cores : cores + 1) {
            if (!results.empty() && isSmallest()) break;
            std::fprintf(stderr, "%s, %d %s …\n", subject.name, workers, workers == 1 ? "worker" : "workers");
            results.push_back(measure(subject, workers, data));
        }
    return {{"cores", cores}, {"rounds", kRounds}, {"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text = "model workers  requests/s     baseline   speedup   speedup in CPU time\n";
    for (const auto& o : r.at("results").as_array())
        text += formatText("{:<5} {:7.0f} {:11.0f} {:12.0f} {:8.2f}× {:20.2f}×\n",
                           o.at("model").as_string().c_str(), numberAt(o, "workers"),
                           numberAt(o, "answers_per_second"), numberAt(o, "plain_answers_per_second"),
                           numberAt(o, "ratio_to_plain_libtorch"), numberAt(o, "ratio_of_processor_time"));
    return text +
           formatText(
               "Throughput at full load with batch size {:.0f}; medians of {} alternating trials.\nThe "
               "baseline is a plain LibTorch loop on the same number of threads.",
               double{kBenchBatch}, kRounds);
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::serving_bench
