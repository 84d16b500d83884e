#include "ui/run/sources/playback.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "engine/preview/step_preview.h"
#include "engine/results/step_trace.h"
#include "ui/run/sources/event_pump.h"
#include "ui/run/store/run_forks.h"

namespace rondo::ui {

const StepPoint& typicalStep(const RunStore& store) {
    // With a server, the last step has only the final replies, because no computation follows them.
    // Asynchronous workers finish one after another, and a pipeline without flushes drains.
    const AlgorithmTraits traits = traitsOf(store.spec());
    auto drained = static_cast<std::size_t>(drainingSteps(store.spec()));
    if (traits.servers > 0 && !traits.hasClients())
        drained = traits.lockStep() ? 1 : store.steps().size() / 2;
    const std::span<const StepPoint> own = ownSteps(store);
    double instant = own[own.size() - 1 - std::min(drained, own.size() - 1)].begin;
    for (const FaultHappened& fault : store.faults())
        if (store.result() && fault.stamp.rank.value == store.result()->bottleneck.rank)
            instant = std::min(instant, secondsOf(fault.stamp.at));
    return *std::ranges::lower_bound(own, instant, {}, &StepPoint::begin);
}

Playback::Playback(const RunStore& store, Focus& focus, QObject* parent)
    : QObject(parent), store_(store), focus_(focus) {
    frames_.setInterval(EventPump::kFrameMs);
    connect(&frames_, &QTimer::timeout, this, [this] {
        advance(static_cast<double>(sinceFrame_.restart()) / 1000);
        if (!store_.hasRun() || (store_.over() && (!focus_.playhead() || isIn(Playhead::Mode::Held))))
            frames_.stop();
    });
    connect(&store, &RunStore::changed, this, &Playback::onEvents);
    connect(&focus, &Focus::instantChanged, this, [this] {
        if (isIn(Playhead::Mode::Held) && store_.over()) run_.awaitsLoop = false;
        if (isIn(Playhead::Mode::Replay)) startFrames();
    });
}

void Playback::startFrames() {
    if (frames_.isActive()) return;
    sinceFrame_.start();
    frames_.start();
}

void Playback::setWatched(bool watched) {
    if (std::exchange(watched_, watched) == watched || !store_.over()) return;
    if (!watched && isIn(Playhead::Mode::Replay)) {
        run_.awaitsLoop = true;
        focus_.setPlayhead({});
    } else if (watched && !focus_.playhead()) {
        focus_.setPlayhead(startLoop());
    }
}

void Playback::setFrozen(bool frozen) {
    run_.frozen = frozen;
    if (!frozen && isIn(Playhead::Mode::Held)) focus_.setPlayhead({});
}

void Playback::playThrough() {
    const double seconds = std::clamp(kMinWatchableStep * static_cast<double>(store_.steps().size()),
                                      kReplaySeconds, 4 * kReplaySeconds);
    run_.speed = store_.duration() / seconds;
    run_.playsThrough = true;
    focus_.setPlayhead(Playhead{});
    sinceFrame_.start();
    frames_.start();
}

void Playback::onEvents(const RunStore::Changes& changes) {
    if (changes.reset) {
        run_ = {};
        focus_.setPlayhead({});
    }
    if (changes.state) run_.lastArrival = run_.clock;
    if (changes.has<EventsDropped>()) run_.incompleteUntil = run_.clock + kReplaySeconds;
    // The user is waiting to see a fault, or the step at which they have paused.
    const bool stepped = changes.has<StepCompleted>() && store_.state() == RunState::Paused;
    const bool pausedWorkers = changes.state && store_.state() == RunState::Paused && !store_.virtualTime();
    if ((stepped || pausedWorkers || changes.has<FaultHappened, WorldChanged>()) &&
        isIn(Playhead::Mode::Replay) && !run_.frozen)
        focus_.setPlayhead({});
    if (changes.has<StepCompleted>() && !store_.steps().empty()) {
        const double end = store_.steps().back().seconds, waited = run_.clock - run_.lastArrival;
        run_.measuredSpeed = waited > 0 && !stepped ? (end - run_.lastStepEnd) / waited : 0;
        run_.lastArrival = run_.clock;
        run_.lastStepEnd = end;
    }
    if (store_.over()) advance(0);
    startFrames();
}

void Playback::advance(double wallSeconds) {
    run_.clock += wallSeconds;
    if (isIn(Playhead::Mode::Held) || (run_.frozen && !store_.over())) return;
    focus_.setPlayhead(nextPlayhead(wallSeconds));
}

std::optional<Playhead> Playback::nextPlayhead(double wallSeconds) {
    using enum Playhead::Mode;
    if (run_.playsThrough && isIn(Live)) {
        const double next = focus_.playhead()->seconds + run_.speed * wallSeconds;
        return next < store_.duration() ? std::optional(Playhead{next, Live}) : std::nullopt;
    }
    if (ownSteps(store_).empty() || serves(store_.spec())) return std::nullopt;
    if (store_.over() && isIn(Replay) && !run_.awaitsLoop) return nextInLoop(wallSeconds);
    // A replay of workers that have since changed would show a killed one at work.
    const RankPlaces& places = store_.places();
    if (isIn(Replay) && !store_.over() &&
        places.generationAt(run_.replayed.end) == places.generationAt(store_.steps().back().seconds)) {
        const double next = focus_.playhead()->seconds +
                            (run_.replayed.end - run_.replayed.begin) * wallSeconds / kReplaySeconds;
        if (next < run_.replayed.end) return Playhead{next, Replay};
    }
    const StepPoint& latest = store_.steps().back();
    const RunInterval interval = intervalToMeasure(store_, latest.begin);
    const double length = interval.end - interval.begin;
    if (!store_.over()) {
        run_.speed = pace_ > 0 ? pace_ : run_.measuredSpeed;
        if (run_.speed <= 0 || length < kMinWatchableStep * run_.speed) return startReplay(interval);
    }

    // A playhead that has fallen a little behind catches up, and one that is far behind jumps.
    const bool follows = isIn(Live) && focus_.playhead()->seconds > latest.begin - 2 * length;
    const double now = follows ? focus_.playhead()->seconds : latest.begin;
    const double next = now + (now < latest.begin ? 2 : 1) * run_.speed * wallSeconds;
    const bool showsLastStep = follows && store_.state() == RunState::Finished && next < latest.seconds;
    if (store_.over() && !showsLastStep) return startLoop();
    // At the very end of a step, the first ranks are already in the next one.
    return Playhead{std::min(next, std::lerp(latest.begin, latest.seconds, 0.999)), Live};
}

std::optional<Playhead> Playback::startLoop() {
    if (!watched_ || !run_.awaitsLoop || !store_.result() || store_.state() == RunState::Failed ||
        ownSteps(store_).empty() || serves(store_.spec()) || isOutside(store_.spec()))
        return std::nullopt;
    run_.awaitsLoop = false;
    const StepPoint& step = typicalStep(store_);
    run_.replayed = intervalToMeasure(store_, std::midpoint(step.begin, step.seconds));
    return Playhead{run_.replayed.begin, Playhead::Mode::Replay};
}

/// Repeats the step that the playhead is in, so that the user can choose another one.
std::optional<Playhead> Playback::nextInLoop(double wallSeconds) {
    const double now = focus_.playhead().value_or(Playhead{}).seconds;
    if (now < run_.replayed.begin || now >= run_.replayed.end) run_.replayed = intervalToMeasure(store_, now);
    const auto [begin, end, steps] = run_.replayed;
    const double next = now + (end - begin) * wallSeconds / kReplaySeconds;
    return Playhead{next < end ? next : begin, Playhead::Mode::Replay};
}

/// Without a step that is new and complete there is no playhead, so the picture shows what holds up the run.
std::optional<Playhead> Playback::startReplay(const RunInterval& interval) {
    const bool beforeFault =
        !store_.faults().empty() && secondsOf(store_.faults().back().stamp.at) >= interval.end;
    if (interval == run_.replayed || beforeFault || run_.clock < run_.incompleteUntil) return std::nullopt;
    run_.replayed = interval;
    return Playhead{interval.begin, Playhead::Mode::Replay};
}

}  // namespace rondo::ui
