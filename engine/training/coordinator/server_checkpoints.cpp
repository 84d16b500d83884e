#include "engine/training/coordinator/server_checkpoints.h"

#include <algorithm>

#include "engine/algorithms/updates/update_pipeline.h"
#include "engine/base/shared_work.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/server_restart.h"

namespace rondo {

void ServerCheckpoints::add(Rank rank, const Save& save) {
    if (run_.timing) return write(save, snapshot());
    TorchWorker& worker = *run_.ranks.workers[rank.index()];
    const std::lock_guard lock(mutex_);
    Gathering& gathering = open_.try_emplace(save.number, begin(save)).first->second;
    addWorker(gathering, rank, worker.state(true), worker.figures());
    writeComplete();
}

void ServerCheckpoints::leave(Rank rank) {
    const std::lock_guard lock(mutex_);
    left_[rank.index()] = true;
    writeComplete();
}

void ServerCheckpoints::writeComplete() {
    const auto isComplete = [&](const Gathering& gathering) {
        for (std::size_t rank = 0; rank < left_.size(); ++rank)
            if (!left_[rank] && !gathering.figures[rank]) return false;
        return true;
    };
    while (!open_.empty() && isComplete(open_.begin()->second)) {
        Gathering gathering = std::move(open_.extract(open_.begin()).mapped());
        const Save save = gathering.save;
        write(save, finish(std::move(gathering)));
    }
}

std::optional<Checkpoint> ServerCheckpoints::atEnd(std::int64_t) {
    Checkpoint end = finish(begin({}));
    if (!last_) return end;
    last_->finalWeights = weightsOfServers(end.states);
    last_->progress.wallSeconds = end.progress.wallSeconds;
    return std::move(last_);
}

Checkpoint ServerCheckpoints::snapshot() const {
    Checkpoint checkpoint = finish(begin({}));
    // The report completes these entries only if they are recent, so they stay as they were taken.
    std::vector<HistoryEntry>& history = checkpoint.progress.history;
    for (std::size_t i = 0; i < history.size(); ++i)
        if (run_.spec.evaluateEvery > 0 && history[i].step % run_.spec.evaluateEvery != 0)
            history[i] = run_.monitor.history()[i];
    checkpoint.replay = run_.timing->point();
    checkpoint.replay->losses = run_.timing->losses(history);
    checkpoint.replay->workers = workersInFlight();
    if (traitsOf(run_.spec).lockStep()) return checkpoint;
    // Without a replay, a worker recomputes the gradient that the server has not applied yet.
    for (const auto& worker : run_.ranks.workers)
        checkpoint.states.own[worker->rank().index()].stepsDone =
            run_.ranks.servers.front()->stepsAppliedOf(worker->rank());
    return checkpoint;
}

std::vector<WorkerInFlight> ServerCheckpoints::workersInFlight() const {
    std::vector<WorkerInFlight> all;
    all.reserve(run_.ranks.workers.size());
    for (const auto& worker : run_.ranks.workers) all.push_back(worker->inFlight());
    if (run_.spec.weights.modelled) return all;
    // A worker that waits for a pull doesn't use its weights, so the pull may as well have arrived.
    const auto workers = static_cast<int>(all.size()), servers = static_cast<int>(run_.ranks.servers.size());
    const std::size_t trained = run_.ranks.workers.front()->trainedWeights().size();
    run_.virtualTime->forEachInFlight([&](Rank from, Rank to, ReceivedBytes bytes) {
        if (to.value >= workers || bytes.empty()) return;
        const std::span<float> weights = all[to.index()].tensors.floats.back().second;
        copyFloats(shardOf(weights.last(trained), servers, from.value - workers), bytes);
    });
    return all;
}

Checkpoint ServerCheckpoints::finish(Gathering gathering) const {
    SharedTask::finishAll();  // other workers may be in the middle of a pass
    for (const auto& worker : run_.ranks.workers)
        if (!gathering.figures[worker->rank().index()])
            addWorker(gathering, worker->rank(), worker->state(true), worker->figures());
    const Step border = std::max(run_.first, gathering.furthest);
    Checkpoint checkpoint = *complete(std::move(gathering), border);
    checkpoint.progress.payloadBytes = run_.totals.payloadBytes();
    pullServerWeights(checkpoint.states, border.value);
    return checkpoint;
}

namespace {

LocalCheckpoints::Run withoutTiming(LocalCheckpoints::Run run) {
    run.timing = nullptr;
    return run;
}

}  // namespace

StaleCheckpoints::StaleCheckpoints(const Run& run, CheckpointFiles& files)
    : LocalCheckpoints(withoutTiming(run), files), inFlight_(run, files) {}

std::shared_ptr<const Checkpoint> StaleCheckpoints::snapshot() const {
    return std::make_shared<const Checkpoint>(inFlight_.snapshot());
}

void StaleCheckpoints::add(Rank rank, const Save& save) {
    if (!moments_.contains(save.number)) moments_[save.number] = snapshot();
    LocalCheckpoints::add(rank, save);
}

void StaleCheckpoints::write(const Save& save, Checkpoint checkpoint) {
    checkpoint.moment = std::move(moments_.extract(save.number).mapped());
    LocalCheckpoints::write(save, std::move(checkpoint));
}

std::optional<Checkpoint> StaleCheckpoints::atEnd(std::int64_t stepsDone) {
    std::optional<Checkpoint> checkpoint = LocalCheckpoints::atEnd(stepsDone);
    if (checkpoint) checkpoint->moment = last_;
    return checkpoint;
}

}  // namespace rondo
