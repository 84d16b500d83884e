#pragma once

#include <QElapsedTimer>
#include <QObject>
#include <QTimer>

#include "ui/run/store/focus.h"
#include "ui/run/store/run_verdict.h"

namespace rondo::ui {

/// The last typical step, or the first one that a fault has slowed if that fault is the run's bottleneck. The
/// run must have steps of its own.
const StepPoint& typicalStep(const RunStore& store);

/// The one clock of a run's views: it moves the playhead of a Focus, unless the user holds it. The playhead
/// stays within complete steps, because spans and messages are only published when they end. It follows a
/// slow run. If the run is too fast to watch, it replays the latest step slowly, and then the step that is
/// the latest by then. After the run it repeats the last step for as long as it is watched. Thread: GUI only.
class Playback final : public QObject {
    Q_OBJECT
  public:
    /// In wall-clock seconds.
    static constexpr double kMinWatchableStep = 1.5, kReplaySeconds = 5;

    /// Create it after the views, so that they have taken in new events before the playhead moves.
    Playback(const RunStore& store, Focus& focus, QObject* parent = nullptr);
    /// The run seconds per second to which the run is limited. With 0, the steps' arrivals tell its speed.
    void setPace(double pace) { pace_ = pace; }
    /// Unfreezing also releases a playhead that the user holds.
    void setFrozen(bool frozen);
    /// Moves the playhead once through a run that is over.
    void playThrough();
    /// Whether the views are on the screen. A run that is over is replayed only while they are.
    void setWatched(bool watched);
    /// Called for every frame.
    void advance(double wallSeconds);

  private:
    void onEvents(const RunStore::Changes& changes);
    std::optional<Playhead> nextPlayhead(double wallSeconds);
    std::optional<Playhead> startReplay(const RunInterval& interval);
    std::optional<Playhead> nextInLoop(double wallSeconds);
    std::optional<Playhead> startLoop();
    void startFrames();
    bool isIn(Playhead::Mode mode) const { return focus_.playhead() && focus_.playhead()->mode == mode; }

    /// What is known about the run on the screen. Wall-clock times are those of `clock`.
    struct Progress {
        double clock = 0;
        double lastArrival = 0, lastStepEnd = 0;  ///< the latest step's wall-clock and run time
        double measuredSpeed = 0;                 ///< 0 if it is unknown
        double speed = 0;                         ///< of a playhead that follows the run
        double incompleteUntil = 0;               ///< events have been dropped shortly before this time
        RunInterval replayed;
        bool frozen = false, playsThrough = false;
        bool awaitsLoop = true;  ///< the replay after the run has yet to start, or to start again
    };

    const RunStore& store_;
    Focus& focus_;
    double pace_ = 0;
    bool watched_ = false;
    Progress run_;
    QTimer frames_;
    QElapsedTimer sinceFrame_;
};

}  // namespace rondo::ui
