#pragma once

#include <QFrame>

#include "engine/lessons/glossary.h"
#include "ui/kit/themed.h"
#include "ui/pages/course/lesson_mode.h"
#include "ui/pages/course/player/lesson_player.h"

class QBoxLayout;
class QLabel;
class QScrollArea;
class QVBoxLayout;

namespace rondo::ui {

class LectureEditor;
class QuestionEdit;
class TrialControls;

/// The left card of a lesson's page: what the student reads and enters, above a row of buttons. It scrolls
/// only if its content does not fit. Thread: GUI only.
class LessonColumn final : public Themed<QFrame> {
    Q_OBJECT
  public:
    /// What the page shows besides the player's texts.
    struct Content {
        bool controls = false;
        bool curves = false;   ///< the outcome of a curve question, which the stage may show instead
        bool compact = false;  ///< smaller type in the cards
        QString nextLesson;    ///< its title; empty if there is none
        QStringList examples;  ///< the questions of those that belong to this lesson
        LessonMode mode = LessonMode::Studying;
        LectureEditor* editor = nullptr;  ///< needed for editing
        bool pictures = false;            ///< those that the stage has no room for
        bool onlyButtons = false;
    };
    LessonColumn(LessonPlayer& player, const Glossary& glossary, QWidget* parent);

    /// Replaces the content with that of the player's page. What was entered and not submitted is lost.
    void rebuild(const Content& content);
    /// Follows changes of the player that need no other widgets.
    void refresh();
    /// The distance between the parts of the content.
    void setSpacing(int pixels);
    /// How many pixels of the content would be out of sight.
    int overflow();
    /// Until the next rebuild(), shows content that is too long in several parts instead of scrolling.
    void splitIntoSheets();
    /// Shows the next or the previous part. False if there is none.
    bool turnSheet(bool forwards);
    /// Null if the question is not answered here.
    QuestionEdit* question() const { return question_; }
    /// An empty text removes the hint.
    void showHint(const QString& text);
    void addButtons(QLayout* row);

  Q_SIGNALS:
    void termChosen(const QString& term);
    void questionEditWanted();
    void pictureWanted();
    /// An edit was refused, or has left something out.
    void remarked(const QString& sentences);
    void worksheetWanted();
    void answersWanted();
    void nextLessonWanted();
    void exampleWanted(int index);

  private:
    QLabel* addLabel(const QString& text, TextStyle style, QBoxLayout& column);
    QWidget* makeText(const std::string& text);
    QVBoxLayout& addWell(bool warning = false);
    void addWords();
    void addTypedWords(LectureEditor& editor);
    void addPictureButtons(LectureEditor& editor);
    void showSheet();
    void addQuestion(bool compact);
    void addEditableQuestion();
    QVBoxLayout& addPoll(const Question& question);
    void addTask();
    void addTakeaways();
    void addPapers();
    QWidget* makeExamplesButton(const QStringList& questions);
    void addEnding(const Content& content);

    LessonPlayer& player_;
    const Glossary& glossary_;
    QVBoxLayout* card_;
    QScrollArea* scroll_;
    QLabel* hint_;
    QVBoxLayout* body_ = nullptr;
    QuestionEdit* question_ = nullptr;
    TrialControls* controls_ = nullptr;
    std::vector<int> sheetTops_;  ///< ends with the bottom of the last sheet; empty if the content scrolls
    std::size_t sheet_ = 0;
};

}  // namespace rondo::ui
