#include "ui/views/comparison/outcome.h"

#include <algorithm>

#include "engine/algorithms/shared_budget.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/comparison/equal_budget.h"

namespace rondo::ui {

namespace {

/// The totals of a run that did not finish do not compare.
std::vector<Metric> comparableMetrics(const RunOutcome& a, const RunOutcome& b) {
    using enum Metric;
    const bool complete = a.ending.state == RunState::Finished && b.ending.state == RunState::Finished;
    const bool serving = serves(a.spec) || serves(b.spec), reached = a[SecondsToTarget] && b[SecondsToTarget];
    // With a shared budget, a step is that of the fastest worker, and has fewer samples.
    const bool otherBatch = differInBatch(a, b) || sharesBudget(a.spec) || sharesBudget(b.spec);
    const bool otherFaults = a.spec.faults != b.spec.faults;
    std::vector<Metric> metrics;
    const auto add = [&](Metric metric, bool applies) {
        if (applies && a[metric] && b[metric]) metrics.push_back(metric);
    };
    add(PeakMemory, a.ending.exceedsMemory != b.ending.exceedsMemory);
    add(LatencyP95, complete);
    add(MachineSeconds, complete && a.spec.requests == b.spec.requests);
    add(RequestsPerSecond, complete);
    add(BackdoorAccuracy, complete);
    add(StepsToTarget, reached && clientsOf(a.spec) && clientsOf(b.spec));
    add(SecondsToTarget, reached);
    // A run under attack is often stopped as soon as it has collapsed.
    add(a.mainScore(), !reached && !serving && (complete || a.spec.defence != b.spec.defence));
    add(Epsilon, complete && (a.metrics[Epsilon] || b.metrics[Epsilon]));
    add(ConsensusDistance, complete && traitsOf(a.spec).layout == RankLayout::Neighbours);
    add(SlowestStep, complete && otherFaults);
    add(SamplesPerSecond, otherBatch);
    const bool hasSteadySteps = a.spec.runOn == RunOn::Virtual || (isSlowed(a.spec) && isSlowed(b.spec));
    add(StepSeconds, !serving && !otherBatch && (complete || hasSteadySteps));
    add(Bubble, true);
    add(Activations, true);
    add(PeakMemory, a.ending.exceedsMemory == b.ending.exceedsMemory);
    add(Traffic, complete && !serving);
    return metrics;
}

QString joinedPhrase(int workers) {
    return workers == 0 ? tr("the initial workers")
                        : countedText(workers, tr("1 worker that joined"), tr("%1 workers that joined"));
}

}  // namespace

std::vector<Metric> measureBetween(const RunOutcome& a, const RunOutcome& b) {
    const std::vector<Metric> comparable = comparableMetrics(a, b);
    std::vector<Metric> measure;
    // Whoever tries another strategy wants to know whether it is faster, even if it is not.
    const bool otherStrategy = a.spec.algorithm.index() != b.spec.algorithm.index() ||
                               traitsOf(a.spec).collective != traitsOf(b.spec).collective ||
                               traitsOf(a.spec).synchrony != traitsOf(b.spec).synchrony;
    const auto speed = std::ranges::find_first_of(
        comparable, std::array{Metric::SecondsToTarget, Metric::SamplesPerSecond, Metric::StepSeconds});
    if (otherStrategy && speed != comparable.end()) measure = {*speed};
    for (const Metric metric : comparable) {
        if (measure == std::vector{metric}) continue;
        // That both runs fail to learn matters more than any difference between them.
        const bool learnsNothing =
            metric == a.mainScore() && a.ending.learntNothing && b.ending.learntNothing;
        if (measure.size() < 2 &&
            (learnsNothing || differsNotably(metric, a[metric].value_or(0), b[metric].value_or(0))))
            measure.push_back(metric);
    }
    if (measure.empty() && !comparable.empty()) measure = {comparable.front()};
    return measure;
}

ChangeOutcome ChangeOutcome::of(const std::vector<Metric>& measure, const std::vector<NamedOutcome>& runs) {
    const RunOutcome::Flaw flaw = runs.front().outcome.flawFor(measure);
    const bool isOverloaded =
        std::ranges::any_of(runs, [](const NamedOutcome& run) { return run.outcome.ending.overloaded; });
    ChangeOutcome outcome{
        {}, isOverloaded || (flaw != RunOutcome::Flaw::None && flaw != RunOutcome::Flaw::Stopped)};
    for (const std::string& wording : answerWordings(measure, runs))
        outcome.wordings << QString::fromStdString(wording);
    return outcome;
}

ChangeOutcome ChangeOutcome::of(const RunOutcome& changed, const RunOutcome& previous,
                                const ExampleQuestion& question, bool hideAttack) {
    QString now = differencePhrase(changed.spec, previous.spec, hideAttack, question);
    QString before = differencePhrase(previous.spec, changed.spec, hideAttack, question);
    if (now.isEmpty() && changed.ending.joined != previous.ending.joined) {
        now = joinedPhrase(changed.ending.joined);
        before = joinedPhrase(previous.ending.joined);
    }
    if (now.isEmpty() || before.isEmpty()) return {};
    const auto answers = [&](const RunOutcome& run) {
        return run.ending.state == RunState::Failed ||
               (run.ending.state == RunState::Finished &&
                (run[question.measure.front()] ||
                 run.flawFor(question.measure) == RunOutcome::Flaw::MissedTarget));
    };
    const auto bothMiss = [&] {
        return changed.flawFor(question.measure) == RunOutcome::Flaw::MissedTarget &&
               previous.flawFor(question.measure) == RunOutcome::Flaw::MissedTarget;
    };
    const std::vector<Metric> measure =
        !question.measure.empty() && answers(changed) && answers(previous) && !bothMiss()
            ? question.measure
            : measureBetween(changed, previous);
    if (measure.empty()) return {};
    return of(measure, {{now.toStdString(), changed}, {before.toStdString(), previous}});
}

ChangeOutcome ChangeOutcome::of(const KeptRun& changed, const KeptRun& previous,
                                const ExampleQuestion& question, bool hideAttack) {
    if (!question.phraseFor(changed.settingsAsRun(), previous.settingsAsRun()).empty())
        return of(changed.outcome(), previous.outcome(), question, hideAttack);
    const auto [now, before] = outcomesAtEqualBudget(changed, previous);
    return of(now, before, question, hideAttack);
}

}  // namespace rondo::ui
