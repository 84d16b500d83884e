#include "ui/views/inspector/structure_edits.h"

#include <algorithm>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "ui/kit/toast.h"
#include "ui/views/topology/gossip_graph.h"

namespace rondo::ui {

namespace {

std::optional<GossipAlgorithm> gossipEdgesOf(const RunSpec& spec) {
    const auto* gossip = std::get_if<GossipAlgorithm>(&spec.algorithm);
    constexpr int kMaxEditableWorkers = 64;
    if (!gossip || serves(spec) || spec.workers > kMaxEditableWorkers) return std::nullopt;
    return drawnGraph(*gossip, static_cast<int>(spec.workers));
}

/// It works on settings with a problem too, so that a second move can repair what the first has unbalanced.
void editSites(SettingsDocument& document, const std::string& path,
               const std::function<RunSpec(RunSpec)>& edit) {
    document.modify(path, [&](RunSpec& spec) { spec = edit(spec); });
}

}  // namespace

void moveMachines(SettingsDocument& document, const SiteMove& move) {
    editSites(document, move.server ? "cluster.server_site" : "cluster.sites",
              [&](RunSpec spec) { return withMove(std::move(spec), move); });
}

void removeSite(SettingsDocument& document, int site) {
    editSites(document, "cluster.sites", [site](RunSpec spec) { return withoutSite(std::move(spec), site); });
}

bool hasGossipEdge(const RunSpec& spec, LinkId edge) {
    const auto graph = gossipEdgesOf(spec);
    return graph && hasLink(*graph, edge.from, edge.to);
}

void setGossipEdge(SettingsDocument& document, LinkId edge, bool present) {
    RunSpec next = document.validSpec();
    const auto graph = gossipEdgesOf(next);
    if (!graph || edge.from == edge.to || std::max(edge.from, edge.to) >= next.workers ||
        hasLink(*graph, edge.from, edge.to) == present)
        return;
    next.algorithm = present ? withLink(*graph, edge.from, edge.to) : withoutLink(*graph, edge.from, edge.to);
    document.changeTo(next, "algorithm.graph");
}

void moveStageBoundary(SettingsDocument& document, int boundary, int firstLayer) {
    RunSpec next = document.validSpec();
    StagesSpec* stages = stagesOf(next);
    if (!stages || boundary < 0) return;
    std::vector<LayerRange> parts;
    try {
        parts = planStages(next, document.resolved().model()).parts;
    } catch (const BadInput&) {
        return;
    }
    const auto before = static_cast<std::size_t>(boundary), after = before + 1;
    if (after >= parts.size() || firstLayer <= parts[before].first || firstLayer >= parts[after].end ||
        firstLayer == parts[after].first)
        return;
    parts[after].first = firstLayer;
    stages->cut = CutBy::Hand;
    stages->cutAt.clear();
    for (std::size_t part = 1; part < parts.size(); ++part) stages->cutAt.push_back(parts[part].first);
    document.changeTo(next, "algorithm.split_points");
}

}  // namespace rondo::ui
