#include "engine/results/step_trace.h"

#include <algorithm>

#include "engine/algorithms/federated/client_activity.h"
#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/estimate/dry_run.h"
#include "engine/serving/virtual_replicas.h"

namespace rondo {

namespace {

void addToTraffic(const Message& message, double times, std::map<std::pair<int, int>, PairTraffic>& traffic) {
    PairTraffic& pair = traffic[{message.from.value, message.to.value}];
    pair.bytes += times * static_cast<double>(message.payloadBytes);
    pair.messages += times;
}

/// Keeps all spans, and the messages unless there are too many.
class TraceSink final : public EventSink {
  public:
    explicit TraceSink(bool wanted, std::size_t maxMessages = kMaxDrawnMessages)
        : wanted_(wanted), maxMessages_(maxMessages) {}
    using EventSink::publish;
    bool wantsSamples() const override { return wanted_; }
    void publish(std::span<Event> batch) override {
        for (Event& event : batch) {
            if (const auto* message = std::get_if<Message>(&event)) addToTraffic(*message, 1, traffic);
            if (!isMessage(event) || ++messages_ <= maxMessages_) events_.push_back(std::move(event));
        }
    }
    std::vector<Event> take() {
        if (messages_ > maxMessages_) std::erase_if(events_, isMessage);
        return std::move(events_);
    }
    std::map<std::pair<int, int>, PairTraffic> traffic;

  private:
    static bool isMessage(const Event& event) { return std::holds_alternative<Message>(event); }

