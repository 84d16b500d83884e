#pragma once

#include <QByteArray>
#include <QObject>
#include <QStringList>
#include <QUrl>

class QJsonObject;
class QMenu;
class QWidget;

namespace rondo::platform {
class Subprocess;
}

namespace rondo::ui {

/// Makes a window fill the browser tab that shows it, and exchanges files and images with that tab. A file or
/// link that Rondo would open is named instead, because the user may sit at another computer.
class BrowserTab final : public QObject {
    Q_OBJECT
  public:
    /// The window, which must not be shown yet, becomes the parent. `server` is resources/browser/serve.py,
    /// which describes the messages.
    BrowserTab(QWidget& window, platform::Subprocess& server);
    ~BrowserTab() override;

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    Q_INVOKABLE void openPlace(const QUrl& place);
    void showWhereItIs(const QUrl& place, const QString& lead = {});
    void send(const QJsonObject& message);
    void receive();
    void drop(const QJsonObject& upload);
    void sendCopiedImage();
    void preparePaste(const QMenu& menu);
    void followWindowState();

    QWidget& window_;
    platform::Subprocess& server_;
    QByteArray unread_;
    QStringList exported_;  ///< the files of the latest export
    bool isFullScreen_ = false;
};

}  // namespace rondo::ui
