#include "ui/views/outside/source_view.h"

#include <QKeyEvent>
#include <QPainter>
#include <QTextBlock>

#include "engine/base/rank_list.h"
#include "ui/kit/code_style.h"
#include "ui/views/topology/label_placer.h"

namespace rondo::ui {

SourceView::SourceView(QWidget* parent) : Themed(parent), gutter_(new QWidget(this)) {
    setAccessibleName(tr("Source code"));
    setReadOnly(true);
    gutter_->installEventFilter(this);
    connect(this, &QPlainTextEdit::updateRequest, gutter_, qOverload<>(&QWidget::update));
}

QString SourceView::code() const {
    return document()->toRawText().replace(QChar::ParagraphSeparator, u'\n');
}

bool SourceView::event(QEvent* event) {
    const bool savesCode = event->type() == QEvent::ShortcutOverride && !isReadOnly() &&
                           static_cast<QKeyEvent*>(event)->matches(QKeySequence::Save);
    if (savesCode) event->accept();
    // Tab indents, so Shift+Tab is the keyboard's way out.
    if (event->type() == QEvent::KeyPress)
        setTabChangesFocus(static_cast<QKeyEvent*>(event)->key() == Qt::Key_Backtab);
    return savesCode || Themed::event(event);
}

void SourceView::keyPressEvent(QKeyEvent* event) {
    if (isReadOnly()) return Themed::keyPressEvent(event);
    const QString indent(4, u' ');
    if (event->matches(QKeySequence::Save)) return Q_EMIT saveWanted();
    if (event->key() == Qt::Key_Tab && !textCursor().hasSelection()) return insertPlainText(indent);
    if (event->key() == Qt::Key_Tab) return;  // it would replace the selection
    if (event->key() != Qt::Key_Return && event->key() != Qt::Key_Enter) return Themed::keyPressEvent(event);
    const QString before = textCursor().block().text().left(textCursor().positionInBlock());
    const qsizetype spaces =
        std::ranges::find_if_not(before, [](QChar c) { return c.isSpace(); }) - before.begin();
    insertPlainText(u'\n' + before.left(spaces) + (before.endsWith(u':') ? indent : QString()));
    ensureCursorVisible();
}

void SourceView::themeChanged() {
    styleAsCode(*this, theme());
    delete highlighter_;
    highlighter_ = new PythonHighlighter(document(), theme());
    placeGutter();
    highlightMarks();
}

void SourceView::placeGutter() {
    const int width = 3 * theme().fontPixels;
    setViewportMargins(width, 0, 0, 0);
    gutter_->setGeometry(0, viewport()->y(), width, viewport()->height());
}

void SourceView::resizeEvent(QResizeEvent* event) {
    QPlainTextEdit::resizeEvent(event);
    placeGutter();
    revealMarks();
}

void SourceView::mark(const RanksByLine& ranks, bool isMistake) {
    if (ranks == marks_ && isMistake == isMistake_) return;
    marks_ = ranks;
    isMistake_ = isMistake;
    highlightMarks();
    revealMarks();
}

void SourceView::highlightMarks() {
    QList<QTextEdit::ExtraSelection> lines;
    for (const auto& entry : marks_) {
        if (entry.first < 1 || entry.first > blockCount()) continue;
        auto& line = lines.emplace_back();
        line.cursor = QTextCursor(document()->findBlockByNumber(entry.first - 1));
        line.format.setBackground(isMistake_ ? theme().faultSoft : theme().accentSoft);
        line.format.setProperty(QTextFormat::FullWidthSelection, true);
    }
    setExtraSelections(lines);
    gutter_->update();
}

void SourceView::revealMarks() {
    const auto lines = extraSelections();
    const auto isShown = [this](const QTextEdit::ExtraSelection& line) {
        return viewport()->rect().contains(cursorRect(line.cursor));
    };
    const bool isBeingEdited = hasFocus() && !isReadOnly();
    if (isBeingEdited || lines.isEmpty() || std::ranges::any_of(lines, isShown)) return;
    setTextCursor(lines.first().cursor);
    centerCursor();
}

bool SourceView::eventFilter(QObject* watched, QEvent* event) {
    if (watched != gutter_ || event->type() != QEvent::Paint)
        return QPlainTextEdit::eventFilter(watched, event);
    paintGutter();
    return true;
}

/// A marked line has its ranks in place of its number.
void SourceView::paintGutter() {
    QPainter painter(gutter_);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setFont(font());
    for (QTextBlock block = firstVisibleBlock(); block.isValid(); block = block.next()) {
        const QRectF box(0, blockBoundingGeometry(block).translated(contentOffset()).top(),
                         gutter_->width() - 3, fontMetrics().height() + 1);
        if (box.bottom() > gutter_->height()) return;
        const auto mark = marks_.find(block.blockNumber() + 1);
        if (mark == marks_.end()) {
            painter.setPen(theme().mutedText);
            paintFittingText(painter, box, {QString::number(block.blockNumber() + 1)},
                             Qt::AlignRight | Qt::AlignVCenter);
            continue;
        }
        const QColor ground = isMistake_ ? theme().faultText : theme().accent;
        painter.setPen(Qt::NoPen);
        painter.setBrush(ground);
        painter.drawRoundedRect(box, 4, 4);
        painter.setPen(Theme::inkOn(ground));
        paintFittingText(painter, box,
                         {QString::fromStdString(rankListText(mark->second)).section(u' ', 1).remove(u' '),
                          tr("×%1").arg(mark->second.size())});
    }
}

}  // namespace rondo::ui
