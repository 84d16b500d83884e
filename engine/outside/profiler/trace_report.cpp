#include "engine/outside/profiler/trace_report.h"

#include <set>

#include "engine/base/plain_words.h"
#include "engine/outside/profiler/trace_verdict.h"
#include "engine/settings/spec/spec_visitor.h"

namespace rondo::profiler {

namespace {

constexpr std::size_t kMaxTableRows = 100;

std::vector<KernelTotal> kernelTotalsOf(const TracedJob& job) {
    std::unordered_map<NameId, KernelTotal> byName;
    for (const RankTrace& trace : job.ranks)
        for (const Work& work : trace.work) {
            KernelTotal& total = byName[work.name];
            if (total.calls++ == 0) total.name = job.names.shown(work.name);
            total.seconds += toSeconds(work.length());
        }
    std::vector<KernelTotal> totals;
    totals.reserve(byName.size());
    for (auto& entry : byName) totals.push_back(std::move(entry.second));
    std::ranges::sort(totals, std::greater(),
                      [](const KernelTotal& total) { return std::tie(total.seconds, total.name); });
    totals.resize(std::min(totals.size(), kMaxTableRows));
    return totals;
}

/// The bytes on a rank's link for each byte of the collective, as nccl-tests defines the bus bandwidth.
double busFactorOf(CommKind kind, double ranks) {
    if (kind == CommKind::AllReduce) return 2 * (ranks - 1) / ranks;
    return synchronises(kind) ? (ranks - 1) / ranks : 1;
}

std::vector<CollectiveTotal> collectiveTotalsOf(const TracedJob& job) {
    struct Sums {
        double calls = 0, transfer = 0, waiting = 0;
    };
    std::vector<std::int64_t> largest(job.matches.size(), kNone);  // the members of an all-to-all may differ
    for (std::size_t index = 0; index < largest.size(); ++index)
        for (const Match::Member member : job.matches[index].members)
            largest[index] = std::max(largest[index], job.commOf(member).bytes);
    std::map<std::tuple<CommKind, std::int64_t, std::int64_t, bool>, Sums> byKind;
    for (const RankTrace& trace : job.ranks)
        for (const Comm& comm : trace.comms) {
            const Match* match = job.matchOf(comm);
            const std::int64_t members = match ? std::ssize(match->members) : 1;
            const bool separated = job.isSeparated(comm);
            Sums& sums = byKind[{match && isPointToPoint(comm.kind) ? CommKind::SendReceive : comm.kind,
                                 match ? largest[static_cast<std::size_t>(comm.match)] : comm.bytes,
                                 separated ? members : comm.groupSize, separated}];
            const double share = 1 / static_cast<double>(members);
            sums.calls += share;
            sums.transfer += share * toSeconds(separated ? comm.transfer : comm.length());
            sums.waiting += share * toSeconds(comm.length() - comm.transfer);
        }
    std::vector<CollectiveTotal> totals;
    const auto ifKnown = [](std::int64_t value) {
        return value == kNone ? std::nullopt : std::optional(value);
    };
    for (const auto& [key, sums] : byKind) {
        const auto& [kind, bytes, ranks, separated] = key;
        CollectiveTotal& total = totals.emplace_back(CollectiveTotal{std::string(nameOf(kind)),
                                                                     ifKnown(bytes),
                                                                     ifKnown(ranks),
                                                                     std::llround(sums.calls),
                                                                     sums.transfer / sums.calls,
                                                                     {},
                                                                     {}});
        if (separated) total.waitingSeconds = sums.waiting / sums.calls;
        if (separated && bytes > 0 && sums.transfer > 0)
            total.busGbPerS = static_cast<double>(bytes) * busFactorOf(kind, static_cast<double>(ranks)) /
                              total.transferSeconds / 1e9;
    }
    std::ranges::stable_sort(totals, std::greater(), [](const CollectiveTotal& total) {
        return static_cast<double>(total.calls) * (total.transferSeconds + total.waitingSeconds.value_or(0));
    });
    totals.resize(std::min(totals.size(), kMaxTableRows));
    return totals;
}

bool anyCall(const TracedJob& job, FunctionRef<bool(const Comm&)> fits) {
    return std::ranges::any_of(
        job.ranks, [&](const RankTrace& trace) { return std::ranges::any_of(trace.comms, fits); });
}

std::string inferStrategy(const TracedJob& job) {
    const auto uses = [&](CommKind kind) {
        return anyCall(job, [kind](const Comm& comm) { return comm.kind == kind; });
    };
    std::string strategy;
    const auto add = [&](bool applies, const char* name) {
        if (applies) strategy += (strategy.empty() ? "" : " + ") + std::string(name);
    };
    add(job.names.anyStartsWith("FSDP::") || job.names.anyStartsWith("FullyShardedDataParallel"), "FSDP");
    add(job.names.anyStartsWith("DistributedDataParallel"), "DDP");
    add(uses(CommKind::Send) || uses(CommKind::Receive), "Pipeline");
    add(uses(CommKind::AllToAll), "All-to-all");
    add(strategy.empty() && uses(CommKind::AllReduce), "All-reduce");
    return strategy;
}

std::vector<std::string> unknownsOf(const TracedJob& job, bool transferIncludesWaiting) {
    std::vector<std::string> unknown;
    const auto add = [&](bool applies, const std::string& sentence) {
        if (applies) unknown.push_back(sentence);
    };
    const RankTrace& first = job.ranks.front();
    const bool lacksRanks = std::ssize(job.ranks) < job.worldSize;
    add(lacksRanks,
        "Transfer and waiting can be told apart only with the traces of all ranks. Profile every rank, and "
        "open their folder.");
    add(!lacksRanks && transferIncludesWaiting,
        "Some calls could not be matched across ranks, so their transfers include waiting. PyTorch 2.5 or "
        "later records their groups and peers, with record_shapes=True.");
    add(first.stepsAre != RankTrace::Steps::Marked,
        std::string("There are no step markers, so ") +
            (first.stepsAre == RankTrace::Steps::ByOptimizer ? "each optimiser step ends a step"
                                                             : "the whole trace counts as one step") +
            ". Give the profiler a schedule, and call its step().");
    add(first.stepsAre == RankTrace::Steps::Marked && first.steps.size() == 1 && !job.matches.empty(),
        "In a single step, the waiting includes the profilers' staggered starts. Record more with "
        "schedule(active=3).");
    add(anyCall(job, [](const Comm& comm) { return comm.bytes == kNone && comm.kind != CommKind::Barrier; }),
        first.header.origin ? "Some collectives have no size. Add record_shapes=True."
                            : "Collectives have no size, because this PyTorch was built without Kineto.");
    add(!first.onGpu, "There are no GPU events. If the job uses GPUs, add ProfilerActivity.CUDA.");
    const auto hasPhase = [](const Work& work) { return work.phase != Phase::Other; };
    add(first.onGpu && first.scopes.empty() && std::ranges::none_of(first.work, hasPhase),
        "There are no phases. They need ProfilerActivity.CPU.");
    add(true, "A trace has no loss, single messages or link speeds.");
    return unknown;
}

/// A step ends when the last kernel or call that it launched has ended on every rank.
void addSteps(const TracedJob& job, OutsideRun& run) {
    std::vector<Time> ends;
    for (const RankTrace& trace : job.ranks) {
        ends.resize(std::max(ends.size(), trace.steps.size()));
        const auto extend = [&](const auto& item) {
            Time& end = ends[static_cast<std::size_t>(item.step)];
            end = std::max(end, std::min(item.end, trace.window.end));
        };
        std::ranges::for_each(trace.work, extend);
        std::ranges::for_each(trace.comms, extend);
    }
    for (const Time end : ends) run.completeStep(Nanoseconds(end));
}

TraceOutcome describeJob(const TracedJob& job, OutsideReport details, bool records) {
    constexpr std::size_t kMaxDeviceBytes = 60;
    OutsideRun run({.name = job.name,
                    .origin = RunOrigin::Trace,
                    .workers = std::min<std::int64_t>(job.worldSize, RunLimits::workers)},
                   records);
    for (const std::string& warning : job.warnings) run.warn(warning);
    std::vector<RankEvidence> evidence;
    Time end = 0;
    for (const RankTrace& trace : job.ranks) {
        evidence.push_back(addTimeline(job, trace, run));
        details.overlap.push_back(evidence.back().overlap);
        end = std::max(end, trace.window.end);
    }
    addSteps(job, run);
    details.worldSize = job.worldSize;
    details.transferIncludesWaiting = anyCall(job, [&](const Comm& comm) { return !job.isSeparated(comm); });
    if (const auto latest = latestArrivalIn(job)) details.latestRank = latest->rank.value;
    details.device =
        job.ranks.front().onGpu ? plainWords(job.ranks.front().header.device, kMaxDeviceBytes) : "CPU";
    details.inferredStrategy = inferStrategy(job);
    details.kernels = kernelTotalsOf(job);
    details.collectives = collectiveTotalsOf(job);
    details.unknown = unknownsOf(job, details.transferIncludesWaiting);
    if (details.whatIf && details.transferIncludesWaiting)
        run.warn(
            "The estimate treats unmatched calls as pure transfers, and cannot change ranks whose traces are "
            "missing.");
    Report report = run.measure(toSeconds(end), std::move(details));
    report.bottleneck = diagnoseTrace(job, evidence, report);
    return {std::move(run), std::move(report)};
}

}  // namespace

TraceOutcome measureJob(const TracedJob& job, const std::optional<WhatIf>& change, bool records) {
    constexpr double kMinGain = 0.01;
    OutsideReport details;
    details.stepSeconds = meanStepSeconds(job);
    if (change) details.whatIf = estimate(job, *change);
    // Without all ranks, a faster network would be credited with the waiting too.
    std::vector<WhatIf> remedies{{.speed = 2}};
    if (anyCall(job, [&](const Comm& comm) { return job.isSeparated(comm); }))
        remedies.insert(remedies.end(), {{.bandwidth = 2}, {.overlap = true}});
    if (!job.matches.empty()) remedies.push_back({.noStraggler = true});
    for (const WhatIf& remedy : remedies)
        if (auto result = estimate(job, remedy); result.stepSeconds < (1 - kMinGain) * details.stepSeconds)
            details.remedies.push_back(std::move(result));
    std::ranges::sort(details.remedies, {}, &WhatIfEstimate::stepSeconds);
    return describeJob(job, std::move(details), records);
}

TraceOutcome replayJob(TracedJob job, const WhatIf& change) {
    OutsideReport details;
    details.estimated = true;
    details.whatIf = estimate(job, change);
    details.stepSeconds = details.whatIf->stepSeconds;
    job.name = details.whatIf->title + " (estimate)";
    applyWhatIf(job, change);
    return describeJob(job, std::move(details), true);
}

}  // namespace rondo::profiler
