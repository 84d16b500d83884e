#pragma once

#include <QFrame>
#include <optional>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/pages/course/editor/lecture_editor.h"
#include "ui/pages/course/player/lesson_player.h"

class QScrollArea;

namespace rondo::ui {

class PageTile;

/// The pages of a lecture, one below the other. A click or the arrow keys show a page. Dragging it, or Ctrl
/// with an arrow key, moves it, and Delete removes it. A run's picture is a sketch of its method, so that it
/// gives no result away. It also takes the slides and pictures that are dropped on its parent. Thread: GUI
/// only.
class PageStrip final : public Themed<QFrame> {
    Q_OBJECT
  public:
    PageStrip(LessonPlayer& player, LectureEditor& editor, QWidget* parent);
    void takeFocus();
    /// Asks for the question of the page that is shown.
    void editQuestion();
    void askForPicture();

  Q_SIGNALS:
    void refused(const QString& why);

  protected:
    void themeChanged() override;
    void showEvent(QShowEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    int shownPage() const { return player_.progress().page; }
    void refresh();
    void report(const QString& why);
    void askForQuestion(int firstLaterPage, const std::optional<QuestionDraft>& existing,
                        const std::function<QString(const QuestionDraft&)>& save);
    QLayout* makeButtons();
    void addQuestion();
    /// Empty if the user has cancelled.
    QString askForFile(const QString& title, const QString& filter);
    bool takeDraggedFile(QEvent& event);
    /// Marks the gap nearest to a point, and returns the page that follows it.
    int markGapAt(QPoint global);
    bool takeKey(const QKeyEvent& key);
    void dragTo(QPoint global);
    void drop();

    LessonPlayer& player_;
    LectureEditor& editor_;
    QScrollArea* scroll_;
    QWidget *dropLine_, *hint_ = nullptr, *replace_ = nullptr;
    std::vector<PageTile*> tiles_;
    std::optional<QPoint> pressedAt_;
    std::optional<int> dropGap_;  ///< the page before which a dragged one would land
};

}  // namespace rondo::ui
