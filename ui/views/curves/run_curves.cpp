#include "ui/views/curves/run_curves.h"

#include <algorithm>
#include <cmath>
#include <span>
#include <utility>

#include "engine/results/class_scores.h"
#include "ui/run/store/data_names.h"
#include "ui/run/store/link_rates.h"
#include "ui/run/store/outside_facts.h"
#include "ui/run/store/run_forks.h"
#include "ui/run/store/run_store.h"
#include "ui/run/store/run_verdict.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/curves/metrics_values.h"

namespace rondo::ui {

namespace {

/// The items that were added since the last call, as far as the list still has them.
template <class Item>
std::span<const Item> addedSince(const std::vector<Item>& items, quint64 ever, quint64& taken) {
    const auto added = std::min<quint64>(ever - std::exchange(taken, ever), items.size());
    return std::span(items).last(static_cast<std::size_t>(added));
}

CurvePoint curvePointAt(const StepPoint& step, double value) {
    return {step.step, step.seconds, value, static_cast<double>(step.payloadBytes), step.step + 1};
}

/// For an event that follows an evaluation, because only the evaluation has the bytes.
CurvePoint evaluationPoint(const RunStore& store, const auto& event, double value) {
    const auto& tests = store.evaluations();
    const auto test = std::ranges::lower_bound(tests, event.step, {}, &Evaluated::step);
    if (test == tests.end()) return {event.step, secondsOf(event.stamp.at), value, 0, event.step};
    return {event.step, secondsOf(test->stamp.at), value, static_cast<double>(test->payloadBytes),
            event.step};
}

/// The events after `step`, which then becomes that of the last one.
template <class Kind>
std::span<const Kind> eventsAfterStep(const RunStore& store, int& step) {
    const std::vector<Kind>& all = store.all<Kind>();
    const std::span<const Kind> later(std::ranges::upper_bound(all, step, {}, &Kind::step), all.end());
    if (!later.empty()) step = later.back().step;
    return later;
}

std::optional<double> meanStalenessIn(const RunStore& store, const RunInterval& interval) {
    const auto& all = store.all<GradientApplied>();
    const auto secondsAt = [](const GradientApplied& one) { return secondsOf(one.stamp.at); };
    double sum = 0, count = 0;
    for (auto one = std::ranges::upper_bound(all, interval.begin, {}, secondsAt);
         one != all.end() && secondsAt(*one) <= interval.end; ++one) {
        sum += static_cast<double>(one->staleness);
        ++count;
    }
    return count > 0 ? std::optional(sum / count) : std::nullopt;
}

}  // namespace

CurvePoint pointAfter(const KeptRun& run, std::int64_t steps) {
    const std::vector<CurvePoint>& points = run.loss.empty() ? run.progress : run.loss;
    const auto next = std::ranges::lower_bound(points, steps, {}, &CurvePoint::done);
    return next != points.end() ? *next : points.empty() ? CurvePoint{} : points.back();
}

RunCurves::RunCurves() {
    constexpr std::size_t kLearningBuckets = 512, kSpeedBuckets = 160;
    curves_.assign(indexOf(CurveQuantity::Link), ThinnedCurve(kLearningBuckets));
    curves_.resize(kQuantities, ThinnedCurve(kSpeedBuckets));
}

RunCurves::RunCurves(const KeptRun& run) : RunCurves() {
    stepsPerEpoch_ = run.stepsPerEpoch;
    start(run.spec, run.metrics.mainScore());
    rates_ = RunRates::of(run);
    // A kept curve ends with its last round that had a loss, unless the run has diverged.
    const auto hasValue = [](const CurvePoint& point) { return std::isfinite(point.value); };
    const auto lastValue = std::find_if(run.loss.rbegin(), run.loss.rend(), hasValue).base();
    const bool mayEndDiverged = lastValue != run.loss.begin() || run.ending.diverged ||
                                !std::isfinite(run.metrics[Metric::TestLoss].value_or(0));
    for (auto point = run.loss.begin(); point != run.loss.end(); ++point)
        addLoss(*point, countsRounds_ && std::isnan(point->value) && (point < lastValue || !mayEndDiverged));
    for (const CurvePoint& point : run.accuracy) curve(CurveQuantity::Accuracy).add(point);
    for (const CurvePoint& point : run.backdoor) curve(CurveQuantity::Backdoor).add(point);
    for (const CurvePoint& point : run.privacy) curve(CurveQuantity::Epsilon).add(point);
    for (const CurvePoint& point : run.progress) curve(CurveQuantity::Progress).add(point);
    for (const auto& [name, points] : run.otherCurves)
        if (const auto quantity = quantityNamed(name); quantity && curve(*quantity).empty())
            for (const CurvePoint& point : points) curve(*quantity).add(point);
    forks_.reserve(run.forks.size());
    for (const Fork& fork : run.forks) forks_.push_back(pointAfter(run, fork.step));
}

void RunCurves::start(const RunSpec& spec, Metric mainScore) {
    countsRounds_ = traitsOf(spec).hasClients();
    // A regression's loss has the scale of its target, so only its first value can serve as the baseline.
    hasKnownStartLoss_ = traitsOf(spec).trainsLocally() && mainScore == Metric::TestAccuracy;
}

void RunCurves::follow(const RunStore& store) {
    if (!store.hasRun()) return;
    if (stepsTaken_ == 0) start(store.spec(), mainScoreOf(store));
    stepsPerEpoch_ = ui::stepsPerEpoch(store);
    const bool learns = !store.spec().weights.modelled;
    if (learns && !isOutside(store.spec())) followRates(store);
    for (const StepPoint& step : addedSince(store.steps(), store.stepHistory().ever(), stepsTaken_)) {
        curve(CurveQuantity::StepTime).add(curvePointAt(step, step.seconds - step.begin));
        if (lacksLoss(store, step)) continue;
        const CurvePoint point = curvePointAt(step, learns ? step.loss : step.step + 1);
        learns ? addLoss(point, isGapInLoss(step)) : curve(CurveQuantity::Progress).add(point);
    }
    const auto& branches = store.all<RunBranched>();
    while (forks_.size() < branches.size()) {
        const RunBranched& fork = branches[forks_.size()];
        const auto index = indexOfStep(store.steps(), fork.step - 1);
        forks_.push_back(index ? curvePointAt(store.steps()[*index], 0)
                               : CurvePoint{fork.step - 1, secondsOf(fork.stamp.at), 0, 0, fork.step});
    }
    if (!isOutside(store.spec())) followIntervals(store);
    followLink(store);
    if (!learns) return;
    followEvaluations(store);
    takeDivergenceWarning(store);
}

void RunCurves::followIntervals(const RunStore& store) {
    constexpr quint64 kIntervalsBeforeGrowth = 48;
    const RunSpec& spec = store.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    // An asynchronous step is a single worker's update, so it takes one for each worker to see them all.
    const auto period = static_cast<quint64>(
        std::max<std::int64_t>({1, traits.stepsPerRound, traits.lockStep() ? 1 : store.workers()}));
    const quint64 ever = store.stepHistory().ever(), forgotten = ever - store.steps().size();
    // The latest step of a pipeline or of real workers may still lack spans and messages.
    const bool trails = !store.over() && (meshOf(spec).pipeline > 1 || !store.virtualTime());
    const quint64 settled = trails && ever > 0 ? ever - 1 : ever;
    stepsInIntervals_ = std::max(stepsInIntervals_, forgotten);
    while (stepsInIntervals_ < settled) {
        const quint64 wanted =
            std::max<quint64>(1, stepsInIntervals_ / kIntervalsBeforeGrowth / period) * period;
        const quint64 left = settled - stepsInIntervals_;
        if (left < wanted && !store.over()) break;
        const quint64 length = left < 2 * wanted && store.over() ? left : wanted;
        addInterval(store, stepsInIntervals_ - forgotten, stepsInIntervals_ + length - 1 - forgotten);
        stepsInIntervals_ += length;
        if (stepsInIntervals_ + wanted > settled) eventsDropped_ = store.eventsDropped();
    }
}

void RunCurves::addInterval(const RunStore& store, std::size_t first, std::size_t last) {
    using enum CurveQuantity;
    const std::vector<StepPoint>& steps = store.steps();
    const RunInterval interval{steps[first].begin, steps[last].seconds,
                               static_cast<std::int64_t>(last - first + 1)};
    const auto add = [&](CurveQuantity quantity, std::optional<double> value) {
        if (value) curve(quantity).add(curvePointAt(steps[last], *value));
    };
    // A rollback lowers the total, and a resumed run starts with the total of its checkpoint.
    const qint64 sent = steps[last].payloadBytes - (first > 0 ? steps[first - 1].payloadBytes : 0);
    if (sent >= 0 && (first > 0 || steps[first].step == 0))
        add(Traffic, static_cast<double>(sent) / static_cast<double>(interval.steps));
    if (interval.begin < forkSeconds(store)) return;
    if (!hasUnequalAsynchronousWorkers(store.spec()))
        add(PredictedStepTime, predictedStepSeconds(store, interval.end));
    const TimeShares shares = sharesIn(store, interval);
    add(Efficiency, shares.compute);
    if (meshOf(store.spec()).pipeline > 1) add(Bubble, shares.bubble);
    add(Staleness, meanStalenessIn(store, interval));
    // Without the messages that were dropped, the rate would be too low.
    if (store.eventsDropped() <= eventsDropped_)
        linkIntervals_.push_back({curvePointAt(steps[last], 0), interval.begin, interval.end});
}

void RunCurves::followLink(const RunStore& store) {
    using enum CurveQuantity;
    if (linkIntervalsTaken_ == linkIntervals_.size() && !store.over()) return;
    const auto busiest = store.linkHistory().busiest(store.capacities());
    if (!busiest) return;
    if (std::exchange(link_, busiest) != busiest) {
        curve(Link).clear();
        curve(Capacity).clear();
        linkIntervalsTaken_ = 0;
    }
    for (; linkIntervalsTaken_ < linkIntervals_.size(); ++linkIntervalsTaken_) {
        auto [point, begin, end] = linkIntervals_[linkIntervalsTaken_];
        const LinkRates::Load load = LinkRates(store, begin, end, busiest).loadOf(*busiest, store);
        point.value = 8 * load.bytesPerSecond;
        curve(Link).add(point);
        point.value = 8 * load.capacity.value_or(0);
        if (load.capacity) curve(Capacity).add(point);
    }
}

void RunCurves::takeDivergenceWarning(const RunStore& store) {
    for (; noticesTaken_ < store.notices().size(); ++noticesTaken_) {
        const Notice& notice = store.notices()[noticesTaken_];
        if (notice.kind != Notice::Kind::Divergence) continue;
        if (const auto index = indexOfStep(store.steps(), notice.step))
            divergence_ = curvePointAt(store.steps()[*index], store.steps()[*index].loss);
    }
}

void RunCurves::followEvaluations(const RunStore& store) {
    using enum CurveQuantity;
    for (const Evaluated& one : addedSince(store.evaluations(), store.evaluationsEver(), evaluationsTaken_)) {
        auto measured = scoresIn(one);
        measured.emplace_back(Metric::TestLoss, one.testLoss);
        for (const auto& [metric, value] : measured)
            curve(quantityOf(metric))
                .add({one.step, secondsOf(one.stamp.at), value, static_cast<double>(one.payloadBytes),
                      one.step});
    }
    for (const TrustMeasured& one : eventsAfterStep<TrustMeasured>(store, trustStep_))
        for (const auto& [quantity, value] :
             {std::pair(Backdoor, one.backdoorAccuracy), {Epsilon, one.epsilon}})
            if (!std::isnan(value)) curve(quantity).add(evaluationPoint(store, one, value));
    for (const ConsensusMeasured& one : eventsAfterStep<ConsensusMeasured>(store, driftStep_))
        curve(Drift).add(evaluationPoint(store, one, one.distance));
    if (store.resolved().data().shape.isSequence()) return;
    for (const PredictionsCounted& one :
         addedSince(store.all<PredictionsCounted>(), store.ever<PredictionsCounted>(), predictionsTaken_))
        addPredictions(store, one);
}

void RunCurves::addPredictions(const RunStore& store, const PredictionsCounted& counted) {
    constexpr std::size_t kMaxClients = 32, kClientBuckets = 48;
    if (const auto scores = macroAverage(ConfusionMatrix(counted).byClass()))
        curve(CurveQuantity::F1).add(evaluationPoint(store, counted, scores->f1));
    const std::vector<float>& accuracies = counted.clientAccuracies;
    double worst = NAN;
    for (const float accuracy : accuracies) worst = std::fmin(worst, accuracy);
    if (std::isnan(worst)) return;
    curve(CurveQuantity::ClientAccuracy).add(evaluationPoint(store, counted, worst));
    for (const std::size_t count = std::min(kMaxClients, accuracies.size()); clients_.size() < count;)
        clients_.push_back(
            {static_cast<int>(clients_.size() * accuracies.size() / count), ThinnedCurve(kClientBuckets)});
    for (ClientCurve& one : clients_)
        if (one.client < std::ssize(accuracies))
            one.accuracy.add(
                evaluationPoint(store, counted, accuracies[static_cast<std::size_t>(one.client)]));
}

void RunCurves::followRates(const RunStore& store) {
    const std::size_t changes = store.all<RunBranched>().size() + store.worlds().size();
    if (std::exchange(rateChangesTaken_, changes) == changes) return;
    rates_ = RunRates::of(store);
    curve(CurveQuantity::Rate).clear();
    const auto& steps = store.steps();
    const auto added = std::min<quint64>(store.stepHistory().ever() - stepsTaken_, steps.size());
    for (const StepPoint& step : std::span(steps).first(steps.size() - static_cast<std::size_t>(added)))
        addRate(curvePointAt(step, 0));
}

void RunCurves::addRate(CurvePoint point) {
    if (!rates_) return;
    point.value = rates_->at(point.step);
    curve(CurveQuantity::Rate).add(point);
}

void RunCurves::addLoss(const CurvePoint& point, bool isGap) {
    constexpr double kUntrainedLoss = 3;  // about ln(classes)
    constexpr double kDivergedGrowth = 1000, kLocalBaseline = 10;
    if (curve(CurveQuantity::Loss).empty() && std::isfinite(point.value) && point.value > 0)
        startLoss_ = hasKnownStartLoss_ ? std::min(point.value, kUntrainedLoss) : point.value;
    curve(CurveQuantity::Loss).add(point);
    addRate(point);
    if (isGap) return;
    const double limit = kDivergedGrowth * (hasKnownStartLoss_ ? kLocalBaseline : std::max(1.0, startLoss_));
    if (!divergence_ && !(std::abs(point.value) <= limit)) divergence_ = point;
    if (point.value > (spike_ ? spike_->value : ceiling())) spike_ = point;
}

double RunCurves::ceiling() const {
    return 4 * std::max(1.0, startLoss_);
}

double RunCurves::xOf(const CurvePoint& point, Along along) const {
    switch (along) {
        case Along::Steps:
            return point.done;
        case Along::Seconds:
            return point.seconds;
        case Along::Epochs:
            return point.done / stepsPerEpoch_;
        case Along::Bytes:
            return point.bytes;
    }
    return 0;
}

}  // namespace rondo::ui
