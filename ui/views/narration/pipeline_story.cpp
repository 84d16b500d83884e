// The narration of a pipeline: fill, steady state, drain and the bubble.
#include <algorithm>
#include <numeric>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/run/store/run_verdict.h"
#include "ui/tr.h"
#include "ui/views/narration/step_story.h"

namespace rondo::ui {

namespace {

bool isForwardPass(const LaneSpan& pass) {
    return pass.phase == Phase::Forward;
}

bool isBackwardPass(const LaneSpan& pass) {
    return pass.phase != Phase::Forward && pass.phase != Phase::Recompute;
}

QString nanosecondsText(std::int64_t nanoseconds) {
    return durationText(secondsOf(Nanoseconds{nanoseconds}));
}

/// Tensor parallelism divides a pass into several spans, which are joined here.
std::vector<LaneSpan> passesAmong(std::span<const LaneSpan> spans) {
    const auto keyOf = [](const LaneSpan& one) {
        return std::tuple(one.step, one.phase, one.microBatch, one.chunk);
    };
    std::vector<LaneSpan> passes;
    for (const LaneSpan& span : spans) {
        if (!isPass(span.phase) || span.end == span.begin) continue;
        if (!passes.empty() && keyOf(passes.back()) == keyOf(span))
            passes.back().end = span.end;
        else
            passes.push_back(span);
    }
    return passes;
}

/// Every sentence is read off the passes, so it holds for any schedule.
class PipelineNarrator {
  public:
    PipelineNarrator(StepStory& story, const std::vector<const SpanLane*>& lanes) : story_(story) {
        for (const SpanLane* lane : lanes) {
            own_.push_back(passesAmong(story.spansOf(lane->rank())));
            if (own_.back().empty()) continue;
            begin_ = std::min(begin_, own_.back().front().begin);
            end_ = std::max(end_, own_.back().back().end);
        }
        for (const SpanLane* lane : lanes) all_.push_back(passesAmong(lane->visible(begin_, end_)));
    }

    bool narrate() {
        if (own_.size() < 2 || std::ranges::any_of(own_, &std::vector<LaneSpan>::empty)) return false;
        narrateFill();
        narrateBackward();
        narrateSteadyState();
        if (fills()) narrateDrain();
        story_.markComputed();
        narrateUpdate();
        narrateBubble();
        return true;
    }

  private:
    std::size_t lastStage() const { return own_.size() - 1; }
    bool isBusy(std::size_t stage, std::int64_t moment) const {
        return std::ranges::any_of(all_[stage], [moment](const LaneSpan& pass) {
            return pass.begin <= moment && moment < pass.end;
        });
    }

    /// False if the previous batch is still in the pipeline.
    bool fills() const { return !isBusy(lastStage(), own_.front().front().end - 1); }

    void narrateFill() {
        const LaneSpan &first = own_.front().front(), &arrival = own_.back().front();
        if (fills())
            story_.add(first.end - 1, tr("Fill: stage 0 runs the first forward pass, while the later stages "
                                         "wait for its activations"));
        const QString wait = nanosecondsText(arrival.begin - first.begin);
        story_.add(arrival.end - 1, (fills() ? tr("Fill: stage %1 has waited %2 for the first micro-batch to "
                                                  "pass through the earlier stages")
                                             : tr("The first micro-batch reaches stage %1 after %2. The "
                                                  "previous batch was still in the pipeline"))
                                        .arg(lastStage())
                                        .arg(wait));
    }

    void narrateBackward() {
        std::optional<std::size_t> turning;
        const auto firstBackward = [this](std::size_t stage) {
            return std::ranges::find_if(own_[stage], isBackwardPass);
        };
        for (std::size_t stage = 0; stage < own_.size(); ++stage)
            if (firstBackward(stage) != own_[stage].end() &&
                (!turning || firstBackward(stage)->begin < firstBackward(*turning)->begin))
                turning = stage;
        if (!turning) return;
        const auto turn = firstBackward(*turning);
        const auto before = std::count_if(own_[*turning].begin(), turn, isForwardPass),
                   all = std::ranges::count_if(own_[*turning], isForwardPass);
        QString when = tr("after only %1 of its %2 forward passes").arg(before).arg(all);
        if (before == all)
            when = countedText(all, tr("after its forward pass"), tr("after all %1 of its forward passes"));
        story_.add(turn->end - 1, tr("Stage %1 runs the first backward pass, %2").arg(*turning).arg(when));

        const auto back = firstBackward(0);
        if (*turning == 0 || back == own_.front().end()) return;
        std::int64_t idle = back->begin - begin_;
        for (const LaneSpan& pass : all_.front())
            idle -= std::max<std::int64_t>(0, std::min(pass.end, back->begin) - std::max(pass.begin, begin_));
        const bool hasWaited = 20 * idle > back->end - back->begin;
        story_.add(back->end - 1,
                   hasWaited ? tr("The first gradient reaches stage 0, which has been idle for %1")
                                   .arg(nanosecondsText(idle))
                             : tr("The first gradient reaches stage 0, which has had work all along"));
    }

