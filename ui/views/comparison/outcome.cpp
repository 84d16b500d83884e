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

/// Collects the results in which two runs differ, most important first, as a clause for each run.
class OutcomeFacts {
  public:
    using Figure = std::optional<double>;
    using Describe = std::function<QString(const KeptRun&)>;

    OutcomeFacts(const KeptRun& a, const KeptRun& b) : a_(a), b_(b), complete_(a.finished && b.finished) {
        if (a.exceedsMemory() != b.exceedsMemory()) add(describeFit);
        if (serves(a.spec) && serves(b.spec)) addServing();
        if (complete_) addLearning();
        if (!complete_ && a.spec.defence != b.spec.defence && clientsOf(a.spec)) addAccuracySoFar();
        if (!serves(a.spec) && !serves(b.spec)) addSpeed();
        addResources();
    }
    const std::vector<std::pair<QString, QString>>& clauses() const { return clauses_; }

  private:
    static QString describeFit(const KeptRun& run) {
        const QString peak = bytesText(run.metrics[Metric::PeakMemory].value_or(0));
        return run.exceedsMemory() ? tr("the model needs %1 and does not fit").arg(peak)
                                   : tr("the model fits in %1").arg(peak);
    }

    static QString describeAccuracy(const KeptRun& run) {
        const QString accuracy = shortPercentText(run.metrics[Metric::TestAccuracy].value_or(0));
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

    /// Adds a metric that both runs have, if one is more than `ratio` times the other.
    void addIfApart(Metric metric, const QString& clause, double ratio = KeptRun::kNotableSpeedup) {
        const Figure x = a_.metrics[metric], y = b_.metrics[metric];
        if (!x || !y || std::max(*x, *y) <= ratio * std::min(*x, *y)) return;
        add([&](const KeptRun& run) {
            const double value = run.metrics[metric].value_or(0);
            return clause.arg(infoOf(metric).unit == MetricUnit::Fraction ? shortPercentText(value)
                                                                          : metricText(metric, value));
        });
    }

    void addServing() {
        if (!complete_) return;
        addIfApart(Metric::LatencyP95, tr("p95 latency is %1"));
        if (a_.spec.requests == b_.spec.requests)
            addIfApart(Metric::MachineSeconds, tr("machine time is %1"));
        addIfApart(Metric::RequestsPerSecond, tr("throughput is %1 requests/s"));
    }

    void addLearning() {
        constexpr double kMinPoints = 0.02;
        const auto apart = [](Figure x, Figure y) { return x && y && std::abs(*x - *y) >= kMinPoints; };
        if (apart(a_.metrics[Metric::BackdoorAccuracy], b_.metrics[Metric::BackdoorAccuracy]))
            add([](const KeptRun& run) {
                return tr("the backdoor works on %1 of the images")
                    .arg(shortPercentText(run.metrics[Metric::BackdoorAccuracy].value_or(0)));
            });
        if (targetOf(a_) && targetOf(b_))
            add(describeTarget);
        else if (a_.diverged != b_.diverged ||
                 apart(a_.metrics[Metric::TestAccuracy], b_.metrics[Metric::TestAccuracy]))
            add(describeAccuracy);
        if (a_.metrics[Metric::Epsilon] || b_.metrics[Metric::Epsilon])
            add([](const KeptRun& run) {
                return run.metrics[Metric::Epsilon] && std::isfinite(*run.metrics[Metric::Epsilon])
                           ? tr("ε is %1").arg(epsilonText(*run.metrics[Metric::Epsilon]))
                           : tr("there is no privacy guarantee");
            });
        if (traitsOf(a_.spec).layout == RankLayout::Neighbours)
            addIfApart(Metric::ConsensusDistance, tr("the consensus distance is %1"));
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
            addIfApart(Metric::SamplesPerSecond, tr("throughput is %1 samples/s"));
        else if (a_.spec.runOn == RunOn::Virtual || complete_)
            addIfApart(Metric::StepSeconds,
                       clientsOf(a_.spec) ? tr("a round takes %1") : tr("a step takes %1"));
        addIfApart(Metric::Bubble, tr("the bubble is %1"));
    }

    void addResources() {
        addIfApart(Metric::Activations, tr("a stage stores up to %1 activations"));
        if (a_.exceedsMemory() == b_.exceedsMemory())
            addIfApart(Metric::PeakMemory, a_.exceedsMemory() ? tr("the model needs %1 and does not fit")
                                                              : tr("peak memory is %1"));
        if (!complete_ || serves(a_.spec)) return;
        addIfApart(Metric::Traffic, tr("traffic is %1"), 1.01);
    }

    const KeptRun &a_, &b_;
    const bool complete_;  ///< otherwise the totals of the two runs don't compare
    std::vector<std::pair<QString, QString>> clauses_;
};

QString sameResultText(const KeptRun& run) {
    if (run.diverged) return tr("training diverged");
    if (run.metrics[Metric::TestAccuracy] && !serves(run.spec))
        return tr("accuracy is about %1").arg(shortPercentText(*run.metrics[Metric::TestAccuracy]));
    return tr("the results are about the same");
}

}  // namespace

ChangeOutcome ChangeOutcome::of(const KeptRun& changed, const KeptRun& previous, bool hideAttack) {
    const QString now = differencePhrase(changed.spec, previous.spec, hideAttack);
    const QString before = differencePhrase(previous.spec, changed.spec, hideAttack);
    if (now.isEmpty() || before.isEmpty()) return {};
    ChangeOutcome outcome{{}, changed.diverged || changed.learntNothing || changed.exceedsMemory()};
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
