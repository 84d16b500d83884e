#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/shard_layout.h"
#include "engine/comm/control/run_control.h"
#include "engine/comm/control/standstill_watch.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/events/event_sink.h"
#include "engine/results/measured.h"
#include "engine/results/step_meters.h"
#include "engine/results/step_totals.h"
#include "engine/training/checkpoint/checkpoint_files.h"
#include "engine/training/checkpoint/federated_state.h"
#include "engine/training/checkpoint/state_collector.h"
#include "engine/training/coordinator/coordinator_clock.h"
#include "engine/training/coordinator/remote_worker.h"
#include "engine/training/coordinator/step_grants.h"
#include "engine/training/coordinator/training_monitor.h"
#include "engine/training/coordinator/worker_pool.h"
#include "engine/training/coordinator/worker_roster.h"
#include "engine/training/ranks/state_validator.h"
#include "engine/training/ranks/step_reporter.h"

namespace rondo {

/// The most recent weights that the host has itself, usually those of the last evaluation.
struct LatestWeights {
    std::vector<float> weights = {};  ///< of the whole model; empty: the initial ones
    StepTotals::Before totals = {};
    DataPlace place = {};
};

/// All workers were lost, and none has reconnected in time.
struct WorkersDidNotReturn : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// True if worker 0 alone applies the updates, and so has the only optimiser state.
inline bool hasDriver(const RunSpec& spec) {
    return std::holds_alternative<MapReduceAlgorithm>(spec.algorithm);
}

inline bool hasOptimizerState(const RunSpec& spec) {
    const auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer);
    return !sgd || sgd->momentum > 0;
}

/// True if the run waits for a missing worker, or starts a process for it, instead of training with fewer.
bool needsEveryWorker(const RunSpec& spec, WorkerPool& pool);

/// The most clients among which one of these workers splits its machine's own data; at least 1.
std::int64_t machineClientsIn(const RunSpec& spec, WorkerPool& pool, std::span<const MemberId> workers);
/// Throws BadInput if the first round of such a machine would exceed the privacy budget.
void requireRoundInBudget(const RunSpec& spec, std::int64_t machineClients);

/// A sentence that begins "The run waits".
std::string describeWait(std::chrono::seconds timeout, const std::string& what);

/// Shared by all worlds of a run; outlives them.
struct RunContext {
    const RunSpec& spec;  ///< settings at the beginning of the run
    const Samples& train;
    const DataSchema& schema;
    const ModelPlan& model;
    RunControl& control;
    EventSink& sink;
    WorkerPool& pool;
    WorkerInbox& inbox;
    CoordinatorClock& clock;
    TrainingMonitor& monitor;
    BubbleMeter& bubbles;
    EpochOrders& orders;  ///< used unless workers have samples of their own
    EventSequence& sequence;
    WorkerRoster& roster;
    std::uint32_t run = 0;
    std::string dataSha256;          ///< of the samples that members request; empty: they make them
    std::span<const float> initial;  ///< weights of the whole model; empty when modelled
    bool fromFile;                   ///< `initial` is sent to the ranks; else the seed makes them
    CheckpointFiles* files;          ///< null: such a run can't have checkpoints
    std::function<double()> wallSeconds;
    std::span<const std::int64_t> clientSamples;    ///< of each federated client
    std::vector<WorldFigures> finishedWorlds = {};  ///< figures of earlier worlds
    std::vector<MemberId> joined = {};              ///< members that wait for a place
    std::vector<MemberId> spares = {};  ///< members that stay idle while the run has all its workers
    std::set<MemberId> leftOut = {};    ///< members that were killed or have failed, and so are no spares
    std::set<MemberId> starting = {};   ///< lost members whose new processes have not joined yet
    std::set<std::string> threadWarnings = {};  ///< that were published, so that no later world repeats them
    LatestWeights latest = {};
    std::vector<Picoseconds> replacementsDue = {};  ///< when to start a process for each killed worker
    int stallsInARow = 0;  ///< worlds that a dead link has ended since the last completed step
};

