#include "engine/serving/serving_costs.h"

namespace rondo {

ServingCosts::ServingCosts(const RunSpec& spec, const ModelPlan& model)
    : model_(model), shape_(servingShape(spec)), parts_(servingParts(spec, model)), costs_(spec, model) {
    for (const ModelPart& part : parts_) {
        double whole = 0;
        for (int layer = part.firstLayer; layer < part.endLayer; ++layer)
            whole += model.layers[static_cast<std::size_t>(layer)].forwardFlops();
        shares_.push_back(shape_.tensor > 1 && whole > 0 ? part.plan.forwardFlops() / whole : 1);
    }
    if (shape_.tensor > 1) sums_ = partSums(model, parts_.front()).forward;
}

Picoseconds ServingCosts::compute(Rank worker, std::int64_t samples) const {
    const ModelPart& part = parts_[worker.index()];
    const Picoseconds whole = costs_.forward(worker, samples, part.firstLayer, part.endLayer);
    const double share = costs_.typedIn() ? 1 : shares_[worker.index()];
    return share == 1 ? whole : picosecondsOf(secondsOf(whole) * share);
}

std::int64_t ServingCosts::requestBytes(std::int64_t samples) const {
    return (model_.input.bytes() - model_.input.positions) * samples;
}

std::int64_t ServingCosts::passedOnBytes(Rank worker, std::int64_t samples) const {
    const auto last = static_cast<std::size_t>(parts_[worker.index()].endLayer) - 1;
    return model_.layers[last].outputElements() * samples * 4;
}

std::int64_t ServingCosts::responseBytes(std::int64_t samples) const {
    return (model_.input.isRegression() ? std::int64_t{sizeof(float)} : model_.input.positions) * samples;
}

}  // namespace rondo
