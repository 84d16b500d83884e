#include "engine/algorithms/pipeline/play_schedule.h"

#include <algorithm>
#include <limits>
#include <numeric>

#include "engine/algorithms/pipeline/schedule_check.h"
#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/base/invariant.h"

namespace rondo {

namespace {

constexpr double kNotYet = std::numeric_limits<double>::infinity();

class ScheduleSimulation {
  public:
    /// `microBatchesAnUpdate`: after how many micro-batches the weights are updated; 0: never.
    ScheduleSimulation(const PipelineSchedule& schedule, const StageTimes& times, int microBatchesAnUpdate)
        : schedule_(schedule),
          times_(times),
          stages_(schedule.stageCount()),
          parts_(schedule.partCount()),
          microBatchesAnUpdate_(microBatchesAnUpdate),
          free_(schedule.stages.size()),
          gradients_(schedule.stages.size()),
          forwardEnd_(static_cast<std::size_t>(parts_) * static_cast<std::size_t>(schedule.microBatches),
                      kNotYet),
          backwardEnd_(forwardEnd_) {
        checkInvariant(std::ssize(times.parts) == parts_, "each part of a pipeline has its compute times");
        played_.stages.resize(schedule.stages.size());
        for (std::size_t stage = 0; stage < schedule.stages.size(); ++stage)
            played_.stages[stage].reserve(schedule.stages[stage].size());
    }

    Result<PlayedSchedule> play() {
        if (const auto flaw = playUntilBlocked(ownNotation(schedule_)))
            return Problem{"stage " + std::to_string(flaw->stage), flaw->what + placementHint()};
        sumUp();
        return std::move(played_);
    }

    std::optional<ScheduleFlaw> playUntilBlocked(const ScheduleNotation& notation) {
        for (bool goesOn = true; goesOn;) {
            goesOn = false;
            for (int stage = 0; stage < stages_; ++stage)
                while (doNext(stage)) goesOn = true;
        }
        for (int stage = 0; stage < stages_; ++stage)
            if (blocked(stage)) return impossible(stage, notation);
        return std::nullopt;
    }

  private:
    const std::vector<PipelineOp>& listOf(int stage) const {
        return schedule_.stages[static_cast<std::size_t>(stage)];
    }
    const std::vector<PipelineSpan>& spansOf(int stage) const {
        return played_.stages[static_cast<std::size_t>(stage)];
    }
    bool blocked(int stage) const { return spansOf(stage).size() < listOf(stage).size(); }
    const PipelineOp& next(int stage) const { return listOf(stage)[spansOf(stage).size()]; }
    const PassTimes& timesOf(int part) const { return times_.parts[static_cast<std::size_t>(part)]; }
    std::size_t place(int part, const PipelineOp& op) const {
        return static_cast<std::size_t>(part) * static_cast<std::size_t>(schedule_.microBatches) +
               static_cast<std::size_t>(op.microBatch);
    }
    double messageAfter(int part) const { return schedule_.sendsAfter(part) ? timesOf(part).message : 0; }

    /// When the inputs of the operation are available; kNotYet while they aren't. `partner` is the forward
    /// pass that it overlaps, if any, whose result it may use.
    double ready(const PipelineOp& op, int part, const PipelineOp* partner = nullptr) const {
        if (op.pass == Pass::Forward)
            return part == 0 ? 0 : forwardEnd_[place(part - 1, op)] + messageAfter(part - 1);
        if (!schedule_.beginsBackward(op.pass, part)) return backwardEnd_[place(part, op)];
        const bool follows = partner && partner->microBatch == op.microBatch && partner->chunk == op.chunk;
        const double own = follows ? 0 : forwardEnd_[place(part, op)];
        if (part == parts_ - 1) return own;
        return std::max(own, backwardEnd_[place(part + 1, op)] + messageAfter(part));
    }

    double duration(Pass pass, int part) const {
        const PassTimes& times = timesOf(part);
        switch (pass) {
            case Pass::Forward:
                return times.forward;
            case Pass::BackwardInput:
                return times.backwardInput;
            case Pass::BackwardWeight:
                return times.backwardWeight;
            case Pass::Backward:
                return times.backwardInput + times.backwardWeight;
        }
        return 0;
    }

    /// The operations that a stage starts together: one, or an overlapped pair.
    std::span<const PipelineOp> nextGroup(int stage) const {
        return std::span(listOf(stage)).subspan(spansOf(stage).size(), next(stage).overlapsNext ? 2 : 1);
    }