/// The warning for a generation that has another number of workers than the one before, or than was planned.
std::string describeResizing(const RunSpec& before, const RunSpec& now, Step first, const std::string& why);

struct WorldStart {
    RunSpec spec = {};  ///< of this world
    std::uint32_t generation = 0;
    Step first{0};
    DataPlace place = {};
    StepTotals::Before before = {};
    std::optional<Nanoseconds> runBegan = {};  ///< when the first step of the run began; none: not yet
    std::vector<MemberId> workers = {}, servers = {};
    std::vector<std::int32_t> numbers = {};  ///< of the workers, as in WorkersPlaced
    std::optional<RankState> state = {};  ///< for ranks that don't keep their own; none: as the seed makes it
    const Checkpoint* resumed = nullptr;  ///< has the state of each rank; null: `state` counts
    std::vector<MemberId> keepStates = {};         ///< members that keep the state they have
    std::map<MemberId, RankState> ownStates = {};  ///< replace `state` for these members
    bool rolledBack = false;                       ///< to a checkpoint or to older weights
    bool owesEvaluation = false;                   ///< the last world ended during an evaluation
    std::string why = {};                          ///< reason for the change; empty for the first world
    std::vector<std::string> warnings = {};        ///< sentences about what the change alters or loses
};

/// A coordinated run between two changes of its members: starts the ranks, allows steps, and records what
/// they report. Ends when a member is lost, fails or sends an impossible report; after a member has joined it
/// ends at the next step border that all ranks share.
///
/// Thread: the coordinator's.
class World {
  public:
    /// Starts all ranks. Throws if the settings don't allow this number of workers.
    World(RunContext& run, const WorldStart& start);
    /// Ends ranks that still train.
    ~World();
    World(const World&) = delete;
    World& operator=(const World&) = delete;

    enum class Outcome { Ended, Regroup };
    /// Trains until the run has ended or another world should follow. Throws CommError if ranks of a model in
    /// parts can't reach each other although no member is lost. It calls `meanwhile` at least five times a
    /// second.
    Outcome carryOut(FunctionRef<void()> meanwhile);
    /// carryOut() lets the workers come to rest between two steps, and calls `work` while the run's clock
    /// stands still. It drops the request if the world ends, is stopped or stalls before that. One request
    /// waits at a time.
    void betweenSteps(std::function<void()> work);
    /// Ends all ranks after Regroup. It waits for lost workers to reconnect if none is left, if the host was
    /// suspended, or if only they have a part of the model. Throws WorkersDidNotReturn if it then has no
    /// worker at all.
    void interrupt();
    /// After interrupt(): true if the remaining stages or shards do not make up the model of one step.
    bool lostPart() const { return lostPart_; }
    /// After interrupt(): the step, state and members of the next world. After lostPart(), it goes back to
    /// `checkpoint`, or to the host's latest weights if that is null. Throws CommError if the run cannot
    /// continue.
    WorldStart end(const Checkpoint* checkpoint);
    /// The members that were lost or joined, as a text.
    const std::string& why() const { return why_; }
    /// Ends the world after a failure and collects the figures of members that still answer.
    void abandon(const std::string& why);
    /// After abandon(): updates RunContext::latest if a remaining rank has a newer complete model.
    void keepLastModel();
    /// After abandon(), if no worker is left: the newest state that the host has itself. That is the servers'
    /// state, or else the weights of the last evaluation. Empty if this world has workers or nothing to save.
    std::optional<Checkpoint> checkpointWithoutWorkers();

    std::int64_t plannedSteps() const { return planned_; }
    std::uint32_t generation() const { return generation_; }
    const StepTotals& totals() const { return *totals_; }
    FiguresOfRanks figures() const;
    /// What the rank has sent last, which may be a step old.
    const RankFigures& reportedBy(Rank rank) const { return members_.at(rank.index()).figures; }
    WorldFigures numberedFigures() const;

