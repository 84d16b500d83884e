#pragma once

#include <QObject>
#include <QPointer>
#include <QRect>

class QLabel;
class QWidget;

namespace rondo::ui {

class MessageBar;

/// Places the message bar and a toast so that neither moves anything: over a row that is reserved for them,
/// or above the bottom of the window while that row is out of sight. If both are shown, the bar gets the row.
class NoticeOverlay final : public QObject {
    Q_OBJECT
  public:
    /// `messages` becomes a child of `stage`. It shows and hides itself.
    NoticeOverlay(QWidget& stage, MessageBar& messages);
    /// `row` is a descendant of the stage.
    void setRow(QWidget& row);
    /// An empty text hides the toast. Clicks go through it.
    void showToast(const QString& text);

  Q_SIGNALS:
    void rowCovered(bool covered);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void place();
    QRect rowRect() const;
    QSize toastSize(int maxWidth) const;

    QWidget& stage_;
    MessageBar& messages_;
    QPointer<QWidget> row_;
    QLabel* toast_;
};

}  // namespace rondo::ui
