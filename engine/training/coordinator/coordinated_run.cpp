#include "engine/training/coordinator/coordinated_run.h"

#include <cmath>
#include <numeric>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/phrases.h"
#include "engine/base/text.h"
#include "engine/data/sources/data_files.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/training/branch/branch.h"
#include "engine/training/branch/branch_state.h"
#include "engine/training/checkpoint/federated_state.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/sharded_state.h"
#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/coordinator/run_periods.h"
#include "engine/training/coordinator/training_frame.h"
#include "engine/training/coordinator/world.h"
#include "engine/training/ranks/shared_run.h"

namespace rondo {

namespace {

/// True if the workers have training state besides the model's weights.
bool workersHoldState(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.hasClients()) return clientsRemember(spec);
    return (traits.servers == 0 && hasOptimizerState(spec)) || !traits.replicasAgree || !traits.flushes ||
           !std::holds_alternative<NoCompression>(spec.compression);
}

/// The generations that a report counts after a rollback: those of the checkpoint, and the faults of all
/// later ones. The other figures of the lost steps are forgotten; only the time they took still counts.
std::vector<WorldFigures> afterRollback(std::vector<WorldFigures> worlds, const RunProgress& saved) {
    std::vector<WorldFigures> kept = saved.worlds;
    // The checkpoint's last generation went on after it.
    for (std::size_t i = std::max<std::size_t>(kept.size(), 1) - 1; i < worlds.size(); ++i) {
        for (auto& rank : worlds[i].ranks) {
            if (!rank) continue;
            std::vector<FaultHappened> faults = std::move(rank->faults);
            rank.emplace().faults = std::move(faults);
        }
        kept.push_back(std::move(worlds[i]));
    }
    return kept;
}

std::int64_t payloadBytesOf(std::span<const WorldFigures> worlds) {
    std::int64_t bytes = 0;
    for (const WorldFigures& world : worlds)
        for (const auto& rank : world.ranks) {
            if (!rank) continue;
            for (const auto& [to, traffic] : rank->sentTo) bytes += traffic.payloadBytes;
        }
    return bytes;
}

class CoordinatedRun final : public TrainingFrame {
  public:
    CoordinatedRun(const RunSpec& spec, RunControl& control, EventSink& sink, WorkerPool& pool,
                   WorkerInbox& inbox, const TrainingOptions& options)
        : TrainingFrame(spec, control, sink, options), pool_(pool), inbox_(inbox) {}

  private:
    Nanoseconds now() const override { return clock_ ? nanosecondsOf(clock_->now()) : Nanoseconds{0}; }
    void prepareMore() override {
        requireRoundInBudget(spec_, machineClientsIn(spec_, pool_, firstWorkers()));
    }
    void runToEnd(std::int64_t plannedSteps) override;

    /// The members that would get the ranks now.
    std::vector<MemberId> firstWorkers() {
        std::vector<MemberId> workers = pool_.workers();
        workers.resize(std::min(workers.size(), static_cast<std::size_t>(ranks_)));
        return workers;
    }
    /// The fewest workers with which the run can start.
    std::ptrdiff_t workersNeeded() const;
    /// Waits for missing workers if the run needs them, or has none.
    std::vector<MemberId> gatherWorkers();
    /// Another LibTorch might draw other bits from the seed.
    bool sendsInitialWeights() const {
        return fromFile() || (!options_.gpusOfMachines.empty() && !initialWeights_.empty());
    }
    WorldStart firstWorld();
    void startWithFewer(WorldStart& start);
    void goOnFrom(const Checkpoint& checkpoint, WorldStart& start) const;
    /// Throws BadInput if a rank can't restore its state.
    void requireStates(const Checkpoint& checkpoint) const;
    /// Returns the hash of the samples once the workers have them; empty if they need none.
    std::string handOutData();
    void probeLinks();
    void tellPreparing(std::string what);
    /// Starts the ranks, and tells the others.
    std::unique_ptr<World> beginWorld(RunContext& worlds, WorldStart& start);
    std::vector<float> resumedWeights() const;
    void carryOut(RunContext& worlds);
    /// Sends the reason to members without a rank in this world.
    void notifyOthers(const WorldStart& start) const;
    /// Ends the world, and begins the next one.
    void regroup(RunContext& worlds);
    /// Null if there is none. Throws BadInput if it is unusable.
    std::shared_ptr<const Checkpoint> latestCheckpoint() const;
    /// The same after a part of the model was lost, with a notice instead of an exception.
    std::shared_ptr<const Checkpoint> checkpointForRollback();
    /// Throws CommError if the run has gone back to this step too often.
    void countRollback(Step first, const std::string& why);

