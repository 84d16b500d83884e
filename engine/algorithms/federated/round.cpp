#include "engine/algorithms/federated/round.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <stdexcept>
#include <utility>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/compression/tally.h"
#include "engine/algorithms/federated/phone_run.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/algorithms/updates/aggregation.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/gradient_clipping.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Answers of a round are kept, to be compared with their mean, only if they take no more memory than this.
constexpr std::size_t kMostKept = 256'000'000;
/// The most samples with which a client can train in a round, counted in each pass.
constexpr std::int64_t kMostTrainedSamples = 1'000'000'000'000;

double cosineOf(std::span<const float> a, std::span<const float> b) {
    const double dot =
        sumOf(a.size(), [&](std::size_t i) { return static_cast<double>(a[i]) * static_cast<double>(b[i]); });
    return dot / std::sqrt(squaredLength(a) * squaredLength(b));
}

}  // namespace

RoundServer::RoundServer(Server& server, ClientRoster& roster, const RunSpec& spec, const ModelPlan& model)
    : server_(server),
      roster_(roster),
      spec_(spec),
      averaging_(std::get_if<FederatedAlgorithm>(&spec_.algorithm)),
      pipeline_(spec, model),
      scaffold_(traitsOf(spec).correction == ClientCorrection::Scaffold),
      nova_(traitsOf(spec).correction == ClientCorrection::Nova),
      inVirtualTime_(spec.runOn == RunOn::Virtual),
      masks_(usesSecureAggregation(spec.privacy)),
      chosen_(chosenPerRound(*clientsOf(spec))),
      workers_(server.workers()),
      apart_(ranksAreProcesses(spec) && (scaffold_ || methodOf(spec.compression).copiesKept > 0 ||
                                         clientsAreProcesses(spec) || withholdsOthersSamples(spec))),
      hasOwnData_(static_cast<std::size_t>(workers_)),
      refused_(hasOwnData_.size()),
      training_(hasOwnData_.size(), kNone),
      present_(workers_),
      round_(server.firstStep().value) {
    if (traitsOf(spec).siteRounds > 0) sites_.emplace(spec, roster_.siteModels());
    if (!scaffold_) return;
    control_.emplace(roster_.samples());
    // If the membership changes, clients move to other workers and start without memory.
    if (!roster_.clientsResumed()) std::ranges::fill(roster_.remembered("control"), 0.0f);
}

void RoundServer::registerWorkers() {
    awaitAll();
    std::vector<Rank> owners;
    for (const Rank worker : idle_)
        if (hasOwnData_[worker.index()]) owners.push_back(worker);
    roster_.othersDataAt(owners);
    if (!control_) return;
    if (!owners.empty() && roster_.clientsResumed())
        throw std::runtime_error(
            "the checkpoint's control variates belong to the run's data, but a machine has joined with data "
            "of "
            "its own; let it join without local data, or start a new run with model.start_from");
    for (const Rank worker : owners)
        for (const std::int64_t client : clientsAt(worker, spec_)) control_->setUnknown(client);
}

bool RoundServer::chooseRandomness() {
    if (!std::holds_alternative<DifferentialPrivacySpec>(spec_.privacy)) return false;
    secure_ = usesSecureNoise(spec_, std::ranges::count(hasOwnData_, true) > 0);
    roster_.notice(secure_ ? Notice::Kind::Information : Notice::Kind::Warning, describeRandomness(secure_));
    return secure_;
}

void RoundServer::awaitAll() {
    while (static_cast<int>(idle_.size()) < present_) receiveNext();
}

bool RoundServer::awaitWorkers() {
    awaitAll();
    return present_ > 0;
}

