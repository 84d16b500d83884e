#include "ui/pages/lab/run_status.h"

#include "engine/base/phrases.h"
#include "engine/settings/pace_word.h"
#include "engine/settings/setting_words.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/tr.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

namespace {

/// "step 12 of 300" or "1,200 of 10,000 served"; empty before the first step or response.
QString progressStatus(const RunStore& store) {
    if (serves(store.spec())) {
        if (store.serving().empty()) return {};
        return tr("%1 of %2 served")
            .arg(countText(store.serving().answered()), countText(store.spec().requests.count));
    }
    if (store.steps().empty()) return {};
    const QString unit = traitsOf(store.spec()).hasClients() ? tr("round") : tr("step");
    const QString step = tr("%1 %2").arg(unit).arg(stepNumber(store.steps().back().step));
    const qint64 planned = store.started() ? store.started()->plannedSteps : 0;
    return planned > 0 ? tr("%1 of %2").arg(step).arg(planned) : step;
}

QStringList statusWithProgress(const QString& state, const RunStore& store) {
    const QString progress = progressStatus(store);
    if (progress.isEmpty()) return {state};
    return {state + QStringLiteral(" · ") + progress, progress.front().toUpper() + progress.mid(1), state};
}

/// For a state that matters more than the progress.
QStringList stateBeforeProgress(const QString& state, const RunStore& store) {
    return leadingParts(statusWithProgress(state, store).front());
}

bool isOnProcesses(const RunStore& store) {
    return store.spec().runOn == RunOn::Processes && !isOutside(store.spec());
}

QStringList runningStatus(const RunController& controller, const RunStore& store, const QString& series) {
    using Source = RunController::Source;
    if (controller.source() == Source::Replay) return statusWithProgress(series + tr("Replaying"), store);
    if (controller.source() == Source::Watch)
        return statusWithProgress(series + tr("Watching the class"), store);
    if (!isOnProcesses(store))
        return statusWithProgress(series + (store.virtualTime() ? tr("Simulated time") : tr("Real time")),
                                  store);
    // Even the shortest wording says whether the times are those of this PC.
    const QStringList labels = isSlowed(store.spec())
                                   ? QStringList{QString::fromStdString(slowdownLabel(store.spec())),
                                                 tr("Real processes, %1").arg(tr(paceWord(store.spec()))),
                                                 QString::fromStdString(capitalised(paceWord(store.spec())))}
                                   : QStringList{tr("Real processes at full speed"), tr("Full speed")};
    QStringList wordings;
    for (const QString& label : labels) wordings << statusWithProgress(series + label, store).front();
    return wordings << labels.back();
}

QString resultStatus(const Report& report) {
    QString text;
    if (judgedScoreOf(report) == Metric::Auc)
        text += tr(" · test AUC %1").arg(metricText(Metric::Auc, report.auc.value_or(0)));
    if (report.testAccuracy) text += tr(" · %1 test accuracy").arg(percentText(*report.testAccuracy));
    if (report.testRmse) text += tr(" · test RMSE %1").arg(metricText(Metric::TestRmse, *report.testRmse));
    if (report.testR2) text += tr(" · R² %1").arg(metricText(Metric::TestR2, *report.testR2));
    if (report.testAccuracy && report.data.majority)
        text += tr(" (majority class: %1)").arg(percentText(report.data.majority->accuracy));
    // A narrow bar shows only the first score.
    if (const qsizetype second = text.indexOf(u" · ", 1); !report.data.leaks.empty() && !text.isEmpty())
        text.insert(second < 0 ? text.size() : second, tr(" (possible leak)"));
    if (report.testLoss) text += tr(" · test loss %1").arg(significantText(*report.testLoss));
    if (report.serving && report.serving->latencyMs.p95)
        text += tr(" · p95 latency %1").arg(millisecondsText(*report.serving->latencyMs.p95));
    if (report.serving && report.serving->answersPerSecond)
        text += tr(" · %1 requests/s").arg(numberText(*report.serving->answersPerSecond, 1));
    if (report.seconds > 0) text += tr(" · %1").arg(durationText(report.seconds));
    return text;
}

QStringList endedStatus(const RunController& controller, const RunStore& store) {
    const bool recording = controller.source() == RunController::Source::Replay;
    QString state = store.state() == RunState::Stopped    ? tr("Stopped")
                    : store.state() != RunState::Finished ? tr("Failed")
                    : recording                           ? tr("Recording")
                                                          : tr("Finished");
    const QString shortest = state;
    if (isOnProcesses(store) && store.state() != RunState::Failed)
        state += isSlowed(store.spec()) ? tr(" (%1)").arg(tr(paceWord(store.spec()))) : tr(" (full speed)");
    const auto& report = store.result();
    if (!report) return {state, shortest};
    if (report->error.empty()) {
        QStringList wordings = leadingParts(state + resultStatus(*report));
        if (!report->data.leaks.empty()) wordings.insert(wordings.size() - 1, state + tr(" · possible leak"));
        return wordings << shortest;
    }
    return {tr("%1: %2").arg(state, QString::fromStdString(report->error)) + resultStatus(*report), state};
}

QStringList idleStatus(const RunController& controller, const RunStore& store) {
    if (store.ended()) return endedStatus(controller, store);
    if (store.hasRun()) return stateBeforeProgress(tr("Interrupted"), store);
    if (!controller.watching()) return {tr("Ready")};
    if (controller.watcher().state() != JoinProcess::State::Joined)
        return {tr("Connecting to the class"), tr("Connecting")};
    return {tr("Waiting for the class's next run"), tr("Waiting")};
}

QStringList preparingStatus(const RunController& controller, const RunStore& store, const QString& state) {
    const QString detail = store.stateDetail();
    const QString full = detail.isEmpty() ? state : tr("%1: %2").arg(state, detail);
    return {controller.willPause() ? tr("%1, then pausing").arg(full) : full, state};
}

}  // namespace

QStringList runStatus(const RunController& controller, const RunStore& store, const QString& series) {
    using State = RunController::State;
    switch (controller.state()) {
        case State::Preparing:
            return preparingStatus(controller, store, series + tr("Preparing"));
        case State::Running:
            return runningStatus(controller, store, series);
        case State::Paused:
            return stateBeforeProgress(series + tr("Paused"), store) << tr("Paused");
        case State::Stopping:
            return stateBeforeProgress(tr("Stopping"), store);
        case State::Idle:
            break;
    }
    return idleStatus(controller, store);
}

}  // namespace rondo::ui
