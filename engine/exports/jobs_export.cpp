#include "engine/exports/jobs_export.h"

#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/svg.h"
#include "engine/base/text.h"
#include "engine/exports/csv_lines.h"
#include "engine/exports/perfetto_format.h"

namespace rondo {

namespace {

/// The devices of a segment, such as "0..3 8"; empty while the job is queued.
std::string deviceRangesOf(const JobsHistory& history, const JobSegment& segment) {
    if (segment.placement == kNone) return {};
    Placement devices = history.placements[segment.placement];
    std::ranges::sort(devices);
    std::string text;
    for (std::size_t first = 0, last = 0; first < devices.size(); first = ++last) {
        while (last + 1 < devices.size() && devices[last + 1] == devices[last] + 1) ++last;
        text.append(first > 0 ? " " : "").append(std::to_string(devices[first]));
        if (last > first) text.append("..").append(std::to_string(devices[last]));
    }
    return text;
}

/// A track for each job, with tracks for each worker's computation and transfers below it.
class ClusterTrace {
  public:
    explicit ClusterTrace(const SimulatedJobs& jobs) {
        const JobsHistory& history = jobs.outcome.history;
        perfetto::describeTrack(bytes, kCluster, 0, svg::plain(jobs.plan.spec.name), 0);
        if (!history.failures.empty()) perfetto::describeTrack(bytes, kFailures, kCluster, "failures", 0);
        for (const MachineFailure& failure : history.failures)
            addEvent(failure.at, perfetto::kInstant, kFailures,
                     "machine " + std::to_string(failure.machine) + " fails");
        for (int job = 0; job < std::ssize(jobs.plan.jobs); ++job)
            perfetto::describeTrack(bytes, trackOfJob(job), kCluster, svg::plain(jobs.plan.jobs[job].name),
                                    job + 1);
        for (const JobSegment& segment : history.segments)
            addSlice(trackOfJob(segment.job), segment.begin, segment.end,
                     std::string(nameOf(segment.state)) + (segment.placement == kNone ? "" : " on ") +
                         deviceRangesOf(history, segment));
        for (const StepActivity& activity : history.activities) addActivity(activity);
    }

    std::string bytes;

  private:
    static constexpr std::uint64_t kCluster = 1, kFailures = 2;
    static std::uint64_t trackOfJob(int job) { return static_cast<std::uint64_t>(job + 1) << 32; }

    void addActivity(const StepActivity& activity) {
        static constexpr auto kKinds = nameList("compute", "transfer", "host");
        const std::string kind(kKinds[static_cast<std::size_t>(activity.kind)]);
        const int place = activity.worker * 3 + static_cast<int>(activity.kind) + 1;
        const std::uint64_t track = trackOfJob(activity.job) + static_cast<std::uint64_t>(place);
        const auto [lastEnd, isNew] = lastEnds_.try_emplace(track, 0);
        if (isNew)
            perfetto::describeTrack(bytes, track, trackOfJob(activity.job),
                                    "worker " + std::to_string(activity.worker) + ' ' + kind, place);
        // The slices of a track must not overlap, but the transfers of two steps can.
        const Nanoseconds begin = std::max(activity.begin, std::exchange(lastEnd->second, activity.end));
        if (begin < activity.end)
            addSlice(track, begin, activity.end,
                     kind + ", step " + std::to_string(std::int64_t{activity.step} + 1));
    }
    void addSlice(std::uint64_t track, Nanoseconds begin, Nanoseconds end, const std::string& name) {
        addEvent(begin, perfetto::kSliceBegins, track, name);
        addEvent(end, perfetto::kSliceEnds, track, {});
    }
    void addEvent(Nanoseconds at, int type, std::uint64_t track, const std::string& name) {
        protozero::pbf_builder<perfetto::Trace> trace(bytes);
        protozero::pbf_builder<perfetto::Packet> packet(trace, perfetto::Trace::packet);
        packet.add_uint64(perfetto::Packet::timestamp, static_cast<std::uint64_t>(at.count()));
        packet.add_uint32(perfetto::Packet::sequence, perfetto::kSequence);
        protozero::pbf_builder<perfetto::TrackEvent> event(packet, perfetto::Packet::event);
        event.add_enum(perfetto::TrackEvent::type, type);
        event.add_uint64(perfetto::TrackEvent::track, track);
        if (!name.empty()) event.add_string(perfetto::TrackEvent::name, name);
    }

    std::map<std::uint64_t, Nanoseconds> lastEnds_;  ///< by track
};

}  // namespace

std::string jobsCsv(const SimulatedJobs& jobs) {
    std::string text;
    CsvLines csv(text);
    csv << "job,name,devices,arrival_seconds,start_seconds,end_seconds,completion_seconds";
    for (const std::string_view state : namesOf(JobState{})) csv << std::string(state).append("_seconds");
    (csv << "preemptions,migrations,failures,checkpoints,step_seconds").end();
    for (std::size_t i = 0; i < jobs.plan.jobs.size(); ++i) {
        const PlannedJob& job = jobs.plan.jobs[i];
        const JobOutcome& outcome = jobs.outcome.jobs[i];
        csv << i << csvCell(job.name) << job.devices << job.arrival << outcome.start << outcome.end
            << outcome.end - job.arrival;
        for (const Nanoseconds time : outcome.spent) csv << time;
        (csv << outcome.preemptions << outcome.migrations << outcome.failures << outcome.checkpoints
             << outcome.stepSeconds)
            .end();
    }
    return text;
}

std::string jobSpansCsv(const SimulatedJobs& jobs) {
    std::string text;
    CsvLines csv(text);
    (csv << "job,name,state,begin_seconds,end_seconds,devices").end();
    for (const JobSegment& segment : jobs.outcome.history.segments)
        (csv << segment.job << csvCell(jobs.plan.jobs[segment.job].name) << nameOf(segment.state)
             << segment.begin << segment.end << deviceRangesOf(jobs.outcome.history, segment))
            .end();
    return text;
}

std::string jobsPerfetto(const SimulatedJobs& jobs) {
    return ClusterTrace(jobs).bytes;
}

}  // namespace rondo