void RoundServer::run(ClientTimeline& timeline) {
    ClientFaults& faults = timeline.faults();
    while (awaitWorkers()) {
        answers_ = std::move(roster_.rounds().inFlight);
        if (!inVirtualTime_) timeline.setTime(roster_.now());
        for (const FaultSpec& fault : roster_.takeInjectedFaults()) faults.add(fault, timeline.now());
        faults.startRound(round_, timeline.now());
        roster_.tellFaults(faults.takeBegun(timeline.now() + Picoseconds{1}, round_));

        RoundPlan plan = timeline.next();
        askRemoteClients(plan);
        if (!carryOut(plan, faults)) return;
        if (!inVirtualTime_) timeline.setTime(roster_.now());
        roster_.tellFaults(faults.takeBegun(timeline.now(), round_));
        RoundsState state{timeline.state(), {}};
        // Any other update that is left belongs to a task that a fault has ended.
        for (const ClientTask& task : state.timeline.away)
            if (task.answers()) state.inFlight.insert(answers_.extract(idOf(task)));
        roster_.completeRound(std::move(state), secure_);
        ++round_;
        endRound();
    }
    if (sites_) roster_.tellFinalAverage(timeline.siteUploads());
}

void RoundServer::askRemoteClients(RoundPlan& plan) {
    std::vector<std::int64_t> chosen;
    for (const ClientTask& task : plan.begins)
        if (task.answers()) chosen.push_back(task.client);
    roster_.announce(chosen);
    remote_ =
        roster_.askRemoteClients({round_, server_.weights().floats(), server_.learningRate(round_), chosen});
    if (remote_) applyRemoteRound(plan, *remote_, roster_.now() - picosecondsOf(remote_->seconds));
}

void RoundServer::receiveNext() {
    const auto within = [](Picoseconds duration, Picoseconds limit) {
        return std::max(Picoseconds{0}, std::min(duration, limit));
    };
    server_.await([&](Communicator& comm) {
        TimedAnswer note;
        const auto& [message, durations] = note;
        const Rank from = comm.receiveAny(kRequest, [&](Rank, ReceivedBytes bytes) {
            if (bytes.size() != sizeof(WorkerMessage) && bytes.size() != sizeof note)
                throw CommError(CommError::Kind::WrongSize, "a worker sent a request of the wrong size");
            std::copy(bytes.begin(), bytes.end(), std::as_writable_bytes(std::span(&note, 1)).begin());
        });
        training_[from.index()] = kNone;  // it knows by now whether its last answer was accepted
        if (message.task == WorkerMessage::kGoodbye) {
            --present_;
            return;
        }
        idle_.push_back(from);
        hasOwnData_[from.index()] = message.hasOwnData != 0;
        if (message.task < 0) return;
        const auto begun = begun_.find(message.task);
        if (begun == begun_.end())
            throw CommError(CommError::Kind::WrongPeer, "worker " + std::to_string(from.value) +
                                                            " sent an update for a task it was not assigned");
        const std::size_t elements = server_.weights().size();
        Answer answer;
        const bool possible = isPossible(message);
        if (possible) answer.done = message.done;
        answer.begin = begun->second.since;
        answer.bytesUp = comm.receive(
            from, kAnswer, [&](ReceivedBytes bytes) { answer.update = pipeline_.decode(bytes, elements); });
        if (scaffold_) {
            answer.control.resize(elements);
            receiveInto(comm, from, kControl, std::as_writable_bytes(std::span(answer.control)));
            answer.bytesUp += static_cast<std::int64_t>(elements * sizeof(float));
        }
        const std::int64_t client = message.task % kTaskIdsPerRound;
        const bool broken = begun->second.broken;
        answer.norm = broken || masked_ ? std::numeric_limits<double>::quiet_NaN()
                                        : std::sqrt(squaredLength(answer.update.values));
        const bool finite = masked_
                                ? message.done.steps != WorkerMessage::kNonFinite
                                : std::isfinite(answer.norm) && std::isfinite(squaredLength(answer.control));
        if (masked_ && !finite && std::holds_alternative<DifferentialPrivacySpec>(spec_.privacy))
            roster_.notice(Notice::Kind::Warning,
                           "A machine withheld a non-finite update instead of sending "
                           "zeros, so ε may not hold for this run.");
        answer.diverged = !finite && !broken && !pipeline_.isAttacker(client);
        answer.refused =
            !possible || broken || !finite || (masked_ && masked_->samplesOf(client) != message.done.own);
        answer.returned = roster_.now();
        answer.received = answer.begin + within(durations.download, answer.returned - answer.begin);
        answer.trained = durations.training.count() > 0
                             ? answer.received + within(durations.training, answer.returned - answer.received)
                             : answer.returned;
        keep(from, begun, std::move(answer));
    });
}

