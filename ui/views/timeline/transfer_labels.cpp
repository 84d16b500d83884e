#include "ui/views/timeline/transfer_labels.h"

#include <algorithm>

#include "engine/algorithms/federated/federated.h"
#include "engine/estimate/preview_amounts.h"
#include "ui/kit/large_words.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/rank_words.h"
#include "ui/run/store/outside_facts.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// `sent` and `received`: for how long the rank's messages travel in each direction.
QString directionLabel(std::int64_t sent, std::int64_t received, const QString& sends,
                       const QString& receives) {
    if (sent > 4 * received) return sends;
    if (received > 4 * sent) return receives;
    return sent > 0 ? tr("%1 + %2").arg(sends, receives) : QString();
}

QStringList shardWordings(const ShardNames& names, const LaneSpan& span) {
    const QString layer = QString::fromStdString(names.layer(span.bucket));
    const QString full = QString::fromStdString(names.name(span.bucket));
    switch (ShardLabel::of(span.bucket).work) {
        case ShardWork::AllGather:
            return {full, tr("gather %1").arg(layer), tr("AG %1").arg(layer), layer};
        case ShardWork::ReduceScatter:
            return {full, tr("scatter %1").arg(layer), tr("RS %1").arg(layer), layer};
        case ShardWork::AllReduce:
            return {full, tr("AR %1").arg(layer), layer};
        case ShardWork::Compute:
            break;
    }
    return {phaseName(span.phase, span.fused) + u' ' + layer, layer};
}

QStringList localTrainingWordings(const RunStore& store, int client) {
    const std::int64_t steps = localStepsOfClient(store, client);
    if (steps == 0) return {tr("local training")};
    const QString count = countedText(steps, tr("1 step"), tr("%1 steps"));
    return {tr("local training, %1").arg(count), count};
}

}  // namespace

const std::vector<const Message*>& TransferLabels::messagesOf(int rank) {
    if (!inWindow_) {
        inWindow_.emplace();
        const std::int64_t from = nsOf(window_.begin), to = nsOf(window_.end);
        for (const Message& message : store_.messages())
            if (message.stamp.at.count() > from && message.begin.count() < to) inWindow_->push_back(&message);
    }
    const auto [own, isNew] = byRank_.try_emplace(rank);
    if (isNew)
        for (const Message* message : *inWindow_)
            if (message->from.value == rank || message->to.value == rank) own->second.push_back(message);
    return own->second;
}

QStringList TransferLabels::label(int rank, const LaneSpan& span) {
    if (const LabelDefined* own = spanLabel(store_, span); own && !own->name.empty())
        return {spanLabelText(store_, span), QString::fromStdString(own->name).section(u',', 0, 0)};
    if (isOutside(store_.spec())) return {};
    if (span.isLocalTraining() && clientsOf(store_.spec())) return localTrainingWordings(store_, rank);
    if (shards_ && span.bucket >= 0) return shardWordings(*shards_, span);
    const QString text = span.phase == Phase::Synchronise ? name(rank, span) : QString();
    if (text.isEmpty()) return {};
    if (span.bucket == kNone || traitsOf(store_.spec()).represented) return {text};
    return {tr("%1, bucket %2").arg(text).arg(span.bucket), text};
}

QString TransferLabels::name(int rank, const LaneSpan& transfer) {
    if (store_.transferIncludesWaiting() || isOutside(store_.spec())) return {};
    if (shards_) return transfer.bucket < 0 ? QString() : shardWordings(*shards_, transfer).front();
    const AlgorithmTraits traits = traitsOf(store_.spec());
    if (traits.represented) return largeTransferName(transfer.bucket);
    if (traits.stepsPerRound > 1) return tr("synchronise");
    if (traits.collective && !traits.shardsModel()) return tr("all-reduce");

    std::int64_t sent = 0, received = 0, longest = 0;
    Carries carries = Carries::Exchange;
    for (const Message* message : messagesOf(rank)) {
        const std::int64_t overlap = std::min<std::int64_t>(message->stamp.at.count(), transfer.end) -
                                     std::max<std::int64_t>(message->begin.count(), transfer.begin);
        if (overlap <= 0) continue;
        (message->from.value == rank ? sent : received) += overlap;
        if (overlap > longest) carries = message->carries;
        longest = std::max(longest, overlap);
    }
    if (longest == 0) return {};
    if (carries == Carries::Activations) return tr("activations");
    if (carries == Carries::ActivationGradients) return tr("gradients");
    if (carries == Carries::PartialSums || traits.collective) return tr("all-reduce");
    if (traits.layout == RankLayout::Neighbours) return tr("gossip");
    if (!RankNames::of(store_).isServer(rank)) {
        if (traits.layout == RankLayout::Servers)
            return directionLabel(sent, received, tr("push"), tr("pull"));
        if (traits.hasClients()) return directionLabel(sent, received, tr("upload"), tr("download"));
    }
    return directionLabel(sent, received, tr("send"), tr("receive"));
}

std::int64_t localStepsOfClient(const RunStore& store, int client) {
    const RunSpec& spec = store.spec();
    // A preview does not describe its clients.
    if (client >= store.clients().count() && hasUnknownShards(spec)) return 0;
    const std::int64_t samples =
        client < store.clients().count()
            ? store.clients().samples(client)
            : store.resolved().data().trainSamples.value_or(0) / clientsOf(spec)->clients;
    return traitsOf(spec).trainsLocally() ? localWorkOf(spec, samples).steps : 0;
}

}  // namespace rondo::ui
