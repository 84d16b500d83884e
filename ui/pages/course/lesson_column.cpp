#include "ui/pages/course/lesson_column.h"

#include <QBoxLayout>
#include <QMenu>
#include <QPlainTextEdit>
#include <QScrollArea>
#include <QScrollBar>
#include <algorithm>

#include "engine/base/plain_number.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/quoted_text.h"
#include "ui/kit/widgets.h"
#include "ui/pages/course/editor/lecture_editor.h"
#include "ui/pages/course/editor/typed_field.h"
#include "ui/pages/course/lesson_text.h"
#include "ui/pages/course/outcome_card.h"
#include "ui/pages/course/pictures/picture_row.h"
#include "ui/pages/course/question_edit.h"
#include "ui/pages/course/trial_controls.h"

namespace rondo::ui {

LessonColumn::LessonColumn(LessonPlayer& player, const Glossary& glossary, QWidget* parent)
    : Themed(parent),
      player_(player),
      glossary_(glossary),
      card_(new QVBoxLayout(this)),
      scroll_(new QScrollArea(this)) {
    setSurface(*this, Surface::Card);
    scroll_->setObjectName(QStringLiteral("lessonScroll"));
    scroll_->setAccessibleName(tr("Lesson page"));
    scroll_->setWidgetResizable(true);
    scroll_->setFrameShape(QFrame::NoFrame);
    scroll_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    card_->addWidget(scroll_, 1);
    hint_ = addLabel({}, TextStyle::Caption, *card_);
    hint_->setObjectName(QStringLiteral("lessonHint"));
    hint_->setProperty("problem", true);
    hint_->hide();
}

void LessonColumn::addButtons(QLayout* row) {
    card_->addLayout(row);
}

void LessonColumn::rebuild(const Content& content) {
    question_ = nullptr;
    controls_ = nullptr;
    const int padding = theme().space(theme().sparse ? 3 : 4);
    card_->setContentsMargins(padding, padding, padding, theme().space(theme().sparse ? 2 : 3));
    card_->setSpacing(theme().space(2));
    sheetTops_.clear();
    scroll_->setWidgetResizable(true);
    scroll_->setVerticalScrollBarPolicy(Qt::ScrollBarAsNeeded);
    scroll_->setVisible(!content.onlyButtons);
    if (content.onlyButtons) card_->setContentsMargins(padding, theme().space(1), padding, theme().space(1));
    // The old content may be in the middle of the click that led here.
    if (QWidget* old = scroll_->takeWidget()) old->deleteLater();
    auto* body = new QWidget;
    body->setObjectName(QStringLiteral("lessonBody"));
    body->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    body_ = new QVBoxLayout(body);
    body_->setContentsMargins(0, 0, 0, 0);
    scroll_->setWidget(body);
    body->hide();
    if (content.onlyButtons) return;

    const LessonPage& page = player_.page();
    const bool edits = content.mode == LessonMode::Editing;
    edits ? addTypedWords(*content.editor) : addWords();
    if (content.pictures) {
        auto* pictures = new PictureRow(player_.lesson(), page, body);
        pictures->setFixedHeight(theme().space(40));
        body_->addWidget(pictures);
    }
    if (edits) addPictureButtons(*content.editor);
    for (const LessonOutcome& outcome : player_.outcomes())
        body_->addWidget(new OutcomeCard(outcome, {content.curves, content.compact}, theme(), body));
    if (const QStringList warnings = player_.obstacles() + player_.contradictions(); !warnings.isEmpty())
        addLabel(warnings.join(u'\n'), TextStyle::Caption, addWell(true))->setProperty("problem", true);
    if (page.question) edits ? addEditableQuestion() : addQuestion(content.compact);
    addTakeaways();
    if (page.task) addTask();
    addPapers();
    if (content.controls)
        body_->addWidget(controls_ = new TrialControls(player_, Qt::Vertical, theme(), body));
    for (const std::string& control : edits ? page.withheldControls : std::vector<std::string>())
        addLabel(tr("The control “%1” is hidden, because it would show the answer to a question.")
                     .arg(QString::fromStdString(control)),
                 TextStyle::Caption, *body_);
    body_->addStretch(1);
    if (&page == &player_.lesson().pages.back() && content.mode == LessonMode::Studying) addEnding(content);
    body->show();
}

void LessonColumn::addWords() {
    addLabel(player_.plain(player_.page().title), TextStyle::Heading, *body_)
        ->setObjectName(QStringLiteral("pageTitle"));
    body_->addWidget(makeText(player_.page().text));
}

/// Each key is saved. A text that is refused stays in its field, with the reason, until the field is left.
void LessonColumn::addTypedWords(LectureEditor& editor) {
    const int page = player_.progress().page;
    for (const bool isTitle : {true, false}) {
        const auto saved = [this, page, isTitle] {
            const LessonPage& own = player_.lesson().pages[static_cast<std::size_t>(page)];
            return QString::fromStdString(isTitle ? lineAsTyped(own.title) : textAsTyped(own.text));
        };
        auto* field = new TypedField(isTitle ? TypedField::Part::Title : TypedField::Part::Text, saved(),
                                     body_->parentWidget());
        body_->addWidget(field);
        connect(field, &TypedField::textChanged, this, [this, &editor, field, page, isTitle] {
            if (!field->hasFocus()) return;
            showHint(isTitle ? editor.setTitle(page, field->toPlainText())
                             : editor.setText(page, field->toPlainText()));
        });
        const auto followCaret = [this, field] {
            if (!field->hasFocus() || !scroll_->isAncestorOf(field)) return;
            const QRect caret = field->cursorRect();
            const QPoint place = field->viewport()->mapTo(scroll_->widget(), caret.center());
            scroll_->ensureVisible(place.x(), place.y(), 0, caret.height());
        };
        connect(field, &TypedField::caretMoved, field, followCaret);
        connect(field, &TypedField::left, this, [this, &editor, field, saved] {
            editor.endTyping();
            if (!hint_->isHidden()) field->setPlainText(saved());
        });
    }
}

void LessonColumn::addPictureButtons(LectureEditor& editor) {
    const int page = player_.progress().page;
    auto* row = new QHBoxLayout;
    body_->addLayout(row);
    const auto add = [&](const QString& text) {
        QPushButton* button = styledButton(text, ButtonStyle::Link);
        row->addWidget(button);
        return button;
    };
    if (const std::vector<ViewChoice> views = editor.lecture().viewsFor(page); views.size() > 1) {
        QPushButton* button = add(tr("Change the view"));
        auto* menu = new QMenu(button);
        for (const ViewChoice& view : views) {
            QAction* action =
                menu->addAction(QString::fromStdString(view.label), this, [this, &editor, page, view] {
                    QStringList sentences;
                    if (const QString why = editor.setView(page, view, sentences); !why.isEmpty())
                        sentences << why;
                    if (!sentences.isEmpty()) Q_EMIT remarked(sentences.join(u' '));
                });
            action->setCheckable(view.isCurrent);
            action->setChecked(view.isCurrent);
            action->setEnabled(!view.isCurrent);
        }
        connect(button, &QPushButton::clicked, menu,
                [button, menu] { menu->popup(button->mapToGlobal(button->rect().bottomLeft())); });
    }
    if (player_.page().pictures.empty()) {
        connect(add(tr("Add a picture…")), &QPushButton::clicked, this, &LessonColumn::pictureWanted);
    } else {
        const QString text =
            player_.page().pictures.size() == 1 ? tr("Remove picture") : tr("Remove pictures");
        connect(add(text), &QPushButton::clicked, this, [this, &editor, page] {
            if (const QString why = editor.removePictures(page); !why.isEmpty()) Q_EMIT remarked(why);
        });
    }
    row->addStretch();
}

/// The right answer is left to the dialog, since the window may be on a projector.
void LessonColumn::addEditableQuestion() {
    const Question question = player_.question()->question;
    QVBoxLayout& well = addPoll(question);
    if (!question.hasOptions())
        addLabel(tr("A number from %1 to %2 %3")
                     .arg(QString::fromStdString(plainNumber(question.low)),
                          QString::fromStdString(plainNumber(question.high)),
                          QString::fromStdString(question.unit))
                     .trimmed(),
                 TextStyle::Body, well);
    if (const int page = player_.lesson().pageOfOutcome(player_.page().question->name); page != kNone)
        addLabel(tr("The page “%1” reveals the answer.")
                     .arg(QString::fromStdString(
                         withoutQuotes(player_.lesson().pages[static_cast<std::size_t>(page)].title))),
                 TextStyle::Caption, *body_);
    QPushButton* edit = styledButton(tr("Edit the question…"), ButtonStyle::Secondary);
    body_->addWidget(edit, 0, Qt::AlignLeft);
    connect(edit, &QPushButton::clicked, this, &LessonColumn::questionEditWanted);
}

void LessonColumn::refresh() {
    if (controls_) controls_->refresh();
}

void LessonColumn::setSpacing(int pixels) {
    body_->setSpacing(pixels);
}

int LessonColumn::overflow() {
    card_->invalidate();
    card_->activate();
    body_->invalidate();
    return std::max(0, body_->totalHeightForWidth(scroll_->width()) - scroll_->height());
}

/// A sheet ends between two lines of the text, or between two other parts.
void LessonColumn::splitIntoSheets() {
    const int room = std::max(1, scroll_->height()), all = room + overflow();
    QWidget& body = *scroll_->widget();
    scroll_->setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    scroll_->setWidgetResizable(false);
    body.resize(scroll_->width(), all + room);  // so that the last sheet can begin at the top
    body_->activate();
    std::vector<QRect> parts;
    for (const QWidget* part : body.findChildren<QWidget*>(Qt::FindDirectChildrenOnly)) {
        const auto* text = qobject_cast<const LessonText*>(part);
        if (!text) parts.push_back(part->geometry());
        for (const QRect line : text ? text->lineBoxes() : std::vector<QRect>())
            parts.push_back(line.translated(part->pos()));
    }
    std::ranges::sort(parts, std::greater(), &QRect::top);
    sheetTops_ = {0};
    while (sheetTops_.back() + room < all) {
        int cut = sheetTops_.back() + room;
        for (const QRect part : parts)
            if (part.top() < cut && cut <= part.bottom() && part.top() > sheetTops_.back()) cut = part.top();
        sheetTops_.push_back(cut);
    }
    sheetTops_.push_back(sheetTops_.back() + room);
    sheet_ = 0;
    showSheet();
}

void LessonColumn::showSheet() {
    const int top = sheetTops_[sheet_];
    // A line that touches the mask would be in a PDF's text twice.
    scroll_->widget()->setMask(QRect(0, top, scroll_->width(), sheetTops_[sheet_ + 1] - top - 2));
    scroll_->verticalScrollBar()->setValue(top);
}

bool LessonColumn::turnSheet(bool forwards) {
    if (sheetTops_.empty() || (forwards ? sheet_ + 2 >= sheetTops_.size() : sheet_ == 0)) return false;
    sheet_ = forwards ? sheet_ + 1 : sheet_ - 1;
    showSheet();
    return true;
}

void LessonColumn::showHint(const QString& text) {
    hint_->setText(text);
    hint_->setVisible(!text.isEmpty());
}

QLabel* LessonColumn::addLabel(const QString& text, TextStyle style, QBoxLayout& column) {
    QLabel* label = styledLabel(text, style);
    label->setWordWrap(true);
    column.addWidget(label);
    return label;
}

QWidget* LessonColumn::makeText(const std::string& text) {
    auto* view = new LessonText(glossary_, body_->parentWidget());
    view->present(player_.markdown(text), theme());
    connect(view, &LessonText::termChosen, this, &LessonColumn::termChosen);
    return view;
}

QVBoxLayout& LessonColumn::addWell(bool warning) {
    QFrame* well = surfaceFrame(warning ? Surface::Warning : Surface::Well);
    body_->addWidget(well);
    auto* column = new QVBoxLayout(well);
    const int padding = theme().space(theme().sparse ? 2 : 3);
    column->setContentsMargins(padding, padding, padding, padding);
    column->setSpacing(theme().space(1));
    return *column;
}

void LessonColumn::addQuestion(bool compact) {
    LessonOutcome outcome = *player_.question();
    const QString name = QString::fromStdString(player_.page().question->name);
    if (player_.progress().answers.value(name).settled()) {
        outcome.result.clear();  // a later page shows the outcome
        outcome.correct.reset();
        return body_->addWidget(
            new OutcomeCard(outcome, {.compact = compact}, theme(), body_->parentWidget()));
    }
    if (outcome.poll) return void(addPoll(outcome.question));
    if (outcome.question.kind == Question::Kind::Curve) return;
    body_->addWidget(question_ = new QuestionEdit(outcome.question));
}

QVBoxLayout& LessonColumn::addPoll(const Question& question) {
    QVBoxLayout& well = addWell();
    addLabel(QString::fromStdString(question.ask), TextStyle::Title, well);
    for (const std::string& option : question.options) {
        auto* row = new QHBoxLayout;
        well.addLayout(row);
        row->addWidget(styledLabel(QStringLiteral("•"), TextStyle::Body), 0, Qt::AlignTop);
        addLabel(QString::fromStdString(option), TextStyle::Body, *row);
        row->setStretch(1, 1);
    }
    return well;
}

void LessonColumn::addTask() {
    const LessonTask& task = *player_.page().task;
    const QString ask = player_.plain(task.ask);
    if (task.kind != LessonTask::Kind::Explain) {
        // The main button says "Run" itself.
        if (ask.isEmpty() || (task.kind == LessonTask::Kind::Run && player_.page().question)) return;
        const auto finished = [this](const std::string& run) { return player_.results().finished(run); };
        const bool done = task.kind == LessonTask::Kind::Run
                              ? std::ranges::all_of(player_.page().needs, finished)
                              : player_.progress().done.contains(player_.progress().page);
        addLabel(done ? QStringLiteral("✓ ") + ask : ask, TextStyle::Title, *body_)
            ->setProperty("muted", done);
        if (task.kind == LessonTask::Kind::Fault && !done)
            addLabel(tr("Press Run, and then Inject fault."), TextStyle::Caption, *body_);
        return;
    }
    addLabel(ask, TextStyle::Title, *body_);
    auto* explanation = new QPlainTextEdit(player_.progress().sentences.value(player_.progress().page));
    explanation->setObjectName(QStringLiteral("explanation"));
    explanation->setAccessibleName(ask);
    explanation->setPlaceholderText(tr("Explain it in your own words."));
    explanation->setTabChangesFocus(true);
    explanation->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Ignored);
    explanation->setMinimumHeight(theme().space(16));
    explanation->setMaximumHeight(theme().space(40));
    body_->addWidget(explanation, 100);
    connect(explanation, &QPlainTextEdit::textChanged, this,
            [this, explanation] { player_.explain(explanation->toPlainText()); });
}

