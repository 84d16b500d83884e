#include "engine/training/tensors/inference.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <tuple>

#include "engine/base/random.h"
#include "engine/base/result.h"
#include "engine/base/shape_words.h"
#include "engine/base/text.h"
#include "engine/training/tensors/batch.h"

namespace rondo {

namespace {

constexpr std::size_t kMostOfCell = 12, kMostShownBytes = 1'000'000;

/// outputs: [N, classes].
torch::Tensor probabilities(ModelPlan::Loss loss, const torch::Tensor& outputs) {
    if (loss == ModelPlan::Loss::Regression)
        throw BadInput(Problem{"", "This model predicts a number, so it has no class probabilities."});
    if (loss == ModelPlan::Loss::CrossEntropy) return torch::softmax(outputs, -1);
    const torch::Tensor estimates = outputs.clamp_min(0);
    return estimates / estimates.sum(-1, true).clamp_min(1e-9);
}

std::vector<float> requireNumbers(const torch::Tensor& shares) {
    const torch::Tensor flat = shares.contiguous();
    std::vector<float> all(flat.data_ptr<float>(), flat.data_ptr<float>() + flat.numel());
    if (std::ranges::any_of(all, [](float share) { return !std::isfinite(share); }))
        throw BadInput(Problem{"", "The model's outputs are NaN or infinite because training diverged."});
    return all;
}

/// One answer of the model to a test sample.
struct Case {
    std::int32_t sample = 0, label = 0, answer = 0;
    float share = 0;
    bool wrong() const { return label != answer; }
};

/// At most kMostOfCell of each label and answer, in the order in which they are to be shown.
std::vector<Case> chooseCases(std::vector<Case> all, std::size_t bytesOfOne) {
    const auto inCells = [](const Case& c) { return std::tuple(c.label, c.answer, -c.share, c.sample); };
    std::ranges::sort(all, {}, inCells);
    std::vector<Case> chosen;
    std::size_t inCell = 0;
    for (std::size_t i = 0; i < all.size(); ++i) {
        const bool same = i > 0 && all[i].label == all[i - 1].label && all[i].answer == all[i - 1].answer;
        inCell = same ? inCell + 1 : 0;
        if (inCell < kMostOfCell) chosen.push_back(all[i]);
    }
    std::ranges::sort(chosen, {}, [](const Case& c) { return std::tuple(!c.wrong(), -c.share, c.sample); });
    chosen.resize(std::min(chosen.size(), kMostShownBytes / (bytesOfOne + sizeof(Case))));
    return chosen;
}

void show(const Samples& test, std::vector<Case> cases, ModelExamined& examined) {
    const SampleShape& shape = test.shape;
    const auto features = static_cast<std::size_t>(shape.features());
    const bool pictures = !test.pixels.empty() && shape.dims.size() == 3;
    const std::size_t bytes = pictures ? features : shape.isPoint() ? features * sizeof(float) : 0;
    if (pictures) {
        examined.height = static_cast<std::int32_t>(shape.dims[1]);
        examined.width = static_cast<std::int32_t>(shape.dims[2]);
    }
    for (const Case& each : chooseCases(std::move(cases), bytes)) {
        examined.samples.push_back(each.sample);
        examined.labels.push_back(each.label);
        examined.answers.push_back(each.answer);
        examined.shares.push_back(each.share);
        const auto from = static_cast<std::ptrdiff_t>(static_cast<std::size_t>(each.sample) * features);
        const auto to = from + static_cast<std::ptrdiff_t>(features);
        if (pictures)
            examined.pixels.insert(examined.pixels.end(), test.pixels.begin() + from,
                                   test.pixels.begin() + to);
        else if (shape.isPoint())
            examined.points.insert(examined.points.end(), test.values.begin() + from,
                                   test.values.begin() + to);
    }
}

torch::Tensor outputsFor(const Replica& model, std::span<const double> sample) {
    const SampleShape& input = model.plan().input;
    if (static_cast<std::int64_t>(sample.size()) != input.features())
        throw BadInput(Problem{
            "", "The sample has " + counted(sample.size(), "value") + ", but the model expects " +
                    shapeWords(input.dims) +
                    (input.dims.size() > 1 ? " = " + std::to_string(input.features()) : std::string()) +
                    "."});
    if (std::ranges::any_of(sample, [](double v) { return !(std::abs(v) < 1e30); }))
        throw BadInput(Problem{"", "The sample has values that are too large."});
    std::vector<std::int64_t> shape{1};
    shape.insert(shape.end(), input.dims.begin(), input.dims.end());
    const torch::Tensor x = torch::empty(shape);
    std::ranges::transform(sample, x.data_ptr<float>(), [](double v) { return static_cast<float>(v); });
    const torch::NoGradGuard noGrad;
    return model.forward(x);
}

}  // namespace

std::vector<float> classProbabilities(const Replica& model, std::span<const double> sample) {
    return requireNumbers(probabilities(model.plan().loss, outputsFor(model, sample)));
}

double predictedValue(const Replica& model, std::span<const double> sample, const TargetSchema& target) {
    return target.valueOf(requireNumbers(outputsFor(model, sample)).front());
}

Continuation goOn(const Replica& model, std::vector<std::uint8_t> symbols, std::int64_t count, bool draws,
                  std::chrono::steady_clock::time_point until) {
    const torch::NoGradGuard noGrad;
    const std::size_t begin = symbols.size();
    const auto most = static_cast<std::size_t>(model.plan().input.positions);
    Random random(1);
    Continuation found;
    while (static_cast<std::int64_t>(symbols.size() - begin) < count) {
        const std::size_t seen = std::min(most, symbols.size());
        const torch::Tensor x = torch::empty({1, static_cast<std::int64_t>(seen)});
        std::copy(symbols.end() - static_cast<std::ptrdiff_t>(seen), symbols.end(), x.data_ptr<float>());
        const std::vector<float> shares =
            requireNumbers(probabilities(model.plan().loss, model.forward(x).select(1, -1)));
        if (found.shares.empty()) found.shares = shares;
        std::size_t next = static_cast<std::size_t>(std::ranges::max_element(shares) - shares.begin());
        if (draws) {
            double left = random.uniform();
            for (std::size_t i = 0; i < shares.size(); ++i)
                if ((left -= static_cast<double>(shares[i])) < 0) {
                    next = i;
                    break;
                }
        }
        symbols.push_back(static_cast<std::uint8_t>(next));
        if (std::chrono::steady_clock::now() >= until) break;
    }
    found.symbols.assign(symbols.begin() + static_cast<std::ptrdiff_t>(begin), symbols.end());
    return found;
}

std::optional<ModelExamined> examine(const Replica& model, const Samples& test, const std::stop_token& stop) {
    constexpr std::int64_t kAtOnce = 100;
    const torch::NoGradGuard noGrad;
    ModelExamined examined;
    examined.classes = static_cast<std::int32_t>(test.shape.classes);
    const auto classes = static_cast<std::size_t>(test.shape.classes);
    examined.counts.resize(classes * classes);
    std::vector<Case> cases;
    for (std::int64_t begin = 0; begin < test.size(); begin += kAtOnce) {
        if (stop.stop_requested()) return std::nullopt;
        std::vector<std::int64_t> chosen(static_cast<std::size_t>(std::min(kAtOnce, test.size() - begin)));
        std::iota(chosen.begin(), chosen.end(), begin);
        const Batch batch = batchOf(test, chosen);
        const torch::Tensor& y = batch.targets;
        const auto [sure, winner] = probabilities(model.plan().loss, model.forward(batch.inputs)).max(-1);
        const torch::Tensor shares = sure.contiguous(), answers = winner.contiguous();
        requireNumbers(shares);
        for (std::int64_t i = 0; i < y.numel(); ++i) {
            const std::int64_t label = y.data_ptr<std::int64_t>()[i];
            if (test.shape.isSequence() && label == kNotCounted) continue;
            const std::int64_t answer = answers.data_ptr<std::int64_t>()[i];
            ++examined.counts[static_cast<std::size_t>(label) * classes + static_cast<std::size_t>(answer)];
            if (!test.shape.isSequence())
                cases.push_back({static_cast<std::int32_t>(begin + i), static_cast<std::int32_t>(label),
                                 static_cast<std::int32_t>(answer), shares.data_ptr<float>()[i]});
        }
    }
    show(test, std::move(cases), examined);
    return examined;
}

}  // namespace rondo
