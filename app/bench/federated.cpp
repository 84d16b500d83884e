#include <sys/resource.h>
#include <torch/nn/modules/linear.h>
#include <torch/optim/sgd.h>

#include <chrono>
#include <cstdio>
#include <numeric>

#include "app/bench/bench.h"
#include "app/bench/python_peer.h"
#include "engine/base/platform/cores.h"
#include "engine/base/quantity.h"
#include "engine/base/random.h"
#include "engine/events/event_sink.h"
#include "engine/training/coordinator/training_run.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/machine.h"

namespace rondo::cli::federated_bench {

namespace {

const int kTimes = isBrief() ? 1 : 5;
const std::int64_t kRounds = isBrief() ? 1 : 10;
constexpr std::int64_t kClients = 10, kSamples = 100, kEpochs = 5, kBatch = 10;
constexpr double kRate = 0.1;

/// McMahan's 2NN: ten clients of a hundred samples, fifty local steps each.
RunSpec roundsSpec(std::int64_t clients, double fraction, std::int64_t samples, std::int64_t rounds) {
    RunSpec spec;
    spec.name = "bench";
    spec.workers = platform::usableCores();
    spec.batch = kBatch;
    spec.data = DigitsData{clients * samples, 32};
    spec.model = MlpModel{{200, 200}};
    spec.optimizer = SgdOptimizer{kRate, 0, 0};
    spec.algorithm =
        FederatedAlgorithm{.clients = {.clients = clients, .fraction = fraction}, .localEpochs = kEpochs};
    spec.stop.rounds = rounds;
    return spec;
}

double secondsPerRound(const RunSpec& spec, const std::shared_ptr<const Dataset>& data) {
    RunControl control(static_cast<int>(spec.workers), false);
    NullSink nullSink;
    const auto source = [&](const RunSpec&, const std::stop_token&) { return data; };
    const Report report = runTraining(spec, control, nullSink, {.source = source}).report;
    return report.seconds / static_cast<double>(report.rounds);
}

/// The same rounds with LibTorch's own layers and optimizer, one client after the other.
double plainSecondsPerRound(const Samples& samples) {
    namespace nn = torch::nn;
    nn::Linear first(784, 200), second(200, 200), third(200, 10);
    std::vector<torch::Tensor> parameters;
    for (const nn::Linear& layer : {first, second, third})
        for (const torch::Tensor& tensor : layer->parameters()) parameters.push_back(tensor);
    std::vector<torch::Tensor> given;
    for (const torch::Tensor& tensor : parameters) given.push_back(tensor.detach().clone());
    Random random(1);
    const auto begin = std::chrono::steady_clock::now();
    for (std::int64_t round = 0; round < kRounds; ++round) {
        std::vector<torch::Tensor> mean;
        for (const torch::Tensor& tensor : given) mean.push_back(torch::zeros_like(tensor));
        for (std::int64_t client = 0; client < kClients; ++client) {
            {
                const torch::NoGradGuard noGrad;
                for (std::size_t i = 0; i < given.size(); ++i) parameters[i].copy_(given[i]);
            }
            torch::optim::SGD optimizer(parameters, torch::optim::SGDOptions(kRate));
            std::vector<std::int64_t> order(kSamples);
            std::iota(order.begin(), order.end(), client * kSamples);
            for (std::int64_t epoch = 0; epoch < kEpochs; ++epoch) {
                random.shuffle(std::span(order));
                for (std::size_t at = 0; at < order.size(); at += kBatch) {
                    const Batch batch = batchOf(samples, std::span(order).subspan(at, kBatch));
                    optimizer.zero_grad();
                    const torch::Tensor hidden = second(first(batch.inputs.flatten(1)).relu()).relu();
                    torch::nn::functional::cross_entropy(third(hidden), batch.targets).backward();
                    optimizer.step();
                }
            }
            const torch::NoGradGuard noGrad;
            for (std::size_t i = 0; i < mean.size(); ++i) mean[i].add_(parameters[i], 1.0 / kClients);
        }
        given = std::move(mean);
    }
    return secondsSince(begin) / static_cast<double>(kRounds);
}

/// The most memory that this process has used, in MB.
double peakMegabytes() {
    rusage usage{};
    getrusage(RUSAGE_SELF, &usage);
    return static_cast<double>(usage.ru_maxrss) * 1024 / 1e6;
}

/// Ten thousand clients of ten samples, a hundred in a round.
boost::json::object manyClients() {
    const std::int64_t clients = isSmallest() ? 200 : 10'000;
    const RunSpec spec = roundsSpec(clients, 0.01, 10, isBrief() ? 1 : 5);
    const auto data = std::make_shared<const Dataset>(loadDataset(spec.data, 1, 2));
    const double seconds = secondsPerRound(spec, data);
    return {{"clients", clients},
            {"chosen", clients / 100},
            {"seconds_per_round", seconds},
            {"peak_mb", peakMegabytes()}};
}

}  // namespace

static boost::json::object run() {
    useOneTorchThread();
    // First, since it measures the peak of this process's memory.
    std::fprintf(stderr, "Many clients …\n");
    boost::json::object many = manyClients();
    const RunSpec spec = roundsSpec(kClients, 1, kSamples, kRounds);
    const auto data = std::make_shared<const Dataset>(loadDataset(spec.data, 1, 2));
    const std::string script = pythonPeer("fedavg.py");
    std::vector<double> rounds, plainRatios, pythonRatios;
    secondsPerRound(spec, data);
    for (int i = 0; i < kTimes; ++i) {
        std::fprintf(stderr, "10 clients, trial %d of %d …\n", i + 1, kTimes);
        const double plain = plainSecondsPerRound(data->train);
        const double own = secondsPerRound(spec, data);
        rounds.push_back(own);
        plainRatios.push_back(plain / own);
        if (const double python = pythonFigure(script, std::to_string(kRounds)); python > 0)
            pythonRatios.push_back(python / own);
    }
    boost::json::object result{{"cores", platform::usableCores()},
                               {"clients", kClients},
                               {"local_steps", kSamples / kBatch * kEpochs},
                               {"seconds_per_round", median(rounds)},
                               {"ratio_to_plain_libtorch", median(plainRatios)},
                               {"peer", script.empty() ? kNoPython : "a plain PyTorch loop, one thread"},
                               {"many", std::move(many)}};
    if (!pythonRatios.empty()) result["ratio_to_pytorch"] = median(pythonRatios);
    return result;
}

static std::string describe(const boost::json::value& r) {
    const boost::json::value& many = r.at("many");
    const std::string pytorch =
        r.as_object().contains("ratio_to_pytorch")
            ? formatText(" and {:.2f}× as fast as PyTorch", numberAt(r, "ratio_to_pytorch"))
            : "";
    return formatText(
        "10 clients × 50 local steps (2NN): {:.3f} s per round, {:.2f}× as fast as a plain LibTorch "
        "loop{}\n{} clients × 10 samples, {:.0f} clients per round: {:.3f} s per round, {:.0f} MB peak "
        "memory\nThe first line shows medians of {} trials. PyTorch baseline: {}",
        numberAt(r, "seconds_per_round"), numberAt(r, "ratio_to_plain_libtorch"), pytorch,
        groupedDigits(many.at("clients").as_int64()), numberAt(many, "chosen"),
        numberAt(many, "seconds_per_round"), numberAt(many, "peak_mb"), kTimes,
        r.at("peer").as_string().c_str());
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::federated_bench
