#include "ui/pages/course/editor/page_strip.h"

#include <QApplication>
#include <QBoxLayout>
#include <QMouseEvent>
#include <QPainter>
#include <QScrollArea>
#include <QTimer>
#include <algorithm>

#include "engine/lessons/quoted_text.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/thumbnail.h"
#include "ui/kit/widgets.h"
#include "ui/pages/course/editor/question_dialog.h"

namespace rondo::ui {

/// A page's sketch and title. A question has a question mark instead of a sketch.
class PageTile final : public Themed<QAbstractButton> {
  public:
    PageTile(std::optional<ThumbnailSubject> sketch, QWidget* parent)
        : Themed(parent), sketch_(std::move(sketch)) {
        setObjectName(QStringLiteral("pageTile"));
        setCheckable(true);
        QSizePolicy policy(QSizePolicy::Ignored, QSizePolicy::Fixed);
        policy.setHeightForWidth(true);
        setSizePolicy(policy);
    }
    void setTitle(const QString& title) {
        if (std::exchange(title_, title) == title) return;
        setText(QString(title).replace(u'&', QStringLiteral("&&")));
    }
    int heightForWidth(int width) const override {
        const double text =
            wrappedHeight(title_, titleFont(theme()), titleBox(QRectF(0, 0, width, 1)).width());
        return std::max(theme().space(theme().sparse ? 12 : 15), static_cast<int>(text) + theme().space(3));
    }
    QSize sizeHint() const override { return {width(), heightForWidth(width())}; }

  private:
    void nextCheckState() override {}
    QRectF sketchBox(const QRectF& tile) const {
        const QSizeF size = QSizeF(theme().space(16), theme().space(11)) * (theme().sparse ? 0.75 : 1);
        return {QPointF(tile.left() + theme().space(2), tile.center().y() - size.height() / 2), size};
    }
    QRectF titleBox(QRectF tile) const {
        tile.setLeft(sketchBox(tile).right() + theme().space(2));
        return tile.adjusted(0, 0, -theme().space(1), 0);
    }
    void paintEvent(QPaintEvent* /*event*/) override {
        const Theme& look = theme();
        const QRectF tile = QRectF(rect()).adjusted(1, 1, -1, -1);
        QPainter painter(this);
        painter.setRenderHint(QPainter::Antialiasing);
        painter.setPen(QPen(isChecked() ? look.accent : look.border, hasFocus() ? 2 : 1));
        painter.setBrush(isChecked() ? look.accentSoft : look.panel);
        painter.drawRoundedRect(tile, kControlRadius, kControlRadius);
        if (sketch_) {
            paintThumbnail(painter, sketchBox(tile), *sketch_, look);
        } else {
            painter.setPen(look.accent);
            painter.setFont(fontOf(look, TextStyle::Metric));
            painter.drawText(sketchBox(tile), Qt::AlignCenter, QStringLiteral("?"));
        }
        painter.setPen(look.text);
        painter.setFont(isChecked() ? titleFont(look) : bodyFont(look));
        QTextOption wrapped(Qt::AlignVCenter);
        wrapped.setWrapMode(QTextOption::WrapAtWordBoundaryOrAnywhere);
        painter.drawText(titleBox(QRectF(rect())), title_, wrapped);
    }

    const std::optional<ThumbnailSubject> sketch_;
    QString title_;
};

namespace {

std::optional<ThumbnailSubject> sketchOfPage(const LessonPage& page, const LessonResults& results) {
    if (page.question) return std::nullopt;
    const RunSpec& spec = results.settings(page.view ? page.view->runs.back() : page.run).run().spec();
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
        list->addWidget(tiles_.emplace_back(new PageTile(sketchOfPage(page, player.results()), body)));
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

    QPushButton* question = styledButton(tr("+ Question"), ButtonStyle::Secondary, this);
    question->setToolTip(tr("Add a question after this page"));
    QPushButton* remove = styledButton(tr("Delete page"), ButtonStyle::Link, this);
    remove->setToolTip(tr("Delete this page. Undo (Ctrl+Z) brings it back."));
    QLabel* hint = styledLabel(tr("To add a page, set it up in the Lab, and press Add to lecture."),
                               TextStyle::Caption, this);
    hint->setWordWrap(true);
    auto* buttons = new QHBoxLayout;
    buttons->addWidget(question, 1);
    buttons->addWidget(remove);
    auto* column = new QVBoxLayout(this);
    column->addWidget(scroll_, 1);
    column->addLayout(buttons);
    column->addWidget(hint);
    connect(question, &QPushButton::clicked, this, &PageStrip::addQuestion);
    connect(remove, &QPushButton::clicked, this, [this] { report(editor_.removePage(shownPage())); });
    connect(&player, &LessonPlayer::changed, this, &PageStrip::refresh);
    refresh();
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
    const int y = scroll_->widget()->mapFromGlobal(global).y();
    const auto below =
        std::ranges::find_if(tiles_, [y](const PageTile* tile) { return tile->geometry().center().y() > y; });
    dropGap_ = static_cast<int>(below - tiles_.begin());
    const int gap = below == tiles_.end() ? tiles_.back()->geometry().bottom() + 1 : (*below)->y() - 3;
    dropLine_->setGeometry(0, gap, scroll_->widget()->width(), 3);
    dropLine_->show();
    scroll_->ensureVisible(0, y, 0, theme().space(8));
}

void PageStrip::drop() {
    pressedAt_.reset();
    dropLine_->hide();
    const std::optional<int> gap = std::exchange(dropGap_, std::nullopt);
    if (gap) report(editor_.movePage(shownPage(), *gap > shownPage() ? *gap - 1 : *gap));
}

bool PageStrip::eventFilter(QObject* watched, QEvent* event) {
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
