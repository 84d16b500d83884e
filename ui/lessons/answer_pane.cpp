#include "ui/lessons/answer_pane.h"

#include <QBoxLayout>
#include <QLabel>
#include <QPushButton>
#include <algorithm>

#include "ui/draw/controls.h"
#include "ui/lessons/poll_view.h"
#include "ui/lessons/question_edit.h"

namespace rondo::ui {

AnswerPane::AnswerPane(QWidget* parent)
    : SidePane(parent),
      context_(wrappedLabel(this)),
      names_(wrappedLabel(this)),
      status_(wrappedLabel(this)),
      view_(new PollView(this)) {
    setAccessibleName(tr("Question for the class"));
    QLabel* title = wrappedLabel(this, "muted");
    title->setText(accessibleName());
    head().addWidget(title);
    for (QWidget* one : std::initializer_list<QWidget*>{context_, view_, names_, status_})
        body().addWidget(one);
    body().insertWidget(body().indexOf(status_), mainButton(), 0, Qt::AlignLeft);  // near the field
    mainButton()->setText(tr("Send answer"));
    connect(mainButton(), &QPushButton::clicked, this, [this] {
        sent_ = entered();
        Q_EMIT answered(sent_);
        refresh();
    });
}

void AnswerPane::setTheme(const Theme& theme) {
    theme_ = theme;
    fitWidth(theme);
    view_->setTheme(theme);
    if (edit_) edit_->setTheme(theme);
}

void AnswerPane::present(const PollState& state, const QString& name) {
    const Poll& poll = state.poll;
    if (!edit_ || poll.id != state_.poll.id || poll.question != state_.poll.question) {
        delete edit_;
        edit_ = new QuestionEdit(poll.question, this);
        edit_->setTheme(theme_);
        edit_->setAnswer(spacedText(state.counted));
        body().insertWidget(1, edit_);
        mainButton()->raise();  // the last child, so Tab reaches it after the field
        connect(edit_, &QuestionEdit::changed, this, &AnswerPane::refresh);
        sent_ = state.counted;
        scrollToTop();
        Q_EMIT rebuilt();
    }
    state_ = state;
    context_->setText(QString::fromStdString(poll.context));
    names_->setText(poll.named ? tr("The class will see your answer with your name, %1.").arg(name)
                               : tr("Answers are anonymous."));
    restyle(*names_, "title", poll.named);
    restyle(*names_, "muted", !poll.named);
    for (QWidget* one : std::initializer_list<QWidget*>{edit_, names_, mainButton()})
        one->setVisible(!poll.revealed);
    view_->present(poll, state.counted);
    view_->setVisible(poll.revealed);
    refresh();
}

void AnswerPane::setConnected(bool on) {
    connected_ = on;
    if (edit_) refresh();
}

void AnswerPane::focusQuestion() {
    edit_->setFocus(Qt::ShortcutFocusReason);
}

AnswerValues AnswerPane::entered() const {
    AnswerValues answer = numbersIn(edit_->answer());
    const Question& question = state_.poll.question;
    if (!question.hasOptions())  // rounding may have crossed an end of the range
        for (double& value : answer) value = std::clamp(value, question.low, question.high);
    return answer;
}

void AnswerPane::refresh() {
    // As texts: the last digit of a number needn't survive JSON.
    const bool underWay = spacedText(sent_) != spacedText(state_.counted);
    mainButton()->setEnabled(state_.poll.takesVotes() && !entered().empty());
    QString status;
    if (!connected_)
        status = tr("The connection to the host was lost. Reconnecting.");
    else if (state_.poll.revealed)
        status = underWay ? tr("Your last answer came too late.") : QString();
    else if (underWay)
        status = tr("Sending your answer.");
    else if (!sent_.empty())
        status = spacedText(entered()) == spacedText(sent_)
                     ? tr("✓ Counted. You can change it until the answers are revealed.")
                     : tr("Your change has not been sent yet.");
    status_->setText(status);
}

}  // namespace rondo::ui
