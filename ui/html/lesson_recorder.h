#pragma once

#include <QString>
#include <functional>
#include <memory>

#include "ui/pages/course/player/lesson_player.h"
#include "ui/run/store/focus.h"
#include "ui/views/classroom/room_keeper.h"

namespace rondo::ui {

class StageView;

/// Plays a lesson without a student. Its functions wait for the runs in an event loop, and throw if one
/// fails. Thread: GUI only.
class LessonRecorder {
  public:
    struct Parts {
        EngineProcess::Program engine;
        QString resources;
        QString scratch;  ///< a folder for recordings
        /// Called several times a second. It may throw to cancel.
        std::function<void()> checkCancelled;
    };
    /// A `do` block's fault strikes after this many steps.
    static constexpr int kStepsBeforeFault = 5;

    LessonRecorder(const Parts& parts, const Lesson& lesson);
    LessonPlayer& player() { return player_; }
    const RunStore& live() const { return live_; }

    /// Skips the page's question, and does its task.
    void completePage();
    /// Moves the page's controls, and makes the run that they describe if they need one.
    void setControls(const std::vector<std::size_t>& stops);
    /// The page's scene, after its recordings have been read.
    StageScene loadedScene();
    /// A view for the page's scene.
    std::unique_ptr<StageView> makeView();
    /// With the result of the runs so far.
    LessonOutcome outcomeOf(const LessonQuestion& question);

  private:
    void waitUntil(const std::function<bool()>& done);
    void injectFault();

    const Parts parts_;
    RunStore live_;
    Focus focus_;
    RunController controller_;
    RoomKeeper room_{controller_.engine()};
    LessonPlayer player_;
    QString problem_;
};

}  // namespace rondo::ui
