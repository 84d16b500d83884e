#include "engine/algorithms/federated/site_models.h"

#include <algorithm>
#include <functional>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/spec/sites.h"

namespace rondo {

SiteModels::SiteModels(const RunSpec& spec, SiteModelsState& state)
    : sitesOfWorkers_(sitesOfWorkers(spec.cluster, spec.workers)), state_(state) {}

int SiteModels::siteOf(std::int64_t client) const {
    const auto workers = static_cast<int>(sitesOfWorkers_.size());
    return sitesOfWorkers_[static_cast<std::size_t>(homeOf(client, workers))];
}

void SiteModels::beginRound(std::span<const float> weights) {
    if (state_.global.empty()) state_.global.assign(weights.begin(), weights.end());
}

std::span<const float> SiteModels::modelOf(std::int64_t client) {
    const auto group = state_.groups.find(siteOf(client));
    if (group == state_.groups.end()) return state_.global;
    model_.resize(state_.global.size());
    std::ranges::transform(state_.global, group->second.change, model_.begin(), std::plus());
    return model_;
}

void SiteModels::add(std::int64_t client, std::span<const float> update, std::int64_t samples) {
    if (samples == 0) return;
    WeightedMean& mean = updates_.try_emplace(siteOf(client), update.size()).first->second;
    mean.add(update, static_cast<double>(samples));
}

std::vector<float> SiteModels::endRound() {
    for (const auto& [site, updates] : updates_) {
        SiteModelsState::Group& group = state_.groups[site];
        group.change.resize(state_.global.size());
        std::ranges::transform(group.change, updates.mean(), group.change.begin(), std::plus());
        group.samples += static_cast<std::int64_t>(updates.weight());
    }
    updates_.clear();
    if (state_.groups.empty()) return {};
    WeightedMean ofSites(state_.global.size());
    for (const auto& [site, group] : state_.groups)
        ofSites.add(group.change, static_cast<double>(group.samples));
    return ofSites.mean();
}

}  // namespace rondo
