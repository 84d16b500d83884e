#include "engine/training/ranks/remote_rank.h"

#include <c10/util/Exception.h>

#include <boost/json/serialize.hpp>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/functions.h"
#include "engine/base/json/read_json.h"
#include "engine/base/plain_number.h"
#include "engine/base/platform/memory.h"
#include "engine/base/platform/resident_memory.h"
#include "engine/base/quantity.h"
#include "engine/base/shape_words.h"
#include "engine/base/text.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/results/memory_need.h"
#include "engine/results/regression_scores.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/federated_state.h"
#include "engine/training/gpu/gpu_check.h"
#include "engine/training/messages/control_commands.h"
#include "engine/training/ranks/interrupted_state.h"
#include "engine/training/ranks/local_ranks.h"
#include "engine/training/ranks/process_runtime.h"
#include "engine/training/ranks/remote_step_reporter.h"
#include "engine/training/ranks/shared_run.h"
#include "engine/training/serving_ranks/serving_rank.h"
#include "engine/training/tensors/evaluator.h"
#include "engine/training/tensors/machine.h"
#include "engine/training/tensors/thread_team.h"

namespace rondo {

namespace {

/// Equal for equal data.
std::string dataKeyOf(const RunSpec& spec, const std::string& sha256) {
    return boost::json::serialize(toJson(spec).at("data")) + std::to_string(spec.seed) + sha256;
}

std::string shapeText(const SampleShape& shape) {
    return shapeWords(shape.dims) + " with " + std::to_string(shape.classes) + " classes";
}

/// A machine's own data must fit the model of the run.
void requireShape(const SampleShape& own, const SampleShape& wanted) {
    if (own.dims == wanted.dims && own.positions == wanted.positions && own.classes <= wanted.classes) return;
    throw BadInput(Problem{"local data", "this machine has samples of " + shapeText(own) +
                                             ", but the run needs " + shapeText(wanted)});
}

/// The end of a rank that has no messages for others.
class NoPeers final : public RankNetwork {
  public:
    explicit NoPeers(Rank rank) : rank_(rank) {}
    Rank rank() const override { return rank_; }
    int worldSize() const override { return 1; }
    Communicator& communicator(Lane) override { throw std::logic_error("this rank has no peers"); }
    const TrafficMeter& meter(Lane) const override { return meter_; }
    void observe(Lane, DeliveryObserver*) override {}
    void leave() override {}
    void cancel(const std::string&) override {}

  private:
    const Rank rank_;
    const TrafficMeter meter_;
};

}  // namespace

/// The rank in one world: all that it trains with, and its final state.
class RemoteRank::World {
  public:
    World(BeginWorld order, const Environment& environment)
        : order_(std::move(order)),
          environment_(environment),
          gate_([&environment, generation = order_.generation](
                    RankReport report) { environment.tell(generation, std::move(report)); },
                environment.hostNow, order_),
          serving_(gate_) {}

    RankGate& gate() { return gate_; }
    ServingRank& serving() { return serving_; }
    std::uint32_t generation() const { return order_.generation; }
    /// Any thread.
    void cancel(const std::string& why) {
        gate_.cancel(why);
        serving_.cancel();
        const std::lock_guard lock(mutex_);
        cancelled_ = why;
        stop_.request_stop();
        if (network_) network_->cancel(why);
    }
    void inject(const FaultSpec& fault) {
        const std::lock_guard lock(mutex_);
        if (faults_) faults_->add(fault);
    }

    /// Any thread.
    void saveState(const SaveState& order);
    /// Any thread.
    std::vector<float> serverWeights() {
        const std::lock_guard lock(mutex_);
        return server_ ? server_->copyOfWeights() : std::vector<float>();
    }

    /// Trains to the end of the run or of the world and reports the result, or an error, to the coordinator.
    void carryOut(const DataSource& data, std::shared_ptr<World> before);
    StateAtEnd state(const EndWorld& order) const;
    /// The rank's state after its last complete step, or the one it was to start with if it was never made.
    std::optional<RankState> ownState() const;

  private:
    void prepare(const DataSource& data);
    void readOwnData();
    /// Returns the split that the share is a part of.
    ClientSplit fetchShare();
    void evaluateOwnData() const;
    void connect();
    void train();
    void serve(Rank rank);
    void answerRequests();
    void use(std::unique_ptr<RankNetwork> network);
    void sendServerStateAt(Step border);
    RankFigures figures() const;

