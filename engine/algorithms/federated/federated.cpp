#include "engine/algorithms/federated/federated.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/compression/compression_cost.h"
#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/federated/mask_talk.h"
#include "engine/algorithms/federated/masked_round.h"
#include "engine/algorithms/federated/round.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/data/batches/batch_plan.h"

namespace rondo {

namespace {

RoundTerms termsOfTask(const RunSpec& spec, const ServerMessage& order) {
    RoundTerms terms = order.terms();
    terms.secure = terms.secure || usesSecureNoise(spec);
    return terms;
}

}  // namespace

void Federated::train(ClientHost& host) const {
    const Rank server{static_cast<std::int32_t>(spec_.workers)};
    const bool scaffold = traitsOf(spec_).correction == ClientCorrection::Scaffold;
    ClientTrainer& trainer = host.trainer();
    std::optional<MaskedClients> masks;
    if (usesSecureAggregation(spec_.privacy)) masks.emplace(trainer, server);
    while (host.beginStep()) {
        WorkerMessage message = WorkerMessage::request(trainer.hasOwnData());
        MeasuredDurations durations;
        for (ServerMessage order;;) {
            Picoseconds received{0};
            host.synchronise([&](Communicator& comm) {
                if (message.task < 0) {
                    sendNote(comm, server, kRequest, message);
                } else {
                    const RoundTerms terms = termsOfTask(spec_, order);
                    const OutgoingUpdate& update =
                        trainer.answer(kAnswer, terms, masks ? &masks->keysOf(order.client) : nullptr);
                    if (update.maskedNonFinite) message.done.steps = WorkerMessage::kNonFinite;
                    if (terms.secure) message.done.lossSum = 0;  // it would bypass the noise
                    if (order.withModel == ServerMessage::kModelAndTiming)
                        sendNote(comm, server, kRequest, TimedAnswer{message, durations});
                    else
                        sendNote(comm, server, kRequest, message);
                    send(comm, server, update.messages.front());
                    if (scaffold) send(comm, server, parcelOf(trainer.controlChange(), kControl));
                }
                receiveNote(comm, server, kOrder, order);
                const Picoseconds ordered = host.now();
                if (order.withModel)
                    receiveInto(comm, server, kModel, std::as_writable_bytes(host.weights().floats()));
                if (order.task >= 0 && scaffold)
                    receiveInto(comm, server, kControl, std::as_writable_bytes(trainer.serverControl()));
                received = host.now();
                durations.download = received - ordered;
                if (order.task < ServerMessage::kRoundOver) masks->carryOut(MaskOrder{order.task}, comm);
            });
            if (message.task >= 0) trainer.settle(order.refused == 0);
            if (order.task == ServerMessage::kRoundOver) {
                host.reportRoundLoss(order.lossSum, order.samples);
                break;
            }
            message = WorkerMessage::request(trainer.hasOwnData());
            if (order.task < 0) continue;
            message.task = order.task;
            message.done = trainer.train(order.client, order.round);
            durations.training = host.now() - received;
        }
        host.endStep();
    }
    host.synchronise([&](Communicator& comm) {
        sendNote(comm, server, kRequest, WorkerMessage{WorkerMessage::kGoodbye, 0, {}});
    });
}

void Federated::serve(Server& server, ClientRoster& roster) const {
    std::vector<ClientLoad> loads = clientLoads(spec_, model_, roster.samples());
    RoundServer rounds(server, roster, spec_, model_);
    if (ranksAreProcesses(spec_)) rounds.registerWorkers();
    ClientTimeline timeline(spec_, std::move(loads), rounds.chooseRandomness());
    timeline.restore(roster.rounds().timeline);
    for (const FaultSpec& fault : spec_.faults) timeline.faults().add(fault, timeline.now());
    for (const ClientFault& fault : roster.faults()) timeline.faults().resume(fault);
    rounds.run(timeline);
}

double gflopPerSample(const ModelPlan& model) {
    double flops = 0;
    for (const LayerPlan& layer : model.layers)
        flops += layer.forwardFlops() + layer.backwardInputFlops() + layer.backwardWeightFlops();
    return flops / 1e9;
}

double gflopOfEncoding(const RunSpec& spec, const ModelPlan& model) {
    return spec.cluster.compressionCost * messageFlops(spec, model.trainedParameters()).encode / 1e9;
}

LocalWork localWorkOf(const RunSpec& spec, std::int64_t own) {
    if (own <= 0) return {};
    const AlgorithmTraits traits = traitsOf(spec);
    const std::int64_t batch = std::max<std::int64_t>(1, spec.batch), batches = (own + batch - 1) / batch;
    const std::int64_t steps = std::max({traits.localEpochs * batches, traits.localSteps, std::int64_t{1}});
    return {steps, steps / batches * own + steps % batches * batch};
}

std::vector<ClientLoad> clientLoads(const RunSpec& spec, const ModelPlan& model,
                                    std::span<const std::int64_t> samples) {
    const std::int64_t parameters = model.trainedParameters(), cohort = chosenPerRound(*clientsOf(spec));
    const double gflop = gflopPerSample(model), encoding = gflopOfEncoding(spec, model),
                 down = static_cast<double>(messagesEachWay(spec) * parameters) * 4,
                 up = static_cast<double>(uploadBytes(spec, parameters, RunningStatistics(model).size()));
    const MaskTalk before = talkBefore(spec, cohort), after = talkAfter(spec, cohort);
    std::vector<ClientLoad> loads;
    for (const std::int64_t own : samples) {
        const std::int64_t processed = localWorkOf(spec, own).samples;
        loads.push_back({gflop * static_cast<double>(processed) + encoding, down, up, before, after});
    }
    return loads;
}

std::int64_t updatesPerRound(const RunSpec& spec) {
    const std::int64_t buffer = traitsOf(spec).updateBuffer;
    return buffer > 0 ? buffer : chosenPerRound(*clientsOf(spec));
}

std::int64_t uploadBytes(const RunSpec& spec, std::int64_t parameters, std::int64_t statistics) {
    const auto codec = makeCodec(spec.compression);
    return (codec ? codec->bytesFor(parameters) + statistics * 4 : parameters * 4) +
           (messagesEachWay(spec) - 1) * parameters * 4;
}

double epochsPerRound(const RunSpec& spec, std::int64_t samples) {
    const ClientsSpec& clients = *clientsOf(spec);
    const auto all = static_cast<double>(clients.clients);
    if (const std::int64_t epochs = traitsOf(spec).localEpochs; epochs > 0)
        return static_cast<double>(updatesPerRound(spec) * epochs) / all;
    const double each = static_cast<double>(samples) / all;
    if (traitsOf(spec).trainsLocally()) {
        const std::int64_t own = std::max<std::int64_t>(1, std::llround(each));
        return static_cast<double>(updatesPerRound(spec) * localWorkOf(spec, own).samples) /
               (all * static_cast<double>(own));
    }
    return static_cast<double>(chosenPerRound(clients)) / all *
           std::min(1.0, static_cast<double>(spec.batch) / each);
}

std::int64_t roundsUntil(const RunSpec& spec, std::int64_t samples, std::int64_t epochs) {
    const double rounds = std::ceil(static_cast<double>(epochs) / epochsPerRound(spec, samples) - 1e-9);
    return static_cast<std::int64_t>(std::min(rounds, static_cast<double>(kMostSteps)));
}

}  // namespace rondo
