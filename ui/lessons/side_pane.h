#pragma once

#include <QFrame>

#include "ui/draw/theme.h"

class QHBoxLayout;
class QLabel;
class QPushButton;
class QScrollArea;
class QVBoxLayout;

namespace rondo::ui {

/// A column beside the lab: a head, a body that scrolls where the screen is too low, and a row of buttons
/// that is always in sight. Return presses the main button. Thread: GUI only.
class SidePane : public QFrame {
    Q_OBJECT
  public:
    explicit SidePane(QWidget* parent);
    QPushButton* mainButton() const { return main_; }

  Q_SIGNALS:
    /// The body has other widgets, which need their place in the order of the Tab key.
    void rebuilt();

  protected:
    /// Leaves room for the form and the panels, also on a small screen with large letters.
    void fitWidth(const Theme& theme);
    int bodyWidth() const;
    QHBoxLayout& head() const { return *head_; }
    QVBoxLayout& body() const { return *body_; }
    QHBoxLayout& buttons() const { return *buttons_; }  ///< left of the main one
    void scrollToTop();
    void scrollTo(QWidget* part);  ///< once the body is laid out
    void keyPressEvent(QKeyEvent* event) override;

  private:
    QHBoxLayout *head_, *buttons_;
    QVBoxLayout* body_;
    QScrollArea* area_;
    QPushButton* main_;
};

/// For people's text: never read as HTML. `property`: of the style sheet, "title" or "muted".
QLabel* wrappedLabel(QWidget* parent, const char* property = nullptr);

}  // namespace rondo::ui
