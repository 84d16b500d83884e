#include "engine/outside/profiler/rank_timeline.h"

#include <unordered_map>

#include "engine/base/quantity.h"

namespace rondo::profiler {

namespace {

class TimelineBuilder {
  public:
    TimelineBuilder(const TracedJob& job, const RankTrace& trace, OutsideRun& run)
        : job_(job), trace_(trace), run_(run) {}

    RankEvidence build() {
        run_.observe(trace_.rank(), Nanoseconds(trace_.window.length()));
        for (const Work& work : trace_.work) addComputation(work, busy_.add(work));
        addCommunication();
        fill(busy_, trace_.copies, [this](const Work& copy, Interval part) {
            evidence_.copying += part.length();
            run_.add(activity(part, Phase::Synchronise, labelOf(copy), copy.step));
        });
        fill(busy_, trace_.scopes, [this](const Work& scope, Interval part) {
            if (!trace_.onGpu) return addComputation(scope, part);
            if (scope.phase != Phase::Load) return;
            evidence_.loading += part.length();
            Activity starved =
                activity(part, Phase::Wait, run_.label("data loading"), trace_.stepAt(part.begin));
            starved.idle = true;
            run_.add(starved);
        });
        return evidence_;
    }

  private:
    struct CommPart : Interval {
        const Comm* comm;
    };

    /// Passes on the parts of the sorted `items` that are still free, which are then taken.
    void fill(Coverage& taken, const auto& items, const auto& use) const {
        Coverage added;
        for (const auto& item : items)
            taken.forEachGap(
                added.add({std::max(item.begin, trace_.window.begin), std::min(item.end, trace_.window.end)}),
                [&](Interval part) { use(item, part); });
        taken.unite(added);
    }

    Activity activity(Interval time, Phase phase, std::int32_t label, std::int32_t step) const {
        return {.begin = Nanoseconds(time.begin),
                .end = Nanoseconds(time.end),
                .rank = trace_.rank(),
                .phase = phase,
                .label = label,
                .step = step};
    }

    std::int32_t labelOf(const Work& work) {
        const auto [known, isNew] = labels_.try_emplace(work.name);
        if (isNew) known->second = run_.label(job_.names.shown(work.name));
        return known->second;
    }

    void addComputation(const Work& work, Interval part) {
        (work.phase == Phase::Load && !trace_.onGpu ? evidence_.loading : evidence_.computing[work.phase]) +=
            part.length();
        run_.add(activity(part, work.phase, labelOf(work),
                          work.step == kNone ? trace_.stepAt(part.begin) : work.step));
    }

    std::vector<CommPart> partsOfCalls(Phase phase) const {
        std::vector<CommPart> parts;
        for (const Comm& comm : trace_.comms) {
            const Time arrived = comm.end - comm.transfer;
            parts.push_back(
                {phase == Phase::Wait ? Interval{comm.begin, arrived} : Interval{arrived, comm.end}, &comm});
        }
        sortIntervals(parts);
        return parts;
    }

    void addCommunication() {
        Coverage communicating;
        for (const Phase phase : {Phase::Synchronise, Phase::Wait}) {
            const std::vector<CommPart> parts = partsOfCalls(phase);
            fill(busy_, parts, [&](const CommPart& call, Interval part) {
                addCall(*call.comm, part, phase, Lane::Compute);
            });
            fill(communicating, parts, [&](const CommPart& call, Interval part) {
                addCall(*call.comm, part, phase, Lane::Communication);
            });
        }
        if (communicating.length() > 0)
            evidence_.overlap = 1 - toSeconds(evidence_.blocked) / toSeconds(communicating.length());
    }

    void addCall(const Comm& comm, Interval part, Phase phase, Lane lane) {
        const Match* awaited = phase == Phase::Wait ? job_.matchOf(comm) : nullptr;
        const std::string name =
            std::string(nameOf(comm.kind)) + (comm.bytes == kNone ? "" : ", " + memoryText(comm.bytes));
        Activity call = activity(part, phase, run_.label(name), comm.step);
        call.lane = lane;
        call.includesWaiting = !job_.isSeparated(comm);
        if (awaited) call.peer = job_.ranks[awaited->last].rank();
        run_.add(call);
        if (lane != Lane::Compute) return;
        evidence_.blocked += part.length();
        if (isPointToPoint(comm.kind) && (awaited || call.includesWaiting))
            evidence_.inPipeline += part.length();
        else if (awaited)
            evidence_.waitedFor[awaited->last] += part.length();
    }

    const TracedJob& job_;
    const RankTrace& trace_;
    OutsideRun& run_;
    Coverage busy_;
    std::unordered_map<NameId, std::int32_t> labels_;
    RankEvidence evidence_;
};

}  // namespace

RankEvidence addTimeline(const TracedJob& job, const RankTrace& trace, OutsideRun& run) {
    return TimelineBuilder(job, trace, run).build();
}

}  // namespace rondo::profiler