    struct Weights {
        std::vector<float> whole;
        std::optional<double> distance;  ///< of the workers' weights from their mean, where each has its own
    };
    /// The weights of a run that has ended without an error.
    Weights takeWeights();
    /// The final state of a run that has ended without an error; none if ranks have ended at different steps,
    /// or one doesn't answer. Can be called once.
    std::optional<Checkpoint> atEnd();
    /// Asks a worker for its state at the border of that save. Called by RunControl, before the worker may
    /// pass the border.
    void requestState(Rank worker, const Save& save);
    MonitoredWorker& first() { return *remote_.front(); }

  private:
    struct Member {
        MemberId id = 0;
        bool server = false;
        bool ended = false;         ///< at the end of the run
        bool killed = false;        ///< by a fault; it is also lost
        bool lost = false;          ///< its messages are ignored
        bool mayReturn = false;     ///< it is lost because its connection ended
        bool mayKeepState = false;  ///< its program has not said that it exits
        bool returned = false;      ///< after an outage, in which its last reports may have been lost
        bool readyForEvaluation = false;
        Step first{0};  ///< the step it begins with
        std::optional<StateAtEnd> endState;
        std::optional<RankFailed> failed;  ///< it has lost the connection to another rank
        RankFigures figures;
        std::vector<float> weights;
        Nanoseconds lastMessage{0};  ///< by awake_

        /// Once the world is over: it can pass its state on to the next one.
        bool survived() const { return !lost && endState.has_value(); }
    };

    /// The settings with the rounds that the privacy budget leaves to these machines. Throws BadInput if it
    /// leaves none before the first round.
    RunSpec withinBudget(const WorldStart& start);
    void plan(const WorldStart& start);
    void evaluateIfAllReady();
    void beginRanks(const WorldStart& start);
    void beginMonitoring(const WorldStart& start);
    Rank rankOf(MemberId member) const;
    bool workersEnded() const;
    /// Waits briefly for a message, takes it, and advances awake_.
    void takeNext();
    void take(const MemberMessage& news);
    void takeJoined(MemberId joined, Rank rank);
    void takeLost(Member& member, Rank rank, const MemberLost& lost);
    void takeStall(MemberId member, const LinkStalled& stall);
    void take(Member& member, Rank rank, RankReport report);
    // Reports of a worker. An impossible report makes it a lost member.
    void takeStep(Member& member, Rank rank, const StepEnded& step);
    void takeSkipped(Member& member, Rank rank, const StepsSkipped& steps);
    void takeReady(Member& member, Rank rank, ReadyForEvaluation ready);
    void takeEnded(Member& member, Rank rank, RankEnded ended);
    void takeFailed(Member& member, RankFailed failed);
    void takeSavedState(Member& member, Rank rank, const StateSaved& saved);
    /// A checkpoint of that border, without states and figures of this world.
    Checkpoint progressAt(Step border) const;
    /// Checkpoints no longer wait for a worker of a parameter server that has ended.
    void leaveCheckpoints(Rank worker);
    /// Stands for such a worker in a checkpoint. It has only the frozen weights, which servers lack.
    StateSaved stateOfLeaver(Rank worker) const;
    void publishCompleted(const StepTotals::Completed& completed);
    /// True once all ranks are ready for their first step.
    bool hasBegun();
    void allowSteps();
    void workBetweenSteps();
    void warn(std::string text);

    // Faults, and workers that the user starts (world_faults.cpp).
    void takeCommands();
    void inject(const FaultSpec& byPlace);
    void planKill(const FaultSpec& kill);
    bool isDue(const FaultSpec& kill) const;
    void strikeKills();
    /// Reports a kill, whether a fault or another program has ended the process.
    void publishKill(Rank rank, const FaultSpec& kill);
    void noteStruckFaults();
    void startWorker(std::optional<std::int64_t> place);

