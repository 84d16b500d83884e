#include "engine/training/coordinator/branch_run.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>
#include <mutex>
#include <stop_token>
#include <utility>

#include "engine/base/format_text.h"
#include "engine/base/text.h"
#include "engine/data/batches/client_split.h"
#include "engine/data/same_data.h"
#include "engine/model/worker_threads.h"
#include "engine/results/memory_need.h"
#include "engine/results/recorded_run.h"
#include "engine/stored/earlier_readings.h"
#include "engine/training/branch/branch_state.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

std::optional<std::pair<LossKey, double>> lossInEvent(const Event& event) {
    if (const auto* step = std::get_if<StepCompleted>(&event))
        return std::pair(LossKey{step->step + 1, LossKey::Of::Train}, step->loss);
    if (const auto* test = std::get_if<Evaluated>(&event))
        return std::pair(LossKey{test->step, LossKey::Of::Test}, test->testLoss);
    return {};
}

/// Threads add the losses of their slices in any order, which may change the last bits of the sum.
bool isSameLoss(double a, double b) {
    return a == b || (std::isnan(a) && std::isnan(b)) || std::abs(a - b) <= 1e-12 * std::abs(a);
}

/// When each step ended, by the number of finished steps.
using StepEnds = std::map<std::int64_t, Nanoseconds>;
StepEnds stepEndsIn(const std::vector<Event>& events) {
    StepEnds ends;
    for (const Event& event : events)
        if (const auto* step = std::get_if<StepCompleted>(&event)) ends[step->step + 1] = step->stamp.at;
    return ends;
}

/// The settings that repeat the steps before a fork in this process.
RunSpec settingsToRepeat(const Fork& fork) {
    RunSpec spec = fork.parent;
    const bool simulated = spec.runOn == RunOn::Virtual;
    // Real steps are synchronous here, so faults of links change only their times.
    std::erase_if(spec.faults, [&](const FaultSpec& fault) {
        const bool killsLater = fault.kind == FaultKind::Kill && fault.atStep >= fork.step;
        return !clientsOf(spec) && (killsLater || (!simulated && fault.peer));
    });
    if (simulated) return spec;
    if (!mayUseThreads(spec)) spec.workerThreads = 1;
    spec.runOn = RunOn::Threads;
    spec.cluster.shaped = spec.cluster.paced = false;
    spec.cluster.times = {};
    spec.stop.seconds.reset();
    return spec;
}

/// The threads with which the workers computed the step before the fork; empty if none were recorded.
std::vector<std::int32_t> threadsBefore(const Fork& fork, const std::vector<Event>& past) {
    constexpr std::int32_t kMaxThreads = 256;
    std::vector<std::int32_t> threads;
    for (const Event& event : past)
        if (const auto* assigned = std::get_if<ThreadsAssigned>(&event);
            assigned && assigned->step < fork.step)
            threads = assigned->threads;
    for (std::int32_t& count : threads) count = std::clamp(count, 1, kMaxThreads);
    return threads;
}

/// Runs the parent and its ancestors up to their forks, and is the sink of their events.
class PastRun final : public EventSink {
  public:
    PastRun(const BranchPlan& plan, EventSink& progress, const TrainingOptions& options)
        : plan_(plan), progress_(progress), options_(options), recordedEnds_(stepEndsIn(plan.past.events)) {
        for (const Event& event : plan.past.events)
            if (const auto loss = lossInEvent(event)) recorded_.insert(*loss);
    }

