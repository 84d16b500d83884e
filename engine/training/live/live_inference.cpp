#include "engine/training/live/live_inference.h"

#include <sys/resource.h>

#include <algorithm>
#include <exception>

#include "engine/base/text.h"
#include "engine/base/timeouts.h"
#include "engine/data/text/sequence_text.h"
#include "engine/training/tensors/inference.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

namespace {

using Clock = LiveModel::Clock;

constexpr std::chrono::milliseconds kFreshWeightsTimeout{20};
constexpr std::chrono::milliseconds kGenerationTimeout{25};
constexpr const char* kShapeOnlyMessage = "This run uses a shape-only model, which cannot make predictions.";

std::string whyNoModel(const LiveModel::State& state) {
    if (state.info) return "The model will be available after the next evaluation.";
    if (!state.settings) return "There is no model yet. Start a run first.";
    return "There is no model yet because training has not started.";
}

}  // namespace

LiveInference::LiveInference(LiveModel& live, EventSink& sink)
    : live_(live),
      sink_(sink),
      predictionThread_([this](const std::stop_token& stop) { predictionLoop(stop); }),
      evaluationThread_([this](const std::stop_token& stop) { evaluationLoop(stop); }) {}

LiveInference::~LiveInference() {
    predictionThread_.request_stop();
    evaluationThread_.request_stop();
    live_.wakeReaders();
}

void LiveInference::predict(AskModel request) {
    {
        const std::lock_guard lock(mutex_);
        request_ = std::move(request);
    }
    live_.wakeReaders();
}

void LiveInference::evaluate() {
    const std::lock_guard lock(mutex_);
    evaluationRequested_ = true;
    evaluationSignal_.notify_all();
}

const Replica& LiveInference::ReplicaCache::load(const ModelPlan& plan,
                                                 const LiveModel::SnapshotPtr& snapshot) {
    if (snapshot_ == snapshot) return *replica_;
    // Always rebuilt: the same number of weights may belong to a different model.
    replica_ = nullptr;
    replica_ = std::make_unique<Replica>(plan, std::span<const float>(snapshot->weights));
    snapshot_ = snapshot;
    return *replica_;
}

void LiveInference::predictionLoop(const std::stop_token& stop) {
    useOneTorchThread();
    std::optional<PendingRequest> pending;
    for (;;) {
        const std::uint64_t seen = live_.version();
        if (stop.stop_requested()) return;
        std::optional<AskModel> next;
        {
            const std::lock_guard lock(mutex_);
            next = std::exchange(request_, std::nullopt);
        }
        try {
            if (next) pending = makePending(*std::move(next));
            if (pending && respond(*pending)) pending.reset();
        } catch (const std::exception& error) {
            if (pending) publish(*pending, Rank{kNone}, 0, {}, error.what());
            pending.reset();
        }
        const auto now = Clock::now();
        live_.waitForChange(seen, !pending                    ? now + std::chrono::hours(1)
                                  : now < pending->freshUntil ? pending->freshUntil
                                                              : pending->deadline);
    }
}

LiveInference::PendingRequest LiveInference::makePending(AskModel request) {
    live_.requestSnapshots();
    PendingRequest pending{std::move(request),
                           live_.state(),
                           {},
                           Clock::now() + kFreshWeightsTimeout,
                           Clock::now() + timeouts().workerModels};
    for (int rank = 0; rank < pending.model.workerModels; ++rank) pending.ranks.push_back(Rank{rank});
    if (pending.ranks.empty()) pending.ranks.push_back(Rank{kNone});
    return pending;
}

bool LiveInference::respond(PendingRequest& pending) {
    if (!pending.model.info) return respondWithoutRun(pending), true;
    if (pending.model.info->spec.weights.modelled)
        return publish(pending, Rank{kNone}, 0, {}, kShapeOnlyMessage), true;
    // Once the run has ended, only the global model is left.
    if (pending.ranks.front().value != kNone && live_.state().workerModels == 0)
        pending.ranks = {Rank{kNone}};
    const bool needsFresh = Clock::now() < pending.freshUntil;
    std::erase_if(pending.ranks, [&](Rank rank) {
        const LiveModel::SnapshotPtr snapshot = live_.snapshotOf(rank, needsFresh);
        if (!snapshot) return false;
        respondWith(pending, rank, snapshot);
        return pending.responded = true;
    });
    if (pending.ranks.empty()) return true;
    if (Clock::now() < pending.deadline) return false;
    if (pending.responded) return true;
    // Ranks that are paused mid-step or have exited cannot take a snapshot.
    if (const LiveModel::SnapshotPtr snapshot = live_.snapshotOf(Rank{kNone}, false))
        respondWith(pending, Rank{kNone}, snapshot);
    else
        publish(pending, Rank{kNone}, 0, {}, whyNoModel(pending.model));
    return true;
}