void RoundServer::keep(Rank worker, Tasks::iterator task, Answer answer) {
    refused_[worker.index()] = answer.refused ? 1 : 0;
    training_[worker.index()] = task->first % kTaskIdsPerRound;
    server_.noteTrained(worker, answer.done.samples);
    answers_.emplace(task->first, std::move(answer));
    begun_.erase(task);
}

bool RoundServer::isPossible(const WorkerMessage& message) const {
    // An answer's weight in the mean depends on the numbers that the worker sent.
    const std::int64_t known = roster_.samples()[static_cast<std::size_t>(message.task % kTaskIdsPerRound)];
    const auto counts = [](std::int64_t number) { return number >= 0 && number <= kMostTrainedSamples; };
    const ClientWork& done = message.done;
    const bool own = message.hasOwnData != 0 ? done.own > 0 && counts(done.own) : done.own == known;
    return own && counts(done.samples) && counts(done.steps);
}

bool RoundServer::mayTrain(Rank worker, std::int64_t client) const {
    // Workers of one process share the clients' memory, so the last worker of this client must have finished
    // with it.
    for (std::size_t other = 0; other < training_.size(); ++other)
        if (training_[other] == client && other != worker.index()) return false;
    if (masked_ && masked_->keeperOf(client) != worker) return false;
    const Rank home{static_cast<std::int32_t>(homeOf(client, workers_))};
    return home == worker || !(apart_ || hasOwnData_[home.index()] || hasOwnData_[worker.index()]);
}

bool RoundServer::giveNext(Rank worker, std::vector<const ClientTask*>& tasks) {
    const auto next = std::find_if(tasks.begin(), tasks.end(),
                                   [&](const ClientTask* task) { return mayTrain(worker, task->client); });
    if (next == tasks.end()) return false;
    const ClientTask& task = **next;
    tasks.erase(next);
    give(worker, task);
    return true;
}

void RoundServer::give(Rank worker, const ClientTask& task) {
    begun_[idOf(task)] = {roster_.now(), task.broken};
    ServerMessage order{.task = idOf(task), .client = task.client, .round = task.round, .withModel = 1};
    if (!inVirtualTime_) order.withModel = ServerMessage::kModelAndTiming;
    order.refused = std::exchange(refused_[worker.index()], 0);
    order.setTerms(terms_);
    server_.answer([&](Communicator& comm) {
        sendNote(comm, worker, kOrder, order);
        comm.sendBuffered(worker, sites_ ? parcelOf(sites_->modelOf(task.client), kModel)
                                         : parcelFrom(server_.weights(), kModel));
        if (scaffold_) comm.sendBuffered(worker, parcelOf(roster_.remembered("control"), kControl));
    });
}

bool RoundServer::carryOut(const RoundPlan& plan, const ClientFaults& faults) {
    if (!inVirtualTime_) roster_.awaitTime(plan.starts);
    aggregator_.reset();
    diverged_.clear();
    added_ = 0;
    weights_ = 0;
    gradients_ = 0;
    all_ = {};
    counted_.clear();
    if (sites_) sites_->beginRound(server_.weights().floats());
    if (masks_) formCohort(plan);
    terms_ = {.number = round_, .cohort = masks_ ? std::ssize(plan.begins) : plan.sampled, .secure = secure_};
    aggregator_ = makeAggregator(
        spec_, server_.weights().size(), terms_,
        [this](std::span<const float> change) { return lossAfter(change); }, masked_ ? &*masked_ : nullptr);
    if (masked_) terms_.samples = masked_->samples();

    // Clients whose answers are lost needn't be trained.
    std::vector<const ClientTask*> tasks;
    for (const ClientTask& task : plan.begins)
        if (task.answers()) tasks.push_back(&task);
    while (!tasks.empty() || !begun_.empty()) {
        std::erase_if(idle_, [&](Rank worker) { return giveNext(worker, tasks); });
        if (present_ == 0) return false;
        receiveNext();
        if (!pipeline_.attackersCollude()) addReady(plan);
    }
    if (pipeline_.attackersCollude()) agreeOnLies(plan);
    addReady(plan);
    if (!inVirtualTime_) awaitDelayed(plan, faults);
    changeModel(plan);
    if (inVirtualTime_) roster_.awaitTime(plan.ends);
    tellReturns(plan);
    roster_.tell(plan.siteTransfers, round_);
    return true;
}

