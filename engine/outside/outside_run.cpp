#include "engine/outside/outside_run.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>

#include "engine/base/quantity.h"
#include "engine/estimate/longest_delay.h"
#include "engine/results/measured.h"
#include "engine/results/notice_log.h"
#include "engine/results/time_shares.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

/// Numbers each rank's events, and publishes them in batches.
class OutsideRun::NumberedEvents {
  public:
    NumberedEvents(EventSink& sink, Sequences& sequences) : sink_(sink), sequences_(sequences) {}
    void add(Event event) {
        constexpr std::size_t kBatchSize = 512;
        Stamp& stamp = stampOf(event);
        stamp.run = 1;
        stamp.sequence = sequences_[stamp.rank]++;
        const bool urgent = classOf(event) == EventClass::Transition;
        batch_.push_back(std::move(event));
        if (urgent || batch_.size() >= kBatchSize) flush();
    }
    void flush() {
        sink_.publish(batch_);
        batch_.clear();
    }

  private:
    EventSink& sink_;
    Sequences& sequences_;
    std::vector<Event> batch_;
};

namespace {

constexpr ReportLimits kFitsOneBlock{.links = 20'000};

Stamp stampAtEndOf(const Report& report) {
    return {.at = Nanoseconds(std::llround(report.seconds * 1e9))};
}

std::int32_t stepContaining(const std::vector<StepCompleted>& steps, Nanoseconds time) {
    return std::partition_point(steps.begin(), steps.end() - 1,
                                [time](const StepCompleted& step) { return step.stamp.at <= time; })
        ->step;
}

Span spanFor(const Activity& activity, std::int32_t step) {
    return {.stamp = {.rank = activity.rank, .at = activity.end},
            .phase = activity.phase,
            .lane = activity.lane,
            .fused = activity.phase == Phase::BackwardInput,
            .step = step,
            .bucket = activity.label,
            .begin = activity.begin,
            .peer = activity.peer,
            .transferOnly = activity.phase == Phase::Synchronise && !activity.includesWaiting};
}

Message messageFor(const Delivery& delivery, std::int32_t step) {
    return {.stamp = {.rank = delivery.to, .at = delivery.end},
            .from = delivery.from,
            .to = delivery.to,
            .payloadBytes = delivery.payloadBytes,
            .wireBytes = delivery.wireBytes,
            .step = step,
            .bucket = delivery.bucket,
            .begin = delivery.begin};
}

TimeSplit splitOfPhases(const std::map<Phase, Nanoseconds>& phases, Nanoseconds observed) {
    Nanoseconds compute{0}, transfer{0}, blocked{0};
    for (const auto& [phase, time] : phases)
        (phase == Phase::Wait ? blocked : phase == Phase::Synchronise ? transfer : compute) += time;
    const Nanoseconds idle = std::max(observed - compute - transfer - blocked, Nanoseconds{0});
    return {secondsOf(compute), secondsOf(transfer), secondsOf(blocked + idle), secondsOf(idle)};
}

}  // namespace

std::int32_t OutsideRun::label(const std::string& name, const std::string& file, std::int32_t line) {
    if (const auto known = labelIds_.find(std::tie(line, name, file)); known != labelIds_.end())
        return known->second;
    const auto id = static_cast<std::int32_t>(labels_.size());
    if (id == std::numeric_limits<std::int16_t>::max() || (name.empty() && file.empty())) return kNone;
    labels_.push_back({{}, id, name, file, line});
    return labelIds_[{line, name, file}] = id;
}

bool OutsideRun::hasRoom() {
    if (!records_ || activities_.size() + messages_.size() < kMaxRecorded) return records_;
    if (dropped_++ == 0)
        warn("The recording holds only " + groupedDigits(kMaxRecorded) +
             " spans and messages. The report covers the whole run.");
    return false;
}

void OutsideRun::add(const Activity& activity) {
    if (activity.end <= activity.begin) return;
    if (activity.lane == Lane::Compute && !activity.idle)
        ranks_[activity.rank].phases[activity.phase] += activity.end - activity.begin;
    if (hasRoom()) activities_.push_back(activity);
}

void OutsideRun::add(const Delivery& message) {
    ranks_[message.from].sentTo[message.to] += {message.payloadBytes, message.wireBytes, 1};
    if (hasRoom()) messages_.push_back(message);
}

void OutsideRun::attach(Event event) {
    if (records_) attached_.push_back(std::move(event));
}

void OutsideRun::warn(const std::string& text) {
    if (warnings_.size() < NoticeLog::kMaxNotices && std::ranges::count(warnings_, text) == 0)
        warnings_.push_back(text);
}

void OutsideRun::completeStep(Nanoseconds end, double loss, std::int32_t index) {
    if (!steps_.empty()) end = std::max(end, steps_.back().stamp.at);
    if (index == kNone) index = static_cast<std::int32_t>(steps_.size());
    steps_.push_back({.stamp = {.at = end}, .step = index, .loss = loss});
}

Report OutsideRun::measure(double seconds, OutsideReport details) const {
    Report report;
    report.spec = spec_;
    report.seconds = seconds;
    report.steps = report.rounds = std::max<std::int64_t>(1, std::ssize(steps_));
    for (const StepCompleted& step : steps_)
        if (!std::isnan(step.loss)) report.trainLoss = step.loss;
    report.notices = warnings_;
    report.eventsDropped = dropped_;

    FiguresOfRanks figures(ranks_.empty() ? 0 : ranks_.rbegin()->first.index() + 1);
    for (const auto& [rank, totals] : ranks_) figures[rank.index()].emplace().sentTo = totals.sentTo;
    measureInto(report, figures, static_cast<int>(figures.size()));
    report.timeSplit.assign(figures.size(), {});
    for (const auto& [rank, totals] : ranks_) {
        details.ranks.push_back(rank.value);
        report.timeSplit[rank.index()] = splitOfPhases(totals.phases, totals.observed);
        for (const auto& [phase, time] : totals.phases) report.phases[rank.index()][phase] = secondsOf(time);
    }
    details.worldSize = std::max(details.worldSize, static_cast<std::int32_t>(spec_.workers));
    if (details.stepSeconds == 0) details.stepSeconds = seconds / static_cast<double>(report.steps);
    report.outside = std::make_shared<const OutsideReport>(std::move(details));
    return report;
}

std::vector<StepCompleted> OutsideRun::stepsUntil(Nanoseconds end) const {
    std::vector<StepCompleted> steps = steps_;
    if (spec_.origin != RunOrigin::Script) return steps;
    if (steps.empty()) steps.emplace_back();
    steps.back().stamp.at = end;
    for (const Delivery& message : messages_)
        steps[static_cast<std::size_t>(stepContaining(steps, message.begin))].payloadBytes +=
            message.payloadBytes;
    for (std::size_t i = 1; i < steps.size(); ++i) steps[i].payloadBytes += steps[i - 1].payloadBytes;
    return steps;
}

void OutsideRun::publishStart(const Report& report, NumberedEvents& events) const {
    events.add(
        RunStarted{.spec = boost::json::serialize(toStoredJson(report.spec)),
                   .prediction = "{}",
                   .workers = std::max(report.outside->worldSize, static_cast<std::int32_t>(spec_.workers)),
                   .virtualTime = spec_.origin == RunOrigin::Script,
                   .plannedSteps = report.status == RunState::Running ? 0 : report.steps,
                   .unixMilliseconds =
                       std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1)});
    events.add(RunStateChanged{.state = RunState::Running});
}