    bool doNext(int stage) {
        if (!blocked(stage)) return false;
        const std::span<const PipelineOp> group = nextGroup(stage);
        const auto lane = static_cast<std::size_t>(stage);
        double begin = free_[lane];
        for (const PipelineOp& op : group)
            begin = std::max(begin,
                             ready(op, schedule_.partOf(op, stage), group.size() > 1 ? &group[0] : nullptr));
        if (begin == kNotYet) return false;
        free_[lane] = begin;
        for (const PipelineOp& op : group) compute(op, stage);
        const double end = spansOf(stage).back().end;
        for (const PipelineOp& op : group) {
            const std::size_t result = place(schedule_.partOf(op, stage), op);
            if (op.pass == Pass::Forward) forwardEnd_[result] = end;
            if (op.pass == Pass::BackwardInput || op.pass == Pass::Backward) backwardEnd_[result] = end;
        }
        return true;
    }

    void compute(const PipelineOp& op, int stage) {
        const int part = schedule_.partOf(op, stage);
        const auto lane = static_cast<std::size_t>(stage);
        const bool repeats = schedule_.recompute && schedule_.beginsBackward(op.pass, part);
        const double recomputed = repeats ? timesOf(part).forward : 0;
        const double end = free_[lane] + recomputed + duration(op.pass, part);
        played_.stages[lane].push_back({op, free_[lane], end, recomputed});
        free_[lane] = end;
        if (op.pass != Pass::Backward && op.pass != Pass::BackwardWeight) return;
        ++gradients_[lane];
        if (microBatchesAnUpdate_ > 0 && !times_.updates.empty() &&
            gradients_[lane] % (std::int64_t{learningChunks(schedule_, stage)} * microBatchesAnUpdate_) == 0)
            free_[lane] += times_.updates[lane];
    }

    /// The operation that blocks a stage. In an overlapped pair, it may be the second one.
    const PipelineOp& blocker(int stage) const {
        const PipelineOp& first = next(stage);
        return ready(first, schedule_.partOf(first, stage)) == kNotYet ? first : nextGroup(stage).back();
    }

    static bool contains(std::span<const PipelineOp> ops, const PipelineOp& wanted) {
        return std::ranges::any_of(ops, [&](const PipelineOp& op) {
            return op.pass == wanted.pass && op.microBatch == wanted.microBatch && op.chunk == wanted.chunk;
        });
    }

    struct Awaited {
        PipelineOp op;
        int stage = 0;
        bool missing = false;  ///< no stage has it in its list
    };
    /// The operation that a blocked stage waits for, as it is written in its stage's list.
    Awaited awaitedBy(int stage) const {
        const PipelineOp& op = blocker(stage);
        const int part = schedule_.partOf(op, stage);
        const auto of = [&](int otherPart, Pass pass) {
            Awaited awaited{{pass, op.microBatch, schedule_.chunkOf(otherPart)},
                            schedule_.stageOf(otherPart)};
            const PipelineOp whole{Pass::Backward, awaited.op.microBatch, awaited.op.chunk};
            const auto& list = listOf(awaited.stage);
            if (pass != Pass::Forward && contains(list, whole)) awaited.op = whole;
            awaited.missing = !contains(list, awaited.op);
            return awaited;
        };
        if (op.pass == Pass::Forward) return of(part - 1, Pass::Forward);
        const PipelineOp& first = next(stage);
        const bool ownPair =
            first.overlapsNext && first.microBatch == op.microBatch && first.chunk == op.chunk;
        if (!ownPair && forwardEnd_[place(part, op)] == kNotYet) return of(part, Pass::Forward);
        return of(schedule_.beginsBackward(op.pass, part) ? part + 1 : part, Pass::BackwardInput);
    }

    /// Describes why the schedule can't continue. Blocked stages wait for each other in a circle (of one
    /// stage if its own order is wrong); the description follows that circle from the operation that was
    /// blocked first.
    ScheduleFlaw impossible(int stage, const ScheduleNotation& notation) const {
        std::vector<bool> seen(static_cast<std::size_t>(stages_));
        while (!seen[static_cast<std::size_t>(stage)]) {
            seen[static_cast<std::size_t>(stage)] = true;
            const Awaited awaited = awaitedBy(stage);
            if (awaited.missing) break;
            stage = awaited.stage;
        }
        const auto blockedSince = [&](int s) { return spansOf(s).empty() ? 0 : spansOf(s).back().end; };
        int first = stage;
        if (!awaitedBy(stage).missing)
            for (int s = awaitedBy(stage).stage; s != stage; s = awaitedBy(s).stage)
                if (blockedSince(s) < blockedSince(first)) first = s;
        std::string what = notation.name(blocker(first), first) + " can never begin: it waits for ";
        std::vector<ScheduleWait> waits;
        for (int s = first;;) {
            const Awaited awaited = awaitedBy(s);
            waits.push_back({s, blocker(s), awaited.stage, awaited.op});
            what += notation.name(awaited.op, awaited.stage) + " of " + notation.holder + " " +
                    std::to_string(awaited.stage);
            if (awaited.missing) {
                what += ", which is missing";
                break;
            }
            const PipelineOp& ahead = blocker(awaited.stage);
            const bool paired = contains(nextGroup(awaited.stage), awaited.op);
            what += paired ? ", which is in the overlapped pair of " : ", which comes after ";
            what += notation.name(ahead, awaited.stage);
            s = awaited.stage;
            if (s == first) break;
            what += ", which waits for ";
        }
        return {first, spansOf(first).size(), what, waits};
    }

