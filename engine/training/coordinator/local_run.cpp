#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <exception>
#include <thread>

#include "engine/algorithms/representative.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/base/platform/cores.h"
#include "engine/base/pulse.h"
#include "engine/base/random.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/comm/control/standstill_watch.h"
#include "engine/comm/local/local_runtime.h"
#include "engine/comm/uniform_ring.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/events/limited_messages.h"
#include "engine/model/worker_threads.h"
#include "engine/results/site_traffic.h"
#include "engine/training/checkpoint/rank_states.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/server_restart.h"
#include "engine/training/checkpoint/sharded_state.h"
#include "engine/training/coordinator/server_checkpoints.h"
#include "engine/training/coordinator/training_frame.h"
#include "engine/training/coordinator/training_monitor.h"
#include "engine/training/coordinator/training_run.h"
#include "engine/training/live/weight_copier.h"
#include "engine/training/ranks/local_ranks.h"
#include "engine/training/ranks/shared_run.h"
#include "engine/training/tensors/machine.h"
#include "engine/training/tensors/thread_team.h"

namespace rondo {

namespace {

/// An entry of the state as a time of the run; none if it is missing. Throws BadInput if it is too late.
std::optional<Picoseconds> timeIn(const RankState& state, const char* name) {
    StateReader reader(state, "");
    const auto count = reader.count(name, 0);
    if (count && Picoseconds{*count} > kLongestRun)
        throw BadInput(Problem{name, std::to_string(*count) + " ps is beyond the longest possible run"});
    return count ? std::optional(Picoseconds{*count}) : std::nullopt;
}

/// A run with all ranks in this process.
class LocalRun final : public TrainingFrame {
  public:
    using TrainingFrame::TrainingFrame;

  private:
    Nanoseconds now() const override { return runtime_ ? nanosecondsOf(runtime_->now()) : Nanoseconds{0}; }
    void runToEnd(std::int64_t plannedSteps) override;

    /// Returns false, having published nothing, if a replay does not reach its checkpoint.
    bool train(std::int64_t plannedSteps, bool replays);
    void planFaults(bool replays);
    void prepareClients();
    void makeRuntime(bool replays);
    void watchTiming(bool replays, StepReporter& reporter);
    /// Tells users if gradients can't be sent during the backward pass.
    void noticeMissingCores();
    void chooseThreads();
    std::string nameOfWorker(std::size_t rank) const {
        return numbers_.nameOf(static_cast<std::int32_t>(rank));
    }
    /// Runs on a thread of its own.
    void watchPulses(const std::stop_token& stop);
    /// Null, or what ended the ranks early.
    std::exception_ptr runRanks(SharedRun& shared);
    /// Run time at which the rank starts; 0 in a new run.
    Picoseconds startOf(Rank rank) const;
    void makeCheckpoints();
    RankFigures figuresToStartWith(Rank rank) const;
    /// Before any worker runs, since checkpoints read the servers' states.
    void makeServers(SharedRun& shared);
    void prepareWorker(SharedRun& shared, Rank rank);
    void countPreparation(LaneRecorder& lane) const;
    void serve(Rank rank);
    void work(SharedRun& shared, Rank rank);
    /// In virtual time, waits until startOf(rank).
    void waitForStart(Rank rank);
    /// Collects the weights of a run that has not failed, and evaluates them.
    void finish();
    void keepLastModel();
    void report();