void LessonColumn::addTakeaways() {
    int number = 0;
    for (const std::string& takeaway : player_.page().takeaways) {
        QLabel* badge = styledLabel(QString::number(++number), TextStyle::Caption);
        badge->setObjectName(QStringLiteral("takeawayNumber"));
        badge->setAlignment(Qt::AlignCenter);
        badge->setFixedSize(theme().space(5), theme().space(5));
        auto* row = new QHBoxLayout;
        row->setSpacing(theme().space(2));
        body_->addLayout(row);
        row->addWidget(badge, 0, Qt::AlignTop);
        row->addWidget(makeText(takeaway), 1);
    }
}

void LessonColumn::addPapers() {
    const std::vector<std::string>& papers = player_.page().papers;
    if (papers.empty()) return;
    auto* column = new QVBoxLayout;
    column->setSpacing(theme().space(1));
    body_->addLayout(column);
    addLabel(papers.size() == 1 ? tr("The paper") : tr("The papers"), TextStyle::Section, *column);
    for (const std::string& paper : papers) column->addWidget(makeText(paper));
}

QWidget* LessonColumn::makeExamplesButton(const QStringList& questions) {
    QPushButton* button = styledButton(tr("Examples"), ButtonStyle::Link);
    button->setObjectName(QStringLiteral("lessonExamples"));
    button->setFocusPolicy(Qt::TabFocus);
    auto* menu = new QMenu(button);
    for (int i = 0; i < questions.size(); ++i)
        menu->addAction(questions[i], this, [this, i] { Q_EMIT exampleWanted(i); });
    connect(button, &QPushButton::clicked, menu,
            [button, menu] { menu->popup(button->mapToGlobal(button->rect().bottomLeft())); });
    return button;
}

