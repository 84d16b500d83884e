#include "engine/results/memory_remedies.h"

#include <algorithm>
#include <cctype>
#include <optional>
#include <utility>

#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/settings/validate.h"

namespace rondo {

namespace {

/// Makes the next larger change of one kind, and returns a name for the settings so far. Returns nothing if
/// there is no further change.
using RemedyLadder = std::string (*)(RunSpec&);

std::string zeroStageTitle(std::int64_t stage) {
    return "ZeRO stage " + std::to_string(stage);
}

/// Only strategies that compute the same weights as ZeRO are replaced by it.
std::string shardMoreState(RunSpec& spec) {
    if (auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm))
        return large->zero < 3 ? zeroStageTitle(++large->zero) : "";
    const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    if (std::holds_alternative<AllReduceAlgorithm>(spec.algorithm) ||
        std::holds_alternative<MapReduceAlgorithm>(spec.algorithm) ||
        (server && server->mode == ServerMode::Sync && server->backup == 0))
        spec.algorithm = ZeroAlgorithm{.stage = 0};
    auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    return zero && zero->stage < 3 ? zeroStageTitle(++zero->stage) : "";
}

std::string shardOverMoreRanks(RunSpec& spec) {
    auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    if (!zero || zero->shardGroup == 0 || zero->shardGroup >= spec.workers) return {};
    zero->shardGroup = std::min(2 * zero->shardGroup, spec.workers);
    return "sharding over " + counted(zero->shardGroup, "worker");
}

std::string gatherFewerLayers(RunSpec& spec) {
    auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm);
    if ((zero && !std::exchange(zero->reshardAfterForward, true)) ||
        (large && !std::exchange(large->layers.reshardAfterForward, true)))
        return "resharding after the forward pass";
    return {};
}

std::string stopPrefetching(RunSpec& spec) {
    auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    return zero && std::exchange(zero->prefetch, false) ? "turning prefetch off" : "";
}

std::string useOneFOneB(RunSpec& spec) {
    StagesSpec* stages = stagesOf(spec);
    if (!stages || stages->schedule == ScheduleChoice::OneFOneB) return {};
    stages->schedule = ScheduleChoice::OneFOneB;
    stages->chunks = 1;
    stages->order.clear();
    return "the 1F1B schedule";
}

std::string recomputeMore(RunSpec& spec) {
    if (auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm)) {
        Recomputation& recompute = large->layers.recompute;
        if (recompute == Recomputation::Full) return {};
        recompute = recompute == Recomputation::None ? Recomputation::Selective : Recomputation::Full;
        return std::string(nameOf(recompute)) + " recomputation";
    }
    StagesSpec* stages = stagesOf(spec);
    return stages && !std::exchange(stages->recompute, true) ? "activation recomputation" : "";
}

std::string useSequenceParallelism(RunSpec& spec) {
    auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm);
    return large && !std::exchange(large->layers.sequenceParallel, true) ? "sequence parallelism" : "";
}

std::string splitTheBatch(RunSpec& spec) {
    StagesSpec* stages = stagesOf(spec);
    std::int64_t& count = stages ? stages->microBatches : spec.accumulation;
    if (count >= std::min<std::int64_t>(spec.batch, 1024) || (!stages && cutsModel(spec))) return {};
    count = std::min(2 * count, spec.batch);
    return stages ? counted(count, "micro-batch") : "accumulation over " + counted(count, "micro-batch");
}

/// Only where the batch cannot be split instead.
std::string halveTheBatch(RunSpec& spec) {
    std::int64_t& batch = serves(spec) ? spec.batching.maxBatch : spec.batch;
    if (batch < 2 || (!serves(spec) && (stagesOf(spec) || !cutsModel(spec)))) return {};
    batch /= 2;
    return "a batch size of " + std::to_string(batch);
}

constexpr std::int64_t kMaxRemedyRanks = 1024;

std::string addWorkers(RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if ((traits.trains && !traits.sharding && !traits.shardsModel()) || 2 * spec.workers > kMaxRemedyRanks)
        return {};
    spec.workers *= 2;
    if (auto* hybrid = std::get_if<HybridAlgorithm>(&spec.algorithm); hybrid && traits.trains)
        return counted(hybrid->pipeline *= 2, "pipeline stage");
    return counted(spec.workers, traits.shardsLayers ? "pipeline stage" : "worker");
}

std::string addTensorRanks(RunSpec& spec) {
    if (auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm))
        return 2 * large->tensor <= spec.cluster.gpu.perMachine ? counted(large->tensor *= 2, "tensor rank")
                                                                : "";
    auto* hybrid = std::get_if<HybridAlgorithm>(&spec.algorithm);
    if (!hybrid || 2 * spec.workers > kMaxRemedyRanks) return {};
    spec.workers *= 2;
    return counted(hybrid->tensor *= 2, "tensor rank");
}

std::string addExpertRanks(RunSpec& spec) {
    auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm);
    const auto model = languageModelOf(spec.model);
    if (!large || !model || 2 * large->expert > model->parts.experts.count) return {};
    return counted(large->expert *= 2, "expert rank");
}

std::string addShardedReplicas(RunSpec& spec) {
    auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm);
    if (!large || large->zero == 0 || 2 * large->data > kMaxRemedyRanks) return {};
    return counted(large->data *= 2, "replica");
}

std::string addServers(RunSpec& spec) {
    auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    return server && server->servers < 64 ? counted(server->servers *= 2, "server") : "";
}

/// Changes that need no further devices come first.
std::vector<RemedyLadder> remedyLadders(const RunSpec& spec) {
    if (serves(spec)) return {halveTheBatch, addWorkers};
    return {shardMoreState, shardOverMoreRanks, gatherFewerLayers,  useOneFOneB,     useSequenceParallelism,
            splitTheBatch,  addExpertRanks,     recomputeMore,      stopPrefetching, halveTheBatch,
            addTensorRanks, addWorkers,         addShardedReplicas, addServers};
}

