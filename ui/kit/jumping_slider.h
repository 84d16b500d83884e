#pragma once

#include <QMouseEvent>
#include <QSlider>
#include <QStyle>

namespace rondo::ui {

/// Follows the mouse from the first press on, wherever that is. Ignores the wheel unless it has the focus.
class JumpingSlider final : public QSlider {
  public:
    static constexpr int kInset =
        10;  ///< of the first and last stop: the focus border and half of the handle
    explicit JumpingSlider(QWidget* parent) : QSlider(Qt::Horizontal, parent) {}

  protected:
    void mousePressEvent(QMouseEvent* event) override {
        if (event->button() != Qt::LeftButton) return event->ignore();
        setSliderDown(true);
        mouseMoveEvent(event);
    }
    void mouseMoveEvent(QMouseEvent* event) override {
        if (isSliderDown())
            setValue(QStyle::sliderValueFromPosition(minimum(), maximum(), event->pos().x() - kInset,
                                                     width() - 2 * kInset));
    }
    void mouseReleaseEvent(QMouseEvent* /*event*/) override { setSliderDown(false); }
    void wheelEvent(QWheelEvent* event) override {
        hasFocus() ? QSlider::wheelEvent(event) : event->ignore();
    }
};

}  // namespace rondo::ui
