#include "engine/results/predicted_report.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <map>

#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/estimate/dry_run.h"
#include "engine/estimate/predict_quickly.h"
#include "engine/results/large_model_report.h"
#include "engine/results/site_traffic.h"
#include "engine/results/step_trace.h"
#include "engine/results/time_shares.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Quantities that grow in proportion to the steps once a run is in its steady state.
struct TraceTotals {
    double seconds = 0;
    std::map<std::pair<Rank, Phase>, double> phases;  ///< seconds of the compute lanes
    std::map<std::pair<Rank, Rank>, double> payload, wire, messages;
    std::map<std::int64_t, double> staleness;

    explicit TraceTotals(const StepTrace& trace) : seconds(trace.seconds) {
        for (const Event& event : trace.events) {
            if (const auto* span = std::get_if<Span>(&event); span && span->lane == Lane::Compute)
                phases[{span->stamp.rank, span->phase}] += secondsOf(span->stamp.at - span->begin);
            const auto* message = std::get_if<Message>(&event);
            if (!message) continue;
            payload[{message->from, message->to}] += static_cast<double>(message->payloadBytes);
            wire[{message->from, message->to}] += static_cast<double>(message->wireBytes);
            messages[{message->from, message->to}] += 1;
        }
        for (const GradientApplied& applied : trace.applied) staleness[applied.staleness] += 1;
    }

    /// Adds `times` the growth since `shorter`.
    void extrapolate(TraceTotals shorter, double times) {
        const auto extend = [times](auto& totals, auto& before) {
            for (auto& [key, total] : totals) total += times * std::max(0.0, total - before[key]);
        };
        seconds += times * (seconds - shorter.seconds);
        extend(phases, shorter.phases);
        extend(payload, shorter.payload);
        extend(wire, shorter.wire);
        extend(messages, shorter.messages);
        extend(staleness, shorter.staleness);
    }
};

/// The number of steps to trace, given the cost of one in messages.
std::int64_t tracedSteps(std::int64_t cost) {
    constexpr std::int64_t kUsualCost = 1200, kMaxSteps = 40;
    const std::int64_t least = cost > kUsualCost ? 2 : cost > kUsualCost / 2 ? 4 : 8;
    // A multiple of four, so that a pattern that repeats every second step averages out.
    return std::clamp(kUsualCost / std::max<std::int64_t>(1, cost) / 4 * 4, least, kMaxSteps);
}

void fillTimeSplit(Report& report, const TraceTotals& totals, std::size_t ranks) {
    report.timeSplit.resize(ranks);
    for (const auto& [key, seconds] : totals.phases) {
        TimeSplit& split = report.timeSplit.at(key.first.index());
        if (computesIn(key.second)) split.compute += seconds;
        if (key.second == Phase::Synchronise) split.transfer += seconds;
    }
}

/// Corrects the times for steps that the trace doesn't have, such as the smaller last batch of an epoch.
void includeOtherSteps(Report& report, const ResolvedRun& run, std::int64_t traced) {
    DryRun dryRun(run.spec(), run.model(), run.data().trainSamples, {}, report.steps, traced);
    const auto estimate = dryRun.on(run.spec().cluster);
    if (!estimate) return;
    report.seconds = estimate->seconds;
    for (std::size_t rank = 0; rank < report.timeSplit.size(); ++rank)
        report.timeSplit[rank].compute = estimate->computing.at(rank);
}

void fillTraffic(Report& report, const TraceTotals& totals, const Prediction& prediction) {
    report.rankTraffic.resize(report.timeSplit.size());
    for (const auto& [ends, bytes] : totals.payload) {
        const LinkTraffic traffic{std::llround(bytes), std::llround(totals.wire.at(ends)),
                                  std::llround(totals.messages.at(ends))};
        report.links.push_back({ends.first, ends.second, traffic});
        report.traffic += traffic;
        report.rankTraffic.at(ends.first.index()).sent += traffic.payloadBytes;
        report.rankTraffic.at(ends.second.index()).received += traffic.payloadBytes;
    }
    report.siteTraffic = trafficOfSites(report.spec, report.links);
    if (!report.links.empty()) return;
    // The trace of a large ring has no messages. Each of its ranks receives as much as it sends.
    const auto* exact = prediction.totals && prediction.steps == report.steps ? &*prediction.totals : nullptr;
    const std::size_t ranks = prediction.sentPerStep.size();
    std::vector<LinkReport> ring;
    for (std::size_t rank = 0; rank < ranks; ++rank) {
        const std::int64_t bytes = exact ? exact->sent[rank] : prediction.sentPerStep[rank] * report.steps;
        report.rankTraffic.at(rank) = {bytes, bytes};
        report.traffic += {bytes, bytes, 0};
        ring.push_back({Rank{static_cast<std::int32_t>(rank)},
                        Rank{static_cast<std::int32_t>((rank + 1) % ranks)},
                        {bytes}});
    }
    report.siteTraffic.clear();
    if (sitesHaveEffect(report.spec)) report.siteTraffic = trafficOfSites(report.spec, ring);
    report.traffic.messages = exact ? exact->messages : prediction.messagesPerStep * report.steps;
}

void fillStaleness(Report& report, const TraceTotals& totals) {
    if (totals.staleness.empty()) return;
    auto& histogram =
        report.staleness.emplace(static_cast<std::size_t>(totals.staleness.rbegin()->first + 1));
    for (const auto& [updates, count] : totals.staleness)
        histogram[static_cast<std::size_t>(updates)] = std::llround(count);
}

