#include "engine/training/coordinator/coordinated_run.h"

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/text.h"
#include "engine/comm/control/world_settings.h"
#include "engine/data/data_files.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/federated_state.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/sharded_state.h"
#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/coordinator/class_watch.h"
#include "engine/training/coordinator/training_frame.h"
#include "engine/training/coordinator/world.h"
#include "engine/training/messages/control_commands.h"
#include "engine/training/ranks/shared_run.h"

namespace rondo {

namespace {

/// True if the workers have training state besides the model's weights.
bool workersHoldState(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.hasClients()) return clientsRemember(spec);
    const auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer);
    const bool hasOptimizerState = traits.servers == 0 && (!sgd || sgd->momentum > 0);
    return hasOptimizerState || !traits.replicasAgree || !traits.flushes ||
           !std::holds_alternative<NoCompression>(spec.compression);
}

class CoordinatedRun final : public TrainingFrame {
  public:
    CoordinatedRun(const RunSpec& spec, RunControl& control, EventSink& sink, WorkerPool& pool,
                   WorkerInbox& inbox, const TrainingOptions& options)
        : TrainingFrame(spec, control, sink, options), pool_(pool), inbox_(inbox) {}

  private:
    Nanoseconds now() const override { return clock_ ? nanosecondsOf(clock_->now()) : Nanoseconds{0}; }
    void runToEnd(std::int64_t plannedSteps) override;

    WorldStart firstWorld();
    void goOnFrom(const Checkpoint& checkpoint, WorldStart& start) const;
    /// Throws BadInput if a rank can't restore its state.
    void requireStates(const Checkpoint& checkpoint) const;
    /// Returns the hash of the samples once the workers have them; empty if they need none.
    std::string handOutData();
    void probeLinks();
    void tellPreparing(std::string what);
    /// Starts the ranks, and tells the others.
    std::unique_ptr<World> beginWorld(RunContext& worlds, WorldStart& start);
    /// Fills in WorldStart::numbers, unless they are given. A member that has trained before keeps its
    /// number.
    void numberWorkers(WorldStart& start);
    std::vector<float> resumedWeights() const;
    void carryOut(RunContext& worlds);
    /// Sends the reason to members without a rank in this world.
    void notifyOthers(const WorldStart& start) const;
    /// After a part of the model was lost: begins a world at the latest checkpoint. Throws CommError if that
    /// is impossible.
    void goBack(RunContext& worlds);
    std::shared_ptr<const Checkpoint> latestCheckpoint(const std::string& lost) const;

    /// After a failure that has left no worker: writes the rule's checkpoint from what the host has.
    void saveWithoutWorkers();
    /// After a failure: puts the newest weights of the whole model into the result.
    void keepLastModel(RunContext& worlds);

    WorkerPool& pool_;
    WorkerInbox& inbox_;
    std::vector<MemberId> serverMembers_;
    std::vector<MemberId> numbered_;  ///< by worker number: the member that has had it last
    std::optional<CoordinatorClock> clock_;
    std::optional<ClassWatch> class_;
    std::unique_ptr<World> world_;               ///< the present one
    static constexpr MemberId kGone = 1u << 30;  ///< first id for members that left before the run began
    static constexpr MemberId kNoMember = kGone - 1;
    static constexpr int kMostTimesBack = 3;
    std::int64_t wentBackTo_ = -1;  ///< steps done at the checkpoint used last
    int timesBack_ = 0;
};

WorldStart CoordinatedRun::firstWorld() {
    // Drops messages about earlier runs.
    while (inbox_.take(std::chrono::milliseconds(0))) {
    }
    const Nanoseconds due = steadyNow() + pool_.returnTimeout();
    while ((!pool_.downloading().empty() || steadyNow() < due) && pool_.workers().empty() &&
           !control_.stopToken().stop_requested())
        inbox_.take(std::chrono::milliseconds(200));
    WorldStart start;
    start.workers = pool_.workers();
    if (start.workers.empty()) throw std::runtime_error("all workers have disconnected");
    // Members that left a moment ago count as lost after the beginning: the others continue, if they can.
    for (MemberId gone = kGone; static_cast<int>(start.workers.size()) < ranks_; ++gone) {
        start.workers.push_back(gone);
        inbox_.post({gone, MemberLost{"it left before the run started", MemberLost::How::Removed}});
    }
    start.workers.resize(static_cast<std::size_t>(ranks_));
    start.servers = serverMembers_;
    start.spec = spec_;
    if (fromFile() && !resumed_) start.state = stateOfInitial(initialWeights_);
    if (resumed_) goOnFrom(*resumed_, start);
    return start;
}

