#include "ui/run/form/summary_row.h"

#include <QFontMetrics>
#include <QKeyEvent>
#include <QPainter>

#include "ui/kit/controls.h"

namespace rondo::ui {

QString firstThatFits(const QStringList& wordings, const QFont& font, int width) {
    const QFontMetrics metrics(font);
    for (const QString& wording : wordings)
        if (metrics.horizontalAdvance(wording) <= width) return wording;
    return {};
}

SummaryRow::SummaryRow(const QString& title, QWidget* parent) : Themed(parent) {
    setText(title);
    setAccessibleName(title);
    setFocusPolicy(Qt::TabFocus);
    setAttribute(Qt::WA_Hover);
    setSizePolicy(QSizePolicy::Preferred, QSizePolicy::Expanding);
}

void SummaryRow::setRowHeight(int pixels) {
    setFixedHeight(rowHeight_ = pixels);
}

void SummaryRow::themeChanged() {
    if (rowHeight_ > 0) return;
    setMinimumHeight(sizeHint().height());
    setMaximumHeight(theme().space(7));
}

QSize SummaryRow::sizeHint() const {
    return {theme().space(40), theme().space(6)};
}

void SummaryRow::present(const QStringList& wordings, Mark mark) {
    if (wordings == wordings_ && mark == mark_) return;
    wordings_ = wordings;
    mark_ = mark;
    setAccessibleDescription(summary());
    setToolTip(plainTip(summary()));
    update();
}

void SummaryRow::keyPressEvent(QKeyEvent* event) {
    if (event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter) return click();
    QAbstractButton::keyPressEvent(event);
}

void SummaryRow::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    painter.fillRect(QRect(0, 0, width(), 1), theme().grid);
    const bool wrong = mark_ == Mark::Problem, hovered = isEnabled() && underMouse();
    const QColor ground = wrong                      ? theme().faultSoft
                          : mark_ == Mark::Suggested ? theme().accentSoft
                          : hovered                  ? theme().raised
                                                     : theme().panel;
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(hasFocus() ? QPen(theme().accent) : QPen(Qt::NoPen));
    painter.setBrush(ground);
    const double inset = theme().space(1) + 0.5;
    painter.drawRoundedRect(QRectF(rect()).adjusted(inset, 3.5, -inset, -2.5), kControlRadius,
                            kControlRadius);

    const int side = theme().space(3), gap = theme().space(1);
    QRect area = rect().adjusted(theme().space(3), 1, -theme().space(2), 0);
    const auto drawIcon = [&](const char* name, const QColor& colour) {
        ui::icon(QLatin1String(name), colour)
            .paint(&painter, area.right() - side, area.center().y() - side / 2 + 1, side, side);
        area.setRight(area.right() - side - gap);
    };
    if (isEnabled()) drawIcon("right", theme().mutedText);
    if (wrong) drawIcon("error", theme().fault);
    QFont title = bodyFont(theme());
    title.setWeight(QFont::Medium);
    painter.setFont(title);
    painter.setPen(isEnabled() ? theme().text : theme().mutedText);
    painter.drawText(area, Qt::AlignLeft | Qt::AlignVCenter, text());
    area.setLeft(area.left() + QFontMetrics(title).horizontalAdvance(text()) + theme().space(2));
    painter.setFont(captionFont(theme()));
    painter.setPen(wrong ? theme().faultText : mark_ == Mark::Suggested ? theme().accent : theme().mutedText);
    painter.drawText(area, Qt::AlignRight | Qt::AlignVCenter,
                     firstThatFits(wordings_, painter.font(), area.width()));
}

}  // namespace rondo::ui
