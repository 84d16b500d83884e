#include "engine/training/coordinator/local_checkpoints.h"

#include "engine/base/shared_work.h"
#include "engine/results/site_traffic.h"
#include "engine/training/checkpoint/rank_states.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

int count(std::size_t n) {
    return static_cast<int>(n);
}

}  // namespace

LocalCheckpoints::Gathering LocalCheckpoints::begin(const Save& save) const {
    const LocalRanks& ranks = run_.ranks;
    return {save, RankStatesBuilder(count(ranks.workers.size()), count(ranks.servers.size())),
            FiguresOfRanks(ranks.workers.size() + ranks.servers.size())};
}

void LocalCheckpoints::addWorker(Gathering& gathering, Rank rank, RankState state,
                                 RankFigures figures) const {
    // In virtual time the evaluation at this border is made by the last worker that comes to it; rank 0 may
    // be further by then.
    if (rank.value == 0 || run_.virtualTime) gathering.history = run_.monitor.history();
    if (run_.virtualTime && !run_.timing) addCard(state, run_.virtualTime->card(rank));
    gathering.furthest = std::max(gathering.furthest, Step{static_cast<std::int32_t>(state.stepsDone)});
    gathering.states.add(rank, std::move(state));
    gathering.figures[rank.index()] = std::move(figures);
    ++gathering.workers;
}

void LocalCheckpoints::add(Rank rank, const Save& save) {
    if (run_.timing && !open_.contains(save.number))
        open_.emplace(save.number, begin(save)).first->second.point = run_.timing->point();
    run_.ranks.workers[rank.index()]->afterSteps(save.border, [this, rank, save] { addState(rank, save); });
}

void LocalCheckpoints::addState(Rank rank, const Save& save) {
    TorchWorker& worker = *run_.ranks.workers[rank.index()];
    RankState state = worker.state(true);
    RankFigures figures = worker.figures();
    std::optional<Gathering> whole;
    {
        const std::lock_guard lock(mutex_);
        const auto place = open_.try_emplace(save.number, begin(save)).first;
        addWorker(place->second, rank, std::move(state), std::move(figures));
        if (place->second.workers < count(run_.ranks.workers.size())) return;
        whole = std::move(open_.extract(place).mapped());
    }
    if (auto checkpoint = complete(*std::move(whole), save.border)) write(save, *std::move(checkpoint));
}

void LocalCheckpoints::write(const Save& save, Checkpoint checkpoint) {
    files_.write(save, std::move(checkpoint));
    run_.control.saved(save);
}

std::optional<Checkpoint> LocalCheckpoints::atEnd(std::int64_t stepsDone) {
    Gathering all = begin({});
    all.point = lastPoint_;
    for (const auto& worker : run_.ranks.workers) {
        RankState state = worker->state(true);
        if (state.stepsDone != stepsDone) return std::nullopt;
        addWorker(all, worker->rank(), std::move(state), worker->figures());
    }
    return complete(std::move(all), Step{static_cast<std::int32_t>(stepsDone)});
}

std::optional<Checkpoint> LocalCheckpoints::complete(Gathering gathering, Step border) const {
    SharedTask::finishAll();  // a server may be in the middle of an update
    for (const auto& server : run_.ranks.servers) {
        const Rank rank{count(run_.ranks.workers.size()) + server->index()};
        auto [state, figures] = run_.timing ? server->snapshot() : server->atBorder(border);
        if (state.stepsDone != border.value && !run_.timing && !overlapsSteps(run_.spec)) return std::nullopt;
        gathering.states.add(rank, std::move(state));
        gathering.figures[rank.index()] = std::move(figures);
    }
    Checkpoint checkpoint;
    checkpoint.spec = run_.spec;
    checkpoint.stepsDone = border.value;
    checkpoint.place = run_.ranks.workers.front()->placeBefore(border);
    checkpoint.states = gathering.states.take();
    checkpoint.progress = progressAt(gathering, border);
    checkpoint.replay = std::move(gathering.point);
    if (checkpoint.replay) checkpoint.replay->losses = run_.timing->losses(checkpoint.progress.history);
    return checkpoint;
}

RunProgress LocalCheckpoints::progressAt(Gathering& gathering, Step border) const {
    const int workers = count(run_.ranks.workers.size()), servers = count(run_.ranks.servers.size());
    const std::int64_t bytesBefore = run_.origin ? run_.origin->progress.payloadBytes : 0;
    std::erase_if(gathering.history, [&](const HistoryEntry& entry) { return entry.step > border.value; });
    RunProgress progress =
        run_.monitor.progressAt(border, std::move(gathering.history), bytesBefore, run_.bubbles);
    if (run_.origin) {
        progress.worlds = worldsBefore(*run_.origin, workers, servers);
        progress.numbers = numbersToResume(*run_.origin, workers).first();
    }
    progress.worlds.push_back(
        {workers, std::move(gathering.figures), progress.numbers, siteNamesOfWorkers(run_.spec)});
    const StepTimes times = stepTimes(progress);
    progress.seconds = secondsOf(times.ended - times.began);
    progress.wallSeconds = run_.wallSeconds();
    return progress;
}

}  // namespace rondo
