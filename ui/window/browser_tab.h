#pragma once

#include <QObject>
#include <QUrl>

class QWidget;

namespace rondo::ui {

/// Makes a window fill the browser tab that shows it. A file or link that Rondo would open is named instead,
/// because the user may sit at another computer.
class BrowserTab final : public QObject {
    Q_OBJECT
  public:
    /// The window, which must not be shown yet, becomes the parent.
    explicit BrowserTab(QWidget& window);
    ~BrowserTab() override;

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    Q_INVOKABLE void showWhereItIs(const QUrl& place);

    QWidget& window_;
};

}  // namespace rondo::ui
