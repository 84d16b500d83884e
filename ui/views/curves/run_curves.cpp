#include "ui/views/curves/run_curves.h"

#include <algorithm>
#include <cmath>
#include <span>
#include <utility>

#include "ui/run/store/outside_facts.h"
#include "ui/run/store/run_store.h"
#include "ui/views/curves/kept_runs.h"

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

}  // namespace

CurvePoint pointAfter(const KeptRun& run, std::int64_t steps) {
    const std::vector<CurvePoint>& points = run.loss.empty() ? run.progress : run.loss;
    const auto next = std::ranges::lower_bound(points, steps, {}, &CurvePoint::done);
    return next != points.end() ? *next : points.empty() ? CurvePoint{} : points.back();
}

RunCurves::RunCurves(const KeptRun& run) : stepsPerEpoch_(run.stepsPerEpoch) {
    start(run.spec);
    rates_ = RunRates::of(run);
    for (const CurvePoint& point : run.loss) addLoss(point);
    for (const CurvePoint& point : run.accuracy) curve(CurveQuantity::Accuracy).add(point);
    for (const CurvePoint& point : run.backdoor) curve(CurveQuantity::Backdoor).add(point);
    for (const CurvePoint& point : run.privacy) curve(CurveQuantity::Epsilon).add(point);
    for (const CurvePoint& point : run.progress) curve(CurveQuantity::Progress).add(point);
    forks_.reserve(run.forks.size());
    for (const Fork& fork : run.forks) forks_.push_back(pointAfter(run, fork.step));
}

void RunCurves::start(const RunSpec& spec) {
    countsRounds_ = traitsOf(spec).hasClients();
    trainsLocally_ = traitsOf(spec).trainsLocally();
}

void RunCurves::follow(const RunStore& store) {
    if (!store.hasRun()) return;
    if (stepsTaken_ == 0) start(store.spec());
    stepsPerEpoch_ = ui::stepsPerEpoch(store);
    const bool learns = !store.spec().weights.modelled;
    if (learns && !isOutside(store.spec())) followRates(store);
    for (const StepPoint& step : addedSince(store.steps(), store.stepHistory().ever(), stepsTaken_)) {
        if (hasStepTimeCurve(store))
            curve(CurveQuantity::StepTime).add(curvePointAt(step, step.seconds - step.begin));
        if (lacksLoss(store, step)) continue;
        const CurvePoint point = curvePointAt(step, learns ? step.loss : step.step + 1);
        learns ? addLoss(point) : curve(CurveQuantity::Progress).add(point);
    }
    const auto& branches = store.all<RunBranched>();
    while (forks_.size() < branches.size()) {
        const RunBranched& fork = branches[forks_.size()];
        const auto index = indexOfStep(store.steps(), fork.step - 1);
        forks_.push_back(index ? curvePointAt(store.steps()[*index], 0)
                               : CurvePoint{fork.step - 1, secondsOf(fork.stamp.at), 0, 0, fork.step});
    }
    if (!learns) return;
    for (const Evaluated& one : addedSince(store.evaluations(), store.evaluationsEver(), evaluationsTaken_))
        curve(CurveQuantity::Accuracy)
            .add({one.step, secondsOf(one.stamp.at), one.testAccuracy, static_cast<double>(one.payloadBytes),
                  one.step});
    takeDivergenceWarning(store);
    followTrust(store);
}

void RunCurves::takeDivergenceWarning(const RunStore& store) {
    for (; noticesTaken_ < store.notices().size(); ++noticesTaken_) {
        const Notice& notice = store.notices()[noticesTaken_];
        if (notice.kind != Notice::Kind::Divergence) continue;
        if (const auto index = indexOfStep(store.steps(), notice.step))
            divergence_ = curvePointAt(store.steps()[*index], store.steps()[*index].loss);
    }
}

void RunCurves::followTrust(const RunStore& store) {
    const auto& measured = store.all<TrustMeasured>();
    const auto& tests = store.evaluations();
    for (auto next = std::ranges::upper_bound(measured, trustStep_, {}, &TrustMeasured::step);
         next != measured.end(); ++next) {
        trustStep_ = next->step;
        // Only the evaluation, which comes first, has the bytes.
        const auto test = std::ranges::lower_bound(tests, next->step, {}, &Evaluated::step);
        const double bytes = test == tests.end() ? 0 : static_cast<double>(test->payloadBytes);
        const auto add = [&](CurveQuantity quantity, double value) {
            if (!std::isnan(value))
                curve(quantity).add({next->step, secondsOf(next->stamp.at), value, bytes, next->step});
        };
        add(CurveQuantity::Backdoor, next->backdoorAccuracy);
        add(CurveQuantity::Epsilon, next->epsilon);
    }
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

void RunCurves::addLoss(const CurvePoint& point) {
    constexpr double kUntrainedLoss = 3;  // about ln(classes)
    constexpr double kDivergedGrowth = 1000, kLocalBaseline = 10;
    if (curve(CurveQuantity::Loss).empty() && std::isfinite(point.value) && point.value > 0)
        startLoss_ = trainsLocally_ ? std::min(point.value, kUntrainedLoss) : point.value;
    curve(CurveQuantity::Loss).add(point);
    addRate(point);
    const double limit = kDivergedGrowth * (trainsLocally_ ? kLocalBaseline : std::max(1.0, startLoss_));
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
