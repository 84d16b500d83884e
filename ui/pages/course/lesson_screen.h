#pragma once

#include <QWidget>

#include "engine/lessons/glossary.h"
#include "ui/kit/themed.h"
#include "ui/pages/course/lesson_stage.h"

namespace rondo::ui {

class LectureEditor;
class LessonColumn;
class PageStrip;

/// The page of an open lesson: a LessonColumn beside a LessonStage. It draws what a LessonPlayer says and
/// calls it back. Its type grows with its size. Return presses the main button, and the arrow and page keys
/// turn the pages, as a presenter's remote sends them. In a presentation they first step through the picture.
/// Thread: GUI only.
class LessonScreen final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// The references must outlive the screen.
    struct Parts {
        LessonPlayer& player;
        const RunStore& live;  ///< of the run in progress
        const Glossary& glossary;
        QString nextLesson = {};  ///< its title; empty if there is none
        LessonStage::ViewMaker makeView = {};
        QStringList examples = {};        ///< as in LessonColumn::Content
        LectureEditor* editor = nullptr;  ///< it has the player's lesson, and the screen begins in Editing
    };
    explicit LessonScreen(const Parts& parts, QWidget* parent = nullptr);

    /// Editing needs an editor.
    void setMode(LessonMode mode);
    LessonMode mode() const { return mode_; }
    LessonColumn& column() const { return *column_; }
    LessonStage& stage() const { return *stage_; }
    QPushButton& mainButton() const { return *main_; }
    /// Where the student enters the prediction; null if the page awaits none.
    QuestionEdit* question() const;
    /// Makes the runs that the page waits for. If it waits for a prediction first, a hint says so.
    void startRun();
    /// Puts the keyboard focus where the student has something to enter.
    void takeFocus();

  Q_SIGNALS:
    void labWanted();
    /// The main button was pressed on the last page of a presentation.
    void presentationFinished();
    /// An edit was refused.
    void refused(const QString& why);

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void showEvent(QShowEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    bool event(QEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void makeButtons();
    double enlargement() const;
    void scale();
    QString form() const;
    void present();
    void rebuild();
    bool showsOnlySlide() const;
    void arrangeCards();
    void setColumnType(int percent);
    void fitColumn();
    void refreshButtons();
    void refreshCounter();
    bool passesQuestion() const;
    void pressMain();
    void goForward();
    void goBack();
    bool turnsPage(const QWidget& focused, const QKeyEvent& key) const;

    LessonPlayer& player_;
    const QString nextLesson_;
    const QStringList examples_;
    LectureEditor* const editor_;
    LessonMode mode_;
    Theme scaled_;  ///< theme() scaled to the size, which the column and the stage are given
    QSize fittedTo_;
    QString form_;  ///< of the widgets that are shown
    PageStrip* strip_ = nullptr;
    LessonColumn* column_;
    LessonStage* stage_;
    QLabel* counter_ = nullptr;
    QPushButton *back_ = nullptr, *lab_ = nullptr, *skip_ = nullptr, *stop_ = nullptr, *main_ = nullptr;
    int page_ = kNone, columnTypePercent_ = 100;
    bool isRebuilding_ = false;
    bool warned_ = false;  ///< the forward key was pressed without a prediction
};

}  // namespace rondo::ui