    /// The stop lies in the middle of the time in which the most stages are busy.
    void narrateSteadyState() {
        std::map<std::int64_t, int> changes;
        for (const std::vector<LaneSpan>& passes : all_)
            for (const LaneSpan& pass : passes) {
                ++changes[std::max(pass.begin, begin_)];
                --changes[std::min(pass.end, end_)];
            }
        std::vector<StepStory::Interval> fullest;
        int busy = 0, most = 0;
        for (auto change = changes.begin(); std::next(change) != changes.end(); ++change) {
            busy += change->second;
            if (busy > most) fullest.clear();
            most = std::max(most, busy);
            if (busy == most) fullest.push_back({change->first, std::next(change)->first});
        }
        story_.add(fullest[fullest.size() * 3 / 4].end - 1, steadyStateText(most));
    }

    QString steadyStateText(int mostBusy) const {
        if (std::cmp_equal(mostBusy, own_.size()))
            return mostBusy == 2 ? tr("Steady state: both stages are busy at once")
                                 : tr("Steady state: all %1 stages are busy at once").arg(mostBusy);
        const QString busy = countedText(mostBusy, tr("only one stage is busy at a time"),
                                         tr("at most %1 stages are busy at once"));
        const bool hasEnoughWork = std::cmp_greater(microBatches(), own_.size());
        return (hasEnoughWork ? tr("Steady state: the pipeline is never full, and %1")
                              : tr("There is no steady state: %1"))
            .arg(busy);
    }

    std::size_t microBatches() const {
        std::set<int> numbers;
        for (const LaneSpan& pass : own_.front()) numbers.insert(pass.microBatch);
        return numbers.size();
    }

    void narrateDrain() {
        const auto done =
            std::ranges::min_element(own_, {}, [](const auto& passes) { return passes.back().end; });
        const auto stage = static_cast<std::size_t>(done - own_.begin());
        // The stop is at the end of a pass about halfway through the drain.
        const std::int64_t halfway = std::midpoint(done->back().end, end_);
        std::int64_t moment = end_;
        for (const std::vector<LaneSpan>& passes : own_)
            for (const LaneSpan& pass : passes)
                if (pass.end >= halfway && pass.end < end_) moment = std::min(moment, pass.end - 1);
        if (moment == end_) moment = halfway;
        if (done->back().end <= moment && moment < end_ && all_[stage].back().end <= moment)
            story_.add(
                moment,
                tr("Drain: stage %1 has run its last pass, and is idle until the other stages have finished")
                    .arg(stage));
    }

    void narrateUpdate() {
        const QString done = countedText(static_cast<qint64>(microBatches()), tr("The batch is done"),
                                         tr("All %1 micro-batches are done"));
        QString text = tr("%1, so the stages update their weights");
        if (story_.traits.represented.value_or(story_.traits.mesh).data > 1)
            text = tr("%1, so the replicas sum their gradients and update their weights");
        if (!story_.traits.flushes) text = tr("%1. This schedule never flushes the pipeline between batches");
        story_.conclude(end_, text.arg(done), true);
    }

    /// A fault makes the steps differ, so only then is the value that of this step.
    void narrateBubble() {
        const RunStore& store = story_.store;
        const auto cursor = store.faults().empty()
                                ? std::nullopt
                                : std::optional(std::midpoint(story_.step.begin, story_.step.seconds));
        const auto bubble = verdictAt(store, cursor).shares.bubble;
        if (!bubble) return;
        QString text =
            (fills() || cursor
                 ? tr("The pipeline bubble is the idle time: %1 of a step")
                 : tr("The pipeline bubble is %1 of the run, from its first fill to its last drain"))
                .arg(shortPercentText(*bubble));
        if (const auto theory = textbookBubble(store.resolved())) {
            constexpr double kMaxGap = 0.02;
            text += (std::abs(*theory - *bubble) <= kMaxGap
                         ? tr(". Theory gives %1")
                         : tr(". Equal stages with instant transfers would give %1"))
                        .arg(bubbleEquation(store.resolved()));
        }
        story_.conclude(end_, text, true);
        story_.endsWithBubble = true;
    }

    StepStory& story_;
    std::vector<std::vector<LaneSpan>> own_;  ///< by stage, the passes of this step
    std::vector<std::vector<LaneSpan>> all_;  ///< with those of the steps that overlap it
    std::int64_t begin_ = std::numeric_limits<std::int64_t>::max(), end_ = 0;
};

}  // namespace

bool narratePipeline(StepStory& story) {
    const MeshShape& mesh = story.traits.mesh;
    std::vector<const SpanLane*> lanes(static_cast<std::size_t>(mesh.pipeline));  // of the first replica
    for (int rank = story.store.workers() - 1; rank >= 0; --rank)
        lanes.at(static_cast<std::size_t>(placeOf(mesh, Rank{rank}).stage)) =
            laneOf(story.store, rank, Lane::Compute);
    return std::ranges::count(lanes, nullptr) == 0 && PipelineNarrator(story, lanes).narrate();
}

}  // namespace rondo::ui
