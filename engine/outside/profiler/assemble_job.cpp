#include "engine/outside/profiler/assemble_job.h"

#include <charconv>
#include <cmath>
#include <map>
#include <set>

#include "engine/base/plain_words.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/outside/profiler/match_calls.h"
#include "engine/outside/profiler/time_use.h"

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
        if (trace.shortenedKernels > 0)
            job.warnings.push_back("Rondo shortened " + counted(trace.shortenedKernels, "kernel") + " in " +
                                   name +
                                   " whose duration is implausible beside the others on the same stream.");
        if (&trace != &job.ranks.front() && trace.file == (&trace - 1)->file)
            job.warnings.push_back(name + " was merged from several ranks, which Rondo has separated again.");
        if (trace.hasOtherGpus)
            job.warnings.push_back(name + " has several GPUs. Only the one with the most kernels is shown.");
    }
}

/// The step time and the verdict come from the steps, but the ranks' times from the windows.
void reconcileWindowsWithSteps(TracedJob& job) {
    double windows = 0, steps = 0;
    bool missesMuch = false;
    for (const RankTrace& trace : job.ranks) {
        const std::vector<Interval> periods = trace.periods();
        windows += toSeconds(trace.window.length());
        steps += toSeconds(periods.back().end - periods.front().begin);
        const Time missed =
            std::max(trace.window.begin - periods.front().begin, periods.back().end - trace.window.end);
        missesMuch |= toSeconds(missed) > 0.15 * meanSeconds(periods);
    }
    if (windows > 1.25 * steps)
        job.warnings.emplace_back(
            "The trace's events extend far beyond its steps. The step time and the verdict cover only the "
            "steps, but the ranks' times cover all events.");
    if (!missesMuch) return;
    if (job.ranks.front().stepsAre != RankTrace::Steps::Marked) {
        job.warnings.emplace_back(
            "Part of a step lies before the first or after the last GPU event. The step time and the verdict "
            "include it, but the ranks' times do not.");
        return;
    }
    for (RankTrace& trace : job.ranks)
        trace.window = hullOf(trace.window, {trace.periods().front().begin, trace.steps.back().end});
    job.warnings.emplace_back(
        "Part of a step lies before the first or after the last GPU event, and counts as idle time.");
}

/// Without a schedule's warm-up, the first steps include starting CUDA, choosing kernels and compiling.
void leaveOutWarmUp(TracedJob& job) {
    constexpr std::size_t kMinLaterSteps = 2;
    constexpr double kMinRatio = 2;
    const std::vector<Interval> steps = job.steps();
    const auto startsCold = [&](const RankTrace& trace) {
        return trace.steps.size() == steps.size() &&
               (trace.stepsAre != RankTrace::Steps::Marked || trace.steps.front().number == 0);
    };
    if (!std::ranges::all_of(job.ranks, startsCold)) return;
    const auto isSlow = [&](std::size_t step, std::size_t count, const auto& secondsOf) {
        for (std::size_t later = count; later < steps.size(); ++later)
            if (secondsOf(step) < kMinRatio * secondsOf(later)) return false;
        return true;
    };
    const auto length = [&](std::size_t step) { return toSeconds(steps[step].length()); };
    std::size_t slow = 0;
    for (std::size_t first = 1; first <= 2 && first + kMinLaterSteps <= steps.size(); ++first)
        if (isSlow(0, first, length) && isSlow(first - 1, first, length)) slow = first;
    if (slow == 0) return;
    // A rank that only waits is not warming up, so another one has stalled.
    for (const TimeUse& use : timeUseOf(job))
        while (slow > 0 &&
               !isSlow(slow - 1, slow, [&](std::size_t step) { return use.device.steps[step].own(); }))
            --slow;
    const auto count = static_cast<std::ptrdiff_t>(slow);
    if (count == 0) return;
    for (RankTrace& trace : job.ranks) {
        trace.backlogEnd = (trace.steps.begin() + count - 1)->deviceEnd;
        trace.steps.erase(trace.steps.begin(), trace.steps.begin() + count);
        if (trace.backlogEnd <= trace.steps.front().begin) trace.backlogEnd.reset();
    }
    job.warnings.push_back(
        std::string(count == 1 ? "The first step takes " : "The first two steps take ") +
        quantityText(toSeconds((steps.begin() + count - 1)->end - steps.front().begin), Quantity::Time) +
        ", which Rondo takes for a warm-up. The step time and the verdict leave it out, but the ranks' times "
        "include it.");
}

/// A server's front end writes a trace too.
void dropOtherProcesses(TracedJob& job) {
    const auto isRank = [](const RankTrace& trace) {
        return trace.onGpu || !trace.comms.empty() || trace.header.rank != kNone;
    };
    if (std::ranges::none_of(job.ranks, isRank)) return;
    for (const RankTrace& trace : job.ranks)
        if (!isRank(trace))
            job.warnings.push_back(shownFileName(trace.file) +
                                   " was skipped, because that process has no rank, GPU or communication.");
    std::erase_if(job.ranks, std::not_fn(isRank));
}

void warnAboutLateProfiler(TracedJob& job) {
    const std::vector<Interval> steps = job.steps();
    Time longest = 0;
    for (const RankTrace& trace : job.ranks) longest = std::max(longest, headStartOf(trace, steps));
    if (toSeconds(longest) > 0.25 * meanSeconds(steps))
        job.warnings.push_back(
            "The ranks' profilers started up to " + quantityText(toSeconds(longest), Quantity::Time) +
            " apart. The step time and the verdict leave that wait out, but the ranks' times include it.");
}

/// Returns false, and lets all traces start together, unless their clocks are close enough to be the same.
bool applyOrigins(TracedJob& job) {
    constexpr double kMaxApartSeconds = 600;
    const std::optional<Time> first = job.ranks.front().header.origin;
    for (const RankTrace& trace : job.ranks)
        if (!first || !trace.header.origin ||
            std::abs(toSeconds(*trace.header.origin) - toSeconds(*first)) > kMaxApartSeconds)
            return false;
    for (RankTrace& trace : job.ranks) trace.shift(*trace.header.origin - *first);
    return true;
}

}  // namespace

std::string shownFileName(const std::string& path) {
    constexpr std::size_t kMaxBytes = 255;
    return plainWords(path.substr(path.rfind('/') + 1), kMaxBytes);
}

void assembleJob(TracedJob& job) {
    dropOtherProcesses(job);
    numberRanks(job);
    chooseWindow(job);
    std::ranges::sort(job.ranks, {}, &RankTrace::rank);
    findWorldSize(job);
    warnAboutFiles(job);
    reconcileWindowsWithSteps(job);
    matchCalls(job, applyOrigins(job));
    warnAboutLateProfiler(job);
    leaveOutWarmUp(job);
    startAtZero(job);
}

void startAtZero(TracedJob& job) {
    Time start = job.steps().front().begin;
    for (const RankTrace& trace : job.ranks) start = std::min(start, trace.window.begin);
    for (RankTrace& trace : job.ranks) trace.shift(-start);
}

}  // namespace rondo::profiler