    const bool wanted_;
    const std::size_t maxMessages_;
    std::size_t messages_ = 0;
    std::vector<Event> events_;
};

/// In a dry run, every worker does the same number of steps. Workers that share a budget all stay busy, so
/// the trace stands for them only until its fastest worker has finished.
void endWithFastestWorker(StepTrace& trace, std::int64_t workers) {
    std::vector<Nanoseconds> lastPush(static_cast<std::size_t>(workers));
    for (const GradientApplied& applied : trace.applied)
        lastPush[applied.worker.index()] = std::max(lastPush[applied.worker.index()], applied.stamp.at);
    const Nanoseconds end = std::ranges::min(lastPush);
    std::erase_if(trace.applied, [end](const GradientApplied& applied) { return applied.stamp.at > end; });
    for (const Event& event : trace.events)
        if (const auto* message = std::get_if<Message>(&event); message && message->stamp.at > end)
            addToTraffic(*message, -1, trace.traffic);
    std::erase_if(trace.traffic, [](const auto& entry) { return entry.second.messages == 0; });
    std::erase_if(trace.events, [end](const Event& event) {
        const auto* span = std::get_if<Span>(&event);
        const auto* message = std::get_if<Message>(&event);
        return (span && span->begin >= end) || (message && message->stamp.at > end);
    });
    for (Event& event : trace.events)
        if (auto* span = std::get_if<Span>(&event)) span->stamp.at = std::min(span->stamp.at, end);
    trace.seconds = secondsOf(end);
}

}  // namespace

std::optional<StepTrace> traceSteps(const ResolvedRun& run, std::int64_t steps, bool withEvents,
                                    std::span<const std::int64_t> amounts, std::size_t maxMessages) {
    constexpr std::int64_t kMaxCost = 250'000;
    TraceSink sink(withEvents, maxMessages);
    const DryRun dryRun(run.spec(), run.model(), run.data().trainSamples, amounts, steps, steps);
    const auto times = dryRun.trace(steps, sink, kMaxCost);
    if (!times) return std::nullopt;
    StepTrace trace{sink.take(),         steps,          times->seconds,
                    times->cost / steps, times->applied, std::move(sink.traffic),
                    times->rings};
    if (sharesBudget(run.spec())) endWithFastestWorker(trace, run.spec().workers);
    return trace;
}

std::optional<std::vector<Event>> traceSteadyServerStep(const ResolvedRun& run) {
    auto trace = traceSteps(run, 4, true);  // so that the run does not end within the third step
    if (!trace) return std::nullopt;
    std::vector<Nanoseconds> updates;
    for (const Event& event : trace->events)
        if (const auto* span = std::get_if<Span>(&event);
            span && span->phase == Phase::Update && span->stamp.rank.value == run.spec().workers)
            updates.push_back(span->stamp.at);
    if (updates.size() != 4) return std::nullopt;
    const auto from = updates[1], to = updates[2];
    std::vector<Event> steady;
    const auto keep = [&](auto piece) {
        piece.step = 0;
        piece.begin = std::max(piece.begin, from) - from;
        piece.stamp.at = std::min(piece.stamp.at, to) - from;
        steady.emplace_back(piece);
    };
    for (const Event& event : trace->events) {
        if (const auto* span = std::get_if<Span>(&event); span && span->stamp.at > from && span->begin < to)
            keep(*span);
        if (const auto* sent = std::get_if<Message>(&event);
            sent && sent->stamp.at > from && sent->stamp.at <= to)
            keep(*sent);
    }
    return steady;
}

std::optional<StepTrace> traceRound(const ResolvedRun& run, std::span<const std::int64_t> amounts) {
    const RunSpec& spec = run.spec();
    if (!run.data().trainSamples) return std::nullopt;
    const auto clients = static_cast<int>(clientsOf(spec)->clients);
    std::vector<std::int64_t> samples(amounts.begin(), amounts.end());
    for (int client = 0; amounts.empty() && client < clients; ++client) {
        const auto [begin, end] = chunkOf(*run.data().trainSamples, clients, client);
        samples.push_back(end - begin);
    }
    // With a buffer, the timeline looks at every client for each update.
    constexpr std::int64_t kMaxClientVisits = 5'000'000;
    if (clients * traitsOf(spec).updateBuffer > kMaxClientVisits) return std::nullopt;
    const std::vector<ClientLoad> loads = clientLoads(spec, run.model(), samples);
    RoundPlan plan;
    try {
        ClientTimeline timeline(spec, loads);
        plan = timeline.next();
        // The round shows both exchanges of the sites, as if it were the only one.
        const std::vector<SiteTransfer> uploads = timeline.siteUploads();
        plan.siteTransfers.insert(plan.siteTransfers.end(), uploads.begin(), uploads.end());
        plan.ends += durationOf(uploads, true);
    } catch (const NoClientsLeft&) {
        return std::nullopt;
    }

    TraceSink sink(true);
    const ClientActivity activity(spec, run.model());
    for (const ClientTask& task : plan.begins) {
        const ClientLoad& load = loads[static_cast<std::size_t>(task.client)];
        const bool unfinished = task.returned > plan.ends;
        std::vector<Event> events = activity.eventsOf(
            {.stamp = {.at = nanosecondsOf(std::min(task.returned, plan.ends))},
             .outcome = unfinished ? ClientReturned::Outcome::Late : task.outcome,
             .client = static_cast<std::int32_t>(task.client),
             .begin = nanosecondsOf(task.begin),
             .received = nanosecondsOf(task.received),
             .trained = nanosecondsOf(task.trained),
             .bytesDown =
                 static_cast<std::int64_t>(load.bytesDown) + load.before.bytesDown + load.after.bytesDown,
             .bytesUp = static_cast<std::int64_t>(load.bytesUp) + load.before.bytesUp + load.after.bytesUp},
            nanosecondsOf(plan.ends));
        sink.publish(events);
    }
    for (const SiteTransfer& transfer : plan.siteTransfers) sink.publish(activity.messageOf(transfer, 0));
    return StepTrace{.events = sink.take(), .seconds = secondsOf(plan.ends)};
}

std::optional<StepTrace> traceBatch(const ResolvedRun& run, std::int64_t batchSize) {
    TraceSink sink(true);
    RunControl control(1, true);
    const Dataset noData;
    const FaultPlan noFaults({});
    const ServingInputs inputs{run.spec(), noData, run.model(), {}, control, sink, noFaults};
    const auto replicas = makeVirtualReplicas(inputs, {});
    try {
        for (int replica = 0; replica < replicas->count(); ++replica)
            replicas->submit(replica, {0, std::vector<std::int32_t>(static_cast<std::size_t>(batchSize))});
        for (int pending = replicas->count(); pending > 0; --pending)
            if (!replicas->next(kLongestRun)) return std::nullopt;
    } catch (const std::runtime_error&) {  // the batch would outlast simulated time
        return std::nullopt;
    }
    replicas->figures();  // publishes the remaining spans
    return StepTrace{.events = sink.take(), .seconds = secondsOf(replicas->now())};
}

std::int64_t drainingSteps(const RunSpec& spec) {
    const StagesSpec* stages = stagesOf(spec);
    if (!stages || stages->flushes()) return 0;
    return (meshOf(spec).pipeline - 1 + stages->microBatches - 1) / stages->microBatches;
}

}  // namespace rondo
