// The narration of parameter servers and of federated rounds.
#include <algorithm>

#include "engine/spec/sites.h"
#include "ui/kit/number_text.h"
#include "ui/kit/rank_words.h"
#include "ui/tr.h"
#include "ui/views/narration/step_story.h"
#include "ui/views/topology/federated_round.h"

namespace rondo::ui {

namespace {

/// Stops before the first, the middle and the last arrival. `later` gets how many have arrived, and of how
/// many.
void narrateArrivals(StepStory& story, const std::vector<Message>& messages, const QString& first,
                     const QString& later) {
    story.addDuring({StepStory::Interval::of(messages.front())}, first);
    for (const std::size_t arrived : std::set{messages.size() / 2, messages.size() - 1})
        if (arrived > 0 && messages[arrived].stamp.at > messages[arrived - 1].stamp.at + Nanoseconds{1})
            story.addDuring({{messages[arrived - 1].stamp.at.count(), messages[arrived].stamp.at.count()}},
                            later.arg(arrived).arg(story.workers));
}

QString resultOfRound(const FederatedRound& round, const RunSpec& spec) {
    const int used = round.count(UpdateFate::Aggregated);
    QString text = used == 0 ? tr("The server has no update to aggregate")
                             : (traitsOf(spec).trainsLocally()
                                    ? tr("The server has aggregated %1 into a new global model")
                                    : tr("The server has aggregated %1, and takes one step"))
                                   .arg(countedText(used, tr("1 update"), tr("%1 updates")));
    if (const std::int64_t period = traitsOf(spec).siteRounds; period > 0 && used > 0)
        text = ((round.results.front().round + 1) % period == 0
                    ? tr("The sites have aggregated %1, and the server has averaged their models")
                    : tr("The sites have aggregated %1 into their own models"))
                   .arg(countedText(used, tr("1 update"), tr("%1 updates")));
    QStringList others;
    for (const auto& [fate, words] : {std::pair(UpdateFate::Rejected, tr("%1 rejected")),
                                      {UpdateFate::Late, tr("%1 too late")},
                                      {UpdateFate::DroppedOut, tr("%1 dropped out")}})
        if (round.count(fate) > 0) others << words.arg(countText(round.count(fate)));
    return others.isEmpty() ? text : tr("%1 (%2)").arg(text, others.join(QStringLiteral(", ")));
}

}  // namespace

bool narrateSynchronousServer(StepStory& story) {
    // A server's spans and the messages to it have no step, so the replies lead to them.
    const int server = story.store.workers();
    const SpanLane* lane = laneOf(story.store, server, Lane::Compute);
    const std::int64_t finished = story.messages.back().stamp.at.count();
    std::vector<Message> pulls = std::exchange(story.messages, {});
    std::erase_if(pulls, [server](const Message& message) { return message.from.value != server; });
    if (!lane || pulls.empty()) return false;
    const LaneSpan *update = nullptr, *previous = nullptr;
    for (const LaneSpan& span : lane->spans())
        if (span.phase == Phase::Update && span.begin <= pulls.front().begin.count())
            previous = std::exchange(update, &span);
    std::vector<Message>& pushes = story.messages;
    for (const Message& message : story.store.messages())
        if (const std::int64_t arrived = message.stamp.at.count(); update && message.to.value == server &&
                                                                   arrived <= update->begin &&
                                                                   (!previous || arrived > previous->begin))
            pushes.push_back(message);
    if (pushes.empty()) return false;
    std::ranges::sort(pushes, {}, [](const Message& message) { return message.stamp.at; });
    // Some arrivals are then late gradients of the previous step, which do not count.
    if (story.traits.skipsSteps()) pushes = {pushes.back()};
    if (story.traits.skipsSteps()) pulls.resize(1);
    const bool isSharded = story.traits.servers > 1;
    const QString gradients =
        countedText(story.workers - story.traits.backupWorkers, tr("1 gradient"), tr("%1 gradients"));
    story.addPasses();
    narrateArrivals(
        story, pushes,
        isSharded ? tr("Push: each worker splits its gradient among the %1 servers").arg(story.traits.servers)
                  : tr("Push: each worker sends its gradient to the server"),
        isSharded ? tr("Push: server 0 has received its shard of %1 of the %2 gradients")
                  : tr("Push: the server has received %1 of %2 gradients, and waits for more"));
    story.addDuring(
        {{update->begin, update->end}},
        (isSharded ? tr("Update: each server aggregates %1, and updates its shard of the parameters")
                   : tr("Update: the server aggregates %1, and updates the parameters"))
            .arg(gradients));
    narrateArrivals(
        story, pulls,
        isSharded ? tr("Pull: each server sends its new shard to the workers")
                  : tr("Pull: the server sends the new parameters to the workers"),
        isSharded
            ? tr("Pull: the shard of server 0 has reached %1 of %2 workers")
            : tr("Pull: the new parameters have reached %1 of %2 workers, which go on to the next step"));
    const auto isNextPush = [&](const Message& message) {
        return message.to.value >= server && message.begin > pulls.front().stamp.at &&
               message.begin.count() < finished;
    };
    QString result = tr("Every worker has the new parameters");
    if (std::ranges::any_of(story.store.messages(), isNextPush))
        result = tr("Every worker has the new parameters, and the next push has already begun");
    if (story.traits.skipsSteps())
        result = tr("The step is complete, without the gradients that came too late");
    story.conclude(finished, result, true);
    return true;
}

/// There is no common step, so it follows one gradient, the stalest that is applied in this time.
bool narrateAsynchronousServer(StepStory& story) {
    const RunStore& store = story.store;
    const GradientApplied* applied = nullptr;
    for (const GradientApplied& one : store.all<GradientApplied>())
        if (one.stamp.at.count() > story.begin &&
            (!applied || (one.stamp.at.count() <= story.end && one.staleness > applied->staleness)))
            applied = &one;
    if (!applied) return false;
    const Message* push = nullptr;
    for (const Message& message : store.messages())
        if (message.from == applied->worker && message.stamp.at <= applied->stamp.at &&
            (!push || message.stamp.at > push->stamp.at))
            push = &message;
    const Message* pull = nullptr;  // the last of the servers' replies
    for (const Message& message : store.messages())
        if (push && message.to == applied->worker && message.stamp.at > push->stamp.at &&
            (!pull || (message.step == pull->step && message.stamp.at > pull->stamp.at)))
            pull = &message;
    const SpanLane* lane = laneOf(store, applied->worker.value, Lane::Compute);
    if (!pull || !lane) return false;
    std::vector<StepStory::Interval> passes;
    for (const LaneSpan& span : lane->spans())
        if (span.step == pull->step && isPass(span.phase)) passes.push_back({span.begin, span.end});
    const RankNames names = RankNames::of(store);
    const QString worker = rankWord(applied->worker.value, names),
                  subject = rankName(applied->worker.value, names);
    story.addDuring(passes,
                    tr("%1 computes a gradient with the parameters that it pulled last").arg(subject));
    story.markComputed();
    story.addDuring({StepStory::Interval::of(*push)},
                    tr("Push: %1 sends its gradient, without waiting for the others").arg(worker));
    const bool isBounded = story.traits.synchrony == Synchrony::BoundedStaleness;
    const std::int64_t handled = (isBounded ? push->stamp.at : applied->stamp.at).count();
    story.add(handled,
              isBounded
                  ? tr("The server replies as soon as %1 is at most %2 ahead of the slowest worker")
                        .arg(worker, countedText(story.traits.maxStaleness, tr("1 step"), tr("%1 steps")))
                  : tr("Update: the server applies this gradient alone. Its staleness is %1")
                        .arg(countedText(applied->staleness, tr("1 update"), tr("%1 updates"))));
    story.addDuring({{std::max<std::int64_t>(pull->begin.count(), handled), pull->stamp.at.count()}},
                    tr("Pull: the server sends its latest parameters to %1").arg(worker));
    story.conclude(pull->stamp.at.count(), tr("%1 has the parameters for its next batch").arg(subject), true);
    return true;
}

bool narrateRound(StepStory& story) {
    const RunSpec& spec = story.store.spec();
    const FederatedRound round = FederatedRound::at(story.store, (story.step.begin + story.step.seconds) / 2);
    if (round.results.empty()) return false;
    const QString count = countText(std::ssize(round.results)), all = countText(clientsOf(spec)->clients);
    story.add(story.begin + 1,
              story.traits.updateBuffer > 0
                  ? tr("Clients train at their own pace, and the server waits for any %1 updates")
                        .arg(story.traits.updateBuffer)
                  : tr("Selection: the server picks %1 of %2 clients for this round").arg(count, all));
    const auto addPhase = [&](auto from, auto to, const QString& text) {
        std::vector<StepStory::Interval> intervals;
        for (const ClientReturned& client : round.results)
            intervals.push_back(
                {std::max<std::int64_t>(std::invoke(from, client).count(), story.stops.rbegin()->first),
                 std::min<std::int64_t>(std::invoke(to, client).count(), story.end - 1)});
        story.addDuring(intervals, text);
    };
    const bool bySite = !aggregatingSites(spec).empty();
    addPhase(&ClientReturned::begin, &ClientReturned::received,
             bySite ? tr("Broadcast: the selected clients download their site's model")
                    : tr("Broadcast: the selected clients download the global model"));
    addPhase(&ClientReturned::received, &ClientReturned::trained,
             story.traits.trainsLocally() ? tr("Local training: each selected client trains on its own data")
                                          : tr("Each selected client computes one gradient on its own data"));
    story.markComputed();
    QString upload = bySite ? tr("Upload: the clients send their updates to their site's aggregator")
                            : tr("Upload: the clients send their updates to the server");
    if (usesSecureAggregation(spec.privacy))
        upload = tr("Upload: the clients send masked updates, whose masks cancel in the sum");
    addPhase(
        &ClientReturned::trained, [](const ClientReturned& client) { return client.stamp.at; }, upload);
    story.conclude(story.end, resultOfRound(round, spec));
    return true;
}

}  // namespace rondo::ui
