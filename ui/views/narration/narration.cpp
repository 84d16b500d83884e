#include "ui/views/narration/narration.h"

#include <algorithm>
#include <numeric>

#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/run/sources/playback.h"
#include "ui/run/store/link_rates.h"
#include "ui/run/store/run_forks.h"
#include "ui/run/store/run_verdict.h"
#include "ui/tr.h"
#include "ui/views/narration/step_story.h"
#include "ui/views/timeline/latest_steps.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

namespace {

bool hasAllMessagesOf(const RunStore& store, const StepPoint& step) {
    if (ranksWithMessages(store)) return false;
    if (store.eventsDropped() > 0 && latestStepWithAllMessages(store, step.seconds) != &step) return false;
    if (store.messagesEver() == store.messages().size()) return true;
    const Message& oldest = store.messages().front();
    return oldest.step < step.step && secondsOf(oldest.stamp.at) <= step.begin;
}

bool narrateAlgorithm(StepStory& story) {
    const AlgorithmTraits& traits = story.traits;
    if (traits.outside) return false;
    if (traits.hasClients()) return narrateRound(story);
    if (traits.shardsLayers) return narratePipeline(story);
    if (traits.servers > 0 && traits.synchrony != Synchrony::Synchronous)
        return narrateAsynchronousServer(story);
    if (story.messages.empty()) return false;
    if (traits.servers > 0) return narrateSynchronousServer(story);
    if (traits.sharding) return narrateZero(story);
    return (traits.collective || (traits.taskFailure && !traits.star)) && narrateCollective(story);
}

/// Says only what holds for any algorithm.
void narratePhases(StepStory& story) {
    story.stops.clear();
    story.addPasses();
    std::vector<StepStory::Interval> transfers(story.messages.size());
    std::ranges::transform(story.messages, transfers.begin(), StepStory::Interval::of);
    if (transfers.empty() && story.workers > 1)  // a large cluster has too many messages to keep
        for (const LaneSpan& span : story.spansOf(0))
            if (span.phase == Phase::Synchronise && span.end > span.begin)
                transfers.push_back({span.begin, span.end});
    QString exchange = tr("The workers exchange their gradients");
    if (story.store.spec().compression.index() != 0)
        exchange = tr("The workers exchange their compressed gradients");
    if (!story.traits.exchange.empty()) exchange = QString::fromUtf8(story.traits.exchange).chopped(1);
    if (story.traits.outside) exchange = tr("The ranks exchange data");
    story.addDuring(transfers, exchange);
    if (!story.stops.empty())
        story.conclude(story.end, tr("%1 is complete after %2")
                                      .arg(stepTitle(story.store.spec(), story.step.step),
                                           durationText(story.step.seconds - story.step.begin)));
}

}  // namespace

StepStory::StepStory(const RunStore& run, const StepPoint& point)
    : store(run),
      step(point),
      traits(traitsOf(run.spec())),
      begin(nsOf(point.begin)),
      end(nsOf(point.seconds)),
      workers(run.places().workersAt(std::midpoint(point.begin, point.seconds))) {
    if (!hasAllMessagesOf(store, step)) return;
    for (const Message& message : store.messages())
        if (message.step == step.step) messages.push_back(message);
    std::ranges::stable_sort(messages, {}, [](const Message& message) { return message.stamp.at; });
}

std::vector<LaneSpan> StepStory::spansOf(int rank) const {
    std::vector<LaneSpan> spans;
    if (const SpanLane* lane = laneOf(store, rank, Lane::Compute))
        for (const LaneSpan& span : lane->spans())
            if (span.step == step.step) spans.push_back(span);
    return spans;
}

void StepStory::add(std::int64_t moment, const QString& text) {
    while (!stops.try_emplace(moment, text).second) ++moment;
}

void StepStory::addDuring(const std::vector<Interval>& intervals, const QString& text) {
    std::map<std::int64_t, int> changes;
    for (const Interval& interval : intervals) {
        if (interval.end < interval.begin) continue;
        ++changes[interval.begin];
        --changes[std::max(interval.end, interval.begin + 1)];
    }
    std::erase_if(changes, [](const auto& change) { return change.second == 0; });
    int open = 0, most = 0;
    std::int64_t moment = 0;
    for (auto change = changes.begin(); change != changes.end(); ++change) {
        open += change->second;
        if (open > most) moment = std::midpoint(change->first, std::next(change)->first);
        most = std::max(most, open);
    }
    if (most > 0) add(moment, text);
}

