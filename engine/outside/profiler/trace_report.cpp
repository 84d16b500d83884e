#include "engine/outside/profiler/trace_report.h"

#include <cmath>
#include <set>

#include "engine/base/plain_words.h"
#include "engine/outside/profiler/assemble_job.h"
#include "engine/outside/profiler/match_calls.h"
#include "engine/outside/profiler/rank_timeline.h"
#include "engine/outside/profiler/trace_verdict.h"
#include "engine/spec/spec_visitor.h"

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
    return synchronises(kind) || kind == CommKind::Gather || kind == CommKind::Scatter ? (ranks - 1) / ranks
                                                                                       : 1;
}

std::vector<CollectiveTotal> collectiveTotalsOf(const TracedJob& job) {
    struct Sums {
        double calls = 0, transfer = 0, waiting = 0;
        bool isPartlyTimed = false;
    };
    std::vector<std::int64_t> largest(job.matches.size(), kNone);  // the members of an all-to-all may differ
    std::vector<Time> longest(job.matches.size());  // a root may finish long before its data has arrived
    for (std::size_t index = 0; index < largest.size(); ++index)
        for (const Match::Member member : job.matches[index].members) {
            largest[index] = std::max(largest[index], job.commOf(member).bytes);
            longest[index] = std::max(longest[index], job.commOf(member).transfer);
        }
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
            sums.transfer +=
                share * toSeconds(separated ? longest[static_cast<std::size_t>(comm.match)] : comm.length());
            sums.isPartlyTimed |= comm.isPartlyTimed;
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
        if (separated && bytes > 0 && sums.transfer > 0 && !sums.isPartlyTimed)
            total.busGbPerS = static_cast<double>(bytes) * busFactorOf(kind, static_cast<double>(ranks)) /
                              *total.transferSeconds / 1e9;
    }
    std::ranges::stable_sort(totals, std::greater(), [](const CollectiveTotal& total) {
        return static_cast<double>(total.calls) * (*total.transferSeconds + total.waitingSeconds.value_or(0));
    });
    totals.resize(std::min(totals.size(), kMaxTableRows));
    return totals;
}

std::string inferStrategy(const TracedJob& job) {
    const auto uses = [&](CommKind kind) {
        return job.anyCall([kind](const Comm& comm) { return comm.kind == kind; });
    };
    std::string strategy;
    const auto add = [&](bool applies, const char* name) {
        if (applies) strategy += (strategy.empty() ? "" : " + ") + std::string(name);
    };
    add(job.names.anyStartsWith("FSDP::") || job.names.anyStartsWith("FullyShardedDataParallel"), "FSDP");
    add(job.names.anyStartsWith("DistributedDataParallel"), "DDP");
    add(isPipeline(job), "Pipeline");
    add(uses(CommKind::AllToAll), "All-to-all");
    add(strategy.empty() && uses(CommKind::AllReduce), "All-reduce");
    return strategy;
}

std::vector<std::string> unknownsOf(const TracedJob& job, bool transferIncludesWaiting) {
    std::vector<std::string> unknown;
    const auto add = [&](bool applies, const std::string& sentence) {
        if (applies) unknown.push_back(sentence);
    };
    if (job.isWatched) {
        add(transferIncludesWaiting,
            "Some calls were not timed on all their ranks, so their transfers include waiting.");
        add(true,
            "Records have no operators or single messages. The forward pass includes all other code before "
            "the backward pass.");
        return unknown;
    }
    const RankTrace& first = job.ranks.front();
    add(job.lacksRanks(),
        "Transfer and waiting can be told apart only with the traces of all ranks. Profile every rank, and "
        "open their folder.");
    add(!job.lacksRanks() && transferIncludesWaiting,
        std::string("Some calls could not be matched across ranks, so their transfers include waiting.") +
            (first.hasShapes
                 ? ""
                 : " PyTorch 2.5 or later records their groups and peers, with record_shapes=True."));
    add(first.stepsAre != RankTrace::Steps::Marked,
        std::string("There are no step markers, so ") +
            (first.stepsAre == RankTrace::Steps::ByOptimizer ? "each optimiser step ends a step"
                                                             : "the whole trace counts as one step") +
            ". Give the profiler a schedule, and call its step().");
    add(first.stepsAre == RankTrace::Steps::Marked && first.steps.size() == 1 && !job.matches.empty(),
        "A single step cannot tell a straggler from a rank that is late once. Record more with "
        "schedule(active=3).");
    add(job.anyCall([](const Comm& comm) {
        return comm.bytes == kNone && comm.kind != CommKind::Barrier && !comm.precedesTrace;
    }),
        !first.header.origin ? "Collectives have no size, because this PyTorch was built without Kineto."
        : first.hasShapes || job.names.anyStartsWith("cudaGraphLaunch") ||
                job.names.anyStartsWith("hipGraphLaunch")
            ? "Some collectives have no size. PyTorch records none in CUDA graphs, or for the kernels of "
              "other libraries."
            : "Some collectives have no size. Add record_shapes=True.");
    add(!first.onGpu && !first.hasUnreadDevice && !first.lacksKernels,
        "There are no GPU events. If the job uses GPUs, add ProfilerActivity.CUDA.");
    add(first.onGpu && !first.hasOperators && first.scopes.empty() &&
            first.stepsAre != RankTrace::Steps::Marked,
        "There are no phases. They need ProfilerActivity.CPU.");
    add(true, kNotInAnyTrace);
    return unknown;
}