Report reportFromTotals(const ResolvedRun& run, const TraceTotals& totals, const Prediction& prediction,
                        std::int64_t steps, std::int64_t traced) {
    const RunSpec& spec = run.spec();
    Report report;
    report.spec = spec;
    report.parameters = prediction.parameters;
    report.steps = steps;
    report.seconds = totals.seconds;
    fillTimeSplit(report, totals, static_cast<std::size_t>(spec.workers + traitsOf(spec).servers));
    const std::vector<StepKind> kinds = stepKinds(spec, run.data().trainSamples, steps);
    if (kinds.size() > 1 && steps > traced && !sharesBudget(spec)) includeOtherSteps(report, run, traced);
    for (TimeSplit& split : report.timeSplit)
        split.waiting = std::max(0.0, report.seconds - split.compute - split.transfer);
    for (const StepKind& kind : kinds)
        if (report.seconds > 0)
            report.samplesPerSecond += static_cast<double>(kind.steps * kind.samples) / report.seconds;
    if (sharesBudget(spec)) {
        const DryRun dryRun(spec, run.model(), run.data().trainSamples, {}, steps, 1);
        const auto step = dryRun.asynchronousStepSeconds(false);
        report.samplesPerSecond = step ? static_cast<double>(kinds.front().samples) / step->mean : 0;
    }
    if (const auto large = largeRunOf(spec)) {
        report.samplesPerSecond *= static_cast<double>(large->plan.data);
        report.largeModel = throughputOf(*large, report.samplesPerSecond);
    }
    fillTraffic(report, totals, prediction);
    fillStaleness(report, totals);
    if (const auto& parts = prediction.parts)
        report.stages =
            StagesReport{parts->peakActivations, parts->weightVersions, {}, parts->bubbleFraction};
    report.secondEigenvalue = prediction.secondEigenvalue;
    report.predicted = toJson(prediction);
    return report;
}

std::vector<Event> eventsOfTrace(const RunSpec& spec, StepTrace trace, const Report& report) {
    std::vector<Event> events;
    events.reserve(trace.events.size() + trace.applied.size() + static_cast<std::size_t>(trace.steps) + 1);
    events.emplace_back(RunStarted{.spec = boost::json::serialize(toStoredJson(spec)),
                                   .prediction = boost::json::serialize(report.predicted),
                                   .workers = static_cast<std::int32_t>(spec.workers),
                                   .virtualTime = true,
                                   .parameters = report.parameters,
                                   .plannedSteps = trace.steps});
    std::map<std::int32_t, Nanoseconds> ends;
    for (Event& event : trace.events) {
        if (const auto* span = std::get_if<Span>(&event); span && span->stamp.rank.value < spec.workers)
            ends[span->step] = std::max(ends[span->step], span->stamp.at);
        events.push_back(std::move(event));
    }
    events.insert(events.end(), trace.applied.begin(), trace.applied.end());
    if (!traitsOf(spec).lockStep() || traitsOf(spec).skipsSteps()) return events;
    for (const auto& [step, end] : ends)
        events.emplace_back(
            StepCompleted{.stamp = {.at = end},
                          .step = step,
                          .samples = meshOf(spec).data * spec.batch,
                          .payloadBytes = report.traffic.payloadBytes / report.steps * (step + 1)});
    return events;
}

}  // namespace

std::optional<PredictedReport> predictReport(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const auto first = traceSteps(run, 1, false);
    if (!first) return std::nullopt;
    const auto planned = plannedSteps(spec, run.data().trainSamples, [&](std::int64_t epochs) {
        const std::int64_t batch = meshOf(spec).data * spec.batch;
        return std::optional(epochs * ((run.data().trainSamples.value_or(0) + batch - 1) / batch));
    });
    const bool lengthKnown = planned > 0 && !spec.stop.accuracy && !spec.stop.seconds;
    const std::int64_t period = traitsOf(spec).stepsPerRound,
                       longRun = std::max<std::int64_t>(200, 4 * period);
    const std::int64_t steps = lengthKnown ? *planned : longRun;
    // With local steps, the traces and the run differ by whole periods.
    const std::int64_t affordable = period > 1 ? 2 * period + steps % period : tracedSteps(first->cost);
    const std::int64_t traced = lengthKnown ? std::clamp<std::int64_t>(*planned, 1, affordable) : affordable;
    const std::int64_t half = period > 1 ? std::max<std::int64_t>(0, traced - period) : traced / 2;
    auto trace = traceSteps(run, traced, true);
    const auto shorter = half > 0 ? traceSteps(run, half, true) : StepTrace{};
    if (!trace || !shorter) return std::nullopt;

    // The difference between the two traces leaves out the start, where a server staggers its workers.
    const auto more = static_cast<double>(traced - half);
    TraceTotals totals(*trace);
    totals.extrapolate(TraceTotals(*shorter), static_cast<double>(steps - traced) / more);
    const double later = (trace->seconds - shorter->seconds) / more;
    const Prediction prediction =
        predictQuickly(run, StepSeconds{trace->seconds - static_cast<double>(traced - 1) * later, later});
    Report report = reportFromTotals(run, totals, prediction, steps, traced);
    std::vector<Event> events = eventsOfTrace(spec, *std::move(trace), report);
    return PredictedReport{std::move(report), lengthKnown, std::move(events)};
}

}  // namespace rondo
