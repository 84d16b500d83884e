#include "ui/pages/course/lesson_screen.h"

#include <QApplication>
#include <QHBoxLayout>
#include <QKeyEvent>
#include <QPlainTextEdit>
#include <QScopedValueRollback>
#include <QTextBrowser>
#include <algorithm>
#include <array>
#include <utility>

#include "ui/kit/widgets.h"
#include "ui/pages/course/editor/page_strip.h"
#include "ui/pages/course/lesson_column.h"
#include "ui/pages/course/outcome_card.h"
#include "ui/pages/course/question_edit.h"

namespace rondo::ui {

using LessonStep = LessonPlayer::Step;

LessonScreen::LessonScreen(const Parts& parts, QWidget* parent)
    : Themed(parent),
      player_(parts.player),
      nextLesson_(parts.nextLesson),
      examples_(parts.examples),
      editor_(parts.editor),
      mode_(editor_ ? LessonMode::Editing : LessonMode::Studying),
      column_(new LessonColumn(parts.player, parts.glossary, this)),
      stage_(nullptr) {
    setObjectName(QStringLiteral("lessonScreen"));
    setAccessibleName(tr("Lesson"));
    setAttribute(Qt::WA_StyledBackground);
    setFocusPolicy(Qt::ClickFocus);
    makeButtons();
    stage_ = new LessonStage(parts.player, parts.live, parts.makeView, this);
    auto* row = new QHBoxLayout(this);
    row->setSizeConstraint(QLayout::SetNoConstraint);
    if (editor_) {
        row->addWidget(strip_ = new PageStrip(player_, *editor_, this));
        connect(strip_, &PageStrip::refused, this, &LessonScreen::refused);
        connect(column_, &LessonColumn::questionEditWanted, strip_, &PageStrip::editQuestion);
        connect(column_, &LessonColumn::pictureWanted, strip_, &PageStrip::askForPicture);
        connect(column_, &LessonColumn::remarked, this, &LessonScreen::refused);
    }
    row->addWidget(column_);
    row->addWidget(stage_, 1);
    connect(&player_, &LessonPlayer::changed, this, [this] {
        if (isVisible()) scale();
    });
    connect(qApp, &QApplication::focusChanged, this, [this](QWidget* old, QWidget* now) {
        if (old) old->removeEventFilter(this);
        if (now && now != this && isAncestorOf(now)) now->installEventFilter(this);
    });
}

void LessonScreen::makeButtons() {
    auto* row = new QHBoxLayout;
    row->setSpacing(6);
    row->addWidget(counter_ = styledLabel({}, TextStyle::Caption, column_));
    counter_->setObjectName(QStringLiteral("slideCounter"));
    const auto add = [&](const QString& text, ButtonStyle style, const char* name, auto action) {
        QPushButton* button = styledButton(text, style, column_);
        button->setObjectName(QLatin1String(name));
        button->setProperty("lessonAction", true);
        button->setFocusPolicy(Qt::TabFocus);
        row->addWidget(button, style == ButtonStyle::Primary ? 1 : 0);
        connect(button, &QPushButton::clicked, this, action);
        return button;
    };
    back_ = add(tr("Back"), ButtonStyle::Secondary, "lessonBack", [this] { player_.goTo(page_ - 1); });
    lab_ = add(tr("Open in Lab"), ButtonStyle::Link, "openInLab", [this] { Q_EMIT labWanted(); });
    skip_ = add(tr("Skip"), ButtonStyle::Link, "lessonSkip", [this] { player_.skip(); });
    stop_ = add(tr("Stop"), ButtonStyle::Link, "lessonStop", [this] { player_.advance(); });
    main_ = add({}, ButtonStyle::Primary, "lessonMain", [this] { pressMain(); });
    lab_->setToolTip(tr("Experiment with this page's settings. The lesson stays open in Course."));
    column_->addButtons(row);
}

void LessonScreen::setMode(LessonMode mode) {
    mode_ = mode;
    if (strip_) strip_->setVisible(mode == LessonMode::Editing);
    form_.clear();
    if (!isVisible()) return;
    scale();
    takeFocus();
}

QuestionEdit* LessonScreen::question() const {
    return stage_->question() ? stage_->question() : column_->question();
}

void LessonScreen::themeChanged() {
    if (isVisible()) scale();
}

void LessonScreen::resizeEvent(QResizeEvent*) {
    if (isVisible()) scale();
}

void LessonScreen::showEvent(QShowEvent*) {
    scale();
    takeFocus();
}

/// The strip takes room, and a short question or text has a whole slide to itself.
double LessonScreen::enlargement() const {
    constexpr std::size_t kMaxShortQuestion = 260, kMaxShortOptions = 4;
    const LessonPage& page = player_.page();
    if (mode_ == LessonMode::Editing) return 0.9;
    constexpr int kMaxShortLines = 10;
    if (mode_ != LessonMode::Studying && page.isWordsOnly() &&
        std::ranges::count(page.text, '\n') < kMaxShortLines &&
        page.title.size() + page.text.size() <= kMaxShortQuestion)
        return 1.4;
    if (mode_ == LessonMode::Studying || !page.question || page.view || page.code || player_.question()->poll)
        return 1;
    std::size_t letters = page.text.size() + page.question->ask.size();
    for (const std::string& option : page.question->options) letters += option.size();
    return letters <= kMaxShortQuestion && page.question->options.size() <= kMaxShortOptions ? 1.4 : 1;
}

void LessonScreen::scale() {
    // The type has these sizes in a window of 1366×768, and keeps its proportion to the page.
    constexpr double kPixels = 17, kProjectorPixels = 19, kWidth = 1340, kHeight = 650;
    const double factor = std::min(width() / kWidth, height() / kHeight);
    Theme scaled = theme();
    const double pixels = factor * (scaled.sparse ? kProjectorPixels : kPixels) * enlargement();
    scaled.fontPixels = std::max(Theme::light().fontPixels, static_cast<int>(pixels));
    if (scaled.name != scaled_.name || scaled.fontPixels != scaled_.fontPixels) {
        scaled_ = scaled;
        setStyleSheet(windowSheet(scaled));
        setTheme(*column_, scaled);
        setTheme(*stage_, scaled);
        form_.clear();
    }
    if (std::exchange(fittedTo_, size()) != size()) form_.clear();
    present();
}

/// Everything that decides which widgets the page has, and their fixed texts.
QString LessonScreen::form() const {
    const LessonProgress& progress = player_.progress();
    LessonPage page = player_.page();
    if (mode_ == LessonMode::Editing) page.title = page.text = {};  // their fields have them already
    QStringList parts = player_.obstacles() + player_.contradictions();
    parts << QString::number(progress.page) << QString::number(progress.done.contains(progress.page));
    for (const std::string& run : page.needs) parts << QString::number(player_.results().finished(run));
    for (const PageText& text : textsOf(page))
        if (!text.afterRun) parts << player_.plain(text.text);
    for (const std::string& takeaway : page.takeaways) parts << player_.plain(takeaway);
    for (const LessonOutcome& outcome : player_.outcomes())
        parts << verdictText(outcome) << outcome.reply << QString::number(outcome.result.size());
    if (page.question) {
        const auto answer = progress.answers.value(QString::fromStdString(page.question->name));
        parts << answer.given << QString::number(answer.settled())
              << QString::number(answer.asked.has_value());
        if (answer.asked && answer.settled()) parts << QString::number(answer.asked->votes.size());
    }
    return parts.join(u'\n');
}

/// Replacing widgets can resize the screen, which must then wait until they are complete.
void LessonScreen::present() {
    if (!isVisible() || isRebuilding_) return;
    for (QString now = form(); form_ != now; now = form()) {
        form_ = now;
        const QScopedValueRollback rebuilding(isRebuilding_, true);
        rebuild();
    }
    column_->refresh();
    stage_->refresh();
    refreshButtons();
}

void LessonScreen::rebuild() {
    const bool samePage = std::exchange(page_, player_.progress().page) == player_.progress().page;
    const AnswerValues entered = samePage && question() ? question()->value() : AnswerValues();
    QWidget* const focus = window()->focusWidget();
    const bool focused = (this == focus || isAncestorOf(focus)) && !(strip_ && strip_->isAncestorOf(focus));
    if (focused) setFocus();
    warned_ = false;
    column_->showHint({});
    stage_->rebuild(theme(), mode_);
    stage_->setVisible(!stage_->isEmpty());
    refreshButtons();
    arrangeCards();
    fitColumn();
    if (QuestionEdit* edit = question()) {
        if (!entered.empty()) edit->setValue(entered);
        connect(edit, &QuestionEdit::changed, this, &LessonScreen::refreshButtons);
    }
    if (focused) takeFocus();
}

/// A student's last page needs the column, to hand in the work.
bool LessonScreen::showsOnlySlide() const {
    const bool isLast = page_ + 1 == std::ssize(player_.lesson().pages);
    return player_.page().isSlide() && !(mode_ == LessonMode::Studying && isLast);
}

/// A slide takes the column's room. Only a student gets its buttons, below the slide.
void LessonScreen::arrangeCards() {
    const bool isSlide = showsOnlySlide(), studies = mode_ == LessonMode::Studying;
    int gap = scaled_.sparse ? scaled_.space(1) + 2 : scaled_.space(2);
    if (isSlide && !studies && mode_ != LessonMode::Editing) gap = 0;
    layout()->setContentsMargins(gap, gap, gap, gap);
    layout()->setSpacing(gap);
    static_cast<QBoxLayout*>(layout())->setDirection(isSlide && studies ? QBoxLayout::BottomToTop
                                                                        : QBoxLayout::LeftToRight);
    column_->setVisible(!isSlide || studies);
}

void LessonScreen::setColumnType(int percent) {
    if (std::exchange(columnTypePercent_, percent) == 100 && percent == 100) return;
    Theme smaller = scaled_;
    smaller.fontPixels = scaled_.fontPixels * percent / 100;
    column_->setStyleSheet(percent == 100 ? QString() : windowSheet(smaller));
    setTheme(*column_, smaller);
}

/// Content that is too long moves closer together and gets smaller cards. If that is not enough, its controls
/// move under the picture, and then the column widens. An audience cannot scroll, so it then gets smaller
/// type, and at last further sheets.
void LessonScreen::fitColumn() {
    setColumnType(100);
    if (showsOnlySlide()) {
        column_->setMinimumWidth(0);
        column_->setMaximumWidth(QWIDGETSIZE_MAX);
        return column_->rebuild({.onlyButtons = true});
    }
    const int usual = scaled_.space(stage_->isEmpty() ? 150 : scaled_.sparse ? 76 : 74);
    const auto fitsInto = [this](int pixels) {
        const int room = width() - (mode_ == LessonMode::Editing ? strip_->width() : 0);
        const bool fills = mode_ == LessonMode::Editing && stage_->isEmpty();
        column_->setFixedWidth(fills ? room - 3 * layout()->spacing()
                                     : std::min(pixels, room * 9 / (stage_->isEmpty() ? 10 : 20)));
        layout()->invalidate();
        layout()->activate();
        return std::ranges::any_of(std::array{5, 4, 3, 2}, [this](int steps) {
            column_->setSpacing(scaled_.space(steps));
            return column_->overflow() == 0;
        });
    };
    LessonColumn::Content content{
        .controls = !player_.page().controls.empty() && mode_ != LessonMode::Printing,
        .curves = !stage_->showsCurves(),
        .nextLesson = nextLesson_,
        .examples = examples_,
        .mode = mode_,
        .editor = editor_,
        .pictures = !player_.page().pictures.empty() && !stage_->showsFiles()};
    const auto fitsWithSomeCards = [&] {
        return std::ranges::any_of(std::array{false, true}, [&](bool compact) {
            content.compact = compact;
            column_->rebuild(content);
            return fitsInto(usual);
        });
    };
    if (fitsWithSomeCards()) return;
    if (std::exchange(content.controls, false)) {
        stage_->addControls();
        if (fitsWithSomeCards()) return;
    }
    for (const int percent : {108, 116, 124})
        if (fitsInto(usual * percent / 100)) return;
    if (mode_ == LessonMode::Studying || mode_ == LessonMode::Editing) return;
    for (const int percent : {100, 88, 76}) {
        setColumnType(percent);
        column_->rebuild(content);
        if (fitsInto(width())) return;
    }
    column_->splitIntoSheets();
}

void LessonScreen::refreshCounter() {
    QString text = tr("%1 / %2").arg(page_ + 1).arg(player_.lesson().pages.size());
    const auto isSimulated = [this](const std::string& run) {
        const Experiment& settings = player_.results().settings(run);
        return settings.cluster() || settings.run().spec().runOn == RunOn::Virtual;
    };
    if (const auto& view = player_.page().view;
        mode_ == LessonMode::Printing && view && std::ranges::all_of(view->runs, isSimulated))
        text = tr("%1 · All times are simulated").arg(text);
    counter_->setText(text);
    counter_->setVisible(mode_ == LessonMode::Presenting || mode_ == LessonMode::Printing);
}

void LessonScreen::refreshButtons() {
    refreshCounter();
    const LessonStep step = player_.step();
    const auto text = [&] {
        switch (step) {
            case LessonStep::Predict:
                if (passesQuestion()) return tr("Next");
                return player_.page().question->awaitsRun ? tr("Predict and run") : tr("Predict");
            case LessonStep::Vote:
                return tr("Reveal votes");
            case LessonStep::Apply:
                return tr("Apply setting");
            case LessonStep::Run:
                return player_.obstacles().isEmpty() ? tr("Run") : tr("Prepare");
            case LessonStep::Inject:
                return tr("Inject fault");
            case LessonStep::Running:
                return tr("Running…");
            case LessonStep::Next:
                return tr("Next");
            case LessonStep::Finish:
                break;
        }
        return tr("Finish");
    };
    const bool done = step == LessonStep::Next || step == LessonStep::Finish;
    const bool last = page_ + 1 == std::ssize(player_.lesson().pages);
    main_->setText(text());
    const bool hasVotes =
        step == LessonStep::Vote && !player_.progress()
                                         .answers.value(QString::fromStdString(player_.page().question->name))
                                         .asked->votes.empty();
    main_->setEnabled(step == LessonStep::Predict
                          ? passesQuestion() || (question() && !question()->value().empty())
                      : step == LessonStep::Vote ? hasVotes
                                                 : step != LessonStep::Running);
    back_->setEnabled(page_ > 0);
    const bool edits = mode_ == LessonMode::Editing, prints = mode_ == LessonMode::Printing;
    back_->setVisible(!edits && !prints);
    main_->setVisible(!prints && (!edits || step == LessonStep::Run));
    // The pages of a course are all about its runs, but a lecture's slides and words are not.
    const bool hasRun =
        player_.page().view || !player_.lesson().group.empty() || !player_.page().needs.empty();
    lab_->setVisible(edits ? player_.page().view && step != LessonStep::Running
                           : done && hasRun && mode_ == LessonMode::Studying);
    lab_->setText(player_.labSettings().cluster() ? tr("Open in Cluster") : tr("Open in Lab"));
    stop_->setVisible(step == LessonStep::Running);
    skip_->setVisible(!edits && !prints && !passesQuestion() && !done && !hasVotes &&
                      step != LessonStep::Running && (!last || player_.page().question));
}

/// A presenter without a class asks for a show of hands, and enters no answer.
bool LessonScreen::passesQuestion() const {
    return mode_ == LessonMode::Presenting && player_.step() == LessonStep::Predict &&
           player_.page().question->revealedOn && (!question() || question()->value().empty());
}

void LessonScreen::takeFocus() {
    if (mode_ == LessonMode::Editing) return strip_->takeFocus();
    if (mode_ == LessonMode::Presenting) return setFocus();
    if (QuestionEdit* edit = question()) return edit->setFocus(Qt::OtherFocusReason);
    auto* explanation = column_->findChild<QPlainTextEdit*>();
    explanation ? explanation->setFocus() : setFocus();
}

void LessonScreen::pressMain() {
    if (column_->turnSheet(true)) return;
    const LessonStep step = player_.step();
    if (passesQuestion()) return player_.skip();
    if (step == LessonStep::Finish && mode_ != LessonMode::Studying) return Q_EMIT presentationFinished();
    if (step != LessonStep::Predict) {
        if (step == LessonStep::Vote || step == LessonStep::Run) stage_->showVotes(step == LessonStep::Vote);
        return player_.advance();
    }
    player_.answer(question()->value());
    if (player_.step() == LessonStep::Run) player_.advance();
}

void LessonScreen::startRun() {
    const LessonStep step = player_.step();
    if (step == LessonStep::Run) pressMain();
    if (step == LessonStep::Predict)
        column_->showHint(tr("Make a prediction or skip the question before you run."));
    if (step == LessonStep::Vote)
        column_->showHint(tr("Let the class vote and reveal the votes before you run."));
}

void LessonScreen::goBack() {
    if (!stage_->narrate(false) && !column_->turnSheet(false)) player_.goTo(page_ - 1);
}

void LessonScreen::goForward() {
    if (mode_ == LessonMode::Editing) return player_.goTo(page_ + 1);
    if (column_->turnSheet(true)) return;
    const bool isDone = player_.step() == LessonStep::Next || player_.step() == LessonStep::Finish;
    if (isDone && stage_->narrate(true)) return;
    if (mode_ == LessonMode::Presenting && player_.step() == LessonStep::Finish) return;
    if (main_->isEnabled()) return pressMain();
    if (player_.step() == LessonStep::Running) return;
    if (std::exchange(warned_, true)) return player_.skip();
    column_->showHint(player_.step() == LessonStep::Vote
                          ? tr("Nobody has voted yet. Press the key again to skip.")
                          : tr("Make a prediction, or press the key again to skip."));
}

/// The page keys always turn the page. The arrow keys do unless the focused widget needs them.
bool LessonScreen::turnsPage(const QWidget& focused, const QKeyEvent& key) const {
    if ((key.modifiers() & ~Qt::KeypadModifier) != Qt::NoModifier) return false;
    if (key.key() == Qt::Key_PageUp || key.key() == Qt::Key_PageDown) return true;
    if (key.key() == Qt::Key_Space) return &focused == this;
    const bool types = focused.inherits("QLineEdit") || focused.inherits("QAbstractSpinBox") ||
                       focused.inherits("QPlainTextEdit");
    if (mode_ == LessonMode::Presenting && !types)
        return key.key() >= Qt::Key_Left && key.key() <= Qt::Key_Down;
    if (key.key() != Qt::Key_Left && key.key() != Qt::Key_Right) return false;
    if (const auto* text = qobject_cast<const QPlainTextEdit*>(&focused)) return text->document()->isEmpty();
    return &focused == this || qobject_cast<const QPushButton*>(&focused) ||
           qobject_cast<const QTextBrowser*>(&focused);
}

void LessonScreen::mousePressEvent(QMouseEvent* event) {
    if (mode_ == LessonMode::Presenting && showsOnlySlide() && event->button() == Qt::LeftButton)
        return pressMain();
    QWidget::mousePressEvent(event);
}

bool LessonScreen::event(QEvent* event) {
    if (event->type() == QEvent::ShortcutOverride && eventFilter(this, event)) return true;
    return QWidget::event(event);
}

bool LessonScreen::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::KeyPress && event->type() != QEvent::ShortcutOverride) return false;
    auto* key = static_cast<QKeyEvent*>(event);
    if (!turnsPage(*static_cast<QWidget*>(watched), *key)) return false;
    key->accept();
    if (event->type() == QEvent::ShortcutOverride || key->isAutoRepeat()) return true;
    key->key() == Qt::Key_PageUp || key->key() == Qt::Key_Left || key->key() == Qt::Key_Up ? goBack()
                                                                                           : goForward();
    return true;
}

void LessonScreen::keyPressEvent(QKeyEvent* event) {
    if (hasFocus() && eventFilter(this, event)) return;
    if (event->key() != Qt::Key_Return && event->key() != Qt::Key_Enter) return QWidget::keyPressEvent(event);
    if (event->isAutoRepeat()) return;
    auto* focused = qobject_cast<QPushButton*>(focusWidget());
    if (focused || !main_->isHidden()) (focused ? focused : main_)->click();
}

}  // namespace rondo::ui
