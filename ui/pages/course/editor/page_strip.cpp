#include "ui/pages/course/editor/page_strip.h"

#include <QApplication>
#include <QBoxLayout>
#include <QDropEvent>
#include <QFileDialog>
#include <QGridLayout>
#include <QMouseEvent>
#include <QScrollArea>
#include <QTimer>
#include <algorithm>

#include "engine/lessons/quoted_text.h"
#include "ui/kit/widgets.h"
#include "ui/pages/course/editor/page_tile.h"
#include "ui/pages/course/editor/question_dialog.h"
#include "ui/pages/document_files.h"

namespace rondo::ui {

namespace {

PageTile::Sketch sketchOfPage(const LessonPage& page, LessonPlayer& player) {
    if (page.question) return QStringLiteral("?");
    if (!page.view && !page.pictures.empty()) return PictureFile(player.lesson(), page.pictures.front());
    if (page.isWordsOnly()) return QStringLiteral("Aa");
    const RunSpec& spec =
        player.results().settings(page.view ? page.view->runs.back() : page.run).run().spec();
    if (!spec.cluster.sites.empty()) return ThumbnailSubject{QStringLiteral("runs/ring-order")};
    if (traitsOf(spec).collective == Collective::Ring && !traitsOf(spec).shardsModel())
        return ThumbnailSubject{QStringLiteral("runs/first-run")};
    return thumbnailResembling({&spec, 1});
}

QString titleInStrip(const LessonPage& page) {
    QString title = QString::fromStdString(withoutQuotes(page.title));
    if (!page.question || page.title != kQuestionTitle) return title;
    return title + QStringLiteral(": ") + QString::fromStdString(withoutQuotes(page.question->ask));
}

}  // namespace

PageStrip::PageStrip(LessonPlayer& player, LectureEditor& editor, QWidget* parent)
    : Themed(parent), player_(player), editor_(editor), scroll_(new QScrollArea(this)) {
    setSurface(*this, Surface::Card);
    setAccessibleName(tr("Pages of the lecture"));
    auto* body = new QWidget;
    body->setObjectName(QStringLiteral("lessonBody"));
    auto* list = new QVBoxLayout(body);
    list->setContentsMargins(0, 3, 0, 3);
    list->setSpacing(4);
    for (const LessonPage& page : player.lesson().pages) {
        list->addWidget(tiles_.emplace_back(new PageTile(sketchOfPage(page, player), body)));
        tiles_.back()->installEventFilter(this);
    }
    list->addStretch();
    dropLine_ = new QFrame(body);
    dropLine_->setObjectName(QStringLiteral("dropLine"));
    dropLine_->hide();
    scroll_->setWidget(body);
    scroll_->setWidgetResizable(true);
    scroll_->setFrameShape(QFrame::NoFrame);
    scroll_->setFocusPolicy(Qt::NoFocus);
    scroll_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);

    auto* column = new QVBoxLayout(this);
    column->addWidget(scroll_, 1);
    column->addLayout(makeButtons());
    parent->setAcceptDrops(true);
    parent->installEventFilter(this);
    connect(&player, &LessonPlayer::changed, this, &PageStrip::refresh);
    refresh();
}

