#pragma once

#include <QAction>
#include <QObject>
#include <QPointer>
#include <functional>
#include <memory>

#include "engine/lessons/answers/answers_file.h"
#include "engine/lessons/glossary.h"
#include "engine/shared_cluster/jobs_spec.h"
#include "ui/pages/course/editor/lecture_editor.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/course/player/lesson_player.h"
#include "ui/pages/session.h"
#include "ui/run/store/focus.h"
#include "ui/views/classroom/room_keeper.h"

namespace rondo::ui {

/// The session's key for the lecture that was edited last, which gets the pages that are added in the Lab.
inline constexpr const char* kLectureKey = "lecture";
/// The same for those that were edited lately, the latest first.
inline constexpr const char* kLecturesKey = "lectures";

class LessonHeader;
class LessonScreen;
class MessageBar;
class StageView;

/// Opens and closes lessons. It connects a lesson's player and screen to the session, which stores the
/// progress, and to the hosted class. It never changes the Lab's settings. Thread: GUI only.
class LessonGuide final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        QWidget& window;
        RunController& controller;
        const RunStore& store;
        const Focus& focus;
        const Glossary& glossary;
        Session& session;
        MessageBar& messages;
        RoomKeeper& room;
        QString engine;     ///< rondo-cli
        QString resources;  ///< the folder with lessons and presets
        QString folder;     ///< for the runs of lessons
    };
    /// It must be destroyed before its parts.
    explicit LessonGuide(const Parts& parts);
    ~LessonGuide() override;
    LessonHeader* header() const { return header_; }
    /// Null while no lesson is open.
    LessonScreen* screen() const;
    /// The latest lesson's player, even after the lesson is closed; null if none was opened.
    LessonPlayer* player() const { return player_.get(); }

    /// Opens a lesson by its name ("ring") or file, at the page where it was left. If that fails, a message
    /// says why.
    void open(const QString& lesson);
    /// Reopens the lesson that was open at the end of the last session.
    void restore();
    /// Stops the lesson's run, if there is one.
    void close();
    /// Clears the answers of the open lesson, and the runs that the student has made. A message offers to
    /// undo that.
    void restart();
    bool isOpen() const { return screen() != nullptr; }
    /// True while the run in progress is the lesson's.
    bool isRunning() const;
    /// True if the lesson's run has just failed in a way that is the lesson's point.
    bool expectsFailure() const;
    /// Asks where to save the worksheet of the latest lesson.
    void saveWorksheet();
    /// The same for its answers file, which `rondo-cli lesson grade` reads.
    void saveAnswers();
    LessonProgress progressOf(const LessonEntry& lesson) const;
    /// From the start, it asks every question afresh. A student's own answers return afterwards.
    void beginPresentation(bool fromStart);
    void endPresentation();
    /// Presents a lesson of which nothing is stored, in place of the open one, until endDemo().
    void presentDemo(Lesson lesson, int page);
    void endDemo();

    /// It keeps its lecture while other lessons are open. An edit opens that lecture, but not the Course
    /// place.
    LectureEditor& editor() { return editor_; }
    bool isEditing() const { return isOpen() && edits_; }
    /// While it is checked, the open lesson is edited. It is enabled for the user's own files.
    QAction* editAction() { return &edit_; }
    /// While it is checked, questions without votes ask for names. It is never stored.
    QAction* namesAction() { return &named_; }

  Q_SIGNALS:
    /// There is a new screen(), which opened() may follow.
    void screenReplaced();
    /// The user has asked for a lesson, which should now be shown.
    void opened();
    void presentationWanted();
    void presentationFinished();
    void exportWanted(const QString& file);
    /// The lecturer wants to see the runs of the edited page in the Lab.
    void pageInLabWanted();
    void closed();
    /// A run of the lesson is about to start.
    void starting();
    void labWanted(const rondo::RunSpec& settings);
    void clusterWanted(const rondo::JobsSpec& settings);
    void exampleWanted(const QString& file);
    void termChosen(const QString& term);

  private:
    /// Without `edits`, a lecture that is no part of a course is edited.
    bool read(const QString& file, std::optional<bool> edits = {});
    bool isOwnFile(const QString& file) const;
    void play(Lesson lesson, const QString& file, std::optional<int> page = {});
    void showEdited(int page);
    void saveLectureAs();
    void reopenLecture(const QString& problem);
    void followSaving();
    void makePlayer(Lesson lesson, LessonProgress progress);
    void show();
    StageView* makePanel(const LessonView& view);
    QString runsFolder(const Lesson& lesson) const;
    void keep();
    void finish();
    void closeWith(LessonProgress progress);
    void followClass();
    void askAgain();
    void offerUndo(const QString& text, std::function<void()> undo);

    struct SetAside {
        std::unique_ptr<LessonPlayer> player;
        bool isOpen = false, edits = false;
    };

    const Parts parts_;
    std::optional<SetAside> behindDemo_;
    LessonHeader* header_;
    QAction named_, edit_;
    LectureEditor editor_;
    bool edits_ = false;
    std::optional<LessonProgress> beforePresentation_;  ///< if it was begun from the start
    bool restoresAnswers_ = false;                      ///< at the end of that presentation
    std::unique_ptr<LessonPlayer> player_;
    AnswersFile blankAnswers_;  ///< of the player's lesson
    QPointer<LessonScreen> screen_;
    QString undoOffer_;  ///< its message
    QString saveProblem_;  ///< the message that says why the lecture is not saved
};

}  // namespace rondo::ui