    /// Sends the length of all pauses to servers, which need it for their clocks. Before the workers
    /// continue.
    void sendTimeToServers();
    /// Once all workers have ended the step before an evaluation, the time to send their weights is not
    /// training.
    void pauseForEvaluation(Step step);
    /// Where servers have the model to evaluate, gives it to the worker that stands for the run.
    void copyWeightsOfServers();
    void evaluateReady(std::int64_t stepsDone);
    void lose(Member& member, const std::string& why);
    void loseSilentMembers();
    /// Publishes a throughput of 0 once a step is overdue and nothing moves, so that no view keeps an old
    /// rate.
    void reportStandstill();
    /// Names the workers that hang, and gives them up if they keep a stopped run from ending.
    void watchPulses();
    std::int64_t pulseOf(Rank rank) const;
    /// "worker 2", with its machine in a class.
    std::string nameOfWorker(std::size_t rank) const;
    void addWhy(const std::string& text);
    bool mayGrow() const;
    /// Ends all ranks and waits for their states. Those that have not answered are lost once nothing has
    /// moved for `within`.
    void halt(const std::string& why, std::chrono::seconds within);
    void await(const std::vector<Rank>& from, std::chrono::seconds within);
    /// Asks a member that has answered EndWorld for its state with the floats. None if it is lost meanwhile.
    std::optional<RankState> fetchState(Rank rank);
    /// Members that claim a step they cannot have reached are lost.
    void checkStepCounts();
    bool noWorkerAnswered() const;
    /// True if a replica of every stage or shard has survived.
    bool hasAllParts() const;
    /// Waits for the workers to reconnect. Those that bring their state are no longer lost; the others wait
    /// for a place like new members.
    void awaitReturn(std::chrono::seconds timeout);
    void collectReturnedStates();
    /// After an evaluation, which has brought the weights to the host.
    void keepLatestWeights(std::int64_t stepsDone);
    /// The state and progress of the next world: from the workers' states, or without them.
    WorldStart startFromWorkers();
    WorldStart startFromLatestWeights();
    WorldStart startFromCheckpoint(const Checkpoint& checkpoint);
    /// Says which steps and which optimiser state a run loses by going back to the latest weights.
    std::string describeRollback() const;
    /// Makes the servers' model the latest one, and returns it as a state for the workers.
    std::optional<RankState> takeModelOfServers();
    DataPlace placeAfter(std::int64_t stepsDone) const;
    /// Steps done by the most advanced rank: the next world begins there.
    std::int64_t stepsDone() const;
    /// Those of frozen layers, which servers don't have.
    std::vector<float> frozenWeights() const;
    std::optional<RankState> stateOfServers(std::int64_t done) const;
    RankState stateOfWorkerAfter(std::int64_t done);
    /// The rank itself if it has survived, or else the one with the same layers in another replica.
    std::optional<Rank> holderOfStage(Rank rank) const;
    /// True if all stages have stopped after the same update. Sets copiedStages_.
    bool stagesFit();
    /// Sets joinedShards_. False if a shard is missing.
    bool joinRemainingShards();
    /// The whole state of a ZeRO run after `done` steps; none if a shard is missing.
    std::optional<RankState> joinShardsAfter(std::int64_t done);
    /// Asks a worker for its shard and adds it to `whole`. False if it has no usable one.
    bool fetchShard(Rank rank, std::int64_t done, RankState& whole);
    /// True if the member can continue at step `done` with nothing but its own state.
    bool isCurrent(const Member& member, std::int64_t done) const;
    /// Workers that need another rank's weights still keep their error feedback and local optimiser.
    void keepOwnEntries(WorldStart& next);
    struct GatheredMemories {
        ClientMemories memories;
        bool exact = true;  ///< every client's memory is there, as it was after the last complete round
    };
    /// What the clients of the remaining workers remember; none if a worker cannot send it.
    std::optional<GatheredMemories> gatherMemories(std::int64_t done);
    /// Gives each worker of the next world the memories of its clients.
    void dealMemories(std::optional<GatheredMemories> gathered, WorldStart& next) const;
    /// Adds the warnings that follow from who continues, and from which step.
    void warnOfChanges(WorldStart& next) const;
    void warnOfLostData(WorldStart& next) const;
    void warnOfLostState(WorldStart& next) const;
    void warnOfSkippedWork(WorldStart& next) const;
    StepTotals::Before progressAfter(std::int64_t done);

