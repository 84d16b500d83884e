#include "engine/estimate/memory/memory_ledger.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <utility>

#include "engine/algorithms/planned_steps.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/estimate/memory/strategy_memory.h"
#include "engine/model/large/gpu.h"

namespace rondo {

namespace {

std::unique_ptr<StrategyMemory> strategyMemoryOf(const ResolvedRun& run) {
    const AlgorithmTraits traits = traitsOf(run.spec());
    if (!traits.trains) return servingMemory(run);
    if (traits.shardsModel()) return stagedMemory(run);
    return traits.sharding ? shardedMemory(run) : replicatedMemory(run);
}

/// The samples that a worker computes in a step.
class WorkerSamples {
  public:
    WorkerSamples(const ResolvedRun& run, std::span<const std::int64_t> amounts)
        : spec_(run.spec()), amounts_(amounts.begin(), amounts.end()), total_(run.data().trainSamples) {
        if (!amounts.empty()) total_ = std::accumulate(amounts.begin(), amounts.end(), std::int64_t{0});
        if (traits_.represented || total_ <= 0) total_.reset();
        const ClientsSpec* clients = clientsOf(spec_);
        if (!traits_.trains)
            fixed_ = spec_.batching.maxBatch;
        else if (clients && !amounts.empty())
            fixed_ = std::min(spec_.batch, std::ranges::max(amounts));
        else if (clients)
            fixed_ = std::min(spec_.batch, total_ ? (*total_ - 1) / clients->clients + 1 : spec_.batch);
    }

    std::int64_t of(Rank worker, Step step, const SliceSizes& slices) const {
        if (fixed_) return *fixed_;
        const int replica = placeOf(traits_.mesh, worker).data;
        std::int64_t global = traits_.mesh.data * spec_.batch;
        if (total_) global = std::min(global, *total_ - step.value % ((*total_ - 1) / global + 1) * global);
        if (std::ssize(amounts_) != traits_.mesh.data || !total_) return slices(replica, global);
        const auto own = static_cast<double>(amounts_[static_cast<std::size_t>(replica)]);
        return std::llround(std::ceil(own * static_cast<double>(global) / static_cast<double>(*total_)));
    }

  private:
    const RunSpec& spec_;
    const AlgorithmTraits traits_ = traitsOf(spec_);
    const std::vector<std::int64_t> amounts_;
    std::optional<std::int64_t> total_, fixed_;
};

/// The most that passes hold on top of the standing memory.
struct PassPeaks {
    std::int64_t activations = 0, buffers = 0, together = 0;

    void include(const std::vector<MemoryPass>& passes) {
        for (const MemoryPass& pass : passes) {
            const std::int64_t kept = std::max(pass.activationsFrom, pass.activationsTo);
            activations = std::max(activations, kept);
            buffers = std::max(buffers, pass.buffers());
            together = std::max(together, kept + pass.buffers());
        }
    }
};

std::int64_t bytesOfGigabytes(double gigabytes) {
    return std::llround(gigabytes * 1e9);
}

}  // namespace

struct MemoryLedger::Entries {
    Entries(ResolvedRun resolved, std::span<const std::int64_t> amounts)
        : run(std::move(resolved)), strategy(strategyMemoryOf(run)), samples(run, amounts) {
        const RunSpec& spec = run.spec();
        const SliceSizes slices = plannedSlices(spec);
        const auto capacity = usualCapacity(spec);
        const auto count = static_cast<std::size_t>(spec.workers + serversOf(spec));
        std::map<std::pair<int, std::int64_t>, PassPeaks> known;
        ranks.reserve(count);
        for (Rank rank{0}; rank.index() < count; ++rank.value) {
            PassPeaks peaks;
            if (rank.value < spec.workers) {
                const std::int64_t own = samples.of(rank, Step{0}, slices);
                const auto [found, isNew] = known.try_emplace({strategy->roleOf(rank), own});
                if (isNew) found->second.include(strategy->passes(rank, own, Step{0}));
                peaks = found->second;
            }
            using enum MemoryKind;
            const MemoryLevel level = strategy->standing(rank);
            ranks.push_back({level[Parameters], level[Gradients], level[Optimizer], peaks.activations,
                             level[Buffers] + peaks.buffers, level.total() + peaks.together, capacity});
        }
        for (const WorkerOverride& own : spec.cluster.overrides)
            if (own.memoryGb && own.worker < spec.workers)
                ranks[static_cast<std::size_t>(own.worker)].capacity = bytesOfGigabytes(*own.memoryGb);
    }

