#pragma once

#include <QObject>
#include <map>
#include <optional>

#include "ui/kit/pending_work.h"
#include "ui/pages/course/player/lesson_outcome.h"
#include "ui/pages/course/player/lesson_polls.h"
#include "ui/pages/course/player/lesson_runner.h"
#include "ui/pages/course/player/lesson_trial.h"

namespace rondo::ui {

/// The state machine of one open lesson. It has no widgets: a page draws what it says and calls it back.
/// Every change is followed by changed(). Thread: GUI only.
class LessonPlayer final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        RunController& controller;
        const RunStore& live;  ///< the store that `controller` fills
        QString engine;        ///< rondo-cli
        QString presets;       ///< the folder of presets
        QString folder;        ///< for this lesson's runs; if it is empty, they are not stored
    };
    /// What the current page waits for.
    enum class Step {
        Predict,  ///< answer() or skip()
        Vote,     ///< the class answers, until reveal() or skip()
        Apply,    ///< advance() applies the setting of the page's task
        Run,      ///< advance() makes the runs that the page needs
        Inject,   ///< the run is in progress, and advance() injects the fault of the page's task
        Running,  ///< advance() stops the run
        Next,     ///< advance() turns the page
        Finish    ///< advance() completes the lesson
    };

    /// `lesson` must come from readLesson().
    LessonPlayer(const Parts& parts, Lesson lesson, LessonProgress progress, QObject* parent = nullptr);
    ~LessonPlayer() override;

    const Lesson& lesson() const { return lesson_; }
    const LessonProgress& progress() const { return progress_; }
    LessonResults& results() { return results_; }
    const LessonPage& page() const { return lesson_.pages[static_cast<std::size_t>(progress_.page)]; }
    Step step() const;

    void advance();
    /// Shows any page. A run in progress continues.
    void goTo(int page);
    /// Ignored unless it is a valid answer to question().
    void answer(const AnswerValues& values);
    /// Skips the page's question, or else its task. A question stays open until the page that reveals it.
    void skip();
    void explain(const QString& text);
    /// The name on the worksheet.
    void setStudent(const QString& name);

    /// Forgets all answers and what the controls were set to, and shows the first page.
    void startAfresh();
    /// Takes the title and the text that this page now has in the lesson's file.
    void retype(int page, const LessonPage& typed);

    // The runs of a lecture whose recordings are missing.
    /// Those that prepare() would make, and the number of the others.
    std::pair<std::vector<std::string>, int> unprepared() const;
    void prepare() { start(unprepared().first); }
    /// A sentence for each one that the page needs.
    QStringList obstacles() const;

    // What the page shows.
    /// A text of the page as Markdown with its numbers.
    QString markdown(const std::string& text) const;
    /// The same as plain text.
    QString plain(const std::string& text) const;
    /// The page's question as it is offered, and what became of it so far.
    std::optional<LessonOutcome> question() const;
    /// The earlier questions that this page answers.
    std::vector<LessonOutcome> outcomes() const;
    QStringList contradictions() const { return contradictionsOn(lesson_, page(), results_); }
    /// It has no runs if the page has no view.
    StageScene scene();
    /// The label of the run in progress, and how many follow it.
    std::pair<QString, int> running() const;
    /// The settings for "Open in Lab": the run that the page is about, with the student's changes.
    const Experiment& labSettings();

    // The page's controls. Each page remembers their values while the lesson is open.
    const LessonTrial& trial() { return trialOf(progress_.page); }
    void setControl(std::size_t control, std::size_t stop);
    void resetControls();
    /// True if the controls describe a run that has not been made.
    bool offersOwnRun();
    void makeOwnRun();

    // While a class is hosted, it answers the questions.
    void setClass(bool hosted, bool askWithNames);
    void count(const Vote& vote);
    void reveal();
    /// Discards the votes on the page's question. Its run is hidden until they are revealed again.
    void askAgain();
    /// Replaces the answers, for example to undo askAgain().
    void restore(LessonProgress progress);
    /// What the class's screens show.
    Poll poll() const { return pollOfPage(lesson_, progress_); }

  Q_SIGNALS:
    void changed();
    /// A run of the lesson is about to start.
    void starting();
    void problem(const QString& text);
    void finished();

  private:
    LessonTrial& trialOf(int page);
    LessonProgress::Answer answerTo(const LessonQuestion& question) const;
    bool awaitsAnswer() const { return page().question && !answerTo(*page().question).settled(); }
    bool awaits(LessonTask::Kind kind) const;
    std::vector<std::string> missingRuns() const;
    std::vector<std::string> hiddenRuns() const;
    RunReports reports() const;
    void start(const std::vector<std::string>& runs);
    bool isUnprepared(const LessonRun& run) const;
    void closeEarlierQuestions();
    void followRevealingPages();
    void inject();
    void onLive(const RunStore::Changes& changes);
    void updatePoll();
    void update();

    const Parts parts_;
    Lesson lesson_;
    LessonProgress progress_;
    LessonResults results_;
    LessonRunner runner_;
    std::map<int, LessonTrial> trials_;  ///< by page
    /// A burst of votes is announced once.
    DebounceTimer votesArrived_{std::chrono::milliseconds(50), [this] { Q_EMIT changed(); }};
    bool hosted_ = false, askWithNames_ = false;
};

}  // namespace rondo::ui
