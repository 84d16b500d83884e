#include "ui/run/store/run_excerpt.h"

#include <algorithm>

namespace rondo::ui {

std::shared_ptr<const RunStore> excerptOf(const RunStore& run, bool hideAttackers) {
    auto excerpt = std::make_shared<RunStore>();
    if (!run.hasRun() || run.spec().weights.modelled || isOutside(run.spec())) return excerpt;
    std::vector<Event> events{*run.started()};
    const auto addAll = [&](const auto& list) { events.insert(events.end(), list.begin(), list.end()); };
    const auto addLatest = [&](const auto& list) {
        if (!list.empty()) events.emplace_back(list.back());
    };
    if (run.preview()) events.emplace_back(*run.preview());
    if (run.boundary()) events.emplace_back(*run.boundary());
    LiarsDescribed attackers;
    for (const ClientReturned& update : run.all<ClientReturned>()) {
        if (update.round != 0 && update.round != run.all<ClientReturned>().back().round) continue;
        events.emplace_back(update);
        if (!hideAttackers && run.trust().lies(update.client)) attackers.liars.push_back(update.client);
    }
    std::ranges::sort(attackers.liars);
    attackers.liars.erase(std::unique(attackers.liars.begin(), attackers.liars.end()), attackers.liars.end());
    events.emplace_back(std::move(attackers));
    addAll(run.all<WeightsProjected>());
    addAll(run.all<ConsensusMeasured>());
    addLatest(run.evaluations());
    addLatest(run.all<TrustMeasured>());
    addLatest(run.all<CompressionMeasured>());
    excerpt->apply(events);
    return excerpt;
}

}  // namespace rondo::ui
