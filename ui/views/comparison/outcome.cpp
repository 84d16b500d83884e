#include "ui/views/comparison/outcome.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <vector>

#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

bool exceedsMemory(const KeptRun& run) {
    return run.peakMemory && run.memoryCapacity && *run.peakMemory > *run.memoryCapacity;
}

/// Collects the results in which two runs differ, most important first, as a clause for each run.
class OutcomeFacts {
  public:
    using Figure = std::optional<double>;
    using Describe = std::function<QString(const KeptRun&)>;

    OutcomeFacts(const KeptRun& a, const KeptRun& b) : a_(a), b_(b), complete_(a.finished && b.finished) {
        if (exceedsMemory(a) != exceedsMemory(b)) add(describeFit);
        if (serves(a.spec) && serves(b.spec)) addServing();
        if (complete_) addLearning();
        if (!complete_ && a.spec.defence != b.spec.defence && clientsOf(a.spec)) addAccuracySoFar();
        if (!serves(a.spec) && !serves(b.spec)) addSpeed();
        addResources();
    }
    const std::vector<std::pair<QString, QString>>& clauses() const { return clauses_; }

  private:
    static QString describeFit(const KeptRun& run) {
        const QString peak = bytesText(run.peakMemory.value_or(0));
        return exceedsMemory(run) ? tr("the model needs %1 and does not fit").arg(peak)
                                  : tr("the model fits in %1").arg(peak);
    }

    static QString describeAccuracy(const KeptRun& run) {
        const QString accuracy = shortPercentText(run.testAccuracy.value_or(0));
        if (run.diverged) return tr("training diverged");
        return run.learntNothing
                   ? (isFromFiles(run.spec.data) ? tr("accuracy is no better than guessing one class (%1)")
                                                 : tr("accuracy stays at chance level (%1)"))
                         .arg(accuracy)
                   : tr("accuracy reaches %1").arg(accuracy);
    }

    static std::optional<CurvePoint> targetOf(const KeptRun& run) {
        return run.spec.stop.accuracy ? run.reached(*run.spec.stop.accuracy) : std::nullopt;
    }

    static QString describeTarget(const KeptRun& run) {
        const CurvePoint point = targetOf(run).value_or(CurvePoint{});
        const QString target = shortPercentText(run.spec.stop.accuracy.value_or(0)),
                      time = durationText(point.seconds);
        if (!clientsOf(run.spec)) return tr("%1 accuracy takes %2").arg(target, time);
        return tr("%1 accuracy takes %2 (%3)")
            .arg(target, countedText(point.done, tr("1 round"), tr("%1 rounds")), time);
    }

    void add(const Describe& describe) {
        if (describe(a_) != describe(b_)) clauses_.emplace_back(describe(a_), describe(b_));
    }

    /// Adds a figure that both runs have, if one is more than `ratio` times the other.
    void addIfApart(const std::function<Figure(const KeptRun&)>& figureOf, const QString& clause,
                    QString (*format)(double), double ratio = KeptRun::kNotableSpeedup) {
        const Figure x = figureOf(a_), y = figureOf(b_);
        if (x && y && std::max(*x, *y) > ratio * std::min(*x, *y))
            add([&](const KeptRun& run) { return clause.arg(format(figureOf(run).value_or(0))); });
    }

    void addServing() {
        if (!a_.serving || !b_.serving || !complete_) return;
        const auto figures = [](const KeptRun& run) { return run.serving.value_or(ServingFigures{}); };
        addIfApart([&](const KeptRun& run) { return figures(run).latencyMs.p95; }, tr("p95 latency is %1"),
                   millisecondsText);
        if (a_.spec.requests == b_.spec.requests)
            addIfApart([&](const KeptRun& run) { return figures(run).machineSeconds; },
                       tr("machine time is %1"), durationText);
        addIfApart([&](const KeptRun& run) { return figures(run).answersPerSecond; },
                   tr("throughput is %1 requests/s"), wholeText);
    }