/// Says where an estimate rests on more than the trace shows.
void qualifyEstimate(const JobModel& model, const WhatIf& change, OutsideRun& run) {
    const TracedJob& job = model.job;
    if (job.anyCall([&](const Comm& comm) { return !job.isSeparated(comm); }))
        run.warn(
            "The estimate treats unmatched calls as pure transfers, and cannot change ranks whose traces are "
            "missing.");
    if (job.ranks.front().onGpu && !std::ranges::all_of(model.uses, &TimeUse::knowsHost))
        run.warn(
            "The estimated gain is an upper bound, because the trace does not show when the CPU waits for "
            "the GPU.");
    if (job.isWatched && change.speed > 1)
        run.warn(
            "The estimate speeds up everything but data loading and calls, including any sleeps and file "
            "access.");
    else if (!job.ranks.front().onGpu && change.speed > 1)
        run.warn(
            "The estimate speeds up operators, and blocks without any in the forward or backward pass, but "
            "not other "
            "Python code.");
    if (std::ranges::count(model.dependencies, Dependency::Kind::Batch, &Dependency::kind) > 0)
        run.warn(
            "The data loader's workers set the pace, so only faster loading shortens the steps that wait for "
            "them.");
    else if (job.names.anyStartsWith("enumerate(DataLoader)#_MultiProcessing"))
        run.warn("The estimate assumes that the data loader's workers keep up, which the trace cannot tell.");
}

TraceOutcome describeJob(const JobModel& model, OutsideReport details, const std::optional<WhatIf>& change,
                         bool records) {
    const TracedJob& job = model.job;
    constexpr std::size_t kMaxDeviceBytes = 60;
    OutsideRun run({.name = job.name,
                    .origin = job.isWatched ? RunOrigin::Live : RunOrigin::Trace,
                    .workers = std::min<std::int64_t>(job.worldSize, RunLimits::workers)},
                   records);
    for (const std::string& warning : job.warnings) run.warn(warning);
    if (change) qualifyEstimate(model, *change, run);
    const TraceVerdict verdict = diagnoseTrace(model);
    Time end = model.steps.back().end;
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) {
        addTimeline(job, job.ranks[rank], model.uses[rank], verdict.blamesHost, run);
        details.overlap.push_back(model.uses[rank].overlap);
        end = std::max(end, job.ranks[rank].window.end);
    }
    const std::vector<TracedStep>& own = job.ranks.front().steps;
    for (std::size_t step = 0; step < model.steps.size(); ++step)
        run.completeStep(Nanoseconds(model.steps[step].end), NAN,
                         job.isWatched ? static_cast<std::int32_t>(own[step].number - 1) : kNone);
    if (job.isWatched) details.analysedSteps = {own.front().number, own.back().number};
    details.worldSize = job.worldSize;
    details.transferIncludesWaiting = job.anyCall([&](const Comm& comm) { return !job.isSeparated(comm); });
    if (const auto latest = latestArrivalIn(job)) details.latestRank = latest->rank.value;
    details.device =
        job.ranks.front().onGpu ? plainWords(job.ranks.front().header.device, kMaxDeviceBytes) : "CPU";
    details.inferredStrategy = inferStrategy(job);
    if (!job.isWatched) details.kernels = kernelTotalsOf(job);
    details.collectives = collectiveTotalsOf(job);
    details.unknown = unknownsOf(job, details.transferIncludesWaiting);
    Report report = run.measure(toSeconds(end), std::move(details));
    report.bottleneck = verdict.bottleneck;
    return {std::move(run), std::move(report)};
}

}  // namespace

TraceOutcome measureJob(const TracedJob& job, const std::optional<WhatIf>& change, bool records) {
    constexpr double kMinGain = 0.01;
    const JobModel model(job);
    OutsideReport details;
    details.stepSeconds = meanSeconds(model.steps);
    if (change) details.whatIf = change->estimateOf(model.stepSecondsWith(*change));
    std::vector<WhatIf> remedies;
    if (!job.matches.empty()) remedies.push_back({.noStraggler = true});
    // Without all ranks, a faster network would be credited with the waiting too.
    if (job.anyCall([&](const Comm& comm) { return job.isSeparated(comm); }))
        remedies.insert(remedies.end(), {{.bandwidth = 2}, {.overlap = true}});
    const RankTrace& first = job.ranks.front();
    if (!first.hasUnreadDevice && !job.isWatched) remedies.push_back({.speed = 2});
    if (!first.hasUnreadDevice && !first.lacksKernels && !job.isWatched &&
        model.gainOf({.noCpuOverhead = true}) > 10 * kMinGain)
        remedies.push_back({.noCpuOverhead = true});
    if (model.gainOf({.noLoading = true}) > kMinGain)
        remedies.insert(remedies.end(), {{.loading = 2}, {.noLoading = true}});
    for (const WhatIf& remedy : remedies)
        if (model.gainOf(remedy) > kMinGain)
            details.remedies.push_back(remedy.estimateOf(model.stepSecondsWith(remedy)));
    std::ranges::stable_sort(details.remedies, {}, &WhatIfEstimate::stepSeconds);
    return describeJob(model, std::move(details), change, records);
}

TraceOutcome replayJob(TracedJob job, const WhatIf& change) {
    OutsideReport details;
    details.estimated = true;
    details.stepSeconds = applyWhatIf(job, change);
    details.whatIf = change.estimateOf(details.stepSeconds);
    job.name = details.whatIf->title + " (estimate)";
    startAtZero(job);
    return describeJob(JobModel(job), std::move(details), change, true);
}

}  // namespace rondo::profiler