    BeginWorld order_;
    const Environment& environment_;
    RankGate gate_;
    ServingRank serving_;  ///< idle unless the run serves
    std::mutex mutex_;     // for members that other threads use, too
    std::optional<std::string> cancelled_;
    std::stop_source stop_;  ///< cancels the time before there is a network

    RunSpec spec_;
    std::shared_ptr<const Dataset> data_;
    ModelPlan model_;
    std::optional<FaultPlan> faults_;
    std::optional<RankState> start_;  ///< until the rank is made
    std::optional<EpochOrders> orders_;
    std::vector<float> initialWeights_;  ///< only where the model is in parts, or begins with given ones
    std::optional<ClientData> clients_;
    std::optional<RemoteStepReporter> reporter_;
    std::unique_ptr<RankNetwork> network_;
    std::unique_ptr<Runtime> runtime_;
    std::optional<SharedRun> shared_;
    std::unique_ptr<TorchWorker> worker_;
    std::unique_ptr<TorchServer> server_;
    bool served_ = false;  ///< the server has answered all its workers
};

void RemoteRank::World::readOwnData() {
    try {
        const DataSchema schema = order_.schema.empty()
                                      ? DataSchema()
                                      : valueOrThrow(schemaFrom(readJson(order_.schema).value, "the host"));
        data_ = environment_.ownData(schema, order_.shape);
        requireShape(data_->train.shape, order_.shape);
        clients_->split = splitOwnSamples(spec_, data_->train, clientsAt(order_.rank, spec_));
    } catch (const std::exception& error) {
        environment_.tellOwner(std::string(error.what()) + '.');
        throw BadInput(Problem{"local data", "it does not fit the run, and the machine itself shows why"});
    }
    for (const std::string& warning : data_->schema.warnings)
        environment_.tellOwner("Warning: " + warning + '.');
}

ClientSplit RemoteRank::World::fetchShare() {
    const auto share = environment_.share(spec_, order_.rank, stop_.get_token());
    const std::int64_t owners = clients_ ? clientsOf(spec_)->clients : spec_.workers;
    if (share->split.clients() != owners || share->samples.shape != order_.shape)
        throw BadInput(Problem{"data", "the samples from the host do not fit the run"});
    const double bytes = static_cast<double>(share->total) * static_cast<double>(order_.shape.bytes());
    requireMemory({{"data.train", counted(share->total, "sample"), bytes}});
    data_ = std::make_shared<const Dataset>(Dataset{share->atTheirIndices(), {}});
    return share->split;
}

void RemoteRank::World::evaluateOwnData() const {
    const auto& [round, weights] = clients_->latestModel;
    if (weights.empty()) return;
    const bool hasTest = data_->test.size() > 0;
    const Samples& samples = hasTest ? data_->test : data_->train;
    const Scores scores = evaluate(Replica(model_, std::span(weights)), samples);
    const auto& target = data_->schema.target;
    const std::string score =
        target ? "an RMSE of " + roundedNumber(regressionScores(samples, scores.outputs, *target).rmse)
               : formatPercent(scores.accuracy) + " accuracy";
    environment_.tellOwner("The global model that round " + std::to_string(round + 1) + " started from has " +
                           score + " on this machine's " +
                           counted(samples.size(), hasTest ? "test sample" : "training sample") +
                           ". The host does not get this figure.");
}

void RemoteRank::World::prepare(const DataSource& data) {
    const bool trains = order_.rank.value < spec_.workers;
    const bool own = traitsOf(spec_).hasClients() && trains && environment_.ownData;
    if (traitsOf(spec_).hasClients()) clients_.emplace().own = own;
    std::optional<ClientSplit> given;
    if (own)
        readOwnData();
    else if (trains && environment_.share && withholdsOthersSamples(spec_))
        given = fetchShare();
    else
        data_ = data(spec_, stop_.get_token());
    if (!spec_.distill.from.empty() && data_->train.answers.empty())
        throw BadInput(Problem{"distill.teacher",
                               "there are no teacher logits for this machine's own data; run without "
                               "distillation, or join without local data"});
    model_ = planModel(spec_, order_.shape);
    model_.setNormalisation(order_.normalisation);
    if (trains) requireMemory(memoryFor(spec_, model_, data_->train.size(), 1));
    if (const TrainingGpu* gpu = trains ? trainingGpuOf(spec_, order_.rank) : nullptr)
        checkGpu(*gpu, spec_, model_);
    if (clients_ && !own) clients_->split = given ? *given : splitAmongClients(spec_, data_->train);
    orders_.emplace(data_->train.size(), static_cast<std::uint64_t>(spec_.seed),
                    given && !clients_ ? *given : splitAmongWorkers(spec_, data_->train));
    reporter_.emplace(spec_, gate_, order_.firstStep);
    {
        const std::lock_guard lock(mutex_);
        faults_.emplace(spec_.faults, taskFailuresOf(spec_));
    }
    if (const auto given = initialWeightsIn(start_); !given.empty()) {
        if (static_cast<std::int64_t>(given.size()) != model_.parameters())
            throw BadInput(Problem{"initial weights", std::to_string(given.size()) + " values, expected " +
                                                          std::to_string(model_.parameters())});
        initialWeights_.assign(given.begin(), given.end());
    } else if (traitsOf(spec_).shardsModel()) {
        initialWeights_ = firstWeights(spec_, model_);
    }
}

void RemoteRank::World::connect() {
    use(environment_.connect(
        order_, [this] { return gate_.now(); }, stop_.get_token()));
}

void RemoteRank::World::use(std::unique_ptr<RankNetwork> network) {
    const std::lock_guard lock(mutex_);
    network_ = std::move(network);
    if (faults_) network_->feel(*faults_);
    if (cancelled_) network_->cancel(*cancelled_);
}

void RemoteRank::World::train() {
    // A paced worker mostly sleeps, so its communication finds a free core.
    runtime_ = makeProcessRuntime(*network_, gate_, order_.ranksHere,
                                  spec_.cluster.paced ? SideLanePolicy::Thread : SideLanePolicy::Auto);
    gate_.beforeWaits([this] { network_->settle(Lane::Compute); });
    // Clients train on samples of their own, so the place in the run's data doesn't apply.
    const DataPlace place = clients_ ? DataPlace{} : order_.data;
    shared_.emplace(RankInputs{.spec = spec_,
                               .data = *data_,
                               .model = model_,
                               .initial = initialWeights_,
                               .runtime = *runtime_,
                               .sink = environment_.events,
                               .orders = *orders_,
                               .reporter = *reporter_,
                               .bubbles = *reporter_,
                               .faults = *faults_,
                               .run = order_.run,
                               .plannedSteps = order_.plannedSteps,
                               .start = {order_.firstStep, place},
                               .clients = clients_ ? &*clients_ : nullptr});
    runtime_->run([&](Rank rank) {
        if (rank.value >= spec_.workers) return serve(rank);
        const ThreadTeam team(static_cast<int>(spec_.workerThreads.value_or(1)));
        std::optional<RankState> state = std::exchange(start_, std::nullopt);
        worker_ = makeWorker(*shared_, rank);
        if (state && initialWeightsIn(state).empty()) worker_->restore(*state);
        state.reset();
        gate_.sendsStateBy([this](Step border) {
            worker_->afterSteps(border, [this] {
                gate_.tell(StateSaved{worker_->state(true), worker_->figures()});
            });
        });
        const Pulse::Scope working(environment_.pulse);
        worker_->train();
        worker_->computeLane().flush();
    });
}

void RemoteRank::World::serve(Rank rank) {
    const std::optional<RankState> state = std::exchange(start_, std::nullopt);
    auto server = std::make_unique<TorchServer>(*shared_, rank);
    if (state && initialWeightsIn(state).empty()) server->restore(*state);
    std::vector<Step> wanted;
    {
        const std::lock_guard lock(mutex_);
        server_ = std::move(server);
        while (const auto border = gate_.takeWanted()) wanted.push_back(*border);
    }
    for (const Step border : wanted) sendServerStateAt(border);
    server_->serve();
    served_ = true;
}

/// A server never waits at the gate; its answers show when all workers have reached the border.
void RemoteRank::World::sendServerStateAt(Step border) {
    server_->sendStateAt(border, [this](RankState state, RankFigures figures) {
        gate_.tell(StateSaved{std::move(state), std::move(figures)});
    });
}

void RemoteRank::World::saveState(const SaveState& order) {
    {
        const std::lock_guard lock(mutex_);
        if (!server_) return gate_.take(order);
    }
    sendServerStateAt(order.border);
}

RankFigures RemoteRank::World::figures() const {
    if (server_) return figuresOf(*server_);
    if (!worker_) return serving_.figures();
    RankFigures figures = worker_->figures();
    if (environment_.ownsProcess) figures.residentBytes = platform::peakResidentBytes();
    return figures;
}

void RemoteRank::World::carryOut(const DataSource& data, std::shared_ptr<World> before) {
    const auto failed = [&](std::optional<CommError::Kind> lost, std::string why) {
        gate_.tell(RankFailed{lost, std::move(why), figures()});
    };
    try {
        spec_ = valueOrThrow(parseSpecOfHost(order_.spec, order_.shape));
        if (environment_.ownData && !traitsOf(spec_).hasClients())
            environment_.tellOwner(
                "This run ignores this machine's own data (--data), which only federated learning uses.");
        if (serves(spec_)) {
            before.reset();
            return answerRequests();
        }
        gate_.useTrainingClock(slowMotionOf(spec_));
        // Only the state is kept of the world before; its network and tensors are freed before new ones are
        // made.
        start_ = order_.keepsState && before ? before->ownState() : std::exchange(order_.state, {});
        before.reset();
        if (environment_.ownsProcess) platform::resetResidentPeak();
        prepare(data);
        connect();
        train();
        if (clients_) evaluateOwnData();
        RankEnded ended{figures(), {}};
        if (worker_) ended.weights = reporter_->weightsFor(*worker_);
        if (server_) ended.weights = server_->copyOfWeights();
        gate_.tell(std::move(ended));
    } catch (const CommError& error) {
        // The coordinator knows of a world that it has cancelled.
        if (error.kind() != CommError::Kind::Cancelled) failed(error.kind(), error.what());
    } catch (const DataCancelled&) {
    } catch (const c10::Error& error) {
        failed({}, failureText(error));
    } catch (const std::exception& error) {
        failed({}, error.what());
    }
}

void RemoteRank::World::answerRequests() {
    model_ = planModel(spec_, order_.shape);
    model_.setNormalisation(order_.normalisation);
    const auto weights = initialWeightsIn(order_.state);
    if (static_cast<std::int64_t>(weights.size()) != model_.parameters())
        throw BadInput(Problem{"weights", std::to_string(weights.size()) + " values, expected " +
                                              std::to_string(model_.parameters())});
    if (servingShape(spec_).workersOfReplica() > 1)
        connect();
    else
        use(std::make_unique<NoPeers>(order_.rank));
    runtime_ = makeProcessRuntime(*network_, gate_, order_.ranksHere, SideLanePolicy::Inline);
    runtime_->run(
        [&](Rank) { serving_.run(*runtime_, environment_.events, order_, spec_, model_, weights); });
}

StateAtEnd RemoteRank::World::state(const EndWorld& order) const {
    StateAtEnd end{order_.generation, {}, figures()};
    if (worker_ && order.wantsFloats && worker_->canUndoStep())
        // If another rank has completed the step, this worker's error feedback must include it too.
        end.state = withEntriesOf(worker_->stateBeforeStep(), worker_->state(true),
                                  [](std::string_view name) { return isOwn(name); });
    else if (worker_)
        end.state = worker_->state(order.wantsFloats);
    else if (served_ && order.wantsFloats)
        std::tie(end.state, end.figures) =
            server_->atBorder(Step{static_cast<std::int32_t>(server_->state(false).stepsDone)});
    else if (server_)
        end.state = server_->state(order.wantsFloats);
    else {
        if (start_ && order.wantsFloats) end.state = *start_;
        end.state.stepsDone = order_.firstStep.value;
    }
    return end;
}

std::optional<RankState> RemoteRank::World::ownState() const {
    if (worker_) return worker_->stateBeforeStep();
    if (server_) return server_->state(true);
    // Clients may move to other workers, so they all start without memory.
    std::optional<RankState> state = start_;
    if (state) eraseEntry(*state, kResumedMemories);
    return state;
}

RemoteRank::RemoteRank(Environment environment) : environment_(std::move(environment)) {}

RemoteRank::~RemoteRank() = default;

void RemoteRank::take(RankCommand order) {
    std::shared_ptr<World> current;
    bool later = false;
    {
        const std::lock_guard lock(mutex_);
        current = current_;
        // The rank's own thread begins and ends worlds, in order.
        const bool begins = std::holds_alternative<BeginWorld>(order);
        later = begins || std::holds_alternative<EndWorld>(order);
        if (later) orders_.push_back(order);
        if (begins) {
            ++toBegin_;
            early_.clear();
        } else if (!later && toBegin_ > 0) {
            // For a world that the rank's thread hasn't begun yet: in a run that is stopped early, steps are
            // allowed before the rank waits for them.
            early_.push_back(std::move(order));
            return;
        }
    }
    if (later) ordered_.notify_all();
    if (current) deliver(*current, std::move(order));
}

void RemoteRank::deliver(World& world, RankCommand order) {
    std::visit(Overloaded{
                   [](const BeginWorld&) {},
                   [&](const AllowSteps& steps) { world.gate().take(steps); },
                   [&](const EvaluationOver& over) { world.gate().take(over); },
                   [&](const SaveState& save) { world.saveState(save); },
                   [&](InferenceRequest& asked) { world.serving().take(std::move(asked)); },
                   [&](const StallInference& hold) { world.serving().take(hold); },
                   [&](const ApplyFault& apply) {
                       const auto command = parseCommand(apply.command);
                       const auto* fault = command ? std::get_if<InjectFault>(&*command) : nullptr;
                       if (fault) world.inject(fault->fault);
                   },
                   [&](const EndWorld& end) {
                       if (end.generation == world.generation()) world.cancel(end.why);
                   },
               },
               order);
}

void RemoteRank::close(const std::string& why) {
    std::shared_ptr<World> current;
    {
        const std::lock_guard lock(mutex_);
        if (!closed_) closed_ = why;
        current = current_;
    }
    ordered_.notify_all();
    if (current) current->cancel(why);
}

std::vector<float> RemoteRank::serverWeights() {
    const std::lock_guard lock(mutex_);
    return current_ ? current_->serverWeights() : std::vector<float>();
}

std::optional<RankCommand> RemoteRank::nextOrder() {
    std::unique_lock lock(mutex_);
    ordered_.wait(lock, [&] { return closed_ || !orders_.empty(); });
    if (closed_) return std::nullopt;
    RankCommand order = std::move(orders_.front());
    orders_.pop_front();
    return order;
}

void RemoteRank::begin(BeginWorld order) {
    std::shared_ptr<World> before = std::move(latest_);
    const std::string sha256 = order.dataSha256;
    latest_ = std::make_shared<World>(std::move(order), environment_);
    {
        const std::lock_guard lock(mutex_);
        current_ = latest_;
        if (--toBegin_ == 0)
            for (RankCommand& order : std::exchange(early_, {})) deliver(*latest_, std::move(order));
        if (closed_) latest_->cancel(*closed_);
        // The command that ends it may already be in the queue.
        for (const RankCommand& next : orders_)
            if (const auto* end = std::get_if<EndWorld>(&next))
                if (end->generation == latest_->generation()) latest_->cancel(end->why);
    }
    latest_->carryOut(
        [&](const RunSpec& spec, const std::stop_token& stop) {
            const std::string wanted = dataKeyOf(spec, sha256);
            if (dataset_.first != wanted || !dataset_.second)
                dataset_ = {wanted, environment_.data(spec, stop)};
            return dataset_.second;
        },
        std::move(before));
}

std::optional<RemoteRank::FinalState> RemoteRank::finalState() const {
    if (!latest_) return std::nullopt;
    return FinalState{latest_->state(EndWorld{latest_->generation(), true, {}}), latest_->ownState()};
}

void RemoteRank::run() {
    useOneTorchThread();
    platform::keepFreedMemory();
    while (auto order = nextOrder()) {
        if (auto* world = std::get_if<BeginWorld>(&*order)) {
            begin(std::move(*world));
        } else if (const auto* end = std::get_if<EndWorld>(&*order)) {
            if (latest_ && latest_->generation() == end->generation)
                environment_.tell(end->generation, latest_->state(*end));
            else
                environment_.tell(end->generation, StateAtEnd{end->generation, {}, {}});
        }
    }
}

}  // namespace rondo
