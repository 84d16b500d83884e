// The narration of all-reduce and of ZeRO.
#include <algorithm>
#include <numeric>

#include "engine/algorithms/shard_names.h"
#include "engine/comm/collectives/collectives.h"
#include "ui/kit/rank_words.h"
#include "ui/tr.h"
#include "ui/views/narration/step_story.h"
#include "ui/views/topology/exchange_replay.h"

namespace rondo::ui {

namespace {

/// `last` is the round's last message to arrive.
QString actionOfRound(const ExchangePlan& plan, std::size_t stage, const ExchangeFrame::Transfer& last,
                      const RankNames& names) {
    const QString from = rankWord(last.message.from.value, names),
                  to = rankWord(last.message.to.value, names);
    switch (plan.collective) {
        case Collective::Naive:
            return (stage == 0 ? tr("%1 passes the partial sum to %2, which adds its own")
                               : tr("%1 passes the finished sum to %2"))
                .arg(from, to);
        case Collective::Tree:
            if ((stage == 0) != plan.mapReduce)
                return tr("a parent adds the partial sum that its child sends");
            return plan.mapReduce ? tr("the weights travel one level down the tree")
                                  : tr("the sum travels one level down the tree");
        case Collective::HalvingDoubling:
            if (Fold(plan.ranks).pairs > 0 && (last.round == 0 || last.round + 1 == plan.rounds()))
                return stage == 0
                           ? tr("some workers hand over their gradients, so that a power of two remain")
                           : tr("the workers that sat out get the sum from their partners");
            return stage == 0 ? tr("partners swap half of their part, and add the half that they keep")
                              : tr("partners swap their finished parts, which doubles what each has");
        default:
            if (stage + 1 == plan.stages().size()) return tr("each worker passes on a finished chunk");
            return stage == 0 ? tr("each worker adds the chunk that it received")
                              : tr("workers with the same chunk sum it over the uplinks");
    }
}

/// The picture names the earliest round that is under way, so a stop follows all messages of earlier rounds.
void narrateRounds(StepStory& story, const ExchangePlan& plan,
                   const std::map<int, ExchangeFrame::Transfer>& lastOfRound) {
    constexpr int kMaxRounds = 8, kFirstRounds = 3;
    const std::vector<ExchangePlan::Stage> stages = plan.stages();
    std::int64_t reached = 0;
    int round = 0;
    for (std::size_t stage = 0; stage < stages.size(); ++stage)
        for (int number = 1, count = stages[stage].rounds; number <= count; ++number) {
            const auto last = lastOfRound.find(round++);
            if (last == lastOfRound.end()) continue;
            const auto [sent, arrived] = StepStory::Interval::of(last->second.message);
            if (count <= kMaxRounds || number <= kFirstRounds || number == count)
                story.addDuring({arrived <= reached ? StepStory::Interval{reached - 1, reached}
                                                    : StepStory::Interval{std::max(sent, reached), arrived}},
                                tr("%1 %2 of %3: %4")
                                    .arg(stages[stage].name)
                                    .arg(number)
                                    .arg(count)
                                    .arg(arrived <= reached ? tr("these messages have already arrived, as "
                                                                 "their senders did not have to wait")
                                                            : actionOfRound(plan, stage, last->second,
                                                                            RankNames::of(story.store))));
            reached = std::max(reached, arrived);
        }
}

QString shardTransferText(ShardWork work, const StepStory& story, bool isSharded) {
    if (work == ShardWork::ReduceScatter)
        return tr("Reduce-scatter %1: each worker gets the summed gradient of its own shard");
    if (work == ShardWork::AllReduce)
        return isSharded ? tr("All-reduce %1: each worker sums its shard's gradient with the other groups")
                         : tr("All-reduce %1: each worker sums this layer's gradient with the others");
    return story.traits.sharding.value_or(StateSharding{}).parameters()
               ? tr("All-gather %1: each worker collects the layer's other shards")
               : tr("All-gather %1: each worker sends its updated shard to the others");
}

/// With sharded parameters, each layer is a stop of its own.
void narrateLayers(StepStory& story, const ShardNames& names, int rank) {
    std::set<std::pair<int, bool>> seen;
    for (const LaneSpan& span : story.spansOf(rank)) {
        const bool isForward = span.phase == Phase::Forward;
        if (!isPass(span.phase) || span.bucket < 0 || !seen.emplace(span.bucket, isForward).second) continue;
        // Near its start, so that it precedes the transfers that overlap with it.
        story.add(
            span.begin + (span.end - span.begin) / 10,
            (isForward ? tr("Forward %1: each worker applies the whole layer to its batch")
                       : tr("Backward %1: each worker computes the whole layer's gradient for its batch"))
                .arg(QString::fromStdString(names.layer(span.bucket))));
    }
}

}  // namespace

bool narrateCollective(StepStory& story) {
    const ExchangePlan plan = ExchangePlan::of(story.store.resolved(), story.workers);
    const auto transfers = transfersOfStep(story.store, story.step.step, plan);
    if (plan.rounds() == 0 || transfers.empty()) return false;
    story.addPasses();
    std::map<int, ExchangeFrame::Transfer> lastOfRound;
    std::set<int> buckets;
    for (const ExchangeFrame::Transfer& transfer : transfers) {
        buckets.insert(transfer.message.bucket);
        if (transfer.message.bucket != transfers.back().message.bucket) continue;
        ExchangeFrame::Transfer& last = lastOfRound[transfer.round];
        if (transfer.message.stamp.at >= last.message.stamp.at) last = transfer;
    }
    if (buckets.size() > 1)
        story.addDuring(
            {StepStory::Interval::of(story.messages.front())},
            tr("The gradient is summed in %1 buckets. This is the first, and we follow the last one")
                .arg(buckets.size()));
    narrateRounds(story, plan, lastOfRound);
    story.conclude(story.messages.back().stamp.at.count(),
                   plan.mapReduce ? tr("The driver has the sum")
                   : story.traits.stepsPerRound > 1
                       ? tr("Every worker has the sum of the weight changes from the local steps")
                       : tr("Every worker has the sum"));
    return true;
}

bool narrateZero(StepStory& story) {
    const auto names = ShardNames::of(story.store.resolved());
    std::vector<Message> sent = story.messages;
    const Rank rank = std::ranges::min(sent, {}, [](const Message& one) { return one.from.value; }).from;
    std::erase_if(sent, [rank](const Message& one) { return one.from != rank || one.bucket < 0; });
    const SpanLane* lane = laneOf(story.store, rank.value, Lane::Compute);
    if (!names || !lane || sent.empty()) return false;
    const auto workOf = [](const Message& message) { return ShardLabel::of(message.bucket).work; };
    const bool isSharded = std::ranges::count(sent, ShardWork::ReduceScatter, workOf) > 0;
    const bool gathers = isSharded && story.traits.sharding && story.traits.sharding->parameters();
    gathers ? narrateLayers(story, *names, rank.value) : story.addPasses();
    for (auto first = sent.begin(); first != sent.end();) {
        const auto last =
            std::find_if(first, sent.end(), [&](const Message& one) { return one.bucket != first->bucket; });
        // The last layer may be gathered twice in a row, and the stop belongs to the first time.
        const auto [begin, end] = StepStory::Interval::of(first[(last - first) / 3]);
        QString text = shardTransferText(workOf(*first), story, isSharded)
                           .arg(QString::fromStdString(names->layer(first->bucket)));
        if (const LaneSpan* span = lane->at(std::midpoint(begin, end));
            span && isPass(span->phase) && span->bucket >= 0)
            text += tr(", while it computes %1").arg(QString::fromStdString(names->layer(span->bucket)));
        story.add(std::midpoint(begin, end), text);
        first = last;
    }
    std::vector<StepStory::Interval> updates;
    for (const LaneSpan& span : story.spansOf(rank.value))
        if (span.phase == Phase::Update && isSharded && !gathers) updates.push_back({span.begin, span.end});
    story.addDuring(updates,
                    tr("Update: each worker updates only its own shard, whose optimiser state it holds"));
    story.conclude(story.end,
                   gathers ? tr("Every worker has updated its own shard, and none holds the whole model")
                           : tr("Every worker has all the updated parameters"));
    return true;
}

}  // namespace rondo::ui