    /// The state at the fork, continuing from `start`, for a run with the settings `next`. Empty after a
    /// stop.
    std::optional<Checkpoint> runUntil(const Fork& fork, const RunSpec& next,
                                       std::shared_ptr<const Checkpoint> start, const std::stop_token& stop) {
        const RunSpec spec = settingsToRepeat(fork);
        requireMemory(memoryFor(spec));
        RunControl control(static_cast<int>(spec.workers), ranksAreFibers(spec));
        const std::stop_callback forwardStop(stop, [&control] { control.stop(); });
        control_ = &control;
        from_ = start ? start->stepsDone : 0;
        until_ = fork.step;
        moment_ = Nanoseconds::max();
        std::optional<Checkpoint> state;
        const auto take = [&](Checkpoint checkpoint) {
            const std::lock_guard lock(mutex_);
            if (state) return;
            if (const Checkpoint* exact = replayStartOf(checkpoint, next); exact && serversOf(spec) > 0)
                moment_ = nanosecondsOf(exact->replay->at);
            state = std::move(checkpoint);
            control.endAtNextBorder();
        };
        const Report report =
            runTraining(spec, control, *this,
                        {.source = options_.source,
                         .checkpoints = {.file = "branch", .every = fork.step, .take = take},
                         .resume = std::move(start),
                         .threads = threadsBefore(fork, plan_.past.events)})
                .report;
        if (stop.stop_requested()) return {};
        if (!mismatch_.empty()) throw BadInput(Problem{{}, mismatch_});
        if (!state || state->stepsDone != fork.step)
            throw BadInput(Problem{{},
                                   "cannot branch at step " + std::to_string(fork.step) +
                                       ", because the run ends after " + counted(report.steps, "step") +
                                       (report.error.empty() ? "" : ": " + report.error)});
        if (!replayStartOf(*state, next)) useRecordedClock(*state);
        return state;
    }

    /// The recorded events, or else the recomputed ones.
    std::vector<Event> events() const {
        std::vector<Event> past = recorded_.empty() ? events_ : plan_.past.events;
        std::erase_if(past, [this](const Event& event) { return stampOf(event).at > moment_; });
        return past;
    }

    using EventSink::publish;
    bool wantsSamples() const override { return false; }
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch) {
            // A resumed run publishes its earlier evaluations again.
            if (!isOfPast(event, until_) || isOfPast(event, from_)) continue;
            if (check(event)) continue;
            control_->stop();
        }
    }

  private:
    /// Keeps the event. False if its loss is not the recorded one.
    bool check(const Event& event) {
        const std::lock_guard lock(mutex_);
        if (stampOf(event).at > moment_) return true;
        events_.push_back(event);
        const auto loss = lossInEvent(event);
        if (!loss) return true;
        showProgress(loss->first.step);
        const auto recorded = recorded_.find(loss->first);
        if (recorded == recorded_.end() || isSameLoss(recorded->second, loss->second)) return true;
        if (mismatch_.empty())
            mismatch_ = formatText(
                "the recorded steps could not be reproduced, so a branch would not share them. At step {} "
                "the {} loss is {:.9g}, but the recording has {:.9g}. This happens if the run was made on "
                "another processor or by another version, if its data has changed, or if it depended on real "
                "timing or on secure random numbers. Run its settings again here, and branch from that run",
                loss->first.step, loss->first.of == LossKey::Of::Test ? "test" : "training", loss->second,
                recorded->second);
        return false;
    }

    void showProgress(std::int64_t step) {
        const auto now = std::chrono::steady_clock::now();
        if (now - shown_ < std::chrono::milliseconds(100)) return;
        shown_ = now;
        progress_.publish(RunStateChanged{.stamp = {.run = options_.run},
                                          .detail = "recomputing step " + std::to_string(step) + " of " +
                                                    std::to_string(plan_.forks.back().step)});
    }

    /// Real steps never take the same time twice, and the branch must begin where its recorded past ends.
    void useRecordedClock(Checkpoint& state) const {
        const auto recordedEnd = [this](std::int64_t steps) -> std::optional<Nanoseconds> {
            const auto after = recordedEnds_.upper_bound(steps);
            return after == recordedEnds_.begin() ? std::nullopt : std::optional(std::prev(after)->second);
        };
        const auto recorded = recordedEnd(state.stepsDone);
        const StepEnds ends = stepEndsIn(events_);
        if (!recorded || ends.empty() || *recorded == ends.rbegin()->second) return;
        delayClock(state, *recorded - ends.rbegin()->second);
        const Picoseconds began = plan_.past.firstStepBegan ? Picoseconds(*plan_.past.firstStepBegan)
                                                            : stepTimes(state.progress).began;
        for (WorldFigures& world : state.progress.worlds)
            for (auto& rank : world.ranks)
                if (rank) rank->firstStepBegan = std::min(began, rank->lastStepEnded);
        for (HistoryEntry& entry : state.progress.history)
            if (const auto end = recordedEnd(entry.step))
                entry.seconds = secondsOf(Picoseconds(*end) - began);
    }

    const BranchPlan& plan_;
    EventSink& progress_;
    const TrainingOptions& options_;
    const StepEnds recordedEnds_;
    std::map<LossKey, double> recorded_;
    // Of the run in progress.
    RunControl* control_ = nullptr;
    std::int64_t from_ = 0, until_ = 0;

    std::mutex mutex_;  ///< guards the members below
    std::vector<Event> events_;
    /// A server's run forks when its first worker reaches the step. What slower workers do later is not
    /// common.
    Nanoseconds moment_ = Nanoseconds::max();
    std::string mismatch_;
    std::chrono::steady_clock::time_point shown_;
};

