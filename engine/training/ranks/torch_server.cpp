#include "engine/training/ranks/torch_server.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "engine/algorithms/compression/tally.h"
#include "engine/algorithms/server_clock.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/results/time_split.h"
#include "engine/training/checkpoint/rank_states.h"

namespace rondo {

namespace {

/// Prefix of the gradients in a server's state that wait for their update.
constexpr const char* kPendingGradient = "own.pending.";

std::string pendingGradientName(Rank worker, std::int64_t step) {
    return kPendingGradient + std::to_string(worker.value) + '.' + std::to_string(step);
}

}  // namespace

TorchServer::TorchServer(SharedRun& shared, Rank rank)
    : shared_(shared),
      rank_(rank),
      sequence_{shared.run, rank},
      lane_(shared.runtime, sequence_, Lane::Compute, hasDeviceTimes(shared) ? nullSink_ : shared.sink),
      optimizer_(makeOptimizer(updateRule(shared.spec))),
      startsWith_(static_cast<std::size_t>(shared.spec.workers), shared.start.step.value),
      answers_(startsWith_.size()),
      virtualTime_(dynamic_cast<const VirtualRuntime*>(&shared.runtime)) {
    shared.runtime.observe(rank, Lane::Compute, &lane_);
    for (std::size_t worker = 0; worker < shared.ownStarts.size(); ++worker)
        startsWith_[worker] = shared.ownStarts[worker].step.value;
    const auto [begin, end] = chunkOf(shared.model.trainedParameters(), servers(), index());
    elements_ = static_cast<std::size_t>(end - begin);
    statistics_ = RunningStatistics(shared.model).within({begin, end});
    if (shared.spec.weights.modelled) return;
    // The same weights as every worker has at the beginning; none is sent.
    const std::vector<float> drawn =
        shared.initial.empty() ? firstWeights(shared.spec, shared.model) : std::vector<float>();
    const auto shard = (drawn.empty() ? shared.initial : std::span(drawn))
                           .subspan(static_cast<std::size_t>(shared.model.frozenParameters() + begin))
                           .first(elements_);
    weights_ = torch::empty({end - begin});
    std::copy(shard.begin(), shard.end(), weights_.data_ptr<float>());
    if (shared.clients)
        clients_ = std::make_unique<ClientRegistry>(
            shared, sequence_, [this](FunctionRef<void(std::span<float>)> rule) { change(rule); });
}

TorchServer::~TorchServer() {
    shared_.runtime.observe(rank_, Lane::Compute, nullptr);
}

void TorchServer::serve() {
    if (const auto* federated = std::get_if<Federated>(&shared_.algorithm))
        return federated->serve(*this, *clients_);
    std::get<std::unique_ptr<DataParallelAlgorithm>>(shared_.algorithm)->serve(*this);
}

Values TorchServer::weights() {
    if (!weights_.defined()) return Values::counted(elements_);
    return std::span(weights_.data_ptr<float>(), elements_);
}

std::vector<float> TorchServer::copyOfWeights() {
    const std::lock_guard lock(weightsMutex_);
    const auto shard = weights().floats();
    return {shard.begin(), shard.end()};
}

RankState TorchServer::state(bool floats) const {
    RankState state;
    state.stepsDone = shared_.start.step.value + updates_;
    if (!floats || !weights_.defined()) return state;
    const float* first = weights_.data_ptr<float>();
    state.floats.emplace_back("weights", std::vector<float>(first, first + weights_.numel()));
    optimizer_->save(state);
    if (clients_) clients_->save(state);
    return state;
}

void TorchServer::restore(const RankState& state) {
    if (!weights_.defined()) return;
    takeWeights(state, {weights_.data_ptr<float>(), elements_});
    optimizer_->restore(state, weights_.numel());
    if (clients_) clients_->restore(state);
    std::ranges::copy_if(state.floats, std::back_inserter(savedGradients_.floats),
                         [](const auto& entry) { return entry.first.starts_with(kPendingGradient); });
    StateReader reader(state, kAnswered);
    for (std::size_t worker = 0; worker < startsWith_.size(); ++worker) {
        const std::string name = std::to_string(worker);
        const std::int64_t answered = reader.count(name, 0).value_or(startsWith_[worker]);
        if (answered > firstStep().value)
            throw BadInput(Problem{kAnswered + name, std::to_string(answered) + ", expected at most " +
                                                         std::to_string(firstStep().value)});
        startsWith_[worker] = answered;
    }
}

std::pair<RankState, RankFigures> TorchServer::snapshot() const {
    RankState state = this->state(true);
    // Only SSP needs them: every other worker saves the push whose reply it still awaits.
    const bool savesPending = clock_ && weights_.defined() && traitsOf(shared_.spec).maxStaleness > 0;
    for (Rank worker{0}; savesPending && worker.value < workers(); ++worker.value)
        clock_->forEachPending(worker, [&](std::int64_t step, std::span<const float> gradient) {
            state.floats.emplace_back(pendingGradientName(worker, step),
                                      std::vector<float>(gradient.begin(), gradient.end()));
        });
    return {std::move(state), figures()};
}

std::span<const float> TorchServer::savedGradient(Rank worker, std::int64_t step) const {
    if (savedGradients_.floats.empty()) return {};
    return StateReader(savedGradients_, "")
        .floats(pendingGradientName(worker, step), static_cast<std::int64_t>(elements_))
        .value_or(std::span<const float>());
}

std::unique_lock<std::mutex> TorchServer::guard() const {
    return shared_.runtime.virtualTime() ? std::unique_lock<std::mutex>() : std::unique_lock(mutex_);
}

void TorchServer::await(FunctionRef<void(Communicator&)> receive) {
    lane_.beginExchange(communicator());
    if (waitStarts_.empty()) {
        const auto guarded = guard();
        noteWaitStart();
    }
    receive(communicator());
    const auto guarded = guard();
    waited_ += lane_.endExchange(Phase::Wait);
}

void TorchServer::answer(FunctionRef<void(Communicator&)> send) {
    std::vector<std::pair<SendState, std::pair<RankState, RankFigures>>> due;
    {
        const auto guarded = guard();
        lane_.exchange(communicator(), Phase::Synchronise, send);
        lane_.flush();
        noteWaitStart();
        std::erase_if(wanted_, [&](auto& wanted) {
            if (!hasAnsweredUpTo(wanted.first)) return false;
            due.emplace_back(std::move(wanted.second), stateAt(wanted.first));
            return true;
        });
    }
    for (auto& [sendState, both] : due) sendState(std::move(both.first), std::move(both.second));
}

bool TorchServer::hasAnsweredUpTo(Step border) const {
    if (overlapsSteps(shared_.spec)) return true;  // the workers wait, so nothing is in flight
    const std::int64_t steps = border.value - firstStep().value;
    return updates_ >= steps && answered_ >= steps;
}

void TorchServer::sendStateAt(Step border, const SendState& send) {
    std::optional<std::pair<RankState, RankFigures>> now;
    {
        const auto guarded = guard();
        if (hasAnsweredUpTo(border))
            now = stateAt(border);
        else
            wanted_.emplace_back(border, send);
    }
    if (now) send(std::move(now->first), std::move(now->second));
}

void TorchServer::noteWaitStart() {
    std::int64_t most = 0, least = std::numeric_limits<std::int64_t>::max();
    for (const Answers& answers : answers_) {
        most = std::max(most, answers.count);
        least = std::min(least, answers.count);
    }
    answered_ = least;
    waitStarts_[most] = {shared_.runtime.now(), waited_, lane_.transferSeconds(),
                         virtualTime_ ? virtualTime_->card(rank_) : CardTimes{}};
    // States are wanted of recent borders only.
    constexpr std::size_t kMost = 1024;
    if (waitStarts_.size() > kMost) waitStarts_.erase(waitStarts_.begin());
}

void TorchServer::update(std::span<const float> gradient, std::span<const float> statistics,
                         std::int64_t step, double factor) {
    const auto guarded = guard();
    ++updates_;
    const bool computes = weights_.defined() && !replays();
    const auto work = [&] {
        if (!computes) return;
        // from_blob takes no constant memory; the optimiser only reads it.
        const torch::Tensor view = torch::from_blob(const_cast<float*>(gradient.data()),
                                                    {static_cast<std::int64_t>(gradient.size())});
        const std::lock_guard lock(weightsMutex_);
        optimizer_->update(weights_, view, factor * shared_.rates.factor(step));
        statistics_.scatter(statistics, weights().floats());
    };
    const Picoseconds begin = shared_.runtime.now(), modelled = shared_.costs.update(rank_) / servers();
    const auto charge = [&] {
        shared_.runtime.charge(modelled);
        // The update of a federated server takes no modelled time.
        if (shared_.spec.cluster.paced && !clients_) pacer_.pace(begin, modelled);
    };
    lane_.span(Phase::Update, [&] {
        computeTensors(shared_.runtime, computes ? flopsOfUpdate(std::ssize(gradient)) : 0, work, charge);
    });
}

void TorchServer::decompress(double flops) {
    const Picoseconds modelled = shared_.costs.compression(rank_, flops);
    if (modelled.count() == 0 || !hasModelledCompute(shared_.spec)) return;
    const auto guarded = guard();
    lane_.span(Phase::Compress, [&] {
        shared_.runtime.charge(modelled);
        if (shared_.spec.cluster.paced) pacer_.pace(shared_.runtime.now(), modelled);
    });
}

void TorchServer::change(FunctionRef<void(std::span<float>)> rule) {
    const auto guarded = guard();
    ++updates_;
    lane_.span(Phase::Update, [&] {
        const std::lock_guard lock(weightsMutex_);
        rule({weights_.data_ptr<float>(), elements_});
    });
}

void TorchServer::noteStaleness(Rank worker, std::int64_t updates) {
    if (shared_.sink.wantsSamples()) {
        GradientApplied event;
        event.stamp = sequence_.stamp(nanosecondsOf(shared_.runtime.now()));
        event.worker = worker;
        event.staleness = updates;
        shared_.sink.publish(event);
    }
    const auto guarded = guard();
    const auto place = static_cast<std::size_t>(updates);
    if (staleness_.size() <= place) staleness_.resize(place + 1);
    ++staleness_[place];
    ++applied_[worker.index()];
}

void TorchServer::noteAnswer(Rank worker, std::int64_t updates) {
    const auto guarded = guard();
    Answers& answers = answers_[worker.index()];
    ++answers.count;
    answers.latest.push_back(updates);
    // States are wanted of recent borders only.
    constexpr std::size_t kMost = 1024;
    if (answers.latest.size() > kMost) answers.latest.pop_front();
}

void TorchServer::noteTrained(Rank worker, std::int64_t samples) {
    const auto guarded = guard();
    if (shared_.spec.runOn == RunOn::Lab) trainedSamples_[worker] += samples;
}

void TorchServer::noteClockSpread(std::int64_t most) {
    const auto guarded = guard();
    clockSpread_ = most;
}

void TorchServer::noteJudged(const GradientsJudged& judged) {
    if (shared_.sink.wantsSamples()) {
        UpdatesJudged event;
        event.stamp = sequence_.stamp(nanosecondsOf(shared_.runtime.now()));
        event.step = static_cast<std::int32_t>(firstStep().value + updates_);
        event.leftOut = judged.leftOut;
        const double length = std::sqrt(squaredLength(judged.mean));
        for (std::size_t i = 0; i < judged.workers.size(); ++i) {
            event.workers.push_back(judged.workers[i].value);
            event.lengths.push_back(static_cast<float>(judged.lengths[i]));
            const std::span<const float> own = judged.gradients[i];
            const double dot = sumOf(own.size(), [&](std::size_t k) {
                return static_cast<double>(own[k]) * static_cast<double>(judged.mean[k]);
            });
            event.cosines.push_back(static_cast<float>(dot / (judged.lengths[i] * length)));
        }
        shared_.sink.publish(event);
    }
    if (!judged.choosesUpdates) return;
    const auto guarded = guard();
    judged_.resize(startsWith_.size());
    for (std::size_t i = 0; i < judged.workers.size(); ++i) {
        JudgedUpdates& worker = judged_[judged.workers[i].index()];
        ++worker.all;
        worker.leftOut += judged.leftOut[i];
    }
}

double TorchServer::heldOutLoss(std::span<const float> weights) {
    if (!heldOut_) heldOut_ = std::make_unique<HeldOutLoss>(shared_);
    return heldOut_->with(weights);
}

RankFigures TorchServer::figures() const {
    RankFigures figures = before_;
    figures.transferSeconds = transferSecondsOf(before_) + lane_.transferSeconds();
    for (std::size_t p = 0; p < kBuiltInPhases; ++p) figures.phaseSeconds[p] += lane_.seconds()[p];
    for (const Lane lane : {Lane::Compute, Lane::Communication})
        for (const auto& [to, traffic] : shared_.runtime.meter(rank_, lane).sentTo())
            figures.sentTo[to] += traffic;
    if (figures.staleness.size() < staleness_.size()) figures.staleness.resize(staleness_.size());
    for (std::size_t i = 0; i < staleness_.size(); ++i) figures.staleness[i] += staleness_[i];
    figures.clockSpread = std::max(figures.clockSpread, clockSpread_);
    figures.judged.resize(std::max(figures.judged.size(), judged_.size()));
    for (std::size_t i = 0; i < judged_.size(); ++i) {
        figures.judged[i].all += judged_[i].all;
        figures.judged[i].leftOut += judged_[i].leftOut;
    }
    figures.trainedSamples = trainedSamples_;
    if (clients_) clients_->describe(figures);
    return figures;
}

std::int64_t TorchServer::updatesIn(std::size_t worker, std::int64_t answers) const {
    const Answers& given = answers_[worker];
    const std::int64_t place = static_cast<std::int64_t>(given.latest.size()) - 1 - (given.count - answers);
    if (answers == 0 || place < 0) return startsWith_[worker];
    return given.latest.at(static_cast<std::size_t>(place));
}

std::pair<RankState, RankFigures> TorchServer::atBorder(Step border) {
    const auto guarded = guard();
    return stateAt(border);
}

std::pair<RankState, RankFigures> TorchServer::stateAt(Step border) {
    RankState state = this->state(true);
    RankFigures figures = this->figures();
    if (clients_) {
        // A federated server waits at the border for all workers, and its state has these totals.
        figures.clients.clear();
        figures.aggregators.clear();
        figures.judged.clear();
        figures.faults.clear();
        return {std::move(state), std::move(figures)};
    }
    if (overlapsSteps(shared_.spec)) return {std::move(state), std::move(figures)};
    const std::int64_t steps = border.value - firstStep().value;
    if (const auto after = waitStarts_.upper_bound(steps); after != waitStarts_.begin()) {
        const WaitStart& start = std::prev(after)->second;
        figures.phaseSeconds[static_cast<std::size_t>(Phase::Wait)] -= secondsOf(waited_ - start.waited);
        figures.transferSeconds = transferSecondsOf(before_) + start.transferSeconds;
        if (virtualTime_) {
            addCard(state, start.card);
            state.counts.emplace_back(kServerGoesOn, start.at.count());
        }
    }
    for (const auto& [to, sent] : shared_.runtime.meter(rank_, Lane::Compute).sentTo()) {
        // All messages have the same size: the server's shard.
        const std::int64_t since = std::max<std::int64_t>(0, sent.messages - steps);
        LinkTraffic& traffic = figures.sentTo.at(to);
        traffic.payloadBytes -= sent.payloadBytes / sent.messages * since;
        traffic.wireBytes -= sent.wireBytes / sent.messages * since;
        traffic.messages -= since;
    }
    for (std::size_t worker = 0; worker < answers_.size(); ++worker)
        if (const std::int64_t updates = updatesIn(worker, steps); updates < border.value)
            state.counts.emplace_back(kAnswered + std::to_string(worker), updates);
    return {std::move(state), std::move(figures)};
}

}  // namespace rondo