void CoordinatedRun::goOnFrom(const Checkpoint& checkpoint, WorldStart& start) const {
    const RunProgress& progress = checkpoint.progress;
    const StepTimes times = stepTimes(progress);
    start.first = Step{static_cast<std::int32_t>(checkpoint.stepsDone)};
    start.place = checkpoint.place;
    start.before = totalsBefore(checkpoint);
    if (times.ended.count() > 0) start.runBegan = nanosecondsOf(times.began);
    start.resumed = &checkpoint;
    // All ranks keep their places; faults that have struck are removed.
    NextPlaces places(static_cast<std::size_t>(ranks_ + servers_));
    for (std::size_t rank = 0; rank < places.size(); ++rank)
        places[rank] = Rank{static_cast<std::int32_t>(rank)};
    start.spec = settingsOfNextWorld(spec_, places, ranks_, start.first, secondsOf(times.ended));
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
    std::string sha256 = pool_.offer(data_);
    std::vector<MemberId> workers = pool_.workers();
    workers.resize(std::min(workers.size(), static_cast<std::size_t>(ranks_)));
    pool_.handOut(spec_, sha256, workers);
    const Nanoseconds noticeable = steadyNow() + std::chrono::seconds(1);
    for (std::size_t shown = 0;; inbox_.take(std::chrono::milliseconds(200))) {
        std::vector<MemberId> waiting = pool_.downloading();
        std::erase_if(waiting, [&](MemberId member) { return std::ranges::count(workers, member) == 0; });
        if (waiting.empty()) return sha256;
        if (control_.stopToken().stop_requested()) throw DataCancelled{};
        if (steadyNow() < noticeable || std::exchange(shown, waiting.size()) == waiting.size()) continue;
        tellPreparing("sending the data to " +
                      (shown == 1 ? pool_.nameOf(waiting.front()) : counted(shown, "machine")));
    }
}

void CoordinatedRun::tellPreparing(std::string what) {
    sink_.publish(RunStateChanged{sequence_.stampAfterLast(), RunState::Preparing, std::move(what)});
}

void CoordinatedRun::probeLinks() {
    if (spec_.runOn != RunOn::Lab || hasNothingToTrain()) return;
    std::vector<MemberId> workers = pool_.workers();
    workers.resize(std::min(workers.size(), static_cast<std::size_t>(ranks_)));
    tellPreparing("measuring the links");
    if (std::string why = pool_.probeLinks(workers, control_.stopToken()); !why.empty())
        noticeFromOutside(Notice::Kind::Information, std::move(why));
}

void CoordinatedRun::numberWorkers(WorldStart& start) {
    for (std::size_t rank = start.numbers.size(); rank < start.workers.size(); ++rank) {
        // A pipeline's workers are known by their stages.
        const auto number = traits_.shardsModel()
                                ? static_cast<std::ptrdiff_t>(rank)
                                : std::ranges::find(numbered_, start.workers[rank]) - numbered_.begin();
        if (number == std::ssize(numbered_)) numbered_.push_back(start.workers[rank]);
        start.numbers.push_back(static_cast<std::int32_t>(number));
    }
    for (std::size_t rank = 0; rank < start.workers.size(); ++rank) {
        std::ranges::replace(numbered_, start.workers[rank], kNoMember);
        numbered_[static_cast<std::size_t>(start.numbers[rank])] = start.workers[rank];
    }
}

std::unique_ptr<World> CoordinatedRun::beginWorld(RunContext& worlds, WorldStart& start) {
    if (world_) class_->endWorld(world_->figures());
    numberWorkers(start);
    auto world = std::make_unique<World>(worlds, start);
    notifyOthers(start);
    class_->beginWorld(start);
    return world;
}

