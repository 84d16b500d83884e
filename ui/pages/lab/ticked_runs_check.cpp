#include "ui/pages/lab/ticked_runs_check.h"

#include <algorithm>

#include "engine/explanation/ablation.h"
#include "engine/studies/learning_curves.h"
#include "ui/views/comparison/outcome.h"

namespace rondo::ui {

namespace {

/// Empty if the run's settings alone give its result again.
QString whyNotRepeatable(const RunOutcome& run) {
    if (const std::string why = whyNotExplainable(run.spec); !why.empty()) return QString::fromStdString(why);
    if (run.spec.runOn == RunOn::Lab || run.spec.runOn == RunOn::Gloo)
        return TickedRunsCheck::tr("It ran on other machines.");
    if (run.metrics[Metric::BranchStep])
        return TickedRunsCheck::tr("A branch has no single set of settings that could be trained again.");
    const StopSpec& stop = run.spec.stop;
    const bool hasLength = stop.steps || stop.epochs || stop.rounds || stop.seconds;
    return hasLength ? QString()
                     : TickedRunsCheck::tr("It has no limit of steps, epochs, rounds or seconds.");
}

}  // namespace

TickedRunsCheck::TickedRunsCheck(const KeptRuns& kept, const QString& program, QObject* parent)
    : QObject(parent), kept_(kept), checker_(new FairChecker(program, this)) {
    connect(&kept_, &KeptRuns::changed, this, [this] {
        if (isShown_ && !checker_->isAbout(tickedSettings())) hide();
    });
}

std::vector<KeptRuns::Entry> TickedRunsCheck::ticked() const {
    std::vector<KeptRuns::Entry> entries;
    std::ranges::copy_if(kept_.entries(), std::back_inserter(entries), &KeptRuns::Entry::shown);
    return entries;
}

std::vector<RunSpec> TickedRunsCheck::tickedSettings() const {
    std::vector<RunSpec> specs;
    for (const KeptRuns::Entry& entry : ticked()) specs.push_back(entry.run->outcome().spec);
    return specs;
}

QString TickedRunsCheck::start() {
    constexpr std::size_t kMaxRuns = 8;
    const std::vector<KeptRuns::Entry> entries = ticked();
    if (entries.size() < 2 || entries.size() > kMaxRuns)
        return tr("Tick between 2 and %1 runs to check them fairly.").arg(kMaxRuns);
    const RunOutcome first = entries.front().run->outcome();
    bool haveSameTarget = first.spec.stop.accuracy.has_value();
    for (const KeptRuns::Entry& entry : entries) {
        const RunOutcome run = entry.run->outcome();
        if (const QString why = whyNotRepeatable(run); !why.isEmpty())
            return tr("“%1” cannot be checked fairly. %2").arg(entry.name, why);
        if (mainScoreOf(run.spec) != mainScoreOf(first.spec))
            return tr("An accuracy cannot be compared with the R² of a regression.");
        haveSameTarget &= run.spec.stop.accuracy == first.spec.stop.accuracy;
    }
    const Metric score = first.judgedScore() == Metric::Auc ? Metric::Auc : mainScoreOf(first.spec);
    measure_ = {haveSameTarget ? Metric::SecondsToTarget : score};
    isShown_ = true;
    checker_->start(tickedSettings(), measure_);
    return {};
}

void TickedRunsCheck::hide() {
    isShown_ = false;
    checker_->stop();
}

AnswerFigure TickedRunsCheck::figure() const {
    const std::vector<KeptRuns::Entry> entries = ticked();
    const std::vector<RunOutcome>& outcomes = checker_->outcomes();
    if (outcomes.empty() || outcomes.size() != entries.size())
        return {
            .wordings =
                {tr("Rondo tunes the learning rate of each ticked run, and repeats it with %1 to %2 seeds.")
                     .arg(kFairLooks.front().seeds)
                     .arg(kFairLooks.back().seeds)},
            .detail = checker_->isRunning() ? tr("Training run %1.").arg(checker_->progress())
                                            : tr("Stopped. Press Check fairly again to continue."),
            .placeholder = tr("The chart appears when the check is complete.")};
    AnswerChart chart{
        measure_, {QString::fromStdString(measureTitle(measure_.front(), outcomes.front().spec))}, {}, {}};
    std::vector<NamedOutcome> runs;
    for (const KeptRuns::Entry& entry : entries) {
        runs.push_back({"“" + entry.name.toStdString() + "”", outcomes[runs.size()]});
        chart.entries.push_back({runs.back().outcome});
        chart.names << entry.name;
    }
    AnswerFigure figure{.wordings = ChangeOutcome::of(measure_, runs).wordings,
                        .series = {chart},
                        .detail = QString::fromStdString(evidenceSentence(measure_, runs))};
    if (const auto metric = curveMetricFor(measure_, runs)) {
        figure.curves.metric = *metric;
        for (std::size_t i = 0; i < runs.size(); ++i)
            figure.curves.rows.push_back({entries[i].name, runs[i].outcome, {chart.summary(i)}});
    }
    return figure;
}

}  // namespace rondo::ui
