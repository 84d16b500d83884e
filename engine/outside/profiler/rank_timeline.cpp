#include "engine/outside/profiler/rank_timeline.h"

#include <unordered_map>

#include "engine/base/quantity.h"

namespace rondo::profiler {

namespace {

class TimelineBuilder {
  public:
    TimelineBuilder(const TracedJob& job, const RankTrace& trace, OutsideRun& run)
        : job_(job), trace_(trace), run_(run) {}

    void add(const Segment& segment, Lane lane) {
        Activity activity{.begin = Nanoseconds(std::max(segment.begin, trace_.window.begin)),
                          .end = Nanoseconds(std::min(segment.end, trace_.window.end)),
                          .rank = trace_.rank(),
                          .lane = lane,
                          .step = segment.step};
        if (job_.isWatched) {
            activity.begin = std::max(activity.begin, Nanoseconds{0});
            const TracedStep& step = trace_.steps[indexAt(trace_.steps, segment.begin)];
            activity.step = static_cast<std::int32_t>(
                (segment.step == kNone ? step : trace_.steps[static_cast<std::size_t>(segment.step)]).number -
                1);
        }
        if (segment.use >= Use::Transfer) {
            describeCall(static_cast<const Comm&>(*segment.event), segment.use, activity);
        } else if (segment.use == Use::Host || (segment.use == Use::Loading && trace_.onGpu)) {
            activity.phase = Phase::Wait;
            activity.idle = true;
            activity.label = segment.use == Use::Loading ? run_.label("data loading")
                             : segment.event             ? labelOf(*segment.event)
                                                         : run_.label("Python and launches");
            if (segment.use == Use::Host) activity.peer = trace_.rank();
        } else {
            activity.phase = segment.use == Use::Copying ? Phase::Synchronise : segment.event->phase;
            activity.label = labelOf(*segment.event);
        }
        run_.add(activity);
    }

  private:
    std::int32_t labelOf(const Work& work) {
        const auto [known, isNew] = labels_.try_emplace(work.name);
        if (isNew) known->second = run_.label(job_.names.shown(work.name));
        return known->second;
    }

    void describeCall(const Comm& comm, Use use, Activity& call) {
        call.phase = use == Use::Waiting ? Phase::Wait : Phase::Synchronise;
        call.label = run_.label(
            std::string(nameOf(comm.kind)) + (comm.bytes == kNone ? "" : ", " + memoryText(comm.bytes)),
            comm.file == kNone ? "" : job_.names[comm.file].text, comm.line);
        call.includesWaiting = !job_.isSeparated(comm);
        if (use == Use::Waiting && &job_.ranks[comm.awaited] != &trace_)
            call.peer = job_.ranks[comm.awaited].rank();
    }

    const TracedJob& job_;
    const RankTrace& trace_;
    OutsideRun& run_;
    std::unordered_map<NameId, std::int32_t> labels_;
};

}  // namespace

void addTimeline(const TracedJob& job, const RankTrace& trace, const TimeUse& use, bool showsHost,
                 OutsideRun& run) {
    run.observe(trace.rank(), Nanoseconds(trace.window.length()));
    TimelineBuilder builder(job, trace, run);
    for (const Segment& segment : use.device.segments)
        if (segment.use != Use::Unrecorded && (segment.use != Use::Host || (showsHost && trace.onGpu)))
            builder.add(segment, Lane::Compute);
    for (const Segment& call : use.calls) builder.add(call, Lane::Communication);
}

}  // namespace rondo::profiler
