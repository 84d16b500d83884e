#include "ui/pages/course/editor/typed_field.h"

#include <QKeyEvent>
#include <cmath>
#include <memory>
#include <utility>

namespace rondo::ui {

TypedField::TypedField(Part part, const QString& text, QWidget* parent) : QTextEdit(parent), part_(part) {
    const bool isTitle = part == Part::Title;
    setObjectName(isTitle ? QStringLiteral("typedTitle") : QStringLiteral("typedText"));
    setAccessibleName(isTitle ? tr("Title of the page") : tr("Text of the page"));
    setPlaceholderText(
        isTitle ? tr("Title") : tr("Type your text here. You can use lists, **bold**, *italics* and links."));
    setAcceptRichText(false);
    setAcceptDrops(false);  // a dropped picture belongs to the page
    setUndoRedoEnabled(false);
    setTabChangesFocus(true);
    setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    document()->setDocumentMargin(2);
    setPlainText(text);
    QSizePolicy policy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    policy.setHeightForWidth(true);
    setSizePolicy(policy);
    connect(this, &QTextEdit::textChanged, this, &QWidget::updateGeometry);
    connect(this, &QTextEdit::cursorPositionChanged, this, &TypedField::caretMoved);
}

int TypedField::heightForWidth(int width) const {
    ensurePolished();
    const std::unique_ptr<QTextDocument> copy(document()->clone());
    copy->setDefaultFont(font());
    copy->setDocumentMargin(document()->documentMargin());
    copy->setTextWidth(width - 2 * frameWidth());
    return static_cast<int>(std::ceil(copy->size().height())) + 2 * frameWidth();
}

bool TypedField::event(QEvent* event) {
    if (event->type() != QEvent::ShortcutOverride) return QTextEdit::event(event);
    const auto* key = static_cast<QKeyEvent*>(event);
    const bool undoes = key->modifiers().testFlag(Qt::ControlModifier) &&
                        (key->key() == Qt::Key_Z || key->key() == Qt::Key_Y);
    return !undoes && QTextEdit::event(event);
}

void TypedField::keyPressEvent(QKeyEvent* event) {
    const bool endsTitle =
        part_ == Part::Title && (event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter);
    if (endsTitle)
        focusNextChild();
    else
        QTextEdit::keyPressEvent(event);
}

void TypedField::mouseReleaseEvent(QMouseEvent* event) {
    QTextEdit::mouseReleaseEvent(event);
    if (std::exchange(selectsAll_, false) && !textCursor().hasSelection()) selectAll();
}

void TypedField::focusInEvent(QFocusEvent* event) {
    QTextEdit::focusInEvent(event);
    selectsAll_ = part_ == Part::Title && event->reason() == Qt::MouseFocusReason;
    if (event->reason() == Qt::TabFocusReason) selectAll();
}

void TypedField::focusOutEvent(QFocusEvent* event) {
    QTextEdit::focusOutEvent(event);
    if (event->reason() == Qt::PopupFocusReason || event->reason() == Qt::ActiveWindowFocusReason) return;
    moveCursor(QTextCursor::End);
    Q_EMIT left();
}

void TypedField::resizeEvent(QResizeEvent* event) {
    QTextEdit::resizeEvent(event);
    // Queued, because the page around it is still being laid out.
    QMetaObject::invokeMethod(this, &TypedField::caretMoved, Qt::QueuedConnection);
}

void TypedField::wheelEvent(QWheelEvent* event) {
    event->ignore();
}

}  // namespace rondo::ui