void LiveInference::respondWith(const PendingRequest& pending, Rank rank,
                                const LiveModel::SnapshotPtr& snapshot) {
    const LiveModel::RunInfo& info = *pending.model.info;
    try {
        const Replica& model = predictionModel_.load(info.plan, snapshot);
        if (!info.plan.input.isSequence())
            return publish(pending, rank, snapshot->step, classProbabilities(model, pending.request.sample),
                           {});
        const SequenceText texts(info.spec.data, info.data ? info.data->alphabet : std::u32string());
        Continuation next = goOn(model, texts.read(pending.request.text), texts.continuation(), texts.draws(),
                                 Clock::now() + kGenerationTimeout);
        publish(pending, rank, snapshot->step, std::move(next.shares), texts.write(next.symbols));
    } catch (const BadInput& problem) {
        publish(pending, rank, snapshot->step, {}, problem.what());
    }
}

void LiveInference::respondWithoutRun(const PendingRequest& pending) {
    const std::string file =
        pending.model.settings ? pending.model.settings->weights.startFrom : std::string();
    if (file.empty()) return publish(pending, Rank{kNone}, 0, {}, whyNoModel(pending.model));
    try {
        if (startRun_ != pending.model.run) {
            startModel_ = readModel(file, pending.model.settings);
            startWeights_ = std::make_shared<const LiveModel::Snapshot>(
                LiveModel::Snapshot{0, std::move(startModel_->weights)});
            startRun_ = pending.model.run;
        }
        if (startModel_->plan.input.isSequence())
            return publish(pending, Rank{kNone}, 0, {}, whyNoModel(pending.model));
        publish(pending, Rank{kNone}, 0,
                classProbabilities(predictionModel_.load(startModel_->plan, startWeights_),
                                   pending.request.sample),
                {});
    } catch (const BadInput& problem) {
        publish(pending, Rank{kNone}, 0, {}, problem.what());
    }
}

void LiveInference::publish(const PendingRequest& pending, Rank rank, std::int32_t step,
                            std::vector<float> probabilities, std::string text) {
    ModelAnswered event;
    event.stamp.run = pending.model.run;
    event.stamp.rank = rank;
    event.question = pending.request.question;
    event.step = step;
    event.shares = std::move(probabilities);
    event.text = std::move(text);
    sink_.publish(std::move(event));
}

void LiveInference::evaluationLoop(const std::stop_token& stop) {
    useOneTorchThread();
    setpriority(PRIO_PROCESS, 0, 5);  // per thread on Linux; training comes first
    for (;;) {
        {
            std::unique_lock lock(mutex_);
            if (!evaluationSignal_.wait(lock, stop, [this] { return evaluationRequested_; })) return;
            evaluationRequested_ = false;
        }
        ModelExamined result;
        try {
            result = evaluateTestSet(stop);
        } catch (const std::exception& error) {
            result.problem = error.what();
        }
        if (stop.stop_requested()) return;
        result.stamp.run = live_.state().run;
        sink_.publish(std::move(result));
    }
}

ModelExamined LiveInference::evaluateTestSet(const std::stop_token& stop) {
    live_.requestSnapshots();
    const LiveModel::State model = live_.state();
    if (!model.info) throw BadInput(Problem{"", whyNoModel(model)});
    if (model.info->spec.weights.modelled) throw BadInput(Problem{"", kShapeOnlyMessage});
    if (!model.info->data) throw BadInput(Problem{"", "This run has no test set."});
    // If replicas differ, this uses the last evaluated global model, or worker 0's until there is one.
    LiveModel::SnapshotPtr snapshot = live_.snapshotOf(Rank{kNone}, false);
    const bool evaluated = model.workerModels > 0 && snapshot && snapshot->step > 0;
    const Rank rank{model.workerModels > 0 && !evaluated ? 0 : kNone};
    const auto until = Clock::now() + kFreshWeightsTimeout;
    while (!evaluated && Clock::now() < until) {
        const std::uint64_t seen = live_.version();
        if (const LiveModel::SnapshotPtr newer = live_.snapshotOf(rank, true)) {
            snapshot = newer;
            break;
        }
        live_.waitForChange(seen, until);
    }
    if (!snapshot) throw BadInput(Problem{"", whyNoModel(model)});
    auto result = examine(evaluationModel_.load(model.info->plan, snapshot), model.info->data->test, stop);
    if (!result) return {};
    result->stamp.rank = rank;
    result->step = snapshot->step;
    return *std::move(result);
}

}  // namespace rondo
