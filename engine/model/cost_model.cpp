#include "engine/model/cost_model.h"

#include <utility>

#include "engine/base/functions.h"
#include "engine/base/result.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

double updateFlopsPerParameter(const OptimizerSpec& optimizer) {
    return std::visit(Overloaded{
                          [](const SgdOptimizer& s) {
                              return 2.0 + (s.momentum > 0 ? 2.0 : 0.0) + (s.weightDecay > 0 ? 2.0 : 0.0);
                          },
                          [](const AdamOptimizer&) { return 12.0; },
                          [](const NesterovOptimizer&) { return 5.0; },
                      },
                      optimizer);
}

Picoseconds milliseconds(std::optional<double> value, double speed, double factor = 1) {
    return picosecondsOf(value.value_or(0) * factor * 1e-3 / speed);
}

/// Divides a time in proportion to shares. Rounds the running sum, not each part, so that the parts add up
/// exactly.
class ProportionalTimes {
  public:
    ProportionalTimes(Picoseconds whole, double total) : whole_(whole), total_(total) {}
    Picoseconds next(double share) {
        shared_ += share;
        const Picoseconds upTo{
            total_ > 0
                ? static_cast<std::int64_t>(static_cast<double>(whole_.count()) * (shared_ / total_) + 0.5)
                : 0};
        return upTo - std::exchange(given_, upTo);
    }

  private:
    Picoseconds whole_, given_{0};
    double total_, shared_ = 0;
};

}  // namespace

CostModel::CostModel(const RunSpec& spec, const ModelPlan& model)
    : model_(model),
      speeds_(static_cast<std::size_t>(spec.workers + serversOf(spec)), 1.0),
      flopsPerSecond_(spec.cluster.deviceGflops * 1e9),
      updateFlops_(updateFlopsPerParameter(spec.optimizer)),
      compressionCost_(spec.cluster.compressionCost),
      times_(spec.cluster.times),
      typedIn_(times_.layers.empty() && (times_.ofStages() || times_.updateMs)) {
    if (const std::size_t given = times_.layers.size(); given > 0 && given != model.layers.size())
        throw BadInput(Problem{"cluster.times.layers", "lists times for " + counted(given, "layer") +
                                                           ", but the model has " +
                                                           std::to_string(model.layers.size())});
    for (std::size_t i = 0; i < times_.layers.size() && model.frozenLayers > 0; ++i) {
        const int layer = static_cast<int>(i);
        if (layer <= model.frozenLayers) times_.layers[i].backwardInputMs = 0;
        if (layer < model.frozenLayers) times_.layers[i].backwardWeightMs = 0;
    }
    for (const WorkerOverride& exception : spec.cluster.overrides)
        speeds_[static_cast<std::size_t>(exception.worker)] = exception.speed;
    if (times_.stages && typedIn_ && !serves(spec)) givenTimeStages_ = static_cast<double>(*times_.stages);
    if (times_.samples) {
        givenTimeSamples_ = static_cast<double>(*times_.samples);
    } else if (spec.batchSplit == BatchSplit::Speed && !serves(spec)) {
        const StagesSpec* stages = stagesOf(spec);
        givenTimeSamples_ =
            static_cast<double>(spec.batch) / static_cast<double>(stages ? stages->microBatches : 1);
    }
}

double CostModel::givenTimeFactor(std::int64_t samples) const {
    return givenTimeStages_ * (givenTimeSamples_ > 0 ? static_cast<double>(samples) / givenTimeSamples_ : 1);
}

Picoseconds CostModel::time(Rank rank, double flops) const {
    return picosecondsOf(flops / (flopsPerSecond_ * speedOf(rank)));
}

const CostModel::Work CostModel::kForward{&LayerPlan::forwardFlops, &LayerTimesSpec::forwardMs};
const CostModel::Work CostModel::kBackwardInput{&LayerPlan::backwardInputFlops,
                                                &LayerTimesSpec::backwardInputMs};
const CostModel::Work CostModel::kBackwardWeight{&LayerPlan::backwardWeightFlops,
                                                 &LayerTimesSpec::backwardWeightMs};

