#include "ui/pages/lab/outside_lab.h"

#include <QDesktopServices>
#include <QDir>
#include <QTimer>

#include "engine/outside/exercise/exercise.h"
#include "engine/outside/live/record_sources.h"
#include "engine/outside/profiler/trace_files.h"
#include "engine/outside/script/script_file.h"
#include "engine/settings/outside_settings.h"
#include "engine/spec/origin_traits.h"
#include "ui/pages/lab/outside_job.h"
#include "ui/run/store/outside_facts.h"
#include "ui/views/outside/outside_card.h"
#include "ui/views/outside/script_form.h"
#include "ui/views/outside/statement_view.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

bool isPythonFile(const QString& path) {
    return !scriptStem(QFileInfo(path).fileName().toStdString()).empty();
}

QString exerciseOfScript(const QString& path) {
    const auto script = readScript(path.toStdString());
    return script ? QString::fromStdString(exerciseNamedIn(script->code)) : QString();
}

QString noteOn(RunOrigin origin) {
    if (origin == RunOrigin::Script)
        return OutsideLab::tr(
            "The values are real, and the time is simulated. Edit the script or its cluster, and run it "
            "again.");
    return origin == RunOrigin::Trace
               ? OutsideLab::tr("Point at the timeline to see each kernel, and who waits for whom.")
               : OutsideLab::tr(
                     "This job is real, and its times are measured. Point at the timeline to see who waits "
                     "for whom.");
}

}  // namespace

bool isScriptOrTrace(const QString& path) {
    return isPythonFile(path) || live::isRecordFolder(path.toStdString()) ||
           profiler::looksLikeTrace(path.toStdString());
}

QStringList tracesAmong(const QList<QUrl>& urls) {
    QStringList paths;
    bool anyIsTrace = false;
    for (const QUrl& url : urls) {
        const QString path = url.toLocalFile();
        if (!profiler::hasTraceSuffix(path.toStdString()) && !QFileInfo(path).isDir()) continue;
        paths << QFileInfo(path).absoluteFilePath();
        anyIsTrace = anyIsTrace || isScriptOrTrace(path);
    }
    return anyIsTrace ? paths : QStringList();
}

OutsideLab::OutsideLab(const Parts& parts) : LabMode(&parts.lab), parts_(parts) {
    connect(&parts_.controller.store(), &RunStore::changed, this, &OutsideLab::onStore);
    connect(&parts_.controller, &RunController::recordingRefused, this, [this](const QString& file) {
        if (file == recording_) onFailed({});
    });
}

void OutsideLab::makeWidgets() {
    if (card_) return;
    card_ = new OutsideCard(parts_.controller.store(), parts_.focus);
    card_->setParent(&parts_.lab);
    card_->hide();
    job_ = new OutsideJob(parts_.program, parts_.store, &parts_.lab);
    statement_ = new StatementView(&parts_.lab);
    connect(card_, &OutsideCard::saveWanted, this, &OutsideLab::saveEdits);
    connect(card_, &OutsideCard::simulationWanted, this, &OutsideLab::simulateLikeShownRun);
    connect(job_, &OutsideJob::recorded, this, &OutsideLab::onRecorded);
    connect(job_, &OutsideJob::failed, this, &OutsideLab::onFailed);
    connect(&parts_.stop, &QAction::triggered, job_, &OutsideJob::stop);
    connect(card_, &OutsideCard::editorWanted, this, [this] {
        if (!saveEdits()) return;
        const bool opened = QDesktopServices::openUrl(QUrl::fromLocalFile(path_));
        parts_.messages.show(opened ? Severity::Information : Severity::Warning,
                             tr("Edit %1 and save it.").arg(path_));
    });
}

bool OutsideLab::isActive() const {
    return !path_.isEmpty() || isOutside(parts_.controller.store().spec());
}

void OutsideLab::openTraces(const QStringList& files) {
    begin(QFileInfo(files.front()).path(), files, false);
}