void CoordinatedRun::runToEnd(std::int64_t) {
    const bool gathersClients = traits_.hasClients() && clientsRemember(spec_);
    inbox_.allow(mostBytesOfRank(result_.model.parameters()) + (gathersClients ? kMaxGatheredBytes : 0));
    const std::string dataSha256 = handOutData();
    probeLinks();
    clock_.emplace(pool_, resumed_ ? nanosecondsOf(stepTimes(resumed_->progress).ended) : Nanoseconds{0},
                   slowMotionOf(spec_));
    beginTraining(*clock_);
    if (resumed_) requireStates(*resumed_);
    InjectedFaults injected;
    const ScopeExit stopListening([this] {
        control_.stopSaving();
        control_.wakeOnCommand({});
        control_.listenToFaults({});
    });
    control_.wakeOnCommand([this] { inbox_.wake(); });
    serverMembers_ = pool_.servers(servers_);
    control_.listenToFaults([&](const FaultSpec& fault) {
        if (traits_.hasClients())
            return pool_.order(serverMembers_.front(), ApplyFault{toLine(InjectFault{fault})});
        injected.add(fault, secondsOf(clock_->now()));
        for (const MemberId member : pool_.workers())
            pool_.order(member, ApplyFault{toLine(InjectFault{fault})});
    });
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
                      injected,
                      run_,
                      dataSha256,
                      initialWeights_,
                      fromFile(),
                      files_ ? &*files_ : nullptr,
                      [this] { return wallSeconds(); },
                      split_.amounts()};
    if (resumed_) shared.finishedWorlds = resumed_->progress.worlds;
    if (resumed_) shared.latest = {resumedWeights(), totalsBefore(*resumed_), resumed_->place};
    class_.emplace(shared, prediction_, traits_.hasClients() ? split_.amounts() : own_.amounts());
    const ScopeExit destroyWorld([this] {  // both use `shared`
        world_.reset();
        class_.reset();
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
    const ClassWatch::Conclusion ofClass = class_->finish(report, world_->figures());
    prediction_ = ofClass.prediction;
    classBottleneck_ = ofClass.bottleneck;
    classStepRatio_ = ofClass.stepRatio;
    // The run's time includes the recovery, which must not be taken for a computer that cannot keep up.
    if (spec_.cluster.paced && world_->generation() > 0)
        prediction_.seconds = prediction_.stepSeconds = std::nullopt;
    if (!failure) {
        World::Weights weights = world_->takeWeights();
        result_.weights = std::move(weights.whole);
        if (report.steps > 0)
            monitor_->finish(world_->first(), report.steps, weights.distance, result_.weights);
    }
    conclude(world_->plannedSteps(), failure);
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
            const auto checkpoint = latestCheckpoint({});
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
    const auto hasCheckpoint = [this] { return resumed_ || (files_ && !files_->latest().empty()); };
    const auto meanwhile = [&] {
        class_->follow(world_->totals().stepsCompleted());
        const auto isDue = [now = clock_->now()](Picoseconds due) { return due <= now; };
        for (auto due = std::erase_if(shared.replacementsDue, isDue); due > 0; --due) pool_.replaceMember();
    };
    while (world_->carryOut(meanwhile) != World::Outcome::Ended) {
        world_->interrupt(hasCheckpoint());
        if (world_->lostPart() && (hasCheckpoint() || !world_->hadOutage())) {
            goBack(shared);
            continue;
        }
        WorldStart next = world_->end();
        auto world = beginWorld(shared, next);
        shared.finishedWorlds.push_back(world_->numberedFigures());
        world_ = std::move(world);
    }
}

std::shared_ptr<const Checkpoint> CoordinatedRun::latestCheckpoint(const std::string& lost) const {
    const std::string file = files_ ? files_->latest() : std::string();
    if (file.empty() && !resumed_)
        throw CommError(CommError::Kind::PeerGone,
                        lost + "; save checkpoints during the run so that another worker can take over");
    if (file.empty()) return options_.resume;
    // Another program may have replaced the file.
    try {
        auto read = readCheckpoint(file);
        if (!read) throw BadInput(read.problems());
        auto checkpoint = std::make_shared<const Checkpoint>(*std::move(read));
        if (Problems problems = resumeProblems(*checkpoint, spec_); !problems.empty())
            throw BadInput(std::move(problems));
        requireStates(*checkpoint);
        return checkpoint;
    } catch (const BadInput& problem) {
        throw CommError(CommError::Kind::PeerGone,
                        lost + "; the checkpoint cannot be used: " + problem.what());
    }
}

void CoordinatedRun::goBack(RunContext& shared) {
    const std::string lost = world_->why() + ", and the other workers cannot continue without its " +
                             (traits_.sharding ? "shard of the training state" : "part of the model");
    const auto checkpoint = latestCheckpoint(lost);
    // A worker that is lost at the same steps again and again will be lost every time.
    if (wentBackTo_ != checkpoint->stepsDone) timesBack_ = 0;
    wentBackTo_ = checkpoint->stepsDone;
    if (++timesBack_ > kMostTimesBack)
        throw CommError(CommError::Kind::PeerGone,
                        lost + "; this has happened " + counted(timesBack_, "time") +
                            " since the checkpoint at step " + std::to_string(wentBackTo_));
    const RunProgress& progress = checkpoint->progress;
    noticeFromOutside(Notice::Kind::Warning, lost + ". The run will roll back to the checkpoint at step " +
                                                 std::to_string(wentBackTo_) +
                                                 " once another worker takes over.");
    WorldStart next = world_->goBack(*checkpoint);
    shared.monitor.goOn(progress.history);
    shared.bubbles.goOn({progress.bubbleSum, progress.bubbleSteps});
    // The steps after the checkpoint are forgotten; only the time they took still counts.
    auto world = beginWorld(shared, next);
    shared.finishedWorlds = progress.worlds;
    world_ = std::move(world);
}

}  // namespace

TrainingResult coordinateTraining(const RunSpec& spec, RunControl& control, EventSink& sink, WorkerPool& pool,
                                  WorkerInbox& inbox, const TrainingOptions& options) {
    // With other settings an algorithm may expect a modelled clock, which there is none of here.
    if (!ranksAreProcesses(spec)) throw std::logic_error("a coordinated run needs ranks in other processes");
    return CoordinatedRun(spec, control, sink, pool, inbox, options).execute(options.source);
}

}  // namespace rondo
