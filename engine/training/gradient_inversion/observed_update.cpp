#include "engine/training/gradient_inversion/observed_update.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>

#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/robust_gradients.h"
#include "engine/algorithms/robustness/data_poisoning.h"
#include "engine/algorithms/updates/aggregation.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/secure_aggregator.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/training/ranks/torch_clients.h"
#include "engine/training/tensors/batch.h"

namespace rondo {

namespace {

void requireIndex(std::int64_t client, std::int64_t all, const char* what) {
    if (client < 0 || client >= all)
        throw BadInput(Problem{what, std::to_string(client) + ", expected 0 to " + std::to_string(all - 1)});
}

/// The factor between a client's weight delta and its mean gradient: learning rate × effective steps.
double deltaPerGradient(const RunSpec& spec, const FederatedAlgorithm& averaging, std::int64_t steps,
                        double rate) {
    if (rate == 0)
        throw BadInput(
            Problem{"optimizer.schedule",
                    "the learning rate has decayed to 0, so the next update is zero and reveals nothing"});
    const auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer);
    return rate * (sgd ? gradientsOnWay(steps, rate, sgd->momentum, averaging.proximalMu)
                       : static_cast<double>(steps));
}

/// The clients of the next round in ascending order, with `client` among them.
std::vector<std::int64_t> cohortWith(std::int64_t client, const RunSnapshot& snapshot) {
    const ClientsSpec& clients = *clientsOf(snapshot.spec);
    const auto seed = static_cast<std::uint64_t>(snapshot.spec.seed);
    std::vector<std::int64_t> all(static_cast<std::size_t>(clients.clients));
    std::iota(all.begin(), all.end(), 0);
    std::vector<std::int64_t> cohort = std::holds_alternative<DifferentialPrivacySpec>(snapshot.spec.privacy)
                                           ? drawClients(clients, seed, snapshot.step)
                                           : chooseClients(all, chosenPerRound(clients), seed, snapshot.step);
    if (std::ranges::binary_search(cohort, client)) return cohort;
    if (!cohort.empty()) cohort.pop_back();
    cohort.insert(std::ranges::lower_bound(cohort, client), client);
    return cohort;
}

/// What the server reads for `sender` if it receives single updates. `receive` trains one member of the
/// cohort and returns its decoded update.
ObservedUpdate singleUpdate(std::int64_t sender, std::span<const std::int64_t> cohort,
                            const UpdatePipeline& pipeline, const std::stop_token& stop,
                            FunctionRef<std::vector<float>(std::int64_t, ObservedUpdate&)> receive) {
    ObservedUpdate observed;
    observed.gradient = receive(sender, observed);
    if (!pipeline.attackersCollude() || !pipeline.isAttacker(sender)) return observed;
    std::vector<std::vector<float>> others;
    others.reserve(cohort.size());
    std::vector<std::vector<float>*> attackers;
    for (const std::int64_t member : cohort) {
        if (stop.stop_requested()) return {};
        if (!pipeline.isAttacker(member)) continue;
        attackers.push_back(member == sender ? &observed.gradient
                                             : &others.emplace_back(receive(member, observed)));
    }
    pipeline.collude(attackers, std::ssize(cohort));
    observed.senders = std::ssize(attackers);
    return observed;
}

ObservedUpdate updateOfClient(std::int64_t client, const RunSnapshot& snapshot, const std::stop_token& stop) {
    const RunSpec& spec = snapshot.spec;
    const Samples& train = snapshot.data->train;
    requireIndex(client, clientsOf(spec)->clients, "client");
    ClientData data{splitAmongClients(spec, train)};
    const auto rounds =
        plannedSteps(spec, train.size(), [](std::int64_t) { return std::optional<std::int64_t>(); });
    const LearningRates rates(spec, rounds.value_or(0));
    const double rate = rates.at(snapshot.step);
    DetachedClients detached(spec, rates, train, data, snapshot.model, snapshot.weights);
    TorchClients& clients = detached.clients;

    const UpdatePipeline pipeline(spec, snapshot.model);
    const auto elements = static_cast<std::size_t>(snapshot.model.trainedParameters());
    const std::vector<std::int64_t> cohort = cohortWith(client, snapshot);
    RoundTerms round{snapshot.step, std::ssize(cohort), 0, usesSecureNoise(spec)};
    for (const std::int64_t member : cohort) round.samples += clients.samplesOf(member);
    const auto receive = [&](std::int64_t member, const MaskingClient* keys, ObservedUpdate& observed) {
        std::ranges::copy(snapshot.weights, detached.replica.weights().begin());
        const ClientWork work = clients.train(member, snapshot.step);
        if (member == client) observed.steps = work.steps;
        // An attacker that poisons its samples trains with a changed copy of them.
        const bool copied = poisons(spec.attack) && pipeline.isAttacker(member);
        for (const std::int64_t index : clients.trainedWith())
            observed.images.push_back(copied ? data.split.samplesOf(member)[static_cast<std::size_t>(index)]
                                             : index);
        const OutgoingUpdate& update = clients.answer(Tag{1}, round, keys);
        if (update.maskedNonFinite)
            throw BadInput(
                Problem{"", "A client's update contains NaN or infinity: the model has diverged."});
        return pipeline.decode(update.messages.front().bytes, elements);
    };

    ObservedUpdate observed;
    if (usesSecureAggregation(spec.privacy)) {
        LocalCohort peers(cohort, round.samples);
        const auto aggregator = makeSecureAggregator(spec, elements, snapshot.step, peers);
        for (const std::int64_t member : cohort) {
            if (stop.stop_requested()) return {};
            const DecodedUpdate update = receive(member, &peers.keysOf(member), observed);
            aggregator->add(
                {.sender = member, .masked = update.masked, .samples = clients.samplesOf(member)});
        }
        Aggregator::Result sum = aggregator->take();
        if (!sum.failure.empty())
            throw BadInput(Problem{"", "The server learns nothing in the next round: " + sum.failure + "."});
        observed.gradient = std::move(sum.mean);
        observed.senders = round.cohort;
        // FedNova's clients divide by this before they mask their updates.
        for (float& value : observed.gradient)
            value *= static_cast<float>(gradientsIn(spec, observed.steps, rate));
    } else {
        observed = singleUpdate(
            client, cohort, pipeline, stop,
            [&](std::int64_t member, ObservedUpdate& into) { return receive(member, nullptr, into).values; });
    }
    if (const auto* averaging = std::get_if<FederatedAlgorithm>(&spec.algorithm)) {
        const auto toGradient =
            static_cast<float>(-1 / deltaPerGradient(spec, *averaging, observed.steps, rate));
        for (float& value : observed.gradient) value *= toGradient;
    }
    return observed;
}

/// The batch that a worker trains with, which an attacker may have poisoned.
Batch batchOfWorker(const RunSpec& spec, const Samples& train, std::span<const std::int64_t> samples,
                    bool attacker) {
    if (!attacker || !poisons(spec.attack)) return batchOf(train, samples);
    std::vector<std::int64_t> all(samples.size());
    std::iota(all.begin(), all.end(), 0);
    return batchOf(poisoned(spec.attack, train, samples, static_cast<std::uint64_t>(spec.seed)), all);
}

ObservedUpdate updateOfWorker(std::int64_t worker, const RunSnapshot& snapshot, const std::stop_token& stop) {
    const RunSpec& spec = snapshot.spec;
    const Samples& train = snapshot.data->train;
    requireIndex(worker, spec.workers, "worker");
    EpochOrders orders(train.size(), static_cast<std::uint64_t>(spec.seed), splitAmongWorkers(spec, train));
    BatchPlan plan(orders, spec.batch, static_cast<int>(spec.workers), spec.split);
    const std::vector<BucketRange> buckets = planBuckets(snapshot.model, spec.algorithm);
    const UpdatePipeline pipeline(spec, snapshot.model);
    const int servers = serversOf(spec);
    // Otherwise a worker weights its gradient for a sum over the global batch, and the server can undo that.
    const bool sendsOwnMean = RobustGradients(spec).enabled() || !traitsOf(spec).lockStep();

    const auto receive = [&](std::int64_t member, ObservedUpdate& observed) {
        const Rank rank{static_cast<std::int32_t>(member)};
        const auto slice = plan.slice(rank, Step{snapshot.step});
        if (slice.samples.empty() && member == worker)
            throw BadInput(Problem{"worker", "this worker has no samples in the next step; choose another"});
        if (slice.samples.empty())
            return std::vector<float>(static_cast<std::size_t>(snapshot.model.trainedParameters()));
        observed.images.insert(observed.images.end(), slice.samples.begin(), slice.samples.end());
        Replica replica(snapshot.model, std::span(snapshot.weights));
        const Batch batch = randomised(batchOfWorker(spec, train, slice.samples, pipeline.isAttacker(member)),
                                       spec, static_cast<std::uint64_t>(snapshot.step), slice.samples);
        const auto samples = static_cast<double>(slice.samples.size());
        const double divisor = sendsOwnMean ? samples : static_cast<double>(slice.globalBatch);
        (trainingLossSum(spec.distill, snapshot.model.loss,
                         replica.forward(batch.inputs, Differentiation::Any, {batch.keys}), batch.targets,
                         batch.answers) /
         divisor)
            .backward();
        const torch::Tensor& gradients = replica.trainedGradients();
        const auto compressor = makeCompressor(spec, rank, buckets);
        if (compressor) compressor->beginStep(plan.epochOf(Step{snapshot.step}));
        OutgoingUpdate update{
            .sender = member,
            .round = {snapshot.step},
            .values = std::span(gradients.data_ptr<float>(), static_cast<std::size_t>(gradients.numel())),
            .tag = 1,
            .compressor = compressor.get()};
        pipeline.apply(update);
        std::vector<float> gradient;
        for (int server = 0; server < servers; ++server) {
            const DecodedUpdate shard =
                pipeline.decode(update.messages[static_cast<std::size_t>(server)].bytes,
                                shardOf(update.values, servers, server).size(), server);
            gradient.insert(gradient.end(), shard.values.begin(), shard.values.end());
        }
        for (float& value : gradient) value *= static_cast<float>(divisor / samples);
        return gradient;
    };
    std::vector<std::int64_t> all(static_cast<std::size_t>(spec.workers));
    std::iota(all.begin(), all.end(), 0);
    return singleUpdate(worker, all, pipeline, stop, receive);
}

}  // namespace

ObservedUpdate observeNextUpdate(std::int64_t client, const RunSnapshot& snapshot,
                                 const std::stop_token& stop) {
    const AlgorithmTraits traits = traitsOf(snapshot.spec);
    if (traits.hasClients()) return updateOfClient(client, snapshot, stop);
    if (traits.layout == RankLayout::Servers) return updateOfWorker(client, snapshot, stop);
    throw BadInput(Problem{"algorithm",
                           "gradient inversion needs a server that receives individual updates; train with "
                           "federated, large_batch or parameter_server"});
}

}  // namespace rondo