    /// The checkpoint whose steps, times and metrics the ranks continue. It differs from `resumed_`, which
    /// has their tensors, only in a replay.
    const Checkpoint* origin_ = resumed_;
    std::optional<FaultPlan> faults_;
    std::atomic<bool> faultInjected_ = false;
    std::optional<ClientData> clients_;
    ModelledClock deviceClock_{control_};
    Nanoseconds preparingSince_{0};
    std::vector<Pulse> pulses_;  ///< by worker; empty in a simulation
    std::unique_ptr<Runtime> runtime_;
    VirtualRuntime* virtualTime_ = nullptr;  ///< runtime_, if it has virtual time
    std::unique_ptr<StepTotals> totals_;
    LocalRanks localRanks_;
    std::vector<std::int32_t> threads_;   ///< by worker
    std::optional<TimingReplay> timing_;  ///< if the run is simulated and needsTimingReplay()
    std::unique_ptr<LocalCheckpoints> checkpoints_;
};

Picoseconds LocalRun::startOf(Rank rank) const {
    if (!origin_) return Picoseconds{0};
    if (overlapsSteps(origin_->spec)) return stepTimes(origin_->progress).ended;
    if (rank.value >= ranks_) {
        if (!continuesWorld(*origin_, ranks_, servers_)) return Picoseconds{0};
        return timeIn(origin_->states.own[rank.index()], kServerGoesOn).value_or(Picoseconds{0});
    }
    return figuresBefore(*origin_, ranks_, servers_, rank).lastStepEnded;
}

void LocalRun::makeRuntime(bool replays) {
    const auto seed = static_cast<std::uint64_t>(spec_.seed);
    const int all = ranks_ + servers_;
    if (!ranksAreFibers(spec_)) {
        preparingSince_ = steadyNow();
        const Picoseconds from = origin_ ? stepTimes(origin_->progress).ended : Picoseconds{0};
        runtime_ = makeLocalRuntime(all, control_, clients_ ? SideLanePolicy::Inline : SideLanePolicy::Auto,
                                    ranks_, from, clients_ ? clients_->clock : nullptr);
        return;
    }
    VirtualStart start{.servers = servers_};
    if (hasUniformRing(spec_) && (limitsMessages(spec_) || !sink_.wantsSamples())) {
        start.mayComputeRings = [this] { return !faultInjected_ && !faults_->damaged(); };
        start.observedRanks = sink_.wantsSamples() ? kRanksWithMessages : 0;
    }
    if (replays) start.hurryUntil = resumed_->replay->at;
    if (origin_) {
        start.now = startOf(Rank{0});
        for (int rank = 1; rank < ranks_; ++rank) start.now = std::min(start.now, startOf(Rank{rank}));
        // A server's replies may all have left before the first of them arrives.
        for (int rank = ranks_; rank < all; ++rank)
            if (const Picoseconds own = startOf(Rank{rank}); own.count() > 0)
                start.now = std::min(start.now, own);
    }
    if (origin_ && continuesWorld(*origin_, ranks_, servers_))
        for (const RankState& state : origin_->states.own)
            start.cards.push_back({timeIn(state, kSendFree).value_or(Picoseconds{0}),
                                   timeIn(state, kReceiveFree).value_or(Picoseconds{0}), windowsIn(state)});
    // A new seed, or the jitter of the first steps would be repeated.
    const std::uint64_t ownSeed =
        origin_ ? seedFor(seed, "goes on", static_cast<std::uint64_t>(origin_->stepsDone)) : seed;
    auto made = makeVirtualRuntime(all, simulatedClusterOf(spec_), ownSeed, control_, &*faults_, start);
    virtualTime_ = made.get();
    runtime_ = std::move(made);
    if (start.observedRanks == 0) return;
    sink_.publish(MessagesLimited{stamp(), start.observedRanks});
    notice(Notice::Kind::Information, limitedMessagesText(start.observedRanks));
}

void LocalRun::runToEnd(std::int64_t plannedSteps) {
    if (resumed_) control_.beginWorld(ranks_, first_);
    if (overlapsServerSteps(spec_) && !ranksAreFibers(spec_)) control_.holdForSaves();
    prepareClients();
    beginSaving([this](Rank rank, const Save& save) { checkpoints_->add(rank, save); });
    const ScopeExit stopSaving([this] { control_.stopSaving(); });
    if (const Checkpoint* const exact = resumed_ ? replayStartOf(*resumed_, spec_) : nullptr) {
        const Checkpoint* const saved = std::exchange(resumed_, exact);
        if (mayReplay(*exact, spec_, plannedSteps) && train(plannedSteps, true)) return;
        resumed_ = saved;
    }
    if (resumed_) warnOfRestart();
    train(plannedSteps, false);
}

bool LocalRun::train(std::int64_t plannedSteps, bool replays) {
    origin_ = replays ? resumed_->replay->origin.get() : resumed_;
    planFaults(replays);
    const ScopeExit stopListening([this] { control_.listenToFaults({}); });
    control_.listenToFaults([&](const FaultSpec& fault) {
        faultInjected_ = true;
        faults_->add(fault);
    });
    makeRuntime(replays);
    beginTraining(*runtime_);
    noticeMissingCores();
    chooseThreads();
    totals_ = makeTotals(spec_, origin_ ? totalsBefore(*origin_) : StepTotals::Before{});
    monitor_->beginWorld(ranks_, *totals_, plannedSteps);
    LocalStepReporter reporter(*totals_, *monitor_);
    watchTiming(replays, reporter);
    const BatchPlan::Start start =
        origin_ ? BatchPlan::Start{Step{static_cast<std::int32_t>(origin_->stepsDone)}, origin_->place}
                : BatchPlan::Start{Step{0}, {}};
    SharedRun shared(RankInputs{.spec = spec_,
                                .data = *data_,
                                .model = result_.model,
                                .initial = initialWeights_,
                                .runtime = *runtime_,
                                .sink = timing_ ? static_cast<EventSink&>(*timing_) : sink_,
                                .orders = *orders_,
                                .reporter = timing_ ? static_cast<StepReporter&>(*timing_) : reporter,
                                .bubbles = *bubbles_,
                                .faults = *faults_,
                                .run = run_,
                                .plannedSteps = plannedSteps,
                                .start = start,
                                .clients = clients_ ? &*clients_ : nullptr,
                                .ownStarts = origin_ ? ownStarts(*origin_, spec_, orders_->samples())
                                                     : std::vector<BatchPlan::Start>(),
                                .gate = timing_ ? &*timing_ : nullptr});
    control_.shareSteps(sharedStepsLeft(spec_, orders_->samples(), start, shared.ownStarts));
    const ScopeExit destroyRanks([this] { localRanks_ = {}; });  // they use `shared`
    localRanks_.workers.resize(static_cast<std::size_t>(ranks_));
    localRanks_.servers.resize(static_cast<std::size_t>(servers_));

    makeCheckpoints();
    const ScopeExit states = publishStates();
    std::optional<WeightCopier> copier;
    if (options_.live && !spec_.weights.modelled)
        copier.emplace(WeightCopier::Run{spec_, result_.model, localRanks_, control_}, *options_.live);
    const std::exception_ptr failure = runRanks(shared);
    copier.reset();
    if (shared.replaying() && !failure) return false;
    endSaving(failure != nullptr, [&] { return checkpoints_->atEnd(totals_->stepsCompleted()); });
    checkpoints_.reset();

    result_.report.steps = totals_->stepsCompleted();
    const auto finalAverage = clients_ ? clients_->finalAverage : ClientData{}.finalAverage;
    if (finalAverage.bytes > 0) {
        deviceClock_.startAt(deviceClock_.now() + finalAverage.duration);
        for (const auto& worker : localRanks_.workers) worker->extendLastStep(finalAverage.duration);
    }
    if (!failure) finish();
    if (failure && !shared.replaying()) keepLastModel();
    if (options_.phones) options_.phones->finish(result_.weights);
    report();
    conclude(plannedSteps, failure);
    if (std::vector<HistoryEntry>& history = result_.report.history; !history.empty())
        history.back().payloadBytes += finalAverage.bytes;
    return true;
}

void LocalRun::planFaults(bool replays) {
    faults_.emplace(replays ? faultsForReplay(*resumed_, spec_) : spec_.faults, taskFailuresOf(spec_));
    if (origin_) faults_->goOn(faultsOf(*origin_), stepTimes(origin_->progress).ended);
}

void LocalRun::watchTiming(bool replays, StepReporter& reporter) {
    if (!virtualTime_ || !needsTimingReplay(spec_)) return;
    if (replays)
        bubbles_->goOn(origin_ ? BubbleMeter::Sum{origin_->progress.bubbleSum, origin_->progress.bubbleSteps}
                               : BubbleMeter::Sum{});
    const auto beforeEnd = [this] {
        if (!options_.checkpoints.file.empty() || control_.owesSave()) checkpoints_->beforeEnd();
    };
    timing_.emplace(TimingReplay::Run{replays ? resumed_ : nullptr,
                                      origin_ ? replayOriginOf(*origin_) : nullptr, *runtime_, control_,
                                      localRanks_, *totals_, *monitor_, reporter, sink_, beforeEnd});
}

void LocalRun::prepareClients() {
    if (!traits_.hasClients()) return;
    clients_.emplace();
    clients_->split = split_;
    clients_->remote = options_.phones;
    clients_->stop = control_.stopToken();
    if (spec_.runOn == RunOn::Virtual) clients_->clock = &deviceClock_;
}

void LocalRun::noticeMissingCores() {
    if (traits_.overlaps() && ranks_ > 1 && !runtime_->sideLaneOverlaps())
        notice(Notice::Kind::Information,
               "Overlapping communication with the backward pass needs two cores per worker. This computer "
               "has " +
                   counted(platform::usableCores(), "core") +
                   ", so gradients are sent after the backward pass.");
}

void LocalRun::chooseThreads() {
    threads_.assign(static_cast<std::size_t>(ranks_), 1);
    if (!assignsThreads(spec_)) return;
    const std::vector<WorkerCores> cores(threads_.size(), {ownProcessor()});
    threads_ = assignThreads(spec_, result_.model, cores);
    if (options_.threads.size() == threads_.size()) threads_ = options_.threads;
    sink_.publish(ThreadsAssigned{stamp(), first_.value, threads_});
    const auto nameOf = [this](std::size_t rank) { return nameOfWorker(rank); };
    for (std::string& warning : threadWarnings(spec_, result_.model, cores, nameOf))
        notice(Notice::Kind::Warning, std::move(warning));
}

void LocalRun::watchPulses(const std::stop_token& stop) {
    StandstillWatch watch(pulses_.size(), [this](std::size_t rank) { return nameOfWorker(rank); });
    std::mutex mutex;
    std::condition_variable_any sleeper;
    std::unique_lock lock(mutex);
    std::vector<std::int64_t> readings(pulses_.size());
    while (!sleeper.wait_for(lock, stop, std::chrono::seconds(1), [&] { return stop.stop_requested(); })) {
        std::ranges::transform(pulses_, readings.begin(), &Pulse::read);
        for (Notice& found : watch.check(readings)) noticeFromOutside(found.kind, std::move(found.text));
    }
}

std::exception_ptr LocalRun::runRanks(SharedRun& shared) {
    try {
        std::jthread watcher;
        if (spec_.runOn != RunOn::Virtual) {
            pulses_ = std::vector<Pulse>(static_cast<std::size_t>(ranks_));
            watcher = std::jthread([this](const std::stop_token& stop) { watchPulses(stop); });
        }
        makeServers(shared);
        // The first worker may take a checkpoint of all ranks before the others have run.
        for (Rank rank{0}; timing_ && rank.value < ranks_; ++rank.value) prepareWorker(shared, rank);
        runtime_->run([&](Rank rank) {
            useOneTorchThread();
            if (rank.value >= ranks_)
                serve(rank);
            else
                work(shared, rank);
        });
    } catch (const ReplayDiverged&) {
        return nullptr;
    } catch (const CommError&) {
        return shared.replaying() ? nullptr : std::current_exception();
    } catch (...) {
        return std::current_exception();
    }
    return nullptr;
}

void LocalRun::waitForStart(Rank rank) {
    if (const Picoseconds wait = startOf(rank) - runtime_->now(); virtualTime_ && wait.count() > 0)
        runtime_->charge(wait);
}

void LocalRun::makeServers(SharedRun& shared) {
    for (std::size_t i = 0; i < localRanks_.servers.size(); ++i) {
        const Rank rank{ranks_ + static_cast<std::int32_t>(i)};
        localRanks_.servers[i] = std::make_unique<TorchServer>(shared, rank);
        if (!resumed_) continue;
        RankState state = stateFor(*resumed_, ranks_, servers_, rank);
        if (origin_ && origin_ != resumed_)  // adds the versions that the workers started with
            std::ranges::copy(stateFor(*origin_, ranks_, servers_, rank).counts,
                              std::back_inserter(state.counts));
        localRanks_.servers[i]->restore(state);
        localRanks_.servers[i]->goOn(figuresToStartWith(rank));
    }
}

RankFigures LocalRun::figuresToStartWith(Rank rank) const {
    RankFigures figures = origin_ ? figuresBefore(*origin_, ranks_, servers_, rank) : RankFigures{};
    return timing_ ? timing_->figuresToStartWith(rank, std::move(figures)) : figures;
}

void LocalRun::prepareWorker(SharedRun& shared, Rank rank) {
    auto& worker = localRanks_.workers[rank.index()];
    worker = makeWorker(shared, rank);
    if (!resumed_) return;
    worker->restore(stateOfRank(*resumed_, spec_, result_.model, rank));
    worker->goOn(figuresToStartWith(rank));
    if (timing_) timing_->prepare(*worker);
}

/// The run's clock stands still until the first step, so the preparation is measured on the real clock.
void LocalRun::countPreparation(LaneRecorder& lane) const {
    lane.record(Phase::Preprocess, runtime_->now(), runtime_->now());
    if (ranksAreFibers(spec_) || (clients_ && clients_->clock)) return;  // their times are modelled
    auto seconds = lane.seconds();
    seconds[static_cast<std::size_t>(Phase::Preprocess)] += secondsOf(steadyNow() - preparingSince_);
    lane.goOn(seconds, lane.transferSeconds());
}

void LocalRun::serve(Rank rank) {
    TorchServer& server = *localRanks_.servers[rank.index() - localRanks_.workers.size()];
    countPreparation(server.lane());
    waitForStart(rank);
    server.serve();
}

void LocalRun::work(SharedRun& shared, Rank rank) {
    const ThreadTeam team(threads_[rank.index()]);
    const auto& worker = localRanks_.workers[rank.index()];
    if (!worker) prepareWorker(shared, rank);
    countPreparation(worker->computeLane());
    runtime_->whileOthersWait(rank, [] {});  // all ranks start the first step together
    waitForStart(rank);
    {
        const Pulse::Scope working(pulses_.empty() ? nullptr : &pulses_[rank.index()]);
        worker->train();
    }
    worker->computeLane().flush();
    if (checkpoints_) checkpoints_->leave(rank);
}

void LocalRun::finish() {
    const Report& report = result_.report;
    std::optional<double> distance;
    if (monitor_->putsTogether())
        result_.weights = collectParts(localRanks_, result_.model.parameters());
    else
        collectWeights(localRanks_);
    if (monitor_->meansOverWorkers()) {
        for (const auto& worker : localRanks_.workers)
            monitor_->project(worker->rank(), worker->ownWeights(), report.steps);
        distance = collectMean(localRanks_);
    }
    TorchWorker& first = *localRanks_.workers[0];
    if (report.steps > 0) monitor_->finish(first, report.steps, distance, result_.weights);
    if (monitor_->putsTogether()) return;
    const auto weights = first.ownWeights();
    result_.weights.assign(weights.begin(), weights.end());
}

void LocalRun::keepLastModel() {
    auto last = lastCompleteModel(localRanks_, spec_, result_.model.parameters(), result_.report.steps);
    // Without a step of their own the ranks may not even have restored their checkpoint.
    if (!last || last->step <= first_.value) return;
    result_.weights = std::move(last->weights);
    result_.weightsStep = last->step;
}

void LocalRun::report() {
    for (const FaultPlan::Struck& struck : faults_->untold(runtime_->now()))
        if (const auto& worker = localRanks_.workers[static_cast<std::size_t>(struck.fault.worker)])
            worker->publish(struck);
    measure(origin_ ? worldsBefore(*origin_, ranks_, servers_) : std::vector<WorldFigures>{},
            {ranks_, figuresOf(localRanks_), numbers_.first(), siteNamesOfWorkers(spec_)},
            totals_->samplesTrained());
}

void LocalRun::makeCheckpoints() {
    if (!files_) return;
    const LocalCheckpoints::Run run{
        spec_,    origin_,     first_,   *runtime_, virtualTime_, timing_ ? &*timing_ : nullptr,
        control_, localRanks_, *totals_, *monitor_, *bubbles_,    [this] { return wallSeconds(); }};
    if (overlapsServerSteps(spec_))
        checkpoints_ = std::make_unique<ServerCheckpoints>(run, *files_);
    else if (timing_ && !overlapsSteps(spec_))
        checkpoints_ = std::make_unique<StaleCheckpoints>(run, *files_);
    else
        checkpoints_ = std::make_unique<LocalCheckpoints>(run, *files_);
}

}  // namespace

TrainingResult runTraining(const RunSpec& spec, RunControl& control, EventSink& sink,
                           const TrainingOptions& options) {
    return LocalRun(spec, control, sink, options).execute(options.source);
}

}  // namespace rondo
