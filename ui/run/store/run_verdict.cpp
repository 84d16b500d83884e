#include "ui/run/store/run_verdict.h"

#include <algorithm>
#include <cmath>

#include "engine/diagnosis/diagnosis.h"
#include "ui/run/store/fault_times.h"
#include "ui/run/store/lane_sums.h"
#include "ui/run/store/local_steps.h"
#include "ui/run/store/outside_facts.h"
#include "ui/run/store/run_forks.h"

namespace rondo::ui {

namespace {

/// The number of steps at the end of `steps` since a fault began or ended or the workers changed; at least
/// one.
std::ptrdiff_t stepsSinceChange(const RunStore& store, std::span<const StepPoint> steps) {
    double since = 0;
    const auto consider = [&](double change) {
        if (change < steps.back().seconds) since = std::max(since, change);
    };
    for (const FaultTime& fault : timesOf(store.faults())) {
        consider(fault.begin);
        consider(fault.end);
    }
    if (store.worlds().size() > 1) consider(secondsOf(store.worlds().back().stamp.at));
    return std::max<std::ptrdiff_t>(
        1, steps.end() - std::ranges::lower_bound(steps, since, {}, &StepPoint::begin));
}

/// The latest event of a kind up to `seconds`, or else the first; null if there is none.
template <class Kind>
const Kind* latestEventUpTo(const RunStore& store, double seconds) {
    const std::vector<Kind>& events = store.all<Kind>();
    if (events.empty()) return nullptr;
    return &*std::prev(std::partition_point(events.begin() + 1, events.end(), [seconds](const Kind& event) {
        return secondsOf(event.stamp.at) <= seconds;
    }));
}

/// What the diagnosis needs of an interval.
struct SpanMeasurements {
    MeasuredInterval interval;
    std::vector<TimeSplit> present;  ///< empty if spans are missing, because those would count as waiting
};

std::optional<SpanMeasurements> measureFromSpans(RunVerdict& verdict, const RunStore& store) {
    const auto [begin, end, steps] = verdict.interval;
    verdict.timeSplit = timeSplitIn(store, verdict.interval);
    if (steps == 0) return std::nullopt;
    MeasuredInterval measured{begin, end - begin, steps, {}, store.faults()};
    // A split leaves out its rank's evaluations, during which the others wait.
    for (const auto& [compute, transfer, waiting, idle] : verdict.timeSplit)
        if (compute > 0) measured.seconds = std::min(measured.seconds, compute + transfer + waiting);
    verdict.stepSeconds = measured.seconds / static_cast<double>(steps);
    if (verdict.timeSplit.empty()) return std::nullopt;
    // The diagnosis gets the ranks that were present, in their order.
    const RankPlaces& places = store.places();
    const double moment = std::nextafter(end, begin);
    std::vector<TimeSplit> present;
    for (Rank rank{0}; rank.value < places.workersAt(moment) + places.servers(); ++rank.value) {
        const Rank place = places.placeOf(rank, moment);
        present.push_back(place.index() < verdict.timeSplit.size() ? verdict.timeSplit[place.index()]
                                                                   : TimeSplit{});
        measured.computing.push_back(present.back().compute);
        if (places.isRegroupedAt(moment)) measured.places.push_back(place.value);
    }
    if (const auto* waited = latestEventUpTo<CoreWaited>(store, end)) measured.coreWait = waited->fraction;
    if (store.eventsDropped() > 0) return SpanMeasurements{std::move(measured), {}};
    verdict.shares = timeSharesOf(store.spec(), measured, present);
    return SpanMeasurements{std::move(measured), std::move(present)};
}

void diagnoseFromSpans(RunVerdict& verdict, const RunStore& store) {
    auto measured = measureFromSpans(verdict, store);
    if (!measured) return;
    const Prediction* renewed =
        store.renewedPredictionAt(std::nextafter(verdict.interval.end, verdict.interval.begin));
    measured->interval.isPredictedAgain = renewed || store.spec().runOn == RunOn::Lab;
    verdict.bottleneck = diagnose({store.spec(), renewed ? *renewed : store.prediction(), measured->interval,
                                   measured->present, verdict.shares});
}

void takeFromReport(RunVerdict& verdict, const RunStore& store, const Report& report) {
    // A report has the totals of all generations, in which a worker that left has mostly waited.
    if (!report.timeSplit.empty() && store.worlds().size() <= 1 && store.places().numbers().areIndices())
        verdict.timeSplit = report.timeSplit;
    if (report.steps <= 0 || !(report.seconds > 0)) return;
    verdict.stepSeconds = report.seconds / static_cast<double>(report.steps);
    if (const TimeShares shares = timeSharesOf(report); shares.compute) verdict.shares = shares;
}

/// The steps that a bottleneck names, if they are several and the store still has them.
std::optional<RunInterval> periodOf(const Bottleneck& bottleneck, std::span<const StepPoint> steps) {
    if (!bottleneck.firstStep || bottleneck.lastStep <= bottleneck.firstStep) return std::nullopt;
    const auto last = std::ranges::find(steps, *bottleneck.lastStep - 1, &StepPoint::step);
    // The first of them may include a recovery.
    const std::int64_t count = *bottleneck.lastStep - *bottleneck.firstStep;
    if (last == steps.end() || last - steps.begin() < count) return std::nullopt;
    const StepPoint& first = *(last - count + 1);
    return RunInterval{first.begin, last->seconds, last->step - first.step + 1};
}

/// The verdict on a script or trace rests on more than its spans, so it is always that of the whole run.
RunVerdict storedVerdict(const RunStore& store) {
    RunVerdict verdict;
    verdict.interval = {0, store.duration(), std::ssize(store.steps())};
    verdict.ofWholeRun = true;
    if (const OutsideReport* details = outsideReportOf(store)) {
        verdict.bottleneck = store.result()->bottleneck;
        verdict.timeSplit = store.result()->timeSplit;
        verdict.stepSeconds = details->stepSeconds;
    }
    return verdict;
}

}  // namespace

RunInterval intervalToMeasure(const RunStore& store, std::optional<double> cursor) {
    const std::span<const StepPoint> steps = ownSteps(store);
    if (steps.empty()) {
        constexpr std::ptrdiff_t kMessages = 2048;
        const auto& messages = store.messages();
        const double end = cursor.value_or(store.duration());
        const auto last = std::ranges::find_if(
            messages, [end](const Message& one) { return secondsOf(one.stamp.at) > end; });
        const bool many = serves(store.spec()) && last - messages.begin() > kMessages;
        return {many ? secondsOf((last - kMessages)->begin) : 0, end};
    }
    // An asynchronous step is a single worker's update, so it takes one for each worker to see them all.
    const bool lockStep = traitsOf(store.spec()).lockStep();
    const int workers = std::max(1, store.workers());
    const int affordable = (cursor ? 1 : std::clamp(128 / workers, 1, 16)) * (lockStep ? 1 : workers);
    // A pipeline's latest step may overlap the next one, whose spans have not arrived yet.
    const bool unsettled = meshOf(store.spec()).pipeline > 1 && !store.over() && steps.size() > 1;
    const std::size_t last = cursor ? *stepIndexAt(steps, *cursor) : steps.size() - (unsettled ? 2 : 1);
    const auto wanted = std::min<std::ptrdiff_t>(affordable, stepsSinceChange(store, steps.first(last + 1)));
    if (const std::int64_t period = traitsOf(store.spec()).stepsPerRound; period > 1) {
        const auto rest = static_cast<std::size_t>(period - 1 - steps[last].step % period);
        const auto whole =
            latestPeriods(steps.first(std::min(steps.size(), last + 1 + rest)), period, wanted);
        return {whole.front().begin, whole.back().seconds, whole.back().step - whole.front().step + 1};
    }
    const std::size_t first = last - std::min(last, static_cast<std::size_t>(wanted - 1));
    return {steps[first].begin, steps[last].seconds, steps[last].step - steps[first].step + 1};
}

std::vector<TimeSplit> timeSplitIn(const RunStore& store, const RunInterval& interval) {
    std::vector<TimeSplit> splits;
    const std::int64_t begin = std::llround(interval.begin * 1e9), end = std::llround(interval.end * 1e9);
    for (const SpanLane& lane : store.lanes()) {
        if (lane.lane() != Lane::Compute) continue;
        splits.resize(static_cast<std::size_t>(lane.rank()) + 1);
        if (begin < lane.forgottenBefore().value_or(begin))
            return {};  // missing spans would count as waiting
        splits.back() = exactSplitOf(store, lane, begin, end);
    }
    return splits;
}

TimeShares sharesIn(const RunStore& store, const RunInterval& interval) {
    RunVerdict verdict;
    verdict.interval = interval;
    measureFromSpans(verdict, store);
    return verdict.shares;
}

const Report* reportOfOwnSteps(const RunStore& store) {
    return store.result() && !isBranch(store) && store.state() != RunState::Failed ? &*store.result()
                                                                                   : nullptr;
}

RunVerdict verdictAt(const RunStore& store, std::optional<double> cursor) {
    if (isOutside(store.spec())) return storedVerdict(store);
    const std::span<const StepPoint> steps = ownSteps(store);
    RunVerdict verdict;
    verdict.interval = intervalToMeasure(store, cursor);
    verdict.ofWholeRun = store.over() && !cursor;
    if (cursor && !steps.empty()) verdict.step = steps[*stepIndexAt(steps, *cursor)].step;
    const double until = cursor ? verdict.interval.end : store.duration();
    if (const auto* sent = latestEventUpTo<CompressionMeasured>(store, until))
        verdict.compressionRatio = CompressionReport{sent->denseBytes, sent->encodedBytes}.ratio();
    if (const auto* trust = latestEventUpTo<TrustMeasured>(store, until);
        trust && !std::isnan(trust->epsilon))
        verdict.epsilon = trust->epsilon;

    if (const auto& rates = store.all<Throughput>();
        !rates.empty() && !steps.empty() && !cursor && !store.over())
        verdict.stale = ranksAreProcesses(store.spec()) && rates.back().samplesPerSecond == 0 &&
                        secondsOf(rates.back().stamp.at) > steps.back().seconds;

    const auto& report = store.result();
    const bool reported = verdict.ofWholeRun && reportOfOwnSteps(store);
    if (verdict.ofWholeRun && !reported && !steps.empty())
        verdict.interval = {steps.front().begin, steps.back().seconds,
                            steps.back().step - steps.front().step + 1};
    if (const auto period = reported ? periodOf(report->bottleneck, steps) : std::nullopt) {
        verdict.interval = *period;
        verdict.period = {*report->bottleneck.firstStep, *report->bottleneck.lastStep};
    }
    diagnoseFromSpans(verdict, store);
    if (reported && !verdict.period) takeFromReport(verdict, store, *report);
    if (reported && report->compression && report->steps > 0)
        verdict.compressionRatio = report->compression->ratio();
    if (reported && report->epsilon && report->steps > 0) verdict.epsilon = report->epsilon;
    const bool isDiagnosed = report && !report->bottleneck.cause.empty();
    if (isDiagnosed &&
        (verdict.bottleneck.cause.empty() || (verdict.ofWholeRun && store.state() != RunState::Failed))) {
        verdict.bottleneck = report->bottleneck;
        if (auto& rank = verdict.bottleneck.rank; rank)
            rank = verdict.bottleneck.kind == BottleneckKind::Server
                       ? store.workers()
                       : store.places().placeOfNumber(*rank).value;
    }
    if (!verdict.ofWholeRun || verdict.period) return verdict;
    verdict.interval.begin = forkSeconds(store);
    if (!steps.empty()) verdict.interval.end = steps.back().seconds;
    return verdict;
}

VerdictEvidence evidenceIn(const RunStore& store, const RunVerdict& measured) {
    VerdictEvidence evidence = store.result() ? evidenceIn(*store.result()) : evidenceIn(store.prediction());
    evidence.bottleneck = measured.bottleneck;
    if (store.worlds().size() > 1 || !store.places().numbers().areIndices())
        evidence.machines = store.prediction().machines;
    evidence.compressionRatio = measured.compressionRatio;
    evidence.epsilon = measured.epsilon;
    evidence.signs.diverged |= hasDiverged(store);
    if (!evidence.signs.phones && store.clients().hasSeats()) evidence.signs.phones = store.clients().seats();
    if (!evidence.signs.skew) evidence.signs.skew = store.signs().skew;
    if (store.state() == RunState::Failed) evidence.state = RunState::Failed;
    if (evidence.error.empty()) evidence.error = store.stateDetail().toStdString();
    if (store.result()) return evidence;

    const TrustHistory::Tally tally = store.trust().tally();
    evidence.state = store.over() && store.state() != RunState::Failed ? RunState::Stopped : store.state();
    evidence.attack = {tally.liars(), std::nullopt, tally.accused};
    if (!store.trust().rounds().empty()) evidence.attack->caught = tally.found;
    if (const auto& all = store.all<ConsensusMeasured>(); !all.empty())
        evidence.consensusDistance = all.back().distance;
    evidence.hasFaults = !store.faults().empty();
    return evidence;
}

bool hasDiverged(const RunStore& store) {
    return store.signs().diverged;
}

std::vector<std::int64_t> fatallyKilledWorkers(const RunStore& store) {
    if (store.state() != RunState::Failed || store.worlds().size() > 1) return {};
    return fatallyKilledWorkers(store.spec(), store.faults());
}

}  // namespace rondo::ui