void OutsideLab::begin(const QString& path, const QStringList& traces, bool mayExecute) {
    const RunController& controller = parts_.controller;
    if (controller.watching() || (controller.busy() && controller.source() == RunController::Source::Live))
        return parts_.messages.show(Severity::Warning,
                                    tr("A run is in progress. Stop it before opening a script or trace."));
    makeWidgets();
    forgetFile();
    parts_.controller.clear();
    parts_.messages.dismissAll();
    path_ = QDir::cleanPath(QFileInfo(path).absoluteFilePath());
    card_->form().load({.origin = RunOrigin::Script});
    card_->form().clearArguments();
    traces_ = traces.isEmpty() && !isPythonFile(path_) ? QStringList{path_} : traces;
    if (traces_.isEmpty()) watchFile();
    Q_EMIT opening(QFileInfo(path_).fileName());
    if (!showBeforeRunning(mayExecute)) run();
}

void OutsideLab::watchFile() {
    delete watcher_;
    // Many editors replace the file, which only its folder notices.
    watcher_ = new QFileSystemWatcher({path_, QFileInfo(path_).path()}, this);
    for (const auto changed : {&QFileSystemWatcher::fileChanged, &QFileSystemWatcher::directoryChanged})
        connect(watcher_, changed, &settle_, &DebounceTimer::start);
}

/// Shows an exercise's untouched starter file beside its statement, and a script that may not run yet beside
/// a note. Running a script that cannot be read only reports the reason.
bool OutsideLab::showBeforeRunning(bool mayExecute) {
    if (!traces_.isEmpty()) return false;
    const auto script = readScript(path_.toStdString());
    if (!script) return false;
    const std::string name = exerciseNamedIn(script->code);
    std::optional<Exercise> unsolved;
    if (const auto exercise = name.empty() ? Result<Exercise>(Problem{}) : findExercise(name))
        if (const auto starter = starterOf(*exercise); starter && *starter == script->code)
            unsolved = *exercise;
    if (!unsolved && mayExecute) return false;
    fingerprint_ = fingerprintOf(path_);
    onDisk_ = ScriptOnDisk(path_);
    card_->presentCode(QString::fromStdString(script->code), unsolved.has_value());
    unsolved ? statement_->present(*unsolved) : statement_->presentScript(QFileInfo(path_).fileName());
    cover(statement_);
    return true;
}

bool OutsideLab::saveEdits() {
    const auto code = card_->editedCode();
    if (!code) return true;
    const ScriptOnDisk::Saved saved = onDisk_.save(*code);
    if (!saved.message.isEmpty())
        parts_.messages.show(saved.path.isEmpty() ? Severity::Error : Severity::Warning, saved.message);
    if (saved.path.isEmpty()) return false;
    parts_.messages.withdraw(tr("%1 has changed.").arg(QFileInfo(path_).fileName()));
    path_ = saved.path;
    fingerprint_ = fingerprintOf(path_);
    onDisk_ = ScriptOnDisk(path_);
    card_->setSaved();
    watchFile();
    refresh();
    return true;
}

void OutsideLab::keepEdits() {
    const auto code = card_ ? card_->editedCode() : std::nullopt;
    if (!code) return;
    card_->setSaved();
    const QString reason = tr("%1 itself is unchanged.").arg(QFileInfo(path_).fileName());
    // Queued, because whatever replaces the script clears the messages first.
    QTimer::singleShot(0, this, [this, saved = onDisk_.saveCopy(*code, reason)] {
        parts_.messages.show(saved.path.isEmpty() ? Severity::Error : Severity::Warning, saved.message);
    });
}

void OutsideLab::openExample(const QString& path) {
    const QString copy = ownScriptsFolder() + QStringLiteral("/example_") + QFileInfo(path).fileName();
    const bool copied = isPythonFile(path) && QDir().mkpath(ownScriptsFolder()) &&
                        (QFile::exists(copy) || QFile::copy(path, copy));
    begin(copied ? copy : path, {}, true);
}

void OutsideLab::openExercise(const QString& name) {
    try {
        const Exercise exercise = valueOrThrow(findExercise(name.toStdString()));
        const std::string folder = ownScriptsFolder().toStdString();
        const QString file = QString::fromStdString(solutionFileOf(exercise, folder));
        if (!QFile::exists(file)) valueOrThrow(startExercise(exercise, folder));
        begin(file, {}, true);
    } catch (const BadInput& bad) {
        parts_.messages.show(Severity::Error, QString::fromStdString(bad.what()));
    }
}

