#pragma once

#include <QWidget>

#include "engine/lessons/question.h"
#include "ui/draw/theme.h"

class QButtonGroup;
class QDoubleSpinBox;
class QListWidget;

namespace rondo::ui {

class CurveSketch;

/// A question of a lesson, and the field for its answer: buttons for a choice, a number with a slider, a list
/// to put in order, or a curve to draw. Works by mouse and by keyboard. Thread: GUI only.
class QuestionEdit final : public QWidget {
    Q_OBJECT
  public:
    explicit QuestionEdit(const Question& question, QWidget* parent = nullptr);
    void setTheme(const Theme& theme);
    /// Places of the options, a number, or the heights of a curve, with spaces; empty as long as there is
    /// none.
    QString answer() const;
    void setAnswer(const QString& answer);

  Q_SIGNALS:
    void changed();

  private:
    QWidget* makeChoice();
    QWidget* makeNumber();
    QWidget* makeOrder();
    QWidget* makeCurve();
    void moveOption(int by);

    const Question question_;
    QButtonGroup* choice_ = nullptr;
    QDoubleSpinBox* number_ = nullptr;
    bool touched_ = false;  ///< the number is an answer
    QListWidget* order_ = nullptr;
    CurveSketch* curve_ = nullptr;
};

/// An answer in words, "3.5 MB"; of a curve none.
QString answerWords(const Question& question, const QString& answer);
/// The numbers in an answer.
std::vector<double> numbersIn(const QString& answer);
/// The other way round.
QString spacedText(const AnswerValues& numbers);

}  // namespace rondo::ui
