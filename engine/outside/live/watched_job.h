#pragma once

#include <functional>

#include "engine/outside/live/job_history.h"
#include "engine/outside/live/record_sources.h"
#include "engine/outside/profiler/trace_report.h"

namespace rondo::live {

/// A real job, as far as its records have been read. The functions throw BadInput for records that are
/// refused.
class WatchedJob {
  public:
    struct Audience {
        /// Gets the run as it happens. Now and then it starts again with a RunStarted, in a thinned form.
        EventSink* viewer = nullptr;
        std::function<void(const Report&)> onReport = {};
    };
    /// `name` is used until the records name their script.
    WatchedJob(std::unique_ptr<RecordSource> source, std::string name, Audience audience);

    /// Reads what is new and tells the audience, unless it has just done so. Returns false once the job has
    /// ended or is deadlocked, or the source has closed.
    bool update();
    /// Adds a line that the job has printed.
    void print(const std::string& line);
    /// Reads once more, and returns the job up to now. With `change`, the report has its estimate.
    profiler::TraceOutcome outcome(const std::optional<profiler::WhatIf>& change = {});
    /// The steps on which the verdict rests. Throws BadInput if there are none.
    profiler::TracedJob analysedSteps();

    bool hasRecords() const { return records_.hasHeader(); }
    bool isSourceOpen() const { return isSourceOpen_; }
    /// For how long the source has brought nothing, not even the time.
    Nanoseconds sourceSilence() const;

  private:
    /// How much of the job a run has got.
    struct Cursor {
        std::size_t attempt = 0, printed = 0, events = 0;
        std::int64_t step = 0;
        std::set<std::string_view> sources;
    };
    struct Profile {
        profiler::TracedJob job;
        Report report;
    };
    struct Broadcast {
        OutsideRun run;
        Cursor cursor;
        std::tuple<std::size_t, Micros, bool> shape;  ///< the attempts, their beginning, and a profile
    };

    void read();
    void readProfile(const JobHistory& history);
    Report reportOf(const JobHistory& history, const std::optional<profiler::WhatIf>& change) const;
    void addNews(const JobHistory& history, OutsideRun& run, Cursor& cursor) const;
    void addSteps(const JobHistory& history, const Attempt& attempt, OutsideRun& run, Cursor& cursor) const;
    void broadcast(const JobHistory& history, const Report& report);

    const std::unique_ptr<RecordSource> source_;
    const std::string name_;
    const Audience audience_;
    JobRecords records_;
    bool isSourceOpen_ = true;
    std::vector<std::string> printed_;
    std::size_t printedBytes_ = 0;
    std::optional<Profile> profile_;
    Micros profiledStart_ = 0;
    std::string profileProblem_;
    std::optional<Broadcast> broadcast_;
    Nanoseconds nextUpdate_{0}, lastPass_;
    std::optional<Nanoseconds> overSince_;
};

}  // namespace rondo::live
