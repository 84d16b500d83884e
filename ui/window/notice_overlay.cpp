#include "ui/window/notice_overlay.h"

#include <QEvent>
#include <QLayout>
#include <algorithm>

#include "ui/draw/widgets.h"

namespace rondo::ui {

NoticeOverlay::NoticeOverlay(QWidget& stage, QWidget& messages)
    : QObject(&stage), stage_(stage), messages_(messages), toast_(styledLabel({}, TextStyle::Body, &stage)) {
    toast_->setObjectName(QStringLiteral("toast"));
    toast_->setAttribute(Qt::WA_TransparentForMouseEvents);
    toast_->setAlignment(Qt::AlignCenter);
    toast_->hide();
    messages_.setParent(&stage_);
    messages_.hide();
    stage_.installEventFilter(this);
    messages_.installEventFilter(this);
}

void NoticeOverlay::setTheme(const Theme& theme) {
    theme_ = theme;
    place();
}

void NoticeOverlay::showToast(const QString& text) {
    toast_->setText(text);
    toast_->setVisible(!text.isEmpty());
    place();
}

bool NoticeOverlay::eventFilter(QObject* watched, QEvent* event) {
    const QEvent::Type type = event->type();
    if (watched == &stage_
            ? type == QEvent::Resize
            : type == QEvent::LayoutRequest || type == QEvent::ShowToParent || type == QEvent::HideToParent)
        place();
    return false;
}

void NoticeOverlay::place() {
    const int margin = theme_.space(5), maxWidth = std::min(theme_.space(170), stage_.width() - 2 * margin);
    int bottom = stage_.height() - margin;
    const auto stack = [&](QWidget& notice, QSize size) {
        notice.setGeometry((stage_.width() - size.width()) / 2, bottom - size.height(), size.width(),
                           size.height());
        notice.raise();
        bottom -= size.height() + theme_.space(2);
    };
    if (!messages_.isHidden()) stack(messages_, {maxWidth, messages_.sizeHint().height()});
    if (toast_->isHidden()) return;
    toast_->setWordWrap(false);
    const QSize oneLine = toast_->sizeHint();
    toast_->setWordWrap(oneLine.width() > maxWidth);
    stack(*toast_, toast_->wordWrap() ? QSize(maxWidth, toast_->heightForWidth(maxWidth)) : oneLine);
}

}  // namespace rondo::ui
