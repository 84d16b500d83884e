#include "engine/results/memory_need.h"

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <new>
#include <optional>
#include <span>

#include "engine/algorithms/robustness_theory.h"
#include "engine/base/platform/memory.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/results/report.h"

namespace rondo {

std::vector<MemoryNeed> memoryFor(const DataSpec& data) {
    return std::visit(
        [&](const auto& d) -> std::vector<MemoryNeed> {
            // Files whose samples have any size take as much as they do on the disk: not foreseen here.
            const double each = filesDecideShape(data) ? 0 : static_cast<double>(d.shape().bytes());
            std::vector<MemoryNeed> needs{
                {"data.train", counted(d.train, "sample"), each * static_cast<double>(d.train)}};
            if constexpr (std::is_integral_v<decltype(d.test)>)
                needs.push_back({"data.test", counted(d.test, "sample"), each * static_cast<double>(d.test)});
            return needs;
        },
        data);
}

std::vector<MemoryNeed> memoryFor(const RunSpec& spec, const ModelPlan& model, std::int64_t samples,
                                  int ranksHere) {
    if (spec.weights.modelled) return {};
    const AlgorithmTraits traits = traitsOf(spec);
    const std::string parameters = counted(model.parameters(), "parameter");
    // Serving replicas share one copy of the weights, and a process with one stage creates all of them. In
    // both cases they exist twice while they are loaded.
    if (!traits.trains || (traits.mesh.cutsModel() && ranksHere == 1))
        return {{"model", parameters, 8 * static_cast<double>(model.parameters())}};
    const MemoryLedger ledger({spec, {model.input, samples}});
    double owned = 0, activations = 0;
    const std::span all(ledger.ranks());  // a host of all workers also runs the servers
    for (const RankMemory& rank :
         ranksHere == spec.workers ? all : all.first(static_cast<std::size_t>(ranksHere))) {
        owned += static_cast<double>(rank.owned() + (traits.sharding ? rank.buffers : 0));
        activations += static_cast<double>(rank.activations);
    }
    const std::string where = ranksHere > 1 ? " on " + counted(ranksHere, "worker") : "";
    std::vector<MemoryNeed> needs{
        {"model", parameters + where, owned},
        {"batch", "the activations of a batch of " + std::to_string(spec.batch) + where, activations}};
    if (traits.sharding && ranksHere == spec.workers)  // its initial, assembled, evaluated and final weights
        needs.push_back({"model", "the whole model that the host assembles from the shards",
                         16 * static_cast<double>(model.parameters())});
    return needs;
}

MemoryNeed memoryForAnswers(const SampleShape& shape, std::int64_t samples) {
    const auto each = static_cast<double>(shape.bytes()) + sizeof(float) * static_cast<double>(shape.classes);
    return {"distill.teacher", "the teacher logits of " + counted(samples, "sample"),
            each * static_cast<double>(samples)};
}

std::vector<MemoryNeed> memoryForUpdates(const RunSpec& spec, const ModelPlan& model) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool gossips = traits.layout == RankLayout::Neighbours && spec.runOn != RunOn::Lab;
    if (spec.weights.modelled || (!gossips && !traits.hasClients())) return {};
    const MemoryLedger ledger({spec, {model.input, std::nullopt}});
    if (gossips) {
        double bytes = 0;
        for (const RankMemory& rank : ledger.ranks()) bytes += static_cast<double>(rank.buffers);
        return {{"algorithm.graph", "the neighbours' weights on each of " + counted(spec.workers, "worker"),
                 bytes}};
    }
    return {{std::holds_alternative<NoDefence>(spec.defence) ? "attack.kind" : "defence.kind",
             "a round's " + counted(updatesPerAggregation(spec).value_or(0), "update") + " of " +
                 counted(model.trainedParameters(), "value"),
             static_cast<double>(ledger.ranks().back().buffers)}};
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
    const std::string total =
        all > 1.01 * largest.bytes ? " (" + memoryText(all) + " for the whole run)" : "";
    throw BadInput(Problem{largest.setting, largest.what + " would need " + memoryText(largest.bytes) +
                                                " of memory" + total + ", but only " +
                                                memoryText(std::max(free, 0.0)) + " is free"});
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

std::optional<Problem> whyProcessesDoNotFit(const RunSpec& spec, double free) {
    // A process's proportional set size: most of its resident memory is shared libraries.
    constexpr double kOwnBytesOfProcess = 10e6;
    if (!ranksAreProcesses(spec) || spec.runOn == RunOn::Lab) return std::nullopt;
    const auto sum = [](const std::vector<MemoryNeed>& needs) {
        double bytes = 0;
        for (const MemoryNeed& need : needs) bytes += need.bytes;
        return bytes;
    };
    const double run = sum(memoryFor(spec)), samples = memoryFor(spec.data).front().bytes;
    const double all = run + static_cast<double>(spec.workers) * (kOwnBytesOfProcess + samples);
    if (all <= free || run > free) return std::nullopt;
    return Problem{"workers", counted(spec.workers, "worker") + " in separate processes would need " +
                                  memoryText(all) + " of memory, but only " +
                                  memoryText(std::max(free, 0.0)) +
                                  " is free; use fewer workers, or simulate them"};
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