void OutsideRun::publishSteps(const std::vector<StepCompleted>& steps, NumberedEvents& events) const {
    if (steps.empty()) return;
    // Readers of a recording expect a step's events before its StepCompleted.
    std::vector<std::vector<const Activity*>> activitiesOf(steps.size());
    for (const Activity& activity : activities_) {
        const std::int32_t step =
            activity.step == kNone ? stepContaining(steps, activity.begin) : activity.step;
        const auto own =
            std::ranges::lower_bound(steps.begin(), steps.end() - 1, step, {}, &StepCompleted::step);
        activitiesOf[static_cast<std::size_t>(own - steps.begin())].push_back(&activity);
    }
    auto message = messages_.begin();
    for (std::size_t index = 0; index < steps.size(); ++index) {
        const StepCompleted& step = steps[index];
        for (const Activity* activity : activitiesOf[index]) events.add(spanFor(*activity, step.step));
        for (; message != messages_.end() && message->end <= step.stamp.at; ++message)
            events.add(messageFor(*message, stepContaining(steps, message->begin)));
        events.add(step);
    }
}

void OutsideRun::publish(const Report& report, EventSink& sink) const {
    const Stamp end = stampAtEndOf(report);
    Sequences sequences;
    NumberedEvents events(sink, sequences);
    publishStart(report, events);
    for (const LabelDefined& label : labels_) events.add(label);
    for (const Event& event : attached_) events.add(event);
    // A watched job's notices are part of its summary, as they are while it runs.
    for (const std::string& text : report.notices)
        if (spec_.origin != RunOrigin::Live) events.add(Notice{.kind = Notice::Kind::Warning, .text = text});
    publishSteps(stepsUntil(end.at), events);
    if (dropped_ > 0) events.add(EventsDropped{end, dropped_});
    // The recording of a job that goes on ends here.
    events.add(RunEnded{end, report.status == RunState::Running ? RunState::Stopped : report.status,
                        boost::json::serialize(toJson(report, kFitsOneBlock))});
}

