#pragma once

#include <QWidget>

#include "engine/lessons/poll.h"
#include "ui/draw/theme.h"

class QLabel;
class QProgressBar;
class QVBoxLayout;

namespace rondo::ui {

/// A poll as the whole room may see it: the question and how many have answered; once it is revealed, the
/// answers and the outcome. Thread: GUI only.
class PollView final : public QWidget {
    Q_OBJECT
  public:
    explicit PollView(QWidget* parent);
    void setTheme(const Theme& theme);
    /// `own`: this student's answer; may be empty.
    void present(const Poll& poll, const AnswerValues& own = {});
    /// `present`: machines that are connected. Some that have answered may have left.
    void setCount(int answered, int present);
    QWidget* chart() const { return chart_; }  ///< null until it is revealed

  private:
    void makeChart();

    Theme theme_ = Theme::light();
    Poll poll_;
    AnswerValues own_;
    QVBoxLayout* column_;
    QLabel *ask_, *words_, *count_, *names_;
    QProgressBar* bar_;
    QWidget* chart_ = nullptr;
};

}  // namespace rondo::ui
