#include "engine/training/live/weight_copier.h"

#include <algorithm>
#include <new>

namespace rondo {

namespace {

constexpr int kMaxWorkerModels = 16;

int countWorkerModels(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool replicasDiffer =
        !traits.replicasAgree || !traits.lockStep() || traits.skipsSteps() || traits.maxStaleness > 0;
    return replicasDiffer ? static_cast<int>(std::min<std::int64_t>(spec.workers, kMaxWorkerModels)) : 0;
}

}  // namespace

WeightCopier::WeightCopier(const Run& run, LiveModel& live)
    : run_(run),
      live_(live),
      modelParallel_(cutsModel(run.spec) || traitsOf(run.spec).sharding),
      workerModels_(modelParallel_ ? 0 : countWorkerModels(run.spec)) {
    run_.control.showBorders(this);
    live_.attach(&run_.control, workerModels_);
}

WeightCopier::~WeightCopier() {
    live_.attach(nullptr, 0);
    run_.control.showBorders(nullptr);
}

void WeightCopier::atBorder(Rank rank, Step step) {
    if (!live_.snapshotsRequested()) return;
    try {
        if (modelParallel_)
            addPart(rank, step.value);
        else
            takeSnapshot(rank, step.value, true);
    } catch (const std::bad_alloc&) {
        // Training continues, and predictions use an older snapshot.
    }
}

void WeightCopier::atStandstill() {
    if (!live_.snapshotsRequested()) return;
    const auto& workers = run_.ranks.workers;
    try {
        if (!modelParallel_) {
            for (const auto& worker : workers)
                if (worker) takeSnapshot(worker->rank(), worker->weightsAfter(), false);
            return;
        }
        if (!std::ranges::all_of(workers, [](const auto& worker) { return worker != nullptr; })) return;
        // A rank may have updated its part before the others have.
        std::int32_t minStep = workers.front()->weightsAfter();
        for (const auto& worker : workers) minStep = std::min(minStep, worker->weightsAfter());
        if (!live_.snapshotDue(Rank{kNone}, minStep)) return;
        std::vector<float> whole(static_cast<std::size_t>(run_.model.parameters()));
        for (const auto& worker : workers) worker->putPart(whole);
        live_.put(Rank{kNone}, {minStep, std::move(whole)}, false);
    } catch (const std::bad_alloc&) {
    }
}

void WeightCopier::takeSnapshot(Rank rank, std::int32_t step, bool atBoundary) {
    if (rank.value >= std::max(1, workerModels_)) return;
    const Rank owner = workerModels_ > 0 ? rank : Rank{kNone};
    if (!live_.snapshotDue(owner, step)) return;
    const auto weights = run_.ranks.workers[rank.index()]->ownWeights();
    live_.put(owner, {step, {weights.begin(), weights.end()}}, atBoundary);
}

/// If a snapshot becomes due after some ranks have passed a boundary, its parts stay incomplete, and those of
/// the next boundary replace them.
void WeightCopier::addPart(Rank rank, std::int32_t step) {
    const std::lock_guard lock(mutex_);
    if (!parts_ || parts_->step < step) {
        if (!live_.snapshotDue(Rank{kNone}, step)) return;
        const std::size_t ranks = run_.ranks.workers.size();
        parts_ = {step, std::vector<float>(static_cast<std::size_t>(run_.model.parameters())),
                  std::vector<bool>(ranks), ranks};
    }
    if (parts_->step != step || parts_->received[rank.index()]) return;
    run_.ranks.workers[rank.index()]->putPart(parts_->weights);
    parts_->received[rank.index()] = true;
    if (--parts_->missing > 0) return;
    live_.put(Rank{kNone}, {step, std::move(parts_->weights)});
    parts_.reset();
}

}  // namespace rondo