void OutsideRun::publishNews(const Report& report, EventSink& sink) {
    NumberedEvents events(sink, published_);
    if (published_.empty()) publishStart(report, events);
    for (; labelsPublished_ < labels_.size(); ++labelsPublished_) events.add(labels_[labelsPublished_]);
    for (const Event& event : std::exchange(attached_, {})) events.add(event);
    publishSteps(std::exchange(steps_, {}), events);
    activities_.clear();
    events.add(ReportUpdated{stampAtEndOf(report), boost::json::serialize(toJson(report, kFitsOneBlock))});
    events.flush();
}

TimeSplit meanTimeSplit(const Report& report) {
    const auto ranks = static_cast<double>(std::max<std::size_t>(1, report.outside->ranks.size()));
    TimeSplit mean;
    for (const TimeSplit& split : report.timeSplit) {
        mean.compute += split.compute / ranks;
        mean.transfer += split.transfer / ranks;
        mean.waiting += split.waiting / ranks;
        mean.idle += split.idle / ranks;
    }
    return mean;
}

Bottleneck bottleneckAmong(const std::vector<Delay>& delays, const Report& report) {
    const TimeSplit mean = meanTimeSplit(report);
    LongestDelay longest(mean.compute + mean.transfer + mean.waiting);
    for (const Delay& delay : delays) longest.consider(delay);
    return bottleneckFor(longest.delay(), mean);
}

Bottleneck bottleneckFor(const Delay& delay, const TimeSplit& mean, bool namesSeveralRanks) {
    const double total = mean.compute + mean.transfer + mean.waiting;
    if (!(total > 0)) return {.cause = "The ranks spent no time on computation or communication."};
    const std::string computation = formatPercent(mean.compute / total);
    if (delay.cause.empty())
        return {.cause = "Computation takes " + computation +
                         " of the time, and no single overhead limits this run."};
    const double fraction = std::min(1.0, delay.stepSeconds / total);
    if (delay.kind == BottleneckKind::Worker && delay.rank)
        return {delay.kind, delay.rank, fraction, delay.cause + '.',
                (namesSeveralRanks ? "Waiting for them costs " : "Waiting for it costs ") +
                    formatPercent(fraction) + " of the time."};
    std::string text = "This takes " + formatPercent(fraction) + " of the time";
    if (mean.compute > 0 && delay.kind != BottleneckKind::Data && fraction + mean.compute / total < 1.01)
        text += ", and computation takes " + computation;
    return {delay.kind, delay.rank, fraction, delay.cause + '.', text + '.'};
}

}  // namespace rondo