Picoseconds CostModel::upTo(Rank rank, std::int64_t samples, const Work& work, int endLayer) const {
    double sum = 0;
    for (std::size_t i = 0; i < static_cast<std::size_t>(endLayer); ++i)
        sum += times_.layers.empty() ? (model_.layers[i].*work.flops)() : times_.layers[i].*work.milliseconds;
    return times_.layers.empty() ? time(rank, sum * static_cast<double>(samples))
                                 : milliseconds(sum, speedOf(rank), givenTimeFactor(samples));
}

// Rounds the time up to each border, not that of each range, so that adjacent ranges add up exactly.
Picoseconds CostModel::range(Rank rank, std::int64_t samples, const Work& work, int first, int end) const {
    return upTo(rank, samples, work, end) - upTo(rank, samples, work, first);
}

Picoseconds CostModel::forward(Rank rank, std::int64_t samples) const {
    return forward(rank, samples, 0, static_cast<int>(model_.layers.size()));
}

Picoseconds CostModel::forward(Rank rank, std::int64_t samples, int firstLayer, int endLayer) const {
    if (typedIn_) return milliseconds(times_.forwardMs, speedOf(rank), givenTimeFactor(samples));
    return range(rank, samples, kForward, firstLayer, endLayer);
}

Picoseconds CostModel::backwardInput(Rank rank, std::int64_t samples, int firstLayer, int endLayer) const {
    if (typedIn_) return milliseconds(times_.backwardInputMs, speedOf(rank), givenTimeFactor(samples));
    return range(rank, samples, kBackwardInput, firstLayer, endLayer);
}

Picoseconds CostModel::backwardWeight(Rank rank, std::int64_t samples, int firstLayer, int endLayer) const {
    if (typedIn_) return milliseconds(times_.backwardWeightMs, speedOf(rank), givenTimeFactor(samples));
    return range(rank, samples, kBackwardWeight, firstLayer, endLayer);
}

std::vector<LayerTimes> CostModel::backward(Rank rank, std::int64_t samples) const {
    if (!times_.layers.empty()) {
        std::vector<LayerTimes> times;
        for (int i = 0; i < static_cast<int>(times_.layers.size()); ++i)
            times.push_back(
                {backwardInput(rank, samples, i, i + 1), backwardWeight(rank, samples, i, i + 1)});
        return times;
    }
    double inputFlops = 0, weightFlops = 0;
    for (const LayerPlan& layer : model_.layers) {
        inputFlops += layer.backwardInputFlops();
        weightFlops += layer.backwardWeightFlops();
    }
    const double n = static_cast<double>(samples), speed = speedOf(rank), factor = givenTimeFactor(samples);
    // A model with one layer has no input gradient, so a given time can't be divided in proportion to it.
    const bool evenInput = typedIn_ && inputFlops == 0;
    ProportionalTimes input(
        typedIn_ ? milliseconds(times_.backwardInputMs, speed, factor) : time(rank, inputFlops * n),
        evenInput ? static_cast<double>(model_.layers.size()) : inputFlops);
    ProportionalTimes weight(
        typedIn_ ? milliseconds(times_.backwardWeightMs, speed, factor) : time(rank, weightFlops * n),
        weightFlops);
    std::vector<LayerTimes> times;
    for (const LayerPlan& layer : model_.layers)
        times.push_back({input.next(evenInput ? 1.0 : layer.backwardInputFlops()),
                         weight.next(layer.backwardWeightFlops())});
    return times;
}

Picoseconds CostModel::update(Rank rank) const {
    return update(rank, model_.trainedParameters());
}

Picoseconds CostModel::update(Rank rank, std::int64_t parameters) const {
    if (typedIn_ || !times_.layers.empty()) return milliseconds(times_.updateMs, speedOf(rank));
    return time(rank, updateFlops_ * static_cast<double>(parameters));
}

double passOverheadMsOf(const RunSpec& spec) {
    constexpr double kOnCpuCoreMs = 0.04;  // resources/manual/benchmarks.md has the measurement
    if (!stagesOf(spec) || serves(spec) || traitsOf(spec).represented) return 0;
    return spec.cluster.passOverheadMs.value_or(spec.cluster.times.givesPasses() ? 0 : kOnCpuCoreMs);
}

int optimizerFloats(const OptimizerSpec& optimizer) {
    if (const auto* sgd = std::get_if<SgdOptimizer>(&optimizer)) return sgd->momentum > 0 ? 1 : 0;
    return std::holds_alternative<AdamOptimizer>(optimizer) ? 2 : 1;
}

}  // namespace rondo
