#include "ui/views/topology/exchange_replay.h"

#include <algorithm>
#include <map>
#include <utility>

#include "ui/run/store/link_rates.h"
#include "ui/run/store/run_verdict.h"

namespace rondo::ui {

ExchangeFrame ExchangeReplay::frame(const ExchangePlan& plan) {
    const RunStore& events = scene_.events();
    if (plan.rounds() == 0 || events.messages().empty()) return {};
    if (!scene_.showsMoment() && scene_.isBlocked(0)) return {};
    const auto index = scene_.showsMoment() ? stepIndexAt(events.steps(), scene_.moment()) : std::nullopt;
    const int step = index ? events.steps()[*index].step : latestStep();
    if (step != step_ || (!settled_ && messagesSeen_ != events.messagesEver())) load(step, plan);
    return scene_.showsMoment() ? frameAtTime(scene_.moment())
                                : frameInRound(plan.stages().front().rounds * 3 / 5);
}

int ExchangeReplay::latestStep() const {
    const RunStore& events = scene_.events();
    const auto& steps = events.steps();
    if (steps.empty()) return events.messages().back().step;
    if (events.eventsDropped() > 0) {
        const StepPoint* complete = latestStepWithAllMessages(events, events.duration());
        return complete ? complete->step : steps.back().step;
    }
    // While ranks are still publishing, some messages of the latest step may be missing.
    const bool settled = events.over() || steps.size() == 1;
    return steps[steps.size() - (settled ? 1 : 2)].step;
}

void ExchangeReplay::load(int step, const ExchangePlan& plan) {
    step_ = step;
    messagesSeen_ = scene_.events().messagesEver();
    settled_ = !scene_.events().steps().empty() && step < scene_.events().steps().back().step;
    transfers_ = transfersOfStep(scene_.events(), step, plan);
}

std::vector<ExchangeFrame::Transfer> transfersOfStep(const RunStore& run, int step,
                                                     const ExchangePlan& plan) {
    // A message's round follows from how many came before it, so a step with gaps cannot be shown.
    if (run.messagesEver() > run.messages().size() && run.messages().front().step >= step) return {};
    if (const auto index = indexOfStep(run.steps(), step); index && run.eventsDropped() > 0) {
        const StepPoint& point = run.steps()[*index];
        if (latestStepWithAllMessages(run, point.seconds) != &point) return {};
    }
    std::vector<ExchangeFrame::Transfer> transfers;
    for (const Message& message : run.messages())
        if (message.step == step) transfers.push_back({message});
    if (transfers.empty()) return {};
    // A step that a lost worker has interrupted is repeated, and only its last attempt is whole.
    const RankPlaces& places = run.places();
    const double end = secondsOf(transfers.back().message.stamp.at);
    std::erase_if(transfers, [&](const auto& transfer) {
        return places.generationAt(secondsOf(transfer.message.stamp.at)) != places.generationAt(end);
    });
    std::ranges::stable_sort(transfers, {}, [](const auto& transfer) { return transfer.message.begin; });
    std::map<std::pair<LinkId, int>, int> sentBefore;
    for (ExchangeFrame::Transfer& transfer : transfers) {
        LinkId link{transfer.message.from.value, transfer.message.to.value};
        if (places.isRegroupedAt(end))
            link = {places.rankAt(link.from, end).value, places.rankAt(link.to, end).value};
        transfer.round = plan.roundOf(link, sentBefore[{link, transfer.message.bucket}]++);
    }
    return transfers;
}

ExchangeFrame ExchangeReplay::frameAtTime(double seconds) const {
    const auto end = std::ranges::partition_point(
        transfers_, [seconds](const auto& transfer) { return secondsOf(transfer.message.begin) <= seconds; });
    ExchangeFrame frame;
    frame.complete = !transfers_.empty() && std::ranges::all_of(transfers_, [seconds](const auto& transfer) {
        return secondsOf(transfer.message.stamp.at) <= seconds;
    });
    for (auto it = transfers_.begin(); it != end; ++it) {
        if (it->message.bucket != std::prev(end)->message.bucket) continue;
        const double sent = secondsOf(it->message.begin), arrived = secondsOf(it->message.stamp.at);
        const double progress = seconds >= arrived ? 1 : (seconds - sent) / (arrived - sent);
        frame.transfers.push_back({it->message, it->round, progress});
        if (progress < 1) frame.round = std::min(frame.round.value_or(it->round), it->round);
    }
    return frame;
}

ExchangeFrame ExchangeReplay::frameInRound(int round) const {
    const auto largest = std::ranges::max_element(
        transfers_, {}, [](const auto& transfer) { return transfer.message.payloadBytes; });
    ExchangeFrame frame;
    for (const ExchangeFrame::Transfer& transfer : transfers_) {
        if (transfer.message.bucket != largest->message.bucket || transfer.round > round) continue;
        frame.transfers.push_back({transfer.message, transfer.round, transfer.round < round ? 1 : 0.5});
        if (transfer.round == round) frame.round = round;
    }
    return frame;
}

}  // namespace rondo::ui
