#pragma once

#include "engine/lessons/poll.h"
#include "ui/lessons/side_pane.h"

namespace rondo::ui {

class PollView;
class QuestionEdit;

/// The teacher's question on a student's screen: the field for the answer, who will see it, and later the
/// answers of the class. Thread: GUI only.
class AnswerPane final : public SidePane {
    Q_OBJECT
  public:
    explicit AnswerPane(QWidget* parent = nullptr);
    void setTheme(const Theme& theme);
    /// What is being entered stays as long as the poll is the same. `name`: of this machine.
    void present(const PollState& state, const QString& name);
    void setConnected(bool on);
    void focusQuestion();

  Q_SIGNALS:
    /// A valid answer to the poll that is shown.
    void answered(const rondo::AnswerValues& answer);

  private:
    AnswerValues entered() const;
    void refresh();

    Theme theme_ = Theme::light();
    PollState state_;
    AnswerValues sent_;
    bool connected_ = true;
    QLabel *context_, *names_, *status_;
    QuestionEdit* edit_ = nullptr;
    PollView* view_;
};

}  // namespace rondo::ui
