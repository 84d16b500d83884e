#include "engine/training/checkpoint/state_collector.h"

#include <algorithm>

#include "engine/results/site_traffic.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/server_restart.h"

namespace rondo {

StateCollector::Gathering& StateCollector::gatheringOf(const Save& save) {
    const auto found = std::find_if(open_.begin(), open_.end(),
                                    [&](const Gathering& g) { return g.save.number == save.number; });
    if (found != open_.end()) return *found;
    const std::size_t ranks = asked_.size();
    open_.push_back({save, RankStatesBuilder(workers_, static_cast<int>(ranks) - workers_),
                     FiguresOfRanks(ranks), std::vector<std::optional<Step>>(ranks), 0, 0, std::nullopt});
    if (!workersWait_) askServers(open_.back());
    for (const auto& [worker, last] : left_) put(open_.back(), worker, last);
    return open_.back();
}

void StateCollector::ask(Gathering& gathering, Rank rank, Step border) {
    gathering.waitsFor[rank.index()] = border;
    std::deque<Step>& asked = asked_[rank.index()];
    if (!asked.empty() && asked.back() == border) return;
    asked.push_back(border);
    ask_(rank, border);
}

void StateCollector::askServers(Gathering& gathering) {
    for (Rank rank{workers_}; rank.index() < asked_.size(); ++rank.value)
        ask(gathering, rank, gathering.save.border);
}

void StateCollector::request(Rank worker, const Save& save) {
    ask(gatheringOf(save), worker, save.border);
}

std::optional<Step> StateCollector::requested(Rank rank) const {
    const std::deque<Step>& asked = asked_[rank.index()];
    return asked.empty() ? std::nullopt : std::optional(asked.front());
}

void StateCollector::put(Gathering& gathering, Rank rank, const StateSaved& saved) {
    gathering.waitsFor[rank.index()].reset();
    gathering.states.add(rank, saved.state);
    gathering.figures[rank.index()] = saved.figures;
    ++gathering.all;
    if (rank.value >= workers_) return;
    Step& border = gathering.save.border;
    border = std::max(border, Step{static_cast<std::int32_t>(saved.state.stepsDone)});
    if (++gathering.workers < workers_) return;
    gathering.checkpoint = progressAt_(border);
    if (workersWait_) askServers(gathering);
}

std::vector<StateCollector::Whole> StateCollector::add(Rank rank, const StateSaved& saved) {
    const std::optional<Step> border = requested(rank);
    if (!border) return {};
    asked_[rank.index()].pop_front();
    const auto needsIt = [&](const Gathering& g) { return g.waitsFor[rank.index()] == border; };
    // An asynchronous server counts updates instead of steps.
    if (saved.state.stepsDone != border->value && !(workersWait_ && rank.value >= workers_)) {
        std::erase_if(open_, needsIt);
        return {};
    }
    std::vector<Whole> whole;
    for (Gathering& gathering : open_) {
        if (!needsIt(gathering)) continue;
        put(gathering, rank, saved);
        if (gathering.all == std::ssize(asked_)) whole.push_back({gathering.save, wholeOf(gathering)});
    }
    std::erase_if(open_, [&](const Gathering& g) { return g.all == std::ssize(asked_); });
    return whole;
}

void StateCollector::leave(Rank worker, StateSaved last) {
    asked_[worker.index()].clear();
    for (Gathering& gathering : open_)
        if (!gathering.figures[worker.index()]) put(gathering, worker, last);
    left_[worker] = std::move(last);
}

Checkpoint StateCollector::wholeOf(Gathering& gathering) const {
    Checkpoint checkpoint = *std::move(gathering.checkpoint);
    checkpoint.stepsDone = gathering.save.border.value;
    checkpoint.states = gathering.states.take();
    if (workersWait_) pullServerWeights(checkpoint.states, checkpoint.stepsDone);
    checkpoint.progress.worlds.push_back({workers_, std::move(gathering.figures), checkpoint.progress.numbers,
                                          siteNamesOfWorkers(checkpoint.spec)});
    const StepTimes times = stepTimes(checkpoint.progress);
    checkpoint.progress.seconds = secondsOf(times.ended - times.began);
    return checkpoint;
}

}  // namespace rondo
