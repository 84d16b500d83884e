#pragma once

#include <QPointer>
#include <QWidget>
#include <vector>

#include "ui/draw/theme.h"

namespace rondo::ui {

/// Dims the window except for what a lesson speaks of. It takes no clicks, and is gone with the first one
/// beside the lesson, with Esc or a shortcut, and when a run starts. Thread: GUI only.
class Spotlight final : public QWidget {
    Q_OBJECT
  public:
    /// Lies over all of `stage`. `bright`: what is never dimmed.
    Spotlight(QWidget* stage, std::vector<QWidget*> bright);
    void setTheme(const Theme& theme) { ground_ = theme.window; }
    void pointAt(QWidget* target);
    void end();

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

  private:
    QRect placeOf(const QWidget& widget) const;
    const std::vector<QWidget*> bright_;
    QPointer<QWidget> target_;
    QColor ground_ = Theme::light().window;
};

}  // namespace rondo::ui
