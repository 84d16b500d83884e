#pragma once

#include <QLineEdit>

#include "ui/kit/themed.h"

class QAbstractItemView;

namespace rondo::ui {

/// The field in which a listed layer is typed. Its menu has an example of each kind of layer.
class LayerEdit final : public Themed<QLineEdit> {
    Q_OBJECT
  public:
    explicit LayerEdit(QWidget* parent);
    void openMenu();
    QAbstractItemView* menu() const;

  Q_SIGNALS:
    void entered();           ///< Return, unless it takes an example from the menu
    void cancelled();         ///< Escape
    void left();              ///< by Tab or the mouse
    void stepped(int by);     ///< Up or Down: −1 or 1
    void moveWanted(int by);  ///< the same with Alt

  protected:
    void themeChanged() override;
    void keyPressEvent(QKeyEvent* event) override;
    void focusOutEvent(QFocusEvent* event) override;
};

}  // namespace rondo::ui
