#include <time.h>

#include <chrono>

#include "app/bench/bench.h"
#include "engine/base/platform/memory.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/machine.h"
#include "engine/training/tensors/replica.h"
#include "engine/training/tensors/split_backward.h"
#include "engine/training/tensors/torch.h"

namespace rondo::cli::backward_bench {

namespace {

using Clock = std::chrono::steady_clock;
const double kSecondsEach = isBrief() ? 0 : 3;
constexpr std::size_t kLeastRounds = 9;

/// Processor time of this thread, which does all the work, so that other load on the computer isn't measured.
double processorMilliseconds() {
    timespec time{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return static_cast<double>(time.tv_sec) * 1e3 + static_cast<double>(time.tv_nsec) * 1e-6;
}

double millisecondsOf(auto&& work) {
    const double begin = processorMilliseconds();
    work();
    return processorMilliseconds() - begin;
}

struct Subject {
    const char* name;
    ModelSpec model;
    SampleShape shape;
    std::int64_t batch;
};

const auto kNoSum = [](torch::Tensor&) {};

/// Times the backward pass of a model in three ways, in turn: LibTorch's over the whole graph; gradients of
/// inputs, then of weights; and both at once, layer by layer.
boost::json::object measure(const Subject& subject) {
    const ModelPlan plan = planModel(subject.model, subject.shape);
    Replica replica(plan, 1);
    std::vector<torch::Tensor> tensors;
    for (const auto& parameter : replica.parameters()) tensors.push_back(parameter.tensor);
    std::vector<std::int64_t> dims{subject.batch};
    dims.insert(dims.end(), subject.shape.dims.begin(), subject.shape.dims.end());
    const bool sequences = subject.shape.positions > 1;
    const torch::Tensor x =
        sequences ? torch::randint(0, subject.shape.classes, dims).to(torch::kFloat32) : torch::rand(dims);
    const torch::Tensor y =
        torch::randint(0, subject.shape.classes, sequences ? dims : std::vector<std::int64_t>{subject.batch});

    std::vector<double> whole, split, input, weight, together, ratios, stageRatios;
    const auto lossGradient = [&](const torch::Tensor& output) {
        const torch::Tensor leaf = output.detach().requires_grad_(true);
        return torch::autograd::grad({lossSum(plan.loss, leaf, y)}, {leaf})[0];
    };
    const auto began = Clock::now();
    const auto enough = [&] {
        return whole.size() > kLeastRounds &&
               std::chrono::duration<double>(Clock::now() - began).count() > kSecondsEach;
    };
    while (!enough()) {
        replica.flatGradients().zero_();
        const torch::Tensor loss = lossSum(plan.loss, replica.forward(x), y);
        whole.push_back(millisecondsOf([&] { loss.backward(); }));

        replica.flatGradients().zero_();
        SplitBackward halves(SplitBackward::Cut::EveryOperation, false);
        const torch::Tensor output = halves.forward(plan.layers, tensors, x, kNoSum);
        input.push_back(millisecondsOf([&] { halves.backwardInput(lossGradient(output), kNoSum); }));
        weight.push_back(millisecondsOf([&] { halves.backwardWeight(); }));
        split.push_back(input.back() + weight.back());

        replica.flatGradients().zero_();
        SplitBackward both(SplitBackward::Cut::OnlySums, false);
        const torch::Tensor again = both.forward(plan.layers, tensors, x, kNoSum);
        together.push_back(millisecondsOf([&] { both.backwardBoth(lossGradient(again), kNoSum); }));
    }
    // The ratio of each round, since other load on the computer slows both sides of it. The first round warms
    // up.
    for (std::size_t i = 1; i < whole.size(); ++i) {
        ratios.push_back(split[i] / whole[i]);
        stageRatios.push_back(together[i] / whole[i]);
    }
    return {{"model", subject.name},
            {"batch", subject.batch},
            {"parameters", plan.parameters()},
            {"rounds", ratios.size()},
            {"backward_ms", median(whole)},
            {"backward_input_ms", median(input)},
            {"backward_weight_ms", median(weight)},
            {"split_ms", median(split)},
            {"ratio", median(ratios)},
            {"stage_ratio", median(stageRatios)}};
}

}  // namespace

static boost::json::object run() {
    useOneTorchThread();
    platform::keepFreedMemory();
    const SampleShape pictures{{1, 28, 28}, 10}, sequences{{64}, 40, 64};
    boost::json::array results;
    for (const Subject& subject :
         {Subject{"mlp", MlpModel{}, pictures, 128}, Subject{"cnn", CnnModel{}, pictures, 16},
          Subject{"transformer", TransformerModel{4, 128, 4}, sequences, 8},
          Subject{"resnet20", Resnet20Model{}, SampleShape{{3, 32, 32}, 10}, 8}})
        if (results.empty() || !isSmallest()) results.push_back(measure(subject));
    return {{"results", std::move(results)}};
}

static std::string describe(const boost::json::value& r) {
    std::string text = "model        batch      fused        B        W     B + W  ratio\n";
    for (const auto& o : r.at("results").as_array())
        text += formatText("{:<12} {:5.0f} {:10.3f} {:8.3f} {:8.3f} {:9.3f}  {:5.3f}\n",
                           o.at("model").as_string().c_str(), numberAt(o, "batch"),
                           numberAt(o, "backward_ms"), numberAt(o, "backward_input_ms"),
                           numberAt(o, "backward_weight_ms"), numberAt(o, "split_ms"), numberAt(o, "ratio"));
    return text +
           "CPU time in ms of a fused backward pass, and of input gradients (B) followed by weight gradients "
           "(W).";
}

const Measurement measurement{run, describe};

}  // namespace rondo::cli::backward_bench