    void addLearning() {
        constexpr double kMinPoints = 0.02;
        const auto apart = [](Figure x, Figure y) { return x && y && std::abs(*x - *y) >= kMinPoints; };
        if (apart(a_.backdoorAccuracy, b_.backdoorAccuracy))
            add([](const KeptRun& run) {
                return tr("the backdoor works on %1 of the images")
                    .arg(shortPercentText(run.backdoorAccuracy.value_or(0)));
            });
        if (targetOf(a_) && targetOf(b_))
            add(describeTarget);
        else if (a_.diverged != b_.diverged || apart(a_.testAccuracy, b_.testAccuracy))
            add(describeAccuracy);
        if (a_.epsilon || b_.epsilon)
            add([](const KeptRun& run) {
                return run.epsilon && std::isfinite(*run.epsilon)
                           ? tr("ε is %1").arg(epsilonText(*run.epsilon))
                           : tr("there is no privacy guarantee");
            });
        if (traitsOf(a_.spec).layout == RankLayout::Neighbours)
            addIfApart(&KeptRun::consensusDistance, tr("the consensus distance is %1"), significantText);
    }

    /// A run under attack is often stopped as soon as it has collapsed.
    void addAccuracySoFar() {
        if (a_.accuracy.empty() || b_.accuracy.empty()) return;
        add([](const KeptRun& run) {
            const CurvePoint& last = run.accuracy.back();
            return tr("accuracy is %1 after %2")
                .arg(shortPercentText(last.value), countedText(last.done, tr("1 round"), tr("%1 rounds")));
        });
    }

    void addSpeed() {
        if (a_.differsInBatchFrom(b_))
            addIfApart(&KeptRun::samplesPerSecond, tr("throughput is %1 samples/s"), wholeText);
        else if (a_.spec.runOn == RunOn::Virtual || complete_)
            addIfApart(&KeptRun::stepSeconds,
                       clientsOf(a_.spec) ? tr("a round takes %1") : tr("a step takes %1"), durationText);
        addIfApart(&KeptRun::meanBubble, tr("the bubble is %1"), shortPercentText);
    }

    void addResources() {
        addIfApart(&KeptRun::activations, tr("a stage stores up to %1 activations"), significantText);
        if (exceedsMemory(a_) == exceedsMemory(b_))
            addIfApart(
                &KeptRun::peakMemory,
                exceedsMemory(a_) ? tr("the model needs %1 and does not fit") : tr("peak memory is %1"),
                bytesText);
        if (!complete_ || serves(a_.spec)) return;
        addIfApart([](const KeptRun& run) { return run.payloadBytes ? Figure(*run.payloadBytes) : Figure(); },
                   tr("traffic is %1"), bytesText, 1.01);
    }

    const KeptRun &a_, &b_;
    const bool complete_;  ///< otherwise the totals of the two runs don't compare
    std::vector<std::pair<QString, QString>> clauses_;
};

QString sameResultText(const KeptRun& run) {
    if (run.diverged) return tr("training diverged");
    if (run.testAccuracy && !serves(run.spec))
        return tr("accuracy is about %1").arg(shortPercentText(*run.testAccuracy));
    return tr("the results are about the same");
}

}  // namespace

ChangeOutcome ChangeOutcome::of(const KeptRun& changed, const KeptRun& previous, bool hideAttack) {
    const QString now = differencePhrase(changed.spec, previous.spec, hideAttack);
    const QString before = differencePhrase(previous.spec, changed.spec, hideAttack);
    if (now.isEmpty() || before.isEmpty()) return {};
    ChangeOutcome outcome{{}, changed.diverged || changed.learntNothing || exceedsMemory(changed)};
    const OutcomeFacts facts(changed, previous);
    const auto& clauses = facts.clauses();
    const bool complete = changed.finished && previous.finished;
    // That both runs fail matters more than any difference between them.
    if (changed.learntNothing && previous.learntNothing)
        return {{(isFromFiles(changed.spec.data)
                      ? tr("The model is no better than guessing one class, either with %1 or with %2.")
                      : tr("The model learns nothing, either with %1 or with %2."))
                     .arg(now, before)},
                true};
    if (clauses.empty()) {
        if (complete)
            outcome.wordings << tr("With %1 and with %2, %3.").arg(now, before, sameResultText(changed));
        return outcome;
    }
    const QString pattern = tr("With %1, %2. With %3, %4.");
    const auto& [first, firstBefore] = clauses.front();
    if (clauses.size() > 1 && !changed.diverged && !previous.diverged)
        outcome.wordings << pattern.arg(now, tr("%1 and %2").arg(first, clauses[1].first), before,
                                        tr("%1 and %2").arg(firstBefore, clauses[1].second));
    outcome.wordings << pattern.arg(now, first, before, firstBefore)
                     << tr("Now %1. Before, %2.").arg(first, firstBefore);
    return outcome;
}

}  // namespace rondo::ui