void LessonColumn::addEnding(const Content& content) {
    QVBoxLayout& well = addWell();
    auto* row = new QHBoxLayout;
    row->setSpacing(theme().space(2));
    const auto addButton = [&](const QString& text, const char* name, void (LessonColumn::*signal)()) {
        QPushButton* button = styledButton(text, ButtonStyle::Secondary);
        button->setObjectName(QLatin1String(name));
        button->setFocusPolicy(Qt::TabFocus);
        row->addWidget(button);
        connect(button, &QPushButton::clicked, this, signal);
    };
    addLabel(tr("Save your work to hand it in:"), TextStyle::Caption, *row);
    row->setStretch(0, 1);
    if (!content.examples.isEmpty()) row->addWidget(makeExamplesButton(content.examples));
    well.addLayout(row);
    row = new QHBoxLayout;
    row->setSpacing(theme().space(2));
    addButton(tr("Worksheet…"), "saveWorksheet", &LessonColumn::worksheetWanted);
    addButton(tr("Answers…"), "saveAnswers", &LessonColumn::answersWanted);
    well.addLayout(row);
    if (content.nextLesson.isEmpty()) return;
    row = new QHBoxLayout;
    row->setSpacing(theme().space(2));
    addLabel(tr("Up next: %1").arg(content.nextLesson), TextStyle::Caption, *row);
    row->setStretch(0, 1);
    addButton(tr("Next lesson"), "nextLesson", &LessonColumn::nextLessonWanted);
    well.addLayout(row);
}

}  // namespace rondo::ui
