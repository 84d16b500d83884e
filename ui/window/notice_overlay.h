#pragma once

#include <QObject>

#include "ui/draw/theme.h"

class QLabel;
class QWidget;

namespace rondo::ui {

/// Floats the message bar and a toast above the bottom of the window, so that neither moves anything.
class NoticeOverlay final : public QObject {
    Q_OBJECT
  public:
    /// `messages` becomes a child of `stage`. It shows and hides itself.
    NoticeOverlay(QWidget& stage, QWidget& messages);
    void setTheme(const Theme& theme);
    /// An empty text hides the toast. Clicks go through it.
    void showToast(const QString& text);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void place();

    QWidget &stage_, &messages_;
    QLabel* toast_;
    Theme theme_ = Theme::light();
};

}  // namespace rondo::ui
