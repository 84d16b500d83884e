#include "engine/training/coordinator/world.h"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/text.h"
#include "engine/base/timeouts.h"
#include "engine/data/sources/private_data.h"
#include "engine/model/worker_threads.h"
#include "engine/results/site_traffic.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/spec/link_sharing.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/server_restart.h"
#include "engine/training/checkpoint/sharded_state.h"
#include "engine/training/ranks/shared_run.h"
#include "engine/training/ranks/worker_share.h"

namespace rondo {

namespace {

constexpr int kMaxStallsInARow = 3;

/// The coordinator kills workers itself. Only the server of a federated run removes its clients.
RunSpec withoutKills(RunSpec spec) {
    if (!clientsOf(spec))
        std::erase_if(spec.faults, [](const FaultSpec& fault) { return fault.kind == FaultKind::Kill; });
    return spec;
}

/// Gives each rank its settings. The workers come first, each with its own number of threads.
void addSettings(const RunSpec& settings, std::span<const std::int32_t> threads,
                 std::span<BeginWorld> orders) {
    RunSpec spec = settingsForWorkers(withoutKills(settings));
    for (std::size_t i = 0; i < orders.size(); ++i) {
        spec.workerThreads = i < threads.size() ? threads[i] : 1;
        orders[i].spec = boost::json::serialize(toJson(spec));
    }
}

}  // namespace

World::World(RunContext& run, const WorldStart& start)
    : run_(run),
      spec_(start.spec),
      traits_(traitsOf(spec_)),
      generation_(start.generation),
      numbers_(start.numbers),
      first_(start.first),
      place_(start.place),
      runBegan_(start.runBegan) {
    plan(start);
    beginRanks(start);
    beginMonitoring(start);
    for (const FaultSpec& fault : spec_.faults)
        if (fault.kind == FaultKind::Kill && !traits_.hasClients()) planKill(fault);
}

World::~World() {
    if (over_) return;
    for (const Member& member : members_)
        if (!member.ended) run_.pool.order(member.id, EndWorld{generation_, false, "the run is over"});
}

std::int64_t machineClientsIn(const RunSpec& spec, WorkerPool& pool, std::span<const MemberId> workers) {
    std::int64_t most = 1;
    for (Rank rank{0}; clientsOf(spec) && rank.index() < workers.size(); ++rank.value)
        if (pool.hasOwnData(workers[rank.index()])) most = std::max(most, std::ssize(clientsAt(rank, spec)));
    return most;
}

void requireRoundInBudget(const RunSpec& spec, std::int64_t machineClients) {
    if (machineClients == 1 || roundsInBudget(spec, {}, machineClients).value_or(1) > 0) return;
    throw BadInput(
        Problem{"privacy.max_epsilon",
                "a machine splits its own data among " + counted(machineClients, "client") +
                    ", so its first round would already exceed the budget. Set algorithm.clients to " +
                    std::to_string(spec.workers) + ", which makes each machine one client"});
}

RunSpec World::withinBudget(const WorldStart& start) {
    run_.monitor.noteMachineClients(machineClientsIn(spec_, run_.pool, start.workers));
    const std::int64_t clients = run_.monitor.machineClients();
    if (first_.value == 0) requireRoundInBudget(spec_, clients);
    const auto rounds = roundsInBudget(spec_, run_.monitor.earlierPrivacy(), clients);
    RunSpec limited = withBudgetAsRounds(spec_, run_.monitor.earlierPrivacy(), clients);
    if (rounds && *rounds < first_.value) limited.stop.rounds = first_.value;
    return limited;
}

void World::plan(const WorldStart& start) {
    if (const Problems problems = validate(spec_); !problems.empty())
        throw std::runtime_error(start.why + (start.why.empty() ? "" : ", and ") +
                                 "the run cannot continue with " + counted(spec_.workers, "worker") + ": " +
                                 textOf(problems));
    if (traits_.shardsModel()) stages_ = std::make_unique<const StagePlan>(planStages(spec_, run_.model));
    shards_ = shardLayoutOf(spec_, run_.model);
    times_.emplace(spec_);
    if (workersOwnSamples(spec_))
        ownOrders_.emplace(run_.train.size(), static_cast<std::uint64_t>(spec_.seed),
                           splitAmongWorkers(spec_, run_.train));
    EpochOrders& orders = ownOrders_ ? *ownOrders_ : run_.orders;
    batches_.emplace(orders, spec_.batch, meshOf(spec_).data, spec_.split, BatchPlan::Start{first_, place_});
    planned_ = rondo::plannedSteps(withinBudget(start), orders.samples(), [&](std::int64_t epochs) {
                   return batches_->stepsUntil(epochs);
               }).value_or(0);
    const int workers = static_cast<int>(spec_.workers);
    totals_ = makeTotals(spec_, start.before);
    run_.control.beginWorld(workers, first_);
    grants_.emplace(run_.control, workers, first_, planned_, times_->meetEvery(),
                    stages_ && stages_->streams() ? stages_->mesh.pipeline : 0, slowMotionOf(spec_));
    if (start.resumed) ownStarts_ = ownStarts(*start.resumed, spec_, orders.samples());
    for (Rank rank{0}; rank.index() < ownStarts_.size(); ++rank.value)
        grants_->startAt(rank, ownStarts_[rank.index()].step);
    run_.control.shareSteps(sharedStepsLeft(spec_, orders.samples(), {first_, place_}, ownStarts_));
    validator_.emplace(spec_, run_.model, stages_.get(), run_.initial);
    collector_.emplace(
        workers, serversOf(spec_), overlapsServerSteps(spec_),
        [this](Rank rank, Step border) { run_.pool.order(members_[rank.index()].id, SaveState{border}); },
        [this](Step border) { return progressAt(border); });
}

void World::beginRanks(const WorldStart& start) {
    std::vector<MemberId> all = start.workers;
    all.insert(all.end(), start.servers.begin(), start.servers.end());
    std::vector<BeginWorld> orders;
    const bool hasShares = withholdsOthersSamples(spec_);
    const ClientSplit split = hasShares ? splitForShares(spec_, run_.train) : ClientSplit();

    for (std::size_t i = 0; i < all.size(); ++i) {
        Member member;
        member.id = all[i];
        member.server = i >= start.workers.size();
        BeginWorld order;
        order.run = run_.run;
        order.generation = generation_;
        order.rank = Rank{static_cast<std::int32_t>(i)};
        order.runBegan = run_.clock.began();
        order.stoodStill = run_.clock.stoodStill();
        const BatchPlan::Start own = i < ownStarts_.size() ? ownStarts_[i] : BatchPlan::Start{first_, place_};
        order.firstStep = member.first = own.step;
        order.plannedSteps = planned_;
        order.data = own.place;
        order.shape = run_.model.input;
        order.normalisation = run_.model.normalisation();
        order.dataSha256 = run_.dataSha256;
        if (traits_.hasClients() && !member.server && run_.pool.hasOwnData(member.id))
            order.schema = boost::json::serialize(toJson(schemaForPrivateData(run_.schema)));
        else if (hasShares && !member.server)
            order.dataSha256 =
                run_.pool.offerShare(member.id, shareOfWorker(spec_, run_.train, split, order.rank));
        order.wantsSamples = run_.sink.wantsSamples();
        order.keepsState =
            std::find(start.keepStates.begin(), start.keepStates.end(), member.id) != start.keepStates.end();
        if (const auto own = start.ownStates.find(member.id); own != start.ownStates.end())
            order.state = own->second;
        else if (!order.keepsState)
            order.state =
                shards_ && start.state ? shardOfState(*start.state, *shards_, order.rank) : start.state;
        if (!member.server)
            remote_.push_back(
                std::make_unique<RemoteWorker>(order.rank, run_.spec, run_.model, stages_.get(), shards_));
        orders.push_back(std::move(order));
        members_.push_back(std::move(member));
    }
    run_.pool.arrange(all, orders);
    const std::vector<WorkerCores> cores = run_.pool.coresOf(start.workers);
    const std::vector<std::int32_t> threads = assignThreads(spec_, run_.model, cores);
    addSettings(spec_, threads, orders);
    std::vector<std::string> warnings = start.warnings;
    const auto nameOf = [this](std::size_t rank) { return nameOfWorker(rank); };
    for (std::string& warning : threadWarnings(spec_, run_.model, cores, nameOf))
        if (run_.threadWarnings.insert(warning).second) warnings.push_back(std::move(warning));

    WorkersPlaced placed{run_.sequence.stamp(nanosecondsOf(run_.clock.now())), numbers_, start.workers, {}};
    for (const MemberId worker : start.workers) placed.processes.push_back(run_.pool.processOf(worker));
    WorldChanged changed;
    changed.stamp = run_.sequence.stamp(placed.stamp.at);
    changed.generation = generation_;
    changed.firstStep = first_.value;
    changed.workers = static_cast<std::int32_t>(spec_.workers);
    changed.why = start.why;
    // In one batch, so that a reader can tell whether a warning already announces the change.
    std::vector<Event> news{placed, changed};
    if (assignsThreads(spec_))
        news.emplace_back(ThreadsAssigned{run_.sequence.stampAfterLast(), first_.value, threads});
    for (const std::string& warning : warnings)
        news.emplace_back(
            Notice{.stamp = run_.sequence.stampAfterLast(), .kind = Notice::Kind::Warning, .text = warning});
    run_.sink.publish(news);
    for (std::size_t i = 0; i < all.size(); ++i) {
        // One by one: together the states may not fit into memory.
        if (start.resumed) orders[i].state = stateOfRank(*start.resumed, spec_, run_.model, orders[i].rank);
        run_.pool.order(all[i], std::move(orders[i]));
    }
}

void World::beginMonitoring(const WorldStart& start) {
    run_.monitor.beginWorld(static_cast<int>(spec_.workers), *totals_, planned_);
    if (!start.owesEvaluation || !start.state || !traits_.replicasAgree || stages_) return;
    std::vector<MonitoredWorker*> all;
    all.reserve(remote_.size());
    for (const auto& worker : remote_) {
        all.push_back(worker.get());
        const Rank rank = worker->rank();
        if (shards_ ? !shards_->suppliesWeights(rank) : rank.value > 0) continue;
        RankState own = shards_ ? shardOfState(*start.state, *shards_, rank) : *start.state;
        for (auto& [name, values] : own.floats)
            if (name == "weights") worker->setWeights(std::move(values));
    }
    remote_.front()->setTimes(start.runBegan.value_or(Nanoseconds{0}), nanosecondsOf(run_.clock.now()));
    run_.clock.withStoppedClock([&] { run_.monitor.evaluate(all, first_.value); });
}

WorldFigures World::numberedFigures() const {
    return {static_cast<int>(spec_.workers), figures(), numbers_, siteNamesOfWorkers(spec_)};
}

Rank World::rankOf(MemberId member) const {
    for (std::size_t rank = 0; rank < members_.size(); ++rank)
        if (members_[rank].id == member) return Rank{static_cast<std::int32_t>(rank)};
    return Rank{kNone};
}

bool World::workersEnded() const {
    return std::all_of(members_.begin(), members_.end(), [](const Member& m) { return m.server || m.ended; });
}

World::Outcome World::carryOut(FunctionRef<void()> meanwhile) {
    for (;;) {
        takeNext();
        if (hasBegun()) {
            takeCommands();
            allowSteps();
            workBetweenSteps();
            strikeKills();
            watchPulses();
        }
        loseSilentMembers();
        meanwhile();

        const auto all = [&](auto is) { return std::all_of(members_.begin(), members_.end(), is); };
        const auto any = [&](auto is) { return std::any_of(members_.begin(), members_.end(), is); };
        if (all([](const Member& m) { return m.ended; })) return Outcome::Ended;
        if (stalled_) {
            if (++run_.stallsInARow <= kMaxStallsInARow) return Outcome::Regroup;
            throw CommError(CommError::Kind::PeerGone, why_ + ", and relaying through the host did not help");
        }
        // Members lost after all workers have ended don't matter.
        if (any([](const Member& m) { return m.lost && !m.ended; }) && !workersEnded())
            return Outcome::Regroup;
        if (!stages_ && !workersEnded() && mayGrow()) {
            grants_->gather();
            if (grants_->commonBorder() || !traits_.lockStep()) return Outcome::Regroup;
        }
        // A rank can't reach another one. Waits for news of which member is lost. Without news the
        // connections themselves have failed.
        if (!any([](const Member& m) { return m.failed.has_value(); })) continue;
        if (!failedAt_) failedAt_ = awake_;
        if (awake_ - *failedAt_ <= timeouts().lossNews) continue;
        if (!stages_ || run_.pool.wasSuspended()) return Outcome::Regroup;
        for (const Member& member : members_)
            if (member.failed)
                throw CommError(*member.failed->lost,
                                run_.pool.nameOf(member.id) + ": " + member.failed->why);
    }
}

bool World::hasBegun() {
    // The first steps begin when all ranks are ready. A run that is stopped before doesn't wait for samples
    // that are still being sent.
    const bool stops = run_.control.stopToken().stop_requested();
    begun_ = begun_ || grants_->allWait();
    const bool sendsSamples = !run_.dataSha256.empty() || withholdsOthersSamples(spec_);
    if (stops && !begun_ && generation_ == 0 && sendsSamples) throw DataCancelled{};
    begun_ = begun_ || stops;
    return begun_;
}

void World::allowSteps() {
    if (run_.control.paused() && grants_->allWait()) run_.clock.pause();
    for (int r = 0; r < static_cast<int>(remote_.size()); ++r) {
        const auto grant = grants_->next(Rank{r});
        if (!grant) continue;
        if (!evaluating_) run_.clock.resume();
        sendTimeToServers();
        run_.pool.order(members_[static_cast<std::size_t>(r)].id,
                        AllowSteps{grant->upTo, grant->end, run_.clock.stoodStill()});
    }
}

void World::betweenSteps(std::function<void()> work) {
    if (betweenSteps_ || !overdueAt_) return;
    betweenSteps_ = std::move(work);
    grants_->settle(traits_.synchrony != Synchrony::Asynchronous);
}

void World::workBetweenSteps() {
    if (!betweenSteps_) return;
    const bool isWanted = overdueAt_ && !run_.control.stopToken().stop_requested() && !workersEnded() &&
                          std::ranges::none_of(members_, &Member::lost);
    if (isWanted && !grants_->allWait()) return;
    const auto work = std::exchange(betweenSteps_, {});
    if (isWanted) {
        run_.clock.pause();
        work();
    }
    grants_->proceed();
    allowSteps();
}

void World::sendTimeToServers() {
    const Nanoseconds stood = run_.clock.stoodStill();
    if (std::exchange(serversStoodStill_, stood) == stood) return;
    for (const Member& member : members_)
        if (member.server) run_.pool.order(member.id, EvaluationOver{stood});
}

std::optional<Nanoseconds> World::began() const {
    std::optional<Nanoseconds> began = runBegan_;
    for (const auto& worker : remote_)
        if (worker->lastStepEnded().count() > 0) {
            const Nanoseconds first = nanosecondsOf(worker->firstStepBegan());
            began = std::min(began.value_or(first), first);
        }
    return began;
}

void World::lose(Member& member, const std::string& why) {
    if (member.lost) return;
    member.lost = true;
    run_.leftOut.insert(member.id);
    addWhy(run_.pool.nameOf(member.id) + why);
}

void World::loseSilentMembers() {
    const auto done = [](const Member& m) { return m.server || m.ended; };
    if (std::none_of(members_.begin(), members_.end(), [](const Member& m) { return !m.server && m.ended; }))
        return;
    for (Member& member : members_)
        if (!done(member) && awake_ - std::max(member.lastMessage, progressAt_) > timeouts().silentWorker)
            lose(member, " has sent nothing for " + std::to_string(timeouts().silentWorker.count()) + " s");
}

void World::warn(std::string text) {
    run_.sink.publish(Notice{
        .stamp = run_.sequence.stampAfterLast(), .kind = Notice::Kind::Warning, .text = std::move(text)});
}

void World::addWhy(const std::string& text) {
    why_ += (why_.empty() ? "" : ", ") + text;
}

}  // namespace rondo