struct JudgedRemedy {
    MemoryRemedy remedy;
    std::int64_t excess = 0;  ///< of the fullest rank over its capacity
};

JudgedRemedy judgeRemedy(const ResolvedRun& run, std::string title) {
    const MemoryLedger ledger(run);
    const RankMemory& fullest = ledger.ranks()[fullestRank(ledger.ranks()).index()];
    return {{std::move(title), run.spec(), fullest.peak, fullest.fits()},
            fullest.fits() ? 0 : fullest.peak - *fullest.capacity};
}

/// The first change that fits, or else the last that made a real difference.
std::optional<JudgedRemedy> climb(const ResolvedRun& run, const JudgedRemedy& from, RemedyLadder ladder) {
    constexpr std::int64_t kWorthwhileFraction = 20;
    std::optional<JudgedRemedy> best;
    RunSpec spec = from.remedy.spec;
    for (std::string title = ladder(spec); !title.empty(); title = ladder(spec)) {
        const ResolvedRun changed = run.with(spec);
        if (!validate(changed).empty()) continue;
        JudgedRemedy judged = judgeRemedy(changed, title);
        if (judged.remedy.fits) return judged;
        const JudgedRemedy& before = best ? *best : from;
        if (before.excess - judged.excess > before.remedy.peak / kWorthwhileFraction)
            best = std::move(judged);
    }
    return best;
}

/// Those that fit in the order of the ladders, then the others by how much they help.
std::vector<JudgedRemedy> singleRemedies(const ResolvedRun& run, const JudgedRemedy& from) {
    std::vector<JudgedRemedy> found;
    for (const RemedyLadder ladder : remedyLadders(run.spec()))
        if (auto judged = climb(run, from, ladder)) found.push_back(*std::move(judged));
    std::ranges::stable_sort(found, {}, &JudgedRemedy::excess);
    return found;
}

/// Adds the most helpful change until the run fits.
std::optional<MemoryRemedy> combinedRemedy(const ResolvedRun& run, JudgedRemedy sofar) {
    for (int changes = 2; changes <= 3; ++changes) {
        std::vector<JudgedRemedy> next = singleRemedies(run, sofar);
        if (next.empty()) break;
        next.front().remedy.title.insert(0, sofar.remedy.title + " + ");
        sofar = std::move(next.front());
        if (sofar.remedy.fits) return sofar.remedy;
    }
    return std::nullopt;
}

/// The capacity is rounded up to two significant digits.
MemoryRemedy largerDevices(RunSpec spec, const std::vector<RankMemory>& ranks) {
    std::int64_t needed = 0, unit = 1;
    for (const RankMemory& rank : ranks)
        if (!rank.fits()) needed = std::max(needed, rank.peak);
    while (needed > 100 * unit) unit *= 10;
    const std::int64_t capacity = (needed + unit - 1) / unit * unit;
    const double gigabytes = static_cast<double>(capacity) / 1e9;
    std::vector<RankMemory> others = ranks;
    for (WorkerOverride& own : spec.cluster.overrides) {
        RankMemory& rank = others[static_cast<std::size_t>(own.worker)];
        if (own.memoryGb && !rank.fits()) own.memoryGb = gigabytes;
        if (own.memoryGb) rank.capacity.reset();
    }
    if (!std::ranges::all_of(others, &RankMemory::fits)) spec.cluster.memoryGb = gigabytes;
    return {"a capacity of " + memoryText(capacity), std::move(spec), needed, true};
}

}  // namespace

std::string MemoryRemedy::sentence() const {
    if (fits) return title + " would make it fit, with a peak of " + memoryText(peak) + ".";
    return title + " would lower the peak to " + memoryText(peak) + ", which is still too much.";
}

std::vector<MemoryRemedy> memoryRemedies(const ResolvedRun& run) {
    const JudgedRemedy now = judgeRemedy(run, {});
    if (now.remedy.fits) return {};
    const std::vector<JudgedRemedy> singles = singleRemedies(run, now);
    std::vector<MemoryRemedy> remedies;
    remedies.reserve(singles.size() + 2);
    if (!singles.empty() && !singles.front().remedy.fits)
        if (auto combined = combinedRemedy(run, singles.front())) remedies.push_back(*std::move(combined));
    for (const JudgedRemedy& single : singles) remedies.push_back(single.remedy);
    remedies.push_back(largerDevices(run.spec(), MemoryLedger(run).ranks()));
    for (MemoryRemedy& remedy : remedies)
        remedy.title.front() =
            static_cast<char>(std::toupper(static_cast<unsigned char>(remedy.title.front())));
    return remedies;
}

void addRemedies(MemoryReport& report, const ResolvedRun& run) {
    if (report.fits) return;
    // The changes are judged with equal shares of the data and the original workers. That says nothing about
    // a run whose peak comes from an unequal share, or from the loss of workers.
    const bool asPlanned =
        judgeRemedy(run, {}).remedy.peak == report.perRank[fullestRank(report.perRank).index()].peak;
    report.remedies.clear();
    for (const MemoryRemedy& remedy :
         asPlanned ? memoryRemedies(run) : std::vector{largerDevices(run.spec(), report.perRank)})
        report.remedies.push_back(remedy.sentence());
}

std::string memoryWarning(const MemoryReport& report) {
    if (report.fits) return {};
    return "This run would run out of memory on real devices. " + report.shortfall +
           (report.remedies.empty() ? "" : " " + report.remedies.front());
}

}  // namespace rondo
