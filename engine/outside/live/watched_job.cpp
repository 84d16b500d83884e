#include "engine/outside/live/watched_job.h"

#include <cmath>

#include "engine/outside/live/watched_report.h"
#include "engine/outside/profiler/rank_timeline.h"
#include "engine/outside/profiler/trace_files.h"

namespace rondo::live {

namespace {

using namespace std::chrono_literals;

/// Returns the number of spans, roughly.
std::size_t addTimelines(const profiler::TracedJob& job, OutsideRun& run) {
    const std::vector<profiler::TimeUse> uses = profiler::timeUseOf(job);
    std::size_t spans = 0;
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) {
        profiler::addTimeline(job, job.ranks[rank], uses[rank], false, run);
        spans += uses[rank].device.segments.size() + uses[rank].calls.size();
    }
    return spans;
}

}  // namespace

WatchedJob::WatchedJob(std::unique_ptr<RecordSource> source, std::string name, Audience audience)
    : source_(std::move(source)),
      name_(std::move(name)),
      audience_(std::move(audience)),
      lastPass_(steadyNow()) {}

void WatchedJob::read() {
    const std::int64_t before = records_.passes();
    isSourceOpen_ = isSourceOpen_ && source_->readInto(records_);
    if (records_.passes() > before) lastPass_ = steadyNow();
}

Nanoseconds WatchedJob::sourceSilence() const {
    return steadyNow() - lastPass_;
}

bool WatchedJob::update() {
    const Nanoseconds began = steadyNow();
    if (began < nextUpdate_) return true;
    read();
    if (records_.passes() == 0) return isSourceOpen_;
    const JobHistory history(records_);
    readProfile(history);
    const Report report = reportOf(history, {});
    if (audience_.onReport) audience_.onReport(report);
    if (audience_.viewer && !history.attempts.empty()) broadcast(history, report);
    // The job may run on this computer, so following it must not take much of a core.
    const Nanoseconds now = steadyNow();
    nextUpdate_ = now + std::clamp<Nanoseconds>(4 * (now - began), 250ms, 1s);

    // A launcher may be about to start in the same folder, and a job that seems lost may have a slow clock.
    if (report.status == RunState::Running) overSince_.reset();
    if (report.status != RunState::Running && !overSince_) overSince_ = now;
    return isSourceOpen_ && (!overSince_ || now - *overSince_ < (history.isLost ? 2s : 400ms));
}

void WatchedJob::print(const std::string& line) {
    constexpr std::size_t kMaxBytes = 1'000'000, kBytesPerLine = 32;
    if (printedBytes_ > kMaxBytes) return;
    printedBytes_ += line.size() + kBytesPerLine;
    printed_.push_back(printedBytes_ > kMaxBytes ? "Rondo keeps only the first 1 MB of output." : line);
}

void WatchedJob::readProfile(const JobHistory& history) {
    if (history.attempts.empty() || source_->profileFolder().empty()) return;
    const Attempt& attempt = history.attempts.back();
    const RankProcess& reference = attempt.reference();
    if (profiledStart_ == reference.start) return;
    profile_.reset();
    profileProblem_.clear();
    const auto hasProfile = [](const RankProcess* process) { return process->profiledStep > 0; };
    const RecordedStep* first = reference.step(reference.profiledStep);
    if (!attempt.onGpu() || !first || !std::ranges::all_of(attempt.stepping, hasProfile)) return;
    profiledStart_ = reference.start;
    try {
        profiler::TracedJob job = profiler::readJob({source_->profileFolder()});
        Report report = profiler::measureJob(job, {}, false).report;
        OutsideReport details = *report.outside;
        const std::int64_t number = attempt.numberOf(reference.profiledStep);
        details.analysedSteps = {number, number + report.steps - 1};
        std::erase(details.unknown, profiler::kNotInAnyTrace);
        report.outside = std::make_shared<const OutsideReport>(std::move(details));
        report.notices.emplace_back(
            "The timeline, the verdict and the step time are those of the profiled steps, which the profiler "
            "slows down.");
        const profiler::Time offset = history.sinceStart(first->begin).count() - job.steps().front().begin;
        for (profiler::RankTrace& trace : job.ranks) {
            trace.shift(offset);
            for (std::size_t step = 0; step < trace.steps.size(); ++step)
                trace.steps[step].number =
                    attempt.numberOf(reference.profiledStep + static_cast<std::int64_t>(step));
        }
        profile_ = Profile{std::move(job), std::move(report)};
        profile_->job.isWatched = true;
    } catch (const BadInput& bad) {
        profileProblem_ = std::string("The profiler's traces cannot be read: ") + bad.what();
    }
}