void StepStory::addPasses() {
    std::vector<Interval> forward, backward;
    for (const SpanLane& lane : store.lanes())
        for (const LaneSpan& span :
             lane.lane() == Lane::Compute ? spansOf(lane.rank()) : std::vector<LaneSpan>())
            if (isPass(span.phase))
                (span.phase == Phase::Forward ? forward : backward).push_back({span.begin, span.end});
    // Workers may be staggered, and the stops must still come in the algorithm's order.
    const auto endBy = [](std::vector<Interval>& passes, std::int64_t limit) {
        std::erase_if(passes, [limit](const Interval& pass) { return pass.begin >= limit; });
        for (Interval& pass : passes) pass.end = std::min(pass.end, limit);
    };
    if (!backward.empty()) {
        const std::int64_t turn = std::ranges::min(backward, {}, &Interval::begin).begin;
        endBy(forward, turn);
        if (!messages.empty() && messages.front().begin.count() > turn)
            endBy(backward, messages.front().begin.count());
    }
    const bool isDataParallel = !traits.outside && !traits.shardsModel() && workers > 1;
    addDuring(forward, isDataParallel ? tr("Forward pass: each worker computes the loss of its batch")
                                      : tr("The forward pass computes the loss"));
    addDuring(backward, isDataParallel ? tr("Backward pass: each worker computes the gradient of its loss")
                                       : tr("The backward pass computes the gradient"));
    markComputed();
}

void StepStory::markComputed() {
    if (!stops.empty()) computed = stops.rbegin()->first;
}

void StepStory::conclude(std::int64_t moment, const QString& text, bool mayOverlap) {
    if (!mayOverlap) moment = std::min(moment, end - 1);
    add(stops.empty() ? moment : std::max(moment, stops.rbegin()->first), text);
}

const StepPoint* stepToNarrate(const RunStore& store) {
    const std::span<const StepPoint> steps = ownSteps(store);
    if (steps.empty() || serves(store.spec())) return nullptr;
    const AlgorithmTraits traits = traitsOf(store.spec());
    // A server staggers its workers. Only the first step has them all begin together.
    if (traits.servers > 0 && !traits.hasClients() && traits.synchrony == Synchrony::Synchronous &&
        store.virtualTime() && store.faults().empty() && hasAllMessagesOf(store, steps.front()))
        return &steps.front();
    // Updates that arrive together fill several buffers in no time.
    if (traits.updateBuffer > 0)
        return &*std::ranges::max_element(steps.subspan(steps.size() / 2), {},
                                          [](const StepPoint& one) { return one.seconds - one.begin; });
    const StepPoint* step = traits.flushes ? &typicalStep(store) : &steps[steps.size() / 2];
    // Some events of the latest step may still be on their way.
    if (!store.over() && step == &steps.back() && steps.size() > 1) --step;
    // Local SGD communicates only in some steps.
    if (traits.stepsPerRound > 1 || (!traits.hasClients() && !hasAllMessagesOf(store, *step)))
        for (const double until : {step->seconds, store.duration()})
            if (const StepPoint* complete = latestStepWithAllMessages(store, until)) return complete;
    return step;
}

std::vector<NarratedStop> narrationOf(const RunStore& store, const StepPoint& step) {
    StepStory story(store, step);
    if (!narrateAlgorithm(story)) narratePhases(story);
    narrateCompression(story);
    std::vector<NarratedStop> stops;
    for (const auto& [moment, text] : story.stops) stops.push_back({secondsOf(Nanoseconds{moment}), text});
    if (story.endsWithBubble) stops.back().marksBubble = true;
    if (stops.size() <= kMaxNarratedStops) return stops;
    const auto next = stops.erase(stops.begin() + kMaxNarratedStops / 2, stops.end() - kMaxNarratedStops / 2);
    next->text = tr("Later in the step. %1").arg(next->text);
    return stops;
}

bool isNarratedOnTimeline(const RunSpec& spec, const QString& picture) {
    return picture == u"timeline" || (traitsOf(spec).shardsLayers && meshOf(spec).pipeline > 1);
}

TimeWindow narratedWindow(const RunStore& store, const StepPoint& step, std::span<const NarratedStop> stops) {
    TimeWindow window{step.begin, step.seconds};
    if (traitsOf(store.spec()).shardsLayers)
        window = latestSteps(store, std::midpoint(step.begin, step.seconds));
    if (stops.empty()) return window;
    return {std::min(window.begin, stops.front().seconds),
            std::max({window.end, stops.back().seconds, window.begin + TimeWindow::kShortest})};
}

}  // namespace rondo::ui
