#pragma once

#include <QFrame>
#include <functional>

#include "ui/kit/themed.h"
#include "ui/pages/course/lesson_mode.h"
#include "ui/pages/course/player/lesson_player.h"
#include "ui/pages/course/views/stage_view.h"

class QLabel;
class QProgressBar;
class QPushButton;
class QStackedLayout;
class QVBoxLayout;

namespace rondo::ui {

class FittingLabel;
class PageNarration;
class PollChart;
class QuestionEdit;
class ReplayBar;
class RoomStore;
class SegmentedControl;
class TrialControls;
class VoteInvitation;

/// The right card of a lesson's page. It shows the picture (a view, code or a curve to draw) or the class's
/// votes, above a bar with the replay or the progress of the run. Thread: GUI only.
class LessonStage final : public Themed<QFrame> {
    Q_OBJECT
  public:
    /// Makes the views that makeStageView() does not know. It may be empty.
    using ViewMaker = std::function<StageView*(const LessonView&)>;
    /// `live` is the store of the run in progress.
    LessonStage(LessonPlayer& player, const RunStore& live, ViewMaker makeView, QWidget* parent);

    /// Shows the picture of the player's page. A view stays for as long as its page is shown.
    /// A view scales its own type, so it gets `unscaled`.
    void rebuild(const Theme& unscaled, LessonMode mode);
    /// Puts the page's controls under the picture, until the next rebuild().
    void addControls();
    /// Follows changes of the player that need no other widgets.
    void refresh();
    /// Goes to the next or previous stop of a presented picture. False if there is none.
    bool narrate(bool forwards);
    /// Lets a printed picture be narrated too.
    void printStops() { printsStops_ = true; }
    /// True if the page has nothing to show here.
    bool isEmpty() const { return !picture_ && !shownPoll(); }
    /// True if it shows the curves of a question or an outcome.
    bool showsCurves() const { return picture_ && picture_ != view_ && !player_.page().code && !showsFiles_; }
    /// True if it shows the pictures that the page has as files.
    bool showsFiles() const { return showsFiles_; }
    /// Null if the page has none.
    StageView* view() const { return view_; }
    /// Null if the question is not answered here.
    QuestionEdit* question() const { return question_; }

    /// `present` students are connected to the hosted class; kNone if no class is hosted.
    void setRespondents(int present);
    /// While a vote is open, the bar tells students how to join this class.
    void inviteTo(const RoomStore& room);
    void showVotes(bool on);

  Q_SIGNALS:
    void askAgainWanted();

  private:
    QWidget* makeBar();
    QWidget* makePicture();
    std::optional<Poll> shownPoll() const;
    QString sceneKey() const;
    bool isNarrated() const;
    void showEarlierCurves();
    void refreshVotes();
    void refreshBar();

    LessonPlayer& player_;
    const RunStore& live_;
    const ViewMaker makeView_;
    int page_ = kNone, respondents_ = kNone;
    LessonMode mode_ = LessonMode::Studying;
    bool showsFiles_ = false, printsStops_ = false;
    QString sceneKey_;  ///< of the scene in the view
    QVBoxLayout* card_;
    QStackedLayout* stack_;
    QWidget *picture_ = nullptr, *bar_ = nullptr;
    StageView* view_ = nullptr;
    QuestionEdit* question_ = nullptr;
    TrialControls* controls_ = nullptr;
    PageNarration* narration_ = nullptr;
    PollChart* chart_ = nullptr;
    VoteInvitation* invitation_ = nullptr;
    ReplayBar* replay_ = nullptr;
    QLabel *problem_, *count_ = nullptr;
    FittingLabel* status_ = nullptr;
    QProgressBar* progress_ = nullptr;
    QPushButton* askAgain_ = nullptr;
    SegmentedControl* switch_ = nullptr;
};

}  // namespace rondo::ui
