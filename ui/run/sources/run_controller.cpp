#include "ui/run/sources/run_controller.h"

#include <QFile>
#include <QFileInfo>

#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/branch/branch.h"

namespace rondo::ui {

namespace {

QString errorOf(const std::optional<Report>& report) {
    return report ? QString::fromStdString(report->error) : QString();
}

}  // namespace

RunController::RunController(RunStore& store, EngineProcess::Program program, QString recordingsFolder,
                             QObject* parent)
    : QObject(parent),
      store_(store),
      pump_(store),
      watchPump_(store),
      engine_(program),
      watcher_(JoinProcess::Role::Viewer, program.file),
      player_(pump_),
      folder_(std::move(recordingsFolder)) {
    connect(&engine_, &EngineProcess::streamBegins, &pump_, &EventPump::restartStream);
    connect(&engine_, &EngineProcess::received, this, [this](const QByteArray& bytes) {
        pump_.feed({bytes.constData(), static_cast<std::size_t>(bytes.size())});
    });
    connect(&engine_, &EngineProcess::ended, this, &RunController::onEngineEnded);
    connect(&engine_, &EngineProcess::gaveUp, this, [this] {
        Q_EMIT message(Severity::Error, tr("The training process keeps crashing. Press Run to restart it."));
    });
    connect(&pump_, &EventPump::damagedStream, this, &RunController::onDamage);
    connect(&pump_, &EventPump::roomEvents, this, &RunController::roomEvents);
    connect(&watcher_, &JoinProcess::streamBegins, &watchPump_, &EventPump::restartStream);
    connect(&watcher_, &JoinProcess::received, this, [this](const QByteArray& bytes) {
        watchPump_.feed({bytes.constData(), static_cast<std::size_t>(bytes.size())});
    });
    connect(&watcher_, &JoinProcess::changed, this, &RunController::onWatcher);
    connect(&watchPump_, &EventPump::damagedStream, this, [this](const QString& problem) {
        watcher_.giveUp(tr("The host sent invalid data. %1").arg(problem));
    });
    connect(&store_, &RunStore::changed, this, &RunController::onStore);
    connect(&pump_, &EventPump::drained, this, &RunController::onDrained);
    connect(&player_, &Player::changed, this, &RunController::onPlayer);
    connect(&loader_, &RecordingLoader::loaded, this,
            [this](const QString& file, const std::shared_ptr<Recording>& recording) {
                onLoaded(file, *recording);
            });
    connect(&loader_, &RecordingLoader::failed, this, [this](const QString& file, const QString& why) {
        refuse(file, tr("%1 can't be opened. %2").arg(QFileInfo(file).fileName(), why));
    });
}

double RunController::pace() const {
    return source_ == Source::Replay || (source_ == Source::Live && store_.virtualTime()) ? speed_ : 0;
}

bool RunController::slowed() const {
    return pace() > 0 && pace() < 1;
}

void RunController::setState(State state) {
    state_ = state;
    if (state != State::Stopping) stateRequest_.set(false);
    engine_.setTraining(live() && store_.hasRun());
    Q_EMIT stateChanged();
}

void RunController::requestState(const ControlCommand& command) {
    stateRequest_.set(live());
    engine_.send(command);
}

void RunController::requestResponse(const ControlCommand& command) {
    modelRequest_.set(true);
    engine_.send(command);
}

void RunController::cancelLoading() {
    loader_.cancel();
    playWhenLoaded_ = false;
}

void RunController::run(const RunSpec& spec, const QString& checkpoint) {
    start(spec, {.resumeFile = checkpoint.toStdString()});
}

void RunController::runWithPhones(const RunSpec& spec) {
    start(spec, {.phones = true});
}

void RunController::branch(const QString& recording, const BranchChoice& choice) {
    start(choice.spec,
          {.branchFrom = recording.toStdString(), .branchAt = choice.step, .killed = choice.killed});
}

void RunController::start(const RunSpec& spec, StartRun command) {
    if (live() || watching()) return;
    cancelLoading();
    player_.load({});
    pump_.discardWaiting();
    source_ = Source::Live;
    simulated_ = spec.runOn == RunOn::Virtual && !command.phones;
    killedOnPurpose_ = willPause_ = trained_ = false;
    failure_.clear();
    file_ = folder_.newFile(QString::fromStdString(spec.name));
    if (file_.isEmpty())
        Q_EMIT message(Severity::Warning,
                       tr("The recordings folder cannot be written, so this run is not recorded."));
    store_.clear();
    setState(State::Preparing);
    boost::json::value settings = toJson(spec);
    if (nextDemo_.is_object()) settings.as_object()["demo"] = std::exchange(nextDemo_, nullptr);
    command.spec = prettyPrint(settings);
    command.recordFile = file_.toStdString();
    if (!file_.isEmpty()) command.weightsFile = RecordingsFolder::weightsOf(file_).toStdString();
    command.pauseAfter = std::exchange(pauseAfter_, 0);
    engine_.send(command);
    engine_.send(SetSpeed{speed_});
}

void RunController::pause() {
    if (watching() || (state_ != State::Running && state_ != State::Preparing)) return;
    Q_EMIT frozenChanged(true);
    if (source_ == Source::Replay) return player_.pause();
    if (state_ != State::Preparing) return requestState(PauseRun{});
    engine_.send(PauseRun{});
    willPause_ = true;
    Q_EMIT stateChanged();
}

void RunController::resume() {
    if (watching()) return;
    Q_EMIT frozenChanged(false);
    if (source_ == Source::Replay) return player_.play();
    if (state_ == State::Paused) requestState(ResumeRun{std::exchange(pauseAfter_, 0)});
    if (!willPause()) return;
    engine_.send(ResumeRun{});
    willPause_ = false;
    Q_EMIT stateChanged();
}

void RunController::step(const RunSpec& specWhenIdle) {
    if (watching()) return;
    Q_EMIT frozenChanged(false);
    if (source_ == Source::Replay) return player_.step();
    if (state_ == State::Idle) {
        // The engine runs commands in their order: the new run makes one step and pauses.
        run(specWhenIdle);
        engine_.send(StepRun{});
        willPause_ = true;
        Q_EMIT stateChanged();
    } else if (state_ == State::Running || state_ == State::Paused) {
        engine_.send(StepRun{});
    }
}

void RunController::replay() {
    if (live() || watching()) return;
    Q_EMIT frozenChanged(false);
    if (source_ == Source::Replay) return player_.play();
    if (!file_.isEmpty()) openRecording(file_, true);
}

bool RunController::canReplay() const {
    return !live() && (source_ == Source::Replay || (source_ == Source::Live && !file_.isEmpty()));
}

void RunController::watch(const JoinPlace& place) {
    if (live()) {
        Q_EMIT message(Severity::Warning, tr("A run is in progress. Stop it before watching a class."));
        return;
    }
    cancelLoading();
    player_.load({});
    pump_.discardWaiting();
    watchPump_.discardWaiting();
    source_ = Source::Watch;
    file_.clear();
    failure_.clear();
    willPause_ = false;
    store_.clear();
    setState(State::Idle);
    watcher_.join(place);
}

void RunController::stop() {
    if (watching()) return watcher_.leave();
    if (source_ == Source::Replay) return busy() ? player_.showAll() : void();
    if (!busy()) return;
    if (state_ == State::Stopping) {
        killedOnPurpose_ = true;
        engine_.kill();
        return;
    }
    requestState(StopRun{});
    setState(State::Stopping);
}

void RunController::reset() {
    if (source_ == Source::Replay)
        player_.rewind();
    else
        clear();
}

void RunController::clear() {
    if (live() || watching()) return;
    cancelLoading();
    player_.load({});
    source_ = Source::None;
    file_.clear();
    pump_.discardWaiting();
    store_.clear();
    setState(State::Idle);
}

void RunController::setSpeed(double factor) {
    speed_ = factor;
    player_.setSpeed(factor);
    if (live() && engine_.running()) engine_.send(SetSpeed{factor});
    Q_EMIT stateChanged();
}

void RunController::command(const ControlCommand& command) {
    if (!live()) return;
    Q_EMIT commandSent();
    engine_.send(command);
}

void RunController::saveCheckpoint(const QString& file) {
    command(WriteCheckpoint{file.toStdString()});
}

void RunController::saveModel(const QString& file) {
    if (keepsModel()) requestResponse(WriteModel{file.toStdString()});
}

void RunController::ask(const AskModel& question) {
    if (canAsk()) requestResponse(question);
}

void RunController::examine() {
    if (canAsk()) requestResponse(ExamineModel{});
}

void RunController::reconstruct(ReconstructPicture question) {
    if (watching()) return;
    if (!canAsk() && question.spec.empty()) question.spec = toText(store_.spec());
    engine_.send(question);
}

void RunController::injectFault(const FaultSpec& fault) {
    command(InjectFault{fault});
}

void RunController::skipDownloads() {
    command(SkipDownloads{});
}

void RunController::startWorker(int place) {
    command(StartWorker{place});
}

bool RunController::openRecording(const QString& file, bool play) {
    if (live()) {
        Q_EMIT message(Severity::Warning, tr("A run is in progress. Stop it before opening a recording."));
        return false;
    }
    if (watching()) {
        Q_EMIT message(Severity::Warning,
                       tr("You are watching a class. Stop watching before opening a recording."));
        return false;
    }
    playWhenLoaded_ = play;
    recalls_ = false;
    loader_.load(file);
    return true;
}

void RunController::recall(const QString& file) {
    recalls_ = openRecording(file);
}

void RunController::recordingMoved(const QString& from, const QString& to) {
    if (file_ != from) return;
    file_ = to;
    Q_EMIT stateChanged();  // a run whose recording is gone can't be replayed
}

void RunController::refuse(const QString& file, const QString& why) {
    playWhenLoaded_ = false;
    Q_EMIT message(Severity::Error, why);
    Q_EMIT recordingRefused(file);
}

void RunController::onLoaded(const QString& file, Recording& recording) {
    const QString name = QFileInfo(file).fileName();
    const QString cut = recording.cut ? QString::fromStdString(recording.cut->text()) : QString();
    if (recording.events.empty()) return refuse(file, tr("%1 contains no events. %2").arg(name, cut));
    if (!std::holds_alternative<RunStarted>(recording.events.front())) {
        const auto* ended = std::get_if<RunEnded>(&recording.events.back());
        const QString error = ended ? errorOf(readReport(ended->report)) : cut;
        return refuse(file, tr("%1 contains no run. %2").arg(name, error));
    }
    const QString settings = QString::fromStdString(std::get<RunStarted>(recording.events.front()).spec);
    pump_.discardWaiting();
    store_.clear();
    source_ = Source::Replay;
    file_ = file;
    player_.load(std::move(recording.events));
    // The views of a script or trace need its report, so only the playhead moves through it.
    if (playWhenLoaded_ && recordedOrigin(settings.toStdString()) == RunOrigin::BuiltIn)
        player_.play();
    else
        player_.showAll();
    playWhenLoaded_ = false;
    if (!recalls_) Q_EMIT recordingOpened(file, settings);
    if (!cut.isEmpty())
        Q_EMIT message(Severity::Warning,
                       tr("%1 ends early, so only its first part is shown. %2").arg(name, cut));
}

void RunController::onDrained() {
    // A recording that was cut off has no end. The player may just have sent its last events.
    const bool shown = player_.loaded() && player_.atEnd() && pump_.waiting() == 0;
    if (source_ == Source::Replay && shown) store_.interrupt();
}

void RunController::onPlayer() {
    if (source_ != Source::Replay) return;
    if (!player_.loaded() || player_.atEnd())
        setState(State::Idle);
    else
        setState(player_.playing() ? State::Running : State::Paused);
}

void RunController::onStore(const RunStore::Changes& changes) {
    // The response to a question about an earlier run is dropped.
    if (changes.reset || changes.has<ModelAnswered, ModelExamined, Notice>()) modelRequest_.set(false);
    if (!changes.state || !(live() || watching()) || store_.interrupted()) return;
    if (store_.ended()) {
        if (store_.state() == RunState::Failed) {
            failure_ = errorOf(store_.result());
            Q_EMIT message(Severity::Error, failure_.isEmpty() ? tr("The run failed.")
                                                               : tr("The run failed. %1").arg(failure_));
        }
        return endRun();
    }
    // After a stop, earlier states that still arrive must not be shown.
    if (state_ == State::Stopping) return;
    if (store_.state() != RunState::Preparing) willPause_ = false;
    switch (store_.state()) {
        case RunState::Preparing:
            return setState(State::Preparing);
        case RunState::Running:
            return setState(State::Running);
        case RunState::Paused:
            return setState(State::Paused);
        case RunState::Stopping:
            return setState(State::Stopping);
        case RunState::Finished:
        case RunState::Stopped:
        case RunState::Failed:
            return;  // the run ends with RunEnded, which has the report
    }
}

void RunController::endRun() {
    willPause_ = false;
    trained_ = source_ == Source::Live && store_.hasRun();
    if (!store_.hasRun() && source_ == Source::Live) {
        // The run never began, so its file is empty.
        if (!file_.isEmpty() && !pump_.damaged()) QFile::remove(file_);
        file_.clear();
        source_ = Source::None;
    }
    setState(State::Idle);
    if (!store_.ended()) store_.interrupt();
    Q_EMIT runEnded();
}

void RunController::onWatcher() {
    if (source_ != Source::Watch) return;
    if (watcher_.state() == JoinProcess::State::Lost || watcher_.away()) {
        watchPump_.flush();
        // Nothing here tells whether the run goes on without this viewer.
        if (busy())
            endRun();
        else
            store_.interrupt();
    }
    if (watcher_.away() && !store_.hasRun()) source_ = Source::None;
    Q_EMIT stateChanged();
}

void RunController::onEngineEnded(const QString& why) {
    modelRequest_.set(false);
    pump_.finishDecoding();
    if (live()) pump_.flush();
    const bool duringRun = live();
    const QString kept = store_.hasRun()
                             ? QLatin1Char(' ') + tr("The events received so far are shown and recorded.")
                             : QString();
    if (pump_.damaged()) {
        // onDamage() has given the reason.
    } else if (killedOnPurpose_)
        Q_EMIT message(Severity::Warning, tr("The run was killed.") + kept);
    else if (duringRun)
        Q_EMIT message(Severity::Error, why + kept);
    else
        Q_EMIT message(Severity::Warning, why);
    killedOnPurpose_ = false;
    if (duringRun) endRun();
    trained_ = false;
}

void RunController::onDamage(const QString& problem) {
    Q_EMIT message(Severity::Error, tr("The training process sent invalid data. %1").arg(problem));
    engine_.kill();
}

}  // namespace rondo::ui
