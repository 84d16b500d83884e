#include "ui/pages/lab/run_series.h"

#include <utility>

#include "engine/settings/validate.h"
#include "ui/run/settings/derived_settings.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

RunSeries::RunSeries(RunStarter& starter, const RunController& controller, const RunStore& store,
                     KeptRuns& kept, MessageBar& messages, QObject* parent)
    : QObject(parent), starter_(starter), store_(store), kept_(kept), messages_(messages) {
    connect(&starter_, &RunStarter::starting, this,
            [this](bool forComparison) { keepsLatest_ = forComparison; });
    kept_.follow(store_);
    connect(&controller, &RunController::runEnded, this, &RunSeries::onRunEnded);
}

void RunSeries::keep() {
    switch (kept_.keep(store_)) {
        case KeptRuns::Answer::Kept:
            Q_EMIT kept(kept_.entryOf(store_)->name);
            break;
        case KeptRuns::Answer::Full:
            messages_.show(
                Severity::Warning,
                tr("There is no room for another run: an experiment can keep %1, and all experiments "
                   "together %2. Remove some in the Compare tab first.")
                    .arg(KeptRuns::kMost)
                    .arg(KeptRuns::kMaxStored));
            break;
        case KeptRuns::Answer::Already:
        case KeptRuns::Answer::Nothing:
            break;
    }
}

bool RunSeries::runBaselineOf(const ResolvedRun& compared) {
    const RunSpec spec = baselineOf(compared);
    if (const Problems problems = validate(compared.with(spec)); !problems.empty()) {
        messages_.show(Severity::Error, tr("These settings can't run on a single worker.\n%1")
                                            .arg(QString::fromStdString(textOf(problems))));
        return false;
    }
    if (store_.over()) kept_.keep(store_);
    starter_.runForComparison(spec);
    return true;
}

bool RunSeries::run(std::vector<RunSpec> runs) {
    if (runs.size() > kept_.room()) {
        messages_.show(Severity::Warning, tr("There is no room for %1 more runs. Remove some in the "
                                             "Compare tab first.")
                                              .arg(runs.size()));
        return false;
    }
    runs_ = std::move(runs);
    next_ = 0;
    runNext();
    return true;
}

void RunSeries::cancel() {
    keepsLatest_ = false;
    if (!std::exchange(runs_, {}).empty()) Q_EMIT ended();
}

void RunSeries::runNext() {
    // The user may have started another run meanwhile.
    if (!starter_.mayBegin()) runs_.clear();
    if (runs_.empty()) {
        Q_EMIT ended();
        return;
    }
    starter_.runForComparison(runs_[next_++]);
}

void RunSeries::onRunEnded() {
    if (std::exchange(keepsLatest_, false) && store_.state() != RunState::Failed) keep();
    if (runs_.empty()) return;
    if (store_.state() == RunState::Finished && next_ < runs_.size()) {
        // Deferred, because other slots have yet to handle the end of this run.
        QMetaObject::invokeMethod(this, &RunSeries::runNext, Qt::QueuedConnection);
        return;
    }
    if (next_ < runs_.size())
        messages_.show(Severity::Information,
                       tr("The comparison ended after %1 of %2 runs.").arg(next_).arg(runs_.size()));
    runs_.clear();
    Q_EMIT ended();
}

QString RunSeries::text() const {
    return runs_.empty() ? QString() : tr("%1 of %2: ").arg(next_).arg(runs_.size());
}

}  // namespace rondo::ui
