#include "engine/training/tensors/evaluator.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/base/shared_work.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

namespace {
constexpr std::int64_t kAtOnce = 500;
constexpr int kBoundarySide = 96;
constexpr float kLeastExtent = 1.25f;  // of generated points
constexpr std::size_t kPreviewPoints = 1000, kPreviewPictures = 60, kPreviewBytes = 1'000'000;

std::size_t previewedImages(const Samples& images) {
    return std::min({kPreviewPictures, images.labels.size(),
                     kPreviewBytes / static_cast<std::size_t>(images.shape.features())});
}

/// Half the side of a square around the origin that holds 98 % of the first points.
float extentOf(const Samples& points) {
    std::vector<float> far;
    for (std::size_t i = 0; i + 1 < std::min(points.values.size(), 2 * kPreviewPoints); i += 2)
        far.push_back(std::max(std::abs(points.values[i]), std::abs(points.values[i + 1])));
    if (far.empty()) return kLeastExtent;
    const auto place = far.begin() + static_cast<std::ptrdiff_t>(far.size() * 98 / 100);
    std::nth_element(far.begin(), place, far.end());
    // Columns with outliers have nearly all their standardised values close to 0.
    // Rounding up in steps of 12% keeps that point's coordinate out of recordings.
    const float extent = std::pow(10.0f, std::ceil(20 * std::log10(std::max(1e-6f, 1.05f * *place))) / 20);
    return extent < kLeastExtent / 3 ? extent : std::max(kLeastExtent, extent);
}

}  // namespace

Scores evaluate(const Replica& replica, const Samples& samples) {
    constexpr double kFlopsPerSecond = 2e10;
    const double flops = static_cast<double>(samples.size()) * replica.plan().forwardFlops();
    return evaluateOutputs(replica.plan().loss, samples, flops / kFlopsPerSecond,
                           [&](const torch::Tensor& inputs) { return replica.forward(inputs); });
}

Scores evaluateOutputs(ModelPlan::Loss loss, const Samples& samples, double seconds,
                       FunctionRef<torch::Tensor(const torch::Tensor& inputs)> outputsOf) {
    const double n = static_cast<double>(samples.size());
    struct Part {
        double right = 0, loss = 0;
        torch::Tensor labels, predicted, margins = {}, losses = {};
    };
    const bool isBinary = samples.shape.classes == 2 && !samples.shape.isSequence();
    std::vector<Part> sums(static_cast<std::size_t>((samples.size() + kAtOnce - 1) / kAtOnce));
    inParallel(sums.size(), seconds, [&](std::size_t part) {
        useOneTorchThread();
        const torch::NoGradGuard noGrad;
        const std::int64_t begin = static_cast<std::int64_t>(part) * kAtOnce;
        std::vector<std::int64_t> chosen(static_cast<std::size_t>(std::min(kAtOnce, samples.size() - begin)));
        std::iota(chosen.begin(), chosen.end(), begin);
        const Batch batch = batchOf(samples, chosen);
        const torch::Tensor logits = outputsOf(batch.inputs);
        if (samples.shape.isRegression()) {
            sums[part] = {0, lossSum(loss, logits, batch.targets).item<double>(), {}, logits.contiguous()};
            return;
        }
        sums[part] = {rightAnswers(logits, batch.targets),
                      lossSum(loss, logits, batch.targets).item<double>(), batch.targets.contiguous(),
                      logits.argmax(-1).contiguous()};
        if (!samples.shape.isSequence())
            sums[part].losses = lossOfEach(loss, logits, batch.targets).contiguous();
        // Probabilities would round to 0 or 1, and so tie samples that the model ranks.
        if (isBinary) sums[part].margins = (logits.select(1, 1) - logits.select(1, 0)).contiguous();
    });
    Scores scores{.confusion = ConfusionMatrix(static_cast<int>(samples.shape.classes))};
    const int classes = scores.confusion.classes();
    for (const Part& sum : sums) {
        scores.accuracy += sum.right;
        scores.loss += sum.loss;
        if (samples.shape.isRegression()) {
            std::copy_n(sum.predicted.data_ptr<float>(), sum.predicted.numel(),
                        std::back_inserter(scores.outputs));
            scores.accuracy = std::nan("");
            continue;
        }
        if (isBinary)
            std::copy_n(sum.margins.data_ptr<float>(), sum.margins.numel(),
                        std::back_inserter(scores.margins));
        if (sum.losses.defined())
            std::copy_n(sum.losses.data_ptr<float>(), sum.losses.numel(), std::back_inserter(scores.losses));
        const auto* labels = sum.labels.data_ptr<std::int64_t>();
        const auto* predicted = sum.predicted.data_ptr<std::int64_t>();
        for (std::int64_t i = 0, count = sum.labels.numel(); i < count; ++i) {
            if (!samples.shape.isSequence())
                scores.predicted.push_back(static_cast<std::uint8_t>(predicted[i]));
            const bool isCounted = !samples.shape.isSequence() || labels[i] != kNotCounted;
            if (isCounted && labels[i] >= 0 && std::max(labels[i], predicted[i]) < classes)
                scores.confusion.add(static_cast<int>(labels[i]), static_cast<int>(predicted[i]));
        }
    }
    if (isBinary) scores.auc = rocAuc(scores.margins, samples.labels);
    scores.accuracy /= n;
    scores.loss /= n;
    return scores;
}