QLayout* PageStrip::makeButtons() {
    auto* grid = new QGridLayout;
    const auto add = [&](const QString& text, const QString& tip, ButtonStyle style, auto action) {
        QPushButton* button = styledButton(text, style, this);
        button->setToolTip(tip);
        connect(button, &QPushButton::clicked, this, action);
        return button;
    };
    const auto addSlides = [this] {
        const QString file = askForFile(tr("Add slides"), tr("Slides (*.pdf)"));
        if (!file.isEmpty()) report(editor_.addSlides(shownPage() + 1, file));
    };
    const auto replaceSlides = [this] {
        const QString file = askForFile(tr("Replace the slides"), tr("Slides (*.pdf)"));
        if (!file.isEmpty()) report(editor_.replaceSlides(shownPage(), file));
    };
    grid->addWidget(
        add(tr("Add slides…"), tr("Add the pages of a PDF after this page. You can also drop it here."),
            ButtonStyle::Secondary, addSlides),
        0, 0);
    grid->addWidget(
        add(tr("+ Page"), tr("Add a page for a text or a picture after this page"), ButtonStyle::Secondary,
            [this] { report(editor_.addTextPage(shownPage() + 1, tr("New page"))); }),
        0, 1);
    grid->addWidget(add(tr("+ Question"), tr("Add a question after this page"), ButtonStyle::Secondary,
                        &PageStrip::addQuestion),
                    1, 0);
    grid->addWidget(add(tr("Delete page"), tr("Delete this page. Undo (Ctrl+Z) brings it back."),
                        ButtonStyle::Link, [this] { report(editor_.removePage(shownPage())); }),
                    1, 1);
    replace_ = add(tr("Replace the slides…"),
                   tr("Choose a newer version of this PDF. The other pages keep their places."),
                   ButtonStyle::Link, replaceSlides);
    QLabel* hint = styledLabel(tr("To add a run, set it up in the Lab, and press Add to lecture."),
                               TextStyle::Caption, this);
    hint->setWordWrap(true);
    hint_ = hint;
    for (QWidget* part : {hint_, replace_}) {
        QSizePolicy policy = part->sizePolicy();
        policy.setRetainSizeWhenHidden(true);
        part->setSizePolicy(policy);
        grid->addWidget(part, 2, 0, 1, 2);
    }
    return grid;
}

void PageStrip::themeChanged() {
    setFixedWidth(theme().space(theme().sparse ? 58 : 76));
    layout()->setContentsMargins(theme().space(2), theme().space(2), theme().space(2), theme().space(2));
}

void PageStrip::showEvent(QShowEvent* /*event*/) {
    QTimer::singleShot(0, this, &PageStrip::refresh);  // the tiles have their places by then
}

void PageStrip::takeFocus() {
    tiles_[static_cast<std::size_t>(shownPage())]->setFocus();
}

void PageStrip::refresh() {
    const bool hadFocus = std::ranges::any_of(tiles_, &QWidget::hasFocus);
    for (std::size_t page = 0; page < tiles_.size(); ++page) {
        const bool isShown = std::cmp_equal(page, shownPage());
        tiles_[page]->setTitle(titleInStrip(player_.lesson().pages[page]));
        tiles_[page]->setChecked(isShown);
        tiles_[page]->setFocusPolicy(isShown ? Qt::StrongFocus : Qt::ClickFocus);
        if (isShown && !pressedAt_) scroll_->ensureWidgetVisible(tiles_[page], 0, theme().space(2));
    }
    const std::vector<LessonPicture>& pictures = player_.page().pictures;
    const bool hasSlide = pictures.size() == 1 && pictures.front().slide > 0;
    replace_->setVisible(hasSlide);
    hint_->setVisible(!hasSlide);
    if (hadFocus) takeFocus();
}

void PageStrip::report(const QString& why) {
    if (!why.isEmpty()) Q_EMIT refused(why);
}

void PageStrip::askForQuestion(int firstLaterPage, const std::optional<QuestionDraft>& existing,
                               const std::function<QString(const QuestionDraft&)>& save) {
    auto* dialog = new QuestionDialog(editor_.lecture(), firstLaterPage, existing, save, window());
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    connect(this, &QObject::destroyed, dialog, &QDialog::reject);
    dialog->open();
}

/// A question needs a later page, so on the last page it goes in front.
void PageStrip::addQuestion() {
    const int page = std::min(shownPage() + 1, static_cast<int>(tiles_.size()) - 1);
    askForQuestion(page, std::nullopt, std::bind_front(&LectureEditor::addQuestion, &editor_, page));
}

void PageStrip::editQuestion() {
    const int page = shownPage();
    const auto existing = editor_.lecture().questionOn(page);
    if (!existing)
        return report(tr("This question has parts that only the lesson's file can change, such as replies."));
    askForQuestion(page + 1, existing, std::bind_front(&LectureEditor::changeQuestion, &editor_, page));
}