void OutsideLab::start(bool besidePrevious) {
    if (path_.isEmpty())
        return parts_.messages.offer(tr("A recording cannot run. Open its script or trace instead."),
                                     tr("Show my settings"), [this] { leave(); });
    if (job_->running()) return;
    parts_.messages.dismissAll();
    if (!saveEdits()) return;
    const QString name = QFileInfo(path_).fileName(), stem = QFileInfo(path_).baseName();
    previous_ = besidePrevious ? parts_.controller.recordingFile() : QString();
    estimating_ = calibrating_ = false;
    if (traces_.size() == 1 && live::isRecordFolder(traces_.front().toStdString()))
        return startJob(tr("Following %1").arg(name), stem, QStringList{"follow"} + traces_);
    if (!traces_.isEmpty()) return startJob(tr("Opening %1").arg(name), stem, QStringList{"trace"} + traces_);
    if (const QString problem = card_->form().problem(); !problem.isEmpty()) {
        card_->showForm();
        return parts_.messages.show(Severity::Error, problem);
    }
    fingerprint_ = fingerprintOf(path_);
    onDisk_ = ScriptOnDisk(path_);
    exercise_ = exerciseOfScript(path_);
    if (!exercise_.isEmpty())
        return startJob(tr("Checking %1").arg(name), stem, {"exercise", "check", exercise_, path_});
    startJob(tr("Running %1").arg(name), stem, QStringList{"launch", path_} + card_->form().launchOptions());
}

void OutsideLab::showWhatIf(const WhatIfEstimate& estimate) {
    estimating_ = true;
    parts_.messages.dismissAll();
    startJob(
        tr("Replaying the trace"), tr("%1 (estimate)").arg(QString::fromStdString(estimate.title)),
        QStringList{"trace"} + traces_ + QStringList{"--what-if", QString::fromStdString(estimate.change)});
}

void OutsideLab::startJob(const QString& title, const QString& name, const QStringList& arguments) {
    const QString file = parts_.controller.recordings().newFile(name);
    if (file.isEmpty())
        return onFailed(
            tr("The recordings folder %1 cannot be written.").arg(parts_.controller.recordings().path()));
    cover(job_);
    const bool streams = arguments.front() == u"follow" ||
                         (arguments.front() == u"launch" && !calibrating_ && card_->form().isReal());
    job_->start({title, file, arguments, traces_.isEmpty() || streams, streams});
    refresh();
}

void OutsideLab::onRecorded(const QString& file) {
    if (estimating_) {
        Q_EMIT pairWanted(parts_.controller.recordingFile(), file);
        return cover(nullptr);
    }
    recording_ = file;
    if (!parts_.controller.openRecording(file)) onFailed({});
}

void OutsideLab::onFailed(const QString& why) {
    cover(nullptr);
    parts_.store.interrupt();
    calibrating_ = false;
    if (!isOutside(parts_.controller.store().spec())) forgetFile();
    if (!why.isEmpty()) parts_.messages.show(Severity::Error, why);
    refresh();
}

void OutsideLab::onStore(const RunStore::Changes& changes) {
    const RunStore& store = parts_.controller.store();
    if (!changes.reset && !changes.state) return;
    if (isOutside(store.spec())) makeWidgets();
    if (!card_) return;
    if (job_->streaming() && store.spec().origin == RunOrigin::Live) return onFollowed();
    // Whatever else replaces a followed job clears the store first.
    if (changes.reset && job_->streaming()) forgetFile();
    if (changes.reset && store.hasRun() && parts_.controller.recordingFile() != recording_) forgetFile();
    refresh();
    if (!isOutside(store.spec()) || !store.over()) return;
    // Queued, so that all views have taken in the run.
    QTimer::singleShot(0, this, [this, &store] {
        if (!isOutside(store.spec()) || job_->running()) return;
        cover(nullptr);
        card_->present(hasScript());
        const OutsideReport* details = outsideReportOf(store);
        if (!path_.isEmpty() && details) Q_EMIT shown();
        if (!path_.isEmpty() && details && details->check && details->check->passed) Q_EMIT solved(exercise_);
        const QString previous = std::exchange(previous_, {});
        if (!previous.isEmpty() && store.state() != RunState::Failed) Q_EMIT pairWanted(previous, recording_);
        if (std::exchange(calibrating_, false) && store.state() == RunState::Finished) offerLargerWorld();
        offerRerun();
    });
}

void OutsideLab::onFollowed() {
    if (!outsideReportOf(parts_.store)) return;
    refresh();
    if (cover_ != job_) return card_->follow();
    cover(nullptr);
    card_->present(hasScript());
}