/// The parent, its ancestors and the branch all train on the same data, read as the recorded run read it.
DataSource readingOnce(DataSource source, const RunPast& past) {
    using Read = std::pair<DataSpec, std::shared_ptr<const Dataset>>;
    return [source = std::move(source), schema = past.schema, target = past.target,
            last = std::make_shared<Read>()](const RunSpec& spec, const LoadWatch& watch) {
        const DataSpec data = withTarget(spec.data, target);
        const auto read = [&](const DataSpec& reading) {
            RunSpec changed = spec;
            changed.data = reading;
            return source(changed, watch);
        };
        if (!last->second || !(last->first == data))
            *last = {data, schema && isFromFiles(data) ? readAsTrained(data, schema, read) : read(data)};
        return last->second;
    };
}

void killWorkers(Checkpoint& state, const std::vector<std::int64_t>& killed, const DataSource& source) {
    const RunSpec before = state.spec;
    removeWorkers(state, killed);
    if (!killed.empty() && workersOwnSamples(before))
        state.place = placeForWorkers(state.place, before, state.spec, source(before, {})->train);
}

std::vector<Event> eventsBeforeBranch(std::vector<Event> events, const std::vector<Fork>& forks,
                                      const Checkpoint& state) {
    const std::vector<FaultHappened> faults = faultsOf(state);
    events.insert(events.end(), faults.begin(), faults.end());
    events.reserve(events.size() + forks.size());
    for (const Fork& fork : forks) events.emplace_back(eventOf(fork));
    std::ranges::stable_sort(events, {}, [](const Event& event) { return stampOf(event).at; });
    return events;
}

}  // namespace

std::optional<TrainingOptions> recomputePast(const BranchPlan& plan, const RunControl& control,
                                             EventSink& sink, TrainingOptions options) {
    options.source = readingOnce(std::move(options.source), plan.past);
    PastRun past(plan, sink, options);
    std::vector<Fork> forks = plan.forks;
    std::shared_ptr<const Checkpoint> start;
    for (std::size_t i = 0; i < forks.size(); ++i) {
        const RunSpec& next = i + 1 < forks.size() ? forks[i + 1].parent : plan.spec;
        auto state = past.runUntil(forks[i], next, start, control.stopToken());
        if (!state) return {};
        killWorkers(*state, forks[i].killed, options.source);
        endDroppedFaults(*state, next);
        start = std::make_shared<const Checkpoint>(*std::move(state));
    }
    const Checkpoint& forked = startOf(*start, plan.spec);
    const StepTimes times = stepTimes(forked.progress);
    Fork& own = forks.back();
    own.seconds = secondsOf(times.ended);
    options.branch = std::make_shared<const BranchStart>(
        BranchStart{{own.step, secondsOf(times.ended - times.began), changesAt(own, plan.spec)},
                    eventsBeforeBranch(past.events(), forks, forked),
                    std::ssize(own.killed)});
    options.resume = std::move(start);
    return options;
}

}  // namespace rondo