    /// After a failure that has left no worker: writes the rule's checkpoint from what the host has.
    void saveWithoutWorkers();
    /// After a failure: puts the newest weights of the whole model into the result.
    void keepLastModel(RunContext& worlds);

    WorkerPool& pool_;
    WorkerInbox& inbox_;
    std::vector<MemberId> serverMembers_;
    std::optional<WorkerRoster> roster_;
    std::optional<Checkpoint> reduced_;  ///< the resumed checkpoint without the workers that did not join
    std::optional<CoordinatorClock> clock_;
    std::optional<RunPeriods> periods_;
    std::unique_ptr<World> world_;  ///< the present one
    static constexpr int kMostTimesBack = 3;
    std::int64_t wentBackTo_ = -1;  ///< steps done after the last rollback
    int timesBack_ = 0;
};

std::ptrdiff_t CoordinatedRun::workersNeeded() const {
    if (needsEveryWorker(spec_, pool_)) return ranks_;
    std::vector<std::int64_t> absent(static_cast<std::size_t>(ranks_ - 1));
    std::iota(absent.rbegin(), absent.rend(), 1);
    while (!absent.empty() && !validate(withoutWorkers(spec_, absent)).empty()) absent.pop_back();
    return ranks_ - std::ssize(absent);
}

std::vector<MemberId> CoordinatedRun::gatherWorkers() {
    // Drops messages about earlier runs.
    while (inbox_.take(std::chrono::milliseconds(0))) {
    }
    const std::ptrdiff_t needed = std::ssize(pool_.workers()) >= ranks_ ? ranks_ : workersNeeded();
    Nanoseconds due = steadyNow() + pool_.returnTimeout();
    for (auto present = std::ssize(pool_.workers()); needed > 1 && present < needed; ++present)
        due = steadyNow() + pool_.startMember({});
    const auto missing = [&] { return needed - std::ssize(pool_.workers()); };
    if (const auto count = missing(); count > 0 && steadyNow() < due)
        noticeFromOutside(Notice::Kind::Information,
                          "The run waits for " + counted(count, "more worker") + '.');
    while ((!pool_.preparing().empty() || steadyNow() < due) && missing() > 0 &&
           !control_.stopToken().stop_requested())
        inbox_.take(std::chrono::milliseconds(200));
    std::vector<MemberId> workers = pool_.workers();
    if (workers.empty()) throw std::runtime_error("all workers have disconnected");
    if (std::ssize(workers) < needed && control_.stopToken().stop_requested()) throw DataCancelled{};
    if (std::ssize(workers) < needed)
        throw std::runtime_error(std::string("this strategy needs ") +
                                 (needed == ranks_ ? "all " : "at least ") + counted(needed, "worker") +
                                 ", but only " + std::to_string(workers.size()) +
                                 " joined; start more, or lower `workers`");
    workers.resize(std::min(workers.size(), static_cast<std::size_t>(ranks_)));
    return workers;
}

WorldStart CoordinatedRun::firstWorld() {
    WorldStart start;
    start.workers = gatherWorkers();
    start.servers = serverMembers_;
    if (sendsInitialWeights() && !resumed_) start.state = stateOfInitial(initialWeights_);
    if (resumed_) {
        goOnFrom(*resumed_, start);
        roster_->resume(faultsOf(*resumed_), start.first, secondsOf(stepTimes(resumed_->progress).ended));
    }
    start.spec = roster_->settingsFor(start.workers);
    if (std::ssize(start.workers) < ranks_) startWithFewer(start);
    start.numbers = roster_->seat(start.workers, start.first, 0);
    return start;
}

/// The last places stay empty until further members join.
void CoordinatedRun::startWithFewer(WorldStart& start) {
    start.why = "only " + std::to_string(start.workers.size()) + " of " + counted(ranks_, "worker") +
                (pool_.preparing().empty() ? " joined" : " had the data");
    std::vector<std::int64_t> absent;
    for (;; start.workers.pop_back()) {
        absent.resize(static_cast<std::size_t>(ranks_) - start.workers.size());
        std::iota(absent.begin(), absent.end(), std::ssize(start.workers));
        start.spec = roster_->settingsFor(start.workers);
        start.spec.missingParts = withoutWorkers(spec_, absent).missingParts;
        if (start.workers.size() == 1 || validate(start.spec).empty()) break;
    }
    start.warnings.push_back(describeResizing(spec_, start.spec, start.first, start.why));
    start.place = placeForWorkers(start.place, spec_, start.spec, data_->train);
    if (!resumed_ || resumeProblems(*resumed_, start.spec).empty()) return;
    reduced_ = *resumed_;
    removeWorkers(*reduced_, absent);
    start.resumed = &*reduced_;
}

void CoordinatedRun::goOnFrom(const Checkpoint& checkpoint, WorldStart& start) const {
    const RunProgress& progress = checkpoint.progress;
    const StepTimes times = stepTimes(progress);
    start.first = Step{static_cast<std::int32_t>(checkpoint.stepsDone)};
    start.place = checkpoint.place;
    start.before = totalsBefore(checkpoint);
    if (times.ended.count() > 0) start.runBegan = nanosecondsOf(times.began);
    start.resumed = &checkpoint;
}

void CoordinatedRun::requireStates(const Checkpoint& checkpoint) const {
    std::optional<StagePlan> stages;
    if (traits_.shardsModel()) stages = planStages(spec_, result_.model);
    const StateValidator fit(spec_, result_.model, stages ? &*stages : nullptr, initialWeights_);
    for (std::int32_t rank = 0; rank < ranks_ + servers_; ++rank)
        fit.require(Rank{rank}, stateOfRank(checkpoint, spec_, result_.model, Rank{rank}));
}

std::vector<float> CoordinatedRun::resumedWeights() const {
    if (spec_.weights.modelled || servers_ > 0) return {};  // servers keep theirs on the host
    return modelOf(*resumed_, result_.model.input).weights;
}

std::string CoordinatedRun::handOutData() {
    // Members can generate built-in data themselves, but not the teacher's logits.
    if (!isFromFiles(spec_.data) && spec_.distill.from.empty()) return {};
    // A machine's share depends on its rank, so it fetches it once it has one.
    if (withholdsOthersSamples(spec_)) {
        pool_.withhold(data_);
        return {};
    }
    std::string sha256 = pool_.offer(data_);
    const std::vector<MemberId> workers = firstWorkers();
    pool_.handOut(spec_, sha256, workers);
    const Nanoseconds noticeable = steadyNow() + std::chrono::seconds(1);
    std::optional<Nanoseconds> othersReadyAt;
    for (std::string shown;; inbox_.take(std::chrono::milliseconds(200))) {
        std::vector<std::string> waiting;
        for (const MemberId member : pool_.preparing())
            if (std::ranges::count(workers, member) > 0) waiting.push_back(pool_.nameOf(member));
        if (waiting.empty()) return sha256;
        if (control_.stopToken().stop_requested()) throw DataCancelled{};
        const std::ptrdiff_t ready = std::ssize(workers) - std::ssize(waiting);
        const bool areFew = std::ssize(waiting) <= std::clamp<std::ptrdiff_t>(ready / 3, 1, 4);
        if (!othersReadyAt && areFew && ready >= workersNeeded()) othersReadyAt = steadyNow();
        const double late = othersReadyAt ? secondsOf(steadyNow() - *othersReadyAt) : 0;
        if (othersReadyAt &&
            (control_.skipsDownloads() || late >= options_.startWithoutAfter.value_or(HUGE_VAL))) {
            noticeFromOutside(Notice::Kind::Information,
                              "The run starts without " + joinedWithAnd(waiting) +
                                  (waiting.size() == 1 ? ". It joins once it has the data."
                                                       : ". They join once they have the data."));
            return sha256;
        }
        // Downloads that share the host's link end at about the same time.
        constexpr double kNoticeablyLate = 2;
        const std::string what =
            late >= kNoticeablyLate
                ? std::string(kLastDownloadsDetail) + joinedWithAnd(waiting)
                : "sending the data to " +
                      (waiting.size() == 1 ? waiting.front() : counted(waiting.size(), "machine"));
        if (steadyNow() >= noticeable && std::exchange(shown, what) != what) tellPreparing(what);
    }
}

void CoordinatedRun::tellPreparing(std::string what) {
    sink_.publish(RunStateChanged{sequence_.stampAfterLast(), RunState::Preparing, std::move(what)});
}

void CoordinatedRun::probeLinks() {
    if (spec_.runOn != RunOn::Lab || hasNothingToTrain()) return;
    const std::vector<MemberId> workers = firstWorkers();
    tellPreparing("measuring the links");
    if (std::string why = pool_.probeLinks(workers, {}, control_.stopToken()); !why.empty())
        noticeFromOutside(Notice::Kind::Information, std::move(why));
}

std::unique_ptr<World> CoordinatedRun::beginWorld(RunContext& worlds, WorldStart& start) {
    if (world_) periods_->endWorld(*world_);
    auto world = std::make_unique<World>(worlds, start);
    notifyOthers(start);
    periods_->beginWorld(start);
    return world;
}

void CoordinatedRun::runToEnd(std::int64_t) {
    const bool gathersClients = traits_.hasClients() && clientsRemember(spec_);
    inbox_.allow(mostBytesOfRank(result_.model.parameters()) + (gathersClients ? kMaxGatheredBytes : 0));
    const std::string dataSha256 = handOutData();
    probeLinks();
    pool_.expectTransfers(spec_.weights.modelled ? 0
                                                 : std::int64_t{sizeof(float)} * result_.model.parameters());
    clock_.emplace(pool_, resumed_ ? nanosecondsOf(stepTimes(resumed_->progress).ended) : Nanoseconds{0},
                   slowMotionOf(spec_));
    beginTraining(*clock_);
    if (resumed_) requireStates(*resumed_);
    const ScopeExit stopListening([this] {
        control_.stopSaving();
        control_.wakeOnCommand({});
    });
    control_.wakeOnCommand([this] { inbox_.wake(); });
    serverMembers_ = pool_.servers(servers_);
    roster_.emplace(spec_, numbers_, serverMembers_);
    if (overlapsServerSteps(spec_)) control_.holdForSaves();
    beginSaving([this](Rank rank, const Save& save) { world_->requestState(rank, save); });
    RunContext shared{spec_,
                      data_->train,
                      data_->schema,
                      result_.model,
                      control_,
                      sink_,
                      pool_,
                      inbox_,
                      *clock_,
                      *monitor_,
                      *bubbles_,
                      *orders_,
                      sequence_,
                      *roster_,
                      run_,
                      dataSha256,
                      initialWeights_,
                      sendsInitialWeights(),
                      files_ ? &*files_ : nullptr,
                      [this] { return wallSeconds(); },
                      split_.amounts()};
    if (resumed_) shared.finishedWorlds = resumed_->progress.worlds;
    if (resumed_) shared.latest = {resumedWeights(), totalsBefore(*resumed_), resumed_->place};
    periods_.emplace(shared, prediction_, traits_.hasClients() ? split_.amounts() : own_.amounts());
    const ScopeExit destroyWorld([this] {  // both use `shared`
        world_.reset();
        periods_.reset();
    });
    const ScopeExit states = publishStates();
    std::exception_ptr failure;
    try {
        carryOut(shared);
    } catch (const WorkersDidNotReturn&) {
        failure = std::current_exception();
        result_.abandoned = true;
    } catch (...) {
        failure = std::current_exception();
    }
    if (failure && world_) {
        world_->abandon("the run has failed");
        saveWithoutWorkers();
        keepLastModel(shared);
    }
    endSaving(failure != nullptr, [&] { return world_->atEnd(); });
    if (!world_) std::rethrow_exception(failure);
    Report& report = result_.report;
    report.steps = world_->totals().stepsCompleted();
    measure(std::move(shared.finishedWorlds), world_->numberedFigures(), world_->totals().samplesTrained());
    periods_->endWorld(*world_);
    const ClassWatch::Conclusion ofClass = periods_->concludeClass(report);
    prediction_ = ofClass.prediction;
    classStepRatio_ = ofClass.stepRatio;
    // The run's time includes the recovery, which must not be taken for a computer that cannot keep up.
    if (spec_.cluster.paced && (world_->generation() > 0 || world_->numberedFigures().workers != ranks_))
        prediction_.seconds = prediction_.stepSeconds = std::nullopt;
    if (!failure) {
        World::Weights weights = world_->takeWeights();
        result_.weights = std::move(weights.whole);
        if (report.steps > 0)
            monitor_->finish(world_->first(), report.steps, weights.distance, result_.weights);
    }
    // conclude() rethrows a failure, and otherwise sets the status.
    if (failure) {
        report.status = RunState::Failed;
        periodBottleneck_ = periods_->diagnose(report, prediction_);
    }
    conclude(world_->plannedSteps(), failure);
    periodBottleneck_ = periods_->diagnose(report, prediction_);
}

void CoordinatedRun::saveWithoutWorkers() {
    if (!files_ || options_.checkpoints.file.empty()) return;
    if (auto checkpoint = world_->checkpointWithoutWorkers())
        files_->writeAfterLoss(*std::move(checkpoint), first_.value, !workersHoldState(spec_));
}

void CoordinatedRun::keepLastModel(RunContext& shared) {
    world_->keepLastModel();
    LatestWeights& latest = shared.latest;
    if (files_ && !files_->latest().empty() && !spec_.weights.modelled) {
        try {
            const auto checkpoint = latestCheckpoint();
            if (checkpoint->stepsDone > latest.totals.steps)
                latest = {modelOf(*checkpoint, result_.model.input).weights, totalsBefore(*checkpoint)};
        } catch (const std::exception&) {
            // The file is unusable, so the weights in memory are the latest.
        }
    }
    result_.weights = std::move(latest.weights);
    result_.weightsStep = latest.totals.steps;
}

void CoordinatedRun::notifyOthers(const WorldStart& start) const {
    const std::string with = counted(static_cast<std::int64_t>(start.workers.size()), "worker");
    const std::string why = start.why.empty() ? "this run already has " + with
                                              : "the run continues with " + with + ": " + start.why;
    for (const MemberId member : pool_.workers())
        if (std::find(start.workers.begin(), start.workers.end(), member) == start.workers.end())
            pool_.order(member, EndWorld{start.generation, false, why});
}

void CoordinatedRun::carryOut(RunContext& shared) {
    WorldStart first = firstWorld();
    world_ = beginWorld(shared, first);
    shared.spares = pool_.workers();
    std::erase_if(shared.spares,
                  [&](MemberId member) { return std::ranges::count(first.workers, member) > 0; });
    const auto meanwhile = [&] { periods_->follow(*world_); };
    while (world_->carryOut(meanwhile) != World::Outcome::Ended) regroup(shared);
}

void CoordinatedRun::regroup(RunContext& shared) {
    world_->interrupt();
    const std::string why = world_->why();
    const auto checkpoint = world_->lostPart() ? checkpointForRollback() : nullptr;
    WorldStart next = world_->end(checkpoint.get());
    if (next.rolledBack) countRollback(next.first, why);
    if (checkpoint) {
        shared.monitor.goOn(checkpoint->progress.history);
        shared.bubbles.goOn({checkpoint->progress.bubbleSum, checkpoint->progress.bubbleSteps});
    } else {
        shared.bubbles.goOn(shared.bubbles.sum());
    }
    std::vector<WorldFigures> finished = shared.finishedWorlds;
    finished.push_back(world_->numberedFigures());
    if (checkpoint) finished = afterRollback(std::move(finished), checkpoint->progress);
    // The curve continues from the report's total, which includes interrupted and repeated steps.
    if (!traits_.hasClients()) next.before.payloadBytes = payloadBytesOf(finished);
    auto world = beginWorld(shared, next);
    shared.finishedWorlds = std::move(finished);
    world_ = std::move(world);
}

std::shared_ptr<const Checkpoint> CoordinatedRun::latestCheckpoint() const {
    const std::string file = files_ ? files_->latest() : std::string();
    if (file.empty()) return options_.resume;
    // Another program may have replaced the file.
    auto checkpoint = std::make_shared<const Checkpoint>(valueOrThrow(readCheckpoint(file)));
    if (Problems problems = resumeProblems(*checkpoint, spec_); !problems.empty())
        throw BadInput(std::move(problems));
    requireStates(*checkpoint);
    return checkpoint;
}

std::shared_ptr<const Checkpoint> CoordinatedRun::checkpointForRollback() {
    try {
        auto checkpoint = latestCheckpoint();
        if (checkpoint)
            noticeFromOutside(Notice::Kind::Warning,
                              world_->why() + ", and the other workers cannot continue without its " +
                                  (traits_.sharding ? "shard of the training state" : "part of the model") +
                                  ". The run will roll back to the checkpoint at step " +
                                  std::to_string(checkpoint->stepsDone) + " once another worker takes over.");
        return checkpoint;
    } catch (const BadInput& problem) {
        noticeFromOutside(Notice::Kind::Warning,
                          std::string("The checkpoint cannot be used: ") + problem.what() + '.');
        return nullptr;
    }
}

/// A worker that is lost at the same steps again and again will be lost every time.
void CoordinatedRun::countRollback(Step first, const std::string& why) {
    if (std::exchange(wentBackTo_, first.value) != first.value) timesBack_ = 0;
    if (++timesBack_ > kMostTimesBack)
        throw CommError(CommError::Kind::PeerGone,
                        why + "; training state has been lost " + counted(timesBack_, "time") +
                            " without progress since step " + std::to_string(first.value));
}

}  // namespace

TrainingResult coordinateTraining(const RunSpec& spec, RunControl& control, EventSink& sink, WorkerPool& pool,
                                  WorkerInbox& inbox, const TrainingOptions& options) {
    // With other settings an algorithm may expect a modelled clock, which there is none of here.
    if (!ranksAreProcesses(spec)) throw std::logic_error("a coordinated run needs ranks in other processes");
    return CoordinatedRun(spec, control, sink, pool, inbox, options).execute(options.source);
}

}  // namespace rondo
