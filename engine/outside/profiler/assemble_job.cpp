#include "engine/outside/profiler/assemble_job.h"

#include <charconv>
#include <cmath>
#include <map>
#include <set>

#include "engine/base/plain_words.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/outside/profiler/match_calls.h"

namespace rondo::profiler {

namespace {

constexpr std::int64_t kMaxTracedRanks = 20'000;

/// The 3 in "rank3.json", "rank_3/trace.json" or "worker3.123.pt.trace.json".
std::int64_t rankInPath(std::string_view path) {
    if (const std::size_t slash = path.rfind('/'); slash != std::string_view::npos && slash > 0)
        path.remove_prefix(path.rfind('/', slash - 1) + 1);
    for (const std::string_view word : {"rank", "worker"}) {
        const std::size_t at = path.rfind(word), digit = path.find_first_of("0123456789", at);
        std::int64_t rank = kNone;
        if (digit != std::string_view::npos && digit <= at + word.size() + 1)
            std::from_chars(path.data() + digit, path.data() + path.size(), rank);
        if (rank != kNone && rank < kMaxTracedRanks) return rank;
    }
    return kNone;
}

void numberRanks(TracedJob& job) {
    std::map<std::int64_t, std::set<std::int64_t>> taken;  // by the number of the first step
    bool byName = false, byOrder = false;
    for (RankTrace& trace : job.ranks) {
        std::int64_t& rank = trace.header.rank;
        if (rank == kNone) {
            rank = rankInPath(trace.file);
            byName = byName || rank != kNone;
        }
        if (rank >= kMaxTracedRanks)
            throw BadInput(Problem{trace.file, "its rank is " + groupedDigits(rank) +
                                                   ", expected less than " + groupedDigits(kMaxTracedRanks)});
        taken[trace.steps.front().number].insert(rank);
    }
    for (RankTrace& trace : job.ranks) {
        if (trace.header.rank != kNone) continue;
        auto& ranks = taken[trace.steps.front().number];
        ranks.insert(trace.header.rank = *ranks.rbegin() + 1);
        byOrder = byOrder || trace.header.rank > 0;
    }
    if (byOrder)
        job.warnings.emplace_back(
            "The traces do not state their ranks, so they are numbered in the order of their file names.");
    else if (byName)
        job.warnings.emplace_back(
            "The traces do not state their ranks, so the ranks were taken from the file names.");
}

/// Keeps the latest of the windows that have the most ranks.
void chooseWindow(TracedJob& job) {
    std::ranges::stable_sort(job.ranks, std::greater(), [](const RankTrace& trace) {
        return std::pair(trace.header.origin, trace.steps.front().number);
    });
    std::set<Rank> ranks;
    for (const RankTrace& trace : job.ranks) ranks.insert(trace.rank());
    if (ranks.size() == job.ranks.size()) return;

    std::vector<std::vector<RankTrace>> windows;
    for (RankTrace& trace : job.ranks) {
        const auto fitting = std::ranges::find_if(windows, [&](const auto& window) {
            return window.front().steps.front().number == trace.steps.front().number &&
                   window.front().header.worldSize == trace.header.worldSize &&
                   std::ranges::count(window, trace.rank(), &RankTrace::rank) == 0;
        });
        (fitting == windows.end() ? windows.emplace_back() : *fitting).push_back(std::move(trace));
    }
    job.ranks = std::move(*std::ranges::max_element(windows, {}, &std::vector<RankTrace>::size));
    job.warnings.push_back("The files hold " + counted(windows.size(), "profiling window") +
                           ". This is the latest of those with the most ranks, which includes " +
                           shownFileName(job.ranks.front().file) + ". To see another, open only its files.");
}

void findWorldSize(TracedJob& job) {
    const RankTrace* stated = nullptr;
    for (const RankTrace& trace : job.ranks) {
        if (trace.header.worldSize == kNone) continue;
        if (stated && stated->header.worldSize != trace.header.worldSize)
            throw BadInput(Problem{trace.file, "its world size is " + std::to_string(trace.header.worldSize) +
                                                   ", but that of " + shownFileName(stated->file) + " is " +
                                                   std::to_string(stated->header.worldSize) +
                                                   "; open the traces of one job at a time"});
        stated = &trace;
    }
    job.worldSize = static_cast<std::int32_t>(
        std::clamp<std::int64_t>(stated ? stated->header.worldSize : 0, job.ranks.back().header.rank + 1,
                                 std::numeric_limits<std::int32_t>::max()));
}

void warnAboutFiles(TracedJob& job) {
    for (const RankTrace& trace : job.ranks) {
        const std::string name = shownFileName(trace.file);
        if (trace.header.truncated)
            job.warnings.push_back(name +
                                   " is truncated, so only its first events are used. PyTorch writes GPU "
                                   "events last, and missing ones count as idle time.");
        if (trace.header.skippedEvents > 0)
            job.warnings.push_back("Rondo skipped " + counted(trace.header.skippedEvents, "damaged event") +
                                   " in " + name + '.');
        if (trace.hasOtherGpus)
            job.warnings.push_back(name + " has several GPUs. Only the one with the most kernels is shown.");
    }
}

/// The step time comes from the steps, and all other figures from the windows, so a large difference needs
/// explaining.
void reconcileWindowsWithSteps(TracedJob& job) {
    constexpr double kMaxRatio = 1.5;
    double windows = 0, steps = 0;
    for (const RankTrace& trace : job.ranks) {
        windows += toSeconds(trace.window.length());
        steps += toSeconds(trace.steps.back().end - trace.steps.front().begin);
    }
    if (windows > kMaxRatio * steps)
        job.warnings.emplace_back(
            "The trace's events extend far beyond its steps. The step time covers only the steps, but the "
            "timeline and the verdict cover all events.");
    if (steps <= kMaxRatio * windows) return;
    // Without markers, the rest may be the start of the program or of the profiler.
    if (job.ranks.front().stepsAre != RankTrace::Steps::Marked) {
        job.warnings.emplace_back(
            "Much of the trace lies before the first or after the last GPU event. The step time includes "
            "that part, but the timeline and the verdict do not.");
        return;
    }
    for (RankTrace& trace : job.ranks)
        trace.window = {std::min(trace.window.begin, trace.steps.front().begin),
                        std::max(trace.window.end, trace.steps.back().end)};
    job.warnings.emplace_back(
        "Much of the step time lies before the first or after the last GPU event, and counts as idle time.");
}

/// Returns false, and lets all traces start together, unless their clocks are close enough to be the same.
bool applyOrigins(TracedJob& job) {
    constexpr double kMaxApartSeconds = 600;
    const std::optional<Time> first = job.ranks.front().header.origin;
    for (const RankTrace& trace : job.ranks)
        if (!first || !trace.header.origin ||
            std::abs(toSeconds(*trace.header.origin) - toSeconds(*first)) > kMaxApartSeconds)
            return false;
    for (RankTrace& trace : job.ranks)
        if (const Time offset = *trace.header.origin - *first; offset != 0)
            trace.retime([offset](Time time) { return time + offset; });
    return true;
}

}  // namespace

std::string shownFileName(const std::string& path) {
    constexpr std::size_t kMaxBytes = 255;
    return plainWords(path.substr(path.rfind('/') + 1), kMaxBytes);
}

void assembleJob(TracedJob& job) {
    numberRanks(job);
    chooseWindow(job);
    std::ranges::sort(job.ranks, {}, &RankTrace::rank);
    findWorldSize(job);
    warnAboutFiles(job);
    reconcileWindowsWithSteps(job);
    matchCalls(job, applyOrigins(job));
    Time start = job.ranks.front().window.begin;
    for (const RankTrace& trace : job.ranks) start = std::min(start, trace.window.begin);
    for (RankTrace& trace : job.ranks) trace.retime([start](Time time) { return time - start; });
}

}  // namespace rondo::profiler