void RoundServer::awaitDelayed(const RoundPlan& plan, const ClientFaults& faults) {
    auto next = counted_.begin();
    for (const ClientTask& task : plan.returns) {
        if (!task.answers() || next == counted_.end()) continue;
        ClientReturned& told = (next++)->told;
        // The wait for a free worker counts as the download.
        const Picoseconds download = std::max<Picoseconds>(told.begin - task.begin, Picoseconds{1});
        const TaskEnds ends =
            faults.endsOf(task.client, task.begin, {download, told.stamp.at - told.begin, {}});
        // The delay lengthens the training.
        told.trained = std::max(told.received, told.trained + nanosecondsOf(ends.returned) - told.stamp.at);
        told.stamp.at = nanosecondsOf(ends.returned);
        roster_.awaitTime(ends.returned);
    }
}

void RoundServer::formCohort(const RoundPlan& plan) {
    masked_.reset();
    std::vector<std::int64_t> clients;
    std::vector<Rank> keepers;
    std::map<Rank, int> toTrain;
    for (const ClientTask& task : plan.begins) {
        // Of the workers that may train it, the one with the least to do.
        std::optional<Rank> keeper;
        for (const Rank worker : idle_)
            if (mayTrain(worker, task.client) && (!keeper || toTrain[worker] < toTrain[*keeper]))
                keeper = worker;
        toTrain[*keeper] += task.answers() ? 1 : 0;
        clients.push_back(task.client);
        keepers.push_back(*keeper);
    }
    idle_.clear();
    masked_.emplace(server_, std::move(clients), std::move(keepers));
}

Aggregator::Result RoundServer::aggregate() {
    if (masked_) awaitAll();
    Aggregator::Result result = aggregator_->take();
    if (masked_ && masked_->revealed()) idle_.clear();  // the workers have been given an order
    if (result.failure.empty()) return result;
    for (Counted& one : counted_)
        if (one.told.outcome == ClientReturned::Outcome::Counted)
            one.told.outcome = ClientReturned::Outcome::Masked;
    roster_.notice(Notice::Kind::Warning, "The updates of round " + std::to_string(round_ + 1) +
                                              " were discarded: " + result.failure + ".");
    return result;
}

void RoundServer::addReady(const RoundPlan& plan) {
    for (; added_ < plan.returns.size(); ++added_) {
        const ClientTask& task = plan.returns[added_];
        if (!task.answers()) continue;
        const auto answer = answers_.find(idOf(task));
        if (answer == answers_.end()) return;
        add(task, std::move(answer->second));
        answers_.erase(answer);
    }
}

void RoundServer::agreeOnLies(const RoundPlan& plan) {
    std::vector<Answer*> lies;
    std::vector<std::vector<float>*> updates;
    std::int64_t all = 0;
    for (const ClientTask& task : plan.returns) {
        const auto answer = answers_.find(idOf(task));
        if (!task.answers() || answer == answers_.end() || answer->second.refused) continue;
        ++all;
        if (!pipeline_.isAttacker(task.client)) continue;
        lies.push_back(&answer->second);
        updates.push_back(&answer->second.update.values);
    }
    pipeline_.collude(updates, all);
    for (Answer* lie : lies) lie->norm = std::sqrt(squaredLength(lie->update.values));
}