    const ResolvedRun run;
    const std::unique_ptr<StrategyMemory> strategy;
    const WorkerSamples samples;
    std::vector<RankMemory> ranks;
};

MemoryLedger::MemoryLedger(const ResolvedRun& run, std::span<const std::int64_t> amounts)
    : entries_(std::make_shared<const Entries>(run, amounts)) {}

const ResolvedRun& MemoryLedger::run() const {
    return entries_->run;
}

const std::vector<RankMemory>& MemoryLedger::ranks() const {
    return entries_->ranks;
}

MemoryLevel MemoryLedger::standing(Rank rank) const {
    return entries_->strategy->standing(rank);
}

StepMemory MemoryLedger::stepOf(Rank rank, Step step) const {
    const StrategyMemory& strategy = *entries_->strategy;
    if (rank.value >= run().spec().workers) return {strategy.standing(rank)};
    const std::int64_t samples = entries_->samples.of(rank, step, plannedSlices(run().spec()));
    return {strategy.standing(rank), strategy.passes(rank, samples, step), strategy.spans()};
}

std::optional<std::int64_t> usualCapacity(const RunSpec& spec) {
    if (traitsOf(spec).represented) return gpuOf(spec.cluster).memoryBytes;
    if (!spec.cluster.memoryGb) return std::nullopt;
    return bytesOfGigabytes(*spec.cluster.memoryGb);
}

bool hasCapacity(const RunSpec& spec) {
    return usualCapacity(spec) || std::ranges::any_of(spec.cluster.overrides, [](const WorkerOverride& own) {
               return own.memoryGb.has_value();
           });
}

Rank fullestRank(std::span<const RankMemory> ranks) {
    const auto fullest = std::ranges::max_element(ranks, {}, [](const RankMemory& rank) {
        return std::pair(rank.fits() ? 0 : rank.peak - *rank.capacity, rank.peak);
    });
    return Rank{static_cast<std::int32_t>(fullest - ranks.begin())};
}

MemoryReport judgeMemory(const RunSpec& spec, std::vector<RankMemory> ranks) {
    MemoryReport report{std::move(ranks)};
    const auto over = std::ranges::count(report.perRank, false, &RankMemory::fits);
    report.fits = over == 0;
    if (report.fits) return report;
    const Rank rank = fullestRank(report.perRank);
    const RankMemory& worst = report.perRank[rank.index()];
    report.shortfall = memoryHolderName(spec, rank) + " needs " + memoryText(worst.peak) + ", which is " +
                       memoryText(worst.peak - *worst.capacity) + " more than its capacity of " +
                       memoryText(*worst.capacity) + ".";
    if (over > 1 && !traitsOf(spec).hasClients())
        report.shortfall += over == std::ssize(report.perRank)
                                ? " No rank fits."
                                : " " + std::to_string(over) + " of " +
                                      counted(report.perRank.size(), "rank") + " do not fit.";
    return report;
}

std::string memoryHolderName(const RunSpec& spec, Rank rank) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool isWorker = rank.value < spec.workers;
    if (traits.hasClients()) return isWorker ? "A client" : "The server";
    if (!isWorker)
        return traits.trains ? "Server " + std::to_string(rank.value - spec.workers) : "The dispatcher";
    const std::string number = std::to_string(rank.value);
    if (traits.represented) return "Each GPU of stage " + number;
    return (traits.shardsLayers && traits.mesh.pipeline == spec.workers ? "Stage " : "Worker ") + number;
}

}  // namespace rondo