void OutsideLab::simulateLikeShownRun() {
    if (job_->running() || !saveEdits()) return;
    previous_ = recording_;
    estimating_ = false;
    calibrating_ = true;
    startJob(tr("Simulating %1").arg(QFileInfo(path_).fileName()), QFileInfo(path_).baseName(),
             QStringList{"launch", path_, "--like", recording_, "--"} + card_->form().arguments());
}

void OutsideLab::offerLargerWorld() {
    RunSpec larger = parts_.store.spec();
    larger.workers = std::min(4 * larger.workers, kMaxScriptRanks);
    if (larger.workers == parts_.store.spec().workers) return;
    parts_.messages.offer(
        tr("The cluster has the measured speed."), tr("Simulate %1 ranks").arg(larger.workers),
        [this, larger, simulated = recording_] {
            if (simulated != recording_ || job_->running()) return;
            card_->form().load(larger);
            start(true);
        },
        Severity::Information);
}

void OutsideLab::offerRerun() {
    if (!watcher_ || job_->running() || !QFile::exists(path_)) return;
    watcher_->addPath(path_);
    const QByteArray now = fingerprintOf(path_);
    if (std::exchange(fingerprint_, now) == now) return;
    const bool comparable = parts_.controller.store().state() == RunState::Finished;
    parts_.messages.offer(tr("%1 has changed.").arg(QFileInfo(path_).fileName()),
                          comparable ? tr("Run beside the previous run") : tr("Run again"),
                          [this, comparable] { start(comparable); });
}

void OutsideLab::forgetFile() {
    if (path_.isEmpty()) return;
    keepEdits();
    parts_.messages.withdraw(tr("%1 has changed.").arg(QFileInfo(path_).fileName()));
    job_->cancel();
    delete std::exchange(watcher_, nullptr);
    path_ = recording_ = previous_ = QString();
    cover(nullptr);
}

void OutsideLab::leave() {
    if (!isActive()) return;
    // A recording that has just been opened brings its settings before its events.
    const bool ownsStore = isOutside(parts_.controller.store().spec()) ||
                           parts_.controller.source() == RunController::Source::None;
    forgetFile();
    if (ownsStore) parts_.controller.clear();
    refresh();
}

void OutsideLab::cover(QWidget* view) {
    cover_ = view;
    refresh();
    if (view) Q_EMIT covering();
}

void OutsideLab::refresh() {
    if (card_) card_->setEditable(hasScript() && !job_->streaming() && onDisk_.isEditable());
    Q_EMIT changed();
}

bool OutsideLab::canReplay() const {
    const OutsideReport* details = outsideReportOf(parts_.store);
    // A script's records are gone.
    return details && !hasScript() && !details->problem &&
           (parts_.store.spec().origin == RunOrigin::Trace || details->device == "CPU");
}

QStringList OutsideLab::panelsOnOffer() const {
    const RunStore& store = parts_.store;
    QStringList names;
    for (const Panel& panel : parts_.panels)
        if (panel.showsOutside && (!panel.concerns || panel.concerns(store.spec())) &&
            (panel.place != PanelPlace::Curves || hasLoss(store) || hasStepTimeCurve(store)))
            names << QLatin1String(panel.name);
    if (isRealJob(store.spec().origin) && store.all<OutputWritten>().empty()) names.removeAll(u"output");
    return names;
}

void OutsideLab::describe(LabLook& look) const {
    const RunStore& store = parts_.store;
    const RunOrigin origin = store.spec().origin;
    look.title = path_.isEmpty() ? QString::fromStdString(store.spec().name) : QFileInfo(path_).fileName();
    look.transport = {look.title, !path_.isEmpty(), job_ && job_->running()};
    look.cards = {.cover = cover_};
    if (isOutside(store.spec())) {
        look.note = noteOn(origin);
        look.stripStandsInForPicture = true;
        // A real job has no messages for the picture, so its timeline is the large view.
        look.tabs = {isRealJob(origin) ? "timeline" : "", "timeline", {}, panelsOnOffer()};
        look.cards.substitute = card_;
        look.cards.isSource = hasSource(origin) && (!isRealJob(origin) || hasScript() || mistakeOf(store));
        look.cards.hasCurves = hasLoss(store) || hasStepTimeCurve(store);
    }
    if (cover_ && cover_ == statement_) look.cards = {statement_, card_, true, true};
}

}  // namespace rondo::ui
