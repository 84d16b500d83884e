#pragma once

#include <QObject>
#include <optional>

#include "ui/kit/pending_work.h"
#include "ui/run/sources/engine_process.h"
#include "ui/run/sources/event_pump.h"
#include "ui/run/sources/join_process.h"
#include "ui/run/sources/player.h"
#include "ui/run/sources/recordings.h"

namespace rondo {
struct BranchChoice;
}  // namespace rondo

namespace rondo::ui {

enum class Severity { Information, Warning, Error };

/// Run, pause, step and stop, for a live run in the training process and for a recording alike; or shows the
/// runs of another computer's class, which it can't control. A command that makes no sense in the present
/// state is ignored. Errors become a message() (of a watched class: the state of watcher()); events that have
/// arrived stay in the store. Thread: GUI only.
class RunController final : public QObject {
    Q_OBJECT
    // Set by the journeys: the next run that starts or resumes pauses when it has completed this many steps.
    Q_PROPERTY(int pauseAfter MEMBER pauseAfter_)
  public:
    enum class State { Idle, Preparing, Running, Paused, Stopping };
    enum class Source { None, Live, Replay, Watch };  ///< of the events on the screen

    RunController(RunStore& store, EngineProcess::Program program, QString recordingsFolder,
                  QObject* parent = nullptr);

    /// Starts the training process early, so that the next run begins at once.
    void warmUp() { engine_.start(); }

    /// `checkpoint`: a file to resume from; empty: from the beginning. If it can't be used, a message says
    /// why.
    void run(const RunSpec& spec, const QString& checkpoint = {});
    /// The same with the invited phones of the class as clients.
    void runWithPhones(const RunSpec& spec);
    /// The next run's recording keeps this `demo` object, unless it is null.
    void setNextDemo(boost::json::value demo) { nextDemo_ = std::move(demo); }
    /// Runs a branch of the run in that recording. If it cannot begin, a message says why.
    void branch(const QString& recording, const BranchChoice& choice);
    /// Saves the live run's state to that file as soon as all workers have finished the same step; a message
    /// reports the result.
    void saveCheckpoint(const QString& file);
    /// Whether the training process still has the model of its latest run, whatever is shown meanwhile.
    bool keepsModel() const { return trained_ && !live() && engine_.running(); }
    /// Saves that model as weights, or as the file's ending says: .onnx, .pt for PyTorch, or .c. A message
    /// reports the result.
    void saveModel(const QString& file);
    /// Whether the model of the run on the screen is in this window's training process.
    bool canAsk() const { return source_ == Source::Live && engine_.running(); }
    /// The answer comes as a ModelAnswered event.
    void ask(const AskModel& question);
    /// The answer comes as a ModelExamined event.
    void examine();
    /// The answers come as PictureGuessed events. Works without a run as well, where the question has
    /// settings; those of a run whose model isn't here are added.
    void reconstruct(ReconstructPicture question);
    void pause();
    void resume();
    void step(const RunSpec& specWhenIdle);  ///< one step of the run or recording; when idle, of a new run,
                                             ///< which then pauses
    /// Plays the shown run again from its recording, or continues a paused recording.
    void replay();
    bool canReplay() const;
    /// Shows the runs of a class from now on until stop(). watcher() has the state of the connection; state()
    /// follows the run.
    void watch(const JoinPlace& place);
    /// Connected to a class, or trying to connect: this window can't start runs of its own meanwhile.
    bool watching() const { return !watcher_.away(); }
    JoinProcess& watcher() { return watcher_; }
    const JoinProcess& watcher() const { return watcher_; }
    /// Ends a run cleanly; a second call kills the training process. A recording is shown as a whole; a class
    /// is no longer watched.
    void stop();
    /// Recording: back to its start. Live and idle: clears the screen.
    void reset();
    /// Clears the screen, except during a live run and while a class is watched.
    void clear();
    /// Virtual seconds, or seconds of a recording, per second; 0 = as fast as possible.
    void setSpeed(double factor);
    /// Injects a fault into the live run, now or at the worker's next step. A message says so when the run
    /// refuses it.
    void injectFault(const FaultSpec& fault);
    /// Starts the live run's lost worker at this place again; with kNone, a new one.
    void startWorker(int place);
    /// Starts the run that is being prepared without the machines that it still sends the data to.
    void skipDownloads();