std::optional<double> exactTestLoss(const ModelPlan& model, const Dataset& data) {
    constexpr std::int64_t kMaxFeatures = 500, kMaxValues = 5'000'000;
    const std::int64_t features = model.input.features();
    const OpPlan& first = model.layers.front().ops.front();
    const bool isLinear =
        model.parameters() == features + 1 && first.parameters() == features + 1 && first.before.empty();
    if (!model.input.isRegression() || !isLinear || features > kMaxFeatures ||
        features * (data.train.size() + data.test.size()) > kMaxValues)
        return std::nullopt;
    const auto whole = [](const Samples& samples) {
        std::vector<std::int64_t> all(samples.labels.size());
        std::iota(all.begin(), all.end(), 0);
        const Batch batch = batchOf(samples, all);
        return std::pair(batch.inputs.flatten(1).to(torch::kDouble), batch.targets.to(torch::kDouble));
    };
    const auto [x, y] = whole(data.train);
    // Centring replaces the bias. With equal scales, only columns that truly depend on others fall below the
    // cut-off.
    constexpr double kCutOff = 1e-6;
    const torch::Tensor mean = x.mean(0), range = x.amax(0) - x.amin(0), scale = range + range.eq(0);
    const torch::Tensor weights =
        std::get<0>(at::linalg_lstsq((x - mean) / scale, y - y.mean(), kCutOff, "gelsd"));
    const auto [testX, testY] = whole(data.test);
    return (((testX - mean) / scale).mv(weights) + y.mean() - testY).square().mean().item<double>();
}

std::optional<DecisionBoundary> decisionBoundary(const Replica& replica, const Samples& samples) {
    constexpr std::int64_t kMostClasses = 16;  // 4 bits
    const SampleShape& input = replica.plan().input;
    if (!input.isInPlane() || input.isRegression() || input.classes > kMostClasses) return std::nullopt;
    const torch::NoGradGuard noGrad;
    DecisionBoundary boundary;
    boundary.side = kBoundarySide;
    const float extent = boundary.extent = extentOf(samples);
    const torch::Tensor grid = torch::empty({kBoundarySide * kBoundarySide, 2});
    auto* point = grid.data_ptr<float>();
    for (int row = 0; row < kBoundarySide; ++row)
        for (int column = 0; column < kBoundarySide; ++column) {
            const auto at = [extent](int cell) {
                return ((static_cast<float>(cell) + 0.5f) / kBoundarySide * 2 - 1) * extent;
            };
            *point++ = at(column);
            *point++ = -at(row);
        }
    const auto [sure, winner] = torch::softmax(replica.forward(grid), 1).max(1);
    const auto* p = sure.data_ptr<float>();
    const auto* c = winner.data_ptr<std::int64_t>();
    const float chance = 1.0f / static_cast<float>(input.classes);
    for (std::int64_t i = 0; i < sure.numel(); ++i) {
        const float above = std::isfinite(p[i]) ? (p[i] - chance) / (1 - chance) : 0;
        const int level = std::clamp(static_cast<int>(above * 15 + 0.5f), 0, 15);
        boundary.cells.push_back(static_cast<std::uint8_t>(c[i] << 4 | level));
    }
    return boundary;
}

std::vector<std::uint8_t> classifyPreview(const Replica& replica, const Samples& samples) {
    if (samples.pixels.empty() || samples.shape.dims.size() != 3 || samples.shape.isRegression()) return {};
    const torch::NoGradGuard noGrad;
    std::vector<std::int64_t> chosen(previewedImages(samples));
    if (chosen.empty()) return {};
    std::iota(chosen.begin(), chosen.end(), 0);
    const torch::Tensor classes =
        replica.forward(batchOf(samples, chosen).inputs).argmax(1).to(torch::kUInt8);
    return {classes.data_ptr<std::uint8_t>(), classes.data_ptr<std::uint8_t>() + classes.numel()};
}

std::optional<DataPreview> previewOf(const Samples& samples) {
    if (samples.shape.isRegression()) return std::nullopt;  // a preview shows classes
    DataPreview preview;
    const auto& dims = samples.shape.dims;
    if (!samples.values.empty() && samples.shape.isInPlane()) {
        const std::size_t count = std::min(kPreviewPoints, samples.labels.size());
        preview.points.assign(samples.values.begin(),
                              samples.values.begin() + static_cast<std::ptrdiff_t>(2 * count));
        preview.labels.assign(samples.labels.begin(),
                              samples.labels.begin() + static_cast<std::ptrdiff_t>(count));
        return preview;
    }
    if (samples.pixels.empty() || dims.size() != 3) return std::nullopt;
    const auto size = static_cast<std::size_t>(samples.shape.features());
    const std::size_t count = previewedImages(samples);
    if (count == 0) return std::nullopt;
    preview.height = static_cast<std::int32_t>(dims[1]);
    preview.width = static_cast<std::int32_t>(dims[2]);
    preview.pixels.assign(samples.pixels.begin(),
                          samples.pixels.begin() + static_cast<std::ptrdiff_t>(count * size));
    preview.labels.assign(samples.labels.begin(),
                          samples.labels.begin() + static_cast<std::ptrdiff_t>(count));
    return preview;
}

}  // namespace rondo