void RoundServer::add(const ClientTask& task, Answer answer) {
    Counted counted;
    ClientReturned& told = counted.told;
    told.samples = answer.done.own;
    told.staleness = static_cast<std::int32_t>(round_ - task.round);
    told.bytesUp = answer.bytesUp;
    if (!secure_) {
        told.loss =
            answer.done.samples > 0 ? answer.done.lossSum / static_cast<double>(answer.done.samples) : 0;
        told.updateNorm = answer.norm;
    }
    if (answer.diverged) diverged_.push_back(task.client);
    told.begin = nanosecondsOf(answer.begin);
    told.received = nanosecondsOf(std::max(answer.received, answer.begin));
    told.trained = nanosecondsOf(std::max(answer.trained, answer.begin));
    told.stamp.at = nanosecondsOf(answer.returned);
    if (answer.refused) {
        told.outcome = ClientReturned::Outcome::Refused;
        counted_.push_back(std::move(counted));
        return;
    }
    // Also for large batches: a client with more samples than a batch represents all of them.
    const auto weight = static_cast<double>(answer.done.own);
    // Staleness reduces the change, not its weight: otherwise it would have no effect if all are equally old.
    double scale = 1 / std::sqrt(1.0 + told.staleness);
    const double gradients = gradientsIn(spec_, answer.done.steps, server_.learningRate(task.round));
    scale /= gradients;
    gradients_ += weight * gradients;
    pipeline_.statistics().scale(gradients, answer.update.values);  // FedNova normalises only the parameters
    aggregator_->add({task.client, answer.update.values, answer.update.masked, answer.done.own, scale});
    if (sites_) sites_->add(task.client, answer.update.values, answer.done.own);
    weights_ += weight;
    // An update from before a checkpoint has no control variate if SCAFFOLD was off then.
    if (control_ && !answer.control.empty()) control_->add(task.client, answer.done.own, answer.control);
    all_.samples += answer.done.samples;
    all_.steps += answer.done.steps;
    all_.lossSum += answer.done.lossSum;
    if (!secure_ &&
        static_cast<std::size_t>(chosen_) * answer.update.values.size() * sizeof(float) <= kMostKept)
        counted.change = std::move(answer.update.values);
    counted_.push_back(std::move(counted));
}

void RoundServer::changeModel(const RoundPlan& plan) {
    Aggregator::Result combined = aggregate();
    if (control_) control_->change(roster_.remembered("control"));
    std::vector<float>& mean = combined.mean;
    if (mean.empty() && !sites_) return roster_.change([](std::span<float>) {});
    auto out = combined.rejected.begin();
    for (Counted& one : counted_) {
        if (one.told.outcome == ClientReturned::Outcome::Refused) continue;
        if (!one.change.empty() && !mean.empty()) one.told.cosine = cosineOf(one.change, mean);
        if (out != combined.rejected.end() && *out++ != 0)
            one.told.outcome = ClientReturned::Outcome::LeftOut;
    }
    if (sites_) return averageSites(plan.averagesSites);
    const RunningStatistics& statistics = pipeline_.statistics();
    const std::vector<float> change = statistics.extract(mean);
    // An update that is still on its way must lead from the new statistics to its client's.
    for (auto& [task, late] : answers_) statistics.add(change, -1, late.update.values);
    std::vector<float> next = statistics.gather(server_.weights().floats());
    std::ranges::transform(next, change, next.begin(), std::plus());
    if (!averaging_) {
        if (spec_.clipNorm) clipGradient(mean, *spec_.clipNorm);
        return server_.update(mean, next, round_, 1);
    }
    if (nova_)
        for (float& value : mean) value *= static_cast<float>(gradients_ / weights_);
    roster_.change([&](std::span<float> weights) {
        applyServerRule(averaging_->server, weights, mean,
                        [&](const std::string& name, float first) -> std::vector<float>& {
                            return roster_.remembered(name, first);
                        });
        statistics.scatter(next, weights);
    });
}

void RoundServer::averageSites(bool isGlobal) {
    std::vector<float> mean = sites_->endRound();
    std::map<std::string, std::vector<float>> copies;
    const auto memory = [&](const std::string& name, float first) -> std::vector<float>& {
        std::vector<float>& kept = roster_.remembered(name, first);
        return isGlobal ? kept : copies.try_emplace(name, kept).first->second;
    };
    roster_.change([&](std::span<float> weights) {
        std::ranges::copy(sites_->globalModel(), weights.begin());
        if (mean.empty()) return;
        const RunningStatistics& statistics = pipeline_.statistics();
        const std::vector<float> change = statistics.extract(mean);
        statistics.setAside(weights, [&] { applyServerRule(averaging_->server, weights, mean, memory); });
        statistics.add(change, 1, weights);
    });
    if (isGlobal) sites_->reset();
}

