#pragma once

#include <QTextEdit>

namespace rondo::ui {

/// A page's title or text, which the lecturer types over in place. It is as high as its text, and leaves undo
/// to the lecture. Thread: GUI only.
class TypedField final : public QTextEdit {
    Q_OBJECT
  public:
    enum class Part { Title, Text };
    TypedField(Part part, const QString& text, QWidget* parent);

    int heightForWidth(int width) const override;
    QSize sizeHint() const override { return {width(), heightForWidth(width())}; }
    QSize minimumSizeHint() const override { return {0, 0}; }

  Q_SIGNALS:
    void left();
    /// Also when the field has grown.
    void caretMoved();

  protected:
    bool event(QEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void focusInEvent(QFocusEvent* event) override;
    void focusOutEvent(QFocusEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void wheelEvent(QWheelEvent* event) override;

  private:
    const Part part_;
    bool selectsAll_ = false;  ///< the first click into a title selects it
};

}  // namespace rondo::ui
