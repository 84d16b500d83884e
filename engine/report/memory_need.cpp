#include "engine/report/memory_need.h"

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <new>
#include <optional>

#include "engine/algorithms/graph.h"
#include "engine/algorithms/robustness_theory.h"
#include "engine/core/format_text.h"
#include "engine/core/text.h"
#include "engine/data/data_files.h"
#include "engine/model/cost_model.h"
#include "engine/platform/memory.h"
#include "engine/report/report.h"

namespace rondo {

namespace {

std::string bytesText(double bytes) {
    const char* units[] = {"kB", "MB", "GB", "TB", "PB"};
    std::size_t unit = 0;
    for (bytes /= 1000; bytes >= 999.5 && unit + 1 < std::size(units); bytes /= 1000) ++unit;
    return formatText("%.3g %s", bytes, units[unit]);
}

}  // namespace

std::vector<MemoryNeed> memoryFor(const DataSpec& data) {
    return std::visit(
        [&](const auto& d) -> std::vector<MemoryNeed> {
            // Files whose samples have any size take as much as they do on the disk: not foreseen here.
            const double each = filesDecideShape(data) ? 0 : static_cast<double>(d.shape().bytes());
            return {{"data.train", counted(d.train, "sample"), each * static_cast<double>(d.train)},
                    {"data.test", counted(static_cast<std::int64_t>(d.test), "sample"),
                     each * static_cast<double>(d.test)}};
        },
        data);
}

std::vector<MemoryNeed> memoryFor(const RunSpec& spec, const ModelPlan& model, std::int64_t samples,
                                  int ranksHere) {
    if (spec.weights.modelled) return {};
    // The replicas of a model that only answers share its weights.
    const AlgorithmTraits traits = traitsOf(spec);
    if (!traits.trains)
        return {
            {"model", counted(model.parameters(), "parameter"), 8 * static_cast<double>(model.parameters())}};
    const std::int64_t models = traits.mesh.cutsModel() && ranksHere > 1 ? traits.mesh.data : ranksHere;
    const std::string each = models > 1 ? " on each of " + counted(models, "replica") : "";
    // A process with one part of a model first creates all weights, twice, but keeps optimiser state for its
    // own only.
    const int remembered = traits.mesh.cutsModel() && ranksHere == 1 ? 0 : optimizerFloats(spec.optimizer);
    const double floats = static_cast<double>(model.parameters()) * (2 + remembered);
    std::vector<MemoryNeed> needs{
        {"model", counted(model.parameters(), "parameter") + each, 4 * floats * static_cast<double>(models)}};
    // With clients or stages the size of a batch in a forward pass differs, so it isn't estimated.
    if (traits.hasClients() || traits.mesh.cutsModel()) return needs;
    double kept = 0;
    for (const LayerPlan& layer : model.layers) kept += static_cast<double>(layer.activationElements());
    const std::int64_t batch = std::min(spec.batch, samples / std::max<std::int64_t>(1, spec.workers));
    needs.push_back({"batch", counted(batch, "sample") + " in a forward pass" + each,
                     4 * kept * static_cast<double>(batch) * static_cast<double>(models)});
    return needs;
}

MemoryNeed memoryForAnswers(const SampleShape& shape, std::int64_t samples) {
    const auto each = static_cast<double>(shape.bytes()) + sizeof(float) * static_cast<double>(shape.classes);
    return {"distill.teacher", "the teacher logits of " + counted(samples, "sample"),
            each * static_cast<double>(samples)};
}

std::vector<MemoryNeed> memoryForUpdates(const RunSpec& spec, const ModelPlan& model) {
    const bool judged = !std::holds_alternative<NoDefence>(spec.defence),
               agreed = std::holds_alternative<AlieAttack>(spec.attack);
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.layout == RankLayout::Neighbours && spec.runOn != RunOn::Lab &&
        (judged || !std::holds_alternative<NoAttack>(spec.attack) ||
         (!std::holds_alternative<NoCompression>(spec.compression) && !spec.weights.modelled))) {
        double copies = 0;
        const Graph graph =
            makeGraph(std::get<GossipAlgorithm>(spec.algorithm), static_cast<int>(spec.workers));
        for (int worker = 0; worker < graph.nodes(); ++worker) copies += graph.degree(worker) + 1;
        return {{"algorithm.graph", "the neighbours' weights on each of " + counted(spec.workers, "worker"),
                 4 * copies * static_cast<double>(model.trainedParameters())}};
    }
    if (!traits.hasClients() || !(judged || agreed)) return {};
    const std::int64_t updates = *updatesPerAggregation(spec);
    return {{judged ? "defence.kind" : "attack.kind",
             "a round's " + counted(updates, "update") + " of " + counted(model.trainedParameters(), "value"),
             4 * static_cast<double>(updates) * static_cast<double>(model.trainedParameters())}};
}

