#pragma once

#include <QJsonObject>
#include <QList>
#include <QPointer>
#include <QWidget>
#include <QWindow>

namespace rondo::probe {

/// A mouse and a keyboard inside the process. Their events enter Qt where the X server's do, so popups, modal
/// dialogs and shortcuts work as usual. It also moves the focus between windows, as a window manager would.
///
/// A call that delivers an event may run a nested event loop, and return only when a dialog closes.
class Input {
  public:
    void noteShown(QWidget& window);
    /// Makes the window under the pointer the one that should have the focus.
    void raiseWindowUnderPointer();
    /// Asks for the focus if the right window doesn't have it. False until it has arrived.
    bool hasFocusArrived();

    void moveTo(QPoint place);
    void setButton(Qt::MouseButton button, bool isDown);
    /// Positive notches scroll up.
    void turnWheel(int notches);
    void setKey(QKeyCombination key, const QString& text, bool isDown);

  private:
    QWindow* windowUnderPointer() const;
    void sendMouse(QWindow* window, QEvent::Type type, Qt::MouseButton button);

    QList<QPointer<QWidget>> stack_;  ///< the last visible window should have the focus
    QPointer<QWindow> pressed_;
    QPoint pointer_;
    Qt::MouseButtons buttons_;
    int clockMs_ = 0;
};

}  // namespace rondo::probe
