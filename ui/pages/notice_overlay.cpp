#include "ui/pages/notice_overlay.h"

#include <QEvent>
#include <QLayout>
#include <algorithm>

#include "ui/kit/controls.h"
#include "ui/kit/themed.h"
#include "ui/kit/widgets.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

NoticeOverlay::NoticeOverlay(QWidget& stage, MessageBar& messages)
    : QObject(&stage), stage_(stage), messages_(messages), toast_(styledLabel({}, TextStyle::Body, &stage)) {
    toast_->setObjectName(QStringLiteral("toast"));
    toast_->setAttribute(Qt::WA_TransparentForMouseEvents);
    toast_->setAlignment(Qt::AlignCenter);
    toast_->hide();
    messages_.setParent(&stage_);
    messages_.hide();
    stage_.installEventFilter(this);
    messages_.installEventFilter(this);
    onThemeChange(stage_, this, [this] { place(); });
}

void NoticeOverlay::setRow(QWidget& row) {
    if (row_) row_->removeEventFilter(this);
    row_ = &row;
    row.installEventFilter(this);
    place();
}

void NoticeOverlay::showToast(const QString& text) {
    toast_->setText(text);
    toast_->setVisible(!text.isEmpty());
    place();
}

bool NoticeOverlay::eventFilter(QObject* watched, QEvent* event) {
    const QEvent::Type type = event->type();
    const bool barChanged =
        type == QEvent::LayoutRequest || type == QEvent::ShowToParent || type == QEvent::HideToParent;
    const bool rowToggled = watched == row_ && (type == QEvent::Show || type == QEvent::Hide);
    if (watched == &messages_ ? barChanged : type == QEvent::Resize || rowToggled) place();
    return false;
}

/// Empty while the row is out of sight. A row that is too narrow for a message is extended to the left.
QRect NoticeOverlay::rowRect() const {
    if (!row_ || !row_->isVisibleTo(&stage_)) return {};
    QRect row(row_->mapTo(&stage_, QPoint()), row_->size());
    row.setLeft(std::clamp(row.right() - themeOf(stage_).space(90), 0, std::max(0, row.left())));
    return row.adjusted(0, -3, 0, 1);
}

QSize NoticeOverlay::toastSize(int maxWidth) const {
    toast_->setWordWrap(false);
    const QSize oneLine = toast_->sizeHint();
    toast_->setWordWrap(oneLine.width() > maxWidth);
    return toast_->wordWrap() ? QSize(maxWidth, toast_->heightForWidth(maxWidth)) : oneLine;
}

void NoticeOverlay::place() {
    const QRect row = rowRect();
    const bool hasBar = !messages_.isHidden(), hasToast = !toast_->isHidden();
    const Theme& theme = themeOf(stage_);
    const int margin = theme.space(5), maxWidth = std::min(theme.space(170), stage_.width() - 2 * margin);
    int bottom = stage_.height() - margin;
    const auto put = [&](QWidget& notice, QSize size, bool inRow) {
        if (inRow) {
            notice.setGeometry({row.topLeft(), size.expandedTo({0, row.height()})});
        } else {
            notice.setGeometry({QPoint((stage_.width() - size.width()) / 2, bottom - size.height()), size});
            bottom -= size.height() + theme.space(2);
        }
        notice.raise();
    };
    const bool barInRow = !row.isEmpty(), toastInRow = barInRow && !hasBar;
    messages_.setRowHeight(row.height());
    if (hasBar) put(messages_, {barInRow ? row.width() : maxWidth, messages_.sizeHint().height()}, barInRow);
    restyle(*toast_, "inRow", toastInRow);
    if (hasToast) put(*toast_, toastSize(toastInRow ? row.width() : maxWidth), toastInRow);
    Q_EMIT rowCovered(hasBar || hasToast);
}

}  // namespace rondo::ui