double RoundServer::lossAfter(std::span<const float> change) {
    const std::span<const float> now = server_.weights().floats();
    std::vector<float> weights(now.begin(), now.end());
    // A client of a large batch sends a gradient.
    const double factor = averaging_ ? 1 : -server_.learningRate(round_);
    for (std::size_t i = 0; i < weights.size(); ++i)
        weights[i] += static_cast<float>(factor * static_cast<double>(change[i]));
    return server_.heldOutLoss(weights);
}

void RoundServer::tellReturns(const RoundPlan& plan) {
    const auto down =
        static_cast<std::int64_t>(server_.weights().size() * sizeof(float)) * (scaffold_ ? 2 : 1);
    auto next = counted_.begin();
    for (const ClientTask& task : plan.returns) {
        ClientReturned told;
        if (task.answers() && next != counted_.end()) {
            told = (next++)->told;
        } else {
            told.outcome = task.outcome;
            told.samples = roster_.samples()[static_cast<std::size_t>(task.client)];
        }
        ClientMessages messages{messagesEachWay(spec_), told.bytesUp > 0 ? messagesEachWay(spec_) : 0};
        told.bytesDown = down;
        const auto count = [&](const MaskTalk& talk) {
            messages.down += talk.twoWays;
            messages.up += talk.twoWays;
            told.bytesDown += talk.bytesDown;
            told.bytesUp += talk.bytesUp;
        };
        count(talkBefore(spec_, std::ssize(plan.begins)));
        if (masked_ && masked_->revealed() && told.outcome == ClientReturned::Outcome::Counted)
            count(talkAfter(spec_, std::ssize(plan.begins)));
        told.client = static_cast<std::int32_t>(task.client);
        told.round = static_cast<std::int32_t>(task.round);
        told.joules = task.joules;
        if (inVirtualTime_) {
            told.begin = nanosecondsOf(task.begin);
            told.received = nanosecondsOf(task.received);
            told.trained = nanosecondsOf(task.trained);
            told.stamp.at = nanosecondsOf(task.returned);
        } else if (remote_) {
            told.begin = told.received = nanosecondsOf(task.begin);
            told.trained = told.stamp.at = nanosecondsOf(task.returned);
        }
        roster_.tell(told, messages);
    }
}

void RoundServer::endRound() {
    awaitAll();
    if (secure_) all_ = {};  // the clients' loss and sample count would bypass the noise
    // The updates of diverged clients are rejected. One client does not speak for the others, so the run
    // itself has diverged only if several have, and no update is left.
    if (weights_ > 0 || (diverged_.size() < 2 && clientsOf(spec_)->clients > 1)) {
        for (const std::int64_t client : diverged_) roster_.tellDiverged(client);
    } else if (!diverged_.empty()) {
        all_.samples = std::max<std::int64_t>(1, all_.samples);
        all_.lossSum = std::numeric_limits<double>::quiet_NaN();
    }
    for (const Rank worker : idle_) {
        ServerMessage over;
        if (worker.value == 0) {
            // It evaluates the model, unless a coordinator does that with the server's copy.
            over.withModel = ranksAreProcesses(spec_) ? 0 : 1;
            over.samples = all_.samples;
            over.steps = all_.steps;
            over.lossSum = all_.lossSum;
        }
        over.refused = std::exchange(refused_[worker.index()], 0);
        server_.noteAnswer(worker, round_);
        server_.answer([&](Communicator& comm) {
            sendNote(comm, worker, kOrder, over);
            if (!over.withModel) return;
            Parcel model = parcelFrom(server_.weights(), kModel);
            model.traffic = Traffic::Control;
            send(comm, worker, model);
        });
    }
    idle_.clear();
}

}  // namespace rondo
