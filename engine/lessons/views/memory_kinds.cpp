// Views of the memory ledger.
//
// memory: a stacked bar for the fullest rank of each of 1 to 6 runs, against the capacity. With `ranks:
// each`, a
//     bar for each rank of one or two runs.
//     note @run parameters|gradients|optimizer|activations|buffers|bar|excess|capacity, with an optional rank
// memory_step: memory over one step of one or two runs, on one scale. `rank: 2`; the fullest by default.
//     note @run peak, note @run activations, note @run capacity, note @run gathered LAYER
#include <algorithm>

#include "engine/lessons/view_kinds.h"
#include "engine/lessons/views/memory_options.h"
#include "engine/lessons/views/timeline_options.h"

namespace rondo {

namespace {

std::string whyNoMemoryBars(const LessonView& view, const ResolvedRun& run) {
    constexpr std::int64_t kMaxBars = 12;
    const std::int64_t bars = (run.spec().workers + serversOf(run.spec())) * std::ssize(view.runs);
    if (view.option("ranks") == "each" && bars > kMaxBars)
        return "the view has room for " + std::to_string(kMaxBars) + " bars";
    return {};
}

std::string whyNoMemoryChart(const LessonView& view, const ResolvedRun& run) {
    return memoryRankOf(view, MemoryLedger(run)) ? "" : "the run has no rank " + view.option("rank");
}

std::string whyNoMemoryPart(const std::string& target, const RankMemory& memory) {
    if (target == "capacity" && !memory.capacity) return "the run has no capacity; set cluster.memory_gb";
    if (target == "excess" && memory.fits()) return "the run fits";
    if (const auto kind = memoryKindNamed(target); kind && peakLevel(memory)[*kind] == 0)
        return "the rank has no " + target + " at its peak";
    return {};
}

std::string whyNoMemoryBarTarget(const LessonView& view, const LessonNote& note, const ResolvedRun& run) {
    const MemoryLedger ledger(run);
    Rank rank = fullestRank(ledger.ranks());
    if (!note.arguments.empty()) {
        const auto given = ranksOfNote(note);
        if (view.option("ranks") != "each") return "a rank needs the line ranks: each";
        if (!given || given->first != given->last || given->first >= std::ssize(ledger.ranks()))
            return "\"" + note.target + "\" can be followed by one of the run's ranks, such as 0";
        rank = Rank{given->first};
    }
    return whyNoMemoryPart(note.target, ledger.ranks()[rank.index()]);
}

std::string whyNoMemoryChartTarget(const LessonView& view, const LessonNote& note, const ResolvedRun& run) {
    if (note.target == "gathered") {
        const auto sharding = traitsOf(run.spec()).sharding;
        if (!sharding || !sharding->parameters()) return "only ZeRO stage 3 gathers layers";
        return gatheredLayerOf(note, run.model()) ? ""
                                                  : "\"gathered\" needs the name of a layer, such as fc1";
    }
    if (!note.arguments.empty()) return "\"" + note.target + "\" takes no arguments";
    const MemoryLedger ledger(run);
    return whyNoMemoryPart(note.target, ledger.ranks()[memoryRankOf(view, ledger).value_or(Rank{0}).index()]);
}

}  // namespace

std::optional<MemoryKind> memoryKindNamed(std::string_view name) {
    constexpr auto kNames = nameList("parameters", "gradients", "optimizer", "activations", "buffers");
    const auto found = std::ranges::find(kNames, name);
    return found == kNames.end() ? std::nullopt
                                 : std::optional(static_cast<MemoryKind>(found - kNames.begin()));
}

std::optional<Rank> memoryRankOf(const LessonView& view, const MemoryLedger& ledger) {
    if (view.option("rank").empty()) return fullestRank(ledger.ranks());
    for (Rank rank{0}; rank.index() < ledger.ranks().size(); ++rank.value)
        if (std::to_string(rank.value) == view.option("rank")) return rank;
    return std::nullopt;
}

std::optional<int> gatheredLayerOf(const LessonNote& note, const ModelPlan& model) {
    if (note.arguments.size() != 1) return std::nullopt;
    const auto found = std::ranges::find(model.layers, note.arguments.front(), &LayerPlan::name);
    return found == model.layers.end() ? std::nullopt
                                       : std::optional(static_cast<int>(found - model.layers.begin()));
}

std::vector<ViewKind> memoryKinds() {
    return {{.name = "memory",
             .maxRuns = 6,
             .previews = true,
             .keys = {{.name = "ranks", .words = {"fullest", "each"}}},
             .targets = {"parameters", "gradients", "optimizer", "activations", "buffers", "bar", "excess",
                         "capacity"},
             .whyEmpty = whyNoMemoryBars,
             .whyNoTarget = whyNoMemoryBarTarget},
            {.name = "memory_step",
             .previews = true,
             .keys = {{.name = "rank"}},
             .targets = {"peak", "activations", "gathered", "capacity"},
             .whyEmpty = whyNoMemoryChart,
             .whyNoTarget = whyNoMemoryChartTarget}};
}

}  // namespace rondo
