#include "engine/outside/live/watched_report.h"

#include "engine/base/quantity.h"
#include "engine/base/rank_list.h"
#include "engine/base/text.h"
#include "engine/outside/live/hangs.h"
#include "engine/outside/live/job_health.h"
#include "engine/outside/live/whole_run.h"
#include "engine/outside/profiler/assemble_job.h"
#include "engine/outside/profiler/trace_verdict.h"

namespace rondo::live {

namespace {

double inSeconds(Micros duration) {
    return static_cast<double>(duration) / kSecond;
}

/// The latest attempt that has taken a step, or else the latest.
const Attempt& attemptToAnalyse(const JobHistory& history) {
    const auto found = std::ranges::find_if(history.attempts.rbegin(), history.attempts.rend(),
                                            [](const Attempt& attempt) { return attempt.steps > 0; });
    return found == history.attempts.rend() ? history.attempts.back() : *found;
}

std::int64_t firstStepAfterWarmUp(const Attempt& attempt) {
    return std::clamp<std::int64_t>(attempt.steps - 1, 1, kWarmUpSteps + 1);
}

/// The mean time of the latest steps, which needs no timed ones; 0 without a step.
double hostStepSeconds(const Attempt& attempt, std::int64_t count = 200) {
    const auto& steps = attempt.reference().steps;
    const auto first = steps.lower_bound(std::max(firstStepAfterWarmUp(attempt), attempt.steps - count + 1));
    if (first == steps.end() || first->first > attempt.steps) return 0;
    const auto last = std::prev(steps.upper_bound(attempt.steps));
    return inSeconds(std::max<Micros>(0, last->second.end - first->second.begin)) /
           static_cast<double>(last->first - first->first + 1);
}

/// The calls of the latest step that has them, without times.
std::vector<CollectiveTotal> untimedCollectives(const Attempt& attempt) {
    constexpr std::size_t kMaxRows = 100;
    const auto& steps = attempt.reference().steps;
    const auto latest = std::find_if(
        std::make_reverse_iterator(steps.upper_bound(attempt.steps)), steps.rend(), [&](const auto& entry) {
            return std::ranges::all_of(attempt.stepping, [&](auto* process) {
                return process->step(entry.first) && process->step(entry.first)->detail;
            });
        });
    if (latest == steps.rend()) return {};
    std::map<std::pair<ChannelId, std::int64_t>, CollectiveTotal> calls;
    for (const RankProcess* process : attempt.stepping)
        for (const RecordedCall& call : process->step(latest->first)->detail->calls) {
            CollectiveTotal& one = calls[{call.channel, call.number}];
            one.name = call.isMessage() ? "send_recv" : nameOf(call.kind);
            one.groupSize = call.isMessage() ? 2 : std::ssize(process->membersOf(call));
            if (call.kind != CallKind::Barrier) one.bytes = std::max(call.bytes, one.bytes.value_or(0));
        }
    std::map<std::tuple<std::int64_t, std::string, std::int64_t>, CollectiveTotal, std::greater<>>
        largestFirst;
    for (const auto& [key, one] : calls)
        ++largestFirst.try_emplace({one.bytes.value_or(0), one.name, *one.groupSize}, one)
              .first->second.calls;
    std::vector<CollectiveTotal> totals;
    for (const auto& entry : largestFirst)
        if (totals.size() < kMaxRows) totals.push_back(entry.second);
    return totals;
}

Report unanalysedReport(const JobHistory& history, const RunSpec& spec) {
    OutsideRun run(spec, false);
    OutsideReport details;
    if (history.attempts.empty()) return run.measure(0, details);
    const Attempt& attempt = attemptToAnalyse(history);
    for (const RankProcess* process : history.attempts.back().ranks) run.observe(Rank{process->rank}, {});
    details.stepSeconds = hostStepSeconds(attempt);
    details.collectives = untimedCollectives(attempt);
    if (attempt.onGpu()) details.device = "GPU";
    if (!details.collectives.empty())
        details.unknown.emplace_back("The calls are those of one step, without times.");
    Report report = run.measure(0, std::move(details));
    if (attempt.onGpu())
        report.bottleneck = {
            .cause =
                "The records do not decide what limits this job, because the GPU may be busy while its host "
                "waits.",
            .remark = "For a timeline and a verdict, watch it with --profile STEP, and open its folder."};
    else if (const RankProcess* blind = attempt.blindRank())
        report.bottleneck = {
            .cause = "The records do not decide what limits this job, because they lack calls.",
            .remark = blind->missesCallsBecause + '.'};
    else if (attempt.steps > 0)
        report.bottleneck.cause =
            "The records do not decide what limits this job, because no step was timed on all ranks.";
    return report;
}

std::string slowestStepNotice(const Attempt& attempt, const JobPause& pause, Micros zero) {
    const std::int64_t number = pause.step - attempt.stepsBefore;
    std::string notice = "The slowest step is step " + groupedDigits(pause.step) + ": " +
                         quantityText(pause.seconds, Quantity::Time) + ", against a median of " +
                         quantityText(medianStepSeconds(attempt), Quantity::Time) + '.';
    if (!pause.phase.empty()) {
        const RankProcess& process = pause.rank ? *attempt.rank(*pause.rank) : attempt.reference();
        const RecordedStep* step = process.step(number);
        return notice +
               (pause.rank ? " Rank " + std::to_string(*pause.rank) + " stalls in its "
                           : " The extra time is in its ") +
               pause.phase + process.usualPlace([&](const Sighting& one) {
                   return step && step->begin <= one.at && one.at < step->end;
               }) +
               '.';
    }
    const auto hasTimedIt = [number](const RankProcess* process) {
        return process->step(number) && process->step(number)->isTimed();
    };
    if (attempt.blindRank() || !std::ranges::all_of(attempt.stepping, hasTimedIt)) return notice;
    const profiler::TracedJob job = tracedJobOf(attempt, {number, number}, zero);
    const Bottleneck found = profiler::diagnoseTrace(profiler::JobModel(job)).bottleneck;
    return found.rank ? notice + ' ' + found.cause : notice;
}

/// A host that is ahead of its GPU waits for all queued steps at once, so that is no pause of the job.
std::string longestHostWaitNotice(const JobPause& wait) {
    std::string notice = "The host waits longest in step " + groupedDigits(wait.step) + ", for " +
                         quantityText(wait.seconds, Quantity::Time);
    if (wait.rank) notice += " on rank " + std::to_string(*wait.rank);
    return notice + ". The GPU may be working on earlier steps meanwhile.";
}

void notePauses(const JobHistory& history, OutsideReport& details, Report& report) {
    const Attempt& attempt = attemptToAnalyse(history);
    std::vector<JobPause> pauses = pausesOf(attempt);
    if (pauses.empty()) return;
    if (attempt.onGpu()) return report.notices.push_back(longestHostWaitNotice(pauses.front()));
    report.notices.push_back(slowestStepNotice(attempt, pauses.front(), history.zero));
    details.pauses = std::move(pauses);
}

std::vector<std::string> noticesAbout(const JobRecords& records, const JobHistory& history) {
    std::vector<std::string> notices;
    if (records.damagedLines() > 0)
        notices.push_back("Rondo skipped " + counted(records.damagedLines(), "damaged record") + '.');
    notices.insert(notices.end(), records.notices().begin(), records.notices().end());
    if (history.attempts.empty()) return notices;
    const Attempt& latest = history.attempts.back();
    if (history.attempts.size() > 1)
        notices.push_back("The folder holds " + counted(history.attempts.size(), "start") +
                          " of the job, whose steps are counted together. The latest start came after step " +
                          groupedDigits(latest.stepsBefore) + '.');
    std::int64_t dropped = 0;
    std::vector<std::int32_t> apart;
    for (const RankProcess* process : latest.ranks) {
        dropped += process->beat.dropped;
        if (std::ranges::count(latest.stepping, process) == 0) apart.push_back(process->rank);
    }
    if (dropped > 0)
        notices.push_back("The ranks dropped " + counted(dropped, "record") +
                          ", because the folder was full or slow.");
    if (!apart.empty())
        notices.push_back("The times and the loss leave out " + rankListText(apart) +
                          ", with far fewer steps than the others.");
    return notices;
}

/// Empty unless the job's speed has changed since its last timed steps.
std::string outdatedVerdictNotice(const Attempt& attempt, const OutsideReport& details) {
    constexpr std::int64_t kMinSteps = 4, kMaxSteps = 16;
    constexpr double kChange = 1.5;
    if (details.analysedSteps.empty() || attempt.onGpu()) return {};
    const std::int64_t later = attempt.numberOf(attempt.steps) - details.analysedSteps.back();
    if (later < kMinSteps) return {};
    const double latest = hostStepSeconds(attempt, std::min(later, kMaxSteps));
    if (latest < kChange * details.stepSeconds && details.stepSeconds < kChange * latest) return {};
    return "The verdict may not hold for the latest steps. They were not timed, and take " +
           quantityText(latest, Quantity::Time) + " instead of " +
           quantityText(details.stepSeconds, Quantity::Time) + '.';
}

/// Empty if nothing says that the job has failed.
std::string launcherFailure(const JobHistory& history) {
    if (history.isLost) return "The records end before the job, which was probably killed.";
    if (history.exitCode == 0) return {};
    return (history.exitCode < 0 ? "Signal " + std::to_string(-history.exitCode) + " ended the command"
                                 : "The command exited with code " + std::to_string(history.exitCode)) +
           (history.awaitsRanks ? " before any rank was recorded. Its own output says why." : ".");
}

}  // namespace

RunSpec specOfWatched(const JobHistory& history, const std::string& name) {
    std::int32_t world = 1;
    for (const Attempt& attempt : history.attempts) world = std::max(world, attempt.world());
    const std::string_view script =
        history.attempts.empty() ? "" : history.attempts.back().ranks.front()->script;
    return {.name = script.empty() ? name : std::string(script), .origin = RunOrigin::Live, .workers = world};
}

std::optional<profiler::TracedJob> latestTimedSteps(const JobHistory& history) {
    constexpr std::int64_t kEnoughSteps = 8;
    if (history.attempts.empty()) return std::nullopt;
    const Attempt& attempt = attemptToAnalyse(history);
    const std::vector<StepRange> ranges = timedRanges(attempt, firstStepAfterWarmUp(attempt));
    if (ranges.empty() || attempt.blindRank()) return std::nullopt;
    // The last range may have only just begun.
    const auto latest = std::ranges::max_element(
        ranges.rbegin(), ranges.rbegin() + std::min<std::ptrdiff_t>(2, std::ssize(ranges)), {},
        [](StepRange range) { return std::min(range.count(), std::int64_t{kEnoughSteps}); });
    profiler::TracedJob job = tracedJobOf(attempt, *latest, history.zero);
    profiler::startAtZero(job);
    return job;
}

Report reportOfWatched(const JobRecords& records, const JobHistory& history, const RunSpec& spec,
                       std::optional<Report> analysed) {
    Report report = analysed ? *std::move(analysed) : unanalysedReport(history, spec);
    OutsideReport details = *report.outside;
    report.spec = spec;
    report.steps = 0;
    if (!history.attempts.empty()) {
        const Attempt& latest = history.attempts.back();
        report.steps = latest.numberOf(latest.steps);
        report.seconds = secondsOf(history.sinceStart(latest.reference().recordedAt));
        judgeLearning(attemptToAnalyse(history), history.isOver, report);
        judgeWholeRun(attemptToAnalyse(history), details, report);
        if (std::string outdated = outdatedVerdictNotice(attemptToAnalyse(history), details);
            !outdated.empty())
            report.notices.push_back(std::move(outdated));
    }
    for (std::string& notice : noticesAbout(records, history)) report.notices.push_back(std::move(notice));
    if (!history.attempts.empty()) notePauses(history, details, report);
    if (history.isOver && history.awaitsRanks && history.exitCode == 0)
        report.notices.emplace_back(
            "The command started no rank that Rondo could watch. A rank is recorded from its "
            "init_process_group(), or without one from its first optimiser step.");

    const auto trouble =
        findTrouble(history, history.attempts.empty() ? 0 : hostStepSeconds(history.attempts.back()));
    const bool isHopeless = !history.isOver && trouble && trouble->isPermanent;
    if (trouble) details.problem = trouble->problem;
    if (!trouble && !history.attempts.empty()) noteTimeOutsideSteps(records, history.attempts.back(), report);
    if (history.isOver || isHopeless)
        report.error = trouble ? trouble->problem.text : launcherFailure(history);
    report.status = !report.error.empty() ? RunState::Failed
                    : history.isOver      ? RunState::Finished
                                          : RunState::Running;
    report.outside = std::make_shared<const OutsideReport>(std::move(details));
    return report;
}

}  // namespace rondo::live