    /// Reads in the background. `play`: plays it from its start, else shows all of it at once. False if that
    /// isn't possible now; a message gives the reason.
    bool openRecording(const QString& file, bool play = false);
    /// Shows an earlier run of the present settings again. Unlike openRecording(), it emits no
    /// recordingOpened().
    void recall(const QString& file);
    /// The file of a recording has another name, or is gone (`to` empty).
    void recordingMoved(const QString& from, const QString& to);
    /// The run on the screen goes on and is written to recordingFile().
    bool recording() const { return live() && !file_.isEmpty(); }

    const RunStore& store() const { return store_; }
    State state() const { return state_; }
    Source source() const { return source_; }
    bool busy() const { return state_ != State::Idle; }
    /// A run of this window is under way in simulated time, so stopping it loses nothing that a rerun would
    /// not give.
    bool simulating() const { return live() && simulated_; }
    /// Preparing, with a pause requested; state() becomes Paused once the run has paused.
    bool willPause() const { return state_ == State::Preparing && willPause_; }
    double speed() const { return speed_; }
    /// speed() if it applies to the run on the screen; otherwise 0.
    double pace() const;
    /// A recording is being played, or will be once it is read.
    bool playing() const { return playWhenLoaded_ || (source_ == Source::Replay && busy()); }
    bool slowed() const;  ///< a modelled run or a recording that is slower than as fast as possible
    double replaySeconds() const { return player_.duration(); }  ///< run seconds of the open recording
    QString recordingFile() const { return file_; }              ///< of what is shown; empty if none
    QString failure() const { return failure_; }  ///< why the latest live run failed; empty if it did not
    const RecordingsFolder& recordings() const { return folder_; }
    qint64 enginePid() const { return engine_.pid(); }
    EngineProcess& engine() { return engine_; }  ///< also for commands about the room of this computer

  Q_SIGNALS:
    void stateChanged();
    /// True when the user pauses; false when they resume or step. A run that has made one step is paused too,
    /// but that step has yet to be shown.
    void frozenChanged(bool frozen);
    void message(rondo::ui::Severity severity, const QString& text);
    /// The live run has been asked for something, and a notice may answer.
    void commandSent();
    /// Events of the training process about its room, whatever is shown.
    void roomEvents(const std::vector<rondo::Event>& events);
    /// A recording is being read to be shown. `settings`: those of its run, as JSON.
    void recordingOpened(const QString& file, const QString& settings);
    /// It can't be shown; a message has given the reason.
    void recordingRefused(const QString& file);
    /// A live or watched run ended, in whatever state.
    void runEnded();

  private:
    void start(const RunSpec& spec, StartRun command);
    void command(const ControlCommand& command);
    void setState(State state);
    /// Sends a command to which the live run responds with a new state.
    void requestState(const ControlCommand& command);
    /// Sends a command to which the training process responds with an event.
    void requestResponse(const ControlCommand& command);
    void onStore(const RunStore::Changes& changes);
    void onEngineEnded(const QString& why);
    void onDamage(const QString& problem);
    void onPlayer();
    void onLoaded(const QString& file, Recording& recording);
    void cancelLoading();
    void onDrained();
    void refuse(const QString& file, const QString& why);
    void onWatcher();
    void endRun();
    bool live() const { return source_ == Source::Live && busy(); }

    RunStore& store_;
    EventPump pump_;
    EventPump watchPump_;  ///< separate, as the training process may send events meanwhile
    EngineProcess engine_;
    JoinProcess watcher_;
    Player player_;
    RecordingLoader loader_;
    RecordingsFolder folder_;
    State state_ = State::Idle;
    Source source_ = Source::None;
    PendingWork stateRequest_{"command for the run"}, modelRequest_{"request to the model"};
    int pauseAfter_ = 0;
    double speed_ = 0;
    QString file_;
    QString failure_;
    boost::json::value nextDemo_;
    bool playWhenLoaded_ = false, recalls_ = false;
    bool willPause_ = false;
    bool simulated_ = false;  ///< the latest live run
    bool killedOnPurpose_ = false;
    bool trained_ = false;  ///< a run has ended in the present training process, and none has begun since
};

}  // namespace rondo::ui
