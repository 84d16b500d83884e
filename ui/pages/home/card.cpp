#include "ui/pages/home/card.h"

#include <QKeyEvent>
#include <QPainter>
#include <cmath>
#include <utility>

namespace rondo::ui {

namespace {

constexpr int kCardTextFlags = Qt::AlignLeft | Qt::AlignTop | Qt::TextWordWrap;

double wrappedCardText(const QString& text, const QFont& font, double width) {
    if (text.isEmpty()) return 0;
    return std::ceil(QFontMetricsF(font).boundingRect({0, 0, width, 1e4}, kCardTextFlags, text).height());
}

}  // namespace

Card::Card(Content content, QWidget* parent) : Themed(parent) {
    setCursor(Qt::PointingHandCursor);
    setAttribute(Qt::WA_Hover);
    setContent(std::move(content));
}

void Card::setContent(Content content) {
    content_ = std::move(content);
    setText(content_.title);
    setShortcut({});  // an ampersand in the title is not a mnemonic
    const auto& lesson = content_.lesson;
    const QString numbered = lesson && lesson->isExercise ? tr("Exercise %1: %2") : tr("Lesson %1: %2");
    setAccessibleName(lesson ? numbered.arg(lesson->number).arg(content_.title) : content_.title);
    setAccessibleDescription(lesson && !lesson->note.isEmpty()
                                 ? tr("%1. %2").arg(lesson->note, content_.subtitle)
                                 : content_.subtitle);
    update();
}

Card::Areas Card::areasFor(int width) const {
    const double padding = theme().space(3) + 2, inset = theme().space(2), textWidth = width - 2 * padding;
    Areas areas;
    double top = theme().space(3);
    if (content_.thumbnail) {
        areas.thumbnail = {inset, inset, width - 2 * inset, std::round((width - 2 * inset) * 0.45)};
        top = areas.thumbnail.bottom() + theme().space(2) + 2;
    }
    if (content_.lesson) {
        areas.lesson = {padding, top, textWidth, 1.0 * theme().space(7)};
        top = areas.lesson.bottom() + theme().space(2);
    }
    areas.title = {padding, top, textWidth, wrappedCardText(content_.title, titleFont(theme()), textWidth)};
    areas.subtitle = {padding, areas.title.bottom() + theme().space(1), textWidth,
                      wrappedCardText(content_.subtitle, captionFont(theme()), textWidth)};
    return areas;
}

int Card::heightForWidth(int width) const {
    return static_cast<int>(areasFor(width).subtitle.bottom()) + theme().space(3) + 1;
}

void Card::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    const bool isNext = content_.lesson && !content_.lesson->action.isEmpty();
    const double line = hasFocus() ? 3 : isNext ? 1.5 : 1;
    painter.setPen(QPen(hasFocus() || isNext || underMouse() ? theme().accent : theme().border, line));
    painter.setBrush(isDown() ? theme().accentSoft : theme().panel);
    painter.drawRoundedRect(QRectF(rect()).adjusted(line / 2, line / 2, -line / 2, -line / 2), kCardRadius,
                            kCardRadius);

    const Areas areas = areasFor(width());
    if (content_.thumbnail) paintPicture(painter, areas.thumbnail);
    if (content_.lesson) paintLessonRow(painter, areas.lesson);
    painter.setFont(titleFont(theme()));
    painter.setPen(theme().text);
    painter.drawText(areas.title, kCardTextFlags, content_.title);
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    painter.drawText(areas.subtitle, kCardTextFlags, content_.subtitle);
}

void Card::paintPicture(QPainter& painter, const QRectF& area) {
    if (!std::exchange(subjectRead_, true)) subject_ = content_.thumbnail();
    painter.setPen(Qt::NoPen);
    painter.setBrush(mixed(theme().accentSoft, theme().panel, 0.3));
    painter.drawRoundedRect(area, kControlRadius, kControlRadius);
    if (subject_) paintThumbnail(painter, area, *subject_, theme());
}

void Card::paintNumber(QPainter& painter, const QRectF& circle) const {
    const LessonRow& lesson = *content_.lesson;
    painter.setPen(Qt::NoPen);
    painter.setBrush(lesson.finished ? theme().good : theme().accentSoft);
    painter.drawEllipse(circle);
    if (lesson.finished) {
        const auto at = [&](double x, double y) { return circle.topLeft() + QPointF(x, y) * circle.width(); };
        painter.setPen(QPen(theme().panel, circle.width() / 12, Qt::SolidLine, Qt::RoundCap, Qt::RoundJoin));
        painter.drawPolyline(QPolygonF({at(0.31, 0.52), at(0.44, 0.65), at(0.69, 0.37)}));
        return;
    }
    painter.setPen(QPen(theme().accent, circle.width() / 12, Qt::SolidLine, Qt::RoundCap));
    if (lesson.progress > 0)
        painter.drawArc(circle.adjusted(1, 1, -1, -1), 90 * 16, -qRound(lesson.progress * 360 * 16));
    painter.setFont(titleFont(theme()));
    painter.drawText(circle, Qt::AlignCenter, QString::number(lesson.number));
}

void Card::paintLessonRow(QPainter& painter, const QRectF& row) const {
    const LessonRow& lesson = *content_.lesson;
    paintNumber(painter, {row.topLeft(), QSizeF(row.height(), row.height())});
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    painter.drawText(row.adjusted(row.height() + theme().space(2), 0, 0, 0), Qt::AlignVCenter, lesson.note);
    if (lesson.action.isEmpty()) return;

    QFont font = captionFont(theme());
    font.setWeight(QFont::DemiBold);
    const double width = QFontMetricsF(font).horizontalAdvance(lesson.action) + theme().space(4);
    const QRectF pill(row.right() - width, row.top() + theme().space(1) - 1, width, theme().space(5) + 2);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme().accentSoft);
    painter.drawRoundedRect(pill, pill.height() / 2, pill.height() / 2);
    painter.setFont(font);
    painter.setPen(theme().accent);
    painter.drawText(pill, Qt::AlignCenter, lesson.action);
}

void Card::keyPressEvent(QKeyEvent* event) {
    switch (event->key()) {
        case Qt::Key_Return:
        case Qt::Key_Enter:
            return click();
        case Qt::Key_Space:
            return QAbstractButton::keyPressEvent(event);
        default:
            event->ignore();  // the grid handles the arrow keys
    }
}

}  // namespace rondo::ui
