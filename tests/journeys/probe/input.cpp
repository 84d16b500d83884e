#include "tests/journeys/probe/input.h"

#include <QApplication>
#include <QTest>
#include <QWheelEvent>

namespace rondo::probe {

namespace {

bool takesFocus(const QWidget& window) {
    const Qt::WindowType type = window.windowType();
    return type != Qt::Popup && type != Qt::ToolTip && !window.testAttribute(Qt::WA_DontShowOnScreen) &&
           !window.windowFlags().testFlag(Qt::WindowDoesNotAcceptFocus);
}

QWindow* openPopup() {
    const QWidget* popup = QApplication::activePopupWidget();
    return popup ? popup->windowHandle() : nullptr;
}

}  // namespace

void Input::noteShown(QWidget& window) {
    if (takesFocus(window) && !window.testAttribute(Qt::WA_ShowWithoutActivating)) stack_.append(&window);
}

void Input::raiseWindowUnderPointer() {
    QWidget* window = QApplication::topLevelAt(pointer_);
    if (window && takesFocus(*window) && !openPopup()) stack_.append(window);
}

bool Input::hasFocusArrived() {
    stack_.removeIf([](const QWidget* window) { return !window || !window->isVisible(); });
    QWidget* wanted = QApplication::activeModalWidget();
    if (!wanted && !stack_.isEmpty()) wanted = stack_.last();
    if (!wanted || openPopup() || wanted->windowHandle() == QGuiApplication::focusWindow()) return true;
    wanted->windowHandle()->requestActivate();
    return false;
}

QWindow* Input::windowUnderPointer() const {
    if (QWindow* popup = openPopup()) return popup;
    if (pressed_) return pressed_;
    // A tooltip may have opened while the test was slow.
    for (QWidget* window : QApplication::topLevelWidgets())
        if (window->inherits("QTipLabel")) window->hide();
    return QGuiApplication::topLevelAt(pointer_);
}

void Input::sendMouse(QWindow* window, QEvent::Type type, Qt::MouseButton button) {
    if (!window) return;
    // No two clicks are close enough for a double click.
    clockMs_ += 2 * QApplication::doubleClickInterval();
    qt_handleMouseEvent(window, window->mapFromGlobal(pointer_), pointer_, buttons_, button, type, {},
                        clockMs_);
}

void Input::moveTo(QPoint place) {
    pointer_ = place;
    sendMouse(windowUnderPointer(), QEvent::MouseMove, Qt::NoButton);
}

void Input::setButton(Qt::MouseButton button, bool isDown) {
    QWindow* window = windowUnderPointer();
    buttons_.setFlag(button, isDown);
    pressed_ = buttons_ ? window : nullptr;
    sendMouse(window, isDown ? QEvent::MouseButtonPress : QEvent::MouseButtonRelease, button);
}

void Input::turnWheel(int notches) {
    QWindow* window = windowUnderPointer();
    if (!window) return;
    QWheelEvent event(window->mapFromGlobal(pointer_), pointer_, {},
                      {0, notches * QWheelEvent::DefaultDeltasPerStep}, buttons_, {}, Qt::NoScrollPhase,
                      false);
    QSpontaneKeyEvent::setSpontaneous(&event);  // Otherwise it would not reach the parents of its widget.
    qApp->notify(window, &event);
}

void Input::setKey(QKeyCombination key, const QString& text, bool isDown) {
    QWindow* window = openPopup() ? openPopup() : QGuiApplication::focusWindow();
    if (!window) return;
    // The modifiers count as released with the key, so that the next event does not find them held.
    const Qt::KeyboardModifiers modifiers = isDown ? key.keyboardModifiers() : Qt::NoModifier;
    qt_handleKeyEvent(window, isDown ? QEvent::KeyPress : QEvent::KeyRelease, key.key(), modifiers, text);
}

}  // namespace rondo::probe
