#include "ui/pages/lab/comparison.h"

#include <QAction>
#include <algorithm>

#include "engine/results/simulated_class.h"
#include "engine/settings/validate.h"
#include "ui/kit/controls.h"
#include "ui/run/settings/derived_settings.h"
#include "ui/run/settings/load_settings.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

Comparison::Comparison(QWidget& window, RunSeries& series, RunStarter& starter, const RunStore& store,
                       const KeptRuns& kept, SettingsDocument& document, MessageBar& messages)
    : QObject(&window),
      series_(series),
      starter_(starter),
      store_(store),
      kept_(kept),
      document_(document),
      messages_(messages),
      actions_{windowAction(window, tr("Keep this run"), {Qt::Key_K}),
               windowAction(window, tr("Run the baseline")), windowAction(window, tr("Find the knee"))} {
    actions_.keep->setAutoRepeat(false);
    actions_.baseline->setToolTip(
        tr("Trains the same model on a single worker with the whole global batch, and keeps that run"));
    connect(actions_.keep, &QAction::triggered, &series_, &RunSeries::keep);
    connect(actions_.baseline, &QAction::triggered, this, [this] {
        if (!starter_.mayBegin()) return;
        if (series_.runBaselineOf(compared())) Q_EMIT started();
    });
    connect(actions_.knee, &QAction::triggered, this, &Comparison::runUnderLoad);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state) refresh();
    });
    connect(&kept_, &KeptRuns::changed, this, &Comparison::refresh);
    connect(&document_, &SettingsDocument::changed, this, &Comparison::refresh);
    connect(&document_, &SettingsDocument::changed, this, [this] { triedBesideDemo_.reset(); });
    connect(&series_, &RunSeries::ended, this, &Comparison::onSeriesEnded);
    connect(&series_, &RunSeries::kept, this, [this] {
        if (series_.underWay()) results_.push_back(*kept_.entryOf(store_));
    });
    refresh();
}

const ResolvedRun& Comparison::compared() const {
    return store_.hasRun() ? store_.resolved() : document_.resolved();
}

void Comparison::runRemedy(const RunRemedy& remedy, VerdictKind kind) {
    if (!starter_.mayBegin() || series_.underWay()) return;
    // A remedy for learning has been tried already, and its button says that it will be used.
    const bool keepsForm = !document_.demo().is_null() && !isAboutLearning(kind);
    if (!isAboutSpeed(kind) && !keepsForm) {
        RunSpec changed = remedy.spec;
        changed.name = document_.validSpec().name;
        document_.changeTo(changed, "algorithm");
        return starter_.run();
    }
    series_.keep();
    const KeptRuns::Entry* present = kept_.entryOf(store_);
    if (!present || !present->isKept) return;
    std::vector<KeptRuns::Entry> before{*present};
    RunSpec spec = remedy.spec;
    spec.name = remedy.title;
    if (!series_.run({spec})) return;
    results_ = std::move(before);
    wantsPair_ = isAboutSpeed(kind);
    spec.name = document_.validSpec().name;
    if (keepsForm)
        triedBesideDemo_ = std::move(spec);
    else
        document_.changeTo(spec, "algorithm");
}

void Comparison::offerToDemo(RunSpec tried) {
    const QString text = tr("The remedy ran beside the demo, which keeps its own settings.");
    const bool fitsControls =
        presetOfDemo(document_.demo(), tried).problems.size() <= document_.example().problems.size();
    if (!fitsControls) return messages_.show(Severity::Information, text);
    const auto adopt = [this, tried = std::move(tried), shown = document_.json()] {
        if (document_.json() == shown) document_.changeTo(tried, "algorithm");
    };
    messages_.offer(text, tr("Use it in the demo"), adopt, Severity::Information);
}

void Comparison::simulateClass() {
    const Report report = store_.result().value();
    document_.changeTo(simulationOf(report, document_.validSpec().name), "run_on");
    const QString assumed =
        QString::fromStdString(assumptionsOfSimulation(report.spec, report.measuredClass));
    messages_.show(Severity::Information,
                   tr("The settings now simulate this class. Change them to see what would happen in it. %1")
                       .arg(assumed)
                       .trimmed());
}

/// Timelines explain a difference in speed. Runs that differ only in what they learn stay with their curves.
void Comparison::onSeriesEnded() {
    const bool wantsPair = std::exchange(wantsPair_, false);
    refresh();
    auto tried = std::exchange(triedBesideDemo_, std::nullopt);
    if (tried && store_.state() == RunState::Finished) offerToDemo(*std::move(tried));
    const std::vector<KeptRuns::Entry> runs = std::exchange(results_, {});
    if (runs.size() != 2 || store_.state() != RunState::Finished || !runs[1].run->isIn(store_)) return;
    const double speedup = runs[1].run->speedupOver(*runs[0].run).value_or(1);
    if (wantsPair ||
        (!clientsOf(store_.spec()) && std::max(speedup, 1 / speedup) >= KeptRun::kNotableSpeedup))
        Q_EMIT pairFinished(runs[0].id, runs[1].id);
}

void Comparison::runUnderLoad() {
    if (!starter_.mayBegin() || series_.underWay()) return;
    std::vector<RunSpec> runs = runsUnderLoad(document_.resolved());
    if (runs.empty()) return messages_.show(Severity::Error, tr("The capacity of these workers is unknown."));
    if (const Problems problems = validate(document_.resolved().with(runs.front())); !problems.empty())
        return messages_.show(Severity::Error, tr("These settings can't run in simulated time.\n%1")
                                                   .arg(QString::fromStdString(textOf(problems))));
    if (series_.run(std::move(runs))) Q_EMIT loadStarted();
}

void Comparison::refresh() {
    const auto& [keep, baseline, knee] = actions_;
    const KeptRuns::Entry* shown = kept_.entryOf(store_);
    const bool isKept = shown && shown->isKept;
    keep->setEnabled(store_.over() && !isKept && KeptRun::canBeKept(store_));
    keep->setToolTip(keep->isEnabled() ? tr("Keeps this run ticked in the Compare tab (K)")
                                       : tr("You can keep a run once it has ended (K)"));
    if (isKept) keep->setToolTip(tr("This run is already kept"));
    baseline->setEnabled(starter_.mayBegin() && hasBaseline(compared().spec()));
    const bool serving = serves(document_.validSpec());
    knee->setEnabled(serving && starter_.mayBegin() && !series_.underWay());
    knee->setToolTip(
        serving ? tr("Sweeps the load from 10% to 110% of capacity in simulated time, and keeps each run")
                : tr("Available for inference serving"));
}

}  // namespace rondo::ui