    /// Orders for a V are usually printed without their placement, and deadlock in a loop.
    std::string placementHint() const {
        if (schedule_.chunks != 2 || !schedule_.placement.isLoop()) return {};
        PipelineSchedule inV = schedule_;
        inV.placement = ChunkPlacement::vShape(stages_);
        if (findDeadlock(inV, ownNotation(inV))) return {};
        return ". The order works if the chunks form a V; add the line \"placement v\"";
    }

    void sumUp() {
        std::vector<StageShare> shares;
        for (const auto& spans : played_.stages) {
            double busy = 0;
            for (const PipelineSpan& span : spans) busy += span.end - span.begin;
            played_.busy.push_back(busy);
            if (spans.empty()) continue;
            played_.makespan = std::max(played_.makespan, spans.back().end);
            shares.push_back({spans.back().end - spans.front().begin, busy});
            played_.cost = std::max(played_.cost, shares.back().time);
        }
        played_.bubbleRate = bubbleOf(shares);
    }

    const PipelineSchedule& schedule_;
    const StageTimes& times_;
    const int stages_, parts_, microBatchesAnUpdate_;
    std::vector<double> free_;                      // when a stage is free
    std::vector<std::int64_t> gradients_;           // number of weight gradients by stage
    std::vector<double> forwardEnd_, backwardEnd_;  // by part of the model, then micro-batch
    PlayedSchedule played_;
};

}  // namespace

double bubbleOf(std::span<const StageShare> stages) {
    double longest = 0, bubble = 0;
    for (const StageShare& stage : stages) longest = std::max(longest, stage.time);
    for (const StageShare& stage : stages)
        if (stage.time > 0 && stage.time >= longest * (1 - 1e-9))
            bubble = std::max(bubble, 1 - stage.busy / stage.time);
    return bubble;
}

StageTimes StageTimes::even(int stages, int chunks, const PassTimes& stage) {
    const PassTimes part{stage.forward / chunks, stage.backwardInput / chunks, stage.backwardWeight / chunks,
                         stages > 1 ? stage.message : 0};
    return {std::vector<PassTimes>(static_cast<std::size_t>(stages * chunks), part), {}};
}

Result<PlayedSchedule> playSchedule(const PipelineSchedule& schedule, const StageTimes& times) {
    return ScheduleSimulation(schedule, times, 0).play();
}

Result<PlayedSchedule> playSchedule(const PipelineSchedule& schedule, const PassTimes& stage) {
    return playSchedule(schedule, StageTimes::even(schedule.stageCount(), schedule.chunks, stage));
}

std::optional<ScheduleFlaw> findDeadlock(const PipelineSchedule& schedule, const ScheduleNotation& notation) {
    const StageTimes times = StageTimes::even(schedule.stageCount(), schedule.chunks, {});
    return ScheduleSimulation(schedule, times, 0).playUntilBlocked(notation);
}

double PlayedSteps::meanBubble() const {
    return bubbles.empty()
               ? 0
               : std::accumulate(bubbles.begin(), bubbles.end(), 0.0) / static_cast<double>(bubbles.size());
}

namespace {

std::vector<double> bubblesOf(const PlayedSchedule& whole, int microBatches, int steps) {
    struct Window {
        double begin = kNotYet, busyBefore = 0, end = 0, busyUntil = 0;
    };
    std::vector<std::vector<StageShare>> shares(static_cast<std::size_t>(steps));
    for (const auto& spans : whole.stages) {
        std::vector<Window> windows(shares.size());
        double busy = 0;
        for (const PipelineSpan& span : spans) {
            Window& window = windows[static_cast<std::size_t>(span.op.microBatch / microBatches)];
            if (window.begin == kNotYet) window.begin = span.begin, window.busyBefore = busy;
            busy += span.end - span.begin;
            window.end = span.end, window.busyUntil = busy;
        }
        for (std::size_t step = 0; step < windows.size(); ++step)
            shares[step].push_back({windows[step].end - windows[step].begin,
                                    windows[step].busyUntil - windows[step].busyBefore});
    }
    std::vector<double> bubbles;
    for (const auto& step : shares) bubbles.push_back(bubbleOf(step));
    return bubbles;
}

}  // namespace

Result<PlayedSteps> playSteps(const PipelineSchedule& schedule, const StageTimes& times, int steps) {
    auto whole = ScheduleSimulation(repeated(schedule, steps), times,
                                    schedule.weights == WeightUse::Stashed ? 1 : schedule.microBatches)
                     .play();
    if (!whole) return whole.problems();
    PlayedSteps played{std::move(*whole), {}};
    played.bubbles = bubblesOf(played.whole, schedule.microBatches, steps);
    return played;
}

}  // namespace rondo