Report WatchedJob::reportOf(const JobHistory& history, const std::optional<profiler::WhatIf>& change) const {
    std::optional<Report> analysed;
    if (profile_) {
        analysed = profile_->report;
    } else if (const auto job = latestTimedSteps(history)) {
        analysed = profiler::measureJob(*job, change, false).report;
    }
    Report report = reportOfWatched(records_, history, specOfWatched(history, name_), std::move(analysed));
    if (!profileProblem_.empty()) report.notices.push_back(profileProblem_);
    return report;
}

void WatchedJob::addSteps(const JobHistory& history, const Attempt& attempt, OutsideRun& run,
                          Cursor& cursor) const {
    for (const StepRange range : timedRanges(attempt, cursor.step + 1))
        cursor.events += addTimelines(tracedJobOf(attempt, range, history.zero), run);
    const auto& steps = attempt.reference().steps;
    const bool isOver = history.isOver || &attempt != &history.attempts.back();
    for (auto next = steps.upper_bound(cursor.step); next != steps.end() && next->first <= attempt.steps;
         ++next) {
        const auto& [number, step] = *next;
        // Views give the steps of a gap their mean time, so a step with details needs its own beginning.
        if (step.detail && number > cursor.step + 1)
            run.completeStep(history.sinceStart(step.begin), NAN, attempt.numberOf(number - 1) - 1);
        run.completeStep(history.sinceStart(step.end), attempt.lossAt(number, isOver),
                         attempt.numberOf(number) - 1);
        cursor.step = number;
        ++cursor.events;
    }
}

void WatchedJob::addNews(const JobHistory& history, OutsideRun& run, Cursor& cursor) const {
    const auto attach = [&](std::string_view file) {
        if (const auto source = records_.sources().find(file);
            source != records_.sources().end() && cursor.sources.insert(file).second)
            run.attach(SourceAttached{{}, std::string(file), source->second.text});
    };
    if (!history.attempts.empty()) attach(history.attempts.back().ranks.front()->script);
    for (const auto& entry : records_.sources()) attach(entry.first);
    for (; cursor.printed < printed_.size(); ++cursor.printed)
        run.attach(OutputWritten{{}, printed_[cursor.printed]});
    if (profile_ && cursor.events == 0) cursor.events += addTimelines(profile_->job, run);
    for (std::size_t index = cursor.attempt; index < history.attempts.size(); ++index) {
        if (std::exchange(cursor.attempt, index) != index) cursor.step = 0;
        addSteps(history, history.attempts[index], run, cursor);
    }
}

void WatchedJob::broadcast(const JobHistory& history, const Report& report) {
    constexpr std::size_t kMaxEvents = 1'500'000;
    const std::tuple shape(history.attempts.size(), history.zero, profile_.has_value());
    if (!broadcast_ || broadcast_->shape != shape || broadcast_->cursor.events > kMaxEvents)
        broadcast_.emplace(Broadcast{OutsideRun(report.spec, true), {}, shape});
    addNews(history, broadcast_->run, broadcast_->cursor);
    broadcast_->cursor.events += 1;
    broadcast_->run.publishNews(report, *audience_.viewer);
}

profiler::TraceOutcome WatchedJob::outcome(const std::optional<profiler::WhatIf>& change) {
    read();
    const JobHistory history(records_);
    readProfile(history);
    profiler::TraceOutcome outcome{OutsideRun(specOfWatched(history, name_), true),
                                   reportOf(history, change)};
    Cursor cursor;
    addNews(history, outcome.run, cursor);
    return outcome;
}

profiler::TracedJob WatchedJob::analysedSteps() {
    auto job = latestTimedSteps(JobHistory(records_));
    if (job) return *std::move(job);
    throw BadInput(Problem{"--what-if", profile_ ? "open the folder " + source_->profileFolder() + " instead"
                                                 : "this job has no timed steps to replay"});
}

}  // namespace rondo::live