    // Who trains in the next world (world_places.cpp).
    std::vector<MemberId> lostWorkers() const;
    /// Connected members that have no rank, do not wait for one, and have not been left out.
    std::vector<MemberId> idleMembers() const;
    /// True if some workers are left, but the settings do not allow so few, as with backup workers or Krum.
    bool hasTooFewWorkers() const;
    /// Finds a successor for each lost worker: a member that has joined or returned, a spare, or else, if the
    /// run needs it, one that it starts or waits for. False if there are too few.
    bool findSuccessors();
    /// The survivors in their order, and the members that have joined. Successors of a sharded run's workers
    /// get their ranks.
    std::vector<MemberId> lineUpCandidates();
    void choosePlaces(WorldStart& next);
    /// Sorts the workers as takeOverParts() does.
    RunSpec settingsFor(std::vector<MemberId>& workers) const;
    /// Where workers have samples of their own: workers that stay keep their part of the data, new ones get a
    /// free part. Sorts the workers by part and returns the parts that remain free.
    std::vector<std::int64_t> takeOverParts(std::vector<MemberId>& workers) const;
    /// False once `due` has passed or the run is stopped. Postpones `due` while a member downloads the data.
    bool mayWaitForJoin(Nanoseconds& due);
    std::optional<Nanoseconds> began() const;

    RunContext& run_;
    const RunSpec spec_;  ///< of this world
    const AlgorithmTraits traits_;
    const std::uint32_t generation_;
    const std::vector<std::int32_t> numbers_;
    const Step first_;
    const DataPlace place_;
    const std::optional<Nanoseconds> runBegan_;
    std::unique_ptr<const StagePlan> stages_;  ///< null without model parallelism
    std::optional<ShardLayout> shards_;        ///< empty without ZeRO
    std::optional<RankState> joinedShards_;    ///< set by interrupt()
    std::map<Rank, RankState> copiedStages_;   ///< for lost ranks, from another replica
    std::vector<FaultSpec> kills_;             ///< that have yet to strike
    std::optional<EvaluationSchedule> times_;
    std::optional<EpochOrders> ownOrders_;  ///< where workers have samples of their own
    std::optional<BatchPlan> batches_;
    std::vector<BatchPlan::Start> ownStarts_;  ///< by worker, if asynchronous ones resume from a checkpoint
    std::int64_t planned_ = 0;
    std::unique_ptr<StepTotals> totals_;
    std::optional<StepGrants> grants_;
    std::function<void()> betweenSteps_;
    std::optional<StateCollector> collector_;
    std::optional<StateValidator> validator_;
    StandstillWatch standstills_{static_cast<std::size_t>(spec_.workers),
                                 [this](std::size_t rank) { return nameOfWorker(rank); }};
    Nanoseconds pulsesReadAt_{0};  ///< by awake_
    int secondsSinceStop_ = 0;
    std::vector<Member> members_;  ///< by rank
    std::vector<std::unique_ptr<RemoteWorker>> remote_;
    std::string why_;  ///< members lost or joined, in order
    /// Time since the world began, without suspensions of the host, so that those use up no timeout.
    Nanoseconds awake_{0}, lastAwake_ = steadyNow();
    std::int64_t progress_ = 0;  ///< the pool's
    Nanoseconds progressAt_{0};  ///< when that last changed, by awake_
    Picoseconds stepEndedAt_ = run_.clock.now();
    std::optional<Picoseconds> overdueAt_;  ///< for the next step; none before the first, and once reported
    std::optional<Nanoseconds> failedAt_;   ///< by awake_
    Step furthestAtHalt_{0};                ///< the last step that any rank was allowed to begin
    std::optional<Nanoseconds> serversStoodStill_;  ///< last value sent; the first one starts their clocks
    bool begun_ = false;                            ///< the first steps are allowed
    bool outage_ = false, lostPart_ = false, stalled_ = false;
    bool waitedInVain_ = false;  ///< for lost workers or their successors
    bool evaluating_ = false;    ///< the clock is paused for an evaluation
    bool over_ = false;          ///< EndWorld was sent to all
};

}  // namespace rondo