MemoryNeed memoryForHistory(const RunSpec& spec, std::int64_t steps) {
    const std::int64_t entries = spec.evaluateEvery > 0 ? steps / spec.evaluateEvery : 0;
    return {"evaluate_every", counted(entries, "evaluation") + " in the history",
            static_cast<double>(entries) * sizeof(HistoryEntry)};
}

double freeMemory() {
    return platform::availableBytes();
}

void requireMemory(const std::vector<MemoryNeed>& needs, double free) {
    if (needs.empty()) return;
    double all = 0;
    for (const MemoryNeed& need : needs) all += need.bytes;
    if (all <= free) return;
    const MemoryNeed& largest =
        *std::max_element(needs.begin(), needs.end(),
                          [](const MemoryNeed& a, const MemoryNeed& b) { return a.bytes < b.bytes; });
    const std::string total = all > 1.01 * largest.bytes ? " (" + bytesText(all) + " for the whole run)" : "";
    throw BadInput(Problem{largest.setting, largest.what + " would need " + bytesText(largest.bytes) +
                                                " of memory" + total + ", but only " +
                                                bytesText(std::max(free, 0.0)) + " is free"});
}

std::vector<MemoryNeed> memoryFor(const RunSpec& spec) {
    std::vector<MemoryNeed> needs = memoryFor(spec.data);
    const StopSpec& stop = spec.stop;
    if (stop.steps && !stop.epochs && !stop.rounds && !stop.accuracy && !stop.seconds)
        needs.push_back(memoryForHistory(spec, *stop.steps));
    if (serves(spec)) {
        constexpr double kEach = 64;  // times, wait and latency of a request
        needs.push_back({"requests.count", counted(spec.requests.count, "request"),
                         kEach * static_cast<double>(spec.requests.count)});
    }
    if (filesDecideShape(spec.data)) return needs;  // and with it the size of the model
    const ResolvedRun run = resolveRun(spec);
    const std::int64_t samples = run.data().trainSamples.value_or(0);
    if (!spec.distill.from.empty()) needs.push_back(memoryForAnswers(run.data().shape, samples));
    std::ranges::move(memoryFor(spec, run.model(), samples, static_cast<int>(spec.workers)),
                      std::back_inserter(needs));
    std::ranges::move(memoryForUpdates(spec, run.model()), std::back_inserter(needs));
    return needs;
}

namespace {

/// A static buffer, since no memory is left when it is written.
char fullMemory[200] = "Out of memory.";

struct MemoryIsFull final : std::bad_alloc {
    const char* what() const noexcept override { return fullMemory; }
};

void tellFullMemory() {
    const double taken = platform::addressSpaceBytes();
    std::snprintf(fullMemory, sizeof fullMemory,
                  "Out of memory: this process has allocated %.3g GB. Use fewer workers, a smaller model, a "
                  "smaller batch or less data.",
                  taken / 1e9);
    throw MemoryIsFull();
}

}  // namespace

void explainFullMemory() {
    std::set_new_handler(tellFullMemory);
}

}  // namespace rondo
