#include <algorithm>

#include "engine/algorithms/planned_steps.h"
#include "engine/base/functions.h"
#include "engine/base/text.h"
#include "engine/results/step_totals.h"
#include "engine/training/coordinator/world.h"

// Messages from members.

namespace rondo {

namespace {

constexpr std::chrono::seconds kStandstillAfter{3};

}  // namespace

void World::takeNext() {
    const auto news = run_.inbox.take(std::chrono::milliseconds(200));
    const Nanoseconds now = steadyNow();
    awake_ += std::min<Nanoseconds>(now - std::exchange(lastAwake_, now), std::chrono::seconds(1));
    if (const std::int64_t progress = run_.pool.progress(); std::exchange(progress_, progress) != progress)
        progressAt_ = awake_;
    if (news) take(*news);
    reportStandstill();
}

void World::reportStandstill() {
    if (!overdueAt_ || run_.clock.now() < *overdueAt_ || awake_ - progressAt_ < kStandstillAfter) return;
    overdueAt_.reset();
    run_.sink.publish(Throughput{run_.sequence.stamp(nanosecondsOf(run_.clock.now())), 0});
}

void World::take(const MemberMessage& news) {
    const Rank rank = rankOf(news.member);
    std::visit(Overloaded{
                   [&](const RankReport& report) {
                       if (rank.value == kNone || members_[rank.index()].lost) return;
                       members_[rank.index()].lastMessage = awake_;
                       take(members_[rank.index()], rank, report);
                   },
                   [&](const MemberLost& lost) {
                       std::erase(run_.joined, news.member);
                       if (rank.value != kNone) takeLost(members_[rank.index()], rank, lost);
                   },
                   [&](const MemberJoined&) { takeJoined(news.member, rank); },
                   [&](const LinkStalled& stall) { takeStall(news.member, stall); },
               },
               news.news);
}

void World::takeLost(Member& member, Rank rank, const MemberLost& lost) {
    using How = MemberLost::How;
    if (member.lost) return;
    // The faults of a federated run are those of its clients.
    const bool wasTraining = !member.ended && !traits_.hasClients();
    if (wasTraining && lost.how != How::Removed && run_.pool.hasExited(member.id))
        publishKill(rank, {.kind = FaultKind::Kill, .factor = 1});
    member.mayReturn = lost.how != How::Removed;
    member.mayKeepState = lost.how == How::Lost;
    lose(member, lost.how == How::Left   ? " has left"
                 : lost.how == How::Lost ? " was lost: " + lost.why
                                         : " was removed: " + lost.why);
}

void World::takeStall(MemberId member, const LinkStalled& stall) {
    if (stall.generation != generation_ || (over_ && !stalled_)) return;
    stalled_ = true;
    const std::string link =
        "link between " + run_.pool.nameOf(member) + " and " + run_.pool.nameOf(stall.peer);
    addWhy("the " + link + " stalled");
    warn("The " + link +
         " has stalled, although both still reach the host. Reconnecting them through the host's relay.");
}

void World::takeJoined(MemberId joined, Rank rank) {
    run_.starting.erase(joined);
    run_.leftOut.erase(joined);
    if (std::ranges::count(run_.joined, joined) > 0) return;
    if (rank.value != kNone && !members_[rank.index()].lost) return;
    // A spare machine that merely reconnects, as all do after a suspension of the host, stays a spare.
    if (spec_.workers >= run_.spec.workers && std::ranges::count(run_.spares, joined) > 0)
        return run_.pool.order(
            joined, EndWorld{generation_, false, "this run already has " + counted(spec_.workers, "worker")});
    run_.joined.push_back(joined);
    const char* const why =
        stages_     ? "a run is in progress, and it only accepts a new worker to replace a lost one"
        : mayGrow() ? nullptr
                    : "a run is in progress, and it accepts no more workers";
    if (why) run_.pool.order(joined, EndWorld{generation_, false, why});
}

void World::take(Member& member, Rank rank, RankReport report) {
    // Only workers report steps; the same from a server is ignored.
    const bool worker = !member.server;
    std::visit(Overloaded{
                   [&](const StepEnded& step) {
                       if (worker) takeStep(member, rank, step);
                   },
                   [&](const StepsSkipped& steps) {
                       if (worker) takeSkipped(member, rank, steps);
                   },
                   [&](FiguresSoFar& soFar) {
                       if (worker && !member.ended && !member.endState)
                           member.figures = std::move(soFar.figures);
                   },
                   [&](const WaitingForStep& border) {
                       if (worker) grants_->waits(rank, border.step);
                   },
                   [&](ReadyForEvaluation& ready) {
                       if (worker) takeReady(member, rank, std::move(ready));
                   },
                   [&](RankEnded& ended) { takeEnded(member, rank, std::move(ended)); },
                   [&](RankFailed& failed) {
                       if (worker) grants_->leaves(rank);
                       takeFailed(member, std::move(failed));
                   },
                   [&](StateAtEnd& state) {
                       if (state.generation == generation_ && !member.endState)
                           member.endState = std::move(state);
                   },
                   [&](StateSaved& saved) { takeSavedState(member, rank, saved); },
                   [&](const InferenceResponse&) {
                       lose(member, " sent an inference response during a training run");
                   },
               },
               report);
}

void World::takeStep(Member& member, Rank rank, const StepEnded& step) {
    if (!grants_->expects(rank, step.step)) return lose(member, " reported a step out of order");
    if (const auto border = collector_->requested(rank); border && step.step >= *border)
        return lose(member, " continued without sending its state");
    if (spec_.batchSplit == BatchSplit::Speed &&
        (step.samples < 0 || step.samples > meshOf(spec_).data * spec_.batch))
        return lose(member, " reported more samples than the global batch has");
    RemoteWorker& remote = *remote_[rank.index()];
    remote.setTimes(runBegan_.value_or(step.firstBegan), step.ended);
    grants_->report(rank, step.step, step.ended);
    pauseForEvaluation(step.step);
    totals_->addLoss(rank, step.step, step.lossSum, step.samples);
    if (step.coreWait) run_.monitor.addCoreWait(step.step, *step.coreWait);
    if (step.share && stages_) run_.bubbles.add(step.step.value, *step.share);
    if (const auto whole = totals_->endStep(rank, step.step, step.payloadBytes)) publishCompleted(*whole);
    run_.monitor.watch(remote, step.step);
}

void World::pauseForEvaluation(Step step) {
    if (over_ || !times_->meetsAfter(std::int64_t{step.value} + 1)) return;
    for (Rank rank{0}; rank.index() < remote_.size(); ++rank.value)
        if (grants_->lastReported(rank) < step) return;
    evaluating_ = true;
    run_.clock.pause();
}

void World::copyWeightsOfServers() {
    if (!evaluatesServerCopy(spec_)) return;
    std::vector<float> weights = frozenWeights();
    for (const Member& server : std::span(members_).subspan(remote_.size()))
        std::ranges::copy(run_.pool.weightsOf(server.id), std::back_inserter(weights));
    // A worker that may run ahead can end its first steps before a server has started.
    if (std::ssize(weights) != run_.model.parameters()) {
        const std::span<const float> start = run_.latest.weights.empty() ? run_.initial : run_.latest.weights;
        weights.assign(start.begin(), start.end());
    }
    remote_.front()->setWeights(std::move(weights));
}

void World::takeSkipped(Member& member, Rank rank, const StepsSkipped& steps) {
    if (steps.next < steps.first || steps.first.value != grants_->lastReported(rank).value + 1 ||
        steps.next.value > grants_->furthest().value + 1)
        return lose(member, " skipped an invalid range of steps");
    grants_->report(rank, Step{steps.next.value - 1}, Nanoseconds{0});
    for (const auto& whole : totals_->skip(rank, steps.first, steps.next)) publishCompleted(whole);
}

void World::takeReady(Member& member, Rank rank, ReadyForEvaluation ready) {
    if (ready.stepsDone != std::int64_t{grants_->lastReported(rank).value} + 1)
        return lose(member, " requested an evaluation at the wrong step");
    try {
        if (!ready.weights.empty()) remote_[rank.index()]->setWeights(std::move(ready.weights));
    } catch (const BadInput& wrong) {
        return lose(member, std::string(": ") + wrong.what());
    }
    if (!times_->meetsAfter(ready.stepsDone)) {
        copyWeightsOfServers();
        MonitoredWorker* const one[]{remote_[rank.index()].get()};
        return run_.monitor.evaluate(one, totals_->stepsCompleted());
    }
    member.readyForEvaluation = true;
    evaluateIfAllReady();
}

void World::evaluateIfAllReady() {
    std::optional<std::int64_t> stepsDone;
    for (std::size_t r = 0; r < remote_.size(); ++r) {
        const Member& member = members_[r];
        if (!member.readyForEvaluation && !member.ended) return;
        if (member.readyForEvaluation)
            stepsDone = std::int64_t{grants_->lastReported(Rank{static_cast<std::int32_t>(r)}).value} + 1;
    }
    if (stepsDone) evaluateReady(*stepsDone);
}

void World::takeEnded(Member& member, Rank rank, RankEnded ended) {
    member.ended = true;
    member.figures = std::move(ended.figures);
    member.weights = std::move(ended.weights);
    if (member.server) return;
    grants_->leaves(rank);
    if (overlapsServerSteps(spec_)) leaveCheckpoints(rank);
    evaluateIfAllReady();
}

void World::takeFailed(Member& member, RankFailed failed) {
    member.figures = std::move(failed.figures);
    // Without a lost peer the rank itself has failed, so its member is lost.
    if (!failed.lost) return lose(member, ": " + failed.why);
    member.failed = std::move(failed);
}

void World::publishCompleted(const StepTotals::Completed& completed) {
    run_.stallsInARow = 0;
    const Picoseconds now = run_.clock.now();
    overdueAt_ =
        now + 2 * (now - std::exchange(stepEndedAt_, now)) + runTimeOf(kStandstillAfter, slowMotionOf(spec_));
    if (!completed.newBatchSizes.empty())
        run_.sink.publish(divisionOf(completed, run_.sequence.stamp(nanosecondsOf(run_.clock.now()))));
    run_.sink.publish(eventOf(completed, epochOf(spec_, *batches_, completed.step),
                              run_.sequence.stamp(nanosecondsOf(run_.clock.now()))));
}

void World::evaluateReady(std::int64_t stepsDone) {
    evaluating_ = false;
    run_.clock.withStoppedClock([&] {
        copyWeightsOfServers();
        std::vector<MonitoredWorker*> all;
        for (const auto& worker : remote_) all.push_back(worker.get());
        run_.monitor.evaluate(all, stepsDone);
    });
    keepLatestWeights(stepsDone);
    grants_->met(stepsDone);
    sendTimeToServers();
    for (Member& member : members_) {
        if (!std::exchange(member.readyForEvaluation, false)) continue;
        run_.pool.order(member.id, EvaluationOver{run_.clock.stoodStill()});
    }
}

// States for checkpoints: during the world, and at its end.

StateSaved World::stateOfLeaver(Rank worker) const {
    StateSaved saved{{std::int64_t{grants_->lastReported(worker).value} + 1, {}, {}},
                     *figures()[worker.index()]};
    if (run_.model.frozenParameters() > 0 && !run_.initial.empty())
        saved.state.floats.emplace_back("weights",
                                        std::vector<float>(run_.initial.begin(), run_.initial.end()));
    return saved;
}

void World::leaveCheckpoints(Rank worker) {
    if (!over_) collector_->leave(worker, stateOfLeaver(worker));
}

void World::requestState(Rank worker, const Save& save) {
    // A pipeline must run ahead to end a step, and RunControl holds the workers of a server.
    if (overlapsSteps(spec_)) return collector_->request(worker, save);
    collector_->request(worker, save);
    // No rank may reach the next border before all have sent their states of this one.
    grants_->hold(save.border);
}

void World::takeSavedState(Member& member, Rank rank, const StateSaved& saved) {
    const std::optional<Step> border = collector_->requested(rank);
    if (!border) return lose(member, " sent a state that was not requested");
    if (!member.server &&
        (saved.state.stepsDone != border->value || grants_->lastReported(rank).value + 1 != border->value))
        return lose(member, " sent its state for the wrong step");
    if (const auto wrong = validator_->wrongWith(rank, saved.state))
        return lose(member, " sent a state that cannot be restored: " + *wrong);
    for (StateCollector::Whole& whole : collector_->add(rank, saved)) {
        run_.control.saved(whole.save);
        run_.files->write(whole.save, std::move(whole.checkpoint));
    }
    if (!collector_->gathering()) grants_->letGo();
}

Checkpoint World::progressAt(Step border) const {
    Checkpoint checkpoint;
    checkpoint.spec = spec_;
    checkpoint.place = batches_->placeAfter(Step{border.value - 1});
    checkpoint.progress =
        run_.monitor.progressAt(border, run_.monitor.history(), totals_->payloadBytes(), run_.bubbles);
    if (overlapsServerSteps(spec_)) checkpoint.progress.payloadBytes = totals_->payloadBytes();
    checkpoint.progress.worlds = run_.finishedWorlds;
    checkpoint.progress.numbers = WorkerNumbers(numbers_).first();
    checkpoint.progress.wallSeconds = run_.wallSeconds();
    return checkpoint;
}

std::optional<Checkpoint> World::atEnd() {
    const bool ownBorders = overlapsServerSteps(spec_);
    StateCollector all(
        static_cast<int>(remote_.size()), static_cast<int>(members_.size() - remote_.size()), ownBorders,
        [](Rank, Step) {}, [this](Step at) { return progressAt(at); });
    Save save{.number = 1,
              .border = Step{static_cast<std::int32_t>(totals_->stepsCompleted())},
              .file = {},
              .asked = true};
    for (const auto& worker : remote_) {
        if (ownBorders) save.border = Step{grants_->lastReported(worker->rank()).value + 1};
        all.request(worker->rank(), save);
    }
    over_ = true;
    std::optional<Checkpoint> whole;
    // One by one, so that equal weights of all ranks are in memory once.
    for (std::size_t r = 0; r < members_.size(); ++r) {
        Member& member = members_[r];
        const Rank rank{static_cast<std::int32_t>(r)};
        if (member.lost) return std::nullopt;
        run_.pool.order(member.id, EndWorld{generation_, true, "the run is over"});
        await({rank}, run_.pool.maxWaitWithoutProgress());
        if (!member.endState || validator_->wrongWith(rank, member.endState->state)) return std::nullopt;
        const auto state = std::exchange(member.endState, std::nullopt);
        for (StateCollector::Whole& each : all.add(rank, {state->state, state->figures}))
            whole = std::move(each.checkpoint);
    }
    return whole;
}

}  // namespace rondo
