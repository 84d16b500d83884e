#include "ui/lessons/lesson_pane.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QTextBrowser>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>
#include <cmath>
#include <tuple>

#include "ui/draw/controls.h"
#include "ui/lessons/markdown.h"
#include "ui/lessons/outcome_view.h"
#include "ui/lessons/poll_view.h"
#include "ui/lessons/question_edit.h"

namespace rondo::ui {

LessonPane::LessonPane(QWidget* parent) : SidePane(parent) {
    setAccessibleName(tr("Lesson"));
    makeHead();
    heading_ = wrappedLabel(this, "title");
    body().addWidget(heading_);
    text_ = new QTextBrowser(this);
    text_->setObjectName(QStringLiteral("lessonText"));
    text_->setOpenLinks(false);
    text_->setFrameShape(QFrame::NoFrame);
    text_->setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    text_->setAccessibleName(tr("Lesson text"));
    body().addWidget(text_);
    auto* holder = new QWidget(this);
    belowPlace_ = new QVBoxLayout(holder);
    belowPlace_->setContentsMargins(0, 0, 0, 0);
    task_ = wrappedLabel(this, "title");
    hint_ = wrappedLabel(this, "problem");
    for (QWidget* one : std::initializer_list<QWidget*>{holder, task_, hint_}) body().addWidget(one);
    makeButtons();
}

void LessonPane::makeHead() {
    title_ = wrappedLabel(this, "muted");
    again_ = textButton(this, {}, tr("Restore this page's settings"));
    again_->setAccessibleName(again_->toolTip());
    again_->setFocusPolicy(Qt::TabFocus);
    form_ = textButton(this, tr("Settings"), tr("Show the settings beside the lesson"));
    form_->setCheckable(true);
    form_->setFocusPolicy(Qt::TabFocus);
    auto* close = new QToolButton(this);
    close->setObjectName(QStringLiteral("closeLesson"));
    close->setText(QStringLiteral("✕"));
    close->setToolTip(tr("Leave the lesson. You can resume it from this page"));
    close->setAccessibleName(tr("Leave the lesson"));
    close->setFocusPolicy(Qt::TabFocus);
    head().addWidget(title_, 1);
    head().addWidget(again_);
    head().addWidget(form_);
    head().addWidget(close);
    connect(close, &QToolButton::clicked, this, &LessonPane::closeWanted);
    connect(form_, &QToolButton::toggled, this, &LessonPane::formWanted);
}

void LessonPane::makeButtons() {
    back_ = textButton(this, tr("Back"), tr("Go to the previous page. Your answers are kept"));
    skip_ = textButton(this, tr("Skip"),
                       tr("Skip this step. If it asks for a setting, Rondo changes it for you"));
    place_ = new QLabel(this);
    place_->setProperty("muted", true);
    poll_ = textButton(this, {}, tr("Put this question to the class again"));
    body().addWidget(poll_, 0, Qt::AlignLeft);
    for (QToolButton* button : {back_, skip_, poll_}) {
        button->setProperty("framed", true);
        button->setFocusPolicy(Qt::StrongFocus);
    }
    buttons().addWidget(back_);
    buttons().addWidget(place_);
    buttons().addStretch(1);
    buttons().addWidget(skip_);
    connect(poll_, &QToolButton::clicked, this, &LessonPane::pollWanted);
    connect(back_, &QToolButton::clicked, this, [this] { Q_EMIT pageWanted(progress_.page - 1); });
    connect(again_, &QToolButton::clicked, this, &LessonPane::settingsWanted);
    connect(skip_, &QToolButton::clicked, this, &LessonPane::skipped);
    connect(mainButton(), &QPushButton::clicked, this, &LessonPane::goOn);
}

void LessonPane::setTheme(const Theme& theme) {
    theme_ = theme;
    fitWidth(theme);
    if (shown_ >= 0) showMarkdown(*text_, QString::fromStdString(page().text), theme);
    fitText();
    again_->setIcon(icon(QStringLiteral("reset"), theme.text));
    if (question_) question_->setTheme(theme);
    for (OutcomeView* outcome : outcomes_) outcome->setTheme(theme);
    for (PollView* poll : polls_) poll->setTheme(theme);
    if (sentence_) sentence_->setFixedHeight(theme.fontPixels * 5);
}

/// No higher than its text, so that questions stand right below.
void LessonPane::fitText() {
    text_->ensurePolished();  // the style sheet's letters may be larger
    text_->document()->setTextWidth(bodyWidth());
    text_->setFixedHeight(static_cast<int>(std::ceil(text_->document()->size().height())) + 2);
    text_->setVisible(!text_->document()->isEmpty());
}

void LessonPane::setLesson(const Lesson& lesson) {
    lesson_ = lesson;
    shown_ = -1;
}

void LessonPane::present(const LessonProgress& progress, std::optional<int> respondents) {
    // Votes come at any time, and must not take away what is being entered.
    const auto formOf = [this] {
        const LessonProgress::Answer now = answer();
        return std::tuple(now.settled(), now.asked.has_value(), progress_.done);
    };
    const bool samePage = progress.page == shown_;
    const auto before = samePage ? std::optional(formOf()) : std::nullopt;
    progress_ = progress;
    respondents_ = respondents;
    if (before == formOf()) return refresh();
    rebuild();
    refresh();
    if (!samePage) return scrollToTop();
    QWidget* chart = polls_.isEmpty() ? nullptr : polls_.first()->chart();
    scrollTo(chart ? chart : task_->isHidden() ? below_ : task_);
}

LessonProgress::Answer LessonPane::answer() const {
    return page().question ? progress_.answers[QString::fromStdString(page().question->name)]
                           : LessonProgress::Answer();
}

void LessonPane::addPoll(QVBoxLayout& column, const std::string& name) {
    column.addWidget(polls_[QString::fromStdString(name)] = new PollView(below_));
}

void LessonPane::addQuestion(QVBoxLayout& column) {
    const LessonQuestion& question = *page().question;
    const LessonProgress::Answer said = answer();
    if (said.asked) return addPoll(column, question.name);
    question_ = new QuestionEdit(question, below_);
    if (question.kind == Question::Kind::Order) {
        const std::vector<std::size_t> places = question.offered();
        question_->setAnswer(spacedText(AnswerValues(places.begin(), places.end())));
    }
    question_->setAnswer(said.given);
    question_->setEnabled(!said.settled());
    column.addWidget(question_);
    connect(question_, &QuestionEdit::changed, this, &LessonPane::refresh);
}

void LessonPane::rebuild() {
    shown_ = progress_.page;
    polls_.clear();
    delete below_;
    question_ = nullptr;
    sentence_ = nullptr;
    outcomes_.clear();
    below_ = new QWidget(this);
    auto* column = new QVBoxLayout(below_);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(8);
    title_->setText(QString::fromStdString(lesson_.title));
    heading_->setText(QString::fromStdString(page().title));
    for (const std::string& name : page().outcomes) {
        const LessonQuestion* question = lesson_.question(name);
        if (!question) continue;
        const LessonProgress::Answer said = progress_.answers.value(QString::fromStdString(name));
        if (said.asked)
            addPoll(*column, name);
        else
            column->addWidget(outcomes_.emplace_back(new OutcomeView(*question, said, below_)));
    }
    if (page().question) addQuestion(*column);
    if (const auto& task = page().task; task && task->kind == LessonTask::Kind::Explain) {
        QLabel* ask = wrappedLabel(below_, "title");
        ask->setText(QString::fromStdString(task->ask));
        sentence_ = new QPlainTextEdit(progress_.sentences[progress_.page], below_);
        sentence_->setPlaceholderText(tr("In your own words"));
        sentence_->setAccessibleName(ask->text());
        sentence_->setTabChangesFocus(true);
        column->addWidget(ask);
        column->addWidget(sentence_);
        connect(sentence_, &QPlainTextEdit::textChanged, this, [this] {
            progress_.sentences[progress_.page] = sentence_->toPlainText();
            Q_EMIT sentenceChanged(sentence_->toPlainText());
            refresh();
        });
    }
    belowPlace_->addWidget(below_);
    below_->show();
    setTheme(theme_);
    Q_EMIT rebuilt();
}

bool LessonPane::awaitsAnswer() const {
    return page().question && !answer().settled();
}

bool LessonPane::awaitsTask() const {
    if (!page().task || progress_.done.contains(progress_.page)) return false;
    return page().task->kind != LessonTask::Kind::Explain ||
           progress_.sentences[progress_.page].trimmed().isEmpty();
}

void LessonPane::refresh() {
    const bool open = awaitsAnswer(), task = awaitsTask(),
               last = progress_.page + 1 == std::ssize(lesson_.pages);
    hint_->hide();
    const bool toDo = !open && page().task && page().task->kind != LessonTask::Kind::Explain;
    task_->setVisible(toDo);
    if (toDo)
        task_->setText((task ? QStringLiteral("▸ ") : QStringLiteral("✓ ")) +
                       QString::fromStdString(page().task->ask));
    back_->setEnabled(progress_.page > 0);
    place_->setText(tr("%1/%2").arg(progress_.page + 1).arg(lesson_.pages.size()));
    again_->setVisible(page().open.has_value());
    for (auto view = polls_.begin(); view != polls_.end(); ++view)
        if (const auto& asked = progress_.answers[view.key()].asked) {
            view.value()->present(asked->shown());
            view.value()->setCount(static_cast<int>(asked->votes.size()), respondents_.value_or(0));
        }
    const std::optional<PollRecord> asked = answer().asked;
    const bool votes = asked && !asked->votes.empty();
    poll_->setVisible(respondents_ && page().question && (votes || !asked));
    poll_->setText(asked ? tr("Ask again") : tr("Ask the class"));
    skip_->setVisible(open ? !votes : task);
    mainButton()->setText(open ? (asked ? tr("Reveal") : tr("Predict")) : last ? tr("Finish") : tr("Next"));
    mainButton()->setEnabled(!open ? !task : asked ? votes : !question_->answer().isEmpty());
}

void LessonPane::goOn() {
    if (awaitsAnswer() && !question_) return Q_EMIT revealWanted();
    if (awaitsAnswer()) return Q_EMIT answered(question_->answer());
    Q_EMIT pageWanted(progress_.page + 1);
}

void LessonPane::showForm(bool on) {
    form_->setChecked(on);
}

void LessonPane::focusTask() {
    // As if by a key: a number is selected, so that typing replaces it, and Space picks a choice.
    if (awaitsAnswer() && question_)
        question_->setFocus(Qt::ShortcutFocusReason);
    else if (sentence_)
        sentence_->setFocus(Qt::OtherFocusReason);
    else if (mainButton()->isEnabled())
        mainButton()->setFocus(Qt::OtherFocusReason);
    else
        setFocus(Qt::OtherFocusReason);  // Return leads on as soon as it can
}

void LessonPane::askForAnswer() {
    showHint(question_ ? tr("Make a prediction or skip the question before you run.")
                       : tr("Let the class answer and press Reveal before you run."));
    focusTask();
}

void LessonPane::showHint(const QString& text) {
    hint_->setText(text);
    hint_->show();
    scrollTo(hint_);
}

}  // namespace rondo::ui