QString PageStrip::askForFile(const QString& title, const QString& filter) {
    static QString folder = QDir::homePath();
    const QString file = QFileDialog::getOpenFileName(window(), title, folder, filter);
    if (!file.isEmpty()) folder = QFileInfo(file).path();
    return file;
}

void PageStrip::askForPicture() {
    const QString file = askForFile(tr("Add a picture"), tr("Pictures (*.png *.jpg *.jpeg *.gif *.pdf)"));
    if (!file.isEmpty()) report(editor_.addPicture(shownPage(), file));
}

/// Slides land in the gap under the mouse, or else behind the page that is shown. That page gets a picture.
bool PageStrip::takeDraggedFile(QEvent& event) {
    if (event.type() == QEvent::DragLeave) dropLine_->hide();
    auto* drag = dynamic_cast<QDropEvent*>(&event);
    const QString file = drag && isVisible() ? droppedFile(*drag) : QString();
    if (!isPdfFile(file) && !isImageFile(file)) return false;
    drag->acceptProposedAction();
    const QPoint point = drag->position().toPoint();
    const bool choosesGap = isPdfFile(file) && geometry().contains(point);
    const int page = choosesGap ? markGapAt(parentWidget()->mapToGlobal(point)) : shownPage() + 1;
    if (!choosesGap || event.type() == QEvent::Drop) dropLine_->hide();
    if (event.type() == QEvent::Drop)
        report(isPdfFile(file) ? editor_.addSlides(page, file) : editor_.addPicture(shownPage(), file));
    return true;
}

bool PageStrip::takeKey(const QKeyEvent& key) {
    if (key.key() == Qt::Key_Delete) {
        if (!key.isAutoRepeat()) report(editor_.removePage(shownPage()));
        return true;
    }
    if (key.key() != Qt::Key_Up && key.key() != Qt::Key_Down) return false;
    const int next =
        std::clamp(shownPage() + (key.key() == Qt::Key_Up ? -1 : 1), 0, static_cast<int>(tiles_.size()) - 1);
    key.modifiers().testFlag(Qt::ControlModifier) ? report(editor_.movePage(shownPage(), next))
                                                  : player_.goTo(next);
    return true;
}

void PageStrip::dragTo(QPoint global) {
    if (!dropGap_ && (global - *pressedAt_).manhattanLength() < QApplication::startDragDistance()) return;
    dropGap_ = markGapAt(global);
}

int PageStrip::markGapAt(QPoint global) {
    const int y = scroll_->widget()->mapFromGlobal(global).y();
    const auto below =
        std::ranges::find_if(tiles_, [y](const PageTile* tile) { return tile->geometry().center().y() > y; });
    const int gap = below == tiles_.end() ? tiles_.back()->geometry().bottom() + 1 : (*below)->y() - 3;
    dropLine_->setGeometry(0, gap, scroll_->widget()->width(), 3);
    dropLine_->show();
    scroll_->ensureVisible(0, y, 0, theme().space(8));
    return static_cast<int>(below - tiles_.begin());
}

void PageStrip::drop() {
    pressedAt_.reset();
    dropLine_->hide();
    const std::optional<int> gap = std::exchange(dropGap_, std::nullopt);
    if (gap) report(editor_.movePage(shownPage(), *gap > shownPage() ? *gap - 1 : *gap));
}

bool PageStrip::eventFilter(QObject* watched, QEvent* event) {
    if (watched == parent()) return takeDraggedFile(*event);
    if (event->type() == QEvent::KeyPress) return takeKey(*static_cast<QKeyEvent*>(event));
    const auto* mouse = dynamic_cast<QMouseEvent*>(event);
    if (!mouse) return false;
    if (event->type() == QEvent::MouseButtonPress && mouse->button() == Qt::LeftButton) {
        pressedAt_ = mouse->globalPosition().toPoint();
        player_.goTo(static_cast<int>(std::ranges::find(tiles_, watched) - tiles_.begin()));
    }
    if (event->type() == QEvent::MouseMove && pressedAt_) dragTo(mouse->globalPosition().toPoint());
    if (event->type() == QEvent::MouseButtonRelease) drop();
    return false;
}

}  // namespace rondo::ui
