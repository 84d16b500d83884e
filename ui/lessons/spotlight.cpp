#include "ui/lessons/spotlight.h"

#include <QApplication>
#include <QKeyEvent>
#include <QPainter>
#include <QPainterPath>

namespace rondo::ui {

Spotlight::Spotlight(QWidget* stage, std::vector<QWidget*> bright)
    : QWidget(stage), bright_(std::move(bright)) {
    setAttribute(Qt::WA_TransparentForMouseEvents);
    setFocusPolicy(Qt::NoFocus);
    hide();
}

void Spotlight::pointAt(QWidget* target) {
    if (!target || !target->isVisible()) return end();
    target_ = target;
    setGeometry(parentWidget()->rect());
    raise();
    show();
    qApp->installEventFilter(this);
}

void Spotlight::end() {
    qApp->removeEventFilter(this);
    hide();
}

bool Spotlight::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == QEvent::KeyPress && static_cast<QKeyEvent*>(event)->key() == Qt::Key_Escape) end();
    if (event->type() == QEvent::Shortcut) end();  // it may bring something else to the front
    if (event->type() == QEvent::MouseButtonPress && watched->isWidgetType()) {
        const auto* pressed = static_cast<QWidget*>(watched);
        bool aside = pressed->window() == window();
        for (const QWidget* one : bright_) aside = aside && one != pressed && !one->isAncestorOf(pressed);
        if (aside) end();
    }
    if (watched == target_ && (event->type() == QEvent::Resize || event->type() == QEvent::Move)) update();
    if (event->type() == QEvent::Resize && watched == parentWidget()) setGeometry(parentWidget()->rect());
    return false;
}

QRect Spotlight::placeOf(const QWidget& widget) const {
    return {widget.mapTo(parentWidget(), QPoint()), widget.size()};
}

void Spotlight::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    QPainterPath dimmed;
    dimmed.addRect(rect());
    for (const QWidget* one : bright_)
        if (one->isVisible()) {
            QPainterPath hole;
            hole.addRect(placeOf(*one));
            dimmed -= hole;
        }
    if (target_) {
        QPainterPath hole;
        hole.addRoundedRect(QRectF(placeOf(*target_)).adjusted(-2, -2, 2, 2), 6, 6);
        dimmed -= hole;
    }
    constexpr int kDimmed = 190;  // of 255: what is below can still be recognised
    painter.fillPath(dimmed, faded(ground_, kDimmed));
}

}  // namespace rondo::ui
