#include "engine/algorithms/federated/client_activity.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/spec/sites.h"

namespace rondo {

ClientActivity::ClientActivity(const RunSpec& spec, const ModelPlan& model)
    : server_{static_cast<std::int32_t>(clientsOf(spec)->clients)},
      serversOfClients_(serversOfClients(spec)),
      modelBytes_(model.trainedParameters() * 4),
      controlBytes_(messagesEachWay(spec) == 1 ? 0 : modelBytes_),
      trainsLocally_(traitsOf(spec).trainsLocally()) {
    double backward = 0;
    for (const LayerPlan& layer : model.layers)
        backward += layer.backwardInputFlops() + layer.backwardWeightFlops();
    forwardFraction_ = model.forwardFlops() / (model.forwardFlops() + backward);
}

void ClientActivity::addMessages(std::vector<Event>& events, Message whole) const {
    if (controlBytes_ > 0) {
        // The control variate is a second message, sent right after the model.
        Message first = whole;
        first.payloadBytes = first.wireBytes = whole.payloadBytes - controlBytes_;
        const double fraction =
            static_cast<double>(first.payloadBytes) / static_cast<double>(whole.payloadBytes);
        const auto duration = static_cast<double>((whole.stamp.at - whole.begin).count());
        first.stamp.at = whole.begin += Nanoseconds{std::llround(fraction * duration)};
        whole.payloadBytes = whole.wireBytes = controlBytes_;
        events.emplace_back(first);
    }
    events.emplace_back(whole);
}

Message ClientActivity::messageOf(const SiteTransfer& transfer, std::int64_t round) const {
    const Rank site{aggregatorOf(transfer.site, server_.value)}, to = transfer.upload ? server_ : site;
    return {.stamp = {.rank = to, .at = nanosecondsOf(transfer.end)},
            .from = transfer.upload ? site : server_,
            .to = to,
            .payloadBytes = modelBytes_,
            .wireBytes = modelBytes_,
            .step = static_cast<std::int32_t>(round),
            .begin = nanosecondsOf(transfer.begin)};
}

std::vector<Event> ClientActivity::eventsOf(const ClientReturned& task, Nanoseconds roundEnd) const {
    using Outcome = ClientReturned::Outcome;
    const Rank client{task.client}, server = serversOfClients_[client.index()];
    std::vector<Event> events;
    const auto span = [&](Phase phase, Nanoseconds begin, Nanoseconds end) {
        if (phase != Phase::Wait) end = std::min(end, task.stamp.at);  // a deadline cuts the task short
        if (begin >= end) return;
        events.emplace_back(Span{.stamp = {.rank = client, .at = end},
                                 .phase = phase,
                                 .fused = phase == (trainsLocally_ ? Phase::Forward : Phase::BackwardInput),
                                 .step = task.round,
                                 .begin = begin,
                                 .transferOnly = phase == Phase::Synchronise});
    };
    const auto message = [&](Rank from, Rank to, std::int64_t bytes, Nanoseconds begin, Nanoseconds end) {
        addMessages(events, {.stamp = {.rank = to, .at = end},
                             .from = from,
                             .to = to,
                             .payloadBytes = bytes,
                             .wireBytes = bytes,
                             .step = task.round,
                             .begin = begin});
    };
    const auto training = static_cast<double>((task.trained - task.received).count());
    const Nanoseconds forwardEnd =
        trainsLocally_ ? task.trained
                       : task.received + Nanoseconds{static_cast<std::int64_t>(forwardFraction_ * training)};

    message(server, client, task.bytesDown, task.begin, task.received);
    span(Phase::Synchronise, task.begin, task.received);
    span(Phase::Forward, task.received, forwardEnd);
    span(Phase::BackwardInput, forwardEnd, task.trained);
    // The upload of a client that drops out or misses the deadline takes time, but never arrives.
    const bool arrives = task.outcome != Outcome::Late && task.outcome != Outcome::Dropped;
    if (arrives) message(client, server, task.bytesUp, task.trained, task.stamp.at);
    span(Phase::Synchronise, task.trained, task.stamp.at);
    if (arrives) span(Phase::Wait, task.stamp.at, roundEnd);
    return events;
}

}  // namespace rondo
